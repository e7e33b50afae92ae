/**
 * Orders that are paid at the sandbox bank through the real payment service. Cards are declined, charged twice or charged late.
 * The bank is busy or slow, loses responses and webhooks, and crashes, as do the services. PaidIsKept: in the end the bank agrees
 * with the orders to the cent, no refund is pending, and every ticket is paid for.
 */

import type { RailkvClient } from '../../../src/client/api.js';
import type { Order } from '../../../src/client/types/ticket-types.js';
import type { Clock } from '../../../src/env/env.js';
import { RailkvError } from '../../../src/proto/errors.js';
import { pb } from '../../../src/proto/index.js';
import type { Caller } from '../../../src/proto/principal.js';
import type { HttpSend } from '../../../src/railway/services/http-exchange.js';
import { ProviderPayments } from '../../../src/railway/services/payments/payments-service.js';
import {
  type FaultProfile,
  noFaults,
  seededFaults,
} from '../../../src/railway/services/payments/sandbox/fault-profile.js';
import { SandboxProvider } from '../../../src/railway/services/payments/sandbox/sandbox-provider.js';
import { BankInMemory, SECRET } from '../../../src/railway/services/payments/testing/bank-in-memory.js';
import { disagreements } from '../../../src/railway/services/payments/testing/books-agree.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { ServiceProcesses } from './service-processes.js';
import { CLASS, LINES, planOf, SEGMENTS, stationOf } from './timetable.js';
import { pause, untilDone } from './until-done.js';

export const PAYER = 'payer';
const FARE = 100;
const TIMEOUT_MS = 5_000;
const LOOK_AGAIN_MS = 5_000;
/** The time after which the bank has no delayed events left. A refund may fail as late as three days after it was issued. */
const ALL_HAS_HAPPENED_MS = 4 * 86_400_000;
const RUN = { line: LINES[0] ?? '', train: 'B1', date: '2026-12-20' };

export class Payers {
  readonly #bank: BankInMemory;
  readonly #clock: Clock;
  readonly #services: ServiceProcesses<ProviderPayments>;
  /** The references of the orders that were placed. */
  readonly #held: string[] = [];
  #winding = false;
  #left: string | undefined = 'orders are still being placed';
  done = false;

