/**
 * Creates the node directories of a new cluster from a snapshot. The whole snapshot is verified before
 * anything is created, and the directories are audited against the snapshot afterwards.
 */

import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { silentLogger } from '../../env/env.js';
import { inParallel } from '../../env/in-parallel.js';
import { EXIT } from '../../proto/exit-codes.js';
import { seedWithdrawals } from '../../server/main/node-withdrawals.js';
import { realEnv } from '../../server/main/real-env.js';
import { nodeConfig } from '../../server/main/run-node.js';
import { recordTls } from '../../server/main/tls-record.js';
import { groupsOn, planRestore, type RestorePlan, restoreReplica } from '../../server/recovery/restore.js';
import { audit } from '../../store/audit.js';
import { LevelDisk } from '../../store/level/level-disk.js';
import { NodeStore } from '../../store/node-store.js';
import { CommandFailed } from '../../text/command-failed.js';
import { type ClusterFile, readClusterFile } from '../local-cluster/cluster-file.js';
import { emptyDirectory } from '../local-cluster/create-nodes.js';
import { markRestored, unmarkSamplePending } from '../local-cluster/data-directory.js';
import { markInitialising, unfinishedIn, unmarkInitialising } from '../local-cluster/init-marker.js';
import { holdsAnything } from '../local-cluster/node-directories.js';
import type { BackupJob } from './backup-job.js';
import { type Manifest, readManifest } from './manifest.js';
import { chunksOf, restoredPoint, type VerifiedSnapshot, verifyDirectory } from './verify.js';

/**
 * How many replicas are restored concurrently. Each spends most of its time waiting for synced writes, which the database can
 * combine into one fsync. Each keeps one or two chunks in memory.
 */
const RESTORE_CONCURRENCY = 8;

export interface RestoreValues {
  readonly config?: string;
  readonly data?: string;
  /** Whether the nodes must use TLS although the cluster file has no security section. */
  readonly secure?: boolean;
  /** The new cluster's id and the time of the restore. With the same ones, a repeated restore creates the same replicas. */
  readonly repeatable?: { readonly clusterId: string; readonly restoredMs: number };
}

export interface Restored
  extends Pick<
    RestorePlan,
    'defaults' | 'weakened' | 'stopsSales' | 'hadPayments' | 'formerAgencies' | 'formerFreeLines' | 'sales'
  > {
  readonly config: ClusterFile['config'];
  /** The folder that contains the nodes' directories. */
  readonly data: string;
  /** The id of the new cluster. The manifest has that of the saved one. */
  readonly clusterId: string;
  readonly manifest: Manifest;
  readonly recoveryEpoch: number;
  readonly groups: number;
  readonly nodes: readonly { readonly id: string; readonly directory: string; readonly groups: number }[];
}

export const newClusterId = ({ cluster }: Restored['config']): string =>
  `${cluster.name}-${randomBytes(4).toString('hex')}`;

/** Returns where a restore creates its nodes. @throws CommandFailed ALREADY_EXISTS unless their directories are empty or half restored */
export async function restorePlace(
  values: RestoreValues,
): Promise<Pick<Restored, 'config' | 'data'> & { nodes: string[]; halfMade: string[] }> {
  const { config, places } = readClusterFile(values.config);
  const data = values.data === undefined ? places.data : resolve(values.data);
  const nodes = config.nodes.map(({ id }) => id);
  const unfinished = await unfinishedIn(data);
  const halfMade = nodes.filter((id) => unfinished.get(id) === 'restore');
  const full = nodes
    .filter((id) => !halfMade.includes(id))
    .map((id) => join(data, id))
    .filter(holdsAnything);
  if (full.length > 0)
    throw new CommandFailed('ALREADY_EXISTS', `these data directories are not empty: ${full.join(', ')}`, {
      exitCode: EXIT.refused,
      next: 'a snapshot can only be restored into empty directories: pass another location with --data, or move these away',
    });
  return { config, data, nodes, halfMade };
}

/**
 * Returns whether the restored nodes must use TLS.
 * @throws CommandFailed TLS_REQUIRED if the saved cluster used TLS and the new one would not
 */
export function restoresWithTls(
  { clusterId, usesTls }: Pick<Manifest, 'clusterId' | 'usesTls'>,
  config: Restored['config'],
  { secure = false }: RestoreValues,
): boolean {
  if (secure || config.security !== undefined) return true;
  if (!usesTls) return false;
  throw new CommandFailed(
    'TLS_REQUIRED',
    `cluster ${clusterId} used TLS, but ${config.file} has no security section, so every caller would be an operator`,
    {
      exitCode: EXIT.refused,
      next: 'pass a cluster file with a security section as --config, or add --secure if railkv start --secure starts the cluster; to run without TLS, add --secure and then follow docs/security.md#giving-up-tls',
    },
  );
}

