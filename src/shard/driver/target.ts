/**
 * Chooses the node for a new replica in two stages, as TiKV's Placement Driver does. The first stage finds the nodes with the
 * best isolation among all that are eligible, even if they are busy. The second picks one of those that can take the replica now.
 * If none can, the scheduler waits instead of accepting worse isolation.
 */

import { compareText } from '../../env/sorted.js';
import type { PlacementSettings } from '../placement-settings.js';
import { crowding, type Place } from './isolation.js';
import type { NodeEntry, SchedulerView } from './scheduler-view.js';

export type Target =
  | { readonly kind: 'node'; readonly node: string; readonly crowding: number }
  /** No node can take the replica now. `passes` is true if the reason is temporary, so that waiting helps. */
  | { readonly kind: 'none'; readonly why: string; readonly passes: boolean };

type Limits = Pick<PlacementSettings, 'arrivingMax'>;

/**
 * @param taken the nodes to exclude, such as those that already have a replica of the group, whether it is healthy or not
 * @param staying the nodes of the replicas that remain, from which the new one should be isolated
 */
export function chooseTarget(
  picture: SchedulerView,
  taken: ReadonlySet<string>,
  staying: readonly string[],
  limits: Limits,
): Target {
  const others = places(picture, staying);
  let least = Number.POSITIVE_INFINITY;
  let best: NodeEntry | undefined;
  let waiting: NodeEntry | undefined;
  for (const entry of picture.nodes()) {
    if (taken.has(entry.node.node) || !couldTake(entry)) continue;
    const sum = crowding(entry.node, others);
    if (sum > least) continue;
    if (sum < least) {
      best = undefined;
      waiting = undefined;
      least = sum;
    }
    if (whyNotNow(entry, limits) !== '') waiting ??= entry;
    else if (best === undefined || lighter(entry, best)) best = entry;
  }
  if (best !== undefined) return { kind: 'node', node: best.node.node, crowding: least };
  if (waiting !== undefined) {
    const why = `${waiting.node.node} would be the best place: ${whyNotNow(waiting, limits)}`;
    return { kind: 'none', why, passes: true };
  }
  return { kind: 'none', why: 'no other node can take a replica: add a node', passes: false };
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
  if (arriving >= arrivingMax) return `${arriving} replicas are already moving to it, which is the limit`;
  return '';
}

export function places(picture: SchedulerView, nodes: readonly string[]): Place[] {
  return nodes.flatMap((id) => {
    const entry = picture.node(id);
    return entry === undefined ? [] : [entry.node];
  });
}
