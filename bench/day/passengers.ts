/** The load of a sale day: paid orders through the gateway. Each order leaves a receipt for the audit. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type Trip } from '../../src/client/index.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import type { Open } from '../load/load-process.js';
import { buyers, checkOutOverHttp, payByCard } from '../load/paid-orders.js';
import { HttpClient } from '../web/http-client.js';
import type { Offer } from '../web/searches.js';

export interface PassengerOptions {
  readonly origin: string;
  readonly seeds: readonly string[];
  /** The journeys to buy, about as many as there will be orders. */
  readonly trips: readonly Trip[];
  /** The file to which the receipts are written when the load ends. */
  readonly receiptsFile: string;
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

export const open: Open<PassengerOptions> = async ({ origin, seeds, trips, receiptsFile }) => {
  const client = await connect({ seeds, caller: 'shop' });
  await buyers.prepare(client, trips.length);
  const http = new HttpClient(origin);
  const receipts: Receipt[] = [];
  return {
    send: async (n) => receipts.push(await buy(http, trips[n % trips.length]!, await buyers.take(client))),
    async close() {
      writeFileSync(receiptsFile, JSON.stringify(receipts));
      http.close();
      await client.close();
    },
  };
};
