/**
 * Decides from the nodes' stated conditions whether a group sells, now or after some nodes have stopped. `railkv status` and the
 * check of a drain share this calculation, and the simulator compares it with attempts to buy. raft/README.md has the quorum rules.
 */
import { electionQuorumOf } from '../quorums.js';
import { isOutvoted, type StatedCondition } from './node-condition.js';
import { capabilitiesOf, NODE_FAULTS, sellsAsLeader, storesSales } from './node-faults.js';

export interface ClusterFacts {
  readonly running: readonly string[];
  /** Undefined if the node's statement is not known. It then counts as fit. */
  conditionOf(node: string): StatedCondition | undefined;
  /** Whether a link is known to be broken although neither node states that. */
  isCut?(a: string, b: string): boolean;
}

/** Replicas are named by their nodes. */
export interface GroupFacts {
  readonly voters: readonly string[];
  readonly ackQuorum: number;
  readonly leader: string | undefined;
  /** The voters that neither vote nor acknowledge, such as corrupt ones. */
  readonly halted: readonly string[];
  /** The voters that must catch up before they can acknowledge a sale. */
  readonly lagging: readonly string[];
}

/** Whether the group's present leader can acknowledge a sale. */
export function sellsNow(cluster: ClusterFacts, group: GroupFacts): boolean {
  const voters = new Voters(cluster, group, []);
  return group.leader !== undefined && voters.isFit(group.leader) && voters.reachesAckQuorum(group.leader);
}

/**
 * Whether the group would sell without the `stopped` nodes, under its present leader or under whichever voter is elected.
 * @param handOver true if those nodes stop gracefully, so that a leader among them can still vote for its successor
 */
export function sellsWithout(
  cluster: ClusterFacts,
  group: GroupFacts,
  stopped: readonly string[],
  handOver = false,
): boolean {
  const after = new Voters(cluster, group, stopped);
  const { leader } = group;
  // A fit leader stays for as long as it passes CheckQuorum. It may hand over to a voter that reaches more replicas, but that is not
  // counted on, because sales stop for several seconds first.
  if (leader !== undefined && after.isFit(leader) && after.passesCheckQuorum(leader))
    return after.reachesAckQuorum(leader);
  const before = new Voters(cluster, group, []);
  // A leader begins a transfer only if it reaches an election quorum itself.
  const transfers = leader === undefined || (stopped.includes(leader) && before.elect(leader));
  const electors = handOver && transfers ? before : after;
  const candidates = group.voters.filter((node) => after.isFit(node) && electors.mayElect(node));
  return (
    candidates.some((node) => electors.elect(node)) &&
    candidates.every((node) => after.reachesAckQuorum(node))
  );
}

class Voters {
  readonly #running: readonly string[];
  readonly #electionQuorum: number;

  constructor(
    private readonly cluster: ClusterFacts,
    private readonly group: GroupFacts,
    stopped: readonly string[],
  ) {
    this.#running = cluster.running.filter((node) => !stopped.includes(node));
    this.#electionQuorum = electionQuorumOf(group.voters.length, group.ackQuorum);
  }

  /** Whether the node would accept a sale as the leader. A slow one does. */
  isFit(node: string): boolean {
    const { faults = [], clockDiffers = [], clockAgrees = [] } = this.cluster.conditionOf(node) ?? {};
    const left = (peers: readonly string[]): number =>
      peers.filter((peer) => this.#running.includes(peer)).length;
    const trustsClock = !isOutvoted(left(clockDiffers), left(clockDiffers) + left(clockAgrees));
    // The stated verdict on the clock is replaced, because it depends on which peers still run.
    const can = capabilitiesOf({ faults: faults.filter(({ reason }) => reason !== 'clock') });
    const sells = sellsAsLeader(can) && (trustsClock || sellsAsLeader(NODE_FAULTS.clock));
    return sells && this.#works(node) && !this.group.lagging.includes(node);
  }

  reachesAckQuorum(leader: string): boolean {
    return this.#reachedBy(leader).filter((node) => this.#storesSales(node)).length >= this.group.ackQuorum;
  }

  /** Heartbeats need no disk, so even a node whose disk hangs confirms a leader. */
  passesCheckQuorum(leader: string): boolean {
    return this.#reachedBy(leader).length > this.group.voters.length - this.#electionQuorum;
  }

  /** A lagging voter does not count, because it cannot vote while it installs a snapshot. */
  elect(candidate: string): boolean {
    return (
      this.#votersFor(candidate).filter((node) => !this.group.lagging.includes(node)).length >=
      this.#electionQuorum
    );
  }

  /** At any other time a lagging voter does vote, and can elect a leader that it cannot help to sell. */
  mayElect(candidate: string): boolean {
    return this.#votersFor(candidate).length >= this.#electionQuorum;
  }

  #votersFor(candidate: string): string[] {
    return this.#reachedBy(candidate).filter((node) => capabilitiesOf(this.cluster.conditionOf(node)).votes);
  }

  #reachedBy(node: string): string[] {
    return this.group.voters.filter(
      (voter) => this.#works(voter) && (voter === node || this.#connects(node, voter)),
    );
  }

  #connects(a: string, b: string): boolean {
    const { cluster } = this;
    const misses = (node: string, peer: string): boolean =>
      cluster.conditionOf(node)?.unreachable.includes(peer) === true;
    return !misses(a, b) && !misses(b, a) && cluster.isCut?.(a, b) !== true;
  }

  #works(node: string): boolean {
    return this.#running.includes(node) && !this.group.halted.includes(node);
  }

  #storesSales(node: string): boolean {
    return !this.group.lagging.includes(node) && storesSales(capabilitiesOf(this.cluster.conditionOf(node)));
  }
}
