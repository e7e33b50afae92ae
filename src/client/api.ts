/** The types of the client that `connect` returns. This file holds only types and documentation. */

import type { pb } from '../proto/index.js';
import type { GroupChange, GroupChangeProgress } from './admin/change-group-types.js';
import type { OperationsApi } from './admin/operations-api.js';
import type {
  CompactProgress,
  NodeStatus,
  NodeTraffic,
  ScrubProgress,
  ServiceStatus,
} from './admin/status-types.js';
import type {
  BuyerOption,
  CallOptions,
  CommandOptions,
  NoPriceOption,
  ReadCallOptions,
} from './call-options.js';
import type { ChangeBatch, LineFeedOptions, RunChange } from './feed/feed-types.js';
import type { ItinerariesApi } from './itineraries/itineraries-api.js';
import type { KvApi } from './kv/kv-api.js';
import type { LedgerApi } from './ledger/ledger-api.js';
import type { MessagesApi } from './orders/messages-api.js';
import type { OrdersApi } from './orders/orders-api.js';
import type { PaymentsApi } from './orders/payments-api.js';
import type { RoomsApi } from './orders/rooms-api.js';
import type { Cluster, ClusterNode, NodeProbe, Route, RoutesQuery } from './routing/cluster-types.js';
import type { StaffApi } from './staff/staff-api.js';
import type { Amendment, Backdating, Cancellation, SuspensionRequest } from './types/amendment-requests.js';
import type { Amended, AmendmentPreview, SaleTimes } from './types/amendment-types.js';
import type {
  FareRecordChange,
  Line,
  LineRegistration,
  Registration,
  SampleJourney,
  Station,
  StationLines,
} from './types/catalogue-types.js';
import type { DelayReport } from './types/delay-types.js';
import type { ReplicaChunk } from './types/export-types.js';
import type { GatewayReport } from './types/gateway-types.js';
import type { RecoveryRequest } from './types/recovery-types.js';
import type { Replayable } from './types/replay-types.js';
import type { BlockRequest, SeatMap } from './types/seat-types.js';
import type {
  BuyRequest,
  ExternalOption,
  HoldRequest,
  LostOrder,
  NewRunPlan,
  Order,
  RunDetail,
  RunKey,
  RunSummary,
  SearchRequest,
  SearchResult,
  Settlement,
  Trip,
} from './types/ticket-types.js';

export type { KvApi };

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
 *   the credentials or the seeds.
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

/** Searches trains, and sells tickets without a payment. A run is one train on one date of origin. */
export interface TicketsApi extends TicketsOperatorApi {
  /**
   * Finds the trains between two stations on a date, on every line that serves both stations. A stale search that finds trains
   * may miss a line that another client has registered within the last 5 s.
   * @throws RailkvError STATION_NOT_FOUND, or the first line's error if no line responded.
   */
  search(request: SearchRequest): Promise<SearchResult>;

  /**
   * Buys seats without a hold, and returns the order in the state `sold`.
   * @throws RailkvError SOLD_OUT, SEAT_TAKEN, SEAT_NOT_FOUND, NOT_YET_ON_SALE, SALE_CLOSED, DEPARTED, RUN_NOT_FOUND, RUN_CANCELLED, RUN_CHANGING,
   *   CLASS_NOT_FOUND, STATION_NOT_FOUND, STATION_MISMATCH, FROM_NOT_BEFORE_TO or PASSENGER_HOLDS_TRAIN,
   *   or PAYMENT_REQUIRED on a line with fares unless `noPrice` is set.
   *   With `external`, also PERMISSION_DENIED.
   */
  buy(request: BuyRequest & CommandOptions & BuyerOption & NoPriceOption & ExternalOption): Promise<Order>;

  /**
   * Reserves seats for `holdMs` milliseconds. Call `confirm` to buy them or `cancel` to release them. A repeated call returns the order as it
   * is now, so check its `state` before you take a payment.
   * @throws RailkvError with the same reasons as `buy`.
   */
  hold(request: HoldRequest & CommandOptions & BuyerOption & NoPriceOption & ExternalOption): Promise<Order>;

