/**
 * Ends the unused tickets of a payment that the payer's bank has taken back, and reports it if the railway gets the money again. The
 * tickets get no refund record.
 */
import { CHARGEBACK_REASON } from '../../../rules/orders/order-links.js';
import { hasDeparted } from '../../../rules/trains/expected-times.js';
import type { LinkedOrders } from '../../sales/booking/money.js';
import type { Comparison } from './comparison.js';
import type { DifferenceBook } from './difference-book.js';
import { CHARGEBACK } from './differences.js';
import type { PaymentStore } from './payment-store.js';
import type { ProviderPayment } from './provider.js';

export type ChargebackRule = 'keep-tickets' | 'end-tickets';

const WON =
  'the railway has won the dispute, but the chargeback had ended the tickets, so the buyer has paid for nothing: refund their fares at the provider';

export async function endDisputedTickets(
  { ledger }: PaymentStore,
  book: DifferenceBook,
  { members, buyer }: LinkedOrders,
  payment: string,
  nowMs: number,
): Promise<void> {
  for (const { order } of members) {
    const passengers = order.tickets.flatMap(({ state, checked, passengerId }) =>
      state === 'sold' && !checked ? passengerId : [],
    );
    if (passengers.length === 0 || order.money?.payment !== payment || hasDeparted(order, nowMs)) continue;
    await book.chargedBack.put(payment, nowMs);
    await ledger.refund(
      order.reference,
      { passengers, owed: 0, waiver: CHARGEBACK_REASON, reason: `the payer has disputed ${payment}` },
      { buyer },
    );
  }
}

/** Replaces the chargeback in a comparison if the railway has won it after tickets had ended. */
export async function withWonDispute(
  book: DifferenceBook,
  payment: ProviderPayment,
  compared: Comparison,
): Promise<Comparison> {
  if (!payment.isDisputeWon || (await book.chargedBack.get(payment.id)) === undefined) return compared;
  const won = (await book.closed.get(payment.id))?.what.includes(WON) ? [] : [WON];
  const isOther = (what: string): boolean => what !== CHARGEBACK && what !== WON;
  const open = [...(compared.open?.what ?? []).filter(isOther), ...won];
  return {
    findings: [
      ...compared.findings.filter(({ what }) => isOther(what)),
      ...won.map((what) => ({ what, mended: false })),
    ],
    ...(open.length > 0 && { open: { ...compared.open, what: open } }),
  };
}
