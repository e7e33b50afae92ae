/**
 * The ledger API, with which the order, payment and notification services change orders. It needs the role `service`.
 *
 * The commands that record a payment, a refund result or a notification are idempotent and never expire, because the order records
 * whether each was applied. Amounts are integers in the currency's smallest unit, and times are milliseconds since the epoch.
 */

import type { RailkvError } from '../../proto/errors.js';
import type { BuyerOption, CallOptions, CommandOptions, HoldOptions } from '../call-options.js';
import type { LinkOptions, LinkResult, ReviewResult, TransferRequest } from '../types/link-types.js';
import type { RefundTerms } from '../types/money-types.js';
import type { HoldRequest, Order } from '../types/ticket-types.js';

type OrderOptions = CommandOptions & BuyerOption;

/**
 * Consumes the outbox, and records the results of its tasks. The outbox is the list of pending tasks that each
 * order stores in its own row: payments to close, refunds to issue and notifications to send.
 */
export interface LedgerApi {
  /**
   * Holds seats at a price until the order is paid or `holdMs` has passed.
   * @throws RailkvError with the same reasons as `tickets.buy`, or WAITLIST_FULL, WAITLIST_CLOSED, or NOT_A_HOLD for the order that it replaces.
   * @internal
   */
  hold(request: HoldRequest & Price & LinkOptions & OrderOptions & HoldOptions): Promise<Order>;

  /**
   * Attaches a payment that was created at the provider to the order. Call it before showing the payment link to the buyer. An order
   * keeps its first payment permanently, so check `money.payment` of the result to see which one it has.
   * @throws RailkvError ORDER_NOT_FOUND, HOLD_EXPIRED, ALREADY_CANCELLED, LINKED_ORDER or SALE_CLOSED.
   * @internal
   */
  openPayment(reference: string, payment: string, options?: OrderOptions): Promise<Order>;

  /**
   * Records a received payment. The held tickets become sold. If the payment cannot buy them, a refund record is created instead.
   * @internal
   */
  paid(reference: string, money: ReceivedPayment, options?: OrderOptions): Promise<Order>;

  /**
   * Records that the provider closed the payment without receiving money. A secondary order accepts any payment id.
   * @internal
   */
  unpaid(reference: string, payment: string, options?: OrderOptions): Promise<Order>;

  /**
   * Cancels sold tickets and records that the amount `refund.owed` must be refunded for them.
   * @throws RailkvError NOT_SOLD, ALREADY_REFUNDED or ALREADY_CHECKED.
   * @internal
   */
  refund(reference: string, refund: RefundRequest, options?: OrderOptions): Promise<Order>;

  /**
   * Ends sold tickets, or a paid order on the waitlist, and forwards money to the order that replaces them. Repeating it succeeds.
   * @throws RailkvError ORDER_NOT_FOUND or TRANSFER_REFUSED.
   * @internal
   */
  transfer(reference: string, transfer: TransferRequest, options?: OrderOptions): Promise<Order>;

  /**
   * Records that the order's outcome has reached a linked order, so that the link is no longer pending.
   * @internal
   */
  linked(reference: string, result: LinkResult, options?: OrderOptions): Promise<Order>;

  /**
   * Records a result of the review of an itinerary in one of its legs. Repeating it succeeds.
   * @internal
   */
  review(reference: string, result: ReviewResult, options?: OrderOptions): Promise<Order>;

  /**
   * Records whether the provider paid out a refund. A failed refund waits for an operator (see `payments.retryRefunds`).
   * @internal
   */
  recordRefund(reference: string, result: RefundResult, options?: OrderOptions): Promise<Order>;

  /** Records that the buyer was notified of the order's changes up to a revision, or that delivery was given up. */
  recordNotification(reference: string, result: NotificationResult, options?: OrderOptions): Promise<Order>;

  /**
   * Subscribes to the outbox and calls `handler` for each task until the subscription is stopped.
   *
   * Delivery is at-least-once. A task is delivered again until a command such as `recordNotification` completes it: for example after
   * `handler` threw or took longer than a minute, and to another consumer after this process exits. One subscription never runs
   * `handler` twice concurrently for the same task.
   * @throws RailkvError INVALID_REQUEST or SHUTTING_DOWN.
   */
  subscribe(options: SubscribeOptions, handler: (task: OutboxTask) => Promise<void>): Subscription;

  /** Lists the outbox tasks of all nodes: those that are pending, and those that were given up. */
  listOutbox(options?: ListOutboxOptions): Promise<OutboxList>;

  /**
   * Appends records of calls that a service has served to the audit log of one node. After a failure they may have been appended,
   * and the next call goes to another node.
   * @internal
   */
  recordAudit(records: readonly AuditRecord[], options?: CallOptions): Promise<void>;
}

/**
 * One call that a service has served. The fields are those of the audit log in docs/reference/security.md.
 * @internal
 */
