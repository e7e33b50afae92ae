/**
 * The types of the client that `connect` returns. Each call is declared and documented in the class that implements it. An API's type picks
 * the public members of that class, so that an application can write a mock without the private ones.
 */

import type { ClusterCalls } from './admin/cluster.js';
import type { Operations } from './admin/operations.js';
import type { Itineraries } from './itineraries/itineraries.js';
import type { Kv } from './kv/kv.js';
import type { Ledger } from './ledger/ledger.js';
import type { Messages } from './orders/messages.js';
import type { Orders } from './orders/orders.js';
import type { Payments } from './orders/payments.js';
import type { Rooms } from './orders/rooms.js';
import type { Staff } from './staff/staff.js';
import type { TicketSales } from './tickets/ticket-sales.js';
import type { Tickets } from './tickets/tickets.js';

/**
 * A connection to a railkv cluster. It routes, batches and retries calls, and is meant to be shared by the whole application.
 *
 * A failed call rejects with a `RailkvError`, whose `reason` docs/errors.md explains. Each call lists its own reasons. Any call can also
 * fail with these *common reasons*:
 * - UNREACHABLE, NO_LEADER, ACK_QUORUM_AWAY, SERVER_BUSY, RATE_LIMITED or SHUTTING_DOWN: this attempt had no effect. Try again later.
 * - NOT_LEADER, NOT_PLACEMENT, EPOCH_STALE, GROUP_NOT_FOUND, READ_TOO_OLD, REPLICA_DAMAGED, CLOCK_SUSPECT or RECOVERY_PENDING: the same, if
 *   the SDK found no replica that could serve the call before its deadline.
 * - DEADLINE_EXCEEDED: the call did not finish in time.
 * - UNKNOWN or INTERNAL: a write may or may not have run. Repeat it with the same request id, or pass `metadata.reference` (or
 *   `metadata.key` and `metadata.requestId`) to `settle`.
 * - INVALID_REQUEST, MESSAGE_TOO_LARGE, UNAUTHENTICATED, TOKEN_EXPIRED, TLS_REQUIRED, PERMISSION_DENIED or WRONG_CLUSTER: change the request,
 *   the credentials or the seeds. An unknown option, a value of a wrong type or a surplus argument is an INVALID_REQUEST. An object that
 *   railkv has returned, such as an offer or a quote, may keep its further fields.
 * - VERSION_TOO_OLD or NOT_IMPLEMENTED: the call needs a newer cluster. Finish the upgrade.
 *
 * A call that takes a `requestId` can also fail with REQUEST_ID_REUSED, REQUEST_EXPIRED, NOT_AFTER_TOO_FAR or ABANDONED.
 *
 * A call of `tickets`, `itineraries`, `orders`, `rooms`, `ledger`, `messages`, `payments` or `staff` that names a run or an order can also fail with
 * LINE_NOT_FOUND, RUN_NOT_FOUND or ORDER_NOT_FOUND, and with RUN_RETIRED once the run is archived.
 *
 * A call of `itineraries`, `orders`, `rooms`, `messages` or `payments` can also fail with SERVICES_AWAY.
 *
 * The only other rejection is the reason of an AbortSignal, which is thrown unchanged.
 */
export interface RailkvClient {
  /** Searches and publishes trains, and sells tickets without a payment. */
  readonly tickets: TicketsApi;
  /** Finds journeys with changes, with the seats and fares of every leg. */
  readonly itineraries: ItinerariesApi;
  /** Sells tickets at a price, through the order service. */
  readonly orders: OrdersApi;
  /** Manages and joins waiting rooms, which admit buyers to a crowded sale in a fair order. */
  readonly rooms: RoomsApi;
  /** Consumes the pending tasks of orders (the outbox), for a notification service of your own. */
  readonly ledger: LedgerApi;
  /** Lists and resends notifications, through the notification service. */
  readonly messages: MessagesApi;
  /** Retries refunds and reconciles payments, through the payment service. It is meant for operators. */
  readonly payments: PaymentsApi;
  /** Passenger lists and reports, for a railway's staff. */
  readonly staff: StaffApi;
  /** Reads and writes plain keys, which are independent of trains and orders. */
  readonly kv: KvApi;
  /** Inspects nodes, routes and replicas, and changes individual Raft groups. */
  readonly cluster: ClusterApi;
  /** Manages nodes, replica placement and cluster settings. */
  readonly operations: OperationsApi;
  /**
   * Releases the client's locks and leaves their queues, which takes at most two seconds, and then closes all streams and
   * connections. Calls in progress reject with SHUTTING_DOWN, or with UNKNOWN if they may have taken effect.
   */
  close(): Promise<void>;
}

