/** The result that group 0's state machine returns for each kind of command. */
import type { pb } from '../proto/index.js';
import type { GroupId } from '../raft/ids.js';
import type { RoomSettings } from '../rules/orders/rooms.js';
import type { PlacedNode } from './descriptor.js';
import type { WantedState } from './intent.js';
import type { PlacedOperator } from './operator.js';
import type { PlacementRefusal } from './placement-check.js';
import type { PlacementSettings } from './placement-settings.js';

export type PlacementAnswer =
  | { readonly kind: 'bootstrapped'; readonly clusterId: string; readonly revision: number }
  | { readonly kind: 'registered'; readonly response: pb.RegisterLinesResponse.$Properties }
  | { readonly kind: 'reported'; readonly revision: number }
  | { readonly kind: 'joined'; readonly node: PlacedNode; readonly revision: number }
  /** `operator` is the node's drain or decommission, if one is running or was ended by this command. */
  | {
      readonly kind: 'node';
      readonly node: PlacedNode;
      readonly revision: number;
      readonly changed: boolean;
      readonly operator: PlacedOperator | undefined;
    }
  | { readonly kind: 'marked'; readonly revision: number }
  | { readonly kind: 'noted'; readonly revision: number }
  /**
   * `room` is the waiting room that the command addressed. It is undefined if the command tried to end a room that does not
   * exist.
   */
  | { readonly kind: 'room'; readonly room: RoomSettings | undefined; readonly revision: number }
  | { readonly kind: 'raised'; readonly level: number }
  | { readonly kind: 'settings'; readonly settings: PlacementSettings }
  /** There is one result for each proposed operator (scheduled change), in the order in which the command lists them. */
  | { readonly kind: 'started'; readonly results: readonly (PlacedOperator | PlacementRefusal)[] }
  | { readonly kind: 'updated' }
  /** There is one result for each operator, in the order of the command. */
  | { readonly kind: 'ended'; readonly results: readonly (EndedOperator | PlacementRefusal)[] }
  | ReplicationPlan
  | PlacementRefusal;

/** The effect of a SetReplication command. */
export interface ReplicationPlan {
  readonly kind: 'replication';
  readonly replicas: number;
  readonly ackQuorum: number;
  readonly changed: boolean;
  /** The groups whose wanted state changes, with their new one. */
  readonly groups: ReadonlyMap<GroupId, WantedState>;
}

/** The result of ending an operator. `changed` is false if it had already ended. */
export interface EndedOperator {
  readonly kind: 'operator';
  readonly operator: PlacedOperator;
  readonly changed: boolean;
}
