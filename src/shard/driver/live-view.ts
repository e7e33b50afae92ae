/**
 * Keeps the `SchedulerView` up to date with group 0's state and the nodes' reports, and adds changed groups to the `WorkLists` (the
 * scheduler's work lists), so that they are checked again.
 */

import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { GroupId } from '../../raft/ids.js';
import type { LeaderZones } from '../../rules/cluster/leader-zones.js';
import type { OperatorRegistry } from '../operator-registry.js';
import { stayingNodes } from '../placement-replicas.js';
import type { PlacementSettings } from '../placement-settings.js';
import type { PlacementView } from '../placement-view.js';
import { lostNodes } from '../recoveries.js';
import { needsSplit } from './hot-split.js';
import type { LatestReports } from './reports.js';
import { WorkLists } from './round.js';
import { SchedulerView, type ViewOperator } from './scheduler-view.js';
import { onlyLoadDiffers, sameReportedFacts } from './view-comparison.js';
import { viewGroup, viewNode, viewOperator } from './view-parts.js';

/** The part of group 0's state machine that the scheduler reads. */
export interface PlacementFacts {
  readonly view: PlacementView;
  readonly operators: OperatorRegistry;
  readonly settings: PlacementSettings;
  readonly defaultReplicas: number;
}

/**
 * How long a proposed operator (a scheduled change to a group) counts as running before it appears in group 0's state. This
 * prevents the scheduler from proposing it twice.
 */
const DECIDED_MS = 15_000;

export class LiveView {
  readonly cluster = new SchedulerView();
  readonly workLists = new WorkLists();
  readonly #damaged = new Map<string, ReadonlySet<GroupId>>();
  /** The nodes that are receiving a snapshot. Their reports do not say of which group. */
  readonly #receiving = new Set<string>();
  readonly #decided = new Map<GroupId, { readonly operator: ViewOperator; readonly untilMs: number }>();
  /** The pinned groups, and the wall-clock time at which each pin ends. */
  readonly #pinned = new Map<GroupId, number>();
  #wallMs = 0;
  #settings: PlacementSettings | undefined;
  #leaderZones: LeaderZones | undefined;

  constructor(
    private readonly facts: PlacementFacts,
    private readonly latestReports: LatestReports,
  ) {
    facts.view.watch();
    facts.operators.watch();
  }

  end(): void {
    this.facts.view.unwatch();
    this.facts.operators.unwatch();
  }

  /** Records an operator that is being proposed to group 0, so that it already counts as running. */
  decided(group: GroupId, operator: ViewOperator, nowMs: number): void {
    this.#decided.set(group, { operator, untilMs: nowMs + DECIDED_MS });
  }

