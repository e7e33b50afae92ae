/**
 * A steady load that records its history. Each second it begins four paid orders, one of them through the gateway, a search and two
 * operations on a plain key. It repeats nothing beyond the SDK's own retries, so a failure in the history is one that a buyer would see.
 */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, type RequestOptions, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { connect, type Offer, type RailkvClient } from '../../src/client/index.js';
import { eventually } from '../eventually.js';
import { type Host, ipOf } from './hosts.js';
import { BANK, clientCa, connectAs, tokenOf } from './site.js';

/** The lines of the sample timetable. */
export const LINES = ['jinghu', 'huning'] as const;
const TICK_MS = 250;
/** The orders share a few trains, so that they compete for the same seats. */
const TRAINS_A_JOURNEY = 4;
/** A load passes over the trains that earlier loads have nearly filled, because SOLD_OUT would count as a failure. */
const SEATS_LEFT_MIN = 200;
const HTTP_TIMEOUT_MS = 15_000;

interface Outcome {
  startMs: number;
  /** Infinity while the operation is in progress. */
  endMs: number;
  /** The duration of its slowest call. */
  slowestCallMs: number;
  error?: { readonly reason: string; readonly message: string };
}
interface OrderFields {
  readonly kind: 'order';
  readonly via: 'sdk' | 'gateway';
  readonly line: string;
  /** Every order has its own buyer, by whom the checker finds it. */
  readonly buyer: string;
  seat?: string;
  isSold?: true;
}
interface KeyFields {
  readonly kind: 'key';
  /** Undefined for a read. */
  readonly swap?: { readonly expected: string | null; readonly value: string };
  swapped?: boolean;
  seen?: string | null;
}
export type OrderEntry = OrderFields & Outcome;
export type KeyEntry = KeyFields & Outcome;
export type Entry = OrderEntry | KeyEntry | ({ readonly kind: 'search' } & Outcome);

/** Runs one call of an operation, and measures it. */
type Timed = <T>(call: Promise<T>) => Promise<T>;

interface WebOffer {
  readonly id: string;
  readonly train: string;
  readonly classes: readonly { readonly class: string; readonly price: unknown }[];
}

const hasSeats = ({ classes }: Offer): boolean =>
  classes.some((each) => each.class === 'second' && each.seatsLeft >= SEATS_LEFT_MIN);

/** Sends one HTTPS request to a gateway. */
export async function askGateway(host: Host, path: string, options: RequestOptions, body?: string) {
  const signal = AbortSignal.timeout(HTTP_TIMEOUT_MS);
  const sent = request(`https://${ipOf(host)}:7500${path}`, { ca: clientCa(), signal, ...options }).end(body);
  // An abort after the response has begun is also reported by the response's stream.
  sent.on('error', () => {});
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
}

export async function payAtBank(url: string): Promise<void> {
  if (!url.startsWith(`${BANK}/`)) throw new Error(`${url} is not a page of the sandbox bank`);
  const response = await fetch(url, {
    method: 'POST',
    headers: { accept: 'application/json' },
    body: new URLSearchParams({ card: 'good' }),
    signal: AbortSignal.timeout(HTTP_TIMEOUT_MS),
  });
  await response.text();
  if (!response.ok) throw new Error(`the bank responded with ${response.status}`);
}

export class Load {
  readonly history: Entry[] = [];
  readonly #agent = new Agent({ keepAlive: true });
  readonly #offers = new Map<string, Offer[]>();
  readonly #webOffers = new Map<string, WebOffer[]>();
  readonly #pending = new Set<Promise<void>>();
  #timer: NodeJS.Timeout | undefined;
  #lastSeen: string | null = null;

  private constructor(
    private readonly name: string,
    private readonly token: string,
    private readonly seller: RailkvClient,
    private readonly railway: RailkvClient,
  ) {}

  /** @param name A name that no other load has. It is the plain key, and the prefix of the buyers' names. */
  static async connect(name: string, { connectWith = connect, authority }: LoadOptions): Promise<Load> {
    const token = await tokenOf('seller', authority);
    const railway = await connectAs(await tokenOf('railway', authority), connectWith);
    return new Load(name, token, await connectAs(token, connectWith), railway);
  }

