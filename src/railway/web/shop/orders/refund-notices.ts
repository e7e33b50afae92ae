/** The notices about a booking's refunds, and the query with which an order's page reports the refund that the buyer has just confirmed. */
import { changedTo } from '../../../sales/booking/links.js';
import { ticketStatusOf } from '../../../sales/booking/status.js';
import { earlierRefunds } from '../../../sales/order-sums.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { notice } from '../parts/layout.js';
import type { Html, View } from '../view.js';

/** Some tickets on one train. */
export interface Part {
  readonly leg: BuyerOrder;
  readonly passengers: readonly string[];
}

const keyOf = ({ id }: BuyerOrder, position: number): string => `${id}.${position}`;

/** The query identifies tickets by their position, which keeps the passengers' ids out of logs. */
export const refundedQuery = (parts: readonly Part[]): [string, string][] =>
  parts.flatMap(({ leg, passengers }) =>
    leg.tickets.flatMap(({ passengerId }, at): [string, string][] =>
      passengers.includes(passengerId) ? [['refunded', keyOf(leg, at)]] : [],
    ),
  );

/** Returns the tickets that the query names, if they are indeed refunded. */
export function justRefunded({ context }: View, legs: readonly BuyerOrder[]): Part[] {
  const keys = context.req.queries('refunded') ?? [];
  return legs.flatMap((leg) => {
    const passengers = leg.tickets
      .filter(
        (ticket, at) => keys.includes(keyOf(leg, at)) && ticketStatusOf(leg.order, ticket) === 'refunded',
      )
      .map(({ passengerId }) => passengerId);
    return passengers.length > 0 ? { leg, passengers } : [];
  });
}

type Refund = BuyerOrder['refunds'][number];

/**
 * Adds up the refunds that have the same passengers, cause and state, because the buyer has returned one journey and not several orders.
 * @param recent The refund that the buyer has just confirmed. It comes first as one amount, and earlier refunds appear only if they have failed.
 * @param linked The linked orders, which have the refunds of the change that has led to a single order.
 */
export function refundNotices(
  view: View,
  legs: readonly BuyerOrder[],
  recent: readonly Part[] = [],
  linked: readonly BuyerOrder[] = [],
): Html[] {
  const { texts, format } = view;
  const isParty =
    new Set(legs.flatMap(({ tickets }) => tickets.map(({ passengerId }) => passengerId))).size > 1;
  const names = (ids: readonly string[]): string =>
    [...new Set(ids)].map((id) => view.passenger(id)).join(', ');
  const isRecent = (leg: BuyerOrder, { passengers }: Refund): boolean =>
    recent.some((part) => part.leg === leg && passengers?.some((id) => part.passengers.includes(id)));
  const labelOf = (leg: BuyerOrder, refund: Refund): string => {
    const { passengers = [], waiver } = refund;
    if (waiver === 'change-fee') return texts.changeFeeRefund;
    if (passengers.some((id) => changedTo(leg.order, id))) return texts.changeOf(names(passengers));
    const ids = isRecent(leg, refund) ? recent.flatMap((part) => part.passengers) : passengers;
    return isParty && ids.length > 0 ? texts.refundOf(names(ids)) : '';
  };
  const all = legs.flatMap((leg) =>
    leg.refunds.map((refund) => ({ ...refund, label: labelOf(leg, refund), isNew: isRecent(leg, refund) })),
  );
  for (const refund of legs.length === 1
    ? earlierRefunds(
        legs[0]!,
        linked.map(({ order }) => order),
      )
    : []) {
    const label =
      refund.waiver === 'change-fee' ? texts.changeFeeRefund : texts.changeOf(names(refund.passengers ?? []));
    all.push({ ...refund, label, isNew: false });
  }
  const hasNew = all.some(({ isNew }) => isNew);
  const totals = new Map<string, (typeof all)[number]>();
  for (const refund of all.toSorted((a, b) => Number(b.isNew) - Number(a.isNew))) {
    const { state, currency, note, label, isNew, waiver } = refund;
    if (hasNew && !isNew && state !== 'failed' && waiver !== 'change-fee') continue;
    const key = [state, currency, note === undefined, isNew, label].join();
    totals.set(key, { ...refund, amount: refund.amount + (totals.get(key)?.amount ?? 0) });
  }
  return [...totals.values()].map(({ state, note, amount, currency, label }) => {
    const total = format.money(amount, currency);
    if (state === 'failed' && note !== undefined) return notice('plain', label + texts.refundSettled(total));
    if (state === 'failed') return notice('warn', label + texts.refundFailed(total));
    return state === 'back'
      ? notice('good', label + texts.refundPaid(total))
      : notice('plain', label + texts.refundPending(total));
  });
}
