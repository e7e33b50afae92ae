/** Applications that buy tickets throughout a disaster. Each keeps its client, with the routes and the session that it has. */

import { type Order, type RailkvClient, RailkvError, type RunKey } from '../../../src/client/index.js';
import { sleep } from '../../../src/env/sleep.js';
import type { SeededRandom } from '../seeded-random.js';
import { CLASS } from '../workload/timetable.js';
import type { Ledger, Sale } from './ledger.js';
import type { Site } from './site.js';
import { attempt, type Story } from './story.js';
import { offerOf } from './timetable.js';

const BUSY_CLIENTS = 2;
const CALL = { timeoutMs: 2_500 };
const REFUND_CHANCE = 0.15;

export const seatOf = ({ tickets }: Order): string =>
  tickets.map(({ coach, seat }) => `${coach}-${seat}`).join();

export class Buyers {
  /** How many of the background purchases have had an unknown outcome. */
  unknown = 0;
  /** The mean pause between two purchases of a client. */
  pauseMs = 150;
  /** Called for each order that the cluster accepts. */
  onOrder: ((run: RunKey, askedMs: number) => void) | undefined;
  /** The clients that keep buying, and last one that rests during the disaster, so that its session and routes grow old. */
  #clients: RailkvClient[] = [];
  #tasks: Promise<void>[] = [];
  #isBuying = false;
  #orders = 0;

  constructor(
    private readonly site: Site,
    private readonly ledger: Ledger,
    private readonly story: Story,
    private readonly random: SeededRandom,
    /** The runs that the railway has put on sale. */
    readonly runs: RunKey[],
  ) {}

  get clients(): readonly RailkvClient[] {
    return this.#clients;
  }

  /** Starts the applications as new processes. */
  async connect(): Promise<void> {
    for (const client of this.#clients.splice(0)) await this.site.driver.drive(client.close());
    while (this.#clients.length <= BUSY_CLIENTS)
      this.#clients.push(await this.site.connectWithServices('shop'));
  }

  start(): void {
    this.#isBuying = true;
    this.#tasks = this.#clients.slice(0, BUSY_CLIENTS).map((client) => this.#keepBuying(client));
    for (const task of this.#tasks) this.story.spawn(task);
  }

  async stop(): Promise<void> {
    this.#isBuying = false;
    await this.site.driver.drive(Promise.all(this.#tasks));
  }

  /** Lets the resting client read every run in the background, which puts the present positions into its session. */
  browse(): void {
    const { tickets } = this.#clients.at(-1)!;
    for (const run of this.runs)
      this.story.spawn(attempt(tickets.run(run, { ...CALL, read: 'linearizable' })));
  }

  async #keepBuying(client: RailkvClient): Promise<void> {
    const random = this.random.fork();
    while (this.#isBuying) {
      const sale = await attempt(this.buy(client, random.pick(this.runs)));
      if (sale instanceof RailkvError && sale.reason === 'UNKNOWN') this.unknown += 1;
      if (!(sale instanceof RailkvError) && this.site.takesPayments && random.chance(REFUND_CHANCE))
        await attempt(this.#refund(client, random.pick([...this.ledger.sales.values()])));
      await sleep(this.site.clock, random.between(0, 2 * this.pauseMs));
    }
  }

  /** @throws RailkvError if the buyer does not get a ticket */
  async buy(client: RailkvClient, run: RunKey): Promise<Sale> {
    this.#orders += 1;
    const key = `o${this.#orders}`;
    const request = { offer: offerOf(run), class: CLASS, passengers: [`p${key}`], ...CALL };
    const buyer = this.site.takesPayments ? `buyer-${key}` : 'shop';
    const askedMs = this.site.cluster.time.nowMs;
    let order: Order;
    if (!this.site.takesPayments) {
      order = await client.tickets.buy(request);
      this.onOrder?.(run, askedMs);
    } else {
      const { reference } = (await client.orders.place({ ...request, key, buyer })).order;
      this.onOrder?.(run, askedMs);
      order = await this.#pay(client, reference, buyer);
    }
    if (order.state !== 'sold') throw new RailkvError('UNKNOWN', `${order.reference} is ${order.state}`);
    return this.ledger.acknowledge({ reference: order.reference, run, buyer, seat: seatOf(order) });
  }

  async #pay(client: RailkvClient, reference: string, buyer: string): Promise<Order> {
    const { payment } = await client.orders.pay(reference, { buyer, ...CALL });
    await sleep(this.site.clock, this.random.between(0, 100));
    await this.site.bank.pay(payment);
    return (await client.orders.get(reference, { buyer, ...CALL })).order;
  }

  async #refund(client: RailkvClient, sale: Sale): Promise<void> {
    if (sale.fee !== undefined) return;
    const options = { buyer: sale.buyer, ...CALL };
    const quote = await client.orders.quoteRefund(sale.reference, options);
    sale.fee = quote.fee;
    await client.orders.refund(sale.reference, quote, options);
  }
}
