/** Buys tickets through a gateway's HTTP API throughout an upgrade, and checks that the gateway still shows each of them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type Problem, payAtBank, Refusal } from '../rush/gateways.js';
import { START_MS_MAX } from '../server-process.js';

const PAUSE_MS = 500;

interface Offer {
  readonly id: string;
  readonly classes: readonly { readonly class: string; readonly price: unknown }[];
}

interface Order {
  readonly id: string;
  readonly state: string;
  readonly tickets: readonly unknown[];
}

export class ShopBuyers {
  /** The sold orders, by buyer. */
  readonly sold = new Map<string, Order>();
  #buyers = 0;

  /** @param date A date on which trains from Beijing to Shanghai are on sale. */
  constructor(
    private readonly address: string,
    private readonly date: string,
  ) {}

  /** Serves one buyer after another until `work` is done. */
  async during(work: () => Promise<void>): Promise<void> {
    let isOver = false;
    const buying = (async () => {
      for (; !isOver; await sleep(PAUSE_MS)) await this.#buy();
    })();
    const working = work().finally(() => {
      isOver = true;
    });
    await Promise.all([buying, working]);
  }

  /** Returns the differences between the orders as they were sold and as the gateway shows them now. */
  async check(): Promise<string[]> {
    const wrong: string[] = [];
    for (const [buyer, { id, tickets }] of this.sold) {
      const now = await this.#call<Order>(buyer, 'GET', `/orders/${id}`);
      if (now.state !== 'sold' || !isDeepStrictEqual(now.tickets, tickets))
        wrong.push(
          `${buyer} bought ${JSON.stringify(tickets)}, but the gateway shows ${JSON.stringify(now)}`,
        );
    }
    return wrong;
  }

  async #buy(): Promise<void> {
    this.#buyers += 1;
    const buyer = `shopper-${this.#buyers}`;
    await this.#call(buyer, 'PUT', '/contact', { email: `${buyer}@example.com` });
    const search = `/offers?from=Beijing&to=Shanghai&date=${this.date}`;
    const { data } = await this.#call<{ data: Offer[] }>(buyer, 'GET', search);
    const offer = data[this.#buyers % data.length];
    const seats = offer?.classes.find((each) => each.class === 'second');
    if (offer === undefined || seats === undefined) return; // A search may lack a line while its group fails over.
    const request = { offer: offer.id, class: seats.class, price: seats.price, passengers: [{ id: buyer }] };
    const { id } = await this.#call<Order>(buyer, 'POST', '/orders', request);
    await payAtBank((await this.#call<{ url: string }>(buyer, 'POST', `/orders/${id}/payment`, {})).url);
    let order = await this.#call<Order>(buyer, 'GET', `/orders/${id}`);
    for (; order.state === 'held'; order = await this.#call<Order>(buyer, 'GET', `/orders/${id}`))
      await sleep(PAUSE_MS);
    if (order.state !== 'sold') throw new Error(`${buyer} has paid, but the order is ${order.state}`);
    this.sold.set(buyer, order);
  }

  /** Repeats a request as docs/http.md says, also while the gateway restarts. @throws Refusal */
  async #call<Response>(buyer: string, method: string, path: string, body?: object): Promise<Response> {
    const headers = {
      'railkv-buyer': buyer,
      ...(body && { 'content-type': 'application/json' }),
      ...(path === '/orders' && { 'idempotency-key': `order-of-${buyer}` }),
    };
    const request = { method, headers, ...(body && { body: JSON.stringify(body) }) };
    for (const endMs = Date.now() + START_MS_MAX; Date.now() < endMs; await sleep(PAUSE_MS)) {
      const response = await fetch(`http://${this.address}/v1${path}`, request).catch(() => undefined);
      const value: unknown = await response?.json().catch(() => undefined);
      if (value === undefined) continue;
      if (response?.ok) return value as Response;
      if ((value as Problem).retry === 'never') throw new Refusal(value as Problem);
    }
    throw new Error(`${method} ${path} of ${buyer} did not succeed in time`);
  }
}
