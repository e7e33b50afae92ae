/** What an order's row does not know yet of a payment, and what of the two cannot be brought together. Pure: the provider says what
 *  happened to the money, the row what it was for. */
import type { MoneyBack, Order, PaidMoney } from '../../client/index.js';
import type { PaidOrder, ProviderPayment, ProviderRefund } from './provider.js';

/** What the store has to hear. Each may be said again. */
export type News =
  | { readonly kind: 'paid'; readonly money: PaidMoney }
  | { readonly kind: 'unpaid'; readonly payment: string }
  | { readonly kind: 'money back'; readonly result: MoneyBack };

/** @returns the money that came in, or undefined if none did */
export const paidMoney = ({ id, paid }: ProviderPayment): PaidMoney | undefined =>
  paid !== undefined && paid.amount > 0
    ? { payment: id, amount: paid.amount, currency: paid.currency }
    : undefined;

export function newsFor({ money }: Pick<Order, 'money'>, payment: ProviderPayment): readonly News[] {
  const { id, state } = payment;
  const paid = paidMoney(payment);
  const isOwn = money?.payment === id;
  const debts = (money?.debts ?? []).filter((debt) => debt.payment === id);
  const isKnown = debts.length > 0 || (isOwn && money.state === 'paid');
  const news: News[] = [];
  if (paid !== undefined && !isKnown) news.push({ kind: 'paid', money: paid });
  else if (state === 'closed' && isOwn && (money.state === 'open' || money.state === 'closing'))
    news.push({ kind: 'unpaid', payment: id });
  for (const { number, state: known } of debts) {
    const last = triesOf(payment, number).at(-1);
    if (last !== undefined && known !== (last.state === 'made' ? 'back' : 'failed'))
      news.push({ kind: 'money back', result: resultOf(number, last) });
  }
  return news;
}

export const resultOf = (debt: number, { id, state, failure }: ProviderRefund): MoneyBack => ({
  debt,
  ...(id !== '' && { refund: id }),
  ...(state === 'failed' && { failure: failure || 'the provider does not say why' }),
});

/** Of an order's one payment: the same whoever asks for it. Buyers choose the ids of their orders, so two of them may have the same
 *  reference, and must not share a payment. */
export const keyOfOrder = ({ buyer, reference }: Pick<PaidOrder, 'buyer' | 'reference'>): string =>
  `${buyer} ${reference}`;

/** Of the n-th try to pay a debt back: the same whoever tries, and no other's. */
export const keyOfTry = (payment: string, debt: number, tries: number): string =>
  `${payment}#${debt}${tries === 0 ? '' : `/${tries + 1}`}`;

/** What became of each try, the first one first. */
export function triesOf({ id, refunds }: ProviderPayment, debt: number): readonly ProviderRefund[] {
  const first = keyOfTry(id, debt, 0);
  return refunds.filter(({ key }) => key === first || key.startsWith(`${first}/`));
}

/** What only a person can explain. */
export function oddities({ money }: Pick<Order, 'money'>, payment: ProviderPayment): readonly string[] {
  const debts = (money?.debts ?? []).filter((debt) => debt.payment === payment.id);
  const known = new Set(debts.flatMap(({ number }) => triesOf(payment, number)));
  const strange = payment.refunds.filter((refund) => refund.state === 'made' && !known.has(refund));
  return [
    ...strange.map(
      ({ id, amount }) => `${amount} went back by the refund ${id}, which the order did not owe`,
    ),
    ...debts
      .filter(({ state, number }) => state === 'back' && triesOf(payment, number).length === 0)
      .map(
        ({ number, amount }) =>
          `the order says that ${amount} is back (debt ${number}), and the provider knows no such refund`,
      ),
  ];
}
