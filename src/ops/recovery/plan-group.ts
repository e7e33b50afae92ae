/** Plans the takeover of one group by its best survivor, and states which of its data may be missing. */
import type { PendingSplit } from '../../client/index.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { epochStart, type GroupId, replicaId } from '../../raft/ids.js';
import { type Loss, lossOf } from './loss.js';
import type { PlannedGroup, PlannedReplica } from './plan-types.js';
import type { PlacedGroupRecord, Survivor } from './survey.js';

/** @param list The group's survivors, beginning with `best`. */
export function planGroup(
  best: Survivor,
  list: readonly Survivor[],
  placed: PlacedGroupRecord | undefined,
  recoveryEpoch: number,
): PlannedGroup {
  const { replica } = best;
  const left = new Set(list.map((each) => each.replica.replicaId));
  const losses = list.map((each) => lossOf(each.replica.configuration, left));
  const loss =
    losses.find(({ mayLose }) => mayLose) ??
    losses.find(({ unlessLowered }) => unlessLowered) ??
    lossOf(replica.configuration, left);
  const keepers = list.map(({ node }) => node).sort();
  const known = Math.max(...list.map((each) => each.replica.epoch.confVersion));
  const group: PlannedGroup = {
    group: replica.group,
    survivor: planned(best),
    successor: replicaId(recoveryEpoch, 1),
    others: list
      .slice(1)
      .map((each) => ({ ...planned(each), behind: Math.max(0, replica.lastIndex - each.replica.lastIndex) })),
    lost: replica.replicas.filter(({ replicaId: id }) => !left.has(id)),
    loss,
    verdict: verdictOf(replica.group, loss, keepers),
    confVersion: epochStart(recoveryEpoch),
  };
  return placed !== undefined && placed.epoch.confVersion > known ? losing(group, NEWER_MEMBERS) : group;
}

/** Plans the takeover of the replica that a pending split creates. It can have lost as much as its parent. */
export function planChild(parent: PlannedGroup, split: PendingSplit): PlannedGroup | undefined {
  const { node } = parent.survivor;
  const own = split.replicas.find(({ nodeId }) => nodeId === node);
  if (own === undefined) return undefined;
  return {
    ...parent,
    group: split.child,
    survivor: { node, replicaId: own.replicaId, lastTerm: split.term, lastIndex: split.index },
    others: [],
    lost: split.replicas.filter(({ nodeId }) => parent.lost.some((each) => each.nodeId === nodeId)),
    isPending: true,
  };
}

/** Returns the plan of a group that may have lost sales, whatever its ack quorum says. */
export const losing = (group: PlannedGroup, verdict: string): PlannedGroup => ({
  ...group,
  loss: { ...group.loss, mayLose: true, unlessLowered: false },
  verdict,
});

const planned = ({ node, replica }: Survivor): PlannedReplica => ({
  node,
  replicaId: replica.replicaId,
  lastTerm: replica.lastTerm,
  lastIndex: replica.lastIndex,
  ...(replica.discarded && { isDiscarded: true }),
});

const NEWER_MEMBERS =
  'placement knew a newer membership than any survivor: sales acknowledged by those members may be lost';

function verdictOf(
  group: GroupId,
  { ackQuorum, lostCopies, mayLose, unlessLowered }: Loss,
  keepers: readonly string[],
): string {
  const copies = `ack quorum ${ackQuorum}, ${lostCopies} ${lostCopies === 1 ? 'replica' : 'replicas'} lost`;
  if (group === PLACEMENT_GROUP)
    return mayLose || unlessLowered
      ? `${copies}: the latest lines, nodes and settings may be missing`
      : `${copies}: nothing is missing`;
  if (mayLose) return `${copies}: the last sales may be lost`;
  const unless = `, unless the ack quorum was lowered or the members changed while ${keepers.join(', ')} ${keepers.length === 1 ? 'was' : 'were'} unavailable`;
  return `${copies}: no acknowledged sale can be lost${unlessLowered === true ? unless : ''}`;
}
