/**
 * The money of a booking, which the shop and the staff site only format. Amounts are integers in the currency's smallest unit. Once the
 * booking is paid, they add up twice: its fares - `reused` + `surplus` = `paid` = `moved` + `returned` + `pending` + `failed` + `kept`.
 */
import type { Order } from '../../client/index.js';
import { CHANGE_FEE, legShares, payerLink } from '../../rules/orders/order-links.js';
import { earlierChangeFees, owedChangeFees } from './booking/change-fees.js';
import { changedTo, isFunded, successorsOf } from './booking/links.js';
import type { OrderView, RefundView } from './order-view.js';
import { sum } from './rules/refund-quote.js';

export interface BookingSums {
  /** The fares of all tickets, less `reused`. */
  readonly price: number;
  /** The old fares that have paid for new tickets, after a change or on the waitlist. */
  readonly reused: number;
  /** The payments that have bought no ticket, such as a second one. They are refunded. */
  readonly surplus: number;
  readonly paid: number;
  /** The old fares that have paid for an order that is archived. */
  readonly moved: number;
  /** The refunds that have reached the buyer, that are on their way, and that need an operator. */
  readonly returned: number;
  readonly pending: number;
  readonly failed: number;
  /** The amount that stays with the railway: the fares of the valid tickets, and `fees`. */
  readonly kept: number;
  readonly fees: number;
}

export interface BookingRefund<View extends OrderView> extends RefundView {
  /** The order that has the refund's record. */
  readonly of: View;
  /**
   * What is returned: `tickets`, the rest of the old fares after a `change`, a `change-fee`, the rest of a waitlist's `prepayment`, a
   * `second-payment` for one order, or the payment for a reservation that was `corrected`.
   */
  readonly cause: 'tickets' | 'change' | 'change-fee' | 'prepayment' | 'second-payment' | 'corrected';
}

export interface BookingMoney<View extends OrderView> {
  /** Undefined if the booking has no price. */
  readonly currency: string | undefined;
  readonly sums: BookingSums;
  /** Each refund once, in any currency. */
  readonly refunds: readonly BookingRefund<View>[];
}

/** A refund that an operator has settled in another way counts as returned. */
export const outcomeOf = ({ state, note }: RefundView): RefundView['state'] =>
  note === undefined ? state : 'back';

/** @param counted The part of `all` whose fares make up the price. */
export function moneyOf<View extends OrderView>(
  all: readonly View[],
  counted: readonly View[],
): BookingMoney<View> {
  const currency = counted[0]?.currency;
  const orders = all.map(({ order }) => order);
  const refunds = all.flatMap((of) => [
    ...of.refunds.map((refund) => ({ ...refund, of, cause: causeOf(of.order, refund) })),
    ...unrecordedFeeRefunds(of, orders),
  ]);
  const refunded = (state: RefundView['state']): number =>
    sum(
      refunds.flatMap((refund) =>
        refund.currency === currency && outcomeOf(refund) === state ? refund.amount : [],
      ),
    );
  const [returned, pending, failed] = [refunded('back'), refunded('owed'), refunded('failed')];
  const targetOf = (reference: string): Order | undefined =>
    orders.find((order) => order.reference === reference);
  const successors = orders.flatMap(successorsOf);
  const reused = sum(successors.flatMap(({ reference, amount }) => (targetOf(reference) ? amount : [])));
  const moved = sum(successors.map(({ amount }) => amount)) - reused;
  // Money that is on its way between two orders is in the `paid` of neither.
  const inTransit = orders
    .flatMap(({ links = [] }) => links)
    .filter(({ reference }) => (targetOf(reference)?.money?.state ?? 'paid') !== 'paid');
  const paid = sum(all.map((view) => view.paid)) + moved + sum(inTransit.map(({ amount }) => amount));
  const funded = counted.filter(({ order }) => isFunded(order, orders)).flatMap(({ tickets }) => tickets);
  const price = sum(counted.flatMap(({ tickets }) => tickets.map(({ fare }) => fare))) - reused;
  const kept = paid - moved - returned - pending - failed;
  const valid = sum(funded.flatMap(({ state, fare }) => (state === 'sold' || state === 'held' ? fare : [])));
  const surplus = funded.length > 0 ? Math.max(0, paid - price) : 0;
  return {
    currency,
    refunds,
    sums: {
      price,
      reused,
      surplus,
      paid,
      moved,
      returned,
      pending,
      failed,
      kept,
      fees: Math.max(0, kept - valid),
    },
  };
}

function causeOf(
  order: Order,
  { waiver, passengers, payment }: RefundView,
): BookingRefund<OrderView>['cause'] {
  if (waiver === CHANGE_FEE) return CHANGE_FEE;
  if (order.correctedBy !== undefined) return 'corrected';
  if (order.money?.state === 'paid' && payment !== order.money.payment) return 'second-payment';
  if (passengers?.some((id) => changedTo(order, id))) return 'change';
  return successorsOf(order).some(({ kind }) => kind === 'choice') ? 'prepayment' : 'tickets';
}

/** The change fees that are due with the refund of an order's tickets, but that the payment service has yet to record in the earlier order. */
const unrecordedFeeRefunds = <View extends OrderView>(
  of: View,
  orders: readonly Order[],
): BookingRefund<View>[] =>
  earlierChangeFees(of.order, owedChangeFees(of.order), orders)
    .filter(({ refund }) => refund === undefined)
    .map(({ amount }) => ({
      number: 0,
      payment: '',
      state: 'owed',
      amount,
      currency: of.currency ?? '',
      of,
      cause: CHANGE_FEE,
    }));

export interface WrongPayment {
  readonly amount: number;
  readonly currency: string;
  /** The price, in the order's currency. */
  readonly due: number;
}

/** Returns the payment that has ended an order by having another amount or currency than its price. */
export function wrongPaymentOf(order: Order): WrongPayment | undefined {
  const { state, money } = order;
  if (state !== 'expired' || money === undefined || money.state === 'paid' || payerLink(order))
    return undefined;
  const refund = money.debts.find(({ payment }) => payment === money.payment);
  const due = sum(money.fares) + legShares(order);
  if (refund === undefined || (refund.amount === due && refund.currency === undefined)) return undefined;
  return { amount: refund.amount, currency: refund.currency ?? money.currency, due };
}