  /**
   * Turns a hold into sold tickets. A repeated call returns the order as it is now, which may have been refunded since. An error that is
   * due to the state of the order or its run has the order as `error.order`.
   * @param reference The order's reference.
   * @throws RailkvError ORDER_NOT_FOUND, RUN_NOT_FOUND, RUN_RETIRED, HOLD_EXPIRED, DEPARTED, NOT_A_HOLD if another request has sold the order,
   *   ALREADY_REFUNDED, ALREADY_CANCELLED (also if the railway has cancelled the train), PAYMENT_REQUIRED for an order with a price, and on a line
   *   with fares unless `noPrice` is set, or SALE_CLOSED while the train is suspended, or a restore or a recovery stops the sale. With `external`,
   *   also PERMISSION_DENIED.
   */
  confirm(
    reference: string,
    options?: CommandOptions & BuyerOption & NoPriceOption & ExternalOption,
  ): Promise<Order>;

  /**
   * Lets a hold end `holdMs` milliseconds from now, and never shortens it. A hold can be extended to 24 hours from its start, and until its
   * train departs. Only the roles `seller`, `operator` and `service` and trusted agencies may call it. A `requestId` is optional, and must be new for each extension.
   * @throws RailkvError HOLD_LIMIT beyond those limits or for an order with a price, ORDER_NOT_FOUND, RUN_NOT_FOUND, RUN_RETIRED, HOLD_EXPIRED,
   *   NOT_A_HOLD, ALREADY_CANCELLED, ALREADY_REFUNDED, DEPARTED, SALE_CLOSED, NOT_YET_ON_SALE or PERMISSION_DENIED.
   */
  extendHold(
    reference: string,
    options: CommandOptions & BuyerOption & { readonly holdMs: number },
  ): Promise<Order>;

  /**
   * Cancels a hold and releases its seats.
   * @throws RailkvError ORDER_NOT_FOUND, RUN_NOT_FOUND, RUN_RETIRED, NOT_A_HOLD, HOLD_EXPIRED, ALREADY_CANCELLED, ALREADY_REFUNDED or LINKED_ORDER.
   */
  cancel(reference: string, options?: CommandOptions & BuyerOption): Promise<Order>;

  /**
   * Cancels sold tickets and releases their seats. The result's `refunded` names the tickets that this request refunded, also in a replay.
   * @param options.passengers The ids of the passengers whose tickets are cancelled. Defaults to all. An empty list is rejected.
   * @throws RailkvError ORDER_NOT_FOUND, RUN_NOT_FOUND, RUN_RETIRED, NOT_SOLD, ALREADY_REFUNDED, ALREADY_CHECKED, DEPARTED or QUOTE_REQUIRED.
   */
  refund(
    reference: string,
    options?: CommandOptions & BuyerOption & { readonly passengers?: readonly string[] },
  ): Promise<Order>;

  /**
   * Finds out the outcome of a command that failed with UNKNOWN. The result is final: a command that has not run can no longer
   * run.
   * @param reference The error's `metadata.reference`. It is the run and the request id, as `line/train/date/id`, so for a purchase it
   *   is the order reference. An id of your own can be settled for 24 hours.
   * @throws RailkvError REQUEST_EXPIRED if the id was generated and has expired, and no order has it. Read the order in that case. A
   *   purchase can be settled for almost a day.
   */
  settle(reference: string, options?: CallOptions & BuyerOption): Promise<Settlement>;

  /**
   * Reads an order by its reference. By default the result includes every acknowledged change, and the call fails without a quorum.
   * @throws RailkvError ORDER_NOT_FOUND.
   */
  order(reference: string, options?: ReadCallOptions & BuyerOption): Promise<Order>;

  /**
   * Reads a run's stops, coaches and seat inventory.
   * @throws RailkvError RUN_NOT_FOUND or LINE_NOT_FOUND.
   */
  run(run: RunKey, options?: ReadCallOptions): Promise<RunDetail>;

  /**
   * Reads the coaches of a train, with the seats that are free for a journey. A purchase that names one of them can still fail with
   * SEAT_TAKEN, because the map reserves nothing.
   * @throws RailkvError RUN_NOT_FOUND or LINE_NOT_FOUND.
   */
  seats(trip: Trip, options?: ReadCallOptions): Promise<SeatMap>;

