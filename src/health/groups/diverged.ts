/** Suggests how to repair a group whose replicas have diverged, when no majority agrees on the correct state. */

import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { shellWord } from '../../text/shell-word.js';
import type { GroupView, NodeView } from '../cluster-view.js';
import { startStep } from '../processes/jobs.js';
import type { Step } from '../step.js';

/** The replica on a node that does not respond breaks the tie once it runs again. */
export function stepForDiverged(group: GroupView, nodes: readonly NodeView[]): Step {
  const away = group.members.filter((id) =>
    nodes.some(({ node, status }) => node.nodeId === id && status === undefined),
  );
  return away.length === 0
    ? { action: 'follow-procedure', nodes: group.members, procedure: procedureOf(group) }
    : startStep(away, nodes);
}

function procedureOf(group: GroupView): string {
  const find = 'find the bad replicas: railkv store audit on copies of the directories';
  const remove = `remove them: railkv group remove-replica ${group.group} --node NODE`;
  const { leader } = group;
  if (leader === undefined) return `${find}; then ${remove}`;
  const { voters, ackQuorum } = leader.status.configuration;
  const late = withoutRows(group);
  const why =
    late.length === 0
      ? ''
      : `; ${late.join(', ')} cannot break the tie, because the log does not reach back far enough and disputed rows are not sent as a snapshot`;
  if (group.group === PLACEMENT_GROUP && late.length > 0)
    return `${find}${why}: remove ${late.length === 1 ? 'it' : 'them'} first (railkv group remove-replica 0 --node ${shellWord(late[0] ?? 'NODE')}); then ${remove}`;
  const staying = voters.length - late.length - 1;
  if (staying < 1 || staying >= ackQuorum) return `${find}${why}; then ${remove}`;
  return `${find}${why}; then ${remove} --ack-quorum ${staying}, and once the group has all its replicas again: railkv group set-ack-quorum ${group.group} ${ackQuorum}`;
}

/**
 * Returns the nodes of the voters that would need a snapshot to catch up, because they reported no replica or need entries that the
 * leader has already compacted.
 */
function withoutRows({ leader, replicas }: GroupView): string[] {
  if (leader === undefined) return [];
  const { configuration, replicas: members, firstIndex } = leader.status;
  return members
    .filter(({ replicaId }) => configuration.voters.includes(replicaId))
    .map(({ nodeId }) => nodeId)
    .filter((node) => {
      const held = replicas.find(({ nodeId }) => nodeId === node)?.status;
      return held === undefined || held.applied + 1 < firstIndex;
    });
}
