/**
 * The read-only view that each part of a node has of the other parts. A part that needs to modify another one declares the
 * methods that it calls in an interface of its own.
 */
import type { Env } from '../../env/env.js';
import type { RailkvError } from '../../proto/errors.js';
import type { GroupId } from '../../raft/ids.js';
import type { PlacementView } from '../../shard/placement-view.js';
import type { NodeConfig } from './node-config.js';
import type { NodeCondition } from './peers/node-condition.js';
import type { PeerLiveness } from './peers/peer-liveness.js';
import type { HostedReplica } from './replica/hosted-replica.js';

/** What the cluster's level lets this node write: see floor/floor.ts. */
export interface FloorView {
  readonly isReached: boolean;
  readonly isShutOut: boolean;
  readonly yieldsLeadership: boolean;
  entryFormat(group: GroupId): number;
  admits(group: GroupId): boolean;
  refusal(): RailkvError;
}

export interface NodeView {
  readonly config: NodeConfig;
  readonly env: Env;
  /** The replicas that are running on this node. */
  readonly host: {
    get(group: GroupId): HostedReplica | undefined;
    replicas(): Iterable<HostedReplica>;
  };
  /** The groups whose local replica has halted permanently, with the reason. */
  readonly damaged: ReadonlyMap<GroupId, string>;
  /** Reports which nodes are reachable, whether their replicas respond, and whose clocks agree with this node's. */
  readonly liveness: Omit<
    PeerLiveness,
    'expect' | 'forget' | 'heard' | 'markExited' | 'sweep' | 'newLongOutages' | 'notePlacementLeader'
  >;
  /** This node's copy of the state of group 0. It may be out of date. */
  readonly view: PlacementView;
  readonly floor: FloorView;
  readonly stopping: boolean;
  /** This node's own fitness to lead. */
  readonly condition: NodeCondition;
}
