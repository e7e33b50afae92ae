/** Runs the seeds that fail if the fix of their bug is undone. Each bug of the product also has a directed test, which regressions.md names. */
import { expect, it } from 'vitest';
import type { PlanOptions } from './plan.js';
import { ALONE, complaint } from './seed-tests.js';
import { simulate } from './simulation.js';

const SEEDS: readonly (readonly [seed: number, promise: string, options: PlanOptions])[] = [
  [
    82,
    'no retry runs twice when all clocks jump ahead and then behind',
    { kinds: ['clocksJump'], durationMs: 10_000 },
  ],
  [2000961, 'group 0 shrinks from two replicas', { keep: Array.from({ length: 16 }, (_, id) => id) }],
  [
    1799058477,
    'no service runs while the groups must stay quiesced',
    { services: true, keys: true, backup: true, keep: [4, 5, 6] },
  ],
];

it.each(SEEDS)('in seed %i, %s', async (seed, _promise, given) => {
  const options = { ...ALONE, ...given };
  expect(complaint(await simulate(seed, options), options)).toBeUndefined();
});
