import { expect, it } from 'vitest';
import { WORKS } from '../peers/works.js';
import { compared, report, type Side } from './report.js';

const side = (...windows: (readonly [done: number, nodes: number, gateway: number])[]): Side => ({
  windows: windows.map(([done, nodes, gateway]) => ({
    done,
    cpuUs: { nodes, gateway, services: 0, bank: 7 },
  })),
  p50Ms: 1,
  generatorUs: 1,
  nodesMb: [],
  failures: {},
  wrong: undefined,
});

it('weights the total by requests, gives the ratio of each window, and leaves the bank out of the servers', () => {
  const { perSecond, cpuUs } = compared(
    WORKS[0]!,
    2,
    side([10, 100, 0], [30, 900, 200]),
    side([10, 200, 100], [10, 300, 0]),
  );
  expect(perSecond).toMatchObject({ own: 10, other: 5, ratio: 2, byWindow: [1, 3] });
  expect(Object.keys(cpuUs)).toEqual(['nodes', 'gateway', 'bank', 'servers']);
  expect(cpuUs['nodes']).toMatchObject({ own: 25, other: 25, ratio: 1, lowest: 0.5, highest: 1 });
  expect(cpuUs['servers']).toMatchObject({ own: 30, other: 30 });
});

it('warns if a build has not kept up with a fixed rate', () => {
  const build = { dist: 'dist', node: 'v20' };
  const reportAt = (rate: number): string =>
    report({
      own: build,
      other: build,
      works: [compared({ ...WORKS[0]!, rate }, 1, side([20, 1, 1]), side([10, 1, 1]))],
    });
  expect(reportAt(10)).not.toContain('OVERLOADED');
  expect(reportAt(20)).toContain('OVERLOADED');
});
