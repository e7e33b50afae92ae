/**
 * Recovers from lost quorum as an administrator does: it surveys the reachable nodes, makes a plan, and applies its steps in
 * order. It also recovers a whole cluster from its directories.
 */

import { recoveryToWire } from '../../src/client/admin/cluster.js';
import { resumeRecovered } from '../../src/client/admin/possible-losses.js';
import { liftSalesStop } from '../../src/client/admin/sales-stop.js';
import { nodeStatusFrom } from '../../src/client/admin/status-results.js';
import { sleep } from '../../src/env/sleep.js';
import type { BackupJob } from '../../src/ops/backup/backup-job.js';
import type { Chunk } from '../../src/ops/backup/group-file.js';
import { encodeGroupFile } from '../../src/ops/backup/group-file.js';
import {
  checkRanges,
  chunksOf,
  restoredPoint,
  type VerifiedSnapshot,
  verifyDirectory,
} from '../../src/ops/backup/verify.js';
import { ordersOf } from '../../src/ops/recovery/carry-out.js';
import { type Rebuilt, rebuild } from '../../src/ops/recovery/directories/rebuild.js';
import { planRecovery, type RecoveryPlan } from '../../src/ops/recovery/plan.js';
import type { Survey } from '../../src/ops/recovery/survey.js';
import { pb } from '../../src/proto/index.js';
import { placementReplicasFor } from '../../src/rules/cluster/placement-size.js';
import {
  groupsOfRows,
  planRestore,
  type RestorePlan,
  restoreReplica,
  takePlacementRows,
} from '../../src/server/recovery/restore.js';
import { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import { NodeStore } from '../../src/store/node-store.js';
import { metaOfHeader } from '../../src/store/snapshot/snapshot-install.js';
import type { GroupMeta } from '../../src/store/state/group-meta.js';
import { testEnv } from '../../src/store/testing/world.js';
import type { Cluster, SimNode } from './cluster.js';
import { OPERATOR } from './operators.js';
import { connect } from './split-world.js';
import { NodeClock } from './virtual-clock.js';

export async function* streamOf<T>(items: Iterable<T>): AsyncGenerator<T> {
  yield* items;
}

export async function survey(cluster: Cluster): Promise<Survey> {
  const nodes: Survey['nodes'][number][] = [];
  for (const node of cluster.live()) {
    const status = await cluster.finish(
      node.services.admin.nodeStatus(OPERATOR, { groups: true, pendingSplits: true }, Infinity),
    );
    nodes.push(nodeStatusFrom(pb.NodeStatusResponse.decode(pb.NodeStatusResponse.encode(status).finish())));
  }
  const views = cluster.live().map((node) => node.running.core.view);
  const newest = views.reduce((a, b) => (b.revision > a.revision ? b : a));
  const placed = newest.groups().map(({ group, epoch, range, replicas }) => ({
    group,
    range,
    epoch,
    replicas: replicas.map(({ replica, node, learner }) => ({ replicaId: replica, nodeId: node, learner })),
  }));
  return { nodes, placed };
}

/**
 * Makes a recovery plan.
 * @throws Error with all the reasons if no plan is possible
 */
export async function planned(cluster: Cluster, lost: readonly string[]): Promise<RecoveryPlan> {
  const plan = planRecovery(await survey(cluster), lost, cluster.random);
  if ('refused' in plan) throw new Error(plan.refused.join('; '));
  return plan;
}

/**
 * Applies a recovery plan.
 * @returns how many replicas it changed
 * @throws RailkvError if a node rejects a step
 */
export async function apply(cluster: Cluster, plan: RecoveryPlan): Promise<number> {
  let changed = 0;
  const { giveUp, takeOver } = ordersOf(plan);
  for (const { node, request } of [...giveUp, ...takeOver]) {
    const response = await cluster.finish(
      cluster
        .node(node)
        .services.admin.recover(
          OPERATOR,
          new pb.RecoverRequest(recoveryToWire(request)),
          Number.POSITIVE_INFINITY,
        ),
    );
    changed += response.changed ?? 0;
  }
  return changed;
}

/** Ends the stops of sales at the nodes, as `railkv payments resume-sales --single-copy` does. It first gives a takeover time to be applied. */
export async function resumeSales(cluster: Cluster): Promise<void> {
  await cluster.run(1_000);
  const client = await connect(cluster, 'operator');
  const clock = new NodeClock(cluster.time);
  const pause = (ms: number) => sleep(clock, ms);
  await cluster.finish(resumeRecovered(client, { now: () => clock.wallMs(), pause }, true));
  if (cluster.live().some(({ running }) => running.core.view.salesStopped))
    await cluster.finish(liftSalesStop(client, 'the lost tickets are entered', pause));
  await cluster.finish(client.close());
}

/**
 * Does what `railkv recover directories` and `railkv snapshot restore` do: stops every node, rebuilds a snapshot from the disks of those
 * that are not lost, restores it onto them, and starts them. They keep the cluster's id unless `clusterId` is given, but clients must connect again.
 * @param lost The nodes that stay off, including any that have left the cluster.
 * @throws CommandFailed PLAN_REFUSED, in which case no disk has changed
 */
export async function recoverDirectories(
  cluster: Cluster,
  lost: readonly string[],
  { takenMs = 0, allowGone = false, clusterId = cluster.nodes[0]!.config.clusterId } = {},
): Promise<Rebuilt> {
  cluster.shutDown();
  const nodes = cluster.nodes.filter(({ id }) => !lost.includes(id));
  const env = testEnv();
  const stores: NodeStore[] = [];
  for (const { id, config, disk } of nodes) {
    const copy = new MemoryDisk();
    copy.restore(disk.image());
    const options = { cluster: config.clusterId, node: id, env, limits: cluster.storeLimits };
    stores.push(await cluster.finish(NodeStore.open(copy, options)));
  }
  const files = new Map<number, Chunk[]>();
  const parts: Parameters<typeof rebuild>[0] = {
    job: { ...JOB, version: 'sim' },
    env,
    scratch: new MemoryDisk(),
    write: (group, chunks) => {
      const file: Chunk[] = [];
      files.set(group, file);
      return encodeGroupFile(
        group,
        chunks,
        async () => {},
        (chunk) => file.push(chunk),
      );
    },
  };
  const rebuilt = await cluster.finish(rebuild(parts, { stores, lost, takenMs, allowGone }));
  await restoreOnto(cluster, nodes, rebuilt.manifest, files, clusterId);
  for (const node of nodes) await cluster.finish(node.start());
  return rebuilt;
}

/** Replaces the disks of the stopped nodes with a restored snapshot, as `railkv snapshot restore` does. */
export async function restoreOnto(
  cluster: Cluster,
  nodes: readonly SimNode[],
  manifest: Rebuilt['manifest'],
  files: ReadonlyMap<number, readonly Chunk[]>,
  clusterId: string,
): Promise<void> {
  for (const node of cluster.nodes) node.config = { ...node.config, clusterId };
  const rows = new Map<string, Uint8Array>();
  for (const chunk of files.get(0) ?? []) takePlacementRows(rows, chunk);
  checkRanges(new Map(manifest.groups.map((saved) => [saved.group, saved])), groupsOfRows(rows));
  const metas = [...files].map(([group, [first]]) =>
    metaOfHeader(group, 0, new pb.SnapshotHeader(first?.header ?? {})),
  );
  const addresses = nodes.map(({ id, config }, at) => ({
    ...config.nodes.find(({ nodeId }) => nodeId === id)!,
    placement: at < placementReplicasFor(nodes.length),
  }));
  for (const node of nodes) {
    const defaultReplicas = Math.min(node.config.defaultReplicas, nodes.length);
    const defaultAckQuorum = Math.min(node.config.defaultAckQuorum, defaultReplicas);
    node.config = { ...node.config, nodes: addresses, defaultReplicas, defaultAckQuorum };
  }
  const { config, clock } = nodes[0]!;
  const point = {
    savedMs: Date.parse(manifest.savedAt),
    restoredMs: Math.floor(clock.wallMs()),
    exact: manifest.exact ?? false,
  };
  const plan = planRestore(config, metas, rows, point);
  for (const node of nodes) {
    const disk = new MemoryDisk();
    await cluster.finish(
      fillDisk(cluster, node, plan, metas, (group) => streamOf(files.get(group) ?? []), disk),
    );
    node.disk.restore(disk.image());
  }
}

/** Creates a node's directory with its replicas of a restore. Time must pass before the promise settles. */
export async function fillDisk(
  { storeLimits: limits }: Cluster,
  node: SimNode,
  plan: RestorePlan,
  metas: readonly GroupMeta[],
  chunks: (group: number) => AsyncIterable<Chunk>,
  disk = node.store.disk,
): Promise<void> {
  const identity = { cluster: node.config.clusterId, node: node.id };
  await NodeStore.create(disk, identity, limits);
  const store = await NodeStore.open(disk, { ...identity, env: testEnv(), limits });
  for (const meta of metas) await restoreReplica(store, plan, meta, () => chunks(meta.group));
  await store.close();
}

export const JOB: BackupJob = {
  version: '0',
  environment: {},
  nowMs: () => 0,
  progress: () => ({ update() {}, stop() {} }),
};

/** Reads the files of a snapshot ahead, because virtual time does not wait for the real disk. */
export async function readSnapshot(
  directory: string,
): Promise<VerifiedSnapshot & { files: Map<number, Chunk[]> }> {
  const snapshot = await verifyDirectory(JOB, directory);
  const files = new Map<number, Chunk[]>();
  for (const { group } of snapshot.metas)
    files.set(group, await Array.fromAsync(chunksOf(directory, snapshot, group)));
  return { ...snapshot, files };
}

/** Restores a snapshot's folder onto the empty disks of all nodes, and starts them. */
export async function restoreFolder(cluster: Cluster, directory: string): Promise<VerifiedSnapshot> {
  const snapshot = await readSnapshot(directory);
  const { metas, placementRows, files } = snapshot;
  const { config, clock } = cluster.nodes[0]!;
  const plan = planRestore(config, metas, placementRows, restoredPoint(snapshot, Math.floor(clock.wallMs())));
  for (const node of cluster.nodes)
    await cluster.finish(fillDisk(cluster, node, plan, metas, (group) => streamOf(files.get(group) ?? [])));
  for (const node of cluster.nodes) await cluster.finish(node.start());
  return snapshot;
}
