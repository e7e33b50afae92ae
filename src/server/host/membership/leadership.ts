/**
 * Transfers leaderships away from this node, for three reasons.
 * - `shed`: the node is unfit to lead, because it is leaving, short of disk space, stalled or slow, or its clock is suspect. A
 *   leadership moves only to a replica with a better rank, so it stays if all nodes have the same trouble.
 * - `bypassBrokenLinks`: this node reaches enough voters to stay the leader, but too few for a sale, and another voter reaches enough.
 * - `spread`: another replica is the preferred leader, which is the first one in the group's descriptor. Returning groups to
 *   their preferred leaders keeps the leaders balanced after restarts.
 *
 * No transfer starts unless the working voters can elect a leader. Transfers are best effort. A failed transfer leaves the current leader in place.
 */

import { backoffMs } from '../../../env/backoff.js';
import { type GroupId, NO_REPLICA, type ReplicaId, type Term } from '../../../raft/ids.js';
import { leaderZonesToWire } from '../../../rules/cluster/leader-zones.js';
import {
  canElect,
  canSurelyElect,
  isLive,
  liveVoters,
  RANK,
  type Rank,
} from '../../../shard/replica-ranking.js';
import { isPlacement } from '../new-group.js';
import type { NodeView } from '../node-view.js';
import { CAUGHT_UP_ENTRIES } from '../replica/caught-up.js';
import { preferredLeaderOf } from '../replica/host-row.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { lacksLinksOn, rankOn, reachesAckQuorumOn } from './leader-view.js';

export type LeadingNode = Pick<NodeView, 'config' | 'env' | 'host' | 'liveness' | 'view' | 'condition'>;

/** The most transfers started by one call, because each leaves its group briefly without a leader. */
const TRANSFER_CONCURRENCY = 16;
/**
 * How long to wait before transferring a group to its preferred leader again, if the leadership has come back to this node once.
 * The wait is needed because elections move leaders repeatedly on a busy machine.
 */
const BACKOFF_MS = 60_000;
/** The delay before retrying a failed transfer. A transfer has failed if this node still leads the group in the same term. */
const RETRY_MS = 5_000;
/**
 * The longest that a transfer waits for a moment when the group has no commands in flight. After that the transfer starts anyway,
 * and the next leader answers those commands.
 */
const IDLE_WAIT_MS = 10_000;
/** The longest backoff, for a group whose leadership returns to this node after every transfer. */
const BACKOFF_MS_MAX = 3_600_000;
/** How long another voter must have better links before it takes over, because nodes notice a dead or starting peer at different moments. */
const BETTER_LINKS_MS = 4_000;

type Progress = HostedReplica['raft']['progress'][number];

interface LastTransfer {
  readonly target: string;
  readonly term: Term;
  readonly atMs: number;
  /**
   * How often the leadership has come back to this node after a transfer. The target may be giving it up for a reason that this
   * node cannot see.
   */
  readonly returns: number;
}

export class Leadership {
  /**
   * The last transfer of each group. Its `target` identifies the target's process, by node id and incarnation (start count). It
   * determines the backoff that keeps two nodes from passing the leadership back and forth.
   */
  readonly #lastTransfers = new Map<GroupId, LastTransfer>();
  /** The groups led here whose preferred leader is another node, with the time when that was first noticed. */
  #misplaced = new Map<GroupId, number>();
  /** The groups led here that could sell only under a voter with better links, with the time when that was first noticed. */
  #badlyLinked = new Map<GroupId, number>();
  /** The preferred zones under which the last transfers were made, as JSON. */
  #zones = '';

  constructor(
    private readonly node: LeadingNode,
    /**
     * Whether the placement driver is in the middle of an operation, such as a replica move. A new leader of group 0 would have to
     * resume it.
     */
    private readonly driving: { readonly driver: { readonly isOperating: boolean } },
  ) {}

  /**
   * Starts transferring some of this node's leaderships to other nodes.
   * @returns the number of groups that this node still leads and that a better voter could take over
   */
  shed(): number {
    let asked = 0;
    let left = 0;
    for (const replica of this.node.host.replicas()) {
      if (!replica.isLeader) continue;
      const to = this.#successor(replica);
      if (to === undefined) continue;
      left += 1;
      if (asked < TRANSFER_CONCURRENCY && replica.raft.transferLeader(to) === 'ok') {
        replica.activate();
        asked += 1;
      }
    }
    return left;
  }