  get orders(): OrderEntry[] {
    return this.history.filter((entry) => entry.kind === 'order');
  }

  offerOn(line: string, number = 0): Offer {
    const offers = this.#offers.get(line) ?? [];
    return offers[number % offers.length]!;
  }

  /** Starts the load, and resolves once every kind of operation has succeeded. */
  async start(date: string): Promise<void> {
    for (const line of LINES) await eventually(`offers on ${line}`, () => this.#findOffers(line, date));
    let tick = 0;
    this.#timer = setInterval(() => this.#begin(tick++), TICK_MS);
    await this.awaitSales(0);
  }

  /** Waits until orders that began after `sinceMs` were sold on each line and by each channel, and a key was written. */
  async awaitSales(sinceMs: number): Promise<void> {
    const kinds = (entry: Entry): string[] =>
      entry.kind === 'order' ? [entry.line, entry.via] : entry.kind === 'key' && entry.swapped ? ['key'] : [];
    await eventually('sales on every line and by every channel', () => {
      const later = this.history.filter(({ startMs }) => startMs >= sinceMs);
      const done = later.filter(({ endMs, error }) => Number.isFinite(endMs) && !error).flatMap(kinds);
      const missing = [...LINES, 'sdk', 'gateway', 'key'].filter((kind) => !done.includes(kind));
      if (missing.length === 0) return true;
      throw new Error(
        `nothing succeeded for ${missing.join()}: ${later.findLast(({ error }) => error)?.error?.message}`,
      );
    });
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#pending);
    await Promise.all([this.seller.close(), this.railway.close()]);
    this.#agent.destroy();
  }

  /** Finds the offers of three overlapping journeys, so that a seat is sold for different segments. */
  async #findOffers(line: string, date: string): Promise<boolean> {
    const { tickets } = this.seller;
    for await (const { run } of tickets.runs(line, { date })) {
      const stops = (await tickets.run(run)).stops.map(({ station }) => station);
      const [first = '', middle = '', last = ''] = [stops[0], stops[stops.length >> 1], stops.at(-1)];
      const offers: Offer[] = [];
      for (const [from, to] of [
        [first, last],
        [first, middle],
        [middle, last],
      ] as const) {
        const found = (await tickets.search({ from, to, date })).offers;
        const roomy = found.filter((offer) => offer.run.line === line && hasSeats(offer));
        offers.push(...roomy.slice(0, TRAINS_A_JOURNEY));
      }
      const { data } = await this.#api<{ data: WebOffer[] }>(
        `/offers?${new URLSearchParams({ from: first, to: last, date })}`,
      );
      const web = data.filter(({ train }) =>
        offers.some(
          (offer) => offer.run.train === train && offer.from.station === first && offer.to.station === last,
        ),
      );
      if (web.length === 0) continue;
      this.#offers.set(line, offers);
      this.#webOffers.set(line, web);
      return true;
    }
    return false;
  }

  #begin(tick: number): void {
    // The line changes every tick, and its order is reversed every second, so that the gateway sells on both lines.
    const line = LINES[(tick + (tick >> 2)) % 2]!;
    const order: OrderFields = {
      kind: 'order',
      via: tick % 4 === 0 ? 'gateway' : 'sdk',
      line,
      buyer: `${this.name}-${tick}`,
    };
    this.#record(order, (timed) =>
      order.via === 'sdk' ? this.#orderBySdk(order, tick, timed) : this.#orderByGateway(order, tick, timed),
    );
    if (tick % 4 === 1) this.#record({ kind: 'search' }, (timed) => timed(this.#search(line)));
    if (tick % 4 < 2) return;
    const key: KeyFields = {
      kind: 'key',
      ...(tick % 4 === 3 && { swap: { expected: this.#lastSeen, value: `v${tick}` } }),
    };
    this.#record(key, (timed) => timed(this.#useKey(key)));
  }

  #record(
    fields: OrderFields | KeyFields | { kind: 'search' },
    operation: (timed: Timed) => Promise<void>,
  ): void {
    const outcome: Outcome = { startMs: Date.now(), endMs: Number.POSITIVE_INFINITY, slowestCallMs: 0 };
    const entry = Object.assign(fields, outcome);
    this.history.push(entry);
    const timed: Timed = (call) => {
      const calledMs = Date.now();
      return call.finally(() => {
        entry.slowestCallMs = Math.max(entry.slowestCallMs, Date.now() - calledMs);
      });
    };
    const running = operation(timed)
      .catch(({ reason, name, message }: Error & { reason?: string }) => {
        entry.error = { reason: reason ?? name, message };
      })
      .then(() => {
        entry.endMs = Date.now();
        this.#pending.delete(running);
      });
    this.#pending.add(running);
  }

  async #orderBySdk(entry: OrderFields, tick: number, timed: Timed): Promise<void> {
    const { line, buyer } = entry;
    const { orders } = this.seller;
    const offer = this.offerOn(line, tick >> 1);
    const { reference, tickets } = (
      await timed(orders.place({ offer, class: 'second', passengers: [buyer], buyer }))
    ).order;
    entry.seat = tickets.map(({ coach, seat }) => `${coach}-${seat}`).join();
    await payAtBank((await timed(orders.pay(reference, { buyer }))).url);
    confirm(entry, (await timed(orders.get(reference, { buyer }))).order.state);
  }

  async #orderByGateway(entry: OrderFields, tick: number, timed: Timed): Promise<void> {
    const { line, buyer } = entry;
    const offers = this.#webOffers.get(line) ?? [];
    const offer = offers[(tick >> 3) % offers.length]!;
    const price = offer.classes.find((each) => each.class === 'second')?.price;
    const headers = { 'railkv-buyer': buyer };
    const wish = { offer: offer.id, class: 'second', price, passengers: [{ id: buyer }] };
    const { id, tickets } = await timed(
      this.#api<{ id: string; tickets: { seat: string }[] }>(
        '/orders',
        { ...headers, 'idempotency-key': `order-${buyer}` },
        wish,
      ),
    );
    entry.seat = tickets.map(({ seat }) => seat).join();
    await payAtBank((await timed(this.#api<{ url: string }>(`/orders/${id}/payment`, headers, {}))).url);
    confirm(entry, (await timed(this.#api<{ state: string }>(`/orders/${id}`, headers))).state);
  }

  async #api<T>(path: string, more: Record<string, string> = {}, body?: object): Promise<T> {
    const headers = { ...more, authorization: `Bearer ${this.token}`, 'content-type': 'application/json' };
    const options = { method: body === undefined ? 'GET' : 'POST', agent: this.#agent, headers };
    const response = await askGateway('w1', `/v1${path}`, options, body && JSON.stringify(body));
    if (response.status < 300) return JSON.parse(response.body) as T;
    const { reason, detail } = JSON.parse(response.body) as { reason: string; detail: string };
    throw Object.assign(new Error(detail), { reason });
  }

  async #search(line: string): Promise<void> {
    const { from, to, run } = this.offerOn(line);
    const [failed] = (
      await this.seller.tickets.search({ from: from.station, to: to.station, date: run.date })
    ).unanswered;
    if (failed !== undefined) throw Object.assign(new Error(failed.message), { reason: failed.reason });
  }

  async #useKey(entry: KeyFields): Promise<void> {
    const { kv } = this.railway;
    const result = await (entry.swap
      ? kv.compareAndSet(this.name, entry.swap)
      : kv.get(this.name, { read: 'linearizable' }));
    if (result !== undefined && 'swapped' in result) entry.swapped = result.swapped;
    entry.seen = result?.value ? Buffer.from(result.value).toString() : null;
    this.#lastSeen = entry.seen;
  }
}

export interface LoadOptions {
  /** The `connect` of another build's SDK. */
  readonly connectWith?: typeof connect;
  /** The folder with the key that signs the load's tokens. */
  readonly authority?: string;
}

function confirm(entry: OrderFields, state: string): void {
  if (state !== 'sold') throw new Error(`the paid order is ${state}`);
  entry.isSold = true;
}
