/** Saves a simulated cluster into real files, and restores those as another simulated cluster. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { RailkvClient } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { type Saved, saveSnapshot } from '../../src/ops/backup/save.js';
import type { SalesMode } from '../../src/proto/placement-names.js';
import { Cluster } from '../sim/cluster.js';
import { JOB, restoreFolder } from '../sim/recover.js';
import { NodeClock } from '../sim/virtual-clock.js';

export async function saveFiles(cluster: Cluster, client: RailkvClient): Promise<Saved> {
  const directory = temporaryFolder();
  const clock = new NodeClock(cluster.time);
  const saving = saveSnapshot(
    { ...JOB, clock, call: {}, nowMs: () => clock.wallMs(), client: async () => client },
    directory,
  );
  // Virtual time advances in small steps, because it does not wait for the real disk.
  while ((await Promise.race([saving, sleep(1)])) === undefined) await cluster.run(10);
  return await saving;
}

/** The new cluster starts at the present time of `former`. */
export async function restoreFiles(
  former: Cluster,
  directory: string,
  nodes = 1,
  withoutPlacement = 0,
  sales?: SalesMode,
): Promise<Cluster> {
  const next = new Cluster({
    seed: 4,
    nodes,
    withoutPlacement,
    ...(sales && { sales }),
    ...(nodes === 1 && { replicas: 1, ackQuorum: 1 }),
  });
  await next.run(former.time.nowMs);
  const snapshot = await restoreFolder(next, directory);
  for (const { group } of snapshot.metas) await next.waitForLeader(group);
  return next;
}
