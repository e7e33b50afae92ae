/** Finds the nodes that have warned of too little memory at their start. */
import type { Examination } from './examination.js';
import type { Finding } from './finding.js';

export const checkMemory = ({ view }: Examination): Finding[] =>
  view.nodes.flatMap(({ node: { nodeId }, status }) =>
    status?.memoryWarning === undefined
      ? []
      : {
          kind: 'low-memory',
          subject: nodeId,
          message: `${nodeId} has too little memory: ${status.memoryWarning}`,
          next: `restart ${nodeId} after the change, because it reads its memory only at the start: docs/sizing.md#memory`,
        },
  );
