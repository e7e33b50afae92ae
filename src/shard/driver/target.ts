/**
 * Chooses the node for a new replica in two stages, as TiKV's Placement Driver does. The first stage finds the nodes with the
 * best isolation among all that are eligible, even if they are busy. The second picks one of those that can take the replica now.
 * If none can, the scheduler waits instead of accepting worse isolation.
 *
 * An urgent move, which restores redundancy, does not wait for a node that is disconnected or low on disk, because that can last
 * indefinitely. The isolation checker moves the replica again later.
 */

import { compareText } from '../../env/sorted.js';
import type { OperatorStep } from '../../proto/operator-steps.js';
import { capabilitiesOf } from '../../rules/cluster/node-faults.js';
import { promotionFault } from '../faulty-members.js';
import type { PlacementSettings } from '../placement-settings.js';
import { colocation, type Place } from './isolation.js';
import type { NodeEntry, SchedulerView, ViewGroup } from './scheduler-view.js';
import { blocked, listed, type PlacementVerdict, queued, waits } from './verdict.js';

export type Target =
  /** `begun` is true if the node already has a learner of the group. */
  | { readonly kind: 'node'; readonly node: string; readonly colocation: number; readonly begun?: true }
  | NoTarget;

export interface NoTarget {
  readonly kind: 'none';
  readonly why: string;
  /** The best nodes are `busy` with other moves or `unhealthy`, or an eligible node is `missing`. */
  readonly cause: 'busy' | 'unhealthy' | 'missing';
}

type Limits = Pick<PlacementSettings, 'arrivingMax'> & { readonly urgent?: boolean };

/**
 * @param taken the nodes to exclude, such as those that already have a replica of the group, whether it is healthy or not
 * @param staying the nodes of the replicas that remain, from which the new one should be isolated
 */
export function chooseTarget(
  cluster: SchedulerView,
  taken: ReadonlySet<string>,
  staying: readonly string[],
  limits: Limits,
): Target {
  const others = places(cluster, staying);
  let least = Number.POSITIVE_INFINITY;
  let best: NodeEntry | undefined;
  let waiting: NodeEntry | undefined;
  let skipped: NodeEntry | undefined;
  for (const entry of cluster.nodes()) {
    if (taken.has(entry.node.node) || !couldTake(entry)) continue;
    if (limits.urgent && !isHealthy(entry)) {
      skipped ??= entry;
      continue;
    }
    const sum = colocation(entry.node, others);
    if (sum > least) continue;
    if (sum < least) {
      best = undefined;
      waiting = undefined;
      least = sum;
    }
    if (whyNotNow(entry, limits) !== '') waiting = waiting && isHealthy(waiting) ? waiting : entry;
    else if (best === undefined || lighter(entry, best)) best = entry;
  }
  if (best !== undefined) return { kind: 'node', node: best.node.node, colocation: least };
  waiting ??= skipped;
  if (waiting === undefined) return { kind: 'none', why: whyMissing(cluster, taken), cause: 'missing' };
  const why = `${waiting.node.node} would be the best place: ${whyNotNow(waiting, limits)}`;
  return { kind: 'none', why, cause: isHealthy(waiting) ? 'busy' : 'unhealthy' };
}

function whyMissing(cluster: SchedulerView, taken: ReadonlySet<string>): string {
  const drained = [...cluster.nodes()].find(
    ({ node }) => node.state === 'draining' && node.health === 'up' && !taken.has(node.node),
  );
  const alternative = drained === undefined ? '' : `, or run railkv node undrain ${drained.node.node}`;
  return `no other node can take a replica: add a node${alternative}`;
}

/**
 * Chooses the node for a voter that a repair or a decommission needs. In order of preference, that is:
 * 1. a learner that an earlier operator has added,
 * 2. a new replica, if possible not on an `avoided` node, nor on a node from which an administrator has just removed one,
 * 3. for an urgent move only, a learner whose purpose was never recorded.
 */
export function chooseVoter(
  cluster: SchedulerView,
  group: ViewGroup,
  staying: readonly string[],
  limits: Limits & { readonly avoided?: readonly string[] },
): Target {
  const tooSmall = tooSmallFor(cluster, group);
  const learner = (isMeant: (node: string) => boolean): Target | undefined => {
    for (const { node, learner, damaged, unreachable } of group.members) {
      const entry = cluster.node(node);
      if (!learner || damaged || unreachable || entry === undefined || !isMeant(node)) continue;
      if (couldTake(entry) && isHealthy(entry) && !tooSmall.includes(node))
        return {
          kind: 'node',
          node,
          colocation: colocation(entry.node, places(cluster, staying)),
          begun: true,
        };
    }
    return undefined;
  };
  const members = group.members.map(({ node }) => node);
  const without = (nodes: readonly string[]): Target =>
    chooseTarget(cluster, new Set([...members, ...tooSmall, ...nodes]), staying, limits);
  const preferred =
    learner((node) => group.placementLearners.includes(node)) ??
    without([...(group.pin?.avoided ?? []), ...(limits.avoided ?? [])]);
  if (preferred.kind === 'node' || preferred.cause === 'busy') return preferred;
  const any = without([]);
  if (any.kind === 'node' || any.cause === 'busy') return any;
  const isKept = (node: string): boolean =>
    group.members.some((member) => member.node === node && member.learner) &&
    !group.placementLearners.includes(node);
  const kept = members.find((node) => isKept(node) && isEligible(cluster, node));
  const free = `, or free ${kept}, which hosts a learner (railkv group remove-replica ${group.group} --node ${kept})`;
  return (
    learner((node) => limits.urgent === true && !group.wantedLearners.includes(node)) ??
    unfitTarget(cluster, group, tooSmall, limits) ??
    (kept === undefined ? any : { ...any, why: `${any.why}${free}` })
  );
}

