import { expect, it } from 'vitest';
import { flaggedSemiSpaceBytes, type Runtime, youngGenerationFlags } from './young-generation.js';

const GIB = 2 ** 30;
const runtime = (node: string, NODE_OPTIONS?: string, ...execArgv: string[]): Runtime => ({
  versions: { node },
  env: { NODE_OPTIONS },
  execArgv,
});

it.each([
  ['20.11.0', 0.03, 1, 1],
  ['20.11.0', 1, 1, 16],
  ['20.11.0', 1.9, 1, 16],
  ['22.1.0', 64, 1, 32],
  ['20.11.0', 2, 0, 32],
  ['20.11.0', 4, 3, 16],
  ['24.0.0', 4, 3, 16],
  ['24.0.0', 64, 3, 64],
])('Node.js %s with %d GiB for %i nodes gets a semi-space of %i MiB', (node, gib, nodes, mib) => {
  expect(youngGenerationFlags(runtime(node), gib * GIB, nodes)).toEqual([`--max-semi-space-size=${mib}`]);
});

it('leaves the size to Node.js 24 if the memory is not shared', () => {
  expect(youngGenerationFlags(runtime('24.0.0'), 4 * GIB, 1)).toEqual([]);
});

it.each([
  '--max-semi-space-size=2',
  '--max_semi_space_size=2',
  '--min-semi-space-size=64',
  '--max-heap-size=900',
])("yields to the operator's %s", (flag) => {
  expect(youngGenerationFlags(runtime('20.11.0', flag), 4 * GIB, 1)).toEqual([]);
  expect(youngGenerationFlags(runtime('20.11.0', '', '--inspect', flag), 4 * GIB, 1)).toEqual([flag]);
});

it('reads the size from the last flag, and prefers the command line', () => {
  const options = '--max-semi-space-size=2 --max_semi_space_size=4';
  expect(flaggedSemiSpaceBytes(runtime('20.11.0', options))).toBe(4 * 2 ** 20);
  expect(flaggedSemiSpaceBytes(runtime('20.11.0', options, '--max-semi-space-size=8'))).toBe(8 * 2 ** 20);
  expect(flaggedSemiSpaceBytes(runtime('20.11.0', '--max-old-space-size=256'))).toBeUndefined();
});
