/** The response with which the order and payment services return an order. */
import type { Order } from '../../client/index.js';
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
