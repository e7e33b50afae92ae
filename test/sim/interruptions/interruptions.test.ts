/** SIM_SEED sets the first seed and SIM_SEEDS their number. Consecutive seeds take turns through all operations. */
import { expect, it } from 'vitest';
import { simulateInterruptions } from './interruptions.js';
import { OPERATIONS } from './operations.js';

const first = Number(process.env['SIM_SEED'] ?? 1);
const count = Number(process.env['SIM_SEEDS'] ?? OPERATIONS.length);

it.each(Array.from({ length: count }, (_, at) => first + at))(
  'the operation of seed %i is finished or undone, after whichever write it is interrupted',
  async (seed) => {
    const { failure, writes } = await simulateInterruptions(seed);
    expect(failure).toBeUndefined();
    expect(writes).toBeGreaterThan(1);
  },
);
