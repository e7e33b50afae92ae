/**
 * Rebalances leaders from nodes that lead more groups than the mean to nodes that lead fewer.
 *
 * Two nodes that share a group transfer its leadership directly. Otherwise leadership is passed along a chain of nodes, in which
 * every intermediate node gains one group and loses another. Without chains, the counts could not always be brought within one of
 * each other.
 *
 * To avoid moving a leader twice, the balancer waits for the best target rather than using the second best. It also skips nodes
 * that are still receiving or losing replicas, because their final share is not known yet.
 */

import { compareText } from '../../env/sorted.js';
import type { GroupId } from '../../raft/ids.js';
import { capabilitiesOf } from '../../rules/cluster/node-faults.js';
import type { PlacementSettings } from '../placement-settings.js';
import type { Movable } from './balance-replicas.js';
import { tolerated, whyCannotStart } from './could-move.js';
import type { NodeEntry, SchedulerView } from './scheduler-view.js';
import { couldLead, couldSurelyElect } from './steps.js';
import type { Proposal } from './verdict.js';

interface Hop {
  readonly from: string;
  readonly group: GroupId;
}

interface Search {
  readonly cluster: SchedulerView;
  readonly settings: PlacementSettings;
  readonly movable: Movable;
  /**
   * The total number of leaders divided by the number of nodes that may lead. The total includes leaders on nodes that may not
   * lead.
   */
  readonly mean: number;
  /**
   * True while replicas are still moving between nodes. The search then transfers leadership only to nodes with fewer leaders
   * than the mean, and does not settle for a worse target, because the moves may open a path to a better one.
   */
  readonly moving: boolean;
  /** Nodes at which no further search starts: those from which a search found no useful transfer, and all nodes that it visited. */
  readonly done: Set<string>;
}

/**
 * Returns the leadership transfers that together take one leader from an overloaded node, or an empty list if there is nothing to do
 * now. The transfers form a chain: node A hands one group to node B, B hands another group to C, and so on.
 */
export function balanceLeaders(
  cluster: SchedulerView,
  settings: PlacementSettings,
  movable: Movable,
): readonly Proposal[] {
  if (whyCannotStart(cluster, { kind: 'balance-leader', steps: [] }, settings) !== '') return [];
  const able = cluster.nodes().filter(mayLead);
  const resting = able.filter(hasNoMoves);
  const least = resting.reduce((few, { leads }) => Math.min(few, leads.size), Number.POSITIVE_INFINITY);
  const mean = cluster.nodes().reduce((sum, { leads }) => sum + leads.size, 0) / able.length;
  const moving = resting.length < able.length;
  const search: Search = { cluster, settings, movable, mean, moving, done: new Set() };
  for (const from of resting.sort(descending)) {
    const most = tolerated(from.leads.size, settings.balancePercent);
    if (from.leads.size - least <= most) return [];
    if (search.done.has(from.node.node) || isBusy(from, settings)) continue;
    const chain = chainFrom(search, from, from.leads.size - most - 1);
    if (chain.length > 0) return chain;
  }
  return [];
}

const mayLead = ({ node }: NodeEntry): boolean =>
  node.state === 'active' &&
  node.health === 'up' &&
  !node.lowOnDisk &&
  capabilitiesOf(node.condition).leads === 'well';

const hasNoMoves = ({ arriving, leaving }: NodeEntry): boolean => arriving === 0 && leaving === 0;

const isBusy = ({ transfers }: NodeEntry, { transfersMax }: PlacementSettings): boolean =>
  transfers >= transfersMax;

const descending = (a: NodeEntry, b: NodeEntry): number =>
  b.leads.size - a.leads.size || compareText(a.node.node, b.node.node);

/**
 * Finds a chain of leadership transfers that takes one leader off the node `from`. It searches breadth-first for the shortest
 * chain to a node that leads fewer groups than the mean and at most `enough` groups. Among chains of equal length, it picks the
 * target with the fewest leaders. If no chain reaches a node below the mean, it falls back to the reachable node with the fewest
 * leaders.
 */
function chainFrom(search: Search, from: NodeEntry, enough: number): Proposal[] {
  const { cluster, settings, mean, moving, done } = search;
  const start = from.node.node;
  const came = new Map<string, Hop>();
  let second: NodeEntry | undefined;
  for (let ring = [from]; ring.length > 0;) {
    const next: NodeEntry[] = [];
    let best: NodeEntry | undefined;
    let later = false;
    for (const entry of ring) {
      for (const [node, groups] of entry.leaderCandidates) {
        const reached = cluster.node(node);
        if (reached === undefined || node === start || came.has(node)) continue;
        if (!mayLead(reached) || !hasNoMoves(reached)) continue;
        const sought = reached.leads.size <= enough && reached.leads.size < mean;
        const group = isBusy(reached, settings)
          ? undefined
          : transferableGroup(search, groups, entry.node.node, node);
        if (group === undefined) {
          later ||= sought;
          continue;
        }
        came.set(node, { from: entry.node.node, group });
        next.push(reached);
        if (sought && (best === undefined || descending(reached, best) > 0)) best = reached;
        else if (second === undefined || descending(reached, second) > 0) second = reached;
      }
    }
    if (best !== undefined)
      return from.leads.size > mean ? chainTo(cluster, came, best.node.node, start) : [];
    if (later) return [];
    ring = next;
  }
  if (!moving && second !== undefined && second.leads.size <= enough)
    return chainTo(cluster, came, second.node.node, start);
  done.add(start);
  for (const node of came.keys()) done.add(node);
  return [];
}

/** Returns the first of `groups` whose leadership can be transferred from node `from` to node `to`. */
function transferableGroup(
  { cluster, movable }: Search,
  groups: ReadonlySet<GroupId>,
  from: string,
  to: string,
): GroupId | undefined {
  for (const id of groups) {
    const group = cluster.group(id);
    if (group === undefined || group.leader !== from || !movable(group)) continue;
    if (couldLead(cluster, group, to) && couldSurelyElect(cluster, group)) return id;
  }
  return undefined;
}

function chainTo(
  cluster: SchedulerView,
  came: ReadonlyMap<string, Hop>,
  end: string,
  start: string,
): Proposal[] {
  const chain: Proposal[] = [];
  const count = (node: string): number => cluster.node(node)?.leads.size ?? 0;
  const reason = `${start} leads ${count(start)} groups and ${end} ${count(end)}`;
  for (let node = end; node !== start;) {
    const hop = came.get(node);
    const group = hop === undefined ? undefined : cluster.group(hop.group);
    if (hop === undefined || group === undefined) return [];
    const steps = [{ kind: 'transferLeader', node }] as const;
    chain.push({ group: group.group, confVersion: group.confVersion, kind: 'balance-leader', steps, reason });
    node = hop.from;
  }
  return chain;
}
