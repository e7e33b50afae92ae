/** The price, payment and refunds of an order. Amounts are in the currency's smallest unit. */
import type { pb } from '../../../proto/index.js';
import { storedTerms } from './stored-terms.js';

/** The payment states of an order. The numbers are part of the row format. */
export const NO_PRICE = 0;
export const DUE = 1;
export const OPEN = 2;
export const CLOSING = 3;
export const PAID = 4;
export const UNPAID = 5;
export type MoneyState =
  typeof NO_PRICE | typeof DUE | typeof OPEN | typeof CLOSING | typeof PAID | typeof UNPAID;

export const MONEY_WORDS: Readonly<Record<MoneyState, string>> = {
  [NO_PRICE]: 'unpaid', // shown only if an order without a price received a payment
  [DUE]: 'due',
  [OPEN]: 'open',
  [CLOSING]: 'closing',
  [PAID]: 'paid',
  [UNPAID]: 'unpaid',
};

/** The states of a refund record (a "debt"): pending, refunded or failed. The numbers are part of the row format. */
export const REFUND_PENDING = 1;
export const REFUND_DONE = 2;
export const REFUND_FAILED = 3;
export type DebtState = typeof REFUND_PENDING | typeof REFUND_DONE | typeof REFUND_FAILED;

const DEBT_WORDS: Readonly<Record<DebtState, string>> = {
  [REFUND_PENDING]: 'owed',
  [REFUND_DONE]: 'back',
  [REFUND_FAILED]: 'failed',
};

export interface Debt {
  readonly payment: string;
  readonly amount: number;
  readonly currency: string;
  readonly atMs: number;
  /** Why the refund is due: true for money that paid for no tickets, such as a duplicate payment, and false for returned tickets. */
  readonly surplus: boolean;
  state: DebtState;
  /** The provider's id of the latest refund attempt. */
  refund: string;
  failure: string;
  /** How an operator settled a failed refund outside railkv. It is absent, not empty, so that rows without it keep their bytes. */
  note?: string;
  /** The ended tickets, the part of their fares that was kept, and why no fee applied. Records from before entry format 18 lack all three. */
  readonly passengerIds?: string[];
  readonly fee?: number;
  readonly waiver?: string;
}

export interface Money {
  state: MoneyState;
  readonly currency: string;
  /** One fare for each ticket. It is empty if the order has no price. */
  readonly fares: readonly number[];
  /** The id of the only payment that can pay for the tickets. It is empty until one is opened, and never changes afterwards. */
  payment: string;
  /** Since when the payment has been overdue and waiting for the provider's final result, or 0 if it is not. */
  lateMs: number;
  /** The total received in this currency, by any payment, less the amounts forwarded to linked orders. */
  paid: number;
  /** The fees retained from refunded tickets. */
  kept: number;
  readonly debts: Debt[];
  /** The encoded terms under which the order was sold, or null if it has none. Orders share these bytes, so never modify them. */
  readonly refundTerms: Uint8Array | null;
}

export const priceOf = (
  currency: string,
  fares: readonly number[],
  refundTerms?: Uint8Array | null,
): Money => ({
  state: fares.length > 0 ? DUE : NO_PRICE,
  currency,
  fares,
  payment: '',
  lateMs: 0,
  paid: 0,
  kept: 0,
  debts: [],
  refundTerms: storedTerms(refundTerms),
});

export const debtOf = (
  payment: string,
  amount: number,
  currency: string,
  atMs: number,
  surplus: boolean,
): Debt => ({ payment, amount, currency, atMs, surplus, state: REFUND_PENDING, refund: '', failure: '' });

/** Whether a refund has failed and no operator has closed it. */
export const needsOperator = ({ state, note }: Debt): boolean =>
  state === REFUND_FAILED && note === undefined;

export const sumOf = (amounts: readonly number[]): number => amounts.reduce((sum, each) => sum + each, 0);

/** The amount already recorded as received through a payment. @param shares the price of the order's other legs */
export function receivedBy(money: Money, payment: string, currency: string, shares: number): number {
  const bought = money.state === PAID && money.payment === payment && money.currency === currency;
  let received = bought ? sumOf(money.fares) + shares : 0;
  for (const debt of money.debts)
    if (debt.surplus && debt.payment === payment && debt.currency === currency) received += debt.amount;
  return received;
}

/** Whether a received payment matches the order's payment id, currency and price. @param shares the price of its other legs */
export function fits({ payment: own, currency, fares }: Money, paid: pb.Paid, shares: number): boolean {
  return (
    (own === '' || own === paid.payment) &&
    currency === paid.currency &&
    sumOf(fares) + shares === paid.amount
  );
}

export function describeMoney({
  state,
  currency,
  fares,
  payment,
  paid,
  kept,
  debts,
  refundTerms,
}: Money): pb.Money.$Properties {
  return {
    currency,
    fares: [...fares],
    payment,
    state: MONEY_WORDS[state],
    paid,
    kept,
    refundTerms,
    debts: debts.map((debt, at) => ({
      number: at + 1,
      payment: debt.payment,
      amount: debt.amount,
      currency: debt.currency,
      state: DEBT_WORDS[debt.state],
      refund: debt.refund,
      failure: debt.failure,
      ...(debt.note !== undefined && { note: debt.note }),
      ...(debt.passengerIds && {
        passengerIds: debt.passengerIds,
        fee: debt.fee ?? 0,
        waiver: debt.waiver ?? '',
      }),
    })),
  };
}
