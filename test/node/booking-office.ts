/** The fixture of the booking tests: connecting trains on two lines, the order and payment services, and an SDK that calls them. */

import { it } from 'vitest';
import type {
  ChangeRequest,
  PlacedOrder,
  RailkvClient,
  RailkvError,
  RunKey,
  Trip,
} from '../../src/client/index.js';
import { sleep } from '../../src/env/sleep.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import type { Caller } from '../../src/proto/principal.js';
import { readRules } from '../../src/railway/sales/rules/rules.js';
import { Cluster } from '../sim/cluster.js';
import { dial, processEnv } from '../sim/connect-over.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { lineEntry, publishLater } from '../sim/sample-commands.js';
import { connect } from '../sim/split-world.js';

const STATIONS = ['VNP', 'JNK', 'NKH', 'AOH'];
/** By how many minutes each train follows G1. Trains take an hour from stop to stop, and the D trains are on the other line. */
const FOLLOWS = { G1: 0, G3: 10, G5: 120, D1: 40, D3: 180, D5: 600 };
export type Train = keyof typeof FOLLOWS;
/** The fare from one stop to the next. Refunds cost 10 %, because the trains leave in about 34 hours. */
export const FARE = 10_000;

export const runOf = (train: Train): RunKey => ({
  line: train.startsWith('G') ? 'jinghu' : 'coast',
  train,
  date: '2026-12-02',
});

export function ride(
  train: Train,
  from: number,
  to: number,
): { readonly offer: Trip; readonly class: string } {
  const at = (stop: number): Trip['from'] => ({ stop, station: STATIONS[stop]! });
  return { offer: { run: runOf(train), from: at(from), to: at(to) }, class: 'second' };
}

export const refusalOf = (call: Promise<unknown>): Promise<Record<string, string>> =>
  call.then(
    () => ({ reason: 'none' }),
    ({ reason, metadata }: RailkvError) => ({ reason, ...metadata }),
  );

export const statesOf = ({ booking }: PlacedOrder): string[] =>
  booking?.orders.map(({ run, state }) => `${run.train} ${state}`) ?? [];

export function buyerOf(services: OrderServices, caller: Caller = ALICE): Promise<RailkvClient> {
  const { cluster, clock } = services;
  return dial(cluster, caller.id, {
    env: processEnv(cluster, clock),
    role: caller.role,
    services: () => services,
  });
}

async function withTrains(): Promise<Cluster> {
  const cluster = await Cluster.start({ seed: 1 });
  const groups = await cluster.registerLines([lineEntry(), lineEntry('coast')]);
  for (const [train, minutes] of Object.entries(FOLLOWS)) {
    const command = publishLater(cluster.time.nowMs, runOf(train as Train), 60 * minutes, 1);
    await cluster.execute(groups[train.startsWith('G') ? 0 : 1]!, command);
  }
  return cluster;
}

export class BookingOffice {
  private constructor(
    readonly services: OrderServices,
    /** The client of the buyer. */
    readonly railkv: RailkvClient,
    readonly operator: RailkvClient,
    private readonly second: OrderServices,
  ) {}

  /** Runs a test in virtual time. Each train has five seats. */
  static async run(
    test: (office: BookingOffice) => Promise<void>,
    rules = '{}',
    start = withTrains,
  ): Promise<void> {
    const cluster = await start();
    try {
      const operator = await connect(cluster, 'operator');
      await cluster.finish(operator.operations.setSettings({ sales: salesToWire('paid') }));
      const services = await OrderServices.start(cluster);
      const stopOf = (station: string): number => STATIONS.indexOf(station.toUpperCase());
      const pairs = services.fares.pairs.map((pair) => ({
        ...pair,
        amount: FARE * Math.abs(stopOf(pair.to) - stopOf(pair.from)),
      }));
      services.fares = { ...services.fares, pairs };
      services.rules = readRules(rules, 'rules.yaml');
      services.payments.start();
      const railkv = await cluster.finish(buyerOf(services));
      const second = await OrderServices.start(cluster, services);
      await cluster.finish(test(new BookingOffice(services, railkv, operator, second)), 3_600_000);
    } finally {
      cluster.shutDown();
    }
  }

  /** The same buyer at a second service process. */
  async beside(): Promise<BookingOffice> {
    const { second, services } = this;
    Object.assign(second, { fares: services.fares, rules: services.rules });
    return new BookingOffice(second, await buyerOf(second), this.operator, services);
  }

  get orders(): RailkvClient['orders'] {
    return this.railkv.orders;
  }

  pass(ms: number): Promise<void> {
    return sleep(this.services.clock, ms);
  }

  /** Pays for an order, and returns it as it is then. */
  async paid(placing: PlacedOrder | Promise<PlacedOrder>): Promise<PlacedOrder> {
    const { reference } = (await placing).order;
    await this.services.bank.pay((await this.orders.pay(reference)).payment);
    return await this.orders.get(reference);
  }

  /** Holds all seats of a train for another buyer, and returns a function that frees them. */
  async fill(train: Train): Promise<() => Promise<unknown>> {
    const { ledger, tickets } = this.operator;
    const price = { fares: [1, 1, 1, 1, 1], currency: 'CNY' };
    const { reference } = await ledger.hold({
      ...ride(train, 0, 3),
      passengers: [...'vwxyz'],
      holdMs: 3_600_000,
      ...price,
    });
    return () => tickets.cancel(reference);
  }

  /** The number of seats that are free on the whole of each train. */
  free(...trains: Train[]): Promise<number[]> {
    return Promise.all(
      trains.map(async (train) =>
        Math.min(
          ...(await this.operator.tickets.run(runOf(train), { read: 'linearizable' })).inventory[0]!.free,
        ),
      ),
    );
  }

  /** The amount that the bank keeps of these orders' payments, once the refunds are made. */
  async kept(...placed: PlacedOrder[]): Promise<number> {
    await this.pass(3_000);
    let total = 0;
    for (const { order } of placed) {
      const payment = await this.services.bank.provider.get(order.money!.payment!);
      total += payment!.refunds.reduce((left, { amount }) => left - amount, payment!.paid!.amount);
    }
    return total;
  }

  async cancel(train: Train): Promise<void> {
    await this.operator.tickets.cancelRun({ run: runOf(train), reason: 'storm' });
    await this.pass(2_000);
  }

  async shift(train: Train, minutes: number): Promise<void> {
    const { tickets } = this.operator;
    const { run, stops, planVersion } = await tickets.run(runOf(train), { read: 'linearizable' });
    const moved = stops.map((stop) => ({
      ...stop,
      arrivalS: stop.arrivalS + 60 * minutes,
      departureS: stop.departureS + 60 * minutes,
    }));
    await tickets.amend({ run, baseVersion: planVersion, reason: 'works', stops: moved });
    await this.pass(2_000);
  }

  async delay(train: Train, minutes: number): Promise<void> {
    await this.operator.tickets.setDelays(runOf(train), {
      stops: STATIONS.map(() => ({ arrivalS: 60 * minutes, departureS: 60 * minutes })),
    });
    await this.pass(2_000);
  }
}

export const scene = (title: string, test: (office: BookingOffice) => Promise<void>, rules?: string): void =>
  it(title, () => BookingOffice.run(test, rules));

export const change = async (
  { orders }: BookingOffice,
  reference: string,
  request: ChangeRequest,
): Promise<PlacedOrder> => orders.change(reference, await orders.quoteChange(reference, request), request);
