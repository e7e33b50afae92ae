/**
 * Books itineraries, ticket changes and waitlist requests on three small trains, and settles their links as two competing payment
 * services would: late, concurrently and repeatedly. Each booking is audited once it has settled.
 * - AllLegsOrNone: an itinerary is sold as a whole or not at all.
 * - OneTicketAfterAChange: the passenger has either the old ticket or the new one.
 * - AtMostOneChoice: only one choice of a waitlist request is ever sold.
 * - LinksConserveMoney: the orders together have exactly what the buyer paid, and a primary exists while its payment is in use.
 * - LinksSettle: no hold and no pending link is left.
 */

import type {
  LinkKind,
  LinkRequest,
  Order,
  OrderLink,
  RailkvClient,
  RunKey,
} from '../../../src/client/index.js';
import { payerLink } from '../../../src/rules/orders/order-links.js';
import { formatOrderReference } from '../../../src/rules/orders/order-reference.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { Actor } from './actor.js';
import { CLASS, LINKED_BUYER, LINKED_RUNS, planOf, SEGMENTS, stationOf } from './timetable.js';
import { attempt, pause, untilCertain, untilDone } from './until-done.js';

const OPTIONS = { timeoutMs: 5_000 };
const BUYERS = 5;
const FARE = 100;
const LOWER_FARE = 60;
/** A booking must settle within this many rounds of outbox tasks after its primary has decided. */
const ROUNDS_MAX = 3;

export class LinkedBookings extends Actor {
  protected async run(): Promise<void> {
    const { world } = this;
    const client = await world.connect(LINKED_BUYER);
    for (const run of LINKED_RUNS)
      await untilDone(world, () => client.tickets.publish(planOf(run, 1), OPTIONS));
    await Promise.all(Array.from({ length: BUYERS }, (_, buyer) => this.#book(client, buyer)));
    this.done = true;
  }

  async #book(client: RailkvClient, buyer: number): Promise<void> {
    const { world, random } = this;
    for (let turn = 0; !this.winding; turn += 1) {
      const name = `b${buyer}-${turn}`;
      const untilMs = Math.round(world.wallMs) + random.between(500, 3_000);
      const block = {
        run: random.pick(LINKED_RUNS),
        name,
        class: CLASS,
        fromStop: 0,
        toStop: SEGMENTS,
        seats: 1,
        untilMs,
      };
      if (random.chance(0.5)) await attempt(client.tickets.block(block, OPTIONS));
      const booking = new Booking(world, random, client, name);
      await booking[random.pick(['itinerary', 'change', 'waitlist', 'waitlist'] as const)]();
      await booking.returnTickets();
    }
  }
}

const isSold = ({ state }: Order): boolean => state === 'sold';
const isUnsettled = ({ state, links }: Order): boolean =>
  state === 'held' || !!links?.some(({ pending }) => pending);

class Booking {
  /** The run of each order. The first is the primary's. */
  readonly #runs: RunKey[];
  readonly #placed: string[] = [];
  /** The amount that the bank has charged for each order. The order's reference is also the id of its payment. */
  readonly #charged = new Map<string, number>();

  constructor(
    private readonly world: World,
    private readonly random: SeededRandom,
    private readonly client: RailkvClient,
    private readonly name: string,
  ) {
    const first = random.between(0, LINKED_RUNS.length - 1);
    this.#runs = [...LINKED_RUNS.slice(first), ...LINKED_RUNS.slice(0, first)].slice(0, random.between(2, 3));
  }

