/**
 * Recovery of a group that has permanently lost its quorum. One surviving replica keeps its whole log and appends an entry that
 * resets the configuration.
 *
 * One batch in the `log` database stores that entry, the new replica id, a commit index that covers the entry, a tombstone for
 * older replicas, and the list of lost nodes. The metadata in the `state` database is updated afterwards. If the node crashes in
 * between, the next start finishes that update.
 */

import { fail } from '../env/invariant.js';
import { epochStart, type GroupId, type LogIndex, type ReplicaId, type Term } from '../raft/ids.js';
import type { GroupLog } from './log/group-log.js';
import type { LogStore } from './log/log-store.js';
import { encodeDamage, encodeRecovery, encodeTombstone, type RecoveryRecord } from './replica-records.js';
import type { GroupMeta } from './state/group-meta.js';
import type { StateStore } from './state/state-store.js';

export interface Takeover extends Pick<RecoveryRecord, 'unwantedChildren'> {
  readonly epoch: number;
  /** The id of the recovery plan. */
  readonly id: string;
  readonly lostNodes: readonly string[];
  /** This node's replica from now on. */
  readonly successor: ReplicaId;
  /** The payload of the entry that resets the configuration. */
  readonly change: Uint8Array;
  /** The payloads of the splits that follow it. */
  readonly cuts?: readonly Uint8Array[];
}

/** The position of the last entry in a surviving replica's log. */
export interface LogEnd {
  readonly term: Term;
  readonly index: LogIndex;
}

export function logEnd(log: LogStore, group: GroupId): LogEnd {
  const own = log.group(group);
  const index = own.lastIndex();
  const term = own.term(index);
  if (term === undefined) fail(`group ${group} has no term at its end ${index}`);
  return { index, term };
}

/** The metadata of a surviving replica after a recovery from a lost quorum has made it the only voter of its group. */
export const metaAfter = (meta: GroupMeta, epoch: number, successor: ReplicaId): GroupMeta => ({
  ...meta,
  replica: successor,
  recoveryEpoch: epoch,
});

/**
 * Makes the local replica, which must be stopped, the only voter of its group.
 * @returns the index of the last new entry and the stored record, once everything is durable
 */
export async function takeOver(
  log: LogStore,
  state: StateStore,
  group: GroupId,
  takeover: Takeover,
): Promise<{ index: LogIndex; record: RecoveryRecord }> {
  const { epoch, id, successor, lostNodes, change, cuts = [], unwantedChildren = [] } = takeover;
  const { meta } = state.openGroup(group);
  if (successor <= meta.replica)
    fail(`replica ${successor} of group ${group} does not come after ${meta.replica}`);
  state.closeGroup(group);
  const { hardState, replica } = log.group(group);
  const end = logEnd(log, group);
  const term = Math.max(hardState.term + 1, end.term + 1, epochStart(epoch));
  const entries = [change, ...cuts].map(
    (data, at) =>
      ({ index: end.index + 1 + at, term, type: at === 0 ? 'confChange' : 'normal', data }) as const,
  );
  const index = end.index + entries.length;
  const record: RecoveryRecord = {
    epoch,
    id,
    lostNodes,
    takeover: { from: replica, to: successor },
    ...(unwantedChildren.length > 0 && { unwantedChildren }),
  };
  await new Promise<void>((done) =>
    log.submit({
      group,
      replica,
      becomes: successor,
      hardState: { term, vote: 0, commit: index },
      entries,
      records: [
        { kind: 'tombstone', value: encodeTombstone(successor) },
        { kind: 'recovery', value: encodeRecovery(group, record) },
        { kind: 'damage', value: undefined }, // The survivor may be a replica that an earlier recovery has discarded.
      ],
      done,
    }),
  );
  const after = metaAfter(meta, epoch, successor);
  await state.writeMeta(after);
  state.adopt(after);
  return { index, record };
}

/** A sound replica that a recovery has abandoned. A later recovery continues from it if the group's newer replicas are lost too. */
export interface Discarded {
  /** As of the replica's last checkpoint. */
  readonly meta: GroupMeta;
  readonly log: GroupLog;
}

/** Every release has stored these words as the damage of a discarded replica, so they must not change. */
const DISCARDED = 'lost its quorum and was recovered without this replica';

export const isDiscardReason = (reason: string | undefined): boolean => reason?.includes(DISCARDED) === true;

/** Abandons the local replica, if there is one, because the group continues on another node. Its data stays on disk. */
export async function giveUp(
  log: LogStore,
  group: GroupId,
  replica: ReplicaId | undefined,
  recovery: Omit<Takeover, 'change'>,
): Promise<void> {
  const { epoch, id, lostNodes, successor } = recovery;
  const why = `group ${group} ${DISCARDED} in recovery epoch ${epoch}`;
  await log.setRecords(group, [
    { kind: 'tombstone', value: encodeTombstone(successor) },
    { kind: 'recovery', value: encodeRecovery(group, { epoch, id, lostNodes, takeover: undefined }) },
    ...(replica === undefined ? [] : [{ kind: 'damage' as const, value: encodeDamage(group, replica, why) }]),
  ]);
}
