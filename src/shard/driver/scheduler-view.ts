/**
 * The scheduler's view of the cluster on the leader of group 0: the replicated state, plus what nodes and group leaders have
 * reported.
 *
 * It is updated incrementally and maintains per-node totals, so that no decision has to scan all groups. The totals used for
 * scheduling assume that the running operators (scheduled changes to groups) have completed, so that two decisions never claim the
 * same capacity.
 */

import { compareText } from '../../env/sorted.js';
import type { OperatorStep } from '../../proto/operator-steps.js';
import type { NodeHealth, NodeState, OperatorKind } from '../../proto/placement-names.js';
import type { GroupId, ReplicaId } from '../../raft/ids.js';
import type { StatedCondition } from '../../rules/cluster/node-condition.js';
import { arrivals, departures } from '../operator.js';

export interface ViewNode {
  readonly node: string;
  /** '' if the node has no zone label. All such nodes count as one zone. */
  readonly zone: string;
  /** '' if the node has no host label. It then counts as a separate host. */
  readonly host: string;
  readonly state: NodeState;
  readonly health: NodeHealth;
  readonly lowOnDisk: boolean;
  /** The groups whose snapshot has recently not fitted on the node's disk. */
  readonly oversized?: readonly GroupId[];
  /** What the node has last stated about itself. */
  readonly condition?: StatedCondition | undefined;
  /** True if a recovery from a lost quorum declared the node permanently lost, or if an administrator did and it has not returned. */
  readonly lost: boolean;
}

export interface ViewMember {
  readonly node: string;
  readonly replica: ReplicaId;
  readonly learner: boolean;
  readonly damaged: boolean;
  /** Whether the replica is caught up, according to its leader's last report. */
  readonly caughtUp: boolean;
  /** True if the group's leader does not reach the replica. This is known long before the node counts as disconnected. */
  readonly unreachable: boolean;
  /** True if the replica must catch up before it can acknowledge a sale. */
  readonly lagging?: boolean;
}

/** An operator (a scheduled change to the group, such as a replica move) that is running or has just been proposed. */
export interface ViewOperator {
  readonly id: number;
  readonly kind: OperatorKind;
  readonly steps: readonly OperatorStep[];
  readonly doing: string;
}

export interface ViewPin {
  /** Wall-clock time. */
  readonly untilMs: number;
  /** The nodes that got a voter or the leadership. */
  readonly chosen: readonly string[];
  /** The nodes whose replica was removed. */
  readonly avoided: readonly string[];
}

export interface ViewGroup {
  readonly group: GroupId;
  readonly members: readonly ViewMember[];
  /** The node of the group's leader. It is '' if the leader is unknown or its node is not up. */
  readonly leader: string;
  /** The node of the preferred leader. */
  readonly preferred: string;
  /** The zone in which an administrator prefers the leader to be, or '' if there is none. */
  readonly leaderZone: string;
  /** The wanted number of voters. */
  readonly wanted: number;
  readonly ackQuorum: number;
  /** The ack quorum that the placement driver must bring about, or 0 if it must not change the current one. */
  readonly wantedAckQuorum: number;
  /** The recorded ack quorum if it is below the actual one and no command allows the driver to lower that, and otherwise 0. */
  readonly unappliedAckQuorum: number;
  /** The nodes on which an administrator wants a learner. */
  readonly wantedLearners: readonly string[];
  /** An administrator's recent choices. They are undefined once the group may be rebalanced again. */
  readonly pin: ViewPin | undefined;
  readonly confVersion: number;
  readonly joint: boolean;
  /** False while the descriptor and the leader's statistics are of different configurations. */
  readonly current: boolean;
  /** The nodes on which the placement driver has added a learner. */
  readonly placementLearners: readonly string[];
  readonly commandsPerSecond: number;
  /** The rate of linearizable reads through the key-value API. The group's leader serves all of them. */
  readonly keyReadsPerSecond: number;
  /** The split key that the leader suggests. It is empty if there is none. */
  readonly splitKey: Uint8Array;
  /** The group's size on disk if its leader asks for a split because of it, and otherwise 0. */
  readonly oversizedBytes: number;
  readonly operator: ViewOperator | undefined;
}

