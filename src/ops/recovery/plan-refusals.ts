/** The reasons why no recovery plan can be made, one sentence each. */
import type { Survey } from './survey.js';

/** Every node must respond or be lost, because any other may have a newer replica than the survivors know of. */
export function contradictions(
  { nodes, placed, members = [] }: Survey,
  lostNodes: readonly string[],
): string[] {
  if (nodes.length === 0) return ['no node answers: start the surviving nodes, or give their addresses'];
  const clusters = [...new Set(nodes.map(({ clusterId }) => clusterId))].sort();
  if (clusters.length > 1) return [`the nodes belong to different clusters: ${clusters.join(', ')}`];
  const answering = new Set(nodes.map(({ nodeId }) => nodeId));
  const alive = lostNodes.filter((node) => answering.has(node));
  const known = new Set([...members, ...nodes.flatMap(({ unknownPeers = [] }) => unknownPeers)]);
  for (const { replicas } of [...placed, ...nodes.flatMap(({ groups }) => groups)])
    for (const { nodeId } of replicas) known.add(nodeId);
  const before = new Set(
    nodes.flatMap((node) => [node, ...(node.recoveries ?? [])].flatMap((each) => each.lostNodes)),
  );
  const silent = [...known].filter(
    (node) => !answering.has(node) && !lostNodes.includes(node) && !before.has(node),
  );
  return [
    ...alive.map((node) => `node ${node} is declared lost, but it answers: stop it permanently first`),
    ...silent
      .sort()
      .map((node) =>
        members.length === 0 || members.includes(node)
          ? `node ${node} neither answers nor is declared lost: start it, or declare it lost too`
          : `node ${node} neither answers nor is declared lost, and its address is not known: add its client address to --cluster, or declare it lost too`,
      ),
  ];
}
