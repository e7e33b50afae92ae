/**
 * The railway's installation of railkv, all of it production code: one node, one or two processes of services, the sandbox bank and the CLI.
 * They share a virtual clock that jumps from one event to the next.
 */

import { type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { SALES_MODES, type SalesMode } from '../../../src/proto/placement-names.js';
import { loadFares } from '../../../src/railway/fares/fare-folder.js';
import { readRules } from '../../../src/railway/sales/rules/rules.js';
import type { Tariff } from '../../../src/railway/services/orders/fares/tariff.js';
import { cardOf } from '../../../src/railway/services/payments/sandbox/cards.js';
import { Cluster, SimNode } from '../cluster.js';
import { processEnv } from '../connect-over.js';
import { restoreFolder } from '../recover.js';
import { SIGNER } from '../site/barcodes.js';
import { SimSite } from '../site/site.js';
import { type Diary, ensure } from './diary.js';

const RULES = 'timezone: UTC, unpaidOrders: 20, droppedADay: 100';
/** Only a jump of at least this length makes timers fire, because each round of them costs as much as an order. */
const LONG_JUMP_MS = 3 * 3_600_000;
/** The time that passes after a long jump, in which overdue timers do their work. */
const WAKING_MS = 150;
/** A task that was interrupted is delivered again within two minutes. */
const SETTLED_WITHIN_MS = 150_000;
/** The tasks of a consumer whose stream has broken are delivered again within this time. */
const REDELIVERED_WITHIN_MS = 3_000;

export class Installation extends SimSite {
  /** While this is true, the services cannot write plain keys, such as the buyers' order lists. */
  keysFail = false;
  readonly sales: SalesMode;
  readonly processCount: number;
  restoredMs = 0;
  readonly #formerly: string[] = [];
  #client: RailkvClient | undefined;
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
    const sales = SALES_MODES[seed % SALES_MODES.length]!;
    super(new Cluster({ seed, nodes: 1, replicas: 1, ackQuorum: 1, sales }));
    this.sales = sales;
    this.processCount = 1 + (seed % 2);
  }

  get nowMs(): number {
    return this.clock.wallMs();
  }

  /** An operator's client, whose calls let virtual time pass. */
  get railkv(): RailkvClient {
    if (this.#client === undefined) throw new Error('the cluster has not started');
    return this.#client;
  }

  get #node(): SimNode {
    return this.cluster.nodes[0]!;
  }

  async start(): Promise<void> {
    await this.cluster.bootstrap();
    await this.#connect();
  }

  stop(): void {
    for (const { clock } of this.processes) clock.kill();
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
    for (const clock of [this.clock, this.#node.clock, ...this.processes.map((each) => each.clock)])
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
  async cli(
    args: readonly string[],
    codes: readonly number[] = [0],
  ): Promise<{ code: number; json: unknown }> {
    const env = { RAILKV_CLUSTER: this.#node.address, RAILKV_TIMEZONE: 'UTC' };
    const { code, json, text, command } = await this.command(args, {
      env,
      caller: 'railway',
      client: this.railkv,
    });
    this.diary.note(`${command}: exit code ${code}`);
    ensure(codes.includes(code), 'CommandsSucceed', `${command} exited with code ${code}: ${text}`);
    return { code, json };
  }

  /** Reads the fares of a feed, as the services do when its files change. */
  async loadFares(feed: string): Promise<void> {
    this.#tariff = { fares: await loadFares(feed), rules: readRules(`{ ${this.rules} }`, 'rules.yaml') };
  }

  /** Starts the services, after killing those that run. */
  async restartServices(): Promise<void> {
    await this.killServices();
    const settings = { formerly: this.#formerly, tariff: () => this.#tariff!, barcodes: SIGNER };
    while (this.processes.length < this.processCount)
      await this.startServices(settings, (railkv) => {
        this.#letKeysFail(railkv);
        this.#countCommands(railkv);
      });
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
    const ledgers = this.processes.map(({ railkv: { ledger } }) => ({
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
    await this.killServices();
    await this.railkv.close();
    const { cluster } = this;
    const lost = this.#node;
    lost.kill();
    this.restoredMs = this.nowMs;
    this.#formerly.push(lost.config.clusterId);
    const node = new SimNode(cluster, { ...lost.config, clusterId: `sim-${this.#formerly.length}` });
    node.clock.offsetMs = this.clock.offsetMs;
    cluster.nodes[0] = node;
    await restoreFolder(cluster, directory);
    await this.#connect();
  }

  async #connect(): Promise<void> {
    const env = processEnv(this.cluster, this.clock);
    this.#client = this.driver.client(await this.connect('railway', { env, services: this.nextProcess }));
  }

  #letKeysFail({ kv }: RailkvClient): void {
    const compareAndSet = kv.compareAndSet.bind(kv);
    kv.compareAndSet = (...call) =>
      this.keysFail
        ? Promise.reject(new RailkvError('DEADLINE_EXCEEDED', 'the group of the plain keys does not respond'))
        : compareAndSet(...call);
  }
}
