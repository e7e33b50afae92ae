/**
 * Chooses the nodes for a new group's replicas, and its initial leader. The choice is deterministic, so every replica of group 0
 * makes the same one.
 *
 * Fault isolation takes priority over balance, as with the isolation score of TiKV's Placement Driver. A node is preferred if its
 * zone has fewer replicas of the group, then if its host has fewer, and only then if it has fewer replicas overall.
 */
import { compareText } from '../env/sorted.js';

export interface NodeLoad {
  readonly node: string;
  /** '' if the node has no zone label. All such nodes count as one zone. */
  readonly zone: string;
  /** '' if the node has no host label. It then counts as a separate host. */
  readonly host: string;
  /** The number of replicas on the node. */
  readonly replicas: number;
  /** The number of groups for which the node is the preferred leader. */
  readonly leads: number;
}

/** @returns `count` distinct nodes with the preferred leader first, or undefined if there are too few nodes */
export function placeReplicas(nodes: readonly NodeLoad[], count: number): readonly string[] | undefined {
  if (count < 1 || nodes.length < count) return undefined;
  const rest = [...nodes].sort((a, b) => compareText(a.node, b.node));
  const chosen: NodeLoad[] = [];
  while (chosen.length < count) {
    const best = rest.reduce((least, node) => (compareForCopy(node, least, chosen) < 0 ? node : least));
    chosen.push(best);
    rest.splice(rest.indexOf(best), 1);
  }
  return chosen.sort(compareForLead).map((load) => load.node);
}

function compareForCopy(a: NodeLoad, b: NodeLoad, chosen: readonly NodeLoad[]): number {
  return (
    copiesInZone(a, chosen) - copiesInZone(b, chosen) ||
    copiesOnHost(a, chosen) - copiesOnHost(b, chosen) ||
    a.replicas - b.replicas ||
    a.leads - b.leads ||
    compareText(a.node, b.node)
  );
}

const copiesInZone = (node: NodeLoad, chosen: readonly NodeLoad[]): number =>
  chosen.filter((other) => other.zone === node.zone).length;

const copiesOnHost = (node: NodeLoad, chosen: readonly NodeLoad[]): number =>
  node.host === '' ? 0 : chosen.filter((other) => other.host === node.host).length;

const compareForLead = (a: NodeLoad, b: NodeLoad): number =>
  a.leads - b.leads || a.replicas - b.replicas || compareText(a.node, b.node);
