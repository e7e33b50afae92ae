/**
 * The routing table: the nodes, groups and key ranges as of one revision of group 0. The state machine of group 0 maintains it. A
 * node without a replica of group 0 keeps its own table, which it updates from deltas. Line names and stations are in catalogue.ts
 * instead.
 */

import { fail } from '../env/invariant.js';
import { compareText } from '../env/sorted.js';
import type { pb } from '../proto/index.js';
import { lineKey } from '../proto/keys.js';
import { type SalesMode, salesFromWire, salesToWire } from '../proto/placement-names.js';
import { FIRST_LEVEL, levelFromWire, levelToWire } from '../proto/versions.js';
import { type GroupId, type ReplicaId, recoveryEpochOf } from '../raft/ids.js';
import { type LeaderZones, leaderZonesFromWire, leaderZonesToWire } from '../rules/cluster/leader-zones.js';
import { lineRange } from '../rules/cluster/line-ranges.js';
import { type KeyRange, RangeMap } from '../rules/cluster/range-map.js';
import { type RoomSettings, roomSettingsFromWire, roomSettingsToWire } from '../rules/orders/rooms.js';
import { trustedAgenciesFromWire, trustedAgenciesToWire } from '../rules/orders/sellers.js';
import {
  groupFromWire,
  groupToWire,
  nodeFromWire,
  nodeToWire,
  type PlacedGroup,
  type PlacedNode,
  routeToWire,
} from './descriptor.js';
import {
  type FareRecord,
  fareRecordFromWire,
  fareRecordToWire,
  hasAnyFares,
  NO_FARES,
} from './fare-record.js';
import { type Recovery, recoveriesFromWire, recoveriesToWire } from './recoveries.js';
import { inKeyOrder, pageOf } from './route-pages.js';

/** Returns the leader of a group as far as the local node knows, or 0 if it does not know. */
export type KnownLeader = (group: GroupId) => ReplicaId;

/** The groups and nodes that have changed since the last call of `takeChanges`. */
export interface ViewChanges {
  readonly groups: Set<GroupId>;
  readonly nodes: Set<string>;
}

export class PlacementView {
  readonly #nodes = new Map<string, PlacedNode>();
  readonly #groups = new Map<GroupId, PlacedGroup>();
  readonly #ranges = new RangeMap<GroupId>();
  #revision = 0;
  #level = FIRST_LEVEL;
  #recoveries: readonly Recovery[] = [];
  /** Whether a restore has stopped all sales. */
  salesStopped = false;
  /** The numbers of a new group. */
  defaults = { defaultReplicas: 0, defaultAckQuorum: 0 };
  /** Whether orders are paid and buyers are notified. */
  sales: SalesMode = 'open';
  /** The agencies that may sell without a payment, or undefined if no list was ever set. */
  trustedAgencies: readonly string[] | undefined;
  /** The fingerprint of the settings with which gateways name buyers, or empty if none is recorded. */
  buyerNaming = '';
  /** The lines that have fares. */
  fares: FareRecord = NO_FARES;
  /** Whether nodes keep their logs for a continuous backup. */
  backupExpected = false;
  /**
   * The waiting rooms, oldest first. A room whose end time has passed stays in the list until the next command that changes a
   * room.
   */
  rooms: readonly RoomSettings[] = [];
  /** The preferred zones for leaders. A change replaces the map. */
  leaderZones: LeaderZones = new Map();
  #changes: ViewChanges | undefined;

  /** 0 while the view is empty. */
  get revision(): number {
    return this.#revision;
  }

  /** The cluster level (see cluster-level.ts). */
  get level(): number {
    return this.#level;
  }

  /** All recoveries from a lost quorum, of any group. */
  get recoveries(): readonly Recovery[] {
    return this.#recoveries;
  }

