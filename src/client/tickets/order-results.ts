/** Converts the answer to a command on an order into the SDK's order, or gives that order to the command's error. */
import { attachOrderMessage, orderMessageOf } from '../../proto/error-order.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import type { Order } from '../types/ticket-types.js';
import { messageOf, orderFrom } from './ticket-results.js';

/** Returns the order as it is now. For a refund it adds the tickets that the request refunded, which later requests do not change. */
export function presentOrderFrom({ order, present, refundedTickets, refundedAmount }: pb.Answer): Order {
  const converted = orderFrom(present ?? order);
  if (refundedTickets.length === 0) return converted;
  const passengers = refundedTickets.map((ticket) => order?.tickets[ticket]?.passengerId ?? '');
  const hasPrice = converted.money !== undefined || refundedAmount > 0;
  return Object.assign(converted, { refunded: { passengers, ...(hasPrice && { amount: refundedAmount }) } });
}

/** Sets `error.order` if the error came with an order. The property is not enumerable, so that logging the error prints no passenger. */
export function showOrder<Thrown>(error: Thrown): Thrown {
  const message = error instanceof RailkvError ? orderMessageOf(error) : undefined;
  if (message === undefined) return error;
  return Object.defineProperty(error, 'order', { value: orderFrom(message), configurable: true });
}

/** Makes an error carry an order that was read from a node, also across a call to a service. */
export const withOrder = (error: RailkvError, order: Order): RailkvError =>
  showOrder(attachOrderMessage(error, messageOf(order)));
