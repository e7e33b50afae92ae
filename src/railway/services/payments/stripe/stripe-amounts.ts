/** Converts amounts between the units of ISO 4217, which railkv uses, and those of Stripe (docs.stripe.com/currencies). */
import { formatAmount } from '../../../../client/index.js';
import { amountStep } from '../../../sales/rules/rounding.js';

/** Stripe counts these currencies in hundredths, although they have no decimals. */
const IN_HUNDREDTHS: ReadonlySet<string> = new Set(['ISK', 'UGX']);
/** Stripe counts this currency in whole units, although it has two decimals. */
const IN_WHOLE_UNITS = 'MGA';
/** The smallest charges in common settlement currencies. For other currencies Stripe decides when the payment is created. */
const AMOUNT_MIN: Readonly<Record<string, number>> = {
  USD: 50,
  EUR: 50,
  CHF: 50,
  GBP: 30,
  JPY: 50,
  HKD: 400,
};
/** The largest charge in Stripe's units. Some payment methods and currencies allow less, which Stripe checks when the payment is created. */
const STRIPE_AMOUNT_MAX = 999_999_999_999;

export function toStripe(amount: number, currency: string): number {
  if (IN_HUNDREDTHS.has(currency)) return amount * 100;
  return currency === IN_WHOLE_UNITS ? amount / 100 : amount;
}

export function fromStripe(amount: number, currency: string): number {
  if (IN_HUNDREDTHS.has(currency)) return amount / 100;
  return currency === IN_WHOLE_UNITS ? amount * 100 : amount;
}

/** Returns why Stripe cannot represent an amount, which applies to charges and to refunds. */
export function precisionProblem(currency: string, amount: number): string | undefined {
  const step = amountStep(currency);
  if (amount % step === 0) return undefined;
  return `Stripe takes only multiples of ${formatAmount(step, currency)}, and the amount is ${formatAmount(amount, currency)}`;
}

/** Returns why Stripe cannot charge an amount, or could not refund one of the fares of which it consists. */
export function chargeProblem(
  currency: string,
  amount: number,
  fares: readonly number[] = [],
): string | undefined {
  const least = AMOUNT_MIN[currency] ?? 1;
  const price = formatAmount(amount, currency);
  if (amount < least)
    return `Stripe charges at least ${formatAmount(least, currency)}, and the price is ${price}`;
  if (toStripe(amount, currency) > STRIPE_AMOUNT_MAX)
    return `the price ${price} exceeds Stripe's limit of 12 digits`;
  return [amount, ...fares].map((each) => precisionProblem(currency, each)).find(Boolean);
}
