/**
 * Replaces a group's rows with a complete, verified, staged snapshot.
 *
 * The replacement is too large for one atomic batch, so an intent record is first synced to the `log` database. While the intent
 * exists, the group has no usable state. After a crash, the next start finds the intent and repeats the install from the staged
 * rows, without needing any other node.
 */
import { pb } from '../../proto/index.js';
import { STATE_FORMAT } from '../../proto/versions.js';
import type { GroupId, LogIndex, ReplicaId } from '../../raft/ids.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';
import { startLog } from '../log/log-start.js';
import type { LogStore } from '../log/log-store.js';
import { decodeConfiguration, decodeMembers, decodeRange, type GroupMeta } from '../state/group-meta.js';
import type { StateStore } from '../state/state-store.js';
import { StoreError } from '../store-error.js';
import type { Staged, Staging } from './staging.js';

/** The record that marks an install in progress. */
export interface SnapshotIntent {
  readonly replica: ReplicaId;
  readonly range: KeyRange;
  readonly index: LogIndex;
}

export const encodeIntent = (group: GroupId, replica: ReplicaId, meta: GroupMeta): Uint8Array =>
  pb.SnapshotIntentRow.encode({
    group,
    replicaId: replica,
    range: { start: meta.range.start, end: meta.range.end },
    metadata: { index: meta.applied.index, term: meta.applied.term },
  }).finish();

export function decodeIntent(bytes: Uint8Array): SnapshotIntent {
  const row = pb.SnapshotIntentRow.decode(bytes);
  return {
    replica: row.replicaId,
    range: decodeRange(row.range),
    index: row.metadata?.index ?? 0,
  };
}

/** Whether the staged snapshot has the replica id and log index of the install in progress (`intent`). */
export const matchesIntent = (intent: SnapshotIntent, staged: Staged | undefined): staged is Staged =>
  staged?.meta.replica === intent.replica && staged.meta.applied.index === intent.index;

const broken = (group: GroupId, what: string): StoreError =>
  new StoreError('DAMAGED', `the snapshot of group ${group} is corrupt: ${what}. Fetch it again`);

/** The metadata in a snapshot's header. The digest is left zero, because it arrives in the footer. */
export function metaOfHeader(group: GroupId, replica: ReplicaId, header: pb.SnapshotHeader): GroupMeta {
  if (header.format > STATE_FORMAT)
    throw new StoreError(
      'NEWER_FORMAT',
      `the snapshot of group ${group} has format ${header.format}, but this binary supports only up to ${STATE_FORMAT}: upgrade this node`,
    );
  if (header.group !== group) throw broken(group, `it belongs to group ${header.group}`);
  return {
    group,
    replica,
    range: decodeRange(header.range),
    epoch: { confVersion: header.epoch?.confVersion ?? 0, rangeVersion: header.epoch?.rangeVersion ?? 0 },
    members: decodeMembers(header.members),
    replicaCounter: header.replicaCounter,
    recoveryEpoch: header.recoveryEpoch,
    configuration: decodeConfiguration(header.metadata?.configuration),
    applied: { index: header.metadata?.index ?? 0, term: header.metadata?.term ?? 0 },
    digest: { high: 0, low: 0 },
    chain: header.chain,
    format: header.format,
    host: Uint8Array.from(header.host),
  };
}

export interface InstallParts {
  readonly log: LogStore;
  readonly state: StateStore;
  readonly staging: Staging;
}

/**
 * Installs the staged rows and restarts the log. The intent must be durable, and the group must have claimed its old and new
 * ranges. It is idempotent, so it can be repeated after a crash at any point. The staged rows are not deleted.
 * @throws StoreError DAMAGED if the staged rows are corrupt
 */
export async function installRows(parts: InstallParts, staged: Staged): Promise<void> {
  const { state, staging } = parts;
  const { group } = staged.meta;
  await state.clear(group, state.claimed(group));
  for await (const rows of staging.batches(staged)) await state.writeRows(group, rows);
  await finishInstall(parts, staged.meta);
}

/** Makes a group live whose rows are in place, and starts its log at the snapshot's position. */
export async function finishInstall({ log, state }: InstallParts, meta: GroupMeta): Promise<void> {
  const { group, replica, applied, chain } = meta;
  await state.writeMeta(meta);
  log.setInstalled(group, { index: applied.index, chain, complete: () => state.adopt(meta) });
  await startLog(log, state, group, replica, applied);
}
