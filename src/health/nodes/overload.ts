/** Reports the nodes that have recently refused requests. This is a note, because such a node is protecting its sales as designed. */
import type { ClusterView } from '../cluster-view.js';
import type { Problem } from '../problem.js';

/** The requests of each admission class. A newer node may name other classes. */
const REQUESTS: Readonly<Record<string, string>> = {
  sale: 'purchases and other writes',
  read: 'reads of runs, orders and keys',
  poll: 'polls of gateways',
  query: 'searches and scans',
  wait: 'reads of the change feed',
  bulk: 'reads of whole lines and first passes of watches',
  'settle-read': 'reads for payments and refunds',
};

export const overloadNotes = ({ nodes }: ClusterView): Problem[] =>
  nodes.flatMap(({ node: { nodeId }, status }): Problem[] => {
    if (status?.overload === undefined) return [];
    const { refused, busiestCaller } = status.overload;
    const requests = refused.map((work) => REQUESTS[work] ?? work).join(', some ');
    const caller = busiestCaller === '' ? '' : `; the caller ${busiestCaller} sends the most requests`;
    return [
      {
        kind: 'node-overloaded',
        subject: nodeId,
        message: `${nodeId} is overloaded, and refuses some ${requests}${caller}`,
        next: 'slow the busiest caller down, or add nodes; to watch the load: railkv top',
      },
    ];
  });
