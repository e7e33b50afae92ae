/** A node's condition in the form in which leaders rank replicas. Every heartbeat carries it. */
import type { pb } from '../../../proto/index.js';
import {
  conditionFromWire,
  conditionToWire,
  type StatedCondition,
} from '../../../rules/cluster/node-condition.js';
import { type Capabilities, capabilitiesOf, HEALTHY } from '../../../rules/cluster/node-faults.js';

export interface NodeCondition {
  readonly lowOnDisk: boolean;
  readonly stopping: boolean;
  /** What the node's faults leave it able to do. */
  readonly can: Capabilities;
  /** Undefined until the node's first heartbeat. */
  readonly stated: StatedCondition | undefined;
}

export const FIT: NodeCondition = { lowOnDisk: false, stopping: false, can: HEALTHY, stated: undefined };

export const heartbeatFields = ({
  lowOnDisk,
  stopping,
  stated,
}: NodeCondition): pb.NodeHeartbeat.$Properties => ({
  lowOnDisk,
  stopping,
  condition: conditionToWire(stated),
});

export function conditionIn(heartbeat: pb.NodeHeartbeat): NodeCondition {
  const stated = conditionFromWire(heartbeat.condition);
  return {
    lowOnDisk: heartbeat.lowOnDisk,
    stopping: heartbeat.stopping,
    can: capabilitiesOf(stated),
    stated,
  };
}
