/** The wanted and the actual replication of the groups, as the placement driver reports it, and the problems that it shows. */

import type { OperationsApi, VoteCounts } from '../../client/index.js';
import { pb } from '../../proto/index.js';
import { plural } from '../../text/format.js';
import { shellWord } from '../../text/shell-word.js';
import type { ClusterView } from '../cluster-view.js';
import { type Descriptor, healthOf, stateOf } from '../nodes/node-state.js';
import type { Problem } from '../problem.js';
import { advice } from '../step.js';

/** The groups that have the same actual and wanted numbers. */
export interface ReplicationShape {
  readonly now: VoteCounts;
  readonly wanted: VoteCounts;
  /** True if the ack quorum stays above the wanted one, because no command has allowed lowering it. */
  readonly keepsAckQuorum: boolean;
  readonly count: number;
  /** The first few ids. */
  readonly groups: readonly number[];
}

export interface Replication {
  readonly defaults: VoteCounts;
  /** Group 0 has a shape of its own. */
  readonly shapes: readonly ReplicationShape[];
  /** The first few groups whose repair or drain needs an administrator. */
  readonly stalled: readonly { readonly group: number; readonly text: string }[];
  readonly stalledCount: number;
  /** The first few learners whose purpose was never recorded. */
  readonly unexplained: readonly { readonly group: number; readonly node: string }[];
  /** The number of nodes that are neither removed nor being decommissioned. */
  readonly stayingNodes: number;
  /** The ids of those among them that have stopped reporting to the placement driver. */
  readonly unavailable: readonly string[];
}

export function replicationOf({
  replication,
  nodes,
}: Awaited<ReturnType<OperationsApi['nodes']>>): Replication {
  const { defaultReplicas, defaultAckQuorum, shapes, stalled, stalledCount, unexplainedLearners } =
    replication ?? new pb.Replication();
  const staying = nodes
    .map(({ node }) => node)
    .filter((node) => ['active', 'draining'].includes(stateOf(node)));
  return {
    defaults: { voters: defaultReplicas, ackQuorum: defaultAckQuorum },
    shapes: shapes.map((shape) => ({
      now: { voters: shape.voters, ackQuorum: shape.ackQuorum },
      wanted: { voters: shape.wantedVoters, ackQuorum: shape.wantedAckQuorum },
      keepsAckQuorum: shape.keepsAckQuorum,
      count: shape.count,
      groups: shape.groups,
    })),
    stalled: stalled.map(({ group, text }) => ({ group, text })),
    stalledCount,
    unexplained: unexplainedLearners.map(({ group, nodeId }) => ({
      group,
      node: nodeId,
    })),
    stayingNodes: staying.length,
    unavailable: staying.flatMap((node) =>
      healthOf(node) === 'up' || isStarting(node) ? [] : [node?.nodeId ?? ''],
    ),
  };
}

/** A join records a node as disconnected until its first report. */
const isStarting = (node: Descriptor | null | undefined): boolean =>
  healthOf(node) === 'disconnected' && Boolean(node?.joinId) && node?.healthSinceMs === node?.stateSinceMs;

export const groupsIn = (shapes: readonly ReplicationShape[]): number =>
  shapes.reduce((sum, { count }) => sum + count, 0);

/** A group without a leader is left out, because it is reported as `group-without-leader`. */
export function stalledProblems({ groups }: ClusterView, replication: Replication | undefined): Problem[] {
  if (replication === undefined) return [];
  const led = new Map(
    groups.flatMap(({ group, leader, holds }) => (leader ? [[group, holds] as const] : [])),
  );
  const problems = replication.stalled
    .filter(({ group }) => led.has(group))
    .map(
      ({ group, text }): Problem => ({
        kind: 'group-stalled',
        subject: `group ${group}`,
        message: `the repair or drain of group ${group} (${led.get(group)}) is stalled: ${text}`,
        ...advice({ action: 'unblock', nodes: [], group }),
      }),
    );
  const unlisted = replication.stalledCount - replication.stalled.length;
  if (unlisted > 0 && problems.length > 0)
    problems.push({
      kind: 'group-stalled',
      subject: 'cluster',
      message: `the repair or drain of ${plural(unlisted, 'more group')} is stalled`,
      next: 'resolve the listed groups first, because the cause is often the same',
    });
  return problems;
}

export function replicationNotes(replication: Replication | undefined): Problem[] {
  if (replication === undefined) return [];
  return [
    ...singleReplicas(replication),
    ...replication.shapes.filter(({ keepsAckQuorum }) => keepsAckQuorum).map(keptAckQuorum),
    ...replication.unexplained.map(({ group, node }): Problem => {
      const which = `${group} --node ${shellWord(node)}`;
      return {
        kind: 'learner-unexplained',
        subject: `group ${group} on ${node}`,
        message: `group ${group} has a learner on ${node} whose purpose was never recorded, so a repair may make it a voter`,
        next: `keep it as a learner: railkv group add-replica ${which} --learner; or remove it: railkv group remove-replica ${which}`,
      };
    }),
  ];
}

function keptAckQuorum({ now, wanted, count, groups }: ReplicationShape): Problem {
  const [first] = groups;
  const which = count === 1 ? `group ${first} keeps` : `${count} groups, such as group ${first}, keep`;
  const command = (ackQuorum: number): string => `railkv group set-ack-quorum ${first} ${ackQuorum}`;
  return {
    kind: 'ack-quorum-differs',
    subject: `group ${first}`,
    message: `${which} an ack quorum of ${now.ackQuorum} although ${wanted.ackQuorum} is recorded, for example because a recovery of group 0 has lost a raise`,
    next: `record it: ${command(now.ackQuorum)}; or lower it: ${command(wanted.ackQuorum)}`,
  };
}

/** The smallest number of replicas that survives the loss of a node. */
const REDUNDANT = 3;

function singleReplicas({ defaults, shapes, stayingNodes }: Replication): Problem[] {
  const count = groupsIn(shapes.filter(({ wanted }) => wanted.voters === 1));
  const facts = [
    ...(count > 0 ? [`${plural(count, 'group')} ${count === 1 ? 'has' : 'have'} one replica`] : []),
    ...(defaults.voters === 1 ? ['new groups get one replica'] : []),
  ];
  if (stayingNodes < REDUNDANT || facts.length === 0) return [];
  const replicas = Math.min(stayingNodes, Math.max(REDUNDANT, defaults.voters));
  return [
    {
      kind: 'single-replica',
      subject: 'cluster',
      message: `${facts.join(', and ')}, although the cluster has ${stayingNodes} nodes: one lost disk loses such a group`,
      next: `railkv replication set ${replicas} --all`,
    },
  ];
}
