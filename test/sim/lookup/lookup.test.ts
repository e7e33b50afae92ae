/** SIM_SEED sets the first seed and SIM_SEEDS their number. */
import { expect, it } from 'vitest';
import { simulateLookups } from './lookup.js';

const first = Number(process.env['SIM_SEED'] ?? 1);
const count = Number(process.env['SIM_SEEDS'] ?? 2);

it.each(Array.from({ length: count }, (_, at) => first + at))(
  'every search finds the order and the run by what the tickets of seed %i show',
  async (seed) => {
    const { failure, searches } = await simulateLookups(seed);
    expect(failure).toBeUndefined();
    expect(searches).toBeGreaterThan(50);
  },
);
