/**
 * One scheduling round: the checkers (placement rules, see check-group.ts) examine the groups that have changed, hot groups are
 * split, and then the balancers run. Each decision is recorded in the `SchedulerView` immediately, so that the next one takes it
 * into account. The same input always gives the same decisions.
 */
import { backoffMs } from '../../env/backoff.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { describeStep } from '../../proto/operator-steps.js';
import type { GroupId } from '../../raft/ids.js';
import { departures } from '../operator.js';
import type { PlacementSettings } from '../placement-settings.js';
import { balanceLeaders } from './balance-leaders.js';
import { balanceReplicas } from './balance-replicas.js';
import { decidingVerdict, isOptional } from './check-group.js';
import { checkSplit, needsSplit } from './hot-split.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import type { Proposal } from './verdict.js';

export interface RoundLimits {
  /** The maximum number of groups that the checkers examine in one round. */
  readonly checksMax: number;
  readonly decisionsMax: number;
}

export const ROUND: RoundLimits = { checksMax: 4_096, decisionsMax: 256 };

/**
 * The backoff of a group after a failed operator. It starts short, because the group may lack replicas, and doubles with each
 * failure.
 */
const BACKOFF_MS_MIN = 5_000;
const BACKOFF_MS_MAX = 60_000;

/** A repair or a drain is reported to administrators after it has waited this long without a limit, or has failed this often. */
const STALLED_MS = 5 * 60_000;
const STALLED_FAILURES = 5;

/** How long the balancer gives a node no replicas after one has left its full disk, because they could fill it again. */
export const RELIEVED_MS = 60 * 60_000;

/** The scheduler's work lists, which are kept between rounds. */
export class WorkLists {
  /** Groups that the checkers must examine. */
  readonly dirty = new Set<GroupId>();
  /** Groups that need a change which cannot start yet, each with the reason. */
  readonly waiting = new Map<GroupId, string>();
  /**
   * Groups whose replicas share a zone or host, or whose leader is outside its preferred zone, because no better node exists, and
   * groups with a running operator, which another node might serve better. They are checked again when the nodes change.
   */
  readonly crowded = new Set<GroupId>();
  /** The waiting groups whose repair or drain has no limit on its wait, each with the time from which it counts as stalled. */
  readonly stalledFromMs = new Map<GroupId, number>();
  /** Groups above the threshold for a split, and since when. */
  readonly hot = new Map<GroupId, number>();
  /** Groups that are backing off after a failed operator, and until when. */
  readonly cooling = new Map<GroupId, number>();
  /** For each group, how many of its operators (scheduled changes) have failed in a row, and the last message if it was urgent. */
  readonly #failures = new Map<GroupId, { readonly count: number; readonly message: string }>();
  /** The `SchedulerView` version at which the replica balancer last ran. `leadersBalancedAt` records it for the leader balancer. */
  balancedAt = -1;
  leadersBalancedAt = -1;

  touch(group: GroupId): void {
    this.dirty.add(group);
  }

  /** @param message why a repair or a drain failed, or '' for any other operator */
  failed(group: GroupId, nowMs: number, message = ''): void {
    const earlier = this.#failures.get(group)?.count ?? 0;
    this.#failures.set(group, { count: earlier + 1, message });
    this.cooling.set(group, nowMs + backoffMs(BACKOFF_MS_MIN, BACKOFF_MS_MAX, earlier));
  }

  succeeded(group: GroupId): void {
    this.#failures.delete(group);
  }

