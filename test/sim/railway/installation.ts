/**
 * The railway's installation of railkv, all of it production code: one node, one or two processes of services, the sandbox bank and the CLI.
 * They share a virtual clock that jumps from one event to the next.
 */

import { createPrivateKey, createPublicKey } from 'node:crypto';
import { join } from 'node:path';
import { runCli } from '../../../src/cli/program.js';
import type { Terminal } from '../../../src/cli/terminal.js';
import type { ClientTransport } from '../../../src/client/client-transport.js';
import { BarcodeVerifier, type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { type Env, silentLogger } from '../../../src/env/env.js';
import { readGroup, verifyGroup } from '../../../src/ops/backup/group-file.js';
import { readManifest } from '../../../src/ops/backup/manifest.js';
import { SALES_MODES, type SalesMode } from '../../../src/proto/placement-names.js';
import { loadFares } from '../../../src/railway/fares/fare-folder.js';
import { readRules } from '../../../src/railway/sales/rules/rules.js';
import { factoriesOf } from '../../../src/railway/services/main/make-services.js';
import type { Notifications, Orders, Payments } from '../../../src/railway/services/main/run-services.js';
import { readTemplates } from '../../../src/railway/services/main/template-files.js';
import type { Tariff } from '../../../src/railway/services/orders/tariff.js';
import { PASSENGER_SECRET } from '../../../src/railway/services/orders/testing/passenger-secret.js';
import { cardOf } from '../../../src/railway/services/payments/sandbox/cards.js';
import { BankInMemory } from '../../../src/railway/services/payments/testing/bank-in-memory.js';
import { Rooms } from '../../../src/railway/services/rooms/rooms.js';
import { BarcodeSigner } from '../../../src/rules/orders/barcode.js';
import { planRestore, restoreReplica, takePlacementRows } from '../../../src/server/recovery/restore.js';
import { NodeStore } from '../../../src/store/node-store.js';
import { SimClientTransport } from '../client-transport.js';
import { Cluster, SimNode } from '../cluster.js';
import { connectOver } from '../connect-over.js';
import { projectRoot } from '../planted/project-root.js';
import { ServicesTransport } from '../services-transport.js';
import { TimeDriver } from '../time-driver.js';
import { NodeClock } from '../virtual-clock.js';
import { type Diary, ensure } from './diary.js';

const RULES = 'timezone: UTC, unpaidOrders: 20, droppedADay: 100';
const TEMPLATES = readTemplates(join(projectRoot(), 'examples/messages'));
/** An Ed25519 key with a seed of zeros. */
const BARCODE_KEY = createPrivateKey({
  key: Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), Buffer.alloc(32)]),
  format: 'der',
  type: 'pkcs8',
});
export const BARCODES = new BarcodeVerifier(
  createPublicKey(BARCODE_KEY).export({ type: 'spki', format: 'pem' }).toString(),
);
/** Only a jump of at least this length makes timers fire, because each round of them costs as much as an order. */
const LONG_JUMP_MS = 3 * 3_600_000;
/** The time that passes after a long jump, in which overdue timers do their work. */
const WAKING_MS = 150;
/** A task that was interrupted is delivered again within two minutes. */
const SETTLED_WITHIN_MS = 150_000;
/** The tasks of a consumer whose stream has broken are delivered again within this time. */
const REDELIVERED_WITHIN_MS = 3_000;

interface ServiceProcess {
  readonly clock: NodeClock;
  readonly railkv: RailkvClient;
  readonly orders: Orders;
  readonly payments: Payments;
  readonly notifications: Notifications;
  readonly rooms: Rooms;
}

export interface CliResult {
  readonly code: number;
  readonly json: unknown;
}

export class Installation {
  readonly cluster: Cluster;
  readonly driver: TimeDriver;
  readonly bank: BankInMemory;
  /** One line for each message to a buyer. */
  readonly messages: string[] = [];
  /** While this is true, the services cannot write plain keys, such as the buyers' order lists. */
  keysFail = false;
  readonly sales: SalesMode;
  readonly processes: number;
  restoredMs = 0;
  readonly #formerly: string[] = [];
  /** The clock of the bank and the clients. */
  readonly clock: NodeClock;
  #client: RailkvClient | undefined;
  #services: ServiceProcess[] = [];
  #calls = 0;
  #tariff: Tariff | undefined;
  /** When the bank will receive the last of the late payments. */
  #lateMoneyMs: number | undefined;
  /** The services crash when they have completed this many more commands on linked orders. */
  #commandsLeft = Number.POSITIVE_INFINITY;

