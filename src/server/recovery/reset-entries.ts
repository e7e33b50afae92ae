/**
 * Encodes the log entries with which a recovery resets a group: a configuration change that moves the group's versions into the
 * recovery epoch (see `epochStart`), and a split for each cut in its key range.
 */
import { pb } from '../../proto/index.js';
import { epochStart } from '../../raft/ids.js';
import { encodeMembers, type Member } from '../../store/state/group-meta.js';
import type { PossibleLoss } from '../host/replica/host-row.js';
import { encodeConfChange } from '../host/replica/raft-codec.js';
import { encodeSplitEntry, NOWHERE } from '../host/replica/split-order.js';

/** Takes the keys from `key` onwards out of a group. RangeCut in admin.proto documents the fields. */
export interface Cut {
  readonly key: Uint8Array;
  readonly group: number;
  readonly keep: boolean;
}

const versionsOf = (recoveryEpoch: number): { confVersion: number; rangeVersion: number } => ({
  confVersion: epochStart(recoveryEpoch),
  rangeVersion: epochStart(recoveryEpoch),
});

/**
 * Encodes the change that makes one replica the only voter of its group.
 * @param keepsRangeVersion True for a group whose range version nothing may raise, such as group 0.
 */
export function encodeTakeover(
  only: Member,
  recoveryEpoch: number,
  {
    loss,
    keepsRangeVersion,
  }: { readonly loss: PossibleLoss | undefined; readonly keepsRangeVersion: boolean },
): Uint8Array {
  const epoch = { ...versionsOf(recoveryEpoch), ...(keepsRangeVersion && { rangeVersion: 0 }) };
  return encodeConfChange({
    transition: 'recover',
    changes: [{ type: 'addVoter', replica: only.replica }],
    ackQuorum: 1,
    context: pb.ConfChangeContext.encode({
      replicas: encodeMembers([only]),
      epoch,
      loss: loss ?? null,
    }).finish(),
  });
}

/** The context that resets a running group. */
export const resetContext = (recoveryEpoch: number): pb.ConfChangeContext.$Properties => ({
  recoveryEpoch,
  epoch: versionsOf(recoveryEpoch),
});

/**
 * Encodes the splits for a group that has these members and versions.
 * @param cuts In descending order.
 */
export function encodeCuts(
  cuts: readonly Cut[],
  members: readonly Member[],
  recoveryEpoch: number,
  { confVersion, rangeVersion } = versionsOf(recoveryEpoch),
): Uint8Array[] {
  return cuts.map(({ key, group: child, keep }, at) => {
    const epoch = { confVersion, rangeVersion: rangeVersion + at };
    return encodeSplitEntry(
      { members: keep ? members : [NOWHERE], epoch, recoveryEpoch },
      { key, child, leader: 0 },
      0,
    );
  });
}
