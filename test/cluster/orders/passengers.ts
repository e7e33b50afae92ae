/**
 * A process of passengers. Each places an order, pays at the bank, waits for the tickets, and may refund them. The last state
 * that each saw is recorded. The demonstration starts it with its instructions as one JSON argument.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PlacedOrder, RailkvClient, TrainChoice } from '../../../src/client/index.js';
import { httpSend } from '../../../src/railway/services/http/http-client.js';
import { sdkOf } from '../sdk-of-build.js';
import type { Seen } from './received.js';
import type { SoldJourney, Wish } from './wishes.js';

export interface PassengerOrders {
  /** The path of a file that lists what each passenger orders and does (see `wishes.ts`). */
  readonly wishes: string;
  readonly seeds: readonly string[];
  readonly ledger: string;
  /** The URL of the webhook at which the passengers receive notifications. */
  readonly webhook: string;
  readonly secret: string;
  /** What the names of these passengers begin with. */
  readonly named: string;
  /** Passengers at a time. */
  readonly atOnce: number;
  /** New passengers per second. Absent: as fast as they are served. */
  readonly rate?: number;
  readonly patienceMs: number;
  /** The build whose SDK they use. Absent: the project's own. */
  readonly dist?: string | undefined;
}

/** The progress report that this process sends to the demonstration ten times a second. */
export interface PassengerNews {
  readonly inFlight: number;
  readonly done: number;
}

const LOOK_MS = 200;
const PAUSE_MS = 250;
/** How long a passenger stays on the waitlist, or keeps the seats from it before returning them for the next waiter. */
const WAIT_MS = 3_000;

const trainOf = ({ trip, class: name }: SoldJourney): TrainChoice => ({ offer: trip, class: name });

class Passengers {
  inFlight = 0;
  done = 0;

  constructor(
    private readonly orders: PassengerOrders,
    private readonly railkv: RailkvClient,
  ) {}

  async run(wishes: readonly Wish[]): Promise<void> {
    const { atOnce, rate, named } = this.orders;
    const began = performance.now();
    let next = 0;
    const one = async (): Promise<void> => {
      for (let at = next++; at < wishes.length; at = next++) {
        if (rate !== undefined) await sleep(Math.max(0, began + (at * 1_000) / rate - performance.now()));
        this.inFlight += 1;
        await this.#travel(wishes[at]!, `${named}-${at}`);
        this.inFlight -= 1;
        this.done += 1;
      }
    };
    await Promise.all(Array.from({ length: atOnce }, one));
  }

