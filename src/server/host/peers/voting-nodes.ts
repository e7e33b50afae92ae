/** Knows which nodes are a voter of some group. A node that has only joined is none, so its clock cannot stop a sale. */
import type { PlacementView } from '../../../shard/placement-view.js';

/** Returns a test that is true for every node until the state of group 0 is known. */
export function votingNodes(node: { readonly view: PlacementView }): (nodeId: string) => boolean {
  let revision = 0;
  let voters = new Set<string>();
  return (nodeId) => {
    const { view } = node;
    if (view.revision !== revision) {
      revision = view.revision;
      const replicas = view.groups().flatMap((group) => group.replicas);
      voters = new Set(replicas.filter(({ learner }) => !learner).map((replica) => replica.node));
    }
    return revision === 0 || voters.has(nodeId);
  };
}