  /**
   * Iterates over the runs of a line, sorted by train and date. Pages are fetched on demand, and `timeoutMs` applies to each
   * page.
   * @param options.date Lists only the runs with this date of origin.
   * @param options.nearDate Lists only the runs that have this date of origin, or travel while it is this date in any time zone.
   * @param options.cancelled Lists only the cancelled runs.
   * @param options.lastDates Lists only this many last dates of each of the line's groups.
   * @param options.suspended Lists only the runs with `suspended` or `suspensionLifted`.
   * @throws RailkvError LINE_NOT_FOUND.
   */
  runs(
    line: string,
    options?: ReadCallOptions & {
      readonly date?: string;
      readonly suspended?: boolean;
      readonly cancelled?: boolean;
      readonly lastDates?: number;
      readonly nearDate?: string;
      /**
       * Sets `empty` in the runs that have no orders. It has their stops and seats only with `describe`.
       * @internal
       */
      readonly empty?: 'mark' | 'describe';
    },
  ): AsyncIterable<RunSummary>;

  /**
   * Follows the runs whose plan, sale, seats or orders change. Without a cursor, it begins with all runs. Read a run's state with `run`.
   * @throws RailkvError CURSOR_EXPIRED or LINE_NOT_FOUND.
   */
  changes(options?: LineFeedOptions): AsyncIterable<ChangeBatch<RunChange>>;

  /** Lists all lines, sorted by their id (`line`). */
  lines(options?: CallOptions): Promise<readonly Line[]>;

  /**
   * Looks up stations by code or name, and returns the lines that serve each.
   * @param options.wider Also accepts a city, pinyin, or a part of a name, as in `search`.
   * @param options.transfers Also returns `Station.transfers`.
   */
  stations(
    asked: readonly string[],
    options?: ReadCallOptions & { readonly wider?: boolean; readonly transfers?: boolean },
  ): Promise<readonly StationLines[]>;

  /**
   * Suggests stations while a user types: those with a name or code that begins with the text, or else those with a similar name. An
   * exact match comes first, then stations with more lines. `stationName` chooses the name to show.
   * @param options.limit The number of suggestions, from 1 to 50. Defaults to 10.
   */
  suggestStations(
    text: string,
    options?: CallOptions & { readonly limit?: number },
  ): Promise<readonly Station[]>;
}

/** The calls of `tickets` that publish, change and archive runs. */
export interface TicketsOperatorApi {
  /**
   * Enters an order that a restore or a recovery has lost, from the railway's own records, and returns it in the state `sold`. It works
   * while the sale is stopped, needs the role `operator`, and is written to the audit log. The order has no price, also on a line with fares.
   *
   * It is idempotent. If the cluster still has the order with the same journey, passengers and seats, the call returns it, and
   * confirms it first if it is a hold.
   * @throws RailkvError REQUEST_ID_REUSED if the id belongs to an order that differs or has ended, PERMISSION_DENIED, or the reasons of `buy`.
   */
  enterLost(lost: LostOrder & CallOptions & BuyerOption): Promise<Order>;

  /**
   * Takes free seats off general sale, or keeps them as a quota for passengers who board at one stop. `run` lists the blocks.
   * @throws RailkvError BLOCK_EXISTS, SEAT_TAKEN, SEAT_NOT_FOUND, SOLD_OUT, CLASS_NOT_FOUND, RUN_NOT_FOUND, RUN_CHANGING or RUN_CANCELLED.
   */
  block(request: BlockRequest, options?: CommandOptions): Promise<Replayable>;

  /**
   * Puts the seats of a block on general sale. Tickets that were sold from a quota stay valid.
   * @throws RailkvError BLOCK_NOT_FOUND or RUN_NOT_FOUND.
   */
  unblock(run: RunKey, name: string, options?: CommandOptions): Promise<Replayable>;

  /**
   * Returns example journeys, for a visitor who knows no station name. A journey is the first and last station of a train that
   * will run. Of the 64 lines with the most stations, the call takes the 8 with the most trains a day, lists the first 1,000 runs
   * of each, and returns the most frequent journeys. That is expensive, so cache the result.
   * @param options.limit The number of journeys, from 1 to 32. Defaults to 6.
   */
  sampleJourneys(options?: CallOptions & { readonly limit?: number }): Promise<readonly SampleJourney[]>;

  /**
   * Registers lines: ensures that each has a Raft group, and adds its stations to the station catalogue that searches use. The call
   * is idempotent, and meant for the railway's administrators.
   * @param options.linesPerGroup How many new lines share a group, from 1 to 64. Lines whose ids are adjacent in byte order share
   *   one. By default, a call with up to 64 lines gives each its own group, and a larger call makes about four groups for each
   *   node, so pass all lines of a railway in one call. A line whose id lies within the range of an existing group always joins that group.
   * @throws RailkvError INVALID_REQUEST.
   */
  registerLines(
    lines: readonly LineRegistration[],
    options?: CallOptions & { readonly linesPerGroup?: number | undefined },
  ): Promise<Registration>;