  async #travel(wish: Wish, buyer: string): Promise<void> {
    const { webhook, secret, ledger } = this.orders;
    const { orders } = this.railkv;
    let seen = { reference: '', state: 'nothing' };
    const see = ({ order: { reference, state } }: PlacedOrder): string => {
      seen = { reference, state };
      return state;
    };
    try {
      const contact =
        wish.by === 'e-mail' ? { email: `${buyer}@example.com`, language: 'en' } : { webhook, secret };
      await this.#untilTold(() => orders.setContact(contact, { buyer }));
      see(await this.#untilTold(() => this.#place(wish, buyer)));
      const { reference } = seen;
      if (wish.ending === 'cancel') see(await this.#untilTold(() => orders.cancel(reference, { buyer })));
      else if (wish.ending === 'forget') await this.#untilTold(() => orders.pay(reference, { buyer }));
      else if (await this.#pay(wish, reference, buyer, see))
        await (wish.choices
          ? this.#wait(wish, reference, buyer, see)
          : this.#afterPaying(wish, reference, buyer, see));
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      seen = { ...seen, state: `${seen.state}, then ${error.reason}: ${error.message}` };
    }
    const last: Seen = { ...seen, atMs: Date.now() };
    appendFileSync(ledger, `${JSON.stringify(last)}\n`);
  }

  #place(
    { journey, onward, back = [], choices, passengers: length }: Wish,
    buyer: string,
  ): Promise<PlacedOrder> {
    const { orders } = this.railkv;
    const party = { passengers: Array.from({ length }, (_, at) => `${buyer}-${at + 1}`), key: buyer, buyer };
    if (choices) return orders.placeWaiting({ ...party, choices: choices.map(trainOf) });
    if (onward)
      return orders.placeItinerary({
        ...party,
        legs: [journey, ...onward].map(trainOf),
        returnLegs: back.map(trainOf),
      });
    return orders.place({ ...party, ...trainOf(journey) });
  }

  /** Changes the first passenger's ticket, and refunds every leg, as far as the wish says so. */
  async #afterPaying(
    wish: Wish,
    first: string,
    buyer: string,
    see: (placed: PlacedOrder) => string,
  ): Promise<void> {
    const { orders } = this.railkv;
    let reference = first;
    if (wish.changeTo) {
      const request = {
        ...trainOf(wish.changeTo),
        passengers: [`${buyer}-1`],
        key: `${buyer}-change`,
        buyer,
      };
      const quote = await this.#untilTold(() => orders.quoteChange(first, request));
      const changed = await this.#untilTold(() => orders.change(first, quote, request));
      see(changed);
      reference = changed.order.reference;
      if (quote.toPay > 0 && !(await this.#pay(wish, reference, buyer, see))) return;
    }
    if (wish.ending === 'travel') return;
    const legs = wish.onward || wish.changeTo ? await this.#soldOf(reference, buyer) : [reference];
    for (const leg of legs) await this.#giveBack(wish, leg, buyer, see);
  }

  /** Leaves the waitlist after a while, which races with being served, and returns any tickets. */
  async #wait(
    wish: Wish,
    reference: string,
    buyer: string,
    see: (placed: PlacedOrder) => string,
  ): Promise<void> {
    await sleep(WAIT_MS);
    await this.#untilTold(() => this.railkv.orders.cancel(reference, { buyer })).then(
      see,
      (error: unknown) => {
        if (!(error instanceof RailkvError) || !['NOT_A_HOLD', 'ALREADY_CANCELLED'].includes(error.reason))
          throw error;
      },
    );
    for (const sold of await this.#soldOf(reference, buyer))
      await this.#giveBack({ ...wish, ending: 'refund' }, sold, buyer, see);
  }

  /** Waits until a booking is confirmed, and returns the references of its sold orders. */
  async #soldOf(reference: string, buyer: string): Promise<string[]> {
    return await this.#untilTold(async () => {
      const { order, booking, confirming } = await this.railkv.orders.get(reference, { buyer });
      if (confirming || booking?.unanswered.length)
        throw new RailkvError('SERVER_BUSY', 'the booking is not confirmed yet');
      return (booking?.orders ?? [order])
        .filter(({ state }) => state === 'sold')
        .map((each) => each.reference);
    });
  }

  /** Pays for an order, and returns whether it has stopped waiting for its payment. */
  async #pay(
    { cards }: Wish,
    reference: string,
    buyer: string,
    see: (placed: PlacedOrder) => string,
  ): Promise<boolean> {
    const { orders } = this.railkv;
    const deadline = performance.now() + this.orders.patienceMs;
    const { url } = await this.#untilTold(() => orders.pay(reference, { buyer }));
    for (let tries = 0; performance.now() < deadline; tries += 1) {
      const card = cards[Math.min(tries, cards.length - 1)]!;
      const headers = {
        accept: 'application/json',
        'content-type': 'application/x-www-form-urlencoded',
      };
      // Ignore the bank's response or its absence, because the order's state shows whether the payment succeeded.
      await httpSend({ method: 'POST', url, headers, body: `card=${card}` }).catch(() => {});
      if (card === 'short' || card === 'foreign') return false;
      for (let looks = 1; looks <= 5 && performance.now() < deadline; looks += 1) {
        const placed = await this.#untilTold(() => orders.get(reference, { buyer }));
        if (see(placed) !== 'held' || placed.order.money?.state === 'paid') return true;
        await sleep(LOOK_MS * looks);
      }
    }
    return false;
  }

  async #giveBack(
    { ending, passengers: count }: Wish,
    reference: string,
    buyer: string,
    see: (placed: PlacedOrder) => string,
  ): Promise<void> {
    const { orders } = this.railkv;
    const some = ending === 'refund one' && count > 1 ? { passengers: [`${buyer}-1`] } : {};
    const quote = await this.#untilTold(() => orders.quoteRefund(reference, { buyer, ...some }));
    try {
      see(await this.#untilTold(() => orders.refund(reference, quote, { buyer, ...some })));
    } catch (error) {
      // ALREADY_REFUNDED means that an earlier attempt succeeded and its response was lost.
      if (!(error instanceof RailkvError) || error.reason !== 'ALREADY_REFUNDED') throw error;
      see(await this.#untilTold(() => orders.get(reference, { buyer })));
    }
  }

  /** Retries `ask`, which must be idempotent, until the result is final or `patienceMs` has passed. */
  async #untilTold<T>(ask: () => Promise<T>): Promise<T> {
    const deadline = performance.now() + this.orders.patienceMs;
    for (;;) {
      try {
        return await ask();
      } catch (error) {
        if (!(error instanceof RailkvError)) throw error;
        const passes = error.retry !== 'never' || error.reason === 'DEADLINE_EXCEEDED';
        if (!passes || performance.now() > deadline) throw error;
        await sleep(PAUSE_MS * (1 + Math.random()));
      }
    }
  }
}

const orders = JSON.parse(process.argv[2]!) as PassengerOrders;
const { connect, RailkvError } = await sdkOf(orders.dist);
const railkv = await connect({ seeds: orders.seeds, caller: 'counter' });
const passengers = new Passengers(orders, railkv);
const news = (): PassengerNews => ({ inFlight: passengers.inFlight, done: passengers.done });
process.once('disconnect', () => process.exit()); // the parent process has exited
const report = setInterval(() => process.send?.(news()), 100);
await passengers.run(JSON.parse(readFileSync(orders.wishes, 'utf8')) as Wish[]);
clearInterval(report);
await railkv.close();
process.send?.(news(), () => process.disconnect());
