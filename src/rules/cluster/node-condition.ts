/** What a node states about its own ability to work. Its peers, the placement driver and `railkv status` all read this one statement. */
import type { pb } from '../../proto/index.js';
import type { NodeFaultReason } from './node-faults.js';

/** A fault that a node has found in itself. */
export interface NodeFault {
  /** The kind of fault. */
  readonly reason: NodeFaultReason;
  /** For how long the node has had it, in milliseconds. */
  readonly forMs: number;
}

/** A node's statement about its own ability to work. */
export interface StatedCondition {
  /** False if the node cannot store entries now, because its disk hangs or has no space at all. */
  readonly canAcknowledge: boolean;
  /** False if the node gives its leaderships to any voter that is in a better condition. */
  readonly shouldLead: boolean;
  /** The reasons, apart from a shutdown and from disk space that is merely low. */
  readonly faults: readonly NodeFault[];
  /** How long the disk takes for a small sync, in milliseconds. It is 0 below about 100 ms. */
  readonly syncMs: number;
  /** The peers with which the node cannot exchange messages in both directions. */
  readonly unreachable: readonly string[];
  /** The reachable peers whose clocks differ from the node's by more than `limits.clockOffset`. */
  readonly clockDiffers: readonly string[];
  /** The reachable peers whose clocks agree with the node's. */
  readonly clockAgrees: readonly string[];
}

/** What a fault means for a quorum is in node-faults.ts, so use this only to describe the fault or to measure it. */
export const hasFault = (condition: StatedCondition | undefined, fault: NodeFaultReason): boolean =>
  condition?.faults.some(({ reason }) => reason === fault) === true;

/** A node does not trust its clock if that differs from the clocks of more than half of the peers that it reaches. */
export const isOutvoted = (differing: number, reached: number): boolean => 2 * differing > reached;

/** @returns undefined if the message has no condition */
export function conditionFromWire(wire: pb.NodeCondition | null | undefined): StatedCondition | undefined {
  if (!wire) return undefined;
  return {
    canAcknowledge: wire.canAcknowledge,
    shouldLead: wire.shouldLead,
    faults: wire.faults.map(({ reason, forMs }) => ({
      reason: reason as NodeFaultReason,
      forMs,
    })),
    syncMs: wire.syncMs,
    unreachable: [...wire.unreachable],
    clockDiffers: [...wire.clockDiffers],
    clockAgrees: [...wire.clockAgrees],
  };
}

export const conditionToWire = (condition: StatedCondition | undefined): pb.NodeCondition | null =>
  condition === undefined
    ? null
    : {
        ...condition,
        faults: [...condition.faults],
        unreachable: [...condition.unreachable],
        clockDiffers: [...condition.clockDiffers],
        clockAgrees: [...condition.clockAgrees],
      };
