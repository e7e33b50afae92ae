/** Compares two polls of a cluster's status, and describes what happened between them: failures, elections, moves and recoveries. */
import type { NodeView } from '../../../health/cluster-view.js';
import type { StateWord } from '../../../health/nodes/node-state.js';
import type { ClusterStatus } from '../../../health/status.js';
import { plural } from '../../../text/format.js';

export type Change = StateWord;

/** An event names at most this many groups, and gives only the number of the others. */
const GROUPS_NAMED = 4;

/** Lists the changes between two polls. Causes, such as a node's failure, come before their effects, such as elections. */
export function changesBetween(before: ClusterStatus, after: ClusterStatus): Change[] {
  const nodesBefore = new Map(before.view.nodes.map((view) => [view.node.nodeId, view]));
  const present = new Set(after.view.nodes.map(({ node }) => node.nodeId));
  return [
    ...after.view.nodes.flatMap((view) => nodeChange(nodesBefore.get(view.node.nodeId), view) ?? []),
    ...[...nodesBefore.keys()]
      .filter((node) => !present.has(node))
      .map((node): Change => ({ text: `${node} was removed from the cluster`, tone: 'quiet' })),
    ...groupChanges(before, after),
  ];
}

function nodeChange(
  before: NodeView | undefined,
  { node: { nodeId }, status }: NodeView,
): Change | undefined {
  if (before === undefined) return { text: `${nodeId} joined the cluster`, tone: 'good' };
  if (status === undefined) return before.status && { text: `${nodeId} stopped responding`, tone: 'bad' };
  if (before.status === undefined) return { text: `${nodeId} responds again`, tone: 'good' };
  if (before.status.incarnation !== status.incarnation) return { text: `${nodeId} restarted`, tone: 'warn' };
  return undefined;
}

/** Reports groups with the same change together, because the failure of one node can affect thousands. */
function groupChanges(before: ClusterStatus, after: ClusterStatus): Change[] {
  const earlier = new Map(before.view.groups.map((view) => [view.group, view]));
  const found = new Map<string, { readonly tone: Change['tone']; readonly groups: number[] }>();
  for (const { group, leader, members } of after.view.groups) {
    const add = (text: string, tone: Change['tone']): void => {
      found.getOrInsert(text, { tone, groups: [] }).groups.push(group);
    };
    const old = earlier.get(group);
    if (old === undefined) {
      add('Created', 'quiet');
      continue;
    }
    if (leader === undefined && old.leader !== undefined) add('No leader for', 'bad');
    if (leader !== undefined && leader.nodeId !== old.leader?.nodeId)
      add(`${leader.nodeId} took the lead of`, 'good');
    for (const node of members) if (!old.members.includes(node)) add(`${node} got a replica of`, 'quiet');
    for (const node of old.members) if (!members.includes(node)) add(`${node} left`, 'quiet');
  }
  return [...found].map(([text, { tone, groups }]) => ({ text: `${text} ${nameGroups(groups)}`, tone }));
}

const nameGroups = (groups: readonly number[]): string =>
  groups.length > GROUPS_NAMED
    ? plural(groups.length, 'group')
    : `${groups.length === 1 ? 'group' : 'groups'} ${groups.join(', ')}`;
