/** Reports the faults that nodes state about themselves, and the nodes whose replicas have not caught up. */
import type { NodeFault, StatedCondition } from '../client/index.js';
import { plural } from '../text/format.js';
import { shellWord } from '../text/shell-word.js';
import { type ClusterView, conditionOf, laggingOf, type NodeView } from './cluster-view.js';
import type { Problem } from './problem.js';

/**
 * Clock skew above this is reported, because it makes seat holds expire late and timestamps confusing. Nodes stop proposing log
 * entries only at a much larger skew.
 */
const CLOCK_OFFSET_MS = 1_000;

const WAIT = 'do not stop another node';

export const nodeFaultProblems = (view: ClusterView): Problem[] => [
  ...view.nodes.flatMap((node) => {
    const condition = conditionOf(view, node.node.nodeId);
    const stated = condition?.faults.flatMap((fault) => statedProblem(node, condition, fault)) ?? [];
    return stated.some(({ kind }) => kind === 'clock') ? stated : [...stated, ...skewedClock(node)];
  }),
  ...view.nodes.flatMap(({ node }) => behind(view, node.nodeId)),
];

/** A lack of space is reported with its figures by disk-space.ts. */
function statedProblem(
  { node: { nodeId }, status }: NodeView,
  condition: StatedCondition,
  { reason, forMs }: NodeFault,
): Problem[] {
  const since = `found ${Math.round(forMs / 1_000)} s ago`;
  const disk =
    status === undefined ? `the disk of ${nodeId}` : `the disk of ${status.dataDirectory} on ${nodeId}`;
  const problem = (kind: Problem['kind'], message: string, next: string): Problem[] => [
    { kind, subject: nodeId, message: `${message} (${since})`, next },
  ];
  switch (reason) {
    case 'disk-hung':
      return problem(
        reason,
        `the disk of ${nodeId} does not complete its writes, so the node can neither acknowledge a sale nor vote`,
        `${WAIT}; check ${disk} and the kernel log; if the disk is lost, kill the node and replace it: docs/operations.md#a-node-that-half-works`,
      );
    case 'disk-slow':
      return problem(
        reason,
        `the disk of ${nodeId} is much slower than those of its peers${condition.syncMs > 0 ? `, at ${condition.syncMs} ms for a sync` : ', or was until a moment ago'}, so the node gives up its leaderships`,
        `${WAIT}, because sales would then wait for this disk; check ${disk} for throttling and errors`,
      );
    case 'node-slow':
      // A node whose messages are lost also waits in vain for responses, but that is reported as a network fault.
      if (condition.unreachable.length >= condition.clockAgrees.length + condition.clockDiffers.length)
        return [];
      return problem(
        reason,
        `${nodeId} responds much more slowly than its peers, so it gives up its leaderships`,
        `${WAIT}, because sales would then wait for this one; check the CPU, the memory and the network of ${nodeId}`,
      );
    case 'clock': {
      const peers = condition.clockDiffers.join(', ') || 'its own earlier time';
      return problem(
        reason,
        `the clock of ${nodeId} differs too much from ${condition.clockDiffers.length > 0 ? `that of ${peers}` : peers}, so it accepts no sales as a leader`,
        `${WAIT}; synchronise the clocks (NTP)`,
      );
    }
    default:
      return [];
  }
}

/** Finds a skew that is still too small to stop a leader, and any skew of an older node. */
function skewedClock({ node, status }: NodeView): Problem[] {
  const heard = (status?.peers ?? []).filter((peer) => peer.heard);
  const offsets = heard.filter((peer) => Math.abs(peer.clockOffsetMs) > CLOCK_OFFSET_MS);
  // Report this node only if its clock differs from most of its peers. Otherwise the wrong clock is probably a peer's.
  if (offsets.length * 2 <= heard.length) return [];
  return [
    {
      kind: 'clock',
      subject: node.nodeId,
      message: `the clock of ${node.nodeId} is ${Math.abs(offsets[0]?.clockOffsetMs ?? 0)} ms off compared with ${offsets.map((peer) => peer.nodeId).join(', ')}`,
      next: 'synchronise the clocks (NTP)',
    },
  ];
}

/** A node that cannot store entries falls behind too, but that fault is reported itself. */
function behind(view: ClusterView, nodeId: string): Problem[] {
  const groups = view.groups.filter((group) => laggingOf(group).includes(nodeId));
  const [first] = groups;
  if (first === undefined || conditionOf(view, nodeId)?.canAcknowledge === false) return [];
  return [
    {
      kind: 'node-behind',
      subject: nodeId,
      message: `${nodeId} has not caught up in ${plural(groups.length, 'group')}, so it cannot acknowledge their sales yet; one of them is group ${first.group} (${first.holds})`,
      next: `${WAIT} until it has caught up; to check the progress: railkv group show ${first.group}; if there is none, the node may lack disk space for a snapshot: railkv node show ${shellWord(nodeId)}`,
    },
  ];
}
