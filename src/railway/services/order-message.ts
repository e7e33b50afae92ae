/** The response and the errors with which the order and payment services return an order. */
import { type Order, RailkvError, type Reason } from '../../client/index.js';
import { withOrder } from '../../client/tickets/order-results.js';
import { messageOf } from '../../client/tickets/ticket-results.js';
import type { pb } from '../../proto/index.js';
import { isConfirming, payByOf, priceOf } from '../sales/order-view.js';

/** @param order An order as the SDK returned it. The node's message is forwarded unchanged. */
export const placedOrder = (order: Order): pb.PlacedOrder.$Properties => ({
  order: messageOf(order),
  price: priceOf(order),
  payByMs: payByOf(order) ?? 0,
  ...(isConfirming(order) && { confirming: true }),
});

const STATE_REASONS: ReadonlySet<Reason> = new Set([
  'ALREADY_REFUNDED',
  'ALREADY_CHECKED',
  'NOT_SOLD',
  'DEPARTED',
]);

/** Returns a `catch` handler that adds the order to the refusal of a refund that is due to its state, unless a node has added a newer one. */
export const about =
  (order: Order) =>
  (error: unknown): never => {
    const isAbout =
      error instanceof RailkvError && STATE_REASONS.has(error.reason) && error.order === undefined;
    throw isAbout ? withOrder(error, order) : error;
  };
