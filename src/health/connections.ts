/** Reports the nodes whose limit of open files has lowered `limits.clientConnections`, and recognises a node that has no connection left. */
import type { NodeView } from './cluster-view.js';
import type { Problem } from './problem.js';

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

/** Whether a process accepted the connection and then closed it, as a full listener does. A stopped node refuses it instead. */
export const wasRejectedByListener = (error: { readonly message: string } | undefined): boolean =>
  error?.message.includes('the connection was lost') === true;