  /**
   * Changes the cluster's record of which lines have fares, which `lines` returns. The order service keeps the record up to date. The
   * call is idempotent, and needs the role `service` or `operator`.
   * @internal
   */
  recordFares(change: FareRecordChange, options?: CallOptions): Promise<void>;

  /**
   * Publishes a run (one train on one date) and opens its ticket sale. It is meant for the railway's administrators. The line must be registered.
   * The call registers each station that the line lacks, so that searches find the run.
   * @throws RailkvError RUN_EXISTS, LINE_NOT_FOUND, or INVALID_REQUEST, also for a plan that contradicts itself or could never sell a ticket.
   */
  publish(plan: NewRunPlan, options?: CommandOptions): Promise<Replayable>;

  /**
   * Opens or closes the ticket sale of a run. It is meant for the railway's administrators.
   * @throws RailkvError RUN_NOT_FOUND.
   */
  setSale(run: RunKey, open: boolean, options?: CommandOptions): Promise<Replayable>;

  /**
   * Replaces the times at which the sale of a run opens and closes. `{}` removes them. A sale that `setSale` closed stays closed.
   * @throws RailkvError RUN_NOT_FOUND.
   */
  setSaleTimes(run: RunKey, sale: SaleTimes, options?: CommandOptions): Promise<Replayable>;

  /**
   * Reports how late a run is. The report replaces the previous one, unless that one is newer. Offers and orders show the delay, and a
   * buyer is notified when it first reaches 15, 30, 60 or 120 minutes. The sale still ends at the timetabled departure.
   * @throws RailkvError RUN_NOT_FOUND or RUN_CANCELLED.
   */
  setDelays(run: RunKey, report: DelayReport, options?: CommandOptions): Promise<Replayable>;

  /**
   * Changes the stops or coaches of a published run. The new plan applies immediately. The run's orders are adjusted in the following
   * seconds: each order keeps or gets valid seats, or else is withdrawn (ended, with a refund of the whole fare). Its buyer is notified.
   * `run` shows the progress in `adjusting` and `effects`. Refunds cannot be undone, so call `previewAmend` first.
   * @throws RailkvError RUN_NOT_FOUND, PLAN_CHANGED, COACH_NOT_FOUND, INVALID_AMENDMENT, RUN_CHANGING or RUN_CANCELLED.
   */
  amend(amendment: Amendment, options?: CommandOptions): Promise<Amended>;

  /**
   * Cancels a run permanently. Its held and sold orders end with a refund of the whole fare, except those whose journeys have ended.
   * @throws RailkvError RUN_NOT_FOUND, PLAN_CHANGED, RUN_CANCELLED, or INVALID_AMENDMENT if `sinceMs` is required.
   */
  cancelRun(cancellation: Cancellation, options?: CommandOptions): Promise<Amended>;

  /**
   * Corrects an amendment or a cancellation that took effect earlier than recorded. Orders that it then affects are adjusted.
   * @throws RailkvError RUN_NOT_FOUND or INVALID_AMENDMENT.
   */
  backdate(backdating: Backdating, options?: CommandOptions): Promise<Amended>;

  /** Returns what `backdate` would do, and changes nothing. @throws RailkvError with the reasons of `backdate`. */
  previewBackdate(backdating: Backdating, options?: ReadCallOptions): Promise<AmendmentPreview>;

  /**
   * Starts the reversible first stage of a cancellation. The sale stops, and buyers are notified and may return their tickets without
   * a fee, but no order ends. `cancelRun` confirms it. The call changes nothing if the run is suspended, or after `resumeRun` with `lift`.
   * @throws RailkvError RUN_NOT_FOUND, RUN_CANCELLED, or INVALID_AMENDMENT if `sinceMs` is required.
   */
  suspendRun(request: SuspensionRequest, options?: CommandOptions): Promise<Replayable>;

  /**
   * Ends a suspension. The sale resumes, and buyers are notified.
   * @param options.lift Overrules the source of the suspension: `suspendRun` has no effect until this is called without `lift`.
   * @throws RailkvError RUN_NOT_FOUND or RUN_CANCELLED.
   */
  resumeRun(run: RunKey, options?: CommandOptions & { readonly lift?: boolean }): Promise<Replayable>;

