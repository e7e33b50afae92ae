/**
 * The members of a group according to its most recent healthy replica, and the changes that an administrator may make to them.
 */
import type { GroupChange } from '../../src/client/admin/change-group-types.js';
import { quorumSizes } from '../../src/raft/quorum-sizes.js';
import type { GroupMeta } from '../../src/store/state/group-meta.js';
import type { Cluster } from './cluster.js';
import type { Replication } from './request-record.js';
import type { SeededRandom } from './seeded-random.js';
import { lossBudget } from './shape.js';
import type { SimNode } from './sim-node.js';

/** Returns, for each group, the metadata with the newest configuration. Only running nodes with intact disks are considered. */
export function newestMetas(cluster: Cluster): Map<number, GroupMeta> {
  const newest = new Map<number, GroupMeta>();
  for (const node of cluster.live()) {
    if (node.lost) continue;
    for (const { group, meta } of node.replicas()) {
      const known = newest.get(group);
      if (known === undefined || isNewer(meta, known)) newest.set(group, meta);
    }
  }
  return newest;
}

const isNewer = ({ epoch: a }: GroupMeta, { epoch: b }: GroupMeta): boolean =>
  a.confVersion > b.confVersion || (a.confVersion === b.confVersion && a.rangeVersion > b.rangeVersion);

const REPLICAS_MAX = 5;

/** Whether the node has its disk and is not being decommissioned. */
const staysSound = (node: SimNode): boolean => !node.lost && !node.leaving;

export interface Carriers {
  readonly group: number;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /** The healthy nodes that have no replica of the group. */
  readonly free: readonly string[];
  readonly ackQuorum: number;
}

export function carriersOf(cluster: Cluster, meta: GroupMeta): Carriers {
  const { configuration, members, group } = meta;
  const voters = members.filter(({ replica }) => configuration.voters.includes(replica));
  const learners = members.filter(({ replica }) => configuration.learners.includes(replica));
  const carried = new Set(members.map(({ node }) => node));
  return {
    group,
    voters: voters.map(({ node }) => node),
    learners: learners.map(({ node }) => node),
    free: cluster.nodes.filter((node) => staysSound(node) && !carried.has(node.id)).map(({ id }) => id),
    ackQuorum: configuration.ackQuorum,
  };
}

/** Whether every group could still elect a leader, commit and reach its ack quorum without this node and the nodes already lost. */
export function couldSpare(cluster: Cluster, node: SimNode): boolean {
  return [...newestMetas(cluster).values()].every(({ configuration, members }) => {
    const gone = members.filter(({ node: id }) => id === node.id || cluster.node(id).lost);
    const left = (voters: readonly number[]): number =>
      voters.filter((voter) => !gone.some(({ replica }) => replica === voter)).length;
    const { voters, ackQuorum, votersOutgoing, ackQuorumOutgoing } = configuration;
    const enough = (half: readonly number[], d: number): boolean =>
      half.length === 0 || left(half) >= Math.max(d, quorumSizes(half.length, d).elect);
    return enough(voters, ackQuorum) && enough(votersOutgoing, ackQuorumOutgoing);
  });
}

/**
 * Returns the changes that an administrator makes after disks are permanently lost. They are needed because the placement driver
 * replaces a replica only after its node has been unavailable for a long time.
 * - If two concurrent changes left a group with fewer healthy voters than its ack quorum, the ack quorum is lowered.
 * - A learner on a lost disk is removed, because the request that added it would otherwise wait forever.
 */
export function afterLosses(cluster: Cluster): { readonly group: number; readonly change: GroupChange }[] {
  return [...newestMetas(cluster).values()].flatMap((meta) => {
    const { group, voters, learners, ackQuorum } = carriersOf(cluster, meta);
    if (group === 0) return [];
    const changes: GroupChange[] = learners
      .filter((id) => cluster.node(id).lost)
      .map((node) => ({ kind: 'removeReplica', node }));
    const sound = voters.filter((id) => !cluster.node(id).lost).length;
    if (sound > 0 && sound < ackQuorum) changes.push({ kind: 'setAckQuorum', ackQuorum: sound });
    return changes.map((change) => ({ group, change }));
  });
}

