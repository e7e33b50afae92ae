/** Builds a leader's view of its group, on which it plans changes (plan-change.ts) and chooses a successor (leadership.ts). */

import { type LogIndex, type ReplicaId, replicaId } from '../../../raft/ids.js';
import type { Configuration } from '../../../raft/message.js';
import { type Faulty, NODE_FAULTS, storesSales } from '../../../rules/cluster/node-faults.js';
import { isLive, lacksLinks, type Rank, rankOf } from '../../../shard/replica-ranking.js';
import type { Member } from '../../../store/state/group-meta.js';
import type { NodeView } from '../node-view.js';
import type { NodeCondition } from '../peers/node-condition.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { type GroupChange, namedNodes } from './group-change.js';
import type { SplitView } from './plan-split.js';

/** The leader's view of its group, which is the planner's input. */
export interface LeaderView {
  readonly group: number;
  readonly leader: ReplicaId;
  readonly configuration: Configuration;
  readonly confVersion: number;
  readonly members: readonly Member[];
  readonly lastIndex: LogIndex;
  /** The replication progress of the members. A member is absent while nothing is known about it. */
  readonly progress: ReadonlyMap<
    ReplicaId,
    {
      readonly match: LogIndex;
      readonly unapplied?: number;
      readonly late?: boolean;
      readonly ready: boolean;
    }
  >;
  /**
   * The reachable nodes. Like the other sets of nodes, it lists only nodes that host a member or that the change
   * mentions.
   */
  readonly reachable: ReadonlySet<string>;
  /** The nodes that report their replica of this group as corrupt. */
  readonly damaged: ReadonlySet<string>;
  /** `unknown` has the nodes that the cluster has no record of. `removed` has the nodes that were removed from the cluster. */
  readonly unknown: ReadonlySet<string>;
  readonly removed: ReadonlySet<string>;
  /** The nodes that are being decommissioned. */
  readonly leaving: ReadonlySet<string>;
  readonly rank: (node: string) => Rank;
  readonly conditionOf: (node: string) => Faulty;
  /** Whether broken links would keep the node's replica from leading. */
  readonly lacksLinks: (node: string) => boolean;
  /** The id for a new replica. It has never been used, and is consumed only if the change that adds it commits. */
  readonly nextReplica: ReplicaId;
  /** Present only if the change is a split. */
  readonly split: SplitView | undefined;
}

export const memberOn = (view: LeaderView, node: string): Member | undefined =>
  view.members.find((member) => member.node === node);

export const isVoter = (view: LeaderView, member: Member | undefined): boolean =>
  member !== undefined && view.configuration.voters.includes(member.replica);

/** The ranks of the voters, in no particular order. */
export const voterRanks = (view: LeaderView): Rank[] =>
  view.members.filter((member) => isVoter(view, member)).map(({ node }) => view.rank(node));

export type RankingNode = Pick<NodeView, 'config' | 'liveness' | 'view' | 'condition'>;

const conditionOn = (own: RankingNode, node: string): NodeCondition =>
  node === own.config.nodeId ? own.condition : own.liveness.conditionOf(node);

/** Ranks the group's replica on a node by the facts that this node has (see shard/replica-ranking.ts). */
export function rankOn(own: RankingNode, group: number, node: string): Rank {
  const { liveness, view } = own;
  const condition = conditionOn(own, node);
  const unreachable = !liveness.isReachable(node);
  return rankOf({
    ...condition,
    state: view.node(node)?.state ?? 'active',
    lost: !unreachable && !liveness.responds(node, group),
    unreachable,
    // A peer states its wrong clock only with its next heartbeat, and could be given a leadership before that.
    can: condition.can.votes && liveness.clocks.isPeerSuspect(node) ? NODE_FAULTS.clock : condition.can,
    behind: liveness.isSlow(node),
  });
}

