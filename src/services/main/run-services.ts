/** A process of services: finds its cluster, serves buyers over gRPC and providers over HTTP, and works through what orders owe. It
 *  has no disk: any number of them share the work, and one that ends at any moment loses nothing. */
import type { Following, RailkvClient } from '../../client/index.js';
import { formatAddress, isEverywhere, isLoopback, parseAddress } from '../../edge/address.js';
import { Admission, type AdmissionLimits } from '../../edge/admission/admission.js';
import type { ClientSecurity } from '../../edge/grpc/call-listener.js';
import { HttpServer } from '../../edge/http/http-server.js';
import type { Env } from '../../env/env.js';
import { ServicesServer, type ServicesServerParts } from '../grpc/services-server.js';
import { ServicesMetrics } from '../http/metrics.js';
import { postedWebhook } from '../http/webhooks.js';
import type {
  Figure,
  HasFigures,
  NotificationsService,
  OrdersService,
  PaymentsService,
  TakesWebhooks,
  Worker,
} from '../services.js';
import { type EnterOptions, enterCluster } from './enter-cluster.js';

export const SERVICE_NAMES = ['orders', 'payments', 'notifications'] as const;
export type ServiceName = (typeof SERVICE_NAMES)[number];

/** What each service is made with. */
export interface Surroundings {
  readonly railkv: RailkvClient;
  readonly clusterId: string;
  readonly env: Env;
  /** Where providers post. */
  readonly http: string;
}

export type Payments = PaymentsService & TakesWebhooks & Partial<HasFigures> & Worker;
export type Orders = OrdersService & Partial<HasFigures>;
export type Notifications = NotificationsService & Partial<HasFigures> & Worker;

export interface Makers {
  payments(surroundings: Surroundings): Payments;
  orders(surroundings: Surroundings, payments: Payments): Orders;
  notifications(surroundings: Surroundings): Notifications | Promise<Notifications>;
}

export interface ServicesOptions extends Pick<EnterOptions, 'connect' | 'clusterId'> {
  readonly only: ReadonlySet<ServiceName>;
  /** Where buyers reach it; absent: where it listens. */
  readonly advertise?: string | undefined;
  /** host:port, each; port 0 lets the system pick. */
  readonly client: string;
  readonly http: string;
  readonly limits: ServicesServerParts['limits'] & AdmissionLimits;
  /** Absent: plain text, and callers are who they say they are. */
  readonly security?: ClientSecurity | undefined;
  /** Of the software. */
  readonly version: string;
}

export interface RunningServices {
  readonly env: Env;
  /** Where it listens. */
  readonly addresses: { readonly client: string; readonly http: string };
  /** Finishes or gives back what was taken; calling it again waits for the same end. */
  stop(): Promise<void>;
}

/** Waits for the nodes of its cluster, for as long as it takes.
 *  @throws ServicesStartError, ListenError or RailkvError, with nothing left open */
export async function runServices(
  options: ServicesOptions,
  makers: Makers,
  env: Env,
): Promise<RunningServices> {
  const run = new ServicesRun(options, makers, env);
  try {
    return await run.start();
  } catch (error) {
    await run.stop();
    throw error;
  }
}

const hostOf = (address: string): string => parseAddress(address)?.host ?? '';
/** Whether only this machine reaches it. */
const isHere = (address: string): boolean => isLoopback(hostOf(address));

/** Where others reach what listens on every address of this machine. @param reached another address of it */
function reachable(bound: string, reached: string): string {
  const { host, port } = parseAddress(bound) ?? { host: '', port: 0 };
  return isEverywhere(host) ? formatAddress({ host: hostOf(reached), port }) : bound;
}

interface Made {
  readonly orders: Orders | undefined;
  readonly payments: Payments | undefined;
  readonly notifications: Notifications | undefined;
}

class ServicesRun {
  readonly #http: HttpServer;
  readonly #metrics: ServicesMetrics;
  readonly #admission: Admission;
  #railkv: RailkvClient | undefined;
  #made: Made = { orders: undefined, payments: undefined, notifications: undefined };
  #listener: ServicesServer | undefined;
  #working: readonly Worker[] = [];
  /** Nodes know of this process as long as it lasts. */
  #telling: Following | undefined;
  #notReady: string | undefined = 'the cluster has not answered yet';
  #stopped: Promise<void> | undefined;

