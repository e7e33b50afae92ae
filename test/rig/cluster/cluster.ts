/** The fixture of the scenes: real nodes, and for paid orders also the services, the bank and the receivers of messages. */

import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RailkvClient, Route, Trip } from '../../../src/client/index.js';
import { pb } from '../../../src/proto/index.js';
import { highSpeedLayout } from '../../../src/railway/timetable/layout/layout-file.js';
import { type ClusterOptions, freePorts, mainOf, NodeProcesses } from '../../cluster/node-processes.js';
import { buildRecorder } from '../../cluster/power-cut/power-cut.js';
import { projectRoot } from '../../cluster/project-root.js';
import { freeListeners, RailwayProcesses, responds, setUpBank } from '../../cluster/railway-processes.js';
import { ServerProcess, startAll } from '../../cluster/server-process.js';
import { eventually } from '../../eventually.js';
import type { Journey } from '../load/plan.js';
import { type Layout, readLayout } from './layout.js';
import { OperatorCli } from './operator-cli.js';
import { type FakeSetup, preparePayments } from './provider-setup.js';
import { QueueServer } from './queue-server.js';
import type { ReceiverOrders } from './receivers.js';

export const ALL_SERVICES = 'orders,payments,notifications';

/** The build `dist` also runs the services and the bank. */
type NodeOption = 'nodes' | 'replicas' | 'ackQuorum' | 'cache' | 'secure' | 'dist' | 'beforeInit' | 'made';

export interface ClusterPlan extends Pick<ClusterOptions, NodeOption> {
  /** The nodes are in the zones a, b and so on in turn, and each has a host label. Absent: each node has a zone of its own. */
  readonly zones?: number;
  /** The nodes record their syncs in the file `synced`, so that a power cut can be simulated. It needs a C compiler. */
  readonly recordsSyncs?: boolean;
  /** The nodes run a copy of the build that syncs no write. */
  readonly unsynced?: boolean;
  /** The number of days from tomorrow on for which the sample's trains are on sale. Absent: the load publishes the trains. */
  readonly days?: number;
  /** One entry for each service process, which lists the services that it runs. Absent: the cluster takes no payments. */
  readonly services?: readonly string[];
  /** The fault rate of the bank and of the message receivers, in percent. */
  readonly trouble?: number;
  /** The text of the rules file, and that of the fares. By default the fares are those of the sample. */
  readonly rules?: string;
  readonly fares?: string;
  /** By default the sandbox bank. A fake takes the place of a real provider. */
  readonly provider?: 'sandbox' | FakeSetup['provider'];
  /** Messages go through a NATS server. */
  readonly queue?: boolean;
}

type Placed = ClusterPlan & { readonly directory: string };

/** A process that a scene can kill and start again. */
export interface Target {
  readonly name: string;
  kill(): Promise<unknown>;
  start(): Promise<void>;
}

/** Copies the build, and removes the syncs of its LevelDB writes. */
function unsyncedBuild(directory: string): string {
  const root = join(directory, 'unsynced');
  for (const name of ['dist', 'proto', 'package.json'])
    cpSync(join(projectRoot, name), join(root, name), { recursive: true });
  symlinkSync(join(projectRoot, 'node_modules'), join(root, 'node_modules'));
  const engine = join(root, 'dist/src/store/level/level-engine.js');
  const source = readFileSync(engine, 'utf8');
  const patched = source.replaceAll(/sync: (options\.sync|true)/g, 'sync: false');
  if (patched === source) throw new Error('no synced write was found to patch in level-engine.js');
  writeFileSync(engine, patched);
  return join(root, 'dist');
}

function startNodes(plan: Placed): Promise<NodeProcesses> {
  const { directory, zones } = plan;
  return NodeProcesses.start({
    ...plan,
    ...(plan.unsynced && { dist: unsyncedBuild(directory) }),
    ...(plan.recordsSyncs && {
      environment: { LD_PRELOAD: buildRecorder(directory), SYNC_RECORD: join(directory, 'synced') },
    }),
    ...(zones && { labels: (at: number) => ({ zone: 'abcdefg'[at % zones]!, host: `h${at + 1}` }) }),
  });
}

export class Cluster {
  readonly directory: string;
  readonly cli: OperatorCli;

