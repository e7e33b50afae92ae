/** The machines of the disaster simulation, and the ways in which people reach them: the SDK and the CLI. */

import type { RailkvClient } from '../../../src/client/index.js';
import { readRules } from '../../../src/railway/sales/rules/rules.js';
import { CLUSTER_NAME } from '../client-transport.js';
import type { Cluster, SimNode } from '../cluster.js';
import { joinRequest } from '../cluster.js';
import { flatFares } from '../order-services.js';
import { type CommandResult, SimSite } from '../site/site.js';
import type { Story } from './story.js';

const POLL_MS = 250;

export const FARE = 55_300;
const TARIFF = { fares: flatFares(FARE), rules: readRules('{ timezone: UTC }', 'rules.yaml') };

/** Neither the services nor the bank are lost in a disaster. */
export class Site extends SimSite {
  /** The ids of all nodes that have asked to join, including those whose machine never started. */
  readonly ids: string[];
  #shutdowns = 0;

  /** @param check throws if a task in the background has found a violation */
  constructor(
    cluster: Cluster,
    private readonly story: Story,
    private readonly check: () => void,
    readonly takesPayments: boolean,
  ) {
    super(cluster);
    this.ids = cluster.nodes.map(({ id }) => id);
  }

  protected override get seeds(): string[] {
    return [...this.intact.map(({ address }) => address), CLUSTER_NAME];
  }

  /** The machines that still have their disks, whether they run or not. */
  get intact(): SimNode[] {
    return this.cluster.nodes.filter(({ lost }) => !lost);
  }

  /** Lets time pass in the script. */
  async wait(ms: number): Promise<void> {
    await this.cluster.run(ms);
    this.check();
  }

  /** Lets time pass until `missing` returns nothing, and fails with its last text if that takes too long. */
  async eventually(
    property: string,
    withinMs: number,
    missing: () => Promise<string | undefined> | string | undefined,
  ): Promise<void> {
    const endMs = this.cluster.time.nowMs + withinMs;
    for (let text = await missing(); text !== undefined; text = await missing()) {
      if (this.cluster.time.nowMs >= endMs) this.story.fail(property, `after ${withinMs / 1_000} s: ${text}`);
      await this.wait(POLL_MS);
    }
  }

  /** Starts the services if the cluster takes payments. */
  async startAnyServices(formerly: readonly string[] = []): Promise<void> {
    if (this.takesPayments) await this.startServices({ formerly, tariff: () => TARIFF });
  }

  connectWithServices(caller: string): Promise<RailkvClient> {
    return this.connect(caller, this.takesPayments ? { services: this.nextProcess } : {});
  }

  /** Runs a command of the CLI as a new process, which is given the addresses of all intact machines. */
  async cli<Json>(...args: string[]): Promise<CommandResult<Json>> {
    const env = { RAILKV_CLUSTER: this.intact.map(({ address }) => address).join() };
    const connect = () => this.connectWithServices('operator');
    const result = await this.command<Json>(args, { env, caller: 'operator', connect }).finally(this.check);
    const { command, code, json } = result;
    if (args[0] !== 'status')
      this.story.tell(`${command}: exit code ${code}${json.error ? `, ${json.error.reason}` : ''}`);
    return result;
  }

  /** Starts a node's process in the background. */
  start(node: SimNode): void {
    this.story.spawn(
      node.start().catch((error: unknown) => {
        this.story.fail('NodesKeepRunning', `${node.id} does not start: ${String(error)}`);
      }),
    );
  }

  /** Stops every machine, including one that is still joining. */
  shutDown(): void {
    this.#shutdowns++;
    this.cluster.shutDown();
  }

  /** Starts the intact nodes that are down, and waits until they run. */
  async startAll(): Promise<void> {
    for (const node of this.intact) if (!node.up) this.start(node);
    await this.eventually('NodesKeepRunning', 30_000, () => {
      const starting = this.intact.find(({ transport }) => transport?.live !== true);
      return starting && `${starting.id} has not started`;
    });
  }

  /**
   * Joins a new machine, as `railkv serve --join` does.
   * @throws RailkvError if the placement driver does not admit it
   */
  async join(client: RailkvClient): Promise<void> {
    const nodeId = `n${this.ids.length + 1}`;
    this.ids.push(nodeId);
    const asked = joinRequest(nodeId);
    const { clusterId, cluster } = this;
    const shutdowns = this.#shutdowns;
    const { nodes } = await client.operations.join(clusterId, asked, { timeoutMs: 10_000 });
    const node = cluster.machine(asked, nodes);
    await node.init();
    if (this.#shutdowns !== shutdowns) return;
    cluster.nodes.push(node);
    this.start(node);
  }
}
