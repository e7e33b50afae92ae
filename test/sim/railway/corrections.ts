/** Crosses the corrections of an unpaid order with a prepaid waiter, with payments and with crashes. The test counts the free seats itself. */
import type { Offer, Order } from '../../../src/client/index.js';
import { balanceOf } from '../../../src/railway/services/payments/sandbox/book.js';
import type { SeededRandom } from '../seeded-random.js';
import { type Diary, ensure } from './diary.js';
import type { Installation } from './installation.js';
import { unless } from './passengers.js';
import { COACH_SEATS } from './trains.js';

/** More than the daily limit on cancelled orders, which corrections must not use up. */
const CORRECTIONS = 5;

const seatsOf = ({ tickets }: Order): string[] => tickets.map(({ coach, seat }) => `${coach}-${seat}`);

export class Corrections {
  readonly #buyer: string;
  #free = 2 * COACH_SEATS;
  /** The number of seats for which the waiter still waits. */
  #awaited = 0;
  #orders = 0;

  /** @param offer A train without orders. */
  constructor(
    private readonly site: Installation,
    private readonly diary: Diary,
    private readonly random: SeededRandom,
    private readonly offer: Offer,
    private readonly fare: number,
  ) {
    this.#buyer = `typist${offer.departureMs}`;
  }

  async live(): Promise<void> {
    const { site, random, offer } = this;
    const { orders } = site.railkv;
    const buyer = this.#buyer;
    let { order } = await orders.place({ ...this.#request(random.between(3, 4)), buyer });
    this.#free -= order.tickets.length;
    this.#awaited = this.#free + 1;
    const { key, passengers } = this.#request(this.#awaited);
    const waiter = (await orders.placeWaiting({ key, passengers, choices: [{ offer, class: 'second' }] }))
      .order.reference;
    await site.pay((await orders.pay(waiter)).payment, 'good');
    for (let left = CORRECTIONS; left > 0 && order.state === 'held'; left -= 1) {
      order = await this.#correct(order);
      if (this.#awaited <= this.#free) [this.#free, this.#awaited] = [this.#free - this.#awaited, 0];
      const { state } = (await orders.get(waiter)).order;
      ensure(
        (state === 'sold') === (this.#awaited === 0),
        'WaitersGoFirst',
        `${waiter} is ${state}, but should lack ${this.#awaited} seats`,
      );
      await this.#checkOnly(order);
    }
  }

  /** @returns the buyer's order afterwards */
  async #correct(old: Order): Promise<Order> {
    const { site, random, diary } = this;
    const { orders } = site.railkv;
    const [buyer, had] = [this.#buyer, old.tickets.length];
    const count = Math.max(1, had + random.pick([0, 0, 0, 1, 1, -1]));
    const request = { ...this.#request(count), buyer, replaces: old.reference, timeoutMs: 2_000 };
    const place = () => unless(['SOLD_OUT', 'NOT_A_HOLD', 'ORDER_LIMIT'], orders.place(request));
    const link = random.chance(0.4) ? await orders.pay(old.reference, { buyer }) : undefined;
    // The bank takes the money of the card `lost` without a webhook, so that the store learns of it after the correction.
    const paying = link && site.pay(link.payment, random.pick(['good', 'lost']));
    if (link) await site.driver.sleep(random.pick([0, 1, 50]));
    const first = !link && random.chance(0.25) ? await site.crashDuring(1, place) : undefined;
    const placed = first ?? (await place());
    await paying;
    const outcome = typeof placed === 'string' ? placed : 'done';
    const due = count - had > this.#free ? 'SOLD_OUT' : 'done';
    const name = `the correction of ${old.reference} from ${had} to ${count} passengers`;
    ensure(
      outcome === due || (outcome === 'NOT_A_HOLD' && link !== undefined),
      'CorrectionsKeepSeats',
      `${name} is ${outcome}, not ${due}`,
    );
    const isRefused = typeof placed === 'string';
    const { order } = await orders.get(isRefused ? old.reference : placed.order.reference, { buyer });
    ensure(
      order.state === (isRefused && link ? 'sold' : 'held') &&
        (order.state === 'sold' || order.holdUntilMs === old.holdUntilMs) &&
        seatsOf(order)
          .slice(0, had)
          .every((seat, at) => seat === seatsOf(old)[at]),
      'CorrectionsKeepSeats',
      `${name} had ${seatsOf(old).join()} until ${old.holdUntilMs}, and leaves ${seatsOf(order).join()} ${order.state} until ${order.holdUntilMs}`,
    );
    this.#free += had - order.tickets.length;
    if (isRefused)
      diary.count(outcome === 'SOLD_OUT' ? 'refused correction' : 'payment before a correction', name);
    else if (link) diary.count('payment after a correction', name);
    if (!isRefused && this.#awaited > 0) diary.count('correction beside a waiter', name);
    return order;
  }

  /** The buyer's list has no other live order, and the bank keeps no other money of the buyer. */
  async #checkOnly({ reference, state, tickets }: Order): Promise<void> {
    const { site } = this;
    await site.settle();
    const listed = (await site.railkv.orders.list({ buyer: this.#buyer })).orders.map(({ order }) => order);
    const live = listed
      .filter((order) => order.state !== 'cancelled')
      .map((order) => order.reference)
      .join();
    ensure(
      live === reference,
      'CorrectionsKeepSeats',
      `the buyer of ${reference} has the live orders [${live}]`,
    );
    const kept = (await site.bank.bank.list(0))
      .filter(({ order }) => listed.some((each) => each.reference === order.reference))
      .reduce((sum, account) => sum + balanceOf(account), 0);
    const due = state === 'sold' ? tickets.length * this.fare : 0;
    ensure(
      kept === due,
      'PaidOnce',
      `the bank keeps ${kept} for ${reference} and the orders before it, not ${due}`,
    );
  }

  #request(count: number): { offer: Offer; class: string; key: string; passengers: string[] } {
    this.#orders += 1;
    const key = `${this.#buyer}-${this.#orders}`;
    return {
      offer: this.offer,
      class: 'second',
      key,
      passengers: Array.from({ length: count }, (_, at) => `${key}p${at}`),
    };
  }
}
