/**
 * Tracks the disks that the simulator destroyed or replaced with an old copy. An acknowledgement from such a disk may still be in
 * flight. A leader that counts it is not at fault, and the guarantees count that disk as lost.
 */
import type { ReplicaId } from '../../../src/raft/ids.js';
import type { HostedReplica } from '../../../src/server/host/replica/hosted-replica.js';
import type { World } from '../world.js';

/** @returns the voters whose disks are lost */
export function onLostDisks(
  world: World | undefined,
  { members }: HostedReplica,
  voters: readonly ReplicaId[],
): ReadonlySet<ReplicaId> {
  const lost = voters.filter((id) => {
    const holder = members.get(id)?.node;
    // A joining node is admitted before its machine is created.
    return world?.nodes.some((node) => node.id === holder && node.lost) === true;
  });
  return new Set(lost);
}