/** Names a node that would get the voter but for its fault or its lack of space, because that is more useful than "add a node". */
function unfitTarget(
  cluster: SchedulerView,
  group: ViewGroup,
  tooSmall: readonly string[],
  limits: Limits,
): NoTarget | undefined {
  const none = (why: string): NoTarget => ({ kind: 'none', why, cause: 'unhealthy' });
  if (tooSmall.length > 0)
    return none(
      `the replica does not fit on the disk of ${listed(tooSmall)}: free some space, or add a node`,
    );
  for (const { node, learner } of group.members) {
    const entry = cluster.node(node);
    if (learner && group.placementLearners.includes(node) && entry && couldTake(entry) && !isHealthy(entry))
      return none(`the learner on ${node} is not promoted: ${whyNotNow(entry, limits)}`);
  }
  return undefined;
}

/** Returns the nodes without a voter of the group on whose disk its snapshot has recently not fitted. */
export const tooSmallFor = (cluster: SchedulerView, { group, members }: ViewGroup): string[] =>
  cluster
    .nodes()
    .filter(({ node }) => node.oversized?.includes(group))
    .map(({ node }) => node.node)
    .filter((node) => !members.some((member) => member.node === node && !member.learner));

/** Returns the node that the steps have yet to make a voter, if there is one. */
export const newVoterOf = ({ members }: ViewGroup, steps: readonly OperatorStep[]): string | undefined =>
  steps
    .flatMap((step) => (step.kind === 'joint' && step.add !== '' ? [step.add] : []))
    .find((add) => !members.some(({ node, learner }) => node === add && !learner));

/** Describes the fault for which the node gets no voter, or returns '' if it has none. */
export function whyNoVoter(cluster: SchedulerView, node: string): string {
  const fault = promotionFault(cluster.node(node)?.node.condition);
  return fault === undefined ? '' : `${node} ${fault.phrase}`;
}

/** Returns the verdict of a checker that needs a target for the reason `why`, and has none. */
export const noTarget = (why: string, target: NoTarget): PlacementVerdict =>
  ({ busy: queued, unhealthy: waits, missing: blocked })[target.cause](`${why}, and ${target.why}`);

export const isHealthy = ({ node }: NodeEntry): boolean =>
  node.health === 'up' && !node.lowOnDisk && capabilitiesOf(node.condition).receivesReplicas;

function isEligible(cluster: SchedulerView, node: string): boolean {
  const entry = cluster.node(node);
  return entry !== undefined && couldTake(entry);
}

const lighter = (a: NodeEntry, b: NodeEntry): boolean =>
  a.copies.size < b.copies.size ||
  (a.copies.size === b.copies.size && compareText(a.node.node, b.node.node) < 0);

/** Whether the node is eligible for a replica in principle, ignoring temporary obstacles. */
export const couldTake = ({ node }: NodeEntry): boolean =>
  node.state === 'active' && node.health !== 'down' && !node.lost;

/** Returns the reason why the node cannot take a replica now, or '' if it can. */
export function whyNotNow({ node, arriving }: NodeEntry, { arrivingMax }: Limits): string {
  if (node.state === 'removed') return 'it was removed from the cluster';
  if (node.state !== 'active') return `it is ${node.state}: it gets no new replicas`;
  if (node.lost)
    return 'it was declared lost in a recovery and must not come back: railkv node decommission removes it';
  if (node.health === 'down') return 'it is down';
  if (node.health === 'disconnected') return 'it has not reported recently';
  if (node.lowOnDisk) return 'it is low on disk: free some space, or add a node';
  const fault = promotionFault(node.condition);
  if (fault !== undefined) return `it ${fault.phrase}`;
  if (arriving >= arrivingMax) return `${arriving} replicas are already moving to it, which is the limit`;
  return '';
}

export function places(cluster: SchedulerView, nodes: readonly string[]): Place[] {
  return nodes.flatMap((id) => {
    const entry = cluster.node(id);
    return entry === undefined ? [] : [entry.node];
  });
}