/** A node with its replicas and leaders. */
export interface NodeEntry {
  readonly node: ViewNode;
  /** The groups that will have a voter on the node once the running operators complete. */
  readonly copies: ReadonlySet<GroupId>;
  /** The groups whose preferred leader will be on the node once the running operators complete. */
  readonly leads: ReadonlySet<GroupId>;
  /** The groups that have a voter or a learner on the node now. */
  readonly carried: ReadonlySet<GroupId>;
  /** The groups that the node leads now, as last reported. */
  readonly led: ReadonlySet<GroupId>;
  readonly arriving: number;
  readonly leaving: number;
  /** The number of leadership transfers in progress to and from the node. */
  readonly transfers: number;
  /**
   * The groups in `copies`, keyed by the zones of their replicas on other nodes. For groups with the same key, this node's
   * replica may move to the same zones.
   */
  readonly byZones: ReadonlyMap<string, ReadonlySet<GroupId>>;
  /** Maps each other node to the groups in `leads` that have a voter on that node, so that it could take over their leadership. */
  readonly leaderCandidates: ReadonlyMap<string, ReadonlySet<GroupId>>;
}

interface Entry extends NodeEntry {
  node: ViewNode;
  copies: Set<GroupId>;
  leads: Set<GroupId>;
  carried: Set<GroupId>;
  led: Set<GroupId>;
  arriving: number;
  leaving: number;
  transfers: number;
  byZones: Map<string, Set<GroupId>>;
  leaderCandidates: Map<string, Set<GroupId>>;
}

/** A group's contribution to the per-node totals. It is kept so that it can be subtracted when the group changes. */
interface Share {
  readonly copies: readonly string[];
  readonly zones: readonly string[];
  readonly lead: string;
  /** The nodes to which the balancer may transfer the leadership. */
  readonly candidates: readonly string[];
}

export class SchedulerView {
  /** The nodes from whose full disk a replica has been moved, and the monotonic time until which they are avoided as targets. */
  readonly relieved = new Map<string, number>();
  readonly #nodes = new Map<string, Entry>();
  readonly #groups = new Map<GroupId, ViewGroup>();
  readonly #shares = new Map<GroupId, Share>();
  #running = 0;
  #repairs = 0;
  #version = 0;
  #sorted: readonly NodeEntry[] | undefined;

  /** A counter that increases with every change to the view, except for load updates through `noteLoad`. */
  get version(): number {
    return this.#version;
  }

  /** The number of group operators that are running or have just been decided. */
  get running(): number {
    return this.#running;
  }

  get repairs(): number {
    return this.#repairs;
  }

  /** Returns the nodes sorted by id. The list is stable during an iteration, but the totals in its entries are live. */
  nodes(): readonly NodeEntry[] {
    this.#sorted ??= [...this.#nodes.values()].sort((a, b) => compareText(a.node.node, b.node.node));
    return this.#sorted;
  }

  node(id: string): NodeEntry | undefined {
    return this.#nodes.get(id);
  }

  group(id: GroupId): ViewGroup | undefined {
    return this.#groups.get(id);
  }

  groups(): IterableIterator<ViewGroup> {
    return this.#groups.values();
  }

  /** Whether the group has a preferred zone for its leader, and the node is in that zone. */
  inLeaderZone({ leaderZone }: ViewGroup, node: string): boolean {
    return leaderZone !== '' && this.#nodes.get(node)?.node.zone === leaderZone;
  }

  leavesLeaderZone(group: ViewGroup, from: string, to: string): boolean {
    return this.inLeaderZone(group, from) && !this.inLeaderZone(group, to);
  }

  putNode(node: ViewNode): void {
    const held = this.#nodes.get(node.node);
    this.#version += 1;
    if (held === undefined) {
      this.#nodes.set(node.node, emptyEntry(node));
      this.#sorted = undefined;
      return;
    }
    const moved = held.node.zone !== node.zone;
    held.node = node;
    if (!moved) return;
    for (const group of [...held.copies]) this.#recount(group);
  }

  putGroup(group: ViewGroup): void {
    this.#version += 1;
    const before = this.#groups.get(group.group);
    if (before !== undefined) this.#count(before, -1);
    this.#groups.set(group.group, group);
    this.#count(group, 1);
  }

  removeGroup(id: GroupId): void {
    const before = this.#groups.get(id);
    if (before === undefined) return;
    this.#version += 1;
    this.#count(before, -1);
    this.#groups.delete(id);
    this.#shares.delete(id);
  }

  /** Updates a group's load statistics, on which no total depends. */
  noteLoad(
    id: GroupId,
    load: Pick<ViewGroup, 'commandsPerSecond' | 'keyReadsPerSecond' | 'splitKey' | 'oversizedBytes'>,
  ): void {
    const held = this.#groups.get(id);
    if (held !== undefined) this.#groups.set(id, { ...held, ...load });
  }

