import { expect, it } from 'vitest';
import { REGRESSION_SEEDS } from './regression-seeds.js';
import { ALONE, complaint } from './seed-tests.js';
import { simulate } from './simulation.js';

it.each(REGRESSION_SEEDS)(
  'passes regression seed $seed: $found',
  async ({ seed, found: _found, ...given }) => {
    const options = { ...ALONE, ...given };
    expect(complaint(await simulate(seed, options), options)).toBeUndefined();
  },
);