/**
 * Draws random membership changes that are valid in the current state. With `sparesDisks`, it draws only changes after which
 * every group can still tolerate the loss of a disk.
 */
export class ChangeDrawer {
  constructor(
    private readonly cluster: Cluster,
    private readonly random: SeededRandom,
    private readonly sparesDisks: boolean,
  ) {}

  /** Picks a ticket group, that is, any group except the placement group. */
  pickGroup(): Carriers | undefined {
    const groups = [...newestMetas(this.cluster).values()].filter(({ group }) => group > 0);
    return groups.length === 0 ? undefined : carriersOf(this.cluster, this.random.pick(groups));
  }

  /** Returns the ack quorums that are allowed for a group with this many voters. */
  #quorums(voters: number): number[] {
    return Array.from({ length: voters }, (_, at) => at + 1).filter(
      (ackQuorum) => !this.sparesDisks || lossBudget({ replicas: voters, ackQuorum }) > 0,
    );
  }

  /** Picks an ack quorum for this many voters. It may return undefined, meaning "unchanged", if the current one is still allowed. */
  #quorumFor({ ackQuorum }: Carriers, voters: number): number | undefined {
    const possible = this.#quorums(voters);
    return possible.includes(ackQuorum) && this.random.chance(0.5) ? undefined : this.random.pick(possible);
  }

  #fits(voters: number): boolean {
    return this.#quorums(voters).length > 0;
  }

  /** False for a change after which no disk could be lost, as when the placement driver has changed the group since the draw. */
  sparesEnough(group: number, change: GroupChange): boolean {
    const meta = newestMetas(this.cluster).get(group);
    if (!this.sparesDisks || meta === undefined) return true;
    const { voters } = carriersOf(this.cluster, meta);
    if (change.kind === 'addReplica' && change.ackQuorum !== undefined)
      return this.#quorums(new Set([...voters, change.node]).size).includes(change.ackQuorum);
    return change.kind !== 'removeReplica' || !voters.includes(change.node) || this.#fits(voters.length - 1);
  }

  /** Picks the voter to remove, preferring a voter whose disk is lost. */
  #leaver({ voters }: Carriers): string {
    const lost = voters.filter((id) => this.cluster.node(id).lost);
    return lost.length > 0 && this.random.chance(0.7) ? this.random.pick(lost) : this.random.pick(voters);
  }

  /** Often states the wanted number of voters: the resulting one, or the present one, to which the placement driver then returns. */
  #stated(now: Carriers, after: number): { readonly voters?: number } {
    if (this.random.chance(0.6)) return {};
    return { voters: this.sparesDisks || this.random.chance(0.7) ? after : now.voters.length };
  }

  /** Draws numbers for all groups that fit the machines. */
  replication(): Replication | undefined {
    const machines = Math.min(REPLICAS_MAX, this.cluster.nodes.filter(staysSound).length);
    const sizes = Array.from({ length: machines }, (_, at) => at + 1).filter((size) => this.#fits(size));
    if (sizes.length === 0) return undefined;
    const replicas = this.random.pick(sizes);
    return { kind: 'setReplication', replicas, ackQuorum: this.random.pick(this.#quorums(replicas)) };
  }

  #removal(now: Carriers, node: string): GroupChange {
    const ackQuorum = this.#quorumFor(now, now.voters.length - 1);
    const stated = this.#stated(now, now.voters.length - 1);
    return { kind: 'removeReplica', node, ...(ackQuorum !== undefined && { ackQuorum }), ...stated };
  }

  #addition(now: Carriers, node: string): GroupChange {
    const ackQuorum = this.#quorumFor(now, now.voters.length + 1);
    const stated = this.#stated(now, now.voters.length + 1);
    return { kind: 'addReplica', node, ...(ackQuorum !== undefined && { ackQuorum }), ...stated };
  }

  add(now: Carriers): GroupChange[] | undefined {
    const spare = [...now.free, ...now.learners.filter((id) => !this.cluster.node(id).lost)];
    if (spare.length > 0 && this.#fits(now.voters.length + 1))
      return [this.#addition(now, this.random.pick(spare))];
    // Every node is already a voter, so remove one voter and add it back as a new replica.
    if (!this.#fits(now.voters.length - 1)) return undefined;
    const sound = now.voters.filter((id) => !this.cluster.node(id).lost);
    if (sound.length === 0) return undefined;
    const node = this.random.pick(sound);
    const ackQuorum = this.random.pick(this.#quorums(now.voters.length));
    return [this.#removal(now, node), { kind: 'addReplica', node, ackQuorum }];
  }

  addLearner(now: Carriers): GroupChange[] | undefined {
    if (now.free.length > 0) return [{ kind: 'addReplica', node: this.random.pick(now.free), learner: true }];
    const sound = now.voters.filter((id) => !this.cluster.node(id).lost);
    if (sound.length === 0 || !this.#fits(now.voters.length - 1)) return undefined;
    const node = this.random.pick(sound);
    return [this.#removal(now, node), { kind: 'addReplica', node, learner: true }];
  }

  remove(now: Carriers): GroupChange[] | undefined {
    if (now.learners.length > 0 && this.random.chance(0.3))
      return [{ kind: 'removeReplica', node: this.random.pick(now.learners) }];
    if (this.#fits(now.voters.length - 1)) return [this.#removal(now, this.#leaver(now))];
    if (!this.#fits(now.voters.length)) return undefined;
    const [addition] = this.add(now) ?? [];
    if (addition?.kind !== 'addReplica') return undefined;
    const ackQuorum = this.random.pick(this.#quorums(now.voters.length));
    return [addition, { kind: 'removeReplica', node: this.#leaver(now), ackQuorum }];
  }

  move(now: Carriers): GroupChange[] | undefined {
    // After two concurrent changes the group may have one voter, and cannot tolerate a lost disk. A replica must be added first.
    if (!this.#fits(now.voters.length)) return undefined;
    const from = this.#leaver(now);
    const spare = [...now.free, ...now.learners.filter((id) => !this.cluster.node(id).lost)];
    const ackQuorum = this.#quorumFor(now, now.voters.length);
    if (spare.length > 0) {
      const to = this.random.pick(spare);
      return [{ kind: 'moveReplica', from, to, ...(ackQuorum !== undefined && { ackQuorum }) }];
    }
    const others = now.voters.filter((id) => id !== from && !this.cluster.node(id).lost);
    if (others.length === 0 || !this.#fits(now.voters.length - 1)) return undefined;
    const to = this.random.pick(others);
    return [this.#removal(now, to), { kind: 'moveReplica', from, to }];
  }

  ackQuorum(now: Carriers): GroupChange[] | undefined {
    const others = this.#quorums(now.voters.length).filter((ackQuorum) => ackQuorum !== now.ackQuorum);
    if (others.length > 0) return [{ kind: 'setAckQuorum', ackQuorum: this.random.pick(others) }];
    const [addition] = this.add(now) ?? [];
    if (addition?.kind !== 'addReplica') return undefined;
    const ackQuorum = this.random.pick(this.#quorums(now.voters.length + 1));
    return [addition, { kind: 'setAckQuorum', ackQuorum }];
  }

  transfer(now: Carriers): GroupChange[] | undefined {
    const leader = this.cluster.leaderOf(now.group)?.id;
    const others = now.voters.filter((id) => id !== leader && !this.cluster.node(id).lost);
    if (others.length > 0) return [{ kind: 'transferLeader', node: this.random.pick(others) }];
    const [addition] = this.add(now) ?? [];
    return addition?.kind === 'addReplica'
      ? [addition, { kind: 'transferLeader', node: addition.node }]
      : undefined;
  }
}
