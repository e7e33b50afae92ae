/**
 * Places a new group, such as that of a newly registered line: it chooses the nodes for the replicas and the initial leader. The
 * only side effect is on the `Loads` that the caller passes in.
 */

import { fail } from '../env/invariant.js';
import type { GroupId } from '../raft/ids.js';
import { compareLines, lineRange } from '../rules/cluster/line-ranges.js';
import type { KeyRange } from '../rules/cluster/range-map.js';
import { newGroup, type PlacedGroup, type PlacedNode } from './descriptor.js';
import type { PlacementView } from './placement-view.js';
import { type NodeLoad, placeReplicas } from './replica-placement.js';

/**
 * Returns the ranges of the groups that a registration creates. A line inside an existing range joins that group. An existing
 * range is never extended, because a change feed that follows it would miss the added keys.
 */
export function newRanges(view: PlacementView, lines: readonly string[], linesPerGroup: number): KeyRange[] {
  const fresh = [...new Set(lines)].filter((line) => view.groupForLine(line) === undefined);
  // These groups are numbered in the order of the request, as replicas of older versions number them.
  if (linesPerGroup <= 1) return fresh.map((line) => lineRange(line));
  const pieces: { readonly first: string; last: string; count: number }[] = [];
  for (const line of fresh.sort(compareLines)) {
    const piece = pieces.at(-1);
    if (piece !== undefined && piece.count < linesPerGroup && view.isFree(lineRange(piece.last, line))) {
      piece.last = line;
      piece.count += 1;
    } else pieces.push({ first: line, last: line, count: 1 });
  }
  return pieces.map(({ first, last }) => lineRange(first, last));
}

/** Counts the replicas and leaders of each node, and keeps the counts current while several groups are placed in a row. */
export class Loads {
  readonly #loads = new Map<
    string,
    { replicas: number; leads: number; zone: string; host: string; fitness: number }
  >();

  constructor(nodes: readonly PlacedNode[], groups: readonly PlacedGroup[]) {
    for (const node of nodes) {
      const label = (key: string): string => node.labels.get(key) ?? '';
      const where = { zone: label('zone'), host: label('host') };
      this.#loads.set(node.node, { replicas: 0, leads: 0, ...where, fitness: fitness(node) });
    }
    for (const group of groups) this.count(group);
  }

  count(group: PlacedGroup): void {
    for (const [at, replica] of group.replicas.entries()) {
      const load = this.#loads.get(replica.node);
      if (load === undefined)
        fail(`group ${group.group} has a replica on ${replica.node}, which is not a known node`);
      load.replicas += 1;
      if (at === 0) load.leads += 1;
    }
  }

  /**
   * Returns the candidate nodes for a new group with `count` replicas. Less suitable nodes, such as those that are down, are
   * included only if there are fewer than `count` better ones.
   */
  list(count: number): NodeLoad[] {
    const all = [...this.#loads].map(([node, load]) => ({ node, ...load }));
    for (let least = 0; least < UNFIT; least += 1) {
      const fit = all.filter((load) => load.fitness <= least);
      if (fit.length >= count) return fit;
    }
    return all.filter((load) => load.fitness < UNFIT);
  }
}

/** The rank that `fitness` returns for a node that must not get a new group. Lower ranks are better. */
const UNFIT = 3;

/**
 * Ranks a node, with 0 as the best. A node that is down is a last resort: the other replicas serve the group, which is repaired
 * later.
 */
function fitness({ state, health }: PlacedNode): number {
  if (state === 'removed' || state === 'decommissioning') return UNFIT;
  if (health === 'down') return 2;
  return state === 'active' && health === 'up' ? 0 : 1;
}

/**
 * Places one new group and adds it to `loads`. If there are fewer usable nodes than `replicas`, the group starts with one replica
 * on each, and the repair checker adds the rest later.
 */
export function placeGroup(
  group: GroupId,
  range: KeyRange,
  replicas: number,
  loads: Loads,
  creation: { readonly ackQuorum: number; readonly revision: number; readonly createdAtMs: number },
): PlacedGroup {
  const able = loads.list(replicas);
  const nodes = placeReplicas(able, Math.min(replicas, able.length));
  if (nodes === undefined || nodes.length < creation.ackQuorum)
    fail(`${able.length} usable nodes are too few for an ack quorum of ${creation.ackQuorum}`);
  const placed = newGroup(group, range, nodes, creation);
  loads.count(placed);
  return placed;
}