  constructor(
    private readonly options: ServicesOptions,
    private readonly makers: Makers,
    private readonly env: Env,
  ) {
    const { clock, random } = env;
    this.#metrics = new ServicesMetrics(() => this.#figures());
    this.#admission = new Admission({
      limits: options.limits,
      nowMs: clock.monotonicMs,
      random: () => random.next(),
    });
    this.#http = new HttpServer({
      metrics: async () => ({ contentType: this.#metrics.contentType, text: await this.#metrics.text() }),
      notReady: () => this.#notReady,
      posted: (post) => this.#made.payments && postedWebhook(this.#made.payments, post, env.log),
    });
  }

  /** Whoever looks is let in first, buyers next, and then the work begins: nodes tell buyers where it serves. */
  async start(): Promise<RunningServices> {
    const { options, env } = this;
    const http = await this.#http.listen(options.http);
    env.log.info({ http, version: options.version }, 'looks for the cluster');
    const { railkv, clusterId, nodes } = await enterCluster(
      {
        connect: options.connect,
        clusterId: options.clusterId,
        waiting: (why) => env.log.warn({ why }, 'waits for the nodes of the cluster'),
      },
      env,
    );
    this.#railkv = railkv;
    const { advertise = options.client } = options;
    this.#made = await this.#make({ railkv, clusterId, env, http: reachable(http, advertise) });
    this.#listener = new ServicesServer(
      {
        env,
        clusterId,
        admission: this.#admission,
        limits: options.limits,
        ended: (path, reason, elapsedMs) => this.#metrics.callEnded(path, reason, elapsedMs),
        audit: (line) => env.log.info({ ...line }, 'an administrative act'),
        security: options.security,
      },
      this.#made,
    );
    const client = await this.#listener.start(options.client);
    this.#working = [this.#made.payments, this.#made.notifications].filter((each) => each !== undefined);
    for (const worker of this.#working) worker.start();
    const address = options.advertise ?? client;
    if (isHere(address) && !nodes.some(({ clientAddress }) => isHere(clientAddress)))
      env.log.warn(
        { address },
        'no buyer is sent here: name an address that other machines reach (--client)',
      );
    else this.#telling = railkv.ledger.follow({ kinds: [], atOnce: 1, address }, async () => {});
    this.#notReady = undefined;
    this.#listener.setServing(true);
    const services = SERVICE_NAMES.filter((name) => options.only.has(name)).join(', ');
    env.log.info({ cluster: clusterId, services, client, http }, 'the services listen');
    return { env, addresses: { client, http }, stop: () => this.stop() };
  }

  /** Orders ask Payments where to pay, which keeps nothing either: so there is one wherever there are orders. */
  async #make(surroundings: Surroundings): Promise<Made> {
    const { only } = this.options;
    const { makers } = this;
    const payments = only.has('payments') || only.has('orders') ? makers.payments(surroundings) : undefined;
    return {
      payments: only.has('payments') ? payments : undefined,
      orders: only.has('orders') && payments ? makers.orders(surroundings, payments) : undefined,
      notifications: only.has('notifications') ? await makers.notifications(surroundings) : undefined,
    };
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#close();
    return this.#stopped;
  }

  /** Buyers are sent elsewhere while what was taken is finished; both need the cluster. */
  async #close(): Promise<void> {
    this.#notReady = 'the services stop';
    await this.#telling?.stop();
    await Promise.all([this.#listener?.stop(), ...this.#working.map((worker) => worker.stop())]);
    await this.#railkv?.close();
    await this.#http.close();
  }

  #figures(): Figure[] {
    const { orders, payments, notifications } = this.#made;
    const { connections, turnedAway } = this.#listener?.figures() ?? { connections: 0, turnedAway: 0 };
    return [
      { name: 'railkv_services_connections', help: 'Open connections of callers', value: connections },
      {
        name: 'railkv_services_connections_refused_total',
        help: 'Connections closed at once, since there were as many as may be',
        value: turnedAway,
      },
      {
        name: 'railkv_payment_webhooks_refused_total',
        help: 'Webhooks of the provider that got 503 because too many were in progress',
        value: this.#http.postsRefused,
      },
      ...[orders, payments, notifications].flatMap((each) => each?.figures?.() ?? []),
    ];
  }
}