  constructor(
    private readonly world: World,
    private readonly random: SeededRandom,
  ) {
    const ill = seededFaults(random.fork(), random.pick([0, 0.1, 0.3]));
    const now = (): FaultProfile => (world.calm ? noFaults : ill);
    const faults: FaultProfile = {
      call: () => now().call(),
      card: () => now().card(),
      webhook: () => now().webhook(),
    };
    const clock = world.clock();
    this.#clock = clock;
    this.#bank = new BankInMemory(clock, (request) => this.#takeWebhook(request), faults);
    this.#services = new ServiceProcesses(world, random.fork(), 'payments', (process) => {
      const options = { address: 'http://bank', secret: SECRET, notify: ['http://shop/webhooks/sandbox'] };
      const call = process.calling(async (request) => {
        await pause(world, random.between(1, 20));
        return await this.#bank.call(request);
      });
      return new ProviderPayments({
        store: process.railkv,
        provider: new SandboxProvider(options, call, process.clock),
        clusters: { own: 'sim', formerly: [] },
        env: process.env,
      });
    });
  }

  start(): void {
    void this.#run();
  }

  wind(): void {
    this.#winding = true;
  }

  renew(): void {
    this.#services.renew();
  }

  /** Describes what is not yet settled between the bank and the orders, or is undefined if everything is. */
  get left(): string | undefined {
    return this.#left;
  }

  readonly #takeWebhook: HttpSend = async ({ headers, body }) => {
    await pause(this.world, this.random.between(1, 20));
    const found = this.#services.any();
    if (found === undefined) throw new Error('nobody listens');
    const taken = found.service.takeWebhook({ provider: 'sandbox', headers, body: Buffer.from(body) });
    await Promise.race([taken, found.ended.then(() => Promise.reject(new Error('it has ended')))]);
    return { status: 200, headers: {}, body: '' };
  };

  async #run(): Promise<void> {
    const { world, random } = this;
    const client = await world.connect(PAYER);
    await untilDone(world, () => client.tickets.publish(planOf(RUN, 3), OPTIONS));
    this.#services.start();
    while (!this.#winding) {
      await pause(world, random.between(0, 1_500));
      const order = await this.#hold(client);
      if (order !== undefined) await this.#live(client, order);
      if (!world.calm && random.chance(0.1)) this.#bank.restart();
    }
    this.done = true;
    await this.#bank.bank.forward(ALL_HAS_HAPPENED_MS);
    do {
      this.#left = await this.#compare(client);
      if (this.#left !== undefined) await pause(world, LOOK_AGAIN_MS);
    } while (this.#left !== undefined);
  }

  /** Places a hold. A hold that is not acknowledged is never paid. */
  async #hold(client: RailkvClient): Promise<Order | undefined> {
    const { random } = this;
    const passengers = Array.from({ length: random.between(1, 2) }, (_, at) => `b${this.#held.length}-${at}`);
    const end = (stop: number) => ({ station: stationOf(stop), stop });
    const order = await client.ledger
      .hold({
        offer: { run: RUN, from: end(0), to: end(random.between(1, SEGMENTS)) },
        class: CLASS,
        passengers,
        fares: passengers.map(() => FARE),
        currency: 'CNY',
        holdMs: random.between(500, 8_000),
        ...OPTIONS,
      })
      .catch(() => undefined);
    if (order !== undefined) this.#held.push(order.reference);
    return order;
  }

  async #live({ tickets, ledger }: RailkvClient, { reference }: Order): Promise<void> {
    const { world, random } = this;
    const payment = await this.#ask(({ payments }) => payments.begin(reference, PAYER, this.#clock.wallMs()));
    if (random.chance(0.3)) await pause(world, random.between(0, 8_000));
    if (random.chance(0.2)) await tickets.cancel(reference, OPTIONS).catch(() => undefined);
    if (payment !== undefined && random.chance(0.8))
      for (let cards = random.between(1, 2); cards > 0; cards -= 1)
        await this.#bank.pay(payment.id).catch(() => undefined);
    if (random.chance(0.5)) await this.#ask(({ payments }) => payments.look(reference, PAYER));
    if (random.chance(0.3))
      await ledger.refund(reference, { owed: FARE / 2 }, OPTIONS).catch(() => undefined);
  }

  /**
   * Calls any running process of the payment service, and retries until one responds.
   * @returns undefined if the call was rejected
   */
  async #ask<T>(work: (service: ProviderPayments) => Promise<T>): Promise<T | undefined> {
    for (;;) {
      const found = this.#services.any();
      if (found !== undefined)
        try {
          const ended = found.ended.then(() => undefined);
          const answer = await Promise.race([work(found.service).then((value) => [value] as const), ended]);
          if (answer !== undefined) return answer[0];
        } catch (error) {
          if (error instanceof RailkvError && error.retry === 'never' && error.reason !== 'DEADLINE_EXCEEDED')
            return undefined;
        }
      await pause(this.world, 300);
    }
  }

  /**
   * Compares the orders with the bank.
   * @returns the first difference, or undefined if they agree
   */
  async #compare({ tickets }: RailkvClient): Promise<string | undefined> {
    const orders: Order[] = [];
    for (const reference of this.#held) {
      try {
        orders.push(await tickets.order(reference, { ...OPTIONS, read: 'linearizable' }));
      } catch (error) {
        if (error instanceof RailkvError && error.reason === 'ORDER_NOT_FOUND') continue; // deleted a day after it ended
        return `${reference} cannot be read: ${String(error)}`;
      }
    }
    for (const { reference, money } of orders) {
      const debts = money?.debts ?? [];
      if (debts.some(({ state }) => state === 'failed'))
        await this.#ask(({ payments }) => payments.refunds.payBackAgain(reference, PAYER)); // as an administrator does
      if (
        money?.state === 'open' ||
        money?.state === 'closing' ||
        debts.some(({ state }) => state !== 'back')
      )
        return `the money of ${reference} is ${money?.state}: ${JSON.stringify(debts)}`;
    }
    const payments = [];
    for await (const payment of this.#bank.provider.list(0)) payments.push(payment);
    const [difference] = disagreements(orders, payments);
    // A payment that arrived after its order was deleted is handled only when an administrator runs a reconciliation.
    if (difference !== undefined)
      await this.#ask((service) => drained(service.reconcile(PERSON, new pb.ReconcileRequest())));
    return difference;
  }
}

const OPTIONS = { timeoutMs: TIMEOUT_MS };
const PERSON: Caller = { id: 'person', role: 'operator' };

async function drained(all: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of all);
}
