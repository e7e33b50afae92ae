/** Compares the store, the bank and the gateway's searches with the buyers' receipts and the timetable. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { RunKey, RunPlan, Trip } from '../../src/client/index.js';
import { inParallel } from '../../src/env/in-parallel.js';
import { readAccounts } from '../../src/ops/launch/services/sandbox-bank.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { balanceOf } from '../../src/railway/services/payments/sandbox/book.js';
import { seatName } from '../../src/rules/orders/passenger-choices.js';
import { PATIENT_READ, SETUP_CONCURRENCY } from '../cluster/trains.js';
import type { OfferList } from '../web/searches.js';
import type { DayCluster } from './day-cluster.js';
import type { Receipt } from './passengers.js';
import { searchPathOf, seatsOf } from './timetable.js';

/** The journeys of this many of the latest orders are searched. */
const SEARCHED = 200;
/** After this time, a search must show every sale. */
const SEARCH_AGE_MS = 3_000;

export interface Evidence {
  /** The sold orders of the runs that have a receipt. */
  readonly stored: readonly Receipt[];
  /** The money that the bank has kept, by the order's reference. */
  readonly charged: ReadonlyMap<string, number>;
  /** The seats that a search shows as taken on the journey of an order, by its reference. NaN if the search lacks the train. */
  readonly taken: ReadonlyMap<string, number>;
}

const nameOf = ({ line, train, date }: RunKey): string => `${line}/${train}/${date}`;
const overlap = (a: Trip, b: Trip): boolean => a.from.stop < b.to.stop && b.from.stop < a.to.stop;

export async function collectEvidence(
  { client, origin }: DayCluster,
  bankDirectory: string,
  runs: readonly RunPlan[],
  receipts: readonly Receipt[],
): Promise<Evidence> {
  const plans = new Map(runs.map((plan) => [nameOf(plan.run), plan]));
  const planOf = ({ trip }: Receipt): RunPlan => plans.get(nameOf(trip.run))!;
  await sleep(SEARCH_AGE_MS);
  const taken = new Map<string, number>();
  for (const receipt of receipts.slice(-SEARCHED)) {
    const { data = [] } = (await (
      await fetch(origin + searchPathOf(receipt.trip))
    ).json()) as Partial<OfferList>;
    const shown = data
      .find(({ id }) => id === offerIdOf(receipt.trip))
      ?.classes.find((each) => each.class === receipt.class);
    const seats = seatsOf(planOf(receipt), receipt.class);
    taken.set(receipt.reference, seats - (shown?.seatsLeft ?? Number.NaN));
  }
  const stored: Receipt[] = [];
  await inParallel([...new Set(receipts.map(planOf))], SETUP_CONCURRENCY, async ({ run }) => {
    for await (const order of client.staff.orders(run, PATIENT_READ)) {
      const { reference, from, to, tickets, money } = order;
      const trip = {
        run,
        from: { station: from.station, stop: from.stop },
        to: { station: to.station, stop: to.stop },
      };
      for (const { state, passengerId: buyer, coach, seat } of tickets)
        if (state === 'sold')
          stored.push({
            trip,
            buyer,
            reference,
            class: order.class,
            seat: seatName(coach, seat),
            price: money?.paid ?? 0,
          });
    }
  });
  const charged = new Map<string, number>();
  for (const account of await readAccounts(bankDirectory))
    charged.set(account.order.reference, (charged.get(account.order.reference) ?? 0) + balanceOf(account));
  return { stored, charged, taken };
}

/** Returns a sentence for each violation. An order that failed for its buyer but was sold all the same is reported too. */
export function audit(receipts: readonly Receipt[], { stored, charged, taken }: Evidence): string[] {
  const problems: string[] = [];
  const orders = new Map(stored.map((order) => [order.reference, order]));
  const byRun = new Map<string, Receipt[]>();
  for (const each of receipts)
    byRun.set(nameOf(each.trip.run), [...(byRun.get(nameOf(each.trip.run)) ?? []), each]);
  for (const receipt of receipts) {
    const { reference, trip, seat, price } = receipt;
    const aboard = byRun
      .get(nameOf(trip.run))!
      .filter((other) => other.class === receipt.class && overlap(trip, other.trip));
    const seats = new Set(aboard.map((other) => other.seat)).size;
    if (aboard.some((other) => other !== receipt && other.seat === seat))
      problems.push(`${reference}: seat ${seat} has two owners`);
    if (!isDeepStrictEqual(orders.get(reference), receipt))
      problems.push(`${reference}: the stored order is missing or differs from its receipt`);
    if (charged.get(reference) !== price)
      problems.push(`${reference}: the bank has ${charged.get(reference) ?? 0} instead of ${price}`);
    if ((taken.get(reference) ?? seats) !== seats)
      problems.push(
        `${reference}: a search shows ${taken.get(reference)} seats as taken instead of ${seats}`,
      );
  }
  const known = new Set(receipts.map(({ reference }) => reference));
  const paid = [...charged].filter(([, amount]) => amount !== 0).map(([reference]) => reference);
  for (const reference of new Set([...orders.keys(), ...paid]))
    if (!known.has(reference)) problems.push(`${reference}: the order is sold or paid, but has no receipt`);
  return problems;
}