  private constructor(
    readonly options: Placed,
    readonly nodes: NodeProcesses,
    /** Prepares further processes, such as gateways. */
    readonly processes: RailwayProcesses,
    readonly railkv: RailkvClient,
    readonly bank: ServerProcess,
    readonly bankAddress: string,
    readonly receivers: ServerProcess,
    readonly receiving: ReceiverOrders,
    readonly queue: QueueServer | undefined,
    readonly services: readonly ServerProcess[],
  ) {
    this.directory = options.directory;
    this.cli = new OperatorCli(nodes);
  }

  static async start(plan: Placed): Promise<Cluster> {
    const nodes = await startNodes(plan);
    if (plan.secure)
      nodes.railkv('cert', 'client', 'service', '--role', 'service', '--host', '127.0.0.1', '--dir', 'certs');
    const cluster = await Cluster.around(nodes, plan);
    if (plan.services) await cluster.railkv.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
    const tomorrow = new Date(Date.now() + 86_400_000 + 8 * 3_600_000).toISOString().slice(0, 10);
    const feed = join(projectRoot, 'examples/sample-feed');
    if (plan.days)
      nodes.railkv(
        ...['timetable', 'import', feed, '--from', tomorrow, '--days', String(plan.days)],
        ...['--layout', highSpeedLayout(), '--cluster', nodes.seeds.join(',')],
      );
    await startAll(cluster.#sidecars);
    return cluster;
  }

  /** Configures the other processes for nodes that are running, and starts none of them. */
  static async around(nodes: NodeProcesses, options: Placed): Promise<Cluster> {
    const { directory, trouble = 0, provider = 'sandbox', services: only = [] } = options;
    const processes = new RailwayProcesses(directory, nodes, [mainOf(options.dist)]);
    const railkv = await nodes.connect('railway');
    const file = (name: string, text: string | undefined): string | undefined => {
      if (text === undefined) return undefined;
      writeFileSync(join(directory, name), text);
      return join(directory, name);
    };
    const [mailPort = 0, webhookPort = 0] = await freePorts(2);
    const listeners = await Promise.all(only.map(freeListeners));
    const log = (name: string): string => nodes.logPath(name);

    const setup = await setUpBank(join(directory, 'bank'));
    const { address: bankAddress, secret } = setup;
    const webhooks = listeners
      .filter((_, at) => only[at]?.includes('payments'))
      .map(({ http }) => `http://${http}/webhooks/${provider}`);
    const fake: FakeSetup | undefined =
      provider === 'sandbox'
        ? undefined
        : { provider, directory: setup.directory, port: setup.port, webhooks, trouble };
    const bank = fake
      ? new ServerProcess(
          'bank',
          [join(projectRoot, 'dist/test/rig/cluster/provider-process.js'), JSON.stringify(fake)],
          log('bank'),
          responds(`${bankAddress}/pay/none`),
        )
      : processes.bank(setup, trouble);
    const receiving: ReceiverOrders = {
      ledger: join(directory, 'received.jsonl'),
      mailPort,
      webhookPort,
      secret,
      trouble: trouble / 1_000,
    };
    const receivers = new ServerProcess(
      'receivers',
      [join(projectRoot, 'dist/test/rig/cluster/receivers.js'), JSON.stringify(receiving)],
      log('receivers'),
      responds(`http://127.0.0.1:${webhookPort}/`),
    );

    const queue = options.queue ? await QueueServer.make(directory, log('queue')) : undefined;
    const { clusterId } = await railkv.cluster.describe();
    // A scene that imports the sample may add trains to it, which only a copy of the sample fares prices.
    const packaged = join(projectRoot, 'examples/sample-fares');
    const sampleFares = options.days === undefined ? packaged : join(directory, 'sample-fares');
    if (sampleFares !== packaged) {
      cpSync(packaged, sampleFares, { recursive: true });
      // The scenes' layout has no berths, and a row for a class that no train has is a problem in the status.
      const rates = join(sampleFares, 'rates.csv');
      writeFileSync(rates, readFileSync(rates, 'utf8').replaceAll(/^(couchette|sleeper),.*\n/gm, ''));
    }
    const config = processes.configWith('services', {
      clusterId,
      fares: file('fares.csv', options.fares) ?? sampleFares,
      rules: file('rules.yaml', options.rules),
      ...(fake
        ? { payments: preparePayments(fake) }
        : { bank: { address: bankAddress, secret: setup.secretFile, webhooks } }),
      mail: { server: `smtp://127.0.0.1:${mailPort}`, from: 'Tickets <tickets@railway.example>' },
      webhookNetworks: ['127.0.0.0/8'],
      retryPauseMax: '2s', // otherwise a retry after a receiver outage may take five minutes
      queue: queue?.address,
    });
    const services = only.map((names, at) =>
      processes.services(`services-${at + 1}-${names}`, listeners[at]!, [
        '--config',
        config,
        '--only',
        names,
      ]),
    );
    return new Cluster(
      options,
      nodes,
      processes,
      railkv,
      bank,
      bankAddress,
      receivers,
      receiving,
      queue,
      services,
    );
  }

  get #sidecars(): ServerProcess[] {
    if (this.options.services === undefined) return [];
    return [...this.services, this.bank, this.receivers, ...(this.queue === undefined ? [] : [this.queue])];
  }

