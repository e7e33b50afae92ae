/**
 * Describes a change to one group. Both an administrator's Admin.ChangeGroup request and a step ordered by the placement driver
 * are converted to this type. plan-change.ts computes the steps that achieve it.
 */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';

/** A change with a `confVersion` above 0 is refused once the group has a newer configuration. */
export type GroupChange =
  | { readonly kind: 'setAckQuorum'; readonly ackQuorum: number; readonly confVersion?: number }
  /** In this and the following changes, an `ackQuorum` of 0 leaves the ack quorum unchanged. */
  | {
      readonly kind: 'addReplica';
      readonly node: string;
      readonly learner: boolean;
      readonly ackQuorum: number;
    }
  | {
      readonly kind: 'removeReplica';
      readonly node: string;
      readonly ackQuorum: number;
      readonly confVersion?: number;
      /** True if the placement driver chose the replica, and could choose another one. */
      readonly surplus?: boolean;
    }
  | { readonly kind: 'moveReplica'; readonly from: string; readonly to: string; readonly ackQuorum: number }
  | { readonly kind: 'transferLeader'; readonly node: string }
  /** Waits until the replica on a node has caught up, and changes nothing. Only the placement driver requests it. */
  | { readonly kind: 'catchUp'; readonly node: string }
  /** `child` is the id that the placement driver assigned to the new group, or 0 if an id still has to be requested. */
  | { readonly kind: 'splitGroup'; readonly key: Uint8Array; readonly child: GroupId };

/** @throws RailkvError ACK_QUORUM_INVALID, INVALID_REQUEST */
export function changeAsked(request: pb.ChangeGroupRequest): GroupChange {
  const ackQuorum = request.ackQuorum;
  const { setAckQuorum, addReplica, removeReplica, moveReplica, transferLeader, splitGroup } = request;
  if (setAckQuorum) {
    const wanted = setAckQuorum.ackQuorum;
    if (wanted === 0)
      throw new RailkvError(
        'ACK_QUORUM_INVALID',
        'an ack quorum of 0 would acknowledge sales that are on no disk: specify at least 1',
      );
    return { kind: 'setAckQuorum', ackQuorum: wanted };
  }
  if (addReplica) {
    const { nodeId, learner } = addReplica;
    return { kind: 'addReplica', node: nodeId, learner, ackQuorum };
  }
  if (removeReplica) return { kind: 'removeReplica', node: removeReplica.nodeId, ackQuorum };
  if (moveReplica) {
    const { fromNodeId, toNodeId } = moveReplica;
    return { kind: 'moveReplica', from: fromNodeId, to: toNodeId, ackQuorum };
  }
  if (transferLeader) return { kind: 'transferLeader', node: transferLeader.nodeId };
  if (splitGroup) return splitAt(splitGroup.key, splitGroup.childGroup);
  throw new RailkvError(
    'INVALID_REQUEST',
    'the request names no change to the Raft group, or one that this version of railkv does not support',
  );
}

/**
 * Converts a step of the placement driver.
 * @param order its `confVersion` is the version on which the step was planned, and fences the steps that can weaken a group
 * @returns undefined if this version does not know the step, or if it names no node
 */
export function changeOrdered(
  step: pb.OperatorStep,
  order: Pick<pb.StepOrder.$Properties, 'confVersion' | 'requested'>,
): GroupChange | undefined {
  const { addLearner, catchUp, joint, transferLeader, remove, split, setAckQuorum } = step;
  const confVersion = order.confVersion ?? 0;
  const ackQuorum = joint?.ackQuorum ?? 0;
  const surplus = order.requested !== true;
  if (addLearner) return { kind: 'addReplica', node: addLearner.nodeId, learner: true, ackQuorum };
  if (catchUp) return { kind: 'catchUp', node: catchUp.nodeId };
  if (joint) {
    const { addNodeId: to, removeNodeId: from } = joint;
    if (to === '')
      return from === '' ? undefined : { kind: 'removeReplica', node: from, ackQuorum, confVersion, surplus };
    if (from === '') return { kind: 'addReplica', node: to, learner: false, ackQuorum };
    return { kind: 'moveReplica', from, to, ackQuorum };
  }
  if (transferLeader) return { kind: 'transferLeader', node: transferLeader.nodeId };
  if (remove) return { kind: 'removeReplica', node: remove.nodeId, ackQuorum, confVersion };
  if (split) return splitAt(split.key, split.childGroup);
  if (setAckQuorum) return { kind: 'setAckQuorum', ackQuorum: setAckQuorum.ackQuorum, confVersion };
  return undefined;
}

const splitAt = (key: Uint8Array | null | undefined, child: number | null | undefined): GroupChange => ({
  kind: 'splitGroup',
  key: Uint8Array.from(key ?? []),
  child: child ?? 0,
});

/** Returns the node that must have a replica after the change, if any. */
export function targetNode(change: GroupChange): string | undefined {
  if (change.kind === 'moveReplica') return change.to;
  return change.kind === 'addReplica' || change.kind === 'catchUp' ? change.node : undefined;
}

/** Returns all nodes that the change mentions. */
export function namedNodes(change: GroupChange): readonly string[] {
  if ('node' in change) return [change.node];
  return change.kind === 'moveReplica' ? [change.from, change.to] : [];
}

/** Describes a change for the history of its group. Two requests with the same description are the same change. */
export function describeChange(change: Exclude<GroupChange, { kind: 'catchUp' | 'splitGroup' }>): string {
  if (change.kind === 'setAckQuorum') return `set the ack quorum to ${change.ackQuorum}`;
  if (change.kind === 'transferLeader') return `transfer the leadership to ${change.node}`;
  const ackQuorum = change.ackQuorum === 0 ? '' : `, with ack quorum ${change.ackQuorum}`;
  if (change.kind === 'moveReplica') return `move the replica on ${change.from} to ${change.to}${ackQuorum}`;
  if (change.kind === 'removeReplica') return `remove the replica on ${change.node}${ackQuorum}`;
  return `add a ${change.learner ? 'learner' : 'voter'} on ${change.node}${ackQuorum}`;
}
