/**
 * Compares the two databases at start-up, and decides for each group whether its replica is live, damaged, or in the middle of an
 * operation that a crash interrupted. No write spans both databases, so a crash can leave one of them a step ahead. This file
 * only decides, and `node-opening.ts` acts.
 */
import type { GroupId, ReplicaId } from '../raft/ids.js';
import { metaAfter } from './group-recovery.js';
import type { GroupLog } from './log/group-log.js';
import type { GroupRecord } from './log/log-layout.js';
import type { RecoveryRecord } from './replica-records.js';
import { matchesIntent, type SnapshotIntent } from './snapshot/snapshot-install.js';
import type { Staged } from './snapshot/staging.js';
import type { GroupMeta } from './state/group-meta.js';

export type RecoveredReplica =
  /** The replica is verified and may vote and serve. */
  | {
      readonly kind: 'live';
      readonly group: GroupId;
      readonly replica: ReplicaId;
      readonly meta: GroupMeta;
    }
  /** The replica has a term and a vote but no state. It waits for its first snapshot. */
  | { readonly kind: 'uninitialised'; readonly group: GroupId; readonly replica: ReplicaId }
  /** The replica neither votes nor serves. Its data stays on disk. */
  | {
      readonly kind: 'damaged';
      readonly group: GroupId;
      readonly replica: ReplicaId;
      readonly reason: string;
      readonly meta: GroupMeta | undefined;
    }
  /** This node permanently rejects replicas of the group with an id below `leastReplica`. */
  | { readonly kind: 'tombstone'; readonly group: GroupId; readonly leastReplica: ReplicaId };

/** Everything found about one group. */
export interface GroupFindings {
  readonly group: GroupId;
  readonly record: GroupRecord | undefined;
  /** Undefined if the log's checksum chain is broken. */
  readonly log: GroupLog | undefined;
  readonly meta: GroupMeta | undefined;
  readonly intent: SnapshotIntent | undefined;
  /** The staged snapshot, if it is complete and an `intent` record shows that its install has begun. */
  readonly staged: Staged | undefined;
  readonly leastReplica: ReplicaId;
  /** Why the replica is damaged, as detected now or recorded earlier. */
  readonly problem: string | undefined;
  readonly recovery: RecoveryRecord | undefined;
}

export type Verdict =
  | Exclude<RecoveredReplica, { kind: 'tombstone' }>
  /** The replica was removed from the `log` database, and its rows still have to be deleted. */
  | { readonly kind: 'finishRemoval' }
  /** A quorum recovery reached the `log` database, and the metadata in `state` still has to be updated. */
  | { readonly kind: 'finishRecovery'; readonly meta: GroupMeta }
  /** The group exists in the `state` database, and its log still has to be started. */
  | { readonly kind: 'startLog'; readonly meta: GroupMeta }
  /** A snapshot install was interrupted, and the staged snapshot is complete. */
  | { readonly kind: 'finishInstall'; readonly staged: Staged }
  | { readonly kind: 'nothing' };

export async function judge(found: GroupFindings): Promise<Verdict> {
  const { group, record, meta, problem, intent } = found;
  const replica = record?.replica ?? intent?.replica ?? meta?.replica ?? 0;
  if (record === undefined) {
    // An `intent` record marks an unfinished snapshot install. If the group has no log record, the snapshot is a new replica's
    // first, and the install is finished only by the first write to its log.
    if (intent !== undefined && problem === undefined)
      return intent.replica < found.leastReplica ? { kind: 'finishRemoval' } : install(found, intent);
    if (meta !== undefined && meta.replica < found.leastReplica) return { kind: 'finishRemoval' };
    if (problem !== undefined) {
      const forgotten = meta === undefined && found.leastReplica > 0;
      return forgotten
        ? { kind: 'finishRemoval' }
        : { kind: 'damaged', group, replica, reason: problem, meta };
    }
    return meta === undefined ? { kind: 'nothing' } : { kind: 'startLog', meta };
  }
  if (problem !== undefined) return { kind: 'damaged', group, replica, reason: problem, meta };
  if (intent !== undefined) return install(found, intent);
  if (meta === undefined) {
    if (record.start.index === 0) return { kind: 'uninitialised', group, replica };
    return { kind: 'damaged', group, replica, reason: 'its rows are missing', meta };
  }
  if (record.start.index === 0) return { kind: 'startLog', meta };
  const { takeover, epoch = 0 } = found.recovery ?? {};
  const takes = takeover !== undefined && meta.replica === takeover.from && replica === takeover.to;
  const now = takes ? metaAfter(meta, epoch, takeover.to) : meta;
  const reason = await disagreement(record, found.log, now);
  if (reason !== undefined) return { kind: 'damaged', group, replica, reason, meta };
  return takes ? { kind: 'finishRecovery', meta: now } : { kind: 'live', group, replica, meta };
}

function install({ group, staged, meta }: GroupFindings, intent: SnapshotIntent): Verdict {
  if (matchesIntent(intent, staged)) return { kind: 'finishInstall', staged };
  const reason = `the snapshot at ${intent.index} that was being installed is incomplete`;
  return { kind: 'damaged', group, replica: intent.replica, reason, meta };
}

/** Describes how the log and the rows contradict each other, or returns undefined if they agree. */
async function disagreement(
  record: GroupRecord,
  log: GroupLog | undefined,
  meta: GroupMeta,
): Promise<string | undefined> {
  const { index } = meta.applied;
  if (record.replica !== meta.replica)
    return `its log belongs to replica ${record.replica}, but its rows belong to replica ${meta.replica}`;
  if (index > record.last) return `its rows are applied up to ${index}, its log ends at ${record.last}`;
  if (index < record.start.index)
    return `its rows are applied up to ${index}, its log begins after ${record.start.index}: a checkpoint is lost`;
  if (log?.term(index) !== meta.applied.term || (await log.chainAt(index)) !== meta.chain)
    return `entry ${index} of its log is not the entry that was applied to its rows`;
  return undefined;
}
