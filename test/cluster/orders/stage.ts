import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type RailkvClient, type TlsOptions, type Trip } from '../../../src/client/index.js';
import { pb } from '../../../src/proto/index.js';
import { type ClusterOptions, freePorts, mainOf, NodeProcesses } from '../node-processes.js';
import { certificatesFor, operatorTls } from '../operations/certificates.js';
import { projectRoot } from '../project-root.js';
import { freeListeners, RailwayProcesses, responds, setUpBank } from '../railway-processes.js';
import { ServerProcess } from '../server-process.js';
import type { AuditOrders } from './audit.js';
import { type FakeSetup, preparePayments } from './provider-setup.js';
import { QueueServer } from './queue-server.js';
import type { ReceiverOrders } from './receivers.js';
import type { SoldJourney } from './wishes.js';

export interface StageOptions {
  readonly directory: string;
  /** One entry for each service process, which lists the services that it runs. Several processes may run the same service. */
  readonly services: readonly string[];
  /** The fault rate of the bank and of the message receivers, in percent. */
  readonly trouble: number;
  readonly rules?: string;
  /** The path of the fares. By default they are those of the sample. */
  readonly fares?: string;
  /** The payment provider, by default the sandbox bank. A fake takes the place of a real provider. */
  readonly provider?: 'sandbox' | FakeSetup['provider'];
  /** Messages go through a NATS server. */
  readonly queue: boolean;
  /** The cluster uses TLS, with the certificates and the token key in the folder `certs`. */
  readonly secure?: boolean;
  /** The build of the nodes, the services, the bank and the passengers' SDK. Absent: the project's own. */
  readonly dist?: string;
}

export interface NewStageOptions extends StageOptions {
  /** The number of days for which the sample's trains are on sale. With 0, nothing is published. */
  readonly days: number;
  /** The number of nodes, by default 3. */
  readonly nodes?: number;
  /** `limits.cache` of the nodes. */
  readonly cache?: string | undefined;
  readonly beforeInit?: ClusterOptions['beforeInit'];
}

const LEADER_MS_MAX = 120_000;

export class Stage {
  private constructor(
    readonly options: StageOptions,
    readonly nodes: NodeProcesses,
    readonly railkv: RailkvClient,
    readonly bank: ServerProcess,
    readonly bankAddress: string,
    readonly receivers: ServerProcess,
    readonly receiving: ReceiverOrders,
    readonly queue: QueueServer | undefined,
    readonly services: readonly ServerProcess[],
    /** The addresses at which buyers are served, one for each service instance. */
    readonly addresses: readonly string[],
  ) {}

  static async start(options: NewStageOptions): Promise<Stage> {
    const { directory, dist, cache, beforeInit, nodes: count = 3 } = options;
    const certificates = options.secure ? certificatesFor(directory, count, () => '127.0.0.1') : undefined;
    const security = certificates && {
      security: certificates.section,
      environment: certificates.environment,
    };
    const nodes = await NodeProcesses.create({
      directory,
      nodes: count,
      replicas: 3,
      ackQuorum: 2,
      dist,
      cache,
      ...security,
      ...(beforeInit && { beforeInit }),
    });
    nodes.startAll();
    if (options.secure)
      nodes.railkv('cert', 'client', 'service', '--role', 'service', '--host', '127.0.0.1', '--dir', 'certs');
    await nodes.ready();
    const stage = await Stage.around(nodes, options);
    await stage.railkv.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
    const tomorrow = new Date(Date.now() + 86_400_000 + 8 * 3_600_000).toISOString().slice(0, 10);
    const feed = join(projectRoot, 'examples/sample-feed');
    if (options.days > 0)
      nodes.railkv(
        ...['timetable', 'import', feed, '--from', tomorrow, '--days', String(options.days)],
        ...['--cluster', nodes.seeds.join(',')],
      );
    const { bank, receivers, queue, services } = stage;
    const all = [bank, receivers, ...(queue === undefined ? [] : [queue]), ...services];
    for (const each of all) each.start();
    for (const each of all) await each.untilReady();
    return stage;
  }

