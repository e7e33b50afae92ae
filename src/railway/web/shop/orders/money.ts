/** The parts of an order's page that state its sums, and why an order was not paid. */
import { payerLink } from '../../../../rules/orders/order-links.js';
import { wrongPaymentOf } from '../../../sales/order-sums.js';
import { html } from '../../http/html.js';
import type { BuyerBooking } from '../../sales/sales.js';
import { notice, sumRow } from '../parts/layout.js';
import type { Html, View } from '../view.js';

/** Renders the rows of the fares, and below them the sums. These are omitted while an order cannot be read, because they would be too low. */
export function totals({ texts, format }: View, booking: BuyerBooking, fares: readonly Html[]): Html {
  const { currency, failures } = booking;
  if (currency === undefined || failures.length > 0) return html`<dl class="sums">${fares}</dl>`;
  const { price, reused, surplus, paid, moved, returned, pending, failed, kept, fees } = booking.sums;
  const money = (amount: number): string => format.money(amount, currency);
  const row = (name: string, sign: string, amount: number): Html | false =>
    amount > 0 && sumRow(name, sign + money(amount));
  const sums =
    moved + returned + pending + failed === 0
      ? sumRow(texts.total, money(price), 'total')
      : [
          row(texts.amountSurplus, '', surplus),
          sumRow(texts.amountPaid, money(paid), 'subtotal'),
          row(texts.amountMoved, '−', moved),
          row(texts.amountRefunded, '−', returned),
          row(texts.amountPending, '−', pending),
          row(texts.amountFailed, '−', failed),
          sumRow(texts.amountKept, money(kept), 'total'),
        ];
  return html`<dl class="sums">${fares}${row(texts.amountReused, '−', reused)}${sums}</dl>${fees > 0 && html`<p class="hint">${texts.includesFees(money(fees))}</p>`}
${booking.orders.length > 1 && html`<p class="hint">${texts.sumsOfBooking}</p>`}`;
}

/** Says what has become of the buyer's money if a journey has ended without being sold. */
export function unpaidNotice({ texts, format }: View, { orders }: BuyerBooking): Html | undefined {
  const payer = orders.find(({ order }) => payerLink(order) === undefined && order.money?.state !== 'paid');
  const money = payer?.order.money;
  if (payer === undefined || money === undefined || payer.order.state === 'held') return undefined;
  const wrong = wrongPaymentOf(payer.order);
  if (wrong)
    return notice(
      'warn',
      texts.wrongAmount(format.money(wrong.amount, wrong.currency), format.money(wrong.due, money.currency)),
    );
  if (money.debts.length > 0) return notice('plain', texts.paidTooLate);
  return notice('plain', money.state === 'unpaid' ? texts.nothingCharged : texts.nothingReceived);
}
