/**
 * A `Gateway` for fast tests: the real SDK on a simulated cluster, with the real order and payment services and an in-memory bank.
 * Virtual time runs by itself while an SDK call is pending, so a test can simply await `app.request()`.
 */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import type { Attempt } from '../../src/client/client-transport.js';
import { connectOver } from '../../src/client/connect.js';
import { BarcodeVerifier, type RailkvClient, RailkvError } from '../../src/client/index.js';
import { silentLogger } from '../../src/env/env.js';
import { BarcodeSigner } from '../../src/proto/barcode.js';
import type { Caller } from '../../src/proto/principal.js';
import { type Method, ORDERS, PAYMENTS, PLACEMENT, ROOMS } from '../../src/proto/services.js';
import { readRules } from '../../src/services/orders/rules.js';
import type { Gateway, Identity } from '../../src/web/gateway.js';
import { Sales } from '../../src/web/sales/sales.js';
import { SimClientTransport } from '../sim/client-transport.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import { OrderServices } from '../sim/order-services.js';
import { connect, runOf } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { NodeClock } from '../sim/virtual-clock.js';

/** The trains G1 and G3 serve this journey, by way of JNK and NKH, with 25 second-class seats each. */
export const JOURNEY = { from: 'VNP', to: 'AOH', date: '2026-12-02' } as const;
/** The full fare of every journey, in fen. A `child` pays half, and an `infant` travels free. */
export const FARE = 55_300;

/** Takes the buyer from the header `x-railkv-caller`, which defaults to alice. */
export const headerIdentity: Identity = {
  buyerOfHeaders: async (context) => ({ name: context.req.header('x-railkv-caller') ?? 'alice' }),
  buyerOfSession: (context) => headerIdentity.buyerOfHeaders(context),
  signInUrl: () => undefined,
};

export interface SimGateway {
  readonly gateway: Gateway;
  readonly sales: Sales;
  /** `cluster.run(ms)` lets time pass. Call `cluster.shutDown()` after the test. */
  readonly cluster: Cluster;
  /** Its `fares` and `rules` can be replaced. A waiting room needs the sales mode `paid` and `services.rooms.start()`. */
  readonly services: OrderServices;
  /** An operator's client, for publishing, amending and delaying trains. */
  readonly railway: RailkvClient;
  readonly barcodes: BarcodeVerifier;
  /** Pays at the bank, given the id or the link of a payment. The order is sold when it is next read. */
  payAtBank(payment: string, card?: string): Promise<void>;
}

const SERVICES_ADDRESS = 'services.sim:7400';
const CALLER: Caller = { id: 'gateway', role: 'shop' };
/** An Ed25519 key with a seed of zeros. It is fixed, so that a test gets the same barcodes, and pages of the same size, in every run. */
const BARCODE_KEY = createPrivateKey({
  key: Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), Buffer.alloc(32)]),
  format: 'der',
  type: 'pkcs8',
});

export async function simGateway(
  options: Partial<ClusterOptions> & { readonly publicUrl?: string } = {},
): Promise<SimGateway> {
  const { publicUrl = 'http://localhost', ...clusterOptions } = options;
  const { cluster } = await trainOnSale({ nodes: 1, replicas: 1, ackQuorum: 1, ...clusterOptions }, 5, [
    runOf('G1'),
    runOf('G3'),
  ]);
  const services = await OrderServices.start(cluster, undefined, undefined, new BarcodeSigner(BARCODE_KEY));
  services.rules = readRules('reducedFares: { child: 50%, infant: free }', 'rules.yaml');
  const clock = new NodeClock(cluster.time);
  const env = { clock, random: cluster.random.fork(), log: silentLogger };
  const seeds = cluster.nodes.map(({ address }) => address);
  const transport = new TransportWithServices(cluster, services);
  const railkv = await cluster.finish(connectOver(transport, env, { seeds, caller: CALLER.id }));
  const driver = new TimeDriver(cluster);
  let keysMade = 0;
  const gateway: Gateway = {
    railkv: driver.client(railkv),
    clock,
    log: silentLogger,
    publicUrl,
    basePath: new URL(publicUrl).pathname.replace(/\/$/, ''),
    newKey: () => `test-key-${++keysMade}`,
  };
  return {
    gateway,
    sales: new Sales(gateway),
    cluster,
    services,
    railway: driver.client(await connect(cluster, 'railway')),
    barcodes: new BarcodeVerifier(
      createPublicKey(BARCODE_KEY).export({ type: 'spki', format: 'pem' }).toString(),
    ),
    payAtBank: async (payment, card) => {
      await driver.drive(services.bank.pay(payment.split('/').at(-1) ?? '', card));
    },
  };
}

/** Adds one service process to the simulated cluster. Its calls are encoded and decoded, but do not cross the simulated network. */
class TransportWithServices extends SimClientTransport {
  /** Makes the SDK send unary calls instead of opening a stream. */
  readonly callersVary = true;

  constructor(
    cluster: Cluster,
    private readonly services: OrderServices,
  ) {
    super(cluster);
  }

  override async unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    if (address !== SERVICES_ADDRESS) {
      const response = await super.unary(address, method, request, attempt);
      if (method.path !== PLACEMENT.getCluster.path) return response;
      return Object.assign(response as DR & object, { services: [SERVICES_ADDRESS] });
    }
    const { orders, payments, rooms, clock } = this.services;
    for (const [methods, service] of [
      [ORDERS, orders],
      [PAYMENTS, payments],
      [ROOMS, rooms],
    ] as const) {
      const name = Object.entries(methods).find(([, { path }]) => path === method.path)?.[0];
      if (name === undefined) continue;
      const decoded = method.requestDeserialize(method.requestSerialize(request));
      const call = [CALLER, decoded, clock.wallMs() + attempt.timeoutMs];
      const response = (await Reflect.apply(Reflect.get(service, name), service, call)) as R;
      return method.responseDeserialize(method.responseSerialize(response));
    }
    throw new RailkvError('NOT_IMPLEMENTED', `${method.path} is not simulated`);
  }
}

/** Runs virtual time while any of the calls that it was given is pending. */
class TimeDriver {
  #pending = 0;
  #isRunning = false;

  constructor(private readonly cluster: Cluster) {}

  /** Returns a client whose calls are driven. */
  client(client: RailkvClient): RailkvClient {
    const parts = Object.entries(client).map(([name, part]: [string, object]) => [name, this.#driven(part)]);
    return { ...Object.fromEntries(parts), close: () => this.drive(client.close()) };
  }

  drive<Value>(call: Promise<Value>): Promise<Value> {
    this.#pending += 1;
    if (!this.#isRunning) void this.#run();
    return call.finally(() => {
      this.#pending -= 1;
    });
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#pending > 0) await this.cluster.until(() => this.#pending === 0, 'the calls end', 120_000);
    this.#isRunning = false;
  }

  /** Drives the promises that an object's methods return, including those of an iterator such as `tickets.runs`. */
  #driven<Part extends object>(part: Part): Part {
    const methods = new Proxy(part, {
      get: (target, name) => {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== 'function') return member;
        return (...parameters: unknown[]) => {
          const result: unknown = Reflect.apply(member, part, parameters);
          if (result instanceof Promise) return this.drive(result);
          const isIterator = typeof result === 'object' && result !== null && Symbol.asyncIterator in result;
          return isIterator ? this.#driven(result) : result;
        };
      },
    });
    return methods;
  }
}
