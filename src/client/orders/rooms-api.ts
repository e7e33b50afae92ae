/** Types of the waiting room API. */
import type { PassStanding, Room } from '../../rules/orders/room-pass.js';
import type { RoomSettings } from '../../rules/orders/rooms.js';
import type { BuyerOption, CallOptions } from '../call-options.js';
import type { RunKey } from '../types/ticket-types.js';

export type { PassStanding, Room, RoomSettings };

/**
 * Waiting rooms, which admit buyers to a crowded sale in a fair order. A buyer joins a room, waits for the turn, and gives the pass to
 * `orders.place`. `list`, `get`, `join` and `waitForTurn` call an order service, and reject with SERVICES_AWAY if none is running.
 */
export interface RoomsApi extends RoomsOperatorApi {
  /**
   * Returns the settings of all rooms. They are read from a node, so the call needs no order service. Rooms whose end time has
   * passed may be included.
   * @param options.minRevision The `revision` of an earlier result. Nodes that have not reached this revision are skipped.
   */
  settings(options?: CallOptions & { readonly minRevision?: number }): Promise<RoomSettingsList>;

  /** Returns the public state of the rooms that have not ended. Every role may call it. */
  list(options?: ListRoomsOptions): Promise<readonly Room[]>;

  /**
   * Returns the public state of one room.
   * @throws RailkvError ROOM_NOT_FOUND, also if the room has ended.
   */
  get(id: string, options?: ListRoomsOptions): Promise<Room>;

  /**
   * Puts a buyer into the queue. Keep the pass: joining again never gives a better place, and may give a worse one.
   * @throws RailkvError ROOM_NOT_FOUND, or PERMISSION_DENIED for a seller that the room does not list.
   */
  join(id: string, options?: CallOptions & BuyerOption): Promise<JoinedRoom>;

  /**
   * Resolves when the holder of the pass is admitted, or when the room has ended. The call has no time limit, and keeps waiting
   * while the services are unavailable.
   * @throws RailkvError PASS_REQUIRED if the pass is malformed, or belongs to an earlier room with the same id.
   */
  waitForTurn(pass: string, options?: WaitForTurnOptions): Promise<void>;
}

/** The calls of `rooms` that create and change waiting rooms. */
export interface RoomsOperatorApi {
  /**
   * Creates a room. From then on, its runs are sold only to admitted buyers. The call is idempotent and audited, and needs the role
   * `operator` or `railway` and the sales mode `paid`.
   * @throws RailkvError ROOM_EXISTS or INVALID_REQUEST.
   */
  create(room: NewRoom, options?: CallOptions): Promise<CreatedRoom>;

  /**
   * Stops admitting buyers. Buyers can still join, and admitted buyers can still order. A paused room does
   * not run out.
   * @throws RailkvError ROOM_NOT_FOUND.
   */
  pause(id: string, options?: CallOptions): Promise<RoomSettings>;

  /**
   * Admits buyers again, for the time that remained when the room was paused.
   * @throws RailkvError ROOM_NOT_FOUND.
   */
  resume(id: string, options?: CallOptions): Promise<RoomSettings>;

  /**
   * Gives a room a later end, and keeps its queue and passes. During a pause it sets `plannedEndsMs`. The call is idempotent.
   * @param endsMs The new end, in milliseconds since the epoch.
   * @throws RailkvError ROOM_NOT_FOUND or INVALID_REQUEST.
   */
  extend(id: string, endsMs: number, options?: CallOptions): Promise<RoomSettings>;

  /**
   * Gives a room a later opening, moves its end equally, and keeps its passes. The call is idempotent.
   * @param opensMs The new opening, in milliseconds since the epoch.
   * @throws RailkvError ROOM_NOT_FOUND, or INVALID_REQUEST from 15 s before the lottery.
   */
  postpone(id: string, opensMs: number, options?: CallOptions): Promise<RoomSettings>;

  /**
   * Adds runs of other service dates to a room, such as one that leaves at 00:30 on the room's date. They stay in it until it ends, even
   * if their own service date has a room. A run need not be published yet. The call is idempotent, and waits up to 3 s until every
   * node knows of the change.
   * @throws RailkvError ROOM_NOT_FOUND or INVALID_REQUEST.
   */
  cover(id: string, runs: readonly RunKey[], options?: CallOptions): Promise<RoomSettings>;

  /** Deletes a room, so that its runs are sold without a pass. Returns undefined if there was no such room. */
  end(id: string, options?: CallOptions): Promise<RoomSettings | undefined>;
}

/** The parameters of `rooms.create`. Times are milliseconds since the epoch. */
export interface NewRoom {
  /** 1 to 32 letters, digits, dashes and underscores. */
  readonly id: string;
  /**
   * Replaces the room that has this id in one step, so that its trains are never sold without a pass. Its queue is deleted, and its
   * passes become invalid.
   */
  readonly replace?: boolean;
  /** The room covers the runs with this service date (`YYYY-MM-DD`), and the others that leave on it. */
  readonly date: string;
  /** Restricts the room to the runs of one line. */
  readonly line?: string;
  /** When admission begins. The buyers who joined before this time get their places in the queue by a random draw. */
  readonly opensMs: number;
  /** From this time on, the runs are sold without a pass. */
  readonly endsMs: number;
  /** The most buyers that are admitted per second. Defaults to 400. */
  readonly rateMax?: number;
  /** The sellers that may join the room and place orders on behalf of buyers (with the `buyer` option). By default no seller may. */
  readonly sellers?: readonly string[];
}

/** The result of `rooms.create`. */
export interface CreatedRoom extends RoomSettings {
  /**
   * The nodes that did not confirm that they know of the room. Such a node could sell the room's runs without a pass until it
   * learns of the room from the placement driver (group 0).
   */
  readonly unconfirmed: readonly string[];
}

/** The result of `rooms.settings`. */
export interface RoomSettingsList {
  /** The revision of the placement driver's state (group 0) that the list reflects. */
  readonly revision: number;
  /** The rooms, oldest first. */
  readonly rooms: readonly RoomSettings[];
  /** The epoch of the latest recovery from a lost quorum, which may have lost passes. Absent if there was none. */
  readonly recoveryEpoch?: number;
}

/** Options of `rooms.list` and `rooms.get`. */
export interface ListRoomsOptions extends CallOptions {
  /** Makes the service read the state from the cluster first. By default the state is up to a second old, and costs no read. */
  readonly fresh?: boolean;
  /** Set by an overloaded web gateway, so that the rooms slow down. The service ignores it unless the caller has the role `shop` or `operator`. */
  readonly overloaded?: boolean;
}

/** The result of `rooms.join`. */
export interface JoinedRoom {
  /** The pass for `orders.place`: at most 110 letters, digits, dots, dashes and underscores. It is valid only for its buyer. */
  readonly pass: string;
  /** The state of the room. `passStanding(room, pass, Date.now())` gives the buyer's place. */
  readonly room: Room;
}

/** Options of `rooms.waitForTurn`. */
export interface WaitForTurnOptions {
  /** Cancels the wait. */
  readonly signal?: AbortSignal;
  /** Called each time the room was read. */
  readonly onProgress?: (standing: PassStanding, room: Room) => void;
}
