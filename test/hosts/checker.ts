/**
 * The outside checker. It compares what the buyers saw with the orders that the cluster lists and with the bank's payments. It shares
 * no code with the store, and uses none of railkv's own audits.
 */
import type { ListedOrder } from '../../src/client/index.js';
import { type Entry, hasFailed, isSold } from '../rig/history.js';
import { linearizable, type Model } from '../sim/checkers/wgl.js';

interface BankPayment {
  readonly order: { readonly reference: string };
  readonly paid?: { readonly amount: number };
  readonly refunds: readonly { readonly state: string; readonly amount: number }[];
}

export interface Books {
  /** The orders as their buyers saw them. */
  readonly seen: readonly Pick<Entry, 'id' | 'outcome' | 'order'>[];
  readonly orders: readonly ListedOrder[];
  readonly payments: readonly BankPayment[];
  /** The buyers who have a list of orders. */
  readonly listed: ReadonlySet<string>;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

const seatsOf = (tickets: readonly { readonly coach: number; readonly seat: string }[]): string =>
  tickets.map(({ coach, seat }) => `${coach}-${seat}`).join();

export const faultsOf = (books: Books): string[] => [
  ...seatFaults(books),
  ...orderFaults(books),
  ...moneyFaults(books),
];

function* seatFaults({ orders }: Books): Generator<string> {
  const owners = new Map<string, string>();
  for (const { reference, run, from, to, tickets } of orders)
    for (const { coach, seat } of tickets.filter(({ state }) => state === 'held' || state === 'sold'))
      for (let segment = from.stop; segment < to.stop; segment += 1) {
        const place = `${run.train} on ${run.date}, seat ${coach}-${seat}, segment ${segment}`;
        if (owners.has(place)) yield `seat twice: ${place} belongs to ${owners.get(place)} and ${reference}`;
        owners.set(place, reference);
      }
}

function* orderFaults({ seen, orders, listed }: Books): Generator<string> {
  const byBuyer = new Map<string, ListedOrder[]>();
  for (const order of orders) {
    const { buyer, reference, state, money } = order;
    byBuyer.set(buyer, [...(byBuyer.get(buyer) ?? []), order]);
    if (state === 'sold' && money && !listed.has(buyer)) yield `order not listed: ${reference} of ${buyer}`;
  }
  for (const entry of seen) {
    const buyer = entry.id;
    const [order, second] = byBuyer.get(buyer) ?? [];
    if (second !== undefined) yield `order twice: ${buyer}`;
    if (entry.order === undefined) continue;
    if (order === undefined) yield `order lost: ${buyer}`;
    else if (seatsOf(order.tickets) !== seatsOf(entry.order.seats)) yield `seat changed: ${buyer}`;
    else if (isSold(entry) && order.state !== 'sold')
      yield `sale undone: the order of ${buyer} is ${order.state}`;
  }
}

function* moneyFaults({ orders, payments }: Books): Generator<string> {
  const kept = new Map<string, number>();
  for (const { order, paid, refunds } of payments) {
    const refunded = sum(refunds.filter(({ state }) => state !== 'failed').map(({ amount }) => amount));
    kept.set(order.reference, (kept.get(order.reference) ?? 0) + (paid?.amount ?? 0) - refunded);
  }
  for (const { reference, state, money } of orders) {
    const [atBank, due] = [kept.get(reference) ?? 0, state === 'sold' ? sum(money?.fares ?? []) : 0];
    if (atBank !== due) yield `money differs: the bank keeps ${atBank} for ${reference}, which is ${state}`;
    kept.delete(reference);
  }
  for (const [reference, amount] of kept)
    if (amount !== 0) yield `money without an order: ${amount} for ${reference}`;
}

const REGISTER: Model<string | null, Entry> = {
  initial: null,
  key: String,
  step(state, { swap, swapped, seen, outcome }) {
    if (swap === undefined) return seen === state ? state : undefined;
    if (swapped || hasFailed({ outcome })) return swap.expected === state ? swap.value : undefined;
    return swap.expected !== state && seen === state ? state : undefined;
  },
};

/** Checks the history of one key. A write that failed with UNKNOWN may take effect at any later time, and any other failed write never. */
export function isLinearizable(history: readonly Entry[]): boolean {
  const intervals = history
    .filter(({ outcome, swap }) => outcome === 'ok' || (swap !== undefined && outcome === 'UNKNOWN'))
    .map((op) => ({
      op,
      calledMs: op.startMs,
      returnedMs: hasFailed(op) ? Number.POSITIVE_INFINITY : op.endMs,
    }));
  return linearizable(intervals, REGISTER) === 'linearizable';
}