export async function restoreSnapshot(
  job: BackupJob,
  directory: string,
  values: RestoreValues,
): Promise<Restored> {
  const { config, data, nodes, halfMade } = await restorePlace(values);
  const directoryOf = (node: string): string => join(data, node);
  const usesTls = restoresWithTls(readManifest(directory), config, values);
  const snapshot = await verifyDirectory(job, directory);
  const { clusterId = newClusterId(config), restoredMs = job.nowMs() } = values.repeatable ?? {};
  const ofNode = (nodeId: string) =>
    nodeConfig({
      config,
      nodeId,
      clusterId,
      directory: directoryOf(nodeId),
      version: job.version,
      environment: job.environment,
    });
  const plan = planRestore(
    ofNode(config.nodes[0]?.id ?? ''),
    snapshot.metas,
    snapshot.placementRows,
    restoredPoint(snapshot, restoredMs),
  );
  mkdirSync(data, { recursive: true });
  await markInitialising(data, 'restore', nodes);
  for (const id of halfMade) emptyDirectory(directoryOf(id));
  markRestored(data, snapshot.manifest.clusterId, clusterId);
  unmarkSamplePending(data); // A marker left by an earlier cluster would make `railkv start` publish the sample timetable.
  const total = config.nodes.reduce((sum, { id }) => sum + groupsOn(plan, id).length, 0);
  const progress = job.progress('restoring replicas', total);
  let done = 0;
  try {
    for (const { id } of config.nodes) {
      const disk = new LevelDisk(directoryOf(id));
      const env = { ...realEnv(config.logLevel, id), log: silentLogger };
      const identity = { cluster: clusterId, node: id };
      await NodeStore.create(disk, identity);
      const store = await NodeStore.open(disk, { ...identity, env });
      const carried = new Set(groupsOn(plan, id));
      const metas = snapshot.metas.filter(({ group }) => carried.has(group));
      await inParallel(metas, RESTORE_CONCURRENCY, async (meta) => {
        await restoreReplica(store, plan, meta, () => chunksOf(directory, snapshot, meta.group));
        progress.update(++done, `group ${meta.group} on ${id}`);
      });
      await store.close();
      seedWithdrawals(directoryOf(id), snapshot.withdrawalKeys);
      if (usesTls) recordTls(directoryOf(id));
    }
  } finally {
    progress.stop();
  }
  const differences = await auditAll(
    config.nodes.map(({ id }) => directoryOf(id)),
    snapshot,
    plan,
  );
  if (differences.length > 0)
    throw new CommandFailed(
      'RESTORE_DIFFERS',
      `the restored data does not match the snapshot:\n       ${differences.join('\n       ')}`,
      {
        exitCode: EXIT.internal,
        next: 'do not start the cluster; keep the snapshot and these directories, and report this as a bug',
      },
    );
  await unmarkInitialising(data, nodes);
  const nodesRestored = nodes.map((id) => ({
    id,
    directory: directoryOf(id),
    groups: groupsOn(plan, id).length,
  }));
  return {
    config,
    data,
    clusterId,
    manifest: snapshot.manifest,
    recoveryEpoch: plan.recoveryEpoch,
    groups: plan.groups.length,
    stopsSales: plan.stopsSales,
    hadPayments: plan.hadPayments,
    formerAgencies: plan.formerAgencies,
    formerFreeLines: plan.formerFreeLines,
    sales: plan.sales,
    defaults: plan.defaults,
    weakened: plan.weakened,
    nodes: nodesRestored,
  };
}

/**
 * Compares every restored replica with the snapshot, and returns a message for each difference. A replica must have the saved
 * applied index and the saved digest. The digest of the placement driver (group 0) is exempt, because the restore rewrites its
 * rows.
 */
async function auditAll(
  directories: readonly string[],
  { savedGroups }: VerifiedSnapshot,
  plan: RestorePlan,
): Promise<string[]> {
  const found: string[] = [];
  let restored = 0;
  for (const directory of directories) {
    for await (const finding of audit(new LevelDisk(directory))) {
      if (finding.kind === 'problem') found.push(`${directory}: ${finding.where}: ${finding.what}`);
      if (finding.kind !== 'group') continue;
      restored += 1;
      const saved = savedGroups.get(finding.group);
      const same = finding.group === 0 || finding.digest === saved?.digest;
      if (!same || finding.applied !== saved?.index)
        found.push(
          `${directory}: group ${finding.group} has digest ${finding.digest} at ${finding.applied}, but the snapshot has ${saved?.digest} at ${saved?.index}`,
        );
    }
  }
  const expected = plan.groups.reduce((sum, { replicas }) => sum + replicas.length, 0);
  if (restored !== expected) found.push(`${restored} replicas were restored, expected ${expected}`);
  return found;
}