  /** Sets or clears the operator of a group. */
  setOperator(id: GroupId, operator: ViewOperator | undefined): void {
    const held = this.#groups.get(id);
    if (held !== undefined) this.putGroup({ ...held, operator });
  }

  #recount(id: GroupId): void {
    const held = this.#groups.get(id);
    if (held === undefined) return;
    this.#count(held, -1);
    this.#count(held, 1);
  }

  #count(group: ViewGroup, by: 1 | -1): void {
    const { operator, members, leader } = group;
    for (const { node } of members) this.#mark(node, 'carried', group.group, by);
    if (leader !== '') this.#mark(leader, 'led', group.group, by);
    if (operator !== undefined) this.#countOperator(operator, leader, by);
    const share = by === 1 ? this.#share(group) : this.#shares.get(group.group);
    if (share === undefined) return;
    if (by === 1) this.#shares.set(group.group, share);
    for (const [at, node] of share.copies.entries()) {
      this.#mark(node, 'copies', group.group, by);
      this.#markWithin(node, 'byZones', share.zones[at] ?? '', group.group, by);
    }
    for (const node of share.candidates)
      this.#markWithin(share.lead, 'leaderCandidates', node, group.group, by);
    if (share.lead !== '') this.#mark(share.lead, 'leads', group.group, by);
  }

  #countOperator({ kind, steps }: ViewOperator, leader: string, by: 1 | -1): void {
    this.#running += by;
    if (kind === 'repair') this.#repairs += by;
    const add = (node: string, sum: 'arriving' | 'leaving' | 'transfers'): void => {
      const entry = this.#nodes.get(node);
      if (entry !== undefined) entry[sum] += by;
    };
    for (const node of arrivals(steps)) add(node, 'arriving');
    for (const node of departures(steps)) add(node, 'leaving');
    for (const step of steps) {
      if (step.kind !== 'transferLeader') continue;
      add(step.node, 'transfers');
      add(leader, 'transfers');
    }
  }

  #share(group: ViewGroup): Share {
    const copies = plannedVoters(group);
    const zoneOf = (node: string): string => this.#nodes.get(node)?.node.zone ?? '';
    const zones = copies.map((node) =>
      JSON.stringify(
        copies
          .filter((other) => other !== node)
          .map(zoneOf)
          .sort(compareText),
      ),
    );
    const lead = plannedLead(group, copies);
    const candidates = copies.filter((node) => node !== lead && !this.leavesLeaderZone(group, lead, node));
    return { copies, zones, lead, candidates };
  }

  #mark(node: string, sum: 'copies' | 'leads' | 'carried' | 'led', group: GroupId, by: 1 | -1): void {
    const entry = this.#nodes.get(node);
    if (entry === undefined) return;
    if (by === 1) entry[sum].add(group);
    else entry[sum].delete(group);
  }

  #markWithin(
    node: string,
    sum: 'byZones' | 'leaderCandidates',
    key: string,
    group: GroupId,
    by: 1 | -1,
  ): void {
    const held = this.#nodes.get(node)?.[sum];
    if (held === undefined) return;
    const groups = held.get(key) ?? new Set<GroupId>();
    if (by === 1) held.set(key, groups.add(group));
    else if (groups.delete(group) && groups.size === 0) held.delete(key);
  }
}

function emptyEntry(node: ViewNode): Entry {
  return {
    node,
    copies: new Set(),
    leads: new Set(),
    carried: new Set(),
    led: new Set(),
    arriving: 0,
    leaving: 0,
    transfers: 0,
    byZones: new Map(),
    leaderCandidates: new Map(),
  };
}

/** Returns the nodes that will have a voter once the group's operator completes. */
function plannedVoters(group: ViewGroup): string[] {
  const voters = group.members.filter(({ learner }) => !learner).map(({ node }) => node);
  if (group.operator === undefined) return voters;
  const { steps } = group.operator;
  const going = new Set(departures(steps));
  const coming = steps.flatMap((step) => (step.kind === 'joint' && step.add !== '' ? [step.add] : []));
  const staying = voters.filter((node) => !going.has(node) || coming.includes(node));
  return [...new Set([...staying, ...coming])];
}

function plannedLead(group: ViewGroup, copies: readonly string[]): string {
  const transfer = group.operator?.steps.findLast((step) => step.kind === 'transferLeader');
  if (transfer !== undefined && copies.includes(transfer.node)) return transfer.node;
  return copies.includes(group.preferred) ? group.preferred : (copies[0] ?? '');
}
