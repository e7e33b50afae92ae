/** A node on a small file system catches up on more entries than it has space for. It needs root to mount the file system. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { lacks } from '../prerequisites.js';
import { Cluster } from '../rig/cluster/cluster.js';
import { until } from '../until.js';
import { mountSmallDisk, resizeDisk, unmountDisk } from './faults/small-disk.js';

const DISK_MIB = 128;
const VALUE_BYTES = 60_000;
/** The leader keeps 1,000 entries, so the node catches up from the log, which is the fastest way to fill its disk. */
const MISSED = 960;
const WRITERS = 16;
/** A node that has applied nothing for this long has used all the space that it will use. */
const SETTLED_MS = 3_000;

async function play({ nodes, railkv }: Cluster): Promise<void> {
  const applied = async (node: string): Promise<number> =>
    (await railkv.cluster.nodeStatus(node, { groups: true })).groups.find(({ group }) => group === 1)
      ?.applied ?? 0;
  await railkv.kv.put('first', 'value');
  await nodes.end('n3', 'SIGTERM');
  await Promise.all(
    Array.from({ length: WRITERS }, async (_, writer) => {
      for (let at = writer; at < MISSED; at += WRITERS)
        await railkv.kv.put(`blob/${at % 10}/${at}`, randomBytes(VALUE_BYTES));
    }),
  );
  const target = await applied('n1');
  nodes.start('n3');
  await nodes.ready(['n3']);
  // The node may stop short of the target, because its log and its rows together do not fit.
  for (let [before, now] = [-1, 0]; now !== before; await sleep(SETTLED_MS))
    [before, now] = [now, await applied('n3')];
  resizeDisk(nodes.dataDirectory('n3'), 8 * DISK_MIB);
  await until(async () => (await applied('n3')) >= target);
  expect([...nodes.running.keys()].sort()).toEqual(['n1', 'n2', 'n3']);
}

it('ends no node that catches up on a small disk', async (context) => {
  let disk = '';
  let problem: string | undefined;
  const cluster = await Cluster.start({
    directory: temporaryFolder(),
    beforeInit(directoryOf) {
      disk = directoryOf('n3');
      problem = mountSmallDisk(disk, DISK_MIB);
    },
  });
  try {
    context.skip(
      lacks(() => problem === undefined),
      problem,
    );
    expect(problem).toBeUndefined();
    await play(cluster);
  } finally {
    await cluster.end();
    if (problem === undefined) unmountDisk(disk);
  }
});
