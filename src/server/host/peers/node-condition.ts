/** A node's condition in the form in which leaders rank replicas. Every heartbeat carries it. */
import type { pb } from '../../../proto/index.js';
import {
  conditionFromWire,
  conditionToWire,
  type StatedCondition,
} from '../../../rules/cluster/node-condition.js';
import {
  type Capabilities,
  capabilitiesOf,
  HEALTHY,
  NODE_FAULTS,
} from '../../../rules/cluster/node-faults.js';

export interface NodeCondition {
  readonly lowOnDisk: boolean;
  readonly stopping: boolean;
  /** What the node's faults leave it able to do. */
  readonly can: Capabilities;
  /** Undefined for a node of release 0.6 or older. */
  readonly stated: StatedCondition | undefined;
}

export const FIT: NodeCondition = { lowOnDisk: false, stopping: false, can: HEALTHY, stated: undefined };

/** Older nodes read only the three flags. `impaired` stands for every fault but a lack of space, which `lowOnDisk` covers. */
export const heartbeatFields = ({
  lowOnDisk,
  stopping,
  can,
  stated,
}: NodeCondition): pb.NodeHeartbeat.$Properties => ({
  lowOnDisk,
  impaired: can.forwards !== 'well',
  stopping,
  condition: conditionToWire(stated),
});

/** An impaired node of release 0.6 or older does not name its fault, so it counts as having the mildest one. */
export function conditionIn(heartbeat: pb.NodeHeartbeat.$Properties): NodeCondition {
  const stated = conditionFromWire(heartbeat.condition);
  return {
    lowOnDisk: heartbeat.lowOnDisk ?? false,
    stopping: heartbeat.stopping ?? false,
    can: stated === undefined && heartbeat.impaired ? NODE_FAULTS['disk-slow'] : capabilitiesOf(stated),
    stated,
  };
}