  constructor(
    seed: number,
    private readonly diary: Diary,
    /** The entries of the rules file, in YAML's flow style. */
    private readonly rules = RULES,
  ) {
    this.sales = SALES_MODES[seed % SALES_MODES.length]!;
    this.processes = 1 + (seed % 2);
    this.cluster = new Cluster({ seed, nodes: 1, replicas: 1, ackQuorum: 1, sales: this.sales });
    this.driver = new TimeDriver(this.cluster.time);
    this.clock = new NodeClock(this.cluster.time);
    this.bank = new BankInMemory(this.clock, async ({ headers, body }) => {
      await this.#running.payments.takeWebhook({ provider: 'sandbox', headers, body: Buffer.from(body) });
      return { status: 200, headers: {}, body: '' };
    });
  }

  get nowMs(): number {
    return this.clock.wallMs();
  }

  /** An operator's client, whose calls let virtual time pass. */
  get railkv(): RailkvClient {
    if (this.#client === undefined) throw new Error('the cluster has not started');
    return this.#client;
  }

  /** Calls and webhooks alternate between the processes. */
  get #running(): ServiceProcess {
    if (this.#services.length === 0) throw new RailkvError('UNREACHABLE', 'the services are down');
    return this.#services[this.#calls++ % this.#services.length]!;
  }

  get #node(): SimNode {
    return this.cluster.nodes[0]!;
  }

  async start(): Promise<void> {
    await this.cluster.bootstrap();
    await this.#connect();
  }

