import { expect, it } from 'vitest';
import { REGRESSION_SEEDS } from './regression-seeds.js';
import { ALONE, complaint } from './seed-tests.js';
import { simulate } from './simulation.js';

for (const { seed, found, ...given } of REGRESSION_SEEDS) {
  // Each bug has a unit test too. CI runs the seeds of product bugs that name their kinds of faults, because the other seeds may draw
  // different kinds after a change of the simulator.
  const isInCi = given.kinds !== undefined && !/^in (a checker|a workload|the simulator):/.test(found);
  it(`passes regression seed ${seed}: ${found}`, { tags: isInCi ? [] : ['campaign'] }, async () => {
    const options = { ...ALONE, ...given };
    expect(complaint(await simulate(seed, options), options)).toBeUndefined();
  });
}
