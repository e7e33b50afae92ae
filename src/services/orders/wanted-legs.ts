/**
 * Decides which refunded legs can still break an itinerary. A leg that was refunded because of a disruption must, so that the buyer can
 * refund the legs one by one. A leg that the passenger gave up before any disruption must not. Orders store no reason for a refund, so
 * it is inferred from the amounts and the histories, and a doubt favours the buyer.
 */
import type { Order } from '../../client/index.js';
import { faresOf, freeUntil, sum } from '../../sales/rules/refund-quote.js';
import type { Leg } from './connections.js';

const DISRUPTIONS: ReadonlySet<string> = new Set(['withdrawn', 'retimed', 'delayed', 'suspended']);

/** Omits the order of each leg that all of these passengers have given up, because its train no longer affects them. */
export const wantedBy = (party: readonly string[], legs: readonly Leg[]): readonly Leg[] =>
  legs.map(({ order, returning }) => ({
    order:
      order &&
      party.every((passenger) => paidRefundFee(order, passenger) || usedFreeTerms(order, passenger, legs))
        ? undefined
        : order,
    returning,
  }));

/**
 * Whether the passenger's ticket was certainly refunded with a fee, which shows that the itinerary was not broken then. A refund record
 * names no passengers, so it counts as free if it equals this fare plus the fares of any other refunded tickets.
 */
function paidRefundFee(order: Order, passenger: string): boolean {
  const refunded = order.tickets
    .filter(({ state }) => state === 'refunded')
    .map(({ passengerId }) => passengerId);
  const amounts = order.money?.debts.map(({ amount }) => amount) ?? [];
  const fare = sum(faresOf(order, [passenger]));
  if (!refunded.includes(passenger) || fare === 0 || sum(amounts) >= sum(faresOf(order, refunded)))
    return false;
  const others = refunded.filter((id) => id !== passenger);
  const inFull = new Set([fare]);
  for (const other of faresOf(order, others)) for (const total of [...inFull]) inFull.add(total + other);
  return !amounts.some((amount) => inFull.has(amount));
}

/** Whether the passenger's ticket was refunded while its own terms charged no fee, and before any leg was disrupted. */
function usedFreeTerms(order: Order, passenger: string, legs: readonly Leg[]): boolean {
  const terms = order.money?.refundTerms;
  const refund = order.changes?.find(
    ({ kind, passengers }) => kind === 'refunded' && (passengers?.includes(passenger) ?? true),
  );
  if (terms === undefined || refund === undefined) return false;
  const { atMs } = refund;
  const fee = terms.fees.find(({ beforeMs }) => order.departureMs - atMs >= beforeMs);
  const wasFree = fee?.percent === 0 || atMs < freeUntil(order, terms);
  return wasFree && !legs.some((leg) => leg.order !== undefined && wasDisrupted(leg.order, atMs));
}

/** The history omits a short delay that endangers no connection, and the order shows only the latest report. */
const wasDisrupted = ({ changes = [], delay }: Order, byMs: number): boolean =>
  (delay !== undefined && delay.asOfMs <= byMs) ||
  changes.some(({ kind, atMs }) => DISRUPTIONS.has(kind) && atMs <= byMs);
