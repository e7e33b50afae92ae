/** SIM_SEED sets the first seed and SIM_SEEDS their number. */
import { expect, it } from 'vitest';
import { simulateTarget } from './target-simulation.js';

const first = Number(process.env['SIM_SEED'] ?? 1);
const count = Number(process.env['SIM_SEEDS'] ?? 2);

it.each(Array.from({ length: count }, (_, at) => first + at))(
  'a backup restores the points that it lists at the unreliable target of seed %i',
  async (seed) => {
    const { failure, figures } = await simulateTarget(seed);
    expect(failure).toBeUndefined();
    for (const [name, figure] of Object.entries(figures)) expect(figure, name).toBeGreaterThan(0);
  },
);
