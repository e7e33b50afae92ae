/** Finds this node's replica of group 0 (the placement group) for API calls. Reads need a replica, and changes need the leader. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { leaderHintMetadata } from '../../proto/leader-hint.js';
import type { Caller } from '../../proto/principal.js';
import type { PlacementAnswer } from '../../shard/placement-answer.js';
import type { NodeCore } from '../host/node/node-core.js';
import { type PlacementReplica, proposePlacement } from '../host/placement/placement-proposals.js';
import { monotonicDeadline } from './call-deadline.js';

export type PlacementCore = Pick<
  NodeCore,
  'env' | 'config' | 'liveness' | 'floor' | 'view' | 'placement' | 'checks' | 'stopping' | 'driving'
>;

/** @throws RailkvError NOT_PLACEMENT if this node has no replica of group 0. The error names a node that has one. */
export function placementHere({ placement, view, config }: PlacementCore): PlacementReplica {
  if (placement !== undefined) return placement;
  const group = view.group(PLACEMENT_GROUP);
  const leader = group?.replicas.find(({ replica }) => replica === group.leader.replica);
  const node =
    (leader ?? group?.replicas[0])?.node ?? config.nodes.find((each) => each.placement)?.nodeId ?? '';
  const address =
    view.node(node)?.clientAddress ?? config.nodes.find(({ nodeId }) => nodeId === node)?.clientAddress ?? '';
  throw new RailkvError('NOT_PLACEMENT', `node ${config.nodeId} has no replica of group 0: ask ${node}`, {
    metadata: leaderHintMetadata({ nodeId: node, address }),
  });
}

/** @throws RailkvError NOT_PLACEMENT, NOT_LEADER, NO_LEADER, SHUTTING_DOWN */
export function placementLeader(core: PlacementCore): PlacementReplica {
  const replica = placementHere(core);
  if (!replica.isLeader) throw core.checks.notLeader(replica);
  if (core.stopping) throw new RailkvError('SHUTTING_DOWN', 'this node is shutting down: try another');
  if (!replica.isCurrentLeader || !replica.machine.bootstrapped)
    throw new RailkvError('NO_LEADER', 'group 0 has only just elected its leader: try again', {
      retryAfterMs: 200,
    });
  return replica;
}

type Kind = PlacementAnswer['kind'];
type Of<K extends Kind> = Extract<PlacementAnswer, { readonly kind: K }>;

/**
 * Proposes a command to group 0 and waits for its result. Placement commands are idempotent.
 * @param kind The expected kind of result.
 * @throws RailkvError The reason why the command was rejected, or any error of `placementLeader`.
 */
export async function changePlacement<K extends Kind>(
  core: PlacementCore,
  kind: K,
  caller: Caller,
  command: pb.PlacementCommand.$Properties,
  deadlineMs: number,
): Promise<Of<K>> {
  const { env } = core;
  const deadline = monotonicDeadline(env.clock, deadlineMs);
  const answer = await proposePlacement(
    placementLeader(core),
    core,
    caller.id,
    command,
    deadline,
    core.liveness.clocks.clusterWallMs(),
  );
  if (isOf(answer, kind)) return answer;
  if (answer.kind !== 'refused')
    throw new RailkvError(
      'INTERNAL',
      'the placement driver (group 0) returned a result whose type does not match the command',
    );
  const { reason, message } = answer;
  if (reason !== 'RECOVERY_PENDING') throw new RailkvError(reason, message);
  const { waitsFor } = core.driving;
  throw new RailkvError(reason, waitsFor === '' ? message : `${message}; ${waitsFor}`, {
    retryAfterMs: 1_000,
  });
}

function isOf<K extends Kind>(answer: PlacementAnswer, kind: K): answer is Of<K> {
  return answer.kind === kind;
}