  get nodeIds(): string[] {
    return this.nodes.nodes.map(({ id }) => id);
  }

  /** Every process, beginning with the nodes. */
  get targets(): Target[] {
    const { nodes } = this;
    const sidecar = (each: ServerProcess): Target => ({
      name: each.name,
      kill: () => each.end(),
      start: () => startAll([each]),
    });
    const node = (name: string): Target => ({
      name,
      kill: () => nodes.end(name, 'SIGKILL'),
      start: () => this.startNodes(name),
    });
    return [...this.nodeIds.map(node), ...this.#sidecars.map(sidecar)];
  }

  /** Starts nodes, and waits until they are ready. */
  async startNodes(...ids: string[]): Promise<void> {
    for (const id of ids) this.nodes.start(id);
    await this.nodes.ready(ids);
  }

  /** Kills nodes, deletes their disks, and removes them from the list of nodes. */
  async lose(...ids: string[]): Promise<void> {
    const { nodes } = this;
    await Promise.all(ids.map((id) => nodes.end(id, 'SIGKILL')));
    for (const id of ids) rmSync(nodes.dataDirectory(id), { recursive: true });
    nodes.nodes.splice(0, Infinity, ...nodes.nodes.filter(({ id }) => !ids.includes(id)));
  }

  /** @param asked The nodes that are asked which groups they lead. */
  layout(asked: Iterable<string> = this.nodes.running.keys()): Promise<Layout> {
    return readLayout(this.railkv, [...asked]);
  }

  /** Returns the route of a line's first range. */
  groupOf(line: string): Promise<Route> {
    return eventually(
      `the group of ${line}`,
      async () => (await this.railkv.cluster.routes({ lines: [line] }))[0],
    );
  }

  /** Waits until a node leads the line's first group, and returns its id. */
  async leaderOf(line: string): Promise<string> {
    const { group } = await this.groupOf(line);
    return eventually(`a leader of ${line}`, async () => (await this.layout()).leaders.get(group), 100);
  }

  placementLeader(asked?: Iterable<string>): Promise<string> {
    return eventually('a leader of group 0', async () => (await this.layout(asked)).placement.leader);
  }

  /** Returns a journey from the first stop to the last for every train, in each class that has a price. */
  async journeys(): Promise<Journey[]> {
    const trips: Trip[] = [];
    for (const { line } of await this.railkv.tickets.lines())
      for await (const { run } of this.railkv.tickets.runs(line)) {
        const { stops } = await this.railkv.tickets.run(run);
        const at = (stop: number) => ({ station: stops[stop]!.station, stop });
        trips.push({ run, from: at(0), to: at(stops.length - 1) });
      }
    const fares = await this.railkv.orders.fares(trips, { timeoutMs: 30_000 });
    return trips.flatMap((trip, at) =>
      (fares[at]?.classes ?? []).map((each) => ({ trip, class: each.class })),
    );
  }

  /** Advances the bank's clock, which triggers the bank's events that are due by then. */
  async forwardBank(forwardMs: number): Promise<void> {
    const headers = { authorization: `Bearer ${this.receiving.secret}`, 'content-type': 'application/json' };
    const request = { method: 'POST', headers, body: JSON.stringify({ forwardMs }) };
    await eventually("the bank's clock", async () => (await fetch(`${this.bankAddress}/clock`, request)).ok);
  }

  async end(): Promise<void> {
    await this.railkv.close();
    for (const each of this.#sidecars) await each.end();
    await this.nodes.endAll('SIGKILL');
  }
}
