/** Decides whether an order's own state allows a payment to be opened, and for which amount. */
import { type Order, RailkvError, type Reason } from '../../../client/index.js';
import { withOrder } from '../../../client/tickets/order-results.js';
import { legShares } from '../../../rules/orders/order-links.js';
import { trainNameOf } from '../../../rules/trains/train-names.js';
import type { LinkedOrders } from '../../sales/booking/money.js';
import type { PaymentTerms } from './provider.js';

/** @throws RailkvError NO_PRICE, DEPARTED, NOT_A_HOLD, HOLD_EXPIRED, ALREADY_CANCELLED or ALREADY_REFUNDED */
export function checkPayable(order: Order, nowMs: number): void {
  const { reference, state, money, departureMs } = order;
  const refusal = (reason: Reason, message: string): RailkvError =>
    withOrder(new RailkvError(reason, message), order);
  if (money === undefined)
    throw new RailkvError(
      'NO_PRICE',
      `order ${reference} has no price, so it needs no payment: confirm the hold instead`,
    );
  if (state === 'held') {
    if (nowMs >= departureMs)
      throw refusal('DEPARTED', `the train of ${reference} has departed: order another train`);
    if (money.state === 'closing')
      throw refusal('HOLD_EXPIRED', `the time to pay for ${reference} is over: order again`);
    return;
  }
  const reason = {
    sold: 'NOT_A_HOLD',
    expired: 'HOLD_EXPIRED',
    cancelled: 'ALREADY_CANCELLED',
    refunded: 'ALREADY_REFUNDED',
  } as const;
  throw refusal(reason[state], `${reference} is ${state}: there is nothing to pay`);
}

export function termsOf(
  { order, root, buyer }: LinkedOrders,
  cluster: string,
  language?: string,
): Omit<PaymentTerms, 'payByMs'> {
  const { run, from, to, money, links = [] } = order;
  const legs = links.filter(({ kind }) => kind === 'leg').length;
  const prepayment = language === 'zh' ? '候补预付款 ' : 'Waitlist prepayment: ';
  return {
    order: { cluster, reference: root, buyer },
    amount: (money?.fares ?? []).reduce((sum, fare) => sum + fare, legShares(order)),
    currency: money?.currency ?? '',
    title: `${order.waitUntilMs === undefined ? '' : prepayment}${trainNameOf(order)} ${from.name} - ${to.name} ${run.date}${legs > 0 ? ` (+${legs})` : ''}`,
  };
}
