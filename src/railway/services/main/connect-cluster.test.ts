import { expect, it } from 'vitest';
import { waitForCluster } from './connect-cluster.js';

it('waits until a node has the state of group 0, because it can serve nothing before', async () => {
  const revisions = [0, 0, 1];
  const describe = async () => ({ clusterId: 'c', nodes: [], revision: revisions.shift() });
  const connect = async () => ({ cluster: { describe }, close: async () => {} }) as never;
  const clock = { after: (_: number, run: () => void) => run() } as never;
  const reasons: string[] = [];
  await waitForCluster({ connect, waiting: (why) => reasons.push(why) }, { clock });
  expect([revisions, reasons]).toEqual([[], [expect.stringContaining('group 0')]]);
});
