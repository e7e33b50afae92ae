/**
 * The steps of a placement operator (a multi-step change to a Raft group, such as moving a replica), with their wire encoding and
 * descriptions.
 */
import type { pb } from './index.js';

export type OperatorStep =
  | { readonly kind: 'addLearner'; readonly node: string }
  /** Waits until the learner on `node` has caught up. */
  | { readonly kind: 'catchUp'; readonly node: string }
  /**
   * One joint configuration change: the learner on `add` becomes a voter, and the voter on `remove` leaves. Either may be ''. The
   * change also sets `ackQuorum`, if that is present.
   */
  | { readonly kind: 'joint'; readonly add: string; readonly remove: string; readonly ackQuorum?: number }
  | { readonly kind: 'transferLeader'; readonly node: string }
  /** Removes the learner on `node`. */
  | { readonly kind: 'remove'; readonly node: string }
  /** Splits the group at `key`. `child` is the id of the new group. If it is 0, the leader reserves an id when it starts the split. */
  | { readonly kind: 'split'; readonly key: Uint8Array; readonly child: number }
  | { readonly kind: 'setAckQuorum'; readonly ackQuorum: number };

/**
 * Describes a step for display. Do not reword these texts: group 0 stores them in its rows, so different wording would make
 * replicas diverge and needs a new PLACEMENT_FORMAT.
 */
export function describeStep(step: OperatorStep): string {
  switch (step.kind) {
    case 'addLearner':
      return `${step.node} gets a copy that does not vote yet`;
    case 'catchUp':
      return `the copy on ${step.node} catches up`;
    case 'joint':
      if (step.remove === '') return `the copy on ${step.add} becomes a voter`;
      if (step.add === '') return `${step.remove} leaves the group`;
      return `${step.add} becomes a voter and ${step.remove} leaves, in one change`;
    case 'transferLeader':
      return `${step.node} takes over as leader`;
    case 'remove':
      return `the copy on ${step.node}, which does not vote, goes`;
    case 'split':
      return 'the group is split, and a new one gets the upper half';
    case 'setAckQuorum':
      return `the ack quorum becomes ${step.ackQuorum}`;
  }
}

export function stepToWire(step: OperatorStep): pb.OperatorStep {
  switch (step.kind) {
    case 'addLearner':
      return { addLearner: { nodeId: step.node } };
    case 'catchUp':
      return { catchUp: { nodeId: step.node } };
    case 'joint':
      return { joint: { addNodeId: step.add, removeNodeId: step.remove, ackQuorum: step.ackQuorum ?? 0 } };
    case 'transferLeader':
      return { transferLeader: { nodeId: step.node } };
    case 'remove':
      return { remove: { nodeId: step.node } };
    case 'split':
      return { split: { key: step.key, childGroup: step.child } };
    case 'setAckQuorum':
      return { setAckQuorum: { ackQuorum: step.ackQuorum } };
  }
}

/** Returns undefined for a step from a newer version. The result shares no bytes with the message. */
export function stepFromWire(wire: pb.OperatorStep.$Properties): OperatorStep | undefined {
  if (wire.addLearner) return { kind: 'addLearner', node: wire.addLearner.nodeId ?? '' };
  if (wire.catchUp) return { kind: 'catchUp', node: wire.catchUp.nodeId ?? '' };
  if (wire.joint) {
    const { addNodeId, removeNodeId, ackQuorum } = wire.joint;
    return {
      kind: 'joint',
      add: addNodeId ?? '',
      remove: removeNodeId ?? '',
      ...(ackQuorum && { ackQuorum }),
    };
  }
  if (wire.transferLeader) return { kind: 'transferLeader', node: wire.transferLeader.nodeId ?? '' };
  if (wire.remove) return { kind: 'remove', node: wire.remove.nodeId ?? '' };
  if (wire.split)
    return {
      kind: 'split',
      key: Uint8Array.from(wire.split.key ?? []),
      child: wire.split.childGroup ?? 0,
    };
  if (wire.setAckQuorum) return { kind: 'setAckQuorum', ackQuorum: wire.setAckQuorum.ackQuorum ?? 0 };
  return undefined;
}
