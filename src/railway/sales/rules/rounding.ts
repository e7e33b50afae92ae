/**
 * Rounds the amounts that the services calculate as a percentage of a fare. The rounding depends on the currency and not on the payment
 * provider, because a ticket may be refunded through a provider that has been replaced since.
 */

/**
 * The currencies whose amounts are rounded to a coarser step than their smallest unit. Stripe cannot charge or refund the third
 * decimal of the dinars and the rial, or any decimal of the ariary (docs.stripe.com/currencies).
 */
const STEPS: ReadonlyMap<string, number> = new Map([
  ...['BHD', 'JOD', 'KWD', 'OMR', 'TND'].map((currency) => [currency, 10] as const),
  ['MGA', 100],
]);

/** The smallest amount that every provider of the currency can represent, in the currency's smallest unit. */
export const amountStep = (currency: string): number => STEPS.get(currency) ?? 1;

/** Rounds to the nearest multiple of `amountStep`. The result is at most `amount`, and 100 % is exactly `amount`. */
export function percentageOf(amount: number, percent: number, currency: string): number {
  const step = amountStep(currency);
  return percent === 100 ? amount : Math.min(amount, step * Math.round((amount * percent) / (100 * step)));
}
