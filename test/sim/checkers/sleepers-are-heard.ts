/**
 * Checks that no replica quiesces too late to be woken. A node wakes its replicas only once, when a peer becomes unresponsive. A
 * leader must therefore not quiesce if it reaches too few voters to prevent an election, nor may the follower of an unresponsive
 * leader.
 */
import type { HostedReplica } from '../../../src/server/host/replica/hosted-replica.js';
import type { Checker, NodeView, World } from '../world.js';
import { electSize, halves } from './quorums.js';

const LOOK_MS = 200;

export class SleepersAreHeard implements Checker {
  readonly name = 'SleepersAreHeard';

  begin(world: World): void {
    const look = (): void => {
      for (const node of world.nodes)
        for (const replica of node.replicas()) {
          const why = replica.asleep ? unheard(world, node, replica) : undefined;
          if (why !== undefined) world.fail(this.name, `group ${replica.group} sleeps on ${node.id}, ${why}`);
        }
      world.after(LOOK_MS, look);
    };
    look();
  }
}

/** @returns the reason why the replica should not have quiesced, or undefined if there is none */
function unheard(world: World, { id, running }: NodeView, replica: HostedReplica): string | undefined {
  const { members, group, isLeader, leaderNode } = replica;
  // A permanently halted replica is also reported as unavailable. It is ignored here, because it cannot vote.
  const isSilent = (node: string): boolean =>
    node !== id &&
    running?.core.liveness.isUnavailable(node, group) === true &&
    !world.nodes.some((other) => other.id === node && other.damaged().has(group));
  if (!isLeader)
    return leaderNode !== undefined && isSilent(leaderNode)
      ? `though its leader ${leaderNode} is silent`
      : undefined;
  for (const half of halves(replica.raft.configuration)) {
    const silent = half.voters.filter((voter) => isSilent(members.get(voter)?.node ?? ''));
    if (silent.length >= electSize(half))
      return `which leads it, though replicas ${silent.join(' ')} are silent and could elect another`;
  }
  return undefined;
}