  /** Returns all nodes, sorted by id. */
  nodes(): PlacedNode[] {
    return [...this.#nodes.values()].sort((a, b) => compareText(a.node, b.node));
  }

  node(id: string): PlacedNode | undefined {
    return this.#nodes.get(id);
  }

  /** Returns all groups including group 0, sorted by id. */
  groups(): PlacedGroup[] {
    return [...this.#groups.values()].sort((a, b) => a.group - b.group);
  }

  /** The number of groups, including group 0. */
  get size(): number {
    return this.#groups.size;
  }

  group(id: GroupId): PlacedGroup | undefined {
    return this.#groups.get(id);
  }

  /** Returns the groups that have a replica on the node, sorted by id. */
  groupsOn(node: string): PlacedGroup[] {
    return this.groups().filter((group) => group.replicas.some((replica) => replica.node === node));
  }

  groupForKey(key: Uint8Array): PlacedGroup | undefined {
    const id = this.#ranges.find(key);
    return id === undefined ? undefined : this.#known(id);
  }

  /** The group that holds the start of the line's keys. */
  groupForLine(line: string): PlacedGroup | undefined {
    return this.groupForKey(lineKey(line));
  }

  /** Every group that holds keys of the line, in key order: more than one once a line has been split. */
  groupsForLine(line: string): PlacedGroup[] {
    return this.#ranges.within(lineRange(line)).map((id) => this.#known(id));
  }

  /** Whether no group has any key of the range. */
  isFree(range: KeyRange): boolean {
    return this.#ranges.overlapping(range) === undefined;
  }

  /**
   * Returns a page of routes for the requested lines, keys and groups, or for all groups if the request lists none. The routes
   * are in key order and without duplicates. A line or key that no group covers is omitted.
   */
  routes(asked: pb.GetRoutesRequest, leader: KnownLeader): pb.GetRoutesResponse.$Properties {
    const named = [asked.lines, asked.keys, asked.groups].some((names) => (names ?? []).length > 0);
    const from = asked.pageStart;
    const wanted = asked.all === true || !named ? this.#from(from) : inKeyOrder(this.#named(asked), from);
    const page = pageOf(wanted, asked.limit, (group) => this.#route(group, leader(group.group)));
    return { revision: this.#revision, ...page };
  }

  *#from(key: Uint8Array): Generator<PlacedGroup, void, undefined> {
    for (const id of this.#ranges.from(key)) yield this.#known(id);
  }

  *#named({ lines, keys, groups }: pb.GetRoutesRequest): Generator<PlacedGroup, void, undefined> {
    for (const line of lines) yield* this.groupsForLine(line);
    for (const key of keys) {
      const group = this.groupForKey(key);
      if (group !== undefined) yield group;
    }
    for (const id of groups) {
      const group = this.#groups.get(id);
      if (group !== undefined) yield group;
    }
  }

  /**
   * Returns the full descriptors of all nodes and groups that changed after revision `asked`. If group 0 was recovered from a
   * lost quorum after that revision, it returns the whole state, because the requesting node may have seen changes that the
   * recovery lost.
   */
  delta(asked: number): pb.PlacementDelta.$Properties {
    const whole = asked > 0 && recoveryEpochOf(asked) !== recoveryEpochOf(this.#revision);
    const since = whole ? 0 : asked;
    return {
      revision: this.#revision,
      level: levelToWire(this.#level),
      recoveries: recoveriesToWire(this.#recoveries),
      sales: salesToWire(this.sales),
      ...trustedAgenciesToWire(this.trustedAgencies),
      fares: fareRecordToWire(this.fares),
      ...this.defaults,
      ...(this.buyerNaming && { buyerNaming: this.buyerNaming }),
      ...(this.backupExpected && { backupExpected: true }),
      ...(this.rooms.length > 0 && { rooms: this.rooms.map(roomSettingsToWire) }),
      ...(this.leaderZones.size > 0 && { leaderZones: leaderZonesToWire(this.leaderZones) }),
      ...(this.salesStopped && { salesStopped: true }),
      ...(whole && { whole }),
      nodes: this.nodes()
        .filter((node) => node.revision > since)
        .map(nodeToWire),
      groups: this.groups()
        .filter((group) => group.revision > since)
        .map(groupToWire),
    };
  }

  /** Whether buyers pay for some tickets, because the sales mode is `paid` or a line has fares. */
  get takesPayments(): boolean {
    return this.sales === 'paid' || hasAnyFares(this.fares);
  }

  /** Whether the sales mode is `paid`, or is not known yet. */
  get mayBePaid(): boolean {
    return this.#revision === 0 || this.sales === 'paid';
  }

  /**
   * Applies a delta from another node's view. A delta that is not newer than this view is ignored.
   * @returns the groups that were added or changed
   */
  applyDelta(delta: pb.PlacementDelta): readonly PlacedGroup[] {
    if (delta.revision <= this.#revision) return [];
    this.fares = delta.fares ? fareRecordFromWire(delta.fares) : NO_FARES;
    if (delta.whole === true) this.#forget();
    for (const wire of delta.nodes) this.putNode(nodeFromWire(wire));
    const changed = delta.groups
      .map(groupFromWire)
      .filter((group) => group.revision > (this.#groups.get(group.group)?.revision ?? 0));
    this.removeGroups(this.displacedBy(changed));
    this.putGroups(changed);
    this.setRevision(delta.revision);
    this.setLevel(levelFromWire(delta.level));
    this.setRecoveries(recoveriesFromWire(delta.recoveries));
    this.sales = salesFromWire(delta.sales);
    this.buyerNaming = delta.buyerNaming;
    this.trustedAgencies = trustedAgenciesFromWire(delta.trustedAgencies)?.trustedAgencies;
    this.defaults = {
      defaultReplicas: delta.defaultReplicas,
      defaultAckQuorum: delta.defaultAckQuorum,
    };
    this.backupExpected = delta.backupExpected === true;
    this.leaderZones = leaderZonesFromWire(delta.leaderZones);
    this.salesStopped = delta.salesStopped === true;
    this.rooms = delta.rooms.map(roomSettingsFromWire);
    return changed;
  }

  /** Returns the other groups that have keys of these groups. Only a recovery gives one group the keys of another. */
  displacedBy(groups: readonly Pick<PlacedGroup, 'group' | 'range'>[]): PlacedGroup[] {
    const own = new Set(groups.map(({ group }) => group));
    const others = new Set(groups.flatMap(({ range }) => this.#ranges.within(range)));
    return [...others].filter((group) => !own.has(group)).map((group) => this.#known(group));
  }

  removeGroups(groups: readonly PlacedGroup[]): void {
    for (const { group, range } of groups) {
      this.#ranges.delete(range.start);
      this.#groups.delete(group);
      this.#changes?.groups.add(group);
    }
  }

  #forget(): void {
    this.removeGroups(this.groups());
    this.#nodes.clear();
    this.#level = FIRST_LEVEL;
  }

  /** Starts recording changes for `takeChanges`, which only the leader of group 0 needs. Initially everything counts as changed. */
  watch(): void {
    this.#changes = { groups: new Set(this.#groups.keys()), nodes: new Set(this.#nodes.keys()) };
  }

  /** Returns the changes since the last call, or undefined if `watch` is not active. */
  takeChanges(): ViewChanges | undefined {
    const changes = this.#changes;
    if (changes !== undefined) this.#changes = { groups: new Set(), nodes: new Set() };
    return changes;
  }

  unwatch(): void {
    this.#changes = undefined;
  }

  /** The revision must never decrease. */
  setRevision(revision: number): void {
    if (revision < this.#revision) fail(`revision ${revision} is below ${this.#revision}`);
    this.#revision = revision;
  }

  /** The level must never decrease. */
  setLevel(level: number): void {
    if (level < this.#level) fail(`level ${level} is below ${this.#level}`);
    this.#level = level;
  }

  setRecoveries(recoveries: readonly Recovery[]): void {
    this.#recoveries = recoveries;
  }

  putNode(node: PlacedNode): void {
    this.#nodes.set(node.node, node);
    this.#changes?.nodes.add(node.node);
  }

  /**
   * Adds or replaces several groups in one step, because a key range may move from one of them to another.
   * @throws InvariantError if two ranges would overlap, or a group lists a replica id or a node twice
   */
  putGroups(groups: readonly PlacedGroup[]): void {
    for (const group of groups) {
      checkMembers(group);
      const before = this.#groups.get(group.group);
      if (before !== undefined) this.#ranges.delete(before.range.start);
    }
    for (const group of groups) {
      const free = this.#ranges.add(group.range, group.group);
      if (!free) fail(`the range of group ${group.group} is empty or overlaps another's`);
      this.#groups.set(group.group, group);
      this.#changes?.groups.add(group.group);
    }
    if (this.#ranges.size !== this.#groups.size)
      fail('the number of key ranges differs from the number of groups');
  }

  /** Falls back to the last reported leader if the local node does not know the current one. */
  #route(group: PlacedGroup, leader: ReplicaId): pb.Route.$Properties {
    return routeToWire(group, leader === 0 ? group.leader.replica : leader);
  }

  #known(id: GroupId): PlacedGroup {
    const group = this.#groups.get(id);
    if (group === undefined) fail(`a range names group ${id}, which is not known`);
    return group;
  }
}

function checkMembers(group: PlacedGroup): void {
  const { replicas } = group;
  if (
    new Set(replicas.map((replica) => replica.replica)).size !== replicas.length ||
    new Set(replicas.map((replica) => replica.node)).size !== replicas.length
  )
    fail(`group ${group.group} names a replica id or a node twice`);
}