  stop(): void {
    for (const { clock } of this.#services) clock.kill();
    this.cluster.shutDown();
  }

  /** The bank does not respond to the card `lost`. Only the order shows whether a payment succeeded. */
  async pay(payment: string, card: string): Promise<void> {
    await this.driver.drive(this.bank.pay(payment, card).catch(() => undefined));
    const { lateMs } = cardOf(card);
    if (lateMs !== undefined) this.#lateMoneyMs = this.nowMs + lateMs;
  }

  /** After a short jump, only the wall clocks have moved. A long one is like suspending all machines. */
  async jumpTo(wallMs: number): Promise<void> {
    const lateMs = this.#lateMoneyMs;
    if (lateMs !== undefined && lateMs <= wallMs) {
      // Late money arrives at its own time, because a jump would otherwise delay it by days.
      this.#lateMoneyMs = undefined;
      await this.jumpTo(lateMs);
      await this.driver.drive(this.bank.bank.forward(0));
      await this.driver.sleep(WAKING_MS);
    }
    const jumpMs = Math.max(0, wallMs - this.nowMs);
    if (jumpMs >= LONG_JUMP_MS) {
      await this.driver.sleep(WAKING_MS);
      const { time } = this.cluster;
      time.skipTo(time.nowMs + wallMs - this.nowMs);
      return await this.driver.sleep(WAKING_MS);
    }
    for (const clock of [this.clock, this.#node.clock, ...this.#services.map((each) => each.clock)])
      clock.offsetMs += jumpMs;
  }

  /** Waits until the services have made every refund and sent every message. */
  async settle(): Promise<void> {
    const endMs = this.nowMs + SETTLED_WITHIN_MS;
    for (let pauseMs = 200; ; pauseMs *= 2) {
      await this.driver.sleep(Math.min(pauseMs, 10_000));
      const { waiting, orders } = await this.railkv.ledger.listOutbox({ limit: 1 });
      if (waiting === 0) return;
      ensure(
        this.nowMs < endMs,
        orders[0]?.order.links ? 'LinksSettle' : 'CommandsSucceed',
        `a task stays pending: ${JSON.stringify(orders[0])}`,
      );
    }
  }

  /** Runs a command of the CLI in this process. It must exit with one of `codes`. */
  async cli(args: readonly string[], codes: readonly number[] = [0]): Promise<CliResult> {
    let out = '';
    let err = '';
    const terminal: Terminal = {
      out: (text) => {
        out += String(text);
      },
      err: (text) => {
        err += text;
      },
      outIsTty: false,
      errIsTty: false,
      inIsTty: false,
      columns: undefined,
      env: { RAILKV_CLUSTER: this.#node.address, RAILKV_TIMEZONE: 'UTC' },
      now: () => this.nowMs,
      pause: (ms) => this.driver.sleep(ms),
      ask: () => Promise.resolve(''),
      readInput: () => Promise.resolve(new Uint8Array()),
    };
    const connect = () => Promise.resolve({ ...this.railkv, close: () => Promise.resolve() });
    const host = { terminal, connect, defaultCaller: () => 'railway', version: 'sim', main: '' };
    const code = await runCli([...args, '-o', 'json'], host);
    // A path differs between two runs of a seed, so only its last part is recorded.
    const command = `railkv ${args.map((arg) => arg.replace(/^\/.*\//, '')).join(' ')}`;
    this.diary.note(`${command}: exit code ${code}`);
    ensure(codes.includes(code), 'CommandsSucceed', `${command} exited with code ${code}: ${out}${err}`);
    return { code, json: JSON.parse(out) };
  }

  /** Reads the fares of a feed, as the services do when its files change. */
  async loadFares(feed: string): Promise<void> {
    this.#tariff = { fares: await loadFares(feed), rules: readRules(`{ ${this.rules} }`, 'rules.yaml') };
  }

  /** Starts the services, after killing those that run. */
  async restartServices(): Promise<void> {
    await this.#killServices();
    while (this.#services.length < this.processes) await this.#startServices();
  }

  async #startServices(): Promise<void> {
    const clock = new NodeClock(this.cluster.time);
    clock.offsetMs = this.clock.offsetMs;
    const env = this.#env(clock);
    const railkv = this.#withFailingKeys(
      await this.#dial(new SimClientTransport(this.cluster), 'services', env),
    );
    this.#countCommands(railkv);
    const factories = factoriesOf({
      formerly: [...this.#formerly],
      tariff: () => this.#tariff!,
      provider: 'sandbox',
      bank: undefined,
      passengerSecret: PASSENGER_SECRET,
      providers: [this.bank.provider],
      notifications: { templates: TEMPLATES, show: (line) => this.messages.push(line) },
      barcodes: new BarcodeSigner(BARCODE_KEY),
    });
    const dependencies = { railkv, clusterId: this.#node.config.clusterId, env, http: 'shop' };
    const payments = factories.payments(dependencies);
    const rooms = new Rooms(railkv, env);
    const orders = factories.orders(dependencies, payments, rooms);
    const notifications = await factories.notifications(dependencies);
    for (const worker of [orders, payments, notifications]) worker.start?.();
    this.#services.push({ clock, railkv, orders, payments, notifications, rooms });
  }

  /**
   * Makes a call, during which the services crash if they complete `commands` commands. They are then restarted.
   * @returns undefined if the crash made the call fail
   */
  async crashDuring<Value>(commands: number, call: () => Promise<Value>): Promise<Value | undefined> {
    this.#commandsLeft = commands;
    const result = await call().catch((error: unknown) => {
      if (this.#commandsLeft > 0 || !(error instanceof RailkvError)) throw error;
      return undefined;
    });
    const hasCrashed = this.#commandsLeft <= 0;
    this.#commandsLeft = Number.POSITIVE_INFINITY;
    if (hasCrashed) {
      await this.restartServices();
      await this.driver.sleep(REDELIVERED_WITHIN_MS);
    }
    return result;
  }

  /**
   * Makes a call, during which every `Unpaid` of the services times out.
   * @returns a function that lets those commands arrive late
   */
  async delayUnpaid(call: () => Promise<unknown>): Promise<() => Promise<void>> {
    const ledgers = this.#services.map(({ railkv: { ledger } }) => ({
      ledger,
      send: ledger.unpaid.bind(ledger),
    }));
    const delayed: Parameters<RailkvClient['ledger']['unpaid']>[] = [];
    for (const { ledger } of ledgers)
      ledger.unpaid = (...command) => {
        delayed.push(command);
        return Promise.reject(new RailkvError('DEADLINE_EXCEEDED', 'the command is delayed'));
      };
    await call();
    for (const { ledger, send } of ledgers) ledger.unpaid = send;
    return async () => {
      for (const command of delayed) await this.railkv.ledger.unpaid(...command);
    };
  }

  #countCommands(railkv: RailkvClient): void {
    const { ledger } = railkv;
    for (const name of ['hold', 'paid', 'unpaid', 'transfer', 'linked'] as const) {
      const send = ledger[name].bind(ledger);
      Reflect.set(ledger, name, async (...call: unknown[]): Promise<unknown> => {
        const result: unknown = await Reflect.apply(send, ledger, call);
        this.#commandsLeft -= 1;
        if (this.#commandsLeft !== 0) return result;
        this.diary.count('crash between two commands', `after ${name}`);
        await railkv.close();
        throw new RailkvError('UNREACHABLE', 'the services are down');
      });
    }
  }

  /** Cuts the node's power, and starts it again. */
  async restartNode(): Promise<void> {
    this.#node.kill();
    await this.driver.drive(this.#node.start());
  }

  /** Destroys the cluster, and replaces it as `railkv snapshot restore` does, but on a simulated disk. The services stay down. */
  async restore(directory: string): Promise<void> {
    await this.#killServices();
    await this.railkv.close();
    const { cluster } = this;
    const lost = this.#node;
    lost.kill();
    this.restoredMs = this.nowMs;
    this.#formerly.push(lost.config.clusterId);
    const node = new SimNode(cluster, { ...lost.config, clusterId: `sim-${this.#formerly.length}` });
    node.clock.offsetMs = this.clock.offsetMs;
    cluster.nodes[0] = node;

    const rows = new Map<string, Uint8Array>();
    const groups = [];
    const manifest = readManifest(directory);
    for (const saved of manifest.groups) {
      const chunks = [];
      for await (const chunk of readGroup(directory, saved)) chunks.push(chunk);
      const meta = await verifyGroup(
        directory,
        saved,
        (chunk) => saved.group === 0 && takePlacementRows(rows, chunk),
      );
      groups.push({ meta, chunks });
    }
    const plan = planRestore(
      node.config,
      groups.map(({ meta }) => meta),
      rows,
      { savedMs: Date.parse(manifest.savedAt), restoredMs: this.nowMs, exact: manifest.exact ?? false },
    );
    const identity = { cluster: node.config.clusterId, node: node.id };
    const { driver } = this;
    await driver.drive(NodeStore.create(node.store.disk, identity, cluster.storeLimits));
    const options = { ...identity, env: this.#env(node.clock), limits: cluster.storeLimits };
    const store = await driver.drive(NodeStore.open(node.store.disk, options));
    for (const { meta, chunks } of groups)
      await driver.drive(
        restoreReplica(store, plan, meta, async function* () {
          yield* chunks;
        }),
      );
    await driver.drive(store.close());
    await driver.drive(node.start());
    await this.#connect();
  }

  async #killServices(): Promise<void> {
    const killed = this.#services.splice(0);
    for (const { clock } of killed) clock.kill();
    for (const { railkv } of killed) await railkv.close();
  }

  async #connect(): Promise<void> {
    const transport = new ServicesTransport(
      this.cluster,
      { id: 'railway', role: 'operator' },
      () => this.#running,
    );
    const env = this.#env(this.clock);
    this.#client = this.driver.client(await this.#dial(transport, 'railway', env));
  }

  #dial(transport: ClientTransport, caller: string, env: Env): Promise<RailkvClient> {
    return this.driver.drive(connectOver(transport, env, { seeds: [this.#node.address], caller }));
  }

  #env(clock: NodeClock): Env {
    const fatal = (reason: string, cause?: unknown): never => {
      throw new Error(reason, { cause });
    };
    return { clock, random: this.cluster.random.fork(), log: silentLogger, fatal };
  }

  #withFailingKeys(railkv: RailkvClient): RailkvClient {
    const { kv } = railkv;
    const compareAndSet = kv.compareAndSet.bind(kv);
    kv.compareAndSet = (...call) =>
      this.keysFail
        ? Promise.reject(new RailkvError('DEADLINE_EXCEEDED', 'the group of the plain keys does not respond'))
        : compareAndSet(...call);
    return railkv;
  }
}
