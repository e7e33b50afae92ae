/** The load of a sale day: paid orders through the gateway, alone or among searches. Each order leaves a receipt for the audit. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type Trip } from '../../src/client/index.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import type { Open } from '../load/load-process.js';
import { buyers, checkOutOverHttp, payByCard } from '../load/paid-orders.js';
import { HttpClient } from '../web/http-client.js';
import { type Offer, open as openSearches } from '../web/searches.js';

export const SEARCHES_PER_ORDER = 50;
/** Searches wait while this many orders are in progress, so that the orders cannot fall behind their share. */
const ORDERS_IN_PROGRESS_MAX = 64;

export interface PassengerOptions {
  readonly origin: string;
  readonly seeds: readonly string[];
  /** The journeys to buy, about as many as there will be orders. */
  readonly trips: readonly Trip[];
  /** With paths, each request of the load is a search, and orders run beside them. Without, each request is an order. */
  readonly paths?: readonly string[] | undefined;
  /** The file to which the `Outcome` is written when the load ends. */
  readonly outcomeFile: string;
}

/** A paid order, as its buyer saw it. */
export interface Receipt {
  readonly trip: Trip;
  readonly buyer: string;
  readonly reference: string;
  readonly class: string;
  readonly seat: string;
  readonly price: number;
}

export interface Outcome {
  readonly receipts: Receipt[];
  readonly latenciesMs: number[];
  readonly failures: Record<string, number>;
}

export const passengers = join(import.meta.dirname, 'passengers.js');

/** Opens the offer, orders a seat in the emptiest class at the price shown, pays, and waits for the notification. */
async function buy(http: HttpClient, trip: Trip, buyer: string): Promise<Receipt> {
  const { classes } = await http.getJson<Offer>(`/v1/offers/${offerIdOf(trip)}`);
  const { class: name, price } = classes.reduce((best, each) =>
    each.seatsLeft > best.seatsLeft ? each : best,
  );
  if (price === undefined) throw new Error('PRICE_MISSING');
  const { url, reference, seat } = await checkOutOverHttp(http, { offer: trip, class: name }, price, buyer);
  await buyers.notifiedOf(buyer, () => payByCard(url));
  return { trip, buyer, reference, class: name, seat, price };
}

export const open: Open<PassengerOptions> = async ({ origin, seeds, trips, paths, outcomeFile }, caller) => {
  const client = await connect({ seeds, caller: 'shop' });
  await buyers.prepare(client, trips.length);
  const http = new HttpClient(origin);
  const searches = paths && (await openSearches({ origin, paths, isChecked: true }, caller));
  const outcome: Outcome = { receipts: [], latenciesMs: [], failures: {} };
  const inProgress = new Set<Promise<unknown>>();
  const order = async (n: number): Promise<void> => {
    const startMs = performance.now();
    try {
      outcome.receipts.push(await buy(http, trips[n % trips.length]!, await buyers.take(client)));
      outcome.latenciesMs.push(performance.now() - startMs);
    } catch (error) {
      const reason = String((error as { reason?: unknown }).reason ?? error);
      outcome.failures[reason] = (outcome.failures[reason] ?? 0) + 1;
    }
  };
  return {
    async send(n) {
      if (searches === undefined) return await order(n);
      if (n % SEARCHES_PER_ORDER === 0) {
        while (inProgress.size >= ORDERS_IN_PROGRESS_MAX) await Promise.race(inProgress);
        const started = order(n / SEARCHES_PER_ORDER).finally(() => inProgress.delete(started));
        inProgress.add(started);
      }
      return await searches.send(n);
    },
    async close() {
      await Promise.all(inProgress);
      writeFileSync(outcomeFile, JSON.stringify(outcome));
      http.close();
      await searches?.close();
      await client.close();
    },
  };
};
