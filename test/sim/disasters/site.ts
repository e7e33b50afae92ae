/** The machines of the disaster simulation, and the ways in which people reach them: the SDK and the CLI. */
import { runCli } from '../../../src/cli/program.js';
import { FakeTerminal } from '../../../src/cli/testing/fakes.js';
import type { ClientTransport } from '../../../src/client/client-transport.js';
import type { RailkvClient } from '../../../src/client/index.js';
import { type Env, silentLogger } from '../../../src/env/env.js';
import { VERSIONS } from '../../../src/proto/versions.js';
import { CLUSTER_NAME, SimClientTransport } from '../client-transport.js';
import type { Cluster, SimNode } from '../cluster.js';
import { connectOver } from '../connect-over.js';
import { ServicesTransport, type SimServices } from '../services-transport.js';
import { TimeDriver } from '../time-driver.js';
import { NodeClock } from '../virtual-clock.js';
import type { Story } from './story.js';

export interface CommandResult<Json> {
  readonly code: number;
  /** The result, or the error if the command failed. */
  readonly json: Partial<Json> & { readonly error?: { readonly reason: string; readonly message: string } };
  readonly text: string;
}

const POLL_MS = 250;

export class Site {
  readonly driver: TimeDriver;
  readonly clock: NodeClock;
  /** Returns a process of the services. It is set only in a cluster that takes payments. */
  services: (() => SimServices) | undefined;
  /** The ids of all nodes that have asked to join, including those whose machine never started. */
  readonly ids: string[];
  #shutdowns = 0;

  /** @param check throws if a task in the background has found a violation */
  constructor(
    readonly cluster: Cluster,
    private readonly story: Story,
    private readonly check: () => void,
  ) {
    this.driver = new TimeDriver(cluster.time);
    this.clock = new NodeClock(cluster.time);
    this.ids = cluster.nodes.map(({ id }) => id);
  }

  get clusterId(): string {
    return this.cluster.nodes[0]!.config.clusterId;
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

  /** Pauses a task in the background. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.after(ms, resolve));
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

  env(clock = new NodeClock(this.cluster.time)): Env {
    const fatal = (reason: string, cause?: unknown): never => {
      throw new Error(reason, { cause });
    };
    return { clock, random: this.cluster.random.fork(), log: silentLogger, fatal };
  }

  /** Connects a client to the nodes. Its calls do not let time pass. */
  connect(caller: string, env = this.env()): Promise<RailkvClient> {
    return this.#dial(new SimClientTransport(this.cluster), caller, env);
  }

  /** Like `connect`, but the client reaches the services too. */
  connectWithServices(caller: string): Promise<RailkvClient> {
    const { services, cluster } = this;
    if (services === undefined) return this.connect(caller);
    const transport = new ServicesTransport(cluster, { id: caller, role: 'operator' }, services);
    return this.#dial(transport, caller, this.env());
  }

  #dial(transport: ClientTransport, caller: string, env: Env): Promise<RailkvClient> {
    const seeds = [...this.intact.map(({ address }) => address), CLUSTER_NAME];
    return this.driver.drive(connectOver(transport, env, { seeds, caller }));
  }

  /** Runs a command of the CLI as a new process, which is given the addresses of all intact machines. */
  async cli<Json>(...args: string[]): Promise<CommandResult<Json>> {
    const terminal = Object.assign(new FakeTerminal(), {
      env: { RAILKV_CLUSTER: this.intact.map(({ address }) => address).join() },
      now: () => Math.floor(this.clock.wallMs()),
      pause: (ms: number) => this.driver.sleep(ms),
    });
    const connect = async () => this.driver.client(await this.connectWithServices('operator'));
    const host = { terminal, connect, defaultCaller: () => 'operator', version: 'sim', main: '' };
    const code = await runCli([...args, '-o', 'json'], host);
    this.check();
    const text = `${terminal.stdout}${terminal.stderr}`.replaceAll(/\s+/g, ' ');
    // A path differs between two runs of a seed, so only its last part is recorded.
    const command = `railkv ${args.map((arg) => arg.replace(/^\/.*\//, '')).join(' ')}`;
    if (terminal.stdout === '') throw new Error(`${command} printed no result: ${text}`);
    const json: CommandResult<Json>['json'] = JSON.parse(terminal.stdout);
    if (args[0] !== 'status')
      this.story.tell(`${command}: exit code ${code}${json.error ? `, ${json.error.reason}` : ''}`);
    return { code, json, text };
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
    const own = {
      nodeId,
      peerAddress: `${nodeId}:7100`,
      clientAddress: `${nodeId}:7200`,
      labels: { zone: `zone-${nodeId}` },
    };
    const { clusterId, cluster } = this;
    const shutdowns = this.#shutdowns;
    const asked = { ...own, version: 'sim', level: VERSIONS.level, joinId: `join-${nodeId}` };
    const { nodes } = await client.operations.join(clusterId, asked, { timeoutMs: 10_000 });
    const others = nodes
      .filter((each) => each.nodeId !== nodeId)
      .map((each) => ({
        nodeId: each.nodeId ?? '',
        peerAddress: each.peerAddress ?? '',
        clientAddress: each.clientAddress ?? '',
        labels: { ...each.labels },
        placement: each.placement ?? false,
      }));
    const node = cluster.machine({ ...own, placement: false }, others);
    await node.init();
    if (this.#shutdowns !== shutdowns) return;
    cluster.nodes.push(node);
    this.start(node);
  }
}