  async itinerary(): Promise<void> {
    const legs = this.#runs.length;
    if (await this.#holdAll('leg')) await this.#mayPay(0, FARE + (legs - 1) * LOWER_FARE);
    const sold = (await this.#finish()).filter(isSold).length;
    this.#require(sold === 0 || sold === legs, 'AllLegsOrNone', `${sold} of ${legs} legs are sold`);
  }

  async waitlist(): Promise<void> {
    if (await this.#holdAll('choice', Math.round(this.world.wallMs) + this.random.between(1_000, 6_000)))
      await this.#mayPay(0, FARE);
    const sold = (await this.#finish()).filter(
      ({ state }) => state === 'sold' || state === 'refunded',
    ).length;
    this.#require(sold <= 1, 'AtMostOneChoice', `${sold} choices were sold`);
  }

  async change(): Promise<void> {
    const { random, world } = this;
    if (!(await this.#hold(0, FARE, [])) || (await this.#pay(this.#reference(0), FARE))?.state !== 'sold')
      return;
    if (random.chance(0.3)) this.#runs[1] = this.#runs[0]!;
    const link = { reference: this.#reference(0), kind: 'change', role: 'secondary', refund: 30 } as const;
    if (random.chance(0.7))
      await this.#hold(1, LOWER_FARE, [
        { ...link, share: LOWER_FARE, untilMs: Math.round(world.wallMs) + random.between(0, 4_000) },
      ]);
    else if (await this.#hold(1, 2 * FARE, [link])) await this.#mayPay(1, 2 * FARE);
    const sold = (await this.#finish()).filter(isSold).length;
    this.#require(sold === 1, 'OneTicketAfterAChange', `the passenger has ${sold} tickets`);
  }

  async returnTickets(): Promise<void> {
    await pause(this.world, this.random.between(100, 800));
    for (const reference of this.#placed)
      await attempt(this.client.ledger.refund(reference, { owed: 10 }, OPTIONS));
  }

  #require(holds: boolean, property: string, message: string): void {
    if (!holds) this.world.fail(property, `booking ${this.name}: ${message}`);
  }

  // --- the buyer and the order service ---

  #reference(at: number): string {
    return formatOrderReference({ ...this.#runs[at]!, orderId: `${this.name}-${at}` });
  }

  async #holdAll(kind: LinkKind, waitUntilMs = 0): Promise<boolean> {
    const others = [...this.#runs.keys()].slice(1);
    const share = kind === 'leg' ? LOWER_FARE : 0;
    const links = others.map(
      (at): LinkRequest => ({ reference: this.#reference(at), kind, role: 'primary', share }),
    );
    if (!(await this.#hold(0, FARE, links, waitUntilMs))) return false;
    const link: LinkRequest = { reference: this.#reference(0), kind, role: 'secondary', share: LOWER_FARE };
    return (await Promise.all(others.map((at) => this.#hold(at, LOWER_FARE, [link], waitUntilMs)))).every(
      Boolean,
    );
  }

  async #hold(at: number, fare: number, links: LinkRequest[], waitUntilMs = 0): Promise<boolean> {
    const { random, name } = this;
    const end = (stop: number) => ({ station: stationOf(stop), stop });
    const request = {
      offer: { run: this.#runs[at]!, from: end(random.pick([0, 0, 2])), to: end(SEGMENTS) },
      class: CLASS,
      passengers: [name],
      fares: [fare],
      currency: 'CNY',
      holdMs: random.between(300, 4_000),
      requestId: `${name}-${at}`,
      links,
      waitUntilMs,
      ...OPTIONS,
    };
    this.#placed.push(this.#reference(at));
    return (await untilCertain(this.world, () => this.client.ledger.hold(request))) !== undefined;
  }

  async #mayPay(at: number, amount: number): Promise<void> {
    await pause(this.world, this.random.between(0, 600));
    if (this.random.chance(0.85)) await this.#pay(this.#reference(at), amount);
  }

  async #pay(reference: string, amount: number): Promise<Order | undefined> {
    const paid = { payment: reference, amount, currency: 'CNY' };
    const order = await untilCertain(this.world, () => this.client.ledger.paid(reference, paid, OPTIONS));
    if (order !== undefined) this.#charged.set(reference, amount);
    return order;
  }

  /** Lets the booking take its course, cancels it if it is still undecided, and audits its money. @returns its orders */
  async #finish(): Promise<Order[]> {
    const { world, random, client } = this;
    const service = async (): Promise<void> => {
      await pause(world, random.between(0, 1_500));
      await this.#doTasks(await this.#readAll());
    };
    await Promise.all([service(), service()]);
    for (const [reference, amount] of this.#charged) await this.#pay(reference, amount); // a repeated webhook
    for (const { reference } of (await this.#readAll()).filter(
      (order) => order.state === 'held' && !payerLink(order),
    ))
      while ((await this.#read(reference))?.state === 'held')
        if (!(await attempt(client.tickets.cancel(reference, OPTIONS)))) await pause(world, 500);
    let orders = await this.#readAll();
    for (let round = 0; orders.some(isUnsettled); round += 1) {
      this.#require(
        round < ROUNDS_MAX,
        'LinksSettle',
        `${orders.find(isUnsettled)?.reference} is not settled`,
      );
      await this.#doTasks(orders);
      orders = await this.#readAll();
    }
    const charged = [...this.#charged.values()].reduce((sum, amount) => sum + amount, 0);
    const paid = orders.reduce((sum, { money }) => sum + (money?.paid ?? 0), 0);
    this.#require(
      paid === charged,
      'LinksConserveMoney',
      `the bank charged ${charged}, but the orders have ${paid}`,
    );
    return orders;
  }

  // --- the payment service ---

  #read(reference: string): Promise<Order | undefined> {
    return untilCertain(this.world, () =>
      this.client.tickets.order(reference, { ...OPTIONS, read: 'linearizable' }),
    );
  }

  /** Reads until two rounds agree, because a delayed command can move money between the reads of one round. */
  async #readAll(): Promise<Order[]> {
    for (let last = ''; ;) {
      const orders: Order[] = [];
      for (const reference of this.#placed)
        orders.push(...[await this.#read(reference)].filter((order) => order !== undefined));
      const seen = JSON.stringify(orders.map(({ state, money, links }) => [state, money, links]));
      if (seen === last) return orders;
      last = seen;
    }
  }

  /** Handles the secondaries first, so that a choice also asks a primary that has already decided. */
  async #doTasks(orders: readonly Order[]): Promise<void> {
    for (const order of orders.toReversed())
      for (const link of order.links ?? []) {
        if (link.role === 'primary') {
          if (link.pending) await this.#deliver(order.reference, link.reference);
        } else if (link.pending) {
          await this.#transfer(order, link);
          await this.#linked(order.reference, link);
        } else if (link.share > 0 && order.money?.state === 'closing') {
          if (link.kind !== 'leg') await this.#transfer(order, link);
          await this.#deliver(link.reference, order.reference);
        }
      }
  }

  async #transfer(
    { reference: to, departureMs }: Order,
    { reference, share, refund = 0, untilMs = 0 }: OrderLink,
  ): Promise<void> {
    const transfer = { to, passengers: [this.name], amount: share, refund, untilMs, departureMs };
    for (let copies = this.random.between(1, 2); copies > 0; copies -= 1)
      await untilCertain(this.world, () => this.client.ledger.transfer(reference, transfer, OPTIONS));
  }

  /** Carries the primary's decision to a secondary, unless the primary is still undecided. */
  async #deliver(from: string, to: string): Promise<void> {
    const { ledger } = this.client;
    const primary = await this.#read(from);
    if (primary?.state === 'held') return;
    const link = primary?.links?.find(({ reference }) => reference === to);
    await untilCertain(this.world, () =>
      link?.amount
        ? ledger.paid(to, { payment: from, amount: link.amount, currency: 'CNY' }, OPTIONS)
        : ledger.unpaid(to, from, OPTIONS),
    );
    if (link !== undefined) await this.#linked(from, link);
  }

  async #linked(reference: string, link: OrderLink): Promise<void> {
    await untilCertain(this.world, () => this.client.ledger.linked(reference, link, OPTIONS));
  }
}