/** Whether broken links would keep the group's replica on a node from leading. */
export function lacksLinksOn(own: RankingNode, replica: HostedReplica, candidate: string): boolean {
  // `lacksLinks` counts a voter with a full disk, so it alone would return a leadership that `bypassBrokenLinks` has moved.
  const wouldStopSales =
    (conditionOn(own, candidate).stated?.unreachable.length ?? 0) > 0 &&
    reachesAckQuorumOn(own, replica, own.config.nodeId) &&
    !reachesAckQuorumOn(own, replica, candidate);
  if (wouldStopSales) return true;
  const { group, meta, members } = replica;
  const { voters, ackQuorum } = meta.configuration;
  const linked = voters.map((id) => {
    const node = members.get(id)?.node ?? '';
    return {
      node,
      rank: rankOn(own, group, node),
      unreachable: conditionOn(own, node).stated?.unreachable ?? [],
    };
  });
  return lacksLinks(candidate, linked, ackQuorum);
}

/**
 * Whether a node states that it is in contact with an ack quorum of voters that can store a sale. Unlike `lacksLinks`, it
 * also counts the voters that this node does not reach.
 */
export function reachesAckQuorumOn(
  own: RankingNode,
  { group, meta, members }: HostedReplica,
  candidate: string,
): boolean {
  const missed = conditionOn(own, candidate).stated?.unreachable;
  if (missed === undefined) return false;
  const { voters, ackQuorum } = meta.configuration;
  const mayWork = (node: string): boolean =>
    !own.liveness.isReachable(node) ||
    (isLive(rankOn(own, group, node)) && storesSales(conditionOn(own, node).can));
  const nodes = voters.map((id) => members.get(id)?.node ?? '');
  return nodes.filter((node) => !missed.includes(node) && mayWork(node)).length >= ackQuorum;
}

export function leaderView(own: RankingNode, replica: HostedReplica, change: GroupChange): LeaderView {
  const { group, meta, raft, backlogs } = replica;
  const { view, liveness } = own;
  const progress = raft.progress.map(
    ({ id, match, state }) =>
      [
        id,
        {
          match,
          unapplied: backlogs.reported.get(id) ?? 0,
          late: backlogs.isLate({ id, match }),
          ready: state === 'replicate',
        },
      ] as const,
  );
  const nodes = [...new Set([...meta.members.map(({ node }) => node), ...namedNodes(change)])];
  const reachable = nodes.filter((node) => liveness.isReachable(node));
  const inState = (state: string | undefined): Set<string> =>
    new Set(nodes.filter((node) => view.node(node)?.state === state));
  return {
    group,
    leader: replica.id,
    configuration: meta.configuration,
    confVersion: meta.epoch.confVersion,
    members: meta.members,
    lastIndex: raft.lastIndex,
    progress: new Map(progress),
    reachable: new Set(reachable),
    damaged: new Set(reachable.filter((node) => !liveness.responds(node, group))),
    unknown: inState(undefined),
    removed: inState('removed'),
    leaving: inState('decommissioning'),
    rank: (node) => rankOn(own, group, node),
    conditionOf: (node) => conditionOn(own, node).stated,
    lacksLinks: (node) => lacksLinksOn(own, replica, node),
    nextReplica: replicaId(meta.recoveryEpoch, meta.replicaCounter + 1),
    split: undefined,
  };
}

/** Returns the view as it will be once the group has left its joint configuration, which it does by itself. */
export function afterJoint(groupView: LeaderView): LeaderView {
  const { configuration, members, confVersion } = groupView;
  if (configuration.votersOutgoing.length === 0) return groupView;
  const { voters, learners } = configuration;
  return {
    ...groupView,
    confVersion: confVersion + 1,
    configuration: { ...configuration, votersOutgoing: [], ackQuorumOutgoing: 0, autoLeave: false },
    members: members.filter(({ replica }) => voters.includes(replica) || learners.includes(replica)),
  };
}

/** Returns the nodes of the responding voters that must catch up before they can acknowledge a sale. Only a leader knows them. */
export function laggingVoters({ liveness }: Pick<NodeView, 'liveness'>, replica: HostedReplica): string[] {
  const { group, id, raft, members, backlogs } = replica;
  if (!replica.isLeader) return [];
  return raft.progress
    .filter((each) => each.id !== id && raft.configuration.voters.includes(each.id) && backlogs.lags(each))
    .map((each) => members.get(each.id)?.node ?? '')
    .filter((node) => liveness.responds(node, group) && liveness.isInContact(node));
}
