/** Saves a simulated cluster into real files, and restores those as another simulated cluster. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import type { BackupJob } from '../../src/ops/backup/backup-job.js';
import { type Saved, saveSnapshot } from '../../src/ops/backup/save.js';
import { chunksOf, restoredPoint, verifyDirectory } from '../../src/ops/backup/verify.js';
import { planRestore, restoreReplica } from '../../src/server/recovery/restore.js';
import { NodeStore } from '../../src/store/node-store.js';
import { testEnv } from '../../src/store/testing/world.js';
import { Cluster } from '../sim/cluster.js';
import { NodeClock } from '../sim/virtual-clock.js';

export const JOB: BackupJob = {
  version: '0',
  environment: {},
  nowMs: () => 0,
  progress: () => ({ update() {}, stop() {} }),
};

export async function* streamOf<T>(items: Iterable<T>): AsyncGenerator<T> {
  yield* items;
}

export async function saveFiles(cluster: Cluster, client: RailkvClient): Promise<Saved> {
  const directory = mkdtempSync(join(tmpdir(), 'railkv-cut-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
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
): Promise<Cluster> {
  const snapshot = await verifyDirectory(JOB, directory);
  const next = new Cluster({
    seed: 4,
    nodes,
    withoutPlacement,
    ...(nodes === 1 && { replicas: 1, ackQuorum: 1 }),
  });
  onTestFinished(() => next.shutDown());
  await next.run(former.time.nowMs);
  const { config, clock } = next.nodes[0]!;
  const plan = planRestore(
    config,
    snapshot.metas,
    snapshot.placementRows,
    restoredPoint(snapshot, Math.floor(clock.wallMs())),
  );
  for (const node of next.nodes) {
    const identity = { cluster: config.clusterId, node: node.id };
    await next.finish(NodeStore.create(node.store.disk, identity, next.storeLimits));
    const store = await next.finish(
      NodeStore.open(node.store.disk, { ...identity, env: testEnv(), limits: next.storeLimits }),
    );
    for (const meta of snapshot.metas) {
      const chunks = await Array.fromAsync(chunksOf(directory, snapshot, meta.group));
      await next.finish(restoreReplica(store, plan, meta, () => streamOf(chunks)));
    }
    await next.finish(store.close());
  }
  for (const node of next.nodes) await next.finish(node.start());
  for (const { group } of snapshot.metas) await next.waitForLeader(group);
  return next;
}
