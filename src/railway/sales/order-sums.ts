/**
 * The sums of an order or of a journey's orders, which the shop and the staff site only format. Amounts are integers in the currency's
 * smallest unit. They always add up: `paid` + `changeFees` = `moved` + `returned` + `pending` + `failed` + `kept`.
 */
import type { Order } from '../../client/index.js';
import { CHANGE_FEE, legShares, payerLink } from '../../rules/orders/order-links.js';
import { earlierChangeFees, owedChangeFees } from './booking/change-fees.js';
import { changedFrom, changedTo, successorsOf } from './booking/links.js';
import type { OrderView, RefundView } from './order-view.js';
import { sum } from './rules/refund-quote.js';

export interface OrderSums {
  /** The price of the tickets, in which a changed ticket counts once. */
  readonly price: number;
  readonly paid: number;
  /** The fees that earlier orders have kept for a change, and that are refunded with these tickets. */
  readonly changeFees: number;
  /** The amount that has paid for the new tickets of other orders. */
  readonly moved: number;
  /** The refunds that have reached the buyer, that are on their way, and that need an operator. */
  readonly returned: number;
  readonly pending: number;
  readonly failed: number;
  /** The amount that stays with the railway: the fares of the valid tickets, and `fees`. */
  readonly kept: number;
  readonly fees: number;
}

/** A refund that an operator has settled in another way counts as returned. */
const outcomeOf = ({ state, note }: RefundView): RefundView['state'] => (note === undefined ? state : 'back');

export const hasFailedRefund = ({ refunds }: OrderView): boolean =>
  refunds.some((refund) => outcomeOf(refund) === 'failed');

const isAmong = (views: readonly OrderView[], reference: string): boolean =>
  views.some(({ order }) => order.reference === reference);

/** @param linked The result of `readLinked`. Without it, the sums omit the change fees that earlier orders refund. */
export function sumsOf(views: readonly OrderView[], linked: readonly Order[] = []): OrderSums {
  const total = (of: (view: OrderView) => number): number => sum(views.map(of));
  const changeFees = changeFeeRefunds(views, linked);
  const refunds = views.flatMap((view) => view.refunds.filter(({ currency }) => currency === view.currency));
  const refunded = (state: RefundView['state']): number =>
    sum([...refunds, ...changeFees].flatMap((refund) => (outcomeOf(refund) === state ? refund.amount : [])));
  const successors = views.flatMap(({ order }) => successorsOf(order));
  const moved = sum(successors.flatMap(({ reference, amount }) => (isAmong(views, reference) ? [] : amount)));
  const paid = total((view) => view.paid) + moved;
  const kept = total((view) => view.paid - view.refunded);
  const fares = total(({ order, tickets }) =>
    order.money?.state === 'paid'
      ? sum(tickets.flatMap(({ state, fare }) => (state === 'sold' || state === 'held' ? fare : [])))
      : 0,
  );
  const isDroppedChange = ({ order }: OrderView): boolean =>
    views.length > 1 && changedFrom(order) !== undefined && order.money?.state !== 'paid';
  return {
    price: successors.length > 0 ? paid : total((view) => (isDroppedChange(view) ? 0 : view.price)),
    paid,
    changeFees: sum(changeFees.map(({ amount }) => amount)),
    moved,
    returned: refunded('back'),
    pending: refunded('owed'),
    failed: refunded('failed'),
    kept,
    fees: Math.max(0, kept - fares),
  };
}

/** The change fees that orders outside `views` refund. A fee whose refund the payment service has yet to record is pending. */
function changeFeeRefunds(views: readonly OrderView[], linked: readonly Order[]): RefundView[] {
  return views.flatMap(({ order, currency = '' }) =>
    earlierChangeFees(order, owedChangeFees(order), linked)
      .filter(({ old }) => !isAmong(views, old.reference))
      .map(({ passengerId, amount, refund = { number: 0, payment: '', state: 'owed' } }) => ({
        ...refund,
        amount,
        currency,
        passengers: [passengerId],
        waiver: CHANGE_FEE,
      })),
  );
}

/** The refunds that concern an order's tickets but belong to earlier orders: that of the change itself, and those of change fees. */
export function earlierRefunds(view: OrderView, linked: readonly Order[]): RefundView[] {
  const { order, currency = '' } = view;
  const old = linked.find(({ reference }) => reference === changedFrom(order)?.reference);
  const ofChange = old?.money?.debts.filter(
    ({ waiver, passengers }) =>
      waiver !== CHANGE_FEE && passengers?.some((id) => changedTo(old, id)?.reference === order.reference),
  );
  return [
    ...(ofChange ?? []).map((refund) => ({ ...refund, currency })),
    ...changeFeeRefunds([view], linked),
  ];
}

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
