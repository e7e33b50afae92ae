/**
 * The host's own part of a group's metadata: the group's last split, the last request that was recorded in its log, and the sales
 * that a recovery may have lost. They change only through log entries and travel with snapshots, so every leader has them.
 */
import { pb } from '../../../proto/index.js';
import { type GroupRequest, isUnadopted, requestFromWire } from '../../../shard/intent.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import type { GroupMeta } from '../../../store/state/group-meta.js';

const decoded = new WeakMap<Uint8Array, pb.GroupHostRow>();

/** Decodes each row once, because every purchase reads it. */
export function hostRowOf({ host }: Pick<GroupMeta, 'host'>): pb.GroupHostRow {
  if (host.length === 0) return {};
  return decoded.getOrInsertComputed(host, () => pb.GroupHostRow.decode(host));
}

/** Returns the encoded row with some of its fields replaced. */
export function changedHostRow(meta: GroupMeta, change: pb.GroupHostRow.$Properties): Uint8Array {
  const { lastSplit = null, direct = null, loss = null } = hostRowOf(meta);
  return pb.GroupHostRow.encode({ lastSplit, direct, loss, ...change }).finish();
}

export interface PossibleLoss {
  readonly recoveryEpoch: number;
  readonly sinceMs: number;
  readonly resumed: boolean;
}

/** Returns the sales that a recovery of the group may have lost, until they are reconciled. */
export function lossOf(meta: GroupMeta): PossibleLoss | undefined {
  const { loss } = hostRowOf(meta);
  if (!loss) return undefined;
  return {
    recoveryEpoch: loss.recoveryEpoch,
    sinceMs: loss.sinceMs,
    resumed: loss.resumed,
  };
}

/** Returns the row after a configuration change. A loss reaches back as far as an earlier one that is not reconciled. */
export function hostRowAfter(meta: GroupMeta, { direct, loss }: pb.ConfChangeContext): Uint8Array {
  if (direct) return changedHostRow(meta, { direct });
  if (!loss) return meta.host;
  const sinceMs = Math.min(loss.sinceMs, lossOf(meta)?.sinceMs ?? Infinity);
  return changedHostRow(meta, { loss: loss.recoveryEpoch ? { ...loss, sinceMs } : null });
}

/** Returns the record of the group's last split, or undefined if it was never split. */
export const lastSplitOf = (meta: GroupMeta): pb.SplitBirth | undefined =>
  hostRowOf(meta).lastSplit ?? undefined;

/** Returns the request in the group's own log, unless `view` shows that group 0 has adopted it. */
export function unadoptedRequestOf(
  meta: GroupMeta,
  view: Pick<PlacementView, 'group'>,
): GroupRequest | undefined {
  const { direct } = hostRowOf(meta);
  const request = direct ? requestFromWire(direct) : undefined;
  return request && isUnadopted(request, view.group(meta.group)?.intent) ? request : undefined;
}

/** Returns the node of the group's preferred leader. That is the first replica of its descriptor, unless a direct request chose another. */
export function preferredLeaderOf(meta: GroupMeta, view: Pick<PlacementView, 'group'>): string {
  const direct = unadoptedRequestOf(meta, view);
  const requests = direct === undefined ? [] : [...direct.earlier, direct];
  const steps = requests.flatMap(({ result, steps }) => (result === 'replaced' ? [] : steps));
  return (
    steps.findLast((step) => step.kind === 'transferLeader')?.node ??
    view.group(meta.group)?.replicas[0]?.node ??
    ''
  );
}