  /**
   * Freezes a departed run permanently, so that it can be archived. It can still be read, but commands on it fail with RUN_RETIRED. The
   * call is idempotent, and needs the role `operator`.
   * @throws RailkvError RUN_IN_USE, RUN_NOT_FOUND or RUN_RETIRED.
   *   Like other writes, it can also fail with REQUEST_EXPIRED, NOT_AFTER_TOO_FAR or ABANDONED.
   */
  seal(run: RunKey, options?: CallOptions): Promise<void>;

  /**
   * Permanently deletes a run that `seal` has frozen, and its orders. Save the results of `run` and `staff.orders` first, as `railkv
   * archive` does. The call is idempotent, and needs the role `operator`.
   * @throws RailkvError RUN_IN_USE if the run is not sealed, or RUN_NOT_FOUND.
   *   Like other writes, it can also fail with REQUEST_EXPIRED, NOT_AFTER_TOO_FAR or ABANDONED.
   */
  retire(run: RunKey, options?: CallOptions): Promise<void>;

  /**
   * Returns what `amend` would do to the run's orders as they are now, and changes nothing. The read is linearizable by default.
   * @throws RailkvError with the reasons of `amend`.
   */
  previewAmend(amendment: Amendment, options?: ReadCallOptions): Promise<AmendmentPreview>;

  /**
   * Returns what `cancelRun` would do to the run's orders as they are now, and changes nothing.
   * @throws RailkvError with the reasons of `cancelRun`.
   */
  previewCancelRun(cancellation: Cancellation, options?: ReadCallOptions): Promise<AmendmentPreview>;
}

/**
 * Inspects nodes, routes and replicas, and changes individual Raft groups. A `node` parameter is a node id or a client address
 * (`host:port`).
 */
export interface ClusterApi {
  /** Returns the cluster's id, nodes and defaults, as recorded by the placement driver. */
  describe(options?: CallOptions): Promise<Cluster>;

  /**
   * Sends one request to every known node, and returns which of them this client can use. It takes at most two seconds and never
   * throws, so it suits an application's readiness check.
   */
  probe(): Promise<readonly NodeProbe[]>;

  /** Lists the nodes of the cluster, without those that were removed. */
  nodes(options?: CallOptions): Promise<readonly ClusterNode[]>;

  /**
   * Returns the routes of the given lines, keys or groups in key order, or all routes without a query. `timeoutMs` applies to
   * each page that is fetched. Any node may respond, so the routes can briefly lack a finished split or move.
   */
  routes(query?: RoutesQuery, options?: CallOptions): Promise<readonly Route[]>;

  /**
   * Returns the status that one node reports about itself. The call never fails over to another node.
   * @param options.groups Includes the status of each replica on the node.
   * @param options.pendingSplits With `groups`, reads the unapplied entries of each replica to find its pending splits.
   * @throws RailkvError UNREACHABLE if the node does not respond, or INVALID_REQUEST if the cluster has no such node.
   */
  nodeStatus(
    node: string,
    options?: CallOptions & { readonly groups?: boolean; readonly pendingSplits?: boolean },
  ): Promise<NodeStatus>;

  /**
   * Returns the services and the faults of one service process. The call never fails over to another process.
   * @param address One of `Cluster.services`.
   * @throws RailkvError UNREACHABLE if the process does not respond.
   */
  serviceStatus(address: string, options?: CallOptions): Promise<ServiceStatus>;

  /**
   * Makes one node read and verify every row that it stores, and streams the progress.
   * @param options.groups Verifies only these groups. An empty list selects nothing.
   */
  scrub(
    node: string,
    options?: CallOptions & { readonly groups?: readonly number[] },
  ): AsyncIterable<ScrubProgress>;

  /** Makes one node free the disk space of its deleted rows, and streams the progress. The node continues if the call ends. */
  compact(node: string, options?: CallOptions): AsyncIterable<CompactProgress>;

  /** Returns one node's request counts and latencies, and its busiest lines, trains and callers. */
  nodeTraffic(node: string, options?: CallOptions): Promise<NodeTraffic>;

  /**
   * Streams every row of one replica as of one log index, so that an audit can compare replicas.
   * @param options.minIndex The call fails if the replica has not applied this index.
   * @internal
   */
  scanReplica(
    node: string,
    group: number,
    options?: CallOptions & { readonly minIndex?: number },
  ): AsyncIterable<ReplicaChunk>;