/**
 * Searches trains, and sells tickets without a payment. A run is one train on one date of origin. It also has the calls of
 * {@link TicketsOperatorApi}.
 * @interface
 */
export type TicketsApi = Pick<Tickets, keyof Tickets>;

/**
 * The calls of `tickets` that publish, change and archive runs.
 * @interface
 */
export type TicketsOperatorApi = Pick<Tickets, Exclude<keyof Tickets, keyof TicketSales>>;

/**
 * Inspects nodes, routes and replicas, and changes individual Raft groups. A `node` parameter is a node id or a client address
 * (`host:port`).
 * @interface
 */
export type ClusterApi = Pick<ClusterCalls, keyof ClusterCalls>;

/**
 * A replicated, ordered key-value store. A key has at most 256 bytes of UTF-8, and a value at most 64 KiB.
 * @interface
 */
export type KvApi = Pick<Kv, keyof Kv>;

/**
 * Manages nodes, replica placement, maintenance mode and settings. Calls are routed to the leader of the placement driver (group
 * 0).
 *
 * Results are protobuf messages, whose fields are documented in proto/railkv/v1/placement.proto. In a nested message, an absent
 * field means 0, false or empty.
 * @interface
 */
export type OperationsApi = Pick<Operations, keyof Operations>;

/**
 * Finds journeys with up to two changes.
 * @interface
 */
export type ItinerariesApi = Pick<Itineraries, keyof Itineraries>;

/**
 * Consumes the outbox, and records the results of its tasks. The outbox is the list of pending tasks that each
 * order stores in its own row: payments to close, refunds to issue and notifications to send.
 * @interface
 */
export type LedgerApi = Pick<Ledger, keyof Ledger>;

/**
 * Lists and resends notifications, through the notification service.
 * @interface
 */
export type MessagesApi = Pick<Messages, keyof Messages>;

/**
 * Sells tickets at a price: fares, orders, payments and refunds. Amounts are integers in the currency's smallest unit, and
 * `formatAmount` formats them for display. Calls discover the services automatically, and reject with SERVICES_AWAY if none is
 * running.
 * @interface
 */
export type OrdersApi = Pick<Orders, keyof Orders>;

/**
 * Operator calls of the payment service.
 * @interface
 */
export type PaymentsApi = Pick<Payments, keyof Payments>;

/**
 * Waiting rooms, which admit buyers to a crowded sale in a fair order. A buyer joins a room, waits for the turn, and gives the pass to
 * `orders.place`. `list`, `get`, `join` and `waitForTurn` call an order service, and reject with SERVICES_AWAY if none is running.
 * It also has the calls of {@link RoomsOperatorApi}.
 * @interface
 */
export type RoomsApi = Pick<Rooms, keyof Rooms>;

/**
 * The calls of `rooms` that create and change waiting rooms.
 * @interface
 */
export type RoomsOperatorApi = Pick<
  Rooms,
  'create' | 'pause' | 'resume' | 'extend' | 'postpone' | 'cover' | 'end'
>;

/**
 * Passenger lists, ticket checks and reports. The calls need the role staff, operator or service, and are audited. An agency may call
 * `orders`, `findTickets` and the reports too, and they then cover only the orders that it has sold.
 * @interface
 */
export type StaffApi = Pick<Staff, keyof Staff>;
