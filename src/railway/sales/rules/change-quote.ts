/** Computes the cost of changing tickets, and the refund terms of the new ones. */
import type { ChangeQuote, RefundTerms } from '../../../client/index.js';
import type { Quote } from './refund-quote.js';
import { percentageOf } from './rounding.js';

/**
 * If the old fares do not cover the new ones, the buyer pays the new ones in full and the old ones are refunded, because an order has
 * only one payment.
 * @param refund What a refund of the old tickets would yield now, without the buyer's daily free refund.
 * @param price The sum of the new fares.
 */
export function quoteChange(
  refund: Pick<Quote, 'paid' | 'currency' | 'feePercent' | 'waiver'>,
  price: number,
  changeFeePercent: number,
): ChangeQuote {
  const { paid, currency, feePercent, waiver } = refund;
  const isWaived = waiver !== undefined && waiver !== 'just-paid';
  const changeFee = isWaived ? 0 : percentageOf(paid, changeFeePercent, currency);
  const difference = paid - changeFee - price;
  const refundFee = percentageOf(Math.max(0, difference), feePercent, currency);
  const fee = changeFee + refundFee;
  const fees = (
    [
      { kind: 'change', percent: changeFeePercent, amount: changeFee },
      { kind: 'refund', percent: feePercent, amount: refundFee },
    ] as const
  ).filter(({ amount }) => amount > 0);
  const toPay = difference < 0 ? price : 0;
  return {
    paid,
    price,
    fee,
    ...(fee > 0 && { fees }),
    toPay,
    back: paid + toPay - price - fee,
    currency,
    ...(isWaived && { waiver }),
  };
}

/**
 * The current fee becomes the minimum and the free period ends, because a change to a later train would otherwise avoid the fee. For the
 * same reason, if the new train is already late enough for a free refund, only its further delay counts.
 * @param delayMs The delay of the new journey at the time of the change.
 */
export function termsAfterChange(terms: RefundTerms, feePercent: number, delayMs: number): RefundTerms {
  const { fees, freeFromDelayMs = Infinity } = terms;
  return {
    ...terms,
    fees: fees.map(({ beforeMs, percent }) => ({ beforeMs, percent: Math.max(percent, feePercent) })),
    free: { afterPayingMs: 0, beforeMs: 0, perDay: 0 },
    ...(feePercent > 0 && delayMs >= freeFromDelayMs && { freeFromDelayMs: freeFromDelayMs + delayMs }),
  };
}
