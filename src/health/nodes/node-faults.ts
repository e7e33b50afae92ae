/** Reports the faults that nodes state about themselves, and the nodes whose replicas have not caught up. */
import type { NodeFault, StatedCondition } from '../../client/index.js';
import { formatElapsed, plural } from '../../text/format.js';
import { type ClusterView, conditionOf, laggingOf, type NodeView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { type Remedies, stepForClock } from '../remedies.js';
import { advice, type Step } from '../step.js';

/**
 * Clock skew above this is reported, because it makes seat holds expire late and timestamps confusing. Nodes stop proposing log
 * entries only at a much larger skew.
 */
const CLOCK_OFFSET_MS = 1_000;

/** A command expires at most 15 minutes after its client has sent it, so sales fail not far beyond this difference. */
const CALLER_OFFSET_MS = 10 * 60_000;

/** A sale can wait for four syncs in a row, and a client gives up an attempt after 3 s. */
const SYNC_MS_MAX = 750;

export const nodeFaultProblems = (view: ClusterView, remedies: Remedies): Problem[] => [
  ...view.nodes.flatMap((node) => {
    const condition = conditionOf(view, node.node.nodeId);
    const stated =
      condition?.faults.flatMap((fault) => statedProblem(node, condition, fault, remedies)) ?? [];
    const has = (...kinds: Problem['kind'][]): boolean => stated.some(({ kind }) => kinds.includes(kind));
    return [
      ...stated,
      ...(has('disk-slow', 'disk-hung') ? [] : slowWithoutFasterPeer(node, condition?.syncMs ?? 0)),
      ...(has('clock') ? [] : skewedClock(node)),
    ];
  }),
  ...view.nodes.flatMap(({ node }) => behind(view, node.nodeId)),
];

/** A lack of space is reported with its figures by disk-space.ts. */
function statedProblem(
  { node: { nodeId }, status }: NodeView,
  condition: StatedCondition,
  { reason, forMs }: NodeFault,
  remedies: Remedies,
): Problem[] {
  const since = `found ${Math.round(forMs / 1_000)} s ago`;
  const nodes = [nodeId];
  const problem = (kind: Problem['kind'], message: string, step: Step): Problem[] => [
    { kind, subject: nodeId, message: `${message} (${since})`, ...advice(step) },
  ];
  switch (reason) {
    case 'disk-hung':
      return problem(
        reason,
        `the disk of ${nodeId} does not complete its writes, so the node can neither acknowledge a sale nor vote`,
        remedies.forHungDisk(nodeId),
      );
    case 'disk-slow':
      return problem(
        reason,
        `the disk of ${nodeId} is much slower than those of its peers${condition.syncMs > 0 ? `, at ${condition.syncMs} ms for a sync` : ', or was until a moment ago'}, so the node gives up its leaderships`,
        { action: 'repair-disk', nodes, ...(status && { directory: status.dataDirectory }) },
      );
    case 'node-slow':
      // A node whose messages are lost also waits in vain for responses, but that is reported as a network fault.
      if (condition.unreachable.length >= condition.clockAgrees.length + condition.clockDiffers.length)
        return [];
      return problem(
        reason,
        `${nodeId} responds much more slowly than its peers, so it gives up its leaderships`,
        { action: 'check-machine', nodes },
      );
    case 'clock': {
      const peers = condition.clockDiffers.join(', ') || 'its own earlier time';
      return problem(
        reason,
        `the clock of ${nodeId} differs too much from ${condition.clockDiffers.length > 0 ? `that of ${peers}` : peers}, so it accepts no sales as a leader`,
        stepForClock(nodeId, condition),
      );
    }
    default:
      return [];
  }
}

/** A node states a slow disk only if a peer could lead instead, but a lone node, or a cluster of slow disks, fails its sales too. */
function slowWithoutFasterPeer({ node: { nodeId }, status }: NodeView, syncMs: number): Problem[] {
  if (syncMs < SYNC_MS_MAX) return [];
  return [
    {
      kind: 'disk-slow',
      subject: nodeId,
      message: `the disk of ${nodeId} takes ${syncMs} ms for a sync, so sales that need it can time out`,
      ...advice({
        action: 'repair-disk',
        nodes: [nodeId],
        ...(status && { directory: status.dataDirectory }),
      }),
    },
  ];
}

/** Finds a skew that is still too small to stop a leader. */
function skewedClock({ node, status }: NodeView): Problem[] {
  const reachable = (status?.peers ?? []).filter((peer) => peer.heard);
  const offsets = reachable.filter((peer) => Math.abs(peer.clockOffsetMs) > CLOCK_OFFSET_MS);
  // Report this node only if its clock differs from most of its peers. Otherwise the wrong clock is probably a peer's.
  if (offsets.length * 2 <= reachable.length) return [];
  return [
    {
      kind: 'clock',
      subject: node.nodeId,
      message: `the clock of ${node.nodeId} is ${Math.abs(offsets[0]?.clockOffsetMs ?? 0)} ms off compared with ${offsets.map((peer) => peer.nodeId).join(', ')}`,
      ...advice({ action: 'set-clock', nodes: [node.nodeId, ...offsets.map((peer) => peer.nodeId)].sort() }),
    },
  ];
}

/** Clocks that are wrong by the same amount agree with each other and outvote a right one, so only the caller's clock shows the fault. */
export function clocksOfMostNodes({ nodes, callerMs }: ClusterView): Problem[] {
  if (callerMs === undefined) return [];
  const offsets = nodes.flatMap(({ status }) => (status?.wallClockMs ? [status.wallClockMs - callerMs] : []));
  const wrong = offsets.filter((ms) => Math.abs(ms) >= CALLER_OFFSET_MS);
  const [offsetMs] = wrong;
  if (offsetMs === undefined || wrong.length * 2 <= offsets.length) return [];
  return [
    {
      kind: 'clock',
      subject: 'cluster',
      message: `the clocks of ${wrong.length < offsets.length ? 'most' : 'all'} nodes are ${formatElapsed(Math.abs(offsetMs))} ${offsetMs > 0 ? 'ahead of' : 'behind'} that of this machine; unless this machine's clock is the wrong one, clients cannot buy`,
      ...advice({ action: 'set-clock', nodes: nodes.map(({ node }) => node.nodeId) }),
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
      ...advice({ action: 'wait', until: 'caught-up', nodes: [nodeId], group: first.group }),
    },
  ];
}
