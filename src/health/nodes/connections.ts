/** Reports the nodes whose limit of open files has lowered `limits.clientConnections`. */
import type { NodeView } from '../cluster-view.js';
import type { Problem } from '../problem.js';

export function loweredConnections({ node: { nodeId }, status }: NodeView): Problem[] {
  if (status?.loweredConnections === undefined) return [];
  const { configured, allowed, openFilesLimit } = status.loweredConnections;
  return [
    {
      kind: 'open-files-limit',
      subject: nodeId,
      message: `${nodeId} accepts only ${allowed} client connections instead of ${configured}, because it may have only ${openFilesLimit} open files`,
      next: `raise the limit of ${nodeId} (ulimit -n, or LimitNOFILE= in its systemd unit) and restart it, or set limits.clientConnections to ${allowed}`,
    },
  ];
}