  /** Called when the group needs no repair or drain, so that an urgent failure is not reported any longer. */
  needsNothing(group: GroupId): void {
    if (this.#failures.get(group)?.message) this.#failures.delete(group);
  }

  /** Returns the groups whose repair or drain needs an administrator, each with the cause and the next step. */
  stalled(nowMs: number): Map<GroupId, string> {
    const stalled = new Map<GroupId, string>();
    for (const [group, { count, message }] of this.#failures)
      if (count >= STALLED_FAILURES && message !== '')
        stalled.set(group, `${count} attempts have failed (${message}): see railkv group why ${group}`);
    for (const [group, fromMs] of this.stalledFromMs) {
      const text = this.waiting.get(group);
      if (text !== undefined && fromMs <= nowMs) stalled.set(group, text);
    }
    return stalled;
  }

  /** Called when a node was added, removed or changed, because a group that had no better node for a replica may have one now. */
  nodesChanged(): void {
    for (const group of this.crowded) this.dirty.add(group);
    this.crowded.clear();
  }

  forget(group: GroupId): void {
    this.crowded.delete(group);
    this.dirty.delete(group);
    this.waiting.delete(group);
    this.stalledFromMs.delete(group);
    this.hot.delete(group);
    this.cooling.delete(group);
    this.#failures.delete(group);
  }
}

export function decide(
  cluster: SchedulerView,
  workLists: WorkLists,
  settings: PlacementSettings,
  nowMs: number,
  limits: RoundLimits = ROUND,
): Proposal[] {
  const decided: Proposal[] = [];
  const take = (proposal: Proposal): void => {
    const [first] = proposal.steps;
    const doing = first === undefined ? '' : describeStep(first);
    cluster.setOperator(proposal.group, { id: 0, kind: proposal.kind, steps: proposal.steps, doing });
    workLists.waiting.delete(proposal.group);
    decided.push(proposal);
  };
  const full = (): boolean => decided.length >= limits.decisionsMax;
  for (const [group, untilMs] of workLists.cooling) {
    if (untilMs > nowMs) continue;
    workLists.cooling.delete(group);
    workLists.touch(group); // nothing else would trigger another check
    workLists.balancedAt = -1;
    workLists.leadersBalancedAt = -1;
  }
  for (const [node, untilMs] of cluster.relieved) {
    if (untilMs > nowMs) continue;
    cluster.relieved.delete(node);
    workLists.balancedAt = -1;
  }

  check(cluster, workLists, settings, { ...limits, nowMs }, take, full);
  splitHot(cluster, workLists, settings, nowMs, take, full);
  const movable = (group: ViewGroup): boolean =>
    group.group !== PLACEMENT_GROUP &&
    group.operator === undefined &&
    !group.joint &&
    group.pin === undefined &&
    group.leader !== '' &&
    !workLists.waiting.has(group.group) &&
    !workLists.dirty.has(group.group) &&
    !workLists.cooling.has(group.group);
  if (workLists.dirty.size > 0) return decided; // repairs take priority over rebalancing
  if (workLists.balancedAt !== cluster.version) {
    while (!full()) {
      const proposal = balanceReplicas(cluster, settings, movable);
      if (proposal === undefined) break;
      take(proposal);
    }
    workLists.balancedAt = cluster.version;
  }
  if (workLists.leadersBalancedAt !== cluster.version) {
    while (!full()) {
      const proposals = balanceLeaders(cluster, settings, movable);
      if (proposals.length === 0) break;
      for (const proposal of proposals) take(proposal);
    }
    workLists.leadersBalancedAt = cluster.version;
  }
  return decided;
}

function check(
  cluster: SchedulerView,
  workLists: WorkLists,
  settings: PlacementSettings,
  { checksMax, nowMs }: RoundLimits & { readonly nowMs: number },
  take: (proposal: Proposal) => void,
  full: () => boolean,
): void {
  let examined = 0;
  const examine = (id: GroupId): void => {
    examined += 1;
    workLists.dirty.delete(id);
    workLists.waiting.delete(id);
    const stalledFromMs = workLists.stalledFromMs.get(id) ?? nowMs + STALLED_MS;
    workLists.stalledFromMs.delete(id);
    const group = cluster.group(id);
    if (group === undefined || workLists.cooling.has(id)) return;
    const deciding = decidingVerdict(cluster, group, settings);
    if (deciding === undefined || isOptional(deciding.checker)) workLists.needsNothing(id);
    if (deciding === undefined) return;
    const { checker, outcome } = deciding;
    if (outcome.verdict === 'wants' && checker === 'space')
      for (const node of departures(outcome.proposal.steps)) cluster.relieved.set(node, nowMs + RELIEVED_MS);
    if (outcome.verdict === 'wants') take(outcome.proposal);
    else if (isOptional(checker) && outcome.verdict === 'blocked') workLists.crowded.add(id);
    // A group with a running operator is not put on the waiting list, because it is checked again whenever it or its nodes change.
    else if (group.operator === undefined || group.joint) {
      workLists.waiting.set(id, outcome.text);
      if (checker === 'space') return; // `railkv status` reports full disks as such, and not once for each group.
      if (outcome.verdict === 'blocked') workLists.stalledFromMs.set(id, nowMs);
      else if (!isOptional(checker) && outcome.verdict === 'waits' && !outcome.limited)
        workLists.stalledFromMs.set(id, stalledFromMs);
    } else workLists.crowded.add(id);
  };
  for (const id of [...workLists.dirty]) {
    if (examined >= checksMax || full()) return;
    examine(id);
  }
  // Check the groups that have waited longest first. Each one that still has to wait moves to the end of the list.
  for (const id of [...workLists.waiting.keys()]) {
    if (examined >= checksMax || full()) return;
    examine(id);
  }
}

function splitHot(
  cluster: SchedulerView,
  workLists: WorkLists,
  settings: PlacementSettings,
  nowMs: number,
  take: (proposal: Proposal) => void,
  full: () => boolean,
): void {
  for (const [id, sinceMs] of workLists.hot) {
    const group = cluster.group(id);
    if (group === undefined || !needsSplit(group, settings)) {
      workLists.hot.delete(id);
      continue;
    }
    if (full() || group.operator !== undefined || group.joint || workLists.cooling.has(id)) continue;
    const outcome = checkSplit(cluster, group, settings, nowMs - sinceMs);
    if (outcome.verdict === 'wants') take(outcome.proposal);
  }
}
