/**
 * The host's own part of a group's metadata: the group's last split, and the last request that was recorded in its log. Both change
 * only through log entries and travel with snapshots, so any leader can report them to group 0.
 */
import { pb } from '../../../proto/index.js';
import { type GroupRequest, isUnadopted, requestFromWire } from '../../../shard/intent.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import type { GroupMeta } from '../../../store/state/group-meta.js';

export const hostRowOf = ({ host }: GroupMeta): pb.GroupHostRow.$Properties =>
  host.length === 0 ? {} : pb.GroupHostRow.decode(host);

/** Returns the encoded row with one of its fields replaced. */
export function changedHostRow(meta: GroupMeta, change: pb.GroupHostRow.$Properties): Uint8Array {
  const { lastSplit = null, direct = null } = hostRowOf(meta);
  return pb.GroupHostRow.encode({ lastSplit, direct, ...change }).finish();
}

/** Returns the record of the group's last split, or undefined if it was never split. */
export const lastSplitOf = (meta: GroupMeta): pb.SplitBirth.$Properties | undefined =>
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