  /** Forgets a group's proposed operator, because group 0 has started or refused it. */
  settled(group: GroupId): void {
    if (this.#decided.delete(group)) this.#putGroup(group);
  }

  /** @returns the ids of the operators that have changed since the last call */
  update(nowMs: number, wallMs: number): ReadonlySet<number> {
    this.#wallMs = wallMs;
    const { view, operators, settings } = this.facts;
    const groups = new Set<GroupId>(this.latestReports.takeChangedGroups());
    const changes = view.takeChanges();
    for (const id of changes?.groups ?? []) groups.add(id);
    this.#updateNodes(changes?.nodes ?? new Set(), groups);
    const changed = operators.takeChanges();
    for (const id of changed) {
      const operator = operators.get(id);
      if (operator === undefined || operator.node !== '') continue;
      this.#decided.delete(operator.group);
      groups.add(operator.group);
    }
    for (const [id, { untilMs }] of this.#decided) {
      if (untilMs > nowMs) continue;
      this.#decided.delete(id);
      groups.add(id);
    }
    for (const [id, untilMs] of this.#pinned) if (untilMs <= wallMs) groups.add(id);
    if (this.#settings !== settings) this.#newSettings(settings);
    if (this.#leaderZones !== view.leaderZones)
      for (const { group } of this.cluster.groups()) groups.add(group);
    this.#leaderZones = view.leaderZones;
    for (const id of groups) this.#putGroup(id);
    this.#noteHeat(groups, nowMs);
    return changed;
  }

  #updateNodes(changed: ReadonlySet<string>, groups: Set<GroupId>): void {
    let some = false;
    const lost = new Set(lostNodes(this.facts.view.recoveries));
    for (const placed of this.facts.view.nodes()) {
      const held = this.cluster.node(placed.node)?.node;
      const updated = viewNode(placed, this.latestReports, lost);
      const damaged = new Set(this.latestReports.node(placed.node)?.report.damagedGroups);
      for (const group of differences(this.#damaged.get(placed.node) ?? NONE, damaged)) groups.add(group);
      this.#damaged.set(placed.node, damaged);
      this.#noteSnapshots(placed.node, groups);
      if (held !== undefined && sameReportedFacts(held, updated) && !changed.has(placed.node)) continue;
      some = true;
      this.cluster.putNode(updated);
      for (const group of this.cluster.node(placed.node)?.carried ?? NONE) {
        groups.add(group); // the changed node may be its leader
        this.workLists.touch(group);
      }
    }
    if (!some) return;
    this.workLists.nodesChanged();
    groups.add(PLACEMENT_GROUP); // its desired number of replicas depends on the number of nodes
  }

  /** Adds to `groups` those in which the node's replica begins or ceases to count as lagging. */
  #noteSnapshots(node: string, groups: Set<GroupId>): void {
    const receives = (this.latestReports.node(node)?.report.snapshotsReceiving ?? 0) > 0;
    if (receives === this.#receiving.has(node)) return;
    if (receives) this.#receiving.add(node);
    else this.#receiving.delete(node);
    for (const id of this.cluster.node(node)?.carried ?? NONE)
      if (this.cluster.group(id)?.members.some(({ caughtUp }) => !caughtUp)) groups.add(id);
  }

  /** Makes the balancers run again, because limits or maintenance mode may have changed. */
  #newSettings(settings: PlacementSettings): void {
    this.#settings = settings;
    this.workLists.balancedAt = -1;
    this.workLists.leadersBalancedAt = -1;
  }

  #putGroup(id: GroupId): void {
    const { view, operators, defaultReplicas } = this.facts;
    const placed = view.group(id);
    if (placed === undefined) {
      this.cluster.removeGroup(id);
      this.#pinned.delete(id);
      return;
    }
    const running = operators.ofGroup(id);
    const operator = running === undefined ? this.#decided.get(id)?.operator : viewOperator(running);
    const held = this.cluster.group(id);
    const group = viewGroup(placed, operator, {
      latestReports: this.latestReports,
      nodeOf: (node) => view.node(node),
      isDamaged: (node, group) => this.#damaged.get(node)?.has(group) === true,
      receivesSnapshot: (node) => this.#receiving.has(node),
      defaultReplicas,
      leaderZones: view.leaderZones,
      staying: stayingNodes(view.nodes()),
      wallMs: this.#wallMs,
    });
    if (group.pin === undefined) this.#pinned.delete(id);
    else this.#pinned.set(id, group.pin.untilMs);
    if (held !== undefined && onlyLoadDiffers(held, group)) {
      this.cluster.noteLoad(id, group);
      return;
    }
    this.cluster.putGroup(group);
    this.workLists.touch(id);
  }

  #noteHeat(groups: ReadonlySet<GroupId>, nowMs: number): void {
    for (const id of groups) {
      const group = this.cluster.group(id);
      if (group === undefined || !needsSplit(group, this.facts.settings)) this.workLists.hot.delete(id);
      else if (!this.workLists.hot.has(id)) this.workLists.hot.set(id, nowMs);
    }
  }
}

const NONE: ReadonlySet<GroupId> = new Set();

function differences(a: ReadonlySet<GroupId>, b: ReadonlySet<GroupId>): GroupId[] {
  return [...[...a].filter((id) => !b.has(id)), ...[...b].filter((id) => !a.has(id))];
}