  /**
   * Streams one replica as raw protobuf chunks. A cluster snapshot is made of these chunks.
   * @param options.confirmed Makes the export linearizable: it includes every write that was acknowledged before the call.
   * @param options.minIndex The least applied index of the export. Unlike `confirmed`, it does not wake an idle group.
   * @param options.urgent Keeps a busy node from slowing the export in favour of its requests.
   * @internal
   */
  exportReplica(
    node: string,
    group: number,
    options?: CallOptions & {
      readonly confirmed?: boolean;
      readonly minIndex?: number;
      readonly urgent?: boolean;
    },
  ): AsyncIterable<pb.SnapshotChunk>;

  /**
   * Returns the log positions of one node's replicas, and pins their logs. Backups use it. It is not retried.
   * @internal
   */
  mark(node: string, request: pb.MarkRequest.$Properties, options?: CallOptions): Promise<pb.MarkResponse>;

  /**
   * Returns raw log entries from one node. Backups use it. It is not retried.
   * @internal
   */
  readLog(
    node: string,
    request: pb.ReadLogRequest.$Properties,
    options?: CallOptions,
  ): Promise<pb.ReadLogResponse>;

  /**
   * Carries out one node's part of a recovery from lost quorum.
   * @returns The number of replicas that were changed, not counting those that were already in the planned state.
   * @throws RailkvError PLAN_STALE, INVALID_REQUEST, WRONG_CLUSTER or CHANGE_PENDING.
   * @internal
   */
  recover(node: string, request: RecoveryRequest, options?: CallOptions): Promise<number>;

  /**
   * Sends a gateway's report to every node, for `railkv status`. It is not retried, because a gateway repeats it every few seconds.
   * @returns The number of nodes that have stored it.
   * @internal
   */
  reportGateway(report: GatewayReport, options?: CallOptions): Promise<number>;

  /**
   * Returns the list of withdrawn holders of each node that responds, in the format of withdrawn.txt. It needs no quorum, and is not
   * retried. The text is empty if `knownDigests` has the list's digest.
   * @throws RailkvError if no node responds.
   * @internal
   */
  withdrawals(
    knownDigests?: readonly string[],
    options?: CallOptions,
  ): Promise<readonly { readonly digest: string; readonly text: string }[]>;

  /**
   * Ends the stop of sales that a recovery has set in one group. `payments.reconcile` and `payments.resumeSales` do this for all groups.
   * The call is idempotent, and is not retried.
   * @param node The group's leader.
   * @param loss The loss of a later recovery stays as it is. Unless `reconciled` is set, the loss is kept, and only the sale resumes.
   * @throws RailkvError NOT_LEADER, NO_LEADER, GROUP_NOT_FOUND or UNKNOWN.
   * @internal
   */
  endLoss(
    node: string,
    loss: { readonly group: number; readonly recoveryEpoch: number; readonly reconciled: boolean },
    options?: CallOptions,
  ): Promise<void>;

  /**
   * Changes a group's members, ack quorum or leader, or splits it, and waits until the change is in effect. The call is idempotent,
   * so another process can repeat it after a crash. The default timeout is ten minutes, because a new replica may be large.
   * @param options.wait If false, returns as soon as the request is recorded. It then survives the death of this process and of
   *   every leader. A split is not recorded, and continues only as long as the same replica leads.
   * @param options.dryRun Only reports what the change would do, or why it would be rejected.
   * @param options.onProgress Called whenever the status text of the change (`doing`) differs from that of the previous poll.
   * @param options.route The group's route, if known. It saves a lookup and may be out of date.
   * @throws RailkvError CHANGE_PENDING, NODE_AWAY, NODE_NOT_FOUND, NOT_A_MEMBER, ALREADY_MEMBER, LAST_COPY, ACK_QUORUM_INVALID,
   *   NODE_STATE_CONFLICT, SPLIT_KEY_INVALID, SPLIT_IMPOSSIBLE, GROUP_NOT_FOUND or INVALID_REQUEST. After DEADLINE_EXCEEDED the change is still in progress: repeat the call to keep waiting.
   *   CHANGE_SUPERSEDED means that the request was recorded and then cancelled, superseded or timed out.
   */
  changeGroup(
    group: number,
    change: GroupChange,
    options?: CallOptions & {
      readonly wait?: boolean;
      readonly dryRun?: boolean;
      readonly onProgress?: (progress: GroupChangeProgress) => void;
      readonly route?: Route;
    },
  ): Promise<GroupChangeProgress>;
}
