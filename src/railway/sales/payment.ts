/** Paying for an order. The buyer pays on the provider's page (`orders.pay`), and the functions here find out what came of it. */
import type { BuyerOption, RailkvClient, ReadCallOptions } from '../../client/index.js';
import { awaitsProvider, type OrderView, type ReadOrder, type RefundView } from './order-view.js';

export type PaymentOutcome =
  /** The provider has not reported a payment yet. */
  | { readonly kind: 'pending' }
  /** The money has arrived, and a linked order is not sold yet. */
  | { readonly kind: 'confirming' }
  /** The order is prepaid, and waits for seats. */
  | { readonly kind: 'waiting' }
  /** The order is sold, or another choice of its waitlist request is. */
  | { readonly kind: 'sold' }
  /** A payment arrived that the order could not accept, for example after its deadline. */
  | { readonly kind: 'returned'; readonly refund: RefundView }
  /** The order has expired, or was cancelled or refunded. */
  | { readonly kind: 'ended' };

export function paymentOutcomeOf({
  order,
  booking,
  confirming,
  refunds: [refund],
}: OrderView): PaymentOutcome {
  const { state } = order;
  const choices = booking?.kind === 'waitlist' ? [order, ...booking.orders] : [order];
  if (confirming) return { kind: 'confirming' };
  if (choices.some((choice) => choice.state === 'sold')) return { kind: 'sold' };
  if (choices.some(({ waiting, money }) => waiting && money?.state === 'paid')) return { kind: 'waiting' };
  if (refund !== undefined && state !== 'refunded') return { kind: 'returned', refund };
  return { kind: state === 'held' ? 'pending' : 'ended' };
}

/**
 * Reads an order from the store, which needs no order service. If no read level is given, an order with an open payment or with links
 * is read again through the order service, which checks whether the payment has arrived and adds the other orders of the booking.
 * @throws RailkvError with the reasons of `tickets.order`.
 */
export async function currentOrder(
  { tickets, orders }: RailkvClient,
  reference: string,
  call: ReadCallOptions & BuyerOption,
): Promise<ReadOrder> {
  const order = await tickets.order(reference, call);
  const isComplete = !awaitsProvider(order) && order.links === undefined;
  if (isComplete || call.read !== undefined || !(await orders.available(call))) return { order };
  return await orders.get(reference, call);
}
