/**
 * Places orders through the order service, each for a different buyer. A paid order is placed and then paid by card at the
 * sandbox bank. It is complete when its notification arrives at the buyer's webhook, which this process serves.
 */
import { once } from 'node:events';
import { Agent, createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { RailkvClient, RunKey, Trip } from '../../src/client/index.js';
import { inParallel } from '../../src/env/in-parallel.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { newWebhookSecret } from '../../test/cluster/railway-processes.js';
import { purchase } from '../cluster/trains.js';
import { HttpClient } from '../web/http-client.js';
import type { Open } from './load-process.js';
import { Notifications } from './notifications.js';
import { expectSoldOut, sdkOf } from './sdk-requests.js';

export interface PaidOrderOptions {
  /** The build whose SDK is used. */
  readonly dist: string;
  readonly seeds: readonly string[];
  /** `sold-out`: the order service must refuse every order. */
  readonly work: 'paid' | 'sold-out';
  readonly runs: readonly RunKey[];
  /** The origin of a web gateway. If it is given, paid orders are placed and paid through its HTTP API. */
  readonly gateway?: string;
  /** How many orders the measurement will place, if that is known. */
  readonly expected?: number;
}

export const paidOrders = join(import.meta.dirname, 'paid-orders.js');

const CONTACTS_CONCURRENCY = 64;
/** Buyers are registered for this many times the expected orders, or else those of the busiest measurement so far. */
const BUYERS_MARGIN = 1.5;

/** Buyers with a webhook. A buyer registers its contact once, long before it orders, so that is done between measurements. Only when the
 *  registered buyers run out, as in the first turn of warming up, does an order include the registration. */
class Buyers extends Notifications {
  readonly #secret = newWebhookSecret();
  readonly #registered: string[] = [];
  readonly #receiver = createServer({ keepAliveTimeout: 60_000 }, (message, response) => {
    json(message).then(
      (event) => {
        this.arrived((event as { data: { buyer: string } }).data.buyer);
        response.end();
      },
      () => response.destroy(),
    );
  });
  #created = 0;
  #taken = 0;
  #takenMax = 0;

  /** Called before each measurement. */
  async prepare(client: RailkvClient, expected?: number): Promise<void> {
    if (!this.#receiver.listening) await once(this.#receiver.listen(0, '127.0.0.1'), 'listening');
    this.#takenMax = Math.max(this.#takenMax, this.#taken);
    this.#taken = 0;
    const length = Math.ceil(BUYERS_MARGIN * (expected ?? this.#takenMax)) - this.#registered.length;
    await inParallel(Array.from({ length }), CONTACTS_CONCURRENCY, async () => {
      this.#registered.push(await this.#register(client));
    });
  }

  async take(client: RailkvClient): Promise<string> {
    this.#taken += 1;
    return this.#registered.pop() ?? (await this.#register(client));
  }

  async #register({ orders }: RailkvClient): Promise<string> {
    this.#created += 1;
    const buyer = `buyer-${process.pid}-${this.#created}`;
    const webhook = `http://127.0.0.1:${(this.#receiver.address() as AddressInfo).port}/`;
    await orders.setContact({ webhook, secret: this.#secret }, { buyer });
    return buyer;
  }
}

/** A load process serves one cluster for all of its measurements. */
export const buyers = new Buyers();
/** Idle sockets are closed here before the bank closes them, so that no payment is sent on a closing socket. */
const agent = new Agent({ keepAlive: true, maxSockets: 32, timeout: 4_000 });
const CARD_FORM = { accept: 'application/json', 'content-type': 'application/x-www-form-urlencoded' };

/** Uses node:http because `fetch` takes several times the CPU, which would be taken away from the servers on the same machine. */
export function payByCard(url: string): Promise<void> {
  return new Promise((resolve, reject) => {
    request(url, { agent, method: 'POST', headers: CARD_FORM }, (response) => {
      response.resume().on('error', reject);
      if (response.statusCode === 200) resolve();
      else reject(new Error(`BANK_${response.statusCode}`));
    })
      .on('error', reject)
      .end('card=good');
  });
}

/** Returns a function that places the nth order over HTTP, at the price that a search would show, and returns its payment link. */
async function httpCheckout(
  http: HttpClient,
  { orders }: RailkvClient,
  runs: readonly RunKey[],
): Promise<(n: number, buyer: string) => Promise<{ readonly url: string }>> {
  // All legs of all trains have the same fare.
  const [fares] = await orders.fares([purchase(runs, 0, '').offer]);
  const price = fares?.classes[0]?.amount;
  return (n, buyer) => checkOutOverHttp(http, purchase(runs, n, buyer), price, buyer);
}

/** Orders one seat through a gateway. `url` is the payment link. The reason of a failure begins with `PAYMENT_` once the seat is held. */
export async function checkOutOverHttp(
  http: HttpClient,
  wanted: { readonly offer: Trip; readonly class: string },
  price: number | undefined,
  buyer: string,
): Promise<Record<'url' | 'reference' | 'seat', string>> {
  type Placed = { id: string; reference: string; tickets: [{ seat: string }] };
  const order = { offer: offerIdOf(wanted.offer), class: wanted.class, passengers: [{ id: buyer }], price };
  const headers = { 'railkv-buyer': buyer };
  const { id, reference, tickets } = await http.post<Placed>(
    '/v1/orders',
    { ...headers, 'idempotency-key': buyer },
    order,
  );
  const { url } = await http
    .post<{ url: string }>(`/v1/orders/${id}/payment`, headers, {})
    .catch((error: Error & { reason?: string }) => {
      throw Object.assign(new Error(error.message), { reason: `PAYMENT_${error.reason ?? error.message}` });
    });
  return { url, reference, seat: tickets[0].seat };
}

export const open: Open<PaidOrderOptions> = async (options, caller) => {
  const { dist, seeds, work, runs, gateway, expected } = options;
  const client = await (await sdkOf(dist)).connect({ seeds, caller: 'shop' });
  const http = gateway === undefined ? undefined : new HttpClient(gateway);
  const close = (): Promise<void> => {
    http?.close();
    return client.close();
  };
  const place = (n: number, buyer: string) => client.orders.place({ ...purchase(runs, n, buyer), buyer });
  if (work === 'sold-out') return { send: (n) => expectSoldOut(place(n, `${caller}-${n}`)), close };
  await buyers.prepare(client, expected);
  // The SDK of release 0.3, with which this benchmark compares, has no `checkout`.
  const call = 'checkout' in client.orders ? 'checkout' : 'place';
  const sdkCheckout = async (n: number, buyer: string) => {
    const { order, payment } = await client.orders[call]({ ...purchase(runs, n, buyer), buyer });
    return payment ?? (await client.orders.pay(order.reference, { buyer }));
  };
  const checkout = http === undefined ? sdkCheckout : await httpCheckout(http, client, runs);
  const send = async (n: number): Promise<void> => {
    const buyer = await buyers.take(client);
    const { url } = await checkout(n, buyer);
    await buyers.notifiedOf(buyer, () => payByCard(url));
  };
  return { send, close };
};
