/** Reports the nodes that cannot remove deleted data from their disks. */
import { DAY_MS } from '../../rules/dates.js';
import { DELETED_KEPT_MS_MAX } from '../../rules/retention.js';
import { shellWord } from '../../text/shell-word.js';
import type { ClusterView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { advice, type Step } from '../step.js';

/** LevelDB cannot repair or skip a table, and all groups of a node share it, so only a new directory helps. */
const replacement = (nodeId: string): Step => ({
  action: 'follow-procedure',
  nodes: [nodeId],
  procedure: `check the disk of ${nodeId}, and replace the node before LevelDB itself reads that table and ends it: join a new node, run railkv node decommission ${shellWord(nodeId)}, and then delete its directory`,
});

export const erasureProblems = ({ nodes }: ClusterView): Problem[] =>
  nodes.flatMap(({ node: { nodeId }, status }) => {
    const { corruptTable, erasureOverdueSinceMs: sinceMs } = status ?? {};
    const step = advice(corruptTable ? replacement(nodeId) : { action: 'free-space', nodes: [nodeId] });
    const problems: Problem[] = [];
    if (corruptTable !== undefined)
      problems.push({
        kind: 'table-corrupt',
        subject: nodeId,
        message: `${nodeId} compacts nothing, so deleted data stays on its disk, because ${corruptTable}`,
        ...step,
      });
    if (sinceMs !== undefined)
      problems.push({
        kind: 'erasure-overdue',
        subject: nodeId,
        message: `${nodeId} misses the deadline of ${DELETED_KEPT_MS_MAX / DAY_MS} days for erasing deleted data, because none of its compactions has finished since ${new Date(sinceMs).toISOString()}`,
        ...step,
      });
    return problems;
  });