  /** Configures the other processes for nodes that are running, and starts none of them. */
  static async around(nodes: NodeProcesses, options: StageOptions): Promise<Stage> {
    const { directory, trouble, provider = 'sandbox' } = options;
    const processes = new RailwayProcesses(directory, nodes, [mainOf(options.dist)]);
    const railkv = await connect({
      seeds: nodes.seeds,
      caller: 'railway',
      ...(options.secure && { tls: operatorTls(directory) }),
    });
    const [mailPort = 0, webhookPort = 0] = await freePorts(2);
    const listeners = await Promise.all(options.services.map(freeListeners));
    const log = (name: string): string => nodes.logPath(name);

    const setup = await setUpBank(join(directory, 'bank'));
    const { address: bankAddress, secret } = setup;
    const webhooks = listeners
      .filter((_, at) => options.services[at]?.includes('payments'))
      .map(({ http }) => `http://${http}/webhooks/${provider}`);
    const fake: FakeSetup | undefined =
      provider === 'sandbox'
        ? undefined
        : { provider, directory: setup.directory, port: setup.port, webhooks, trouble };
    const bank = fake
      ? new ServerProcess(
          'bank',
          [join(projectRoot, 'dist/test/cluster/orders/provider-process.js'), JSON.stringify(fake)],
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
      [join(projectRoot, 'dist/test/cluster/orders/receivers.js'), JSON.stringify(receiving)],
      log('receivers'),
      responds(`http://127.0.0.1:${webhookPort}/`),
    );

    const queue = options.queue ? await QueueServer.make(directory, log('queue')) : undefined;
    const { clusterId } = await railkv.cluster.describe();
    const config = processes.configWith('services', {
      clusterId,
      fares: options.fares ?? join(projectRoot, 'examples/sample-fares'),
      rules: options.rules,
      ...(fake
        ? { payments: preparePayments(fake) }
        : { bank: { address: bankAddress, secret: setup.secretFile, webhooks } }),
      mail: { server: `smtp://127.0.0.1:${mailPort}`, from: 'Tickets <tickets@railway.example>' },
      webhookNetworks: ['127.0.0.0/8'],
      retryPauseMax: '2s', // otherwise a retry after a receiver outage may take five minutes
      queue: queue?.address,
    });
    const addresses = listeners.map(({ client }) => client);
    const services = options.services.map((only, at) =>
      processes.services(`services-${at + 1}-${only}`, listeners[at]!, ['--config', config, '--only', only]),
    );
    return new Stage(
      options,
      nodes,
      railkv,
      bank,
      bankAddress,
      receivers,
      receiving,
      queue,
      services,
      addresses,
    );
  }

  /** The operator's certificate, if the cluster is secure. */
  get tls(): TlsOptions | undefined {
    return this.options.secure ? operatorTls(this.options.directory) : undefined;
  }

  /** Waits until a node leads the line's group, and returns its id. */
  async leaderOf(line: string): Promise<string> {
    const { railkv, nodes } = this;
    const lines = await railkv.tickets.lines({ timeoutMs: LEADER_MS_MAX });
    const group = lines.find((each) => each.line === line)?.group;
    for (const deadline = performance.now() + LEADER_MS_MAX; performance.now() < deadline; await sleep(100))
      for (const { id } of nodes.nodes) {
        const status = await railkv.cluster.nodeStatus(id, { groups: true }).catch(() => undefined);
        if (status?.groups.some((each) => each.group === group && each.role === 'leader')) return id;
      }
    throw new Error(`line ${line} has no leader`);
  }

  /** Returns a journey from the first stop to the last for every train, in each class that has a price. */
  async journeys(): Promise<SoldJourney[]> {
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
    for (;;) {
      const answer = await fetch(`${this.bankAddress}/clock`, {
        method: 'POST',
        headers,
        body: JSON.stringify({ forwardMs }),
      }).catch(() => undefined);
      if (answer?.ok) return;
    }
  }

  async auditOrders(): Promise<AuditOrders> {
    return {
      seeds: this.nodes.seeds,
      secureIn: this.options.secure ? this.options.directory : undefined,
      lines: (await this.railkv.tickets.lines()).map(({ line }) => line),
      bank: join(this.options.directory, 'bank'),
      isFake: (this.options.provider ?? 'sandbox') !== 'sandbox',
      received: this.receiving.ledger,
      seen: join(this.options.directory, 'passengers.jsonl'),
    };
  }

  async end(): Promise<void> {
    await this.railkv.close();
    for (const each of [...this.services, this.receivers, this.bank]) await each.end();
    await this.queue?.end();
    await this.nodes.endAll('SIGKILL');
  }
}
