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
    }
  | { readonly kind: 'moveReplica'; readonly from: string; readonly to: string; readonly ackQuorum: number }
  | { readonly kind: 'transferLeader'; readonly node: string }
  /** Waits until the replica on a node has caught up, and changes nothing. Only the placement driver requests it. */
  | { readonly kind: 'catchUp'; readonly node: string }
  /** `child` is the id that the placement driver assigned to the new group, or 0 if an id still has to be requested. */
  | { readonly kind: 'splitGroup'; readonly key: Uint8Array; readonly child: GroupId };

/** @throws RailkvError ACK_QUORUM_INVALID, INVALID_REQUEST */
export function changeAsked(request: pb.ChangeGroupRequest.$Properties): GroupChange {
  const ackQuorum = request.ackQuorum ?? 0;
  const { setAckQuorum, addReplica, removeReplica, moveReplica, transferLeader, splitGroup } = request;
  if (setAckQuorum) {
    const wanted = setAckQuorum.ackQuorum ?? 0;
    if (wanted === 0)
      throw new RailkvError(
        'ACK_QUORUM_INVALID',
        'an ack quorum of 0 would acknowledge sales that are on no disk: specify at least 1',
      );
    return { kind: 'setAckQuorum', ackQuorum: wanted };
  }
  if (addReplica) {
    const { nodeId, learner } = addReplica;
    return { kind: 'addReplica', node: nodeId ?? '', learner: learner ?? false, ackQuorum };
  }
  if (removeReplica) return { kind: 'removeReplica', node: removeReplica.nodeId ?? '', ackQuorum };
  if (moveReplica) {
    const { fromNodeId, toNodeId } = moveReplica;
    return { kind: 'moveReplica', from: fromNodeId ?? '', to: toNodeId ?? '', ackQuorum };
  }
  if (transferLeader) return { kind: 'transferLeader', node: transferLeader.nodeId ?? '' };
  if (splitGroup) return splitAt(splitGroup.key, splitGroup.childGroup);
  throw new RailkvError(
    'INVALID_REQUEST',
    'the request names no change to the Raft group, or one that this version of railkv does not support',
  );
}

/**
 * Converts a step of the placement driver.
 * @param confVersion the version on which the driver planned. It fences the steps that can weaken a group, each of which is the first
 *   configuration change of its plan.
 * @returns undefined if this version does not know the step, or if it names no node
 */
export function changeOrdered(
  step: pb.OperatorStep.$Properties,
  confVersion: number,
): GroupChange | undefined {
  const { addLearner, catchUp, joint, transferLeader, remove, split, setAckQuorum } = step;
  const ackQuorum = 0;
  if (addLearner) return { kind: 'addReplica', node: addLearner.nodeId ?? '', learner: true, ackQuorum };
  if (catchUp) return { kind: 'catchUp', node: catchUp.nodeId ?? '' };
  if (joint) {
    const to = joint.addNodeId ?? '';
    const from = joint.removeNodeId ?? '';
    if (to === '')
      return from === '' ? undefined : { kind: 'removeReplica', node: from, ackQuorum, confVersion };
    if (from === '') return { kind: 'addReplica', node: to, learner: false, ackQuorum };
    return { kind: 'moveReplica', from, to, ackQuorum };
  }
  if (transferLeader) return { kind: 'transferLeader', node: transferLeader.nodeId ?? '' };
  if (remove) return { kind: 'removeReplica', node: remove.nodeId ?? '', ackQuorum, confVersion };
  if (split) return splitAt(split.key, split.childGroup);
  if (setAckQuorum) return { kind: 'setAckQuorum', ackQuorum: setAckQuorum.ackQuorum ?? 0, confVersion };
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

/** Returns the node that must have no replica after the change, if any. */
function takenFrom(change: GroupChange): string | undefined {
  if (change.kind === 'moveReplica') return change.from;
  return change.kind === 'removeReplica' ? change.node : undefined;
}

/** Returns all nodes that the change mentions. */
export function namedNodes(change: GroupChange): readonly string[] {
  if ('node' in change) return [change.node];
  return change.kind === 'moveReplica' ? [change.from, change.to] : [];
}

/**
 * True if an administrator's change would undo a change that the placement driver ordered for the same group. Both are repeated
 * until they succeed, so neither would ever finish unless one is cancelled.
 */
export function contradicts(person: GroupChange, placement: GroupChange): boolean {
  if (person.kind === 'transferLeader' && placement.kind === 'transferLeader')
    return person.node !== placement.node;
  if (person.kind === 'setAckQuorum' && placement.kind === 'setAckQuorum')
    return person.ackQuorum !== placement.ackQuorum;
  return meet(takenFrom(person), targetNode(placement)) || meet(targetNode(person), takenFrom(placement));
}

const meet = (a: string | undefined, b: string | undefined): boolean => a !== undefined && a === b;
