import { expect, it } from 'vitest';
import { REGRESSION_SEEDS } from './regression-seeds.js';
import { ALONE, complaint } from './seed-tests.js';
import { simulate } from './simulation.js';

// A seed that found a fault of the tests themselves runs only on request, because CI has a time limit and each has a unit test.
const seeds = REGRESSION_SEEDS.filter(
  ({ found }) =>
    process.env.SIM_REGRESSIONS === 'all' || !/^in (a checker|a workload|the simulator):/.test(found),
);

it.each(seeds)('passes regression seed $seed: $found', async ({ seed, found: _found, ...given }) => {
  const options = { ...ALONE, ...given };
  expect(complaint(await simulate(seed, options), options)).toBeUndefined();
});
