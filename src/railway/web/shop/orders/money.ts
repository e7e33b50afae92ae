/** The parts of an order's page that state its sums, and why an order was not paid. */
import { payerLink } from '../../../../rules/orders/order-links.js';
import { sumsOf, wrongPaymentOf } from '../../../sales/order-sums.js';
import { html } from '../../http/html.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { notice, sumRow } from '../parts/layout.js';
import type { Html, View } from '../view.js';

/** Renders the rows of the fares, and below them the sums of the journey. */
export function totals(
  { texts, format }: View,
  fares: readonly Html[],
  journey: readonly BuyerOrder[],
  linked: readonly BuyerOrder[],
  currency: string,
): Html {
  const { price, paid, changeFees, moved, returned, pending, failed, kept, fees } = sumsOf(
    journey,
    linked.map(({ order }) => order),
  );
  const money = (amount: number): string => format.money(amount, currency);
  const row = (name: string, sign: string, amount: number): Html | false =>
    amount > 0 && sumRow(name, sign + money(amount));
  const sums =
    moved + returned + pending + failed === 0
      ? sumRow(texts.total, money(price), 'total')
      : [
          sumRow(texts.amountPaid, money(paid), 'subtotal'),
          row(texts.earlierChangeFee, '', changeFees),
          row(texts.amountMoved, '−', moved),
          row(texts.amountRefunded, '−', returned),
          row(texts.amountPending, '−', pending),
          row(texts.amountFailed, '−', failed),
          sumRow(texts.amountKept, money(kept), 'total'),
        ];
  return html`<dl class="sums">${fares}${sums}</dl>${fees > 0 && html`<p class="hint">${texts.includesFees(money(fees))}</p>`}`;
}

/** Says what has become of the buyer's money if a journey has ended without being sold. */
export function unpaidNotice({ texts, format }: View, journey: readonly BuyerOrder[]): Html | undefined {
  const payer = journey.find(({ order }) => payerLink(order) === undefined && order.money?.state !== 'paid');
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
