/**
 * The Job that restores a release. It creates the data directories of all nodes in its own scratch space, and serves them until every
 * volume has its copy. It mounts no node's volume, so it runs on any machine, and the nodes' pods need no access to the backup.
 *
 * The Job can be repeated, because the same point, cluster id and time always give the same replicas. Once a volume has asked for its
 * data, the record fixes that point, so that no two nodes start from different data.
 */
import { hash, randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from '../../../env/describe.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import { readManifest } from '../../backup/manifest.js';
import type { RestoreValues } from '../../backup/restore.js';
import { FIRST_START_MS } from '../../deploy/plan/first-start.js';
import type { Kubernetes } from './api.js';
import {
  hasUsedVolume,
  missingRecord,
  type NodeRecord,
  type RecordedRestore,
  readNodeRecord,
  updateNodeRecord,
} from './node-record.js';
import type { Release, RestoreRequest } from './release.js';
import { requestOf } from './restore-request.js';
import { RESTORE_PORT, serveDirectories } from './restore-transfer.js';

const POLL_MS = 2_000;

export interface RestoreParts {
  readonly api: Kubernetes;
  readonly release: Release;
  /** An empty folder on a disk. */
  readonly work: string;
  /** The address at which the data is served, which is by default every address of the pod. */
  readonly listen?: { readonly host: string; readonly port: number };
  /** Writes a point of the continuous backup as a snapshot. @returns the point's number */
  readonly writePoint: (request: RestoreRequest, folder: string) => Promise<number>;
  readonly restore: (snapshot: string, values: RestoreValues) => Promise<void>;
  readonly pause: (ms: number) => Promise<void>;
}

const waitingIn = ({ nodes }: NodeRecord): string[] =>
  nodes.flatMap(({ id, restores }) => (restores ? id : []));

/** @returns the nodes that were waiting for their data */
export async function runRestore(parts: RestoreParts): Promise<string[]> {
  const { api, release, work } = parts;
  const record = await readNodeRecord(api, release.name);
  if (record === undefined) throw missingRecord(release.name);
  const waiting = waitingIn(record);
  if (record.restore === undefined || waiting.length === 0) return [];
  const key = await prepareData(parts, record, record.restore).catch(async (error: unknown) => {
    const failure = inChartTerms(error);
    await change(parts, record, (restore) => ({ ...restore, fault: describe(failure) }));
    throw failure;
  });
  const { listen = { host: release.ipv6 ? '::' : '0.0.0.0', port: RESTORE_PORT } } = parts;
  const server = await serveDirectories(join(work, 'data'), waiting, { ...listen, key });
  try {
    await awaitVolumes(parts);
  } finally {
    server.close().closeAllConnections();
  }
  return waiting;
}

/** Creates the data directories, and announces them in the record. @returns the key with which the nodes fetch them */
async function prepareData(
  parts: RestoreParts,
  record: NodeRecord,
  { clusterFile, restoredMs, prepared: earlier }: RecordedRestore,
): Promise<string> {
  const { release, work } = parts;
  const { to, ...request } = release.restore ?? {};
  const fixed = hasUsedVolume(record) ? earlier : undefined;
  const snapshot = request.snapshot ?? join(work, 'snapshot');
  const wanted = fixed ? { ...request, from: fixed.from, point: fixed.point } : { ...request, to };
  const point = request.snapshot === undefined ? await parts.writePoint(wanted, snapshot) : undefined;
  const { clusterId: from, savedAt, groups, pendingErasures, exact } = readManifest(snapshot);
  const states = groups.map(({ group, index, digest }) => [group, index, digest]);
  const digest = hash('sha256', JSON.stringify([from, savedAt, exact, states, pendingErasures]));
  const config = join(work, 'cluster.yaml');
  writeFileSync(config, clusterFile);
  await parts.restore(snapshot, { config, repeatable: { clusterId: record.clusterId, restoredMs } });
  rmSync(join(work, 'snapshot'), { recursive: true, force: true });

  const key = randomBytes(32).toString('hex');
  await change(parts, record, ({ fault: _fault, ...restore }, now) => {
    if (hasUsedVolume(now) && restore.prepared?.digest !== digest)
      throw new CommandFailed(
        'SNAPSHOT_DAMAGED',
        'some volumes already have the restored data, and the source has changed since, so the others would differ from them',
        {
          next: 'uninstall the release, delete its claims, and restore again (docs/kubernetes.md#restoring)',
        },
      );
    return { ...restore, prepared: { from, point, digest, key } };
  });
  return key;
}

/** Changes the record, unless a later revision has replaced this Job's restore. */
async function change(
  { api, release }: RestoreParts,
  { clusterId }: NodeRecord,
  changed: (restore: RecordedRestore, now: NodeRecord) => RecordedRestore,
): Promise<void> {
  await updateNodeRecord(api, release.name, (now) => {
    if (now?.clusterId !== clusterId || now.restore?.request !== requestOf(release))
      throw new CommandFailed('NODE_STATE_CONFLICT', 'a later revision has replaced this restore', {
        next: "read the log of that revision's Job",
      });
    return { ...now, restore: changed(now.restore, now) };
  });
}

async function awaitVolumes({ api, release, pause }: RestoreParts): Promise<void> {
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const record = await readNodeRecord(api, release.name);
    if (record === undefined) throw missingRecord(release.name);
    const waiting = waitingIn(record);
    if (waiting.length === 0) return;
    if (waitedMs >= FIRST_START_MS)
      throw new CommandFailed('UNREACHABLE', `${waiting.join(', ')} has not fetched its data within a day`, {
        next: 'find the cause with kubectl describe pod, and then run helm upgrade with the same values',
      });
    await pause(POLL_MS);
  }
}

/** The values of the chart have the names of the options of `railkv backup restore`. */
function inChartTerms(error: unknown): unknown {
  if (!(error instanceof CommandFailed || error instanceof UsageError)) return error;
  const renamed = (text: string): string => text.replaceAll(/--(from|to|point)\b/g, 'restore.$1');
  return error instanceof UsageError
    ? new UsageError(renamed(error.message), renamed(error.next))
    : new CommandFailed(error.reason, renamed(error.message), {
        ...error.details,
        ...(error.details.next !== undefined && { next: renamed(error.details.next) }),
      });
}
