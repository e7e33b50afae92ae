/** A node's condition in the form in which leaders rank replicas. Every heartbeat carries it. */
import type { pb } from '../../../proto/index.js';
import {
  conditionFromWire,
  conditionToWire,
  hasFault,
  type StatedCondition,
} from '../../../proto/node-condition.js';

/** The facts that every release since 0.2 sends. */
interface Flags {
  readonly lowOnDisk: boolean;
  /** The node's disk hangs or is much slower than its peers', its clock is suspect, or it is the only slow node. */
  readonly impaired: boolean;
  readonly stopping: boolean;
}

export interface NodeCondition extends Flags {
  /** The node has no space for new data, but it still appends entries. */
  readonly diskFull: boolean;
  /** The node has stopped appending entries for lack of space, so it cannot acknowledge any. */
  readonly diskExhausted: boolean;
  /** The node's syncs do not return, so it can neither acknowledge nor vote. */
  readonly diskHung: boolean;
  /** Undefined for a node of an older version. */
  readonly stated: StatedCondition | undefined;
}

export const nodeConditionOf = (flags: Flags, stated: StatedCondition | undefined): NodeCondition => ({
  ...flags,
  diskFull: hasFault(stated, 'disk-full'),
  diskExhausted: hasFault(stated, 'disk-exhausted'),
  diskHung: hasFault(stated, 'disk-hung'),
  stated,
});

export const FIT = nodeConditionOf({ lowOnDisk: false, impaired: false, stopping: false }, undefined);

export const heartbeatFields = ({
  lowOnDisk,
  impaired,
  stopping,
  stated,
}: NodeCondition): pb.NodeHeartbeat.$Properties => ({
  lowOnDisk,
  impaired,
  stopping,
  condition: conditionToWire(stated),
});

export const conditionIn = ({
  lowOnDisk,
  impaired,
  stopping,
  condition,
}: pb.NodeHeartbeat.$Properties): NodeCondition =>
  nodeConditionOf(
    { lowOnDisk: lowOnDisk ?? false, impaired: impaired ?? false, stopping: stopping ?? false },
    conditionFromWire(condition),
  );
