/**
 * Lets a group leave a joint configuration although some of its incoming voters are permanently lost.
 *
 * Normally a group leaves once an ack quorum of the incoming voters has the configuration on disk. If too many of them are lost,
 * that never happens, and the group could not even replace them. A node counts as lost if the placement driver has marked it
 * down, or if an administrator has removed it or declared it lost.
 */
import type { PlacementView } from '../../../shard/placement-view.js';
import { lostIn } from '../../../shard/recoveries.js';
import type { HostedReplica } from '../replica/hosted-replica.js';

/** Checks the groups that this node leads. Called about once a second. */
export function leaveJointWithoutLostNodes(replicas: Iterable<HostedReplica>, view: PlacementView): void {
  const isGone = (name: string): boolean => {
    const node = view.node(name);
    return (
      node !== undefined &&
      (node.health === 'down' || node.state === 'removed' || lostIn(view.recoveries, name) !== undefined)
    );
  };
  for (const replica of replicas) {
    if (replica.meta.configuration.votersOutgoing.length === 0 || !replica.isCurrentLeader) continue;
    replica.activate();
    replica.raft.leaveJointWithout((id) => isGone(replica.members.get(id)?.node ?? ''));
  }
}
