import { expect, it } from 'vitest';
import { flaggedSemiSpaceBytes, type Runtime, youngGenerationFlags } from './young-generation.js';

const GIB = 2 ** 30;
const runtime = (NODE_OPTIONS?: string, ...execArgv: string[]): Runtime => ({
  env: { NODE_OPTIONS },
  execArgv,
});

it.each([
  [0.03, 1, 1],
  [1, 1, 16],
  [1.9, 1, 16],
  [2, 0, 32],
  [4, 1, 64],
  [4, 3, 16],
  [64, 3, 64],
])('%d GiB for %i nodes give a semi-space of %i MiB', (gib, nodes, mib) => {
  expect(youngGenerationFlags(runtime(), gib * GIB, nodes)).toEqual([`--max-semi-space-size=${mib}`]);
});

it.each([
  '--max-semi-space-size=2',
  '--max_semi_space_size=2',
  '--min-semi-space-size=64',
  '--max-heap-size=900',
])("yields to the operator's %s", (flag) => {
  expect(youngGenerationFlags(runtime(flag), 4 * GIB, 1)).toEqual([]);
  expect(youngGenerationFlags(runtime('', '--inspect', flag), 4 * GIB, 1)).toEqual([flag]);
});

it('reads the size from the last flag, and prefers the command line', () => {
  const options = '--max-semi-space-size=2 --max_semi_space_size=4';
  expect(flaggedSemiSpaceBytes(runtime(options))).toBe(4 * 2 ** 20);
  expect(flaggedSemiSpaceBytes(runtime(options, '--max-semi-space-size=8'))).toBe(8 * 2 ** 20);
  expect(flaggedSemiSpaceBytes(runtime('--max-old-space-size=256'))).toBeUndefined();
});
