/** Reports the nodes whose audit log covers fewer days than it should. */
import type { ClusterView } from '../cluster-view.js';
import type { Problem } from '../problem.js';

export const auditLogProblems = ({ nodes }: Pick<ClusterView, 'nodes'>): Problem[] =>
  nodes.flatMap(({ node: { nodeId }, status }) =>
    status?.auditCut === undefined
      ? []
      : {
          kind: 'audit-log-short',
          subject: nodeId,
          message: `${nodeId} has deleted audit records up to ${new Date(status.auditCut.untilMs).toISOString()} before the end of limits.auditAge, because a log has reached its size limit of ${Math.round(status.auditCut.limitBytes / 2 ** 20)} MiB`,
          next: `move the oldest files of ${status.dataDirectory}/audit to another disk; or raise limits.auditSize or lower limits.auditAge in the cluster file, and restart ${nodeId}`,
        },
  );
