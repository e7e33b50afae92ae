/** Reports the nodes of a release before 0.10, which cannot run beside this release. */
import { FLOOR_LEVEL } from '../../proto/versions.js';
import type { NodeView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { advice } from '../step.js';

const ONE_STOP = 'docs/upgrading.md#upgrading-from-a-release-before-010';

/** The kinds that a rejected handshake causes. Their steps, such as a check of the firewall or a rolling upgrade, would be wrong. */
const SYMPTOMS: readonly string[] = [
  'node-connecting',
  'node-isolated',
  'network-partition',
  'node-unreachable',
  'versions-differ',
];

const idsOf = (nodes: readonly NodeView[], isWanted: (level: number) => boolean): string[] =>
  nodes.flatMap(({ node, status }) => (status !== undefined && isWanted(status.level) ? node.nodeId : []));

/** Returns the ids of the responding nodes that run a release before 0.10. */
const olderNodes = (nodes: readonly NodeView[]): string[] => idsOf(nodes, (level) => level < FLOOR_LEVEL);

/** If some nodes were upgraded before the older ones had stopped, replaces the symptoms among the problems with their cause. */
export function withEarlyUpgrade(nodes: readonly NodeView[], problems: Problem[]): Problem[] {
  const [older, early] = [olderNodes(nodes), idsOf(nodes, (level) => level > FLOOR_LEVEL)];
  if (older.length === 0 || early.length === 0) return problems;
  const procedure = `stop all other processes and all nodes, and then start them with the new release: ${ONE_STOP}`;
  return [
    {
      kind: 'node-isolated',
      subject: early.join(', '),
      message: `the release on ${early.join(', ')} cannot run beside the release before 0.10 on ${older.join(', ')}, so these nodes reject each other`,
      ...advice({ action: 'follow-procedure', nodes: older, procedure }),
    },
    ...problems.filter(({ kind }) => !SYMPTOMS.includes(kind)),
  ];
}
