/**
 * Rebalances replicas from nodes that have many to nodes that have few, provided that the move does not worsen a group's
 * isolation by zone and host. Each move lowers the sum of the squared replica counts of all nodes, so rebalancing terminates.
 *
 * The only voter of a group is never rebalanced, because the emptiest node is usually a new and untried machine.
 */

import { compareText } from '../../env/sorted.js';
import type { PlacementSettings } from '../placement-settings.js';
import { takesFromLeaderZone } from './check-leader-zone.js';
import { tolerated, whyCannotStart } from './could-move.js';
import { colocation } from './isolation.js';
import type { NodeEntry, SchedulerView, ViewGroup } from './scheduler-view.js';
import { leads, relocation, votersOf } from './steps.js';
import { places, whyNotNow } from './target.js';
import { type PlacementVerdict, type Proposal, wants } from './verdict.js';

/** Whether a group may be rebalanced: it is healthy, no change is in progress, and it is not backing off after a failure. */
export type Movable = (group: ViewGroup) => boolean;

/** Returns the next move, or undefined if there is none now. The caller must record the move in `cluster` before it calls again. */
export function balanceReplicas(
  cluster: SchedulerView,
  settings: PlacementSettings,
  movable: Movable,
): Proposal | undefined {
  const nodes = cluster.nodes().filter(takesPart);
  if (whyCannotStart(cluster, { kind: 'balance-replica', steps: [] }, settings) !== '') return undefined;
  const few = nodes
    .filter((entry) => whyNotNow(entry, settings) === '' && !cluster.relieved.has(entry.node.node))
    .sort(ascending);
  const many = nodes.filter(({ leaving }) => leaving < settings.leavingMax).sort((a, b) => ascending(b, a));
  for (const from of many) {
    for (const to of few) {
      const most = tolerated(from.copies.size, settings.balancePercent);
      if (from.copies.size - to.copies.size <= most) break;
      const outcome = pick(cluster, from, to, movable);
      if (outcome?.verdict === 'wants') return outcome.proposal;
    }
  }
  return undefined;
}

const takesPart = ({ node }: NodeEntry): boolean => node.state === 'active' && node.health === 'up';

const ascending = (a: NodeEntry, b: NodeEntry): number =>
  a.copies.size - b.copies.size || compareText(a.node.node, b.node.node);

function pick(
  cluster: SchedulerView,
  from: NodeEntry,
  to: NodeEntry,
  movable: Movable,
): PlacementVerdict | undefined {
  let led: PlacementVerdict | undefined; // a leader is moved only if no follower can be
  for (const [zones, groups] of from.byZones) {
    if (!fitsZones(zones, from.node.zone, to.node.zone)) continue;
    for (const id of groups) {
      const group = cluster.group(id);
      if (group === undefined || to.carried.has(id) || to.copies.has(id) || !movable(group)) continue;
      if (votersOf(group).length === 1 || !keepsApart(cluster, group, from, to)) continue;
      if (to.node.oversized?.includes(id)) continue;
      if (takesFromLeaderZone(cluster, group, from.node.node, to.node.node)) continue;
      if (!leads(group, from.node.node)) return move(cluster, group, from, to);
      led ??= move(cluster, group, from, to);
    }
  }
  return led;
}

/** Whether the target zone has no more of the group's other replicas than the source zone. */
function fitsZones(zones: string, from: string, to: string): boolean {
  if (from === to) return true;
  const others: unknown = JSON.parse(zones);
  if (!Array.isArray(others)) return false;
  const count = (zone: string): number => others.filter((other) => other === zone).length;
  return count(to) <= count(from);
}

function keepsApart(cluster: SchedulerView, group: ViewGroup, from: NodeEntry, to: NodeEntry): boolean {
  if (to.node.host === '' && to.node.zone === from.node.zone) return true;
  const others = places(
    cluster,
    group.members.filter(({ node, learner }) => !learner && node !== from.node.node).map(({ node }) => node),
  );
  return colocation(to.node, others) <= colocation(from.node, others);
}

function move(
  cluster: SchedulerView,
  group: ViewGroup,
  from: NodeEntry,
  to: NodeEntry,
): PlacementVerdict | undefined {
  const steps = relocation(cluster, group, from.node.node, to.node.node);
  if (steps === undefined) return undefined;
  const text = `${from.node.node} hosts ${from.copies.size} replicas and ${to.node.node} ${to.copies.size}`;
  return wants('balance-replica', group, steps, text);
}
