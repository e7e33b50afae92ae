/** Everything that runs beside a simulated cluster, all of it production code: processes of the services, the sandbox bank, clients and the CLI. */
import { type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { BankInMemory } from '../../../src/railway/services/payments/testing/bank-in-memory.js';
import type { Cluster } from '../cluster.js';
import { type DialOptions, dial, processEnv } from '../connect-over.js';
import { OrderServices, type ServiceSettings } from '../order-services.js';
import { TimeDriver } from '../time-driver.js';
import { NodeClock } from '../virtual-clock.js';
import { runOn, type Setup } from './cli.js';

export interface CommandResult<Json> {
  readonly code: number;
  /** The result, or the error if the command failed. */
  readonly json: Partial<Json> & { readonly error?: { readonly reason: string; readonly message: string } };
  readonly text: string;
  /** The command line with only the last part of each path, because the rest differs between two runs of a seed. */
  readonly command: string;
}

export class SimSite {
  readonly driver: TimeDriver;
  /** The clock of the bank and the CLI. */
  readonly clock: NodeClock;
  readonly bank: BankInMemory;
  readonly processes: OrderServices[] = [];
  /** One line for each message to a buyer. */
  readonly messages: string[] = [];
  #calls = 0;

  constructor(readonly cluster: Cluster) {
    this.driver = new TimeDriver(cluster.time);
    this.clock = new NodeClock(cluster.time);
    this.bank = new BankInMemory(this.clock, async ({ headers, body }) => {
      await this.nextProcess().payments.takeWebhook({
        provider: 'sandbox',
        headers,
        body: Buffer.from(body),
      });
      return { status: 200, headers: {}, body: '' };
    });
  }

  get clusterId(): string {
    return this.cluster.nodes[0]!.config.clusterId;
  }

  /** The addresses that a new client is given. */
  protected get seeds(): string[] {
    return this.cluster.nodes.map(({ address }) => address);
  }

  /** Calls and webhooks alternate between the processes. */
  readonly nextProcess = (): OrderServices => {
    if (this.processes.length === 0) throw new RailkvError('UNREACHABLE', 'the services are down');
    return this.processes[this.#calls++ % this.processes.length]!;
  };

  /** Connects a client. Its calls do not let time pass. */
  connect(caller: string, options: DialOptions = {}): Promise<RailkvClient> {
    return this.driver.drive(dial(this.cluster, caller, { seeds: this.seeds, ...options }));
  }

  /**
   * Starts one more process with the order, payment and notification services.
   * @param alter changes the process's client before it is used
   */
  async startServices(settings: ServiceSettings, alter?: (railkv: RailkvClient) => void): Promise<void> {
    const clock = new NodeClock(this.cluster.time);
    clock.offsetMs = this.clock.offsetMs;
    const env = processEnv(this.cluster, clock);
    const railkv = await this.connect('services', { env });
    alter?.(railkv);
    const services = new OrderServices(this.cluster, this.bank, clock, railkv, env, settings);
    await services.startWorkers((line) => this.messages.push(line));
    this.processes.push(services);
  }

  async killServices(): Promise<void> {
    const killed = this.processes.splice(0);
    for (const { clock } of killed) clock.kill();
    for (const { railkv } of killed) await this.driver.drive(railkv.close());
  }

  /** Runs a command of the CLI with `-o json`. */
  protected async command<Json>(args: readonly string[], setup: Setup): Promise<CommandResult<Json>> {
    const { cluster, clock, driver } = this;
    const { code, out, err } = await runOn(cluster, [...args, '-o', 'json'], { clock, driver, ...setup });
    const text = `${out}${err}`.replaceAll(/\s+/g, ' ');
    const command = `railkv ${args.map((arg) => arg.replace(/^\/.*\//, '')).join(' ')}`;
    if (out === '') throw new Error(`${command} printed no result: ${text}`);
    return { code, json: JSON.parse(out), text, command };
  }
}
