/**
 * Order and payment services for a simulated cluster, with an in-memory sandbox bank. There are several instances, each with its
 * own fares, because real instances read the fare files at different times.
 */

import type { RailkvClient } from '../../src/client/index.js';
import { silentLogger } from '../../src/env/env.js';
import type { pb } from '../../src/proto/index.js';
import type { Caller } from '../../src/proto/principal.js';
import type { FareTable } from '../../src/railway/fares/fare-table.js';
import { DEFAULT_RULES, type Rules } from '../../src/railway/sales/rules/rules.js';
import { Contacts } from '../../src/railway/services/contacts.js';
import { Itineraries } from '../../src/railway/services/itineraries/itineraries.js';
import { BuyerOrders } from '../../src/railway/services/orders/buyer-orders.js';
import { Orders } from '../../src/railway/services/orders/orders.js';
import { PassengerIds } from '../../src/railway/services/orders/passenger-ids.js';
import { PASSENGER_SECRET } from '../../src/railway/services/orders/testing/passenger-secret.js';
import { ProviderPayments } from '../../src/railway/services/payments/payments-service.js';
import { BankInMemory } from '../../src/railway/services/payments/testing/bank-in-memory.js';
import { Rooms } from '../../src/railway/services/rooms/rooms.js';
import { WebhookAddresses } from '../../src/railway/services/webhook-addresses.js';
import type { BarcodeSigner } from '../../src/rules/orders/barcode.js';
import type { Cluster } from './cluster.js';
import { connect } from './split-world.js';
import { NodeClock } from './virtual-clock.js';

export const ALICE: Caller = { id: 'alice', role: 'buyer' };
const DEADLINE_MS = 30_000;

/** All journeys of the train cost the same. */
export function flatFares(amount: number, currency = 'CNY'): FareTable {
  const stations = ['vnp', 'jnk', 'nkh', 'aoh'];
  const pairs = stations.flatMap((from) =>
    stations.map((to) => ({ at: 'fares.csv:2', line: '', from, to, class: 'second', amount })),
  );
  return { currency, pairs, rates: [], positions: [], notes: [] };
}

export class OrderServices {
  readonly orders: Orders;
  readonly payments: ProviderPayments;
  /** Call `start` on it to advance the queues. */
  readonly rooms: Rooms;
  readonly itineraries: Itineraries;
  fares = flatFares(55_300);
  rules: Rules = DEFAULT_RULES;

  private constructor(
    readonly cluster: Cluster,
    readonly bank: BankInMemory,
    readonly clock: NodeClock,
    readonly railkv: RailkvClient,
    barcodes: BarcodeSigner | undefined,
  ) {
    const env = { clock, log: silentLogger };
    this.payments = new ProviderPayments({
      store: railkv,
      allOrders: railkv,
      provider: bank.provider,
      clusters: { own: 'sim', formerly: [] },
      lists: new BuyerOrders(railkv.kv),
      env: { ...env, random: cluster.random.fork() },
    });
    this.itineraries = new Itineraries(railkv, () => this.rules, env);
    this.rooms = new Rooms(railkv, { ...env, random: cluster.random });
    this.orders = new Orders({
      ...env,
      railkv,
      payments: this.payments,
      rooms: this.rooms,
      passengerIds: new PassengerIds(railkv, { ...env, random: cluster.random }, PASSENGER_SECRET),
      sendsMail: true,
      barcodes,
      contacts: new Contacts(
        railkv.kv,
        { clock: env.clock, random: cluster.random.fork() },
        new WebhookAddresses(),
      ),
      tariff: () => ({ fares: this.fares, rules: this.rules }),
    });
  }

  /**
   * Starts an instance of the services.
   * @param beside another instance, whose bank this instance shares
   * @param calls wraps the instance's railkv client, so that a test can intercept its calls
   */
  static async start(
    cluster: Cluster,
    beside?: OrderServices,
    calls: (railkv: RailkvClient) => RailkvClient = (railkv) => railkv,
    barcodes?: BarcodeSigner,
  ): Promise<OrderServices> {
    const clock = new NodeClock(cluster.time);
    const railkv = calls(await connect(cluster, 'orders'));
    return new OrderServices(cluster, beside?.bank ?? new BankInMemory(clock), clock, railkv, barcodes);
  }

  get byMs(): number {
    return this.clock.wallMs() + DEADLINE_MS;
  }

  finish<T>(call: Promise<T>): Promise<T> {
    return this.cluster.finish(call);
  }

  place(
    key: string,
    {
      caller = ALICE,
      ...over
    }: Partial<pb.PlaceRequest.$Properties & pb.Purchase.$Properties> & { caller?: Caller } = {},
  ): Promise<pb.PlacedOrder.$Properties> {
    const { run = { line: 'jinghu', train: 'G1', date: '2026-12-02' }, price = 0, buyer = '' } = over;
    const passengers = over.passengers ?? [{ passengerId: `p-${key}` }];
    const purchase = {
      run,
      fromStop: over.fromStop ?? 0,
      toStop: over.toStop ?? 3,
      fromStation: over.fromStation ?? '',
      toStation: over.toStation ?? '',
      class: over.class ?? 'second',
      holdMs: over.holdMs ?? 0,
      passengers,
    };
    return this.orders.place(
      caller,
      {
        key,
        keyUse: over.keyUse ?? null,
        buyer,
        price,
        purchase,
        pay: over.pay ?? null,
        pass: over.pass ?? '',
      },
      this.byMs,
    );
  }

  get(reference: string, caller = ALICE): Promise<pb.PlacedOrder.$Properties> {
    return this.orders.get(caller, { reference }, this.byMs);
  }

  /** Pays for the order at the bank as a buyer does, and then reads the order. */
  async pay(reference: string): Promise<pb.PlacedOrder.$Properties> {
    const { payment } = await this.payments.begin(ALICE, { reference });
    await this.bank.pay(payment ?? '');
    return await this.get(reference);
  }

  refund(reference: string, back: number, passengerIds: string[] = []): Promise<pb.PlacedOrder.$Properties> {
    return this.orders.refund(ALICE, { reference, back, passengerIds }, this.byMs);
  }

  async quote(reference: string, passengerIds: string[] = []): Promise<pb.RefundQuote.$Properties> {
    return await this.orders.quoteRefund(ALICE, { reference, passengerIds }, this.byMs);
  }
}