export interface AuditRecord {
  /** When the call ended, in milliseconds since the epoch. */
  readonly timeMs: number;
  /** The name in the caller's certificate or token. */
  readonly caller: string;
  /** The caller's role. */
  readonly role: string;
  /** The caller's address and port. */
  readonly from: string;
  /** The method, such as `Orders/Get`. */
  readonly act: string;
  /** The buyer whom the call named. */
  readonly buyer?: string;
  /** The seller for which a gateway made the call. */
  readonly seller?: string;
  /** The order, the changed fields or the request. */
  readonly on: string;
  /** `DONE`, or the reason of the failure. */
  readonly result: string;
  /** How many rejections of this caller were omitted before this one. */
  readonly leftOut?: number;
}

/**
 * The price of an order.
 * @internal
 */
export interface Price {
  /** The fare of each passenger, in the order of `passengers`. */
  readonly fares: readonly number[];
  /** The ISO 4217 currency code, such as `CNY`. */
  readonly currency: string;
  /** The refund terms to store with the order. */
  readonly refundTerms?: RefundTerms;
}

/**
 * A payment that the provider reports as received.
 * @internal
 */
export interface ReceivedPayment {
  /** The provider's id of the payment. */
  readonly payment: string;
  /** The amount received, in the currency's smallest unit. */
  readonly amount: number;
  /** The ISO 4217 code of the currency that was received. */
  readonly currency: string;
}

/**
 * The tickets to cancel, and the amount to refund for them.
 * @internal
 */
export interface RefundRequest {
  /** The amount to refund, in the currency's smallest unit. It may be 0. */
  readonly owed: number;
  /** The ids of the passengers whose tickets are cancelled. Defaults to all passengers. An empty list is rejected. */
  readonly passengers?: readonly string[];
  /** Also refunds tickets that staff have checked, which are otherwise rejected with ALREADY_CHECKED. */
  readonly evenIfChecked?: boolean;
  /** The `waiver` of the refund record. */
  readonly waiver?: string;
  /** Why staff waive the fee. The node writes it to its audit log. */
  readonly reason?: string;
}

/**
 * The result of a refund at the provider.
 * @internal
 */
export interface RefundResult {
  /** The `number` of the refund record in the order's `money.debts`. */
  readonly debt: number;
  /** The provider's id of the refund. */
  readonly refund?: string;
  /** Why the refund failed. Omit it if the refund succeeded. */
  readonly failure?: string;
  /** Closes a failed refund instead of recording a result: how it was settled, in at most 200 characters. */
  readonly note?: string;
}

/** The result of notifying a buyer. */
export interface NotificationResult {
  /** The newest revision of the order that this result covers. */
  readonly revision: number;
  /** Why delivery was given up. Omit it if the notification was delivered. */
  readonly failure?: string;
}

/** The kind of an outbox task: `money` is an overdue payment to close, a refund to issue or a link to settle, and `messages` is a buyer to notify. */
export type OutboxKind = 'money' | 'messages';

/** Options of `ledger.subscribe`. */
export interface SubscribeOptions {
  /** The kinds of tasks to receive. With an empty list, the subscription only advertises `address`. */
  readonly kinds: readonly OutboxKind[];
  /** The maximum number of concurrent handler calls. It must be at least 1. */
  readonly concurrency: number;
  /** The `host:port` at which this process serves buyers. Nodes advertise it to clients that look for the services. */
  readonly address?: string;
  /**
   * Called when the stream to a node fails. The SDK keeps reconnecting, and reports consecutive failures with the same reason only
   * once.
   */
  readonly onError?: (node: string, error: RailkvError) => void;
}

/** A running subscription to the outbox. */
export interface Subscription {
  /** Stops receiving tasks. Resolves once the handler calls in progress have finished. */
  stop(): Promise<void>;
}

/** An order with pending work of one kind. */
export interface OutboxTask {
  /** The kind of work that is pending. */
  readonly kind: OutboxKind;
  /** The buyer who owns the order. Pass it as the `buyer` option of commands on this order. */
  readonly buyer: string;
  /** The order as it was when the task was dispatched. */
  readonly order: Order;
  /** The time of the oldest order change that is still pending, in milliseconds since the epoch. */
  readonly sinceMs: number;
  /** True if this may be a redelivery: an earlier consumer disconnected or timed out, and may already have done the work. */
  readonly again?: boolean;
}

/** Options of `ledger.listOutbox`. */
export interface ListOutboxOptions extends CallOptions {
  /** The kinds of tasks to list. Defaults to both. An empty list selects nothing. */
  readonly kinds?: readonly OutboxKind[];
  /** Lists only dead letters: tasks that were given up and need an operator. */
  readonly givenUp?: boolean;
  /** The maximum number of tasks to return, up to 1,000. Defaults to 100. */
  readonly limit?: number;
  /** Omits the tasks whose `sinceMs` is earlier. To get the next page, pass the `sinceMs` of the last task. */
  readonly fromMs?: number;
}

/** The result of `ledger.listOutbox`. */
export interface OutboxList {
  /** The tasks, oldest first. */
  readonly orders: readonly OutboxTask[];
  /** The total number of pending tasks of the requested kinds. */
  readonly waiting: number;
  /** The total number of tasks that were given up. */
  readonly givenUp: number;
  /** Since when the oldest task has been pending, in milliseconds since the epoch. Absent if no task is pending. */
  readonly oldestMs?: number;
  /** The nodes that did not respond. Tasks of the groups that they lead are missing from the result. Absent if all responded. */
  readonly unanswered?: readonly string[];
}
