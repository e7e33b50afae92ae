/**
 * Compares a provider's payment with its order, without side effects. It finds the updates that the order lacks, and the
 * discrepancies that no update can fix. The provider is the source of truth for money received and refunded. The order is the
 * source of truth for the tickets that the money bought.
 */
import type { MoneyBack, Order, PaidMoney } from '../../client/index.js';
import type { PaidOrder, ProviderPayment, ProviderRefund } from './provider.js';

/** An update to send to the store. Each is idempotent. */
export type OrderUpdate =
  | { readonly kind: 'paid'; readonly money: PaidMoney }
  | { readonly kind: 'unpaid'; readonly payment: string }
  | { readonly kind: 'money back'; readonly result: MoneyBack };

/** Returns the money that the provider received, or undefined if it received none. */
export const paidMoney = ({ id, paid }: ProviderPayment): PaidMoney | undefined =>
  paid !== undefined && paid.amount > 0
    ? { payment: id, amount: paid.amount, currency: paid.currency }
    : undefined;

/** Returns the updates that bring an order in line with the provider's record of a payment. */
export function updatesFor(
  { money }: Pick<Order, 'money'>,
  payment: ProviderPayment,
): readonly OrderUpdate[] {
  const { id, state } = payment;
  const paid = paidMoney(payment);
  const isOwn = money?.payment === id;
  const debts = (money?.debts ?? []).filter((debt) => debt.payment === id);
  const isKnown = debts.length > 0 || (isOwn && money.state === 'paid');
  const news: OrderUpdate[] = [];
  if (paid !== undefined && !isKnown) news.push({ kind: 'paid', money: paid });
  else if (state === 'closed' && isOwn && (money.state === 'open' || money.state === 'closing'))
    news.push({ kind: 'unpaid', payment: id });
  for (const { number, state: known } of debts) {
    const last = triesOf(payment, number).at(-1);
    if (
      last !== undefined &&
      last.state !== 'pending' &&
      known !== (last.state === 'made' ? 'back' : 'failed')
    )
      news.push({ kind: 'money back', result: resultOf(number, last) });
  }
  return news;
}

/** Converts a refund that is no longer pending to the result that the store records. */
export const resultOf = (debt: number, { id, state, failure }: ProviderRefund): MoneyBack => ({
  debt,
  ...(id !== '' && { refund: id }),
  ...(state === 'failed' && { failure: failure || 'the provider does not say why' }),
});

/**
 * The idempotency key of an order's single payment, which is the same in every process. It includes the buyer, because buyers
 * choose their order ids, so two buyers can have the same reference and must not share a payment.
 */
export const keyOfOrder = ({ buyer, reference }: Pick<PaidOrder, 'buyer' | 'reference'>): string =>
  `${buyer} ${reference}`;

/** The idempotency key of one attempt to pay out a refund record (`debt`). `tries` is the number of earlier attempts. */
export const keyOfTry = (payment: string, debt: number, tries: number): string =>
  `${payment}#${debt}${tries === 0 ? '' : `/${tries + 1}`}`;

/** Returns the provider's refunds for one refund record, one for each attempt, oldest first. */
export function triesOf({ id, refunds }: ProviderPayment, debt: number): readonly ProviderRefund[] {
  const first = keyOfTry(id, debt, 0);
  return refunds.filter(({ key }) => key === first || key.startsWith(`${first}/`));
}

/**
 * Describes money that was taken back from a payment without a matching refund record in the order. The caller must read the
 * order after the payment. Only then is the order certain to have a record of every refund that railkv has issued for the
 * payment.
 */
export function withdrawals({ money }: Pick<Order, 'money'>, payment: ProviderPayment): readonly string[] {
  const { id, refunded = 0, isDisputed } = payment;
  const recorded = (money?.debts ?? []).reduce(
    (sum, debt) => sum + (debt.payment === id ? debt.amount : 0),
    0,
  );
  return [
    ...(isDisputed ? ['the payer has disputed the payment (a chargeback): respond at the provider'] : []),
    ...(refunded > recorded
      ? [`the provider refunded ${refunded}, but the order has refunds of ${recorded}`]
      : []),
  ];
}

/** Describes the discrepancies between the refunds of the provider and of the order, which an operator must investigate. */
export function discrepancies({ money }: Pick<Order, 'money'>, payment: ProviderPayment): readonly string[] {
  const debts = (money?.debts ?? []).filter((debt) => debt.payment === payment.id);
  const known = new Set(debts.flatMap(({ number }) => triesOf(payment, number)));
  const strange = payment.refunds.filter((refund) => refund.state !== 'failed' && !known.has(refund));
  return [
    ...strange.map(
      ({ id, amount }) => `the provider refunded ${amount} (refund ${id}), but the order has no such refund`,
    ),
    ...debts
      .filter(({ state, number }) => state === 'back' && triesOf(payment, number).length === 0)
      .map(
        ({ number, amount }) =>
          `the order records ${amount} as refunded (refund record ${number}), but the provider has no such refund`,
      ),
  ];
}