  /**
   * Starts transferring the groups whose ack quorum this node does not reach to voters that do. CheckQuorum does not replace such a
   * leader if the ack quorum is above a majority. The leadership does not return, because `spread` avoids a node that lacks links.
   */
  bypassBrokenLinks(): void {
    const { env, config, condition, host } = this.node;
    const nowMs = env.clock.monotonicMs();
    const badlyLinked = new Map<GroupId, number>();
    let asked = 0;
    for (const replica of condition.stated?.unreachable.length ? host.replicas() : []) {
      if (!replica.isLeader || reachesAckQuorumOn(this.node, replica, config.nodeId)) continue;
      const to = this.#ready(replica).find(
        ({ id }) =>
          this.#rank(replica, id) < RANK.refusing &&
          reachesAckQuorumOn(this.node, replica, replica.members.get(id)?.node ?? ''),
      );
      if (to === undefined) continue;
      const sinceMs = this.#badlyLinked.get(replica.group) ?? nowMs;
      badlyLinked.set(replica.group, sinceMs);
      if (asked >= TRANSFER_CONCURRENCY || nowMs - sinceMs < BETTER_LINKS_MS) continue;
      // `shed` may just have chosen another voter, and two candidates could split the vote.
      if (replica.raft.status().leadTransferee !== NO_REPLICA) continue;
      if (replica.transferLeader(to.id) === 'ok') asked += 1;
    }
    this.#badlyLinked = badlyLinked;
  }

  /**
   * Transfers a few groups back to their preferred leaders. This includes group 0, because the placement driver assumes that
   * every group is led by its preferred leader when it balances the nodes. Group 0 is transferred only while the driver is idle,
   * because the driver on the new leader first collects reports for a while, and makes no decisions meanwhile.
   * @returns true if some groups have yet to reach their preferred leaders
   */
  spread(): boolean {
    const { env, config, liveness } = this.node;
    this.#resetBackoffsIfZonesChanged();
    const nowMs = env.clock.monotonicMs();
    const misplaced = new Map<GroupId, number>();
    let asked = 0;
    for (const replica of this.node.host.replicas()) {
      if (!replica.isCurrentLeader) continue;
      if (isPlacement(replica.group) && this.driving.driver.isOperating) continue;
      const node = preferredLeaderOf(replica.meta, this.node.view);
      if (node === config.nodeId || rankOn(this.node, replica.group, node) !== RANK.healthy) continue;
      const { group, term } = replica;
      const sinceMs = this.#misplaced.get(group) ?? nowMs;
      misplaced.set(group, sinceMs);
      if (asked >= TRANSFER_CONCURRENCY || (replica.inFlight.size > 0 && nowMs - sinceMs < IDLE_WAIT_MS))
        continue;
      const target = `${node}/${liveness.incarnation(node)}`;
      const last = this.#lastTransfers.get(group);
      const returns = last?.target === target ? returnsOf(last, term, nowMs) : 0;
      if (last?.target === target && nowMs - last.atMs < transferPauseMs(last, term, returns)) continue;
      const to = this.#ready(replica).find(({ id }) => replica.members.get(id)?.node === node);
      if (to === undefined || !this.#hasSureVotes(replica)) continue;
      if (replica.backlogs.isLate(to)) {
        replica.activate(); // a quiesced group would never report that the target has caught up
        continue;
      }
      if (replica.raft.lastIndex - replica.backlogs.appliedBy(to) > CAUGHT_UP_ENTRIES) continue;
      this.#lastTransfers.set(group, { target, term, atMs: nowMs, returns });
      replica.raft.transferLeader(to.id);
      replica.activate();
      asked += 1;
    }
    this.#misplaced = misplaced;
    return misplaced.size > 0;
  }

  /** An administrator's new preference must not wait for up to an hour because of earlier failures or preferences. */
  #resetBackoffsIfZonesChanged(): void {
    const zones = JSON.stringify(leaderZonesToWire(this.node.view.leaderZones));
    if (zones !== this.#zones) this.#lastTransfers.clear();
    this.#zones = zones;
  }

  #successor(replica: HostedReplica): ReplicaId | undefined {
    const [best] = this.#ready(replica);
    return best !== undefined && this.#rank(replica, best.id) < this.#rank(replica, replica.id)
      ? best.id
      : undefined;
  }

  /** Returns the other voters that could take over, sorted by rank and then by applied index, best first. */
  #ready(replica: HostedReplica): Progress[] {
    const { voters, ackQuorum } = replica.meta.configuration;
    const ranks = new Map(voters.map((id) => [id, this.#rank(replica, id)]));
    if (!canElect(liveVoters([...ranks.values()], ackQuorum))) return [];
    const rank = ({ id }: Progress): Rank => ranks.get(id) ?? RANK.lost;
    return replica.raft.progress
      .filter((each) => each.id !== replica.id && each.state === 'replicate' && isLive(rank(each)))
      .filter(({ id }) => !lacksLinksOn(this.node, replica, replica.members.get(id)?.node ?? ''))
      .sort(
        (a, b) =>
          rank(a) - rank(b) || replica.backlogs.appliedBy(b) - replica.backlogs.appliedBy(a) || a.id - b.id,
      );
  }

  /** This node's own vote is sure even if it is drained, because it stops only after the transfer. */
  #hasSureVotes(replica: HostedReplica): boolean {
    const { voters, ackQuorum } = replica.meta.configuration;
    const ranks = voters.map((id) => (id === replica.id ? RANK.healthy : this.#rank(replica, id)));
    return canSurelyElect(ranks, ackQuorum);
  }

  #rank({ group, members }: HostedReplica, id: ReplicaId): Rank {
    return rankOn(this.node, group, members.get(id)?.node ?? '');
  }
}

/** Counts how often the leadership has returned to this node. The count restarts if the last transfer was long ago. */
function returnsOf(last: LastTransfer, term: Term, nowMs: number): number {
  if (last.term === term) return last.returns;
  return nowMs - last.atMs > 2 * BACKOFF_MS_MAX ? 0 : last.returns + 1;
}

/**
 * Returns the time to wait after a transfer before the next one. It doubles each time the leadership comes back to this node,
 * because every such round trip costs the group two elections.
 */
function transferPauseMs({ term: then }: LastTransfer, term: Term, returns: number): number {
  return then === term ? RETRY_MS : backoffMs(BACKOFF_MS, BACKOFF_MS_MAX, returns - 1);
}
