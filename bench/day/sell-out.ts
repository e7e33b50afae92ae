/** Takes all seats of some runs off sale, and is the load of the buyers who still order them. */
import { join } from 'node:path';
import type { RailkvClient, RunPlan, Trip } from '../../src/client/index.js';
import { inParallel } from '../../src/env/in-parallel.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { SETUP_CONCURRENCY } from '../cluster/trains.js';
import type { Open } from '../load/load-process.js';
import { checkOutOverHttp } from '../load/paid-orders.js';
import { expectSoldOut } from '../load/sdk-requests.js';
import { HttpClient } from '../web/http-client.js';
import type { Offer } from '../web/searches.js';
import { seatsOf } from './timetable.js';

const BLOCK_SEATS_MAX = 256;

/** Blocks every seat of runs that have no orders, because buying millions of seats would take hours. */
export async function sellOut({ tickets }: RailkvClient, plans: readonly RunPlan[]): Promise<void> {
  await inParallel(plans, SETUP_CONCURRENCY, async (plan) => {
    const wholeRun = { run: plan.run, fromStop: 0, toStop: plan.stops.length - 1 };
    for (const name of new Set(plan.coaches.map((coach) => coach.class))) {
      const all = seatsOf(plan, name);
      for (let blocked = 0; blocked < all; blocked += BLOCK_SEATS_MAX) {
        const seats = Math.min(BLOCK_SEATS_MAX, all - blocked);
        await tickets.block({ ...wholeRun, class: name, name: `${name}-${blocked}`, seats });
      }
    }
  });
}

export interface LateBuyerOptions {
  readonly origin: string;
  readonly trips: readonly Trip[];
}

export const lateBuyers = join(import.meta.dirname, 'sell-out.js');

/** A request succeeds if its order is refused with SOLD_OUT. */
export const open: Open<LateBuyerOptions> = async ({ origin, trips }, caller) => {
  const http = new HttpClient(origin);
  const offers: Offer[] = [];
  for (const trip of trips) offers.push(await http.getJson(`/v1/offers/${offerIdOf(trip)}`));
  return {
    send(n) {
      const at = n % trips.length;
      const { class: name, price } = offers[at]!.classes[0]!;
      return expectSoldOut(
        checkOutOverHttp(http, { offer: trips[at]!, class: name }, price, `${caller}-${n}`),
      );
    },
    close: () => http.close(),
  };
};
