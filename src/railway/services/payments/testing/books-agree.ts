/** An audit for tests: the bank's balances must match the orders exactly. */
import type { Order } from '../../../../client/index.js';
import type { ProviderPayment } from '../provider.js';
import { balanceOf } from '../sandbox/book.js';

/** Returns a description of each mismatch. */
export function disagreements(
  orders: readonly Order[],
  payments: readonly Omit<ProviderPayment, 'url'>[],
): readonly string[] {
  const found: string[] = [];
  const known = new Map(orders.map((order) => [order.reference, order]));
  for (const order of orders) {
    const { reference, state, money } = order;
    if (money === undefined) continue;
    const of = payments.filter((payment) => payment.order.reference === reference);
    const bank = of.reduce((sum, payment) => sum + balanceOf(payment), 0);
    const back = money.debts
      .filter((debt) => debt.state === 'back')
      .reduce((sum, { amount }) => sum + amount, 0);
    if (bank !== money.paid - back)
      found.push(`${reference}: the bank has ${bank}, the order ${money.paid - back}`);
    const isSold = order.tickets.some((ticket) => ticket.state === 'sold');
    const isPaid = money.state === 'paid';
    if (isSold !== (isPaid && state === 'sold'))
      found.push(`${reference} is ${state}, and its money ${money.state}`);
    if (!isPaid && bank !== 0) found.push(`${reference}: ${bank} was paid for no ticket`);
  }
  for (const payment of payments)
    if (!known.has(payment.order.reference) && balanceOf(payment) !== 0)
      found.push(`${balanceOf(payment)} of ${payment.id} belong to no order`);
  return found;
}
