/** Types of the messages API, which shows the delivery state of the notifications that buyers get about their orders. */
import type { BuyerOption, CallOptions } from '../call-options.js';

/** A notification about one change of an order. */
export interface OrderMessage {
  /**
   * A unique id of the form `REFERENCE#REVISION/BUYER/TIME`. It is the same on every delivery, so receivers can deduplicate by
   * it.
   */
  readonly id: string;
  /** The reference of the order. */
  readonly reference: string;
  /** The buyer who is notified. */
  readonly buyer: string;
  /** The revision of the order that the notification reports. */
  readonly revision: number;
  /** The event: `sold`, `refunded` (tickets cancelled), `owed back` (refund due), `money back` (refund paid) or `refund failed`. */
  readonly kind: string;
  /**
   * The delivery state: `waiting` (pending), `told` (delivered), `given up` (no more retries) or `nobody to tell` (the buyer has
   * no contact details).
   */
  readonly state: 'waiting' | 'told' | 'given up' | 'nobody to tell';
  /** Why delivery was given up, or why the notification is still waiting. */
  readonly failure?: string;
  /** When the order changed, in milliseconds since the epoch. */
  readonly atMs: number;
}

/** Lists and resends notifications, through the notification service. */
export interface MessagesApi {
  /**
   * Lists the notifications of the order `options.reference`. Without a reference, it lists the notifications of all orders that need
   * an operator, because they were given up or because no mail server is configured. Only operators and services may omit the
   * reference.
   * @throws RailkvError ORDER_NOT_FOUND.
   */
  list(options?: ListMessagesOptions): Promise<readonly OrderMessage[]>;

  /**
   * Resends a notification immediately on every channel that the buyer has. The result shows whether it was delivered. It is
   * meant for operators.
   * @param id The notification's id, or `REFERENCE#REVISION` together with the `buyer` option.
   * @throws RailkvError ORDER_NOT_FOUND or INVALID_REQUEST.
   */
  resend(id: string, options?: CallOptions & BuyerOption): Promise<OrderMessage>;

  /**
   * Resends every notification whose delivery was given up, oldest order first, and yields the result of each. A notification is sent only
   * on the channels that failed. `timeoutMs` applies to each notification. After an error, call this method again to resend the rest.
   * @throws RailkvError UNREACHABLE after the last result, if a node did not list its notifications.
   */
  resendGivenUp(options?: CallOptions): AsyncIterable<OrderMessage>;
}

/** Options of `messages.list`. */
export interface ListMessagesOptions extends CallOptions, BuyerOption {
  /** The reference of the order whose notifications are listed. */
  readonly reference?: string;
  /** The maximum number of notifications, up to 1,000. Defaults to 100. */
  readonly limit?: number;
}
