/** Ends the unused tickets of a disputed payment. They get no refund record, because the payer's bank has taken the money back. */
import { hasDeparted } from '../../../rules/trains/expected-times.js';
import type { LinkedOrders } from '../../sales/booking/money.js';
import type { PaymentStore } from './payment-store.js';

export type ChargebackRule = 'keep-tickets' | 'end-tickets';

export async function endDisputedTickets(
  { ledger }: PaymentStore,
  { members, buyer }: LinkedOrders,
  payment: string,
  nowMs: number,
): Promise<void> {
  for (const { order } of members) {
    const passengers = order.tickets.flatMap(({ state, checked, passengerId }) =>
      state === 'sold' && !checked ? passengerId : [],
    );
    if (passengers.length === 0 || order.money?.payment !== payment || hasDeparted(order, nowMs)) continue;
    await ledger.refund(
      order.reference,
      { passengers, owed: 0, reason: `the payer has disputed ${payment}` },
      { buyer },
    );
  }
}
