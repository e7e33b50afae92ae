/**
 * Runs a gateway process: one listener each for the shop with the API, the console, the staff site, and metrics with health checks.
 * It stores nothing, so any number of gateways can serve one cluster, and a crash loses nothing.
 */
import { randomBytes } from 'node:crypto';
import { ClusterWatch } from '../../../client/admin/cluster-watch.js';
import type { BarcodeVerifier, RailkvClient } from '../../../client/index.js';
import { descriptorLimit, loweredWarning } from '../../../edge/grpc/descriptors.js';
import { registerCredentialMetrics } from '../../../edge/http/credential-metrics.js';
import { HttpServer } from '../../../edge/http/http-server.js';
import type { PublicCertificate } from '../../../edge/http/public-certificate.js';
import type { ProcessCredentials } from '../../../edge/identity/credential-watch.js';
import type { Env } from '../../../env/env.js';
import type { Brand } from '../../sales/brand.js';
import { apiApp, refusalProblem } from '../api/app.js';
import { distantTurnOfApiPoll, refusesOrderEarly } from '../api/early-refusal.js';
import { KeyAccess } from '../api/key-access.js';
import { consoleApp } from '../console/app.js';
import { registerProblemMetrics } from '../console/metrics.js';
import { ClusterPoller } from '../console/poller.js';
import type { Gateway } from '../gateway.js';
import { assetsApp } from '../http/assets.js';
import { NO_CLUSTER, type Refusal } from '../http/request-guard.js';
import { guardConsole } from '../identity/console-guard.js';
import { NamingGuard } from '../identity/naming-guard.js';
import { type IdentitySettings, shopIdentity } from '../identity/shop-identity.js';
import { StaffSessions } from '../identity/staff-sessions.js';
import { TokenClients } from '../identity/token-clients.js';
import { Catalogue } from '../sales/catalogue.js';
import { Sales } from '../sales/sales.js';
import { shopApp } from '../shop/app.js';
import { distantTurnOfPagePoll } from '../shop/checkout/waiting-room.js';
import { refusalPage } from '../shop/pages/errors.js';
import { staffApp } from '../staff/app.js';
import { SearchView } from '../view/view.js';
import { readAssets } from './asset-files.js';
import { siteConnections } from './connection-limits.js';
import { reportCredentials } from './credential-reporter.js';
import { metricsAt } from './metrics-source.js';
import { registerShopMetrics } from './shop-metrics.js';
import { registerViewMetrics } from './view-metrics.js';
import { type ListenerLimits, type Mount, WebListener } from './web-listener.js';
import { WebMetrics } from './web-metrics.js';

export interface SiteOptions {
  /** The listen address. With port 0 the system picks a free port. */
  readonly address: string;
  /** The URL at which browsers reach the site. By default it is built from the bound address. */
  readonly publicUrl: string | undefined;
  /** Resolves once the cluster has responded. The shop and the console connect with different roles. */
  connect(): Promise<RailkvClient>;
  /** True if the connection has no certificate. */
  readonly isPlaintext?: boolean;
}

export interface StaffSiteOptions extends SiteOptions {
  /** Without it, tickets cannot be checked. */
  readonly barcodes: BarcodeVerifier | undefined;
  /** Connects with a person's token, and without the site's certificate. */
  readonly connectAs: (token: string) => Promise<RailkvClient>;
}

export interface GatewayOptions extends IdentitySettings {
  /** The shop with the API, and the operator console. A site that is undefined is not served. */
  readonly shop: SiteOptions | undefined;
  readonly console: SiteOptions | undefined;
  readonly staff?: StaffSiteOptions | undefined;
  /** Connects with the token of an API caller. If it is absent, the API serves no plain keys. */
  readonly connectForKeys?: ((token: string) => Promise<RailkvClient>) | undefined;
  /** The listen address for metrics and health checks. */
  readonly http: string;
  /** The metrics addresses of the gateways that the console shows. By default it shows this process, if that serves the shop. */
  readonly gateways?: readonly string[] | undefined;
  /** The HTTPS certificate. The caller starts and stops the polling of its files. */
  readonly certificate: PublicCertificate | undefined;
  /** Returns the credential report of the process. */
  readonly credentials: () => ProcessCredentials;
  readonly brand?: Brand | undefined;
  readonly trustedProxies: readonly string[];
  readonly limits: ListenerLimits &
    IdentitySettings['limits'] & {
      readonly viewMemory?: number | undefined;
      readonly viewWait?: number | undefined;
    };
}

export interface RunningGateway {
  readonly env: Env;
  /** The public URLs of the sites, and the URL of the metrics. */
  readonly urls: {
    readonly shop?: string;
    readonly console?: string;
    readonly metrics: string;
    readonly staff?: string;
  };
  /** Resolves when the view has loaded its first dates, unless the gateway stops first. The listeners serve before that. */
  readonly ready: Promise<void>;
  /** Fails /readyz, and serves on. */
  drain(): void;
  /** Finishes the requests in progress, and closes the listeners and the connections to the cluster. */
  stop(): Promise<void>;
}

/** How long a shutdown waits for requests in progress. It exceeds the SDK's timeout for a command, so that every order gets its response. */
const DRAIN_MS = 12_000;
const SHUTTING_DOWN = 'the gateway is shutting down';

/**
 * Starts the gateway, waiting indefinitely for the nodes of the cluster.
 * @throws ListenError or RailkvError, after closing everything that was opened.
 */
export async function runGateway(options: GatewayOptions, env: Env): Promise<RunningGateway> {
  const run = new GatewayRun(options, env);
  try {
    return await run.start();
  } catch (error) {
    await run.stop();
    throw error;
  }
}

class GatewayRun {
  readonly #metrics: WebMetrics;
  readonly #assets: Mount;
  readonly #http: HttpServer;
  readonly #listeners: WebListener[] = [];
  readonly #clients: Pick<RailkvClient, 'close'>[] = [];
  /** A site with a certificate has its own watch, because the nodes may reject that certificate alone. The other sites share one. */
  readonly #watches = new Map<SiteOptions | undefined, ClusterWatch>();
  /** The connection of the first site. */
  #railkv: RailkvClient | undefined;
  #view: SearchView | undefined;
  #viewLoaded: Promise<void> | undefined;
  #poller: ClusterPoller | undefined;
  #notReady: string | undefined = 'the cluster has not answered yet';

  constructor(
    private readonly options: GatewayOptions,
    private readonly env: Env,
  ) {
    this.#metrics = new WebMetrics();
    this.#assets = { name: 'assets', prefix: '/assets', app: assetsApp(readAssets(options.brand)) };
    const { registry } = this.#metrics;
    registerCredentialMetrics(registry, options.credentials);
    const notReady = (): string | undefined =>
      this.#notReady ?? this.#watches.values().find(({ notReady }) => notReady !== undefined)?.notReady;
    this.#metrics.watchReadiness(() => notReady() === undefined);
    this.#http = new HttpServer({
      metrics: async () => ({ contentType: registry.contentType, text: await registry.metrics() }),
      notReady,
    });
  }

  async start(): Promise<RunningGateway> {
    const { options, env } = this;
    const http = await this.#http.listen(options.http);
    const shop =
      options.shop &&
      (await this.#serve(options.shop, (gateway, watch, listener) =>
        this.#shop({ ...gateway, brand: options.brand }, watch, listener),
      ));
    await shop?.expectCrowds();
    const console =
      options.console && (await this.#serve(options.console, (gateway) => this.#console(gateway)));
    const staff = options.staff && (await this.#serveStaff(options.staff));
    if (this.#railkv)
      this.#clients.push(reportCredentials(this.#railkv, http, options.credentials, env.clock));
    // `railkv install` recognises a process that is starting by the end of this text.
    this.#notReady = 'the first dates are loading, because the gateway is starting';
    const ready = Promise.resolve(this.#viewLoaded).then(() => {
      if (this.#notReady !== SHUTTING_DOWN) this.#notReady = undefined;
    });
    env.log.info(
      { shop: shop?.address, console: console?.address, staff: staff?.address, http },
      'gateway listening',
    );
    const urls = {
      ...(shop && { shop: `${shop.publicUrl}/` }),
      ...(console && { console: `${console.publicUrl}/` }),
      metrics: `http://${http}/metrics`,
      ...(staff && { staff: `${staff.publicUrl}/` }),
    };
    return {
      env,
      urls,
      ready,
      drain: () => this.#drain(),
      stop: () => this.stop(),
    };
  }

  async #serve(
    site: SiteOptions,
    mountsOf: (gateway: Gateway, watch: ClusterWatch, listener: WebListener) => readonly Mount[],
  ): Promise<WebListener> {
    const { trustedProxies, certificate } = this.options;
    const limits = { ...this.options.limits, connections: this.#fitConnections(site) };
    const { clock, log } = this.env;
    const railkv = await site.connect();
    this.#clients.push(railkv);
    this.#railkv ??= railkv;
    const watch = this.#watches.getOrInsertComputed(site.isPlaintext ? undefined : site, () => {
      const own = new ClusterWatch(railkv.cluster, this.env);
      own.start();
      return own;
    });
    const settings = { ...site, trustedProxies, limits, log, certificate: certificate?.current };
    const listener = await WebListener.open(settings, clock, this.#metrics);
    this.#listeners.push(listener);
    certificate?.onChange((renewed) => listener.setCertificate(renewed));
    const { publicUrl, basePath } = listener;
    const newKey = (): string => randomBytes(12).toString('hex');
    listener.mount([
      this.#assets,
      ...mountsOf({ railkv, clock, log, publicUrl, basePath, newKey }, watch, listener),
    ]);
    return listener;
  }

  /** Returns how many connections the site's listener may have, and warns if that is fewer than configured. */
  #fitConnections(site: SiteOptions): number {
    const { limits, shop, console, staff } = this.options;
    const limit = descriptorLimit();
    const sites = [shop, staff, console].filter((each) => each !== undefined);
    const allowed = siteConnections(limits.connections, sites.length, limit)[
      site === sites[0] ? 'first' : 'other'
    ];
    const warning = loweredWarning('web.limits.connections', limits.connections, allowed, limit);
    if (warning !== undefined) this.env.log.warn({ address: site.address }, warning);
    return allowed;
  }

  #shop(gateway: Gateway, watch: ClusterWatch, { visitors }: WebListener): Mount[] {
    const blocker = (): Refusal | undefined => (watch.notReady === undefined ? undefined : NO_CLUSTER);
    const naming = this.options.oidc && new NamingGuard(gateway, this.options.oidc);
    naming?.start();
    if (naming) this.#clients.push(naming);
    const { identity, auth } = shopIdentity(gateway, { ...this.options, naming }, (result) =>
      this.#metrics.signIn(result),
    );
    this.#view = new SearchView(gateway, this.options.limits.viewMemory);
    let isLoaded = false;
    this.#viewLoaded = this.#view.start(this.options.limits.viewWait).then(() => {
      isLoaded = true;
    });
    registerShopMetrics(this.#metrics.registry, visitors, () => isLoaded && blocker() === undefined);
    const catalogue = new Catalogue(gateway, this.#view);
    registerViewMetrics(catalogue, this.#metrics.registry);
    const sales = new Sales(gateway, catalogue, (name) => this.#metrics.shed(name));
    this.#metrics.watchCache(() => catalogue.counters());
    return [
      {
        name: 'api',
        prefix: '/v1',
        app: apiApp(gateway, sales, identity, this.#keyAccess()),
        forPrograms: true,
        refusesEarly: (url, body) => refusesOrderEarly(sales, url, body),
        distantTurnMs: (url) => distantTurnOfApiPoll(sales, url),
        blocker,
        refusal: (refused) => refusalProblem(gateway, refused),
      },
      ...(auth ? [{ name: 'auth', prefix: '/auth', app: auth }] : []),
      {
        name: 'shop',
        prefix: '',
        app: shopApp(gateway, sales, identity, auth && this.options.sessionKeys),
        distantTurnMs: (url, cookies) => distantTurnOfPagePoll({ gateway, sales }, url, cookies),
        blocker,
        refusal: (refused) => refusalPage(gateway, refused),
      },
    ];
  }

  #keyAccess(): KeyAccess | undefined {
    const { connectForKeys, verifyToken, limits } = this.options;
    if (connectForKeys === undefined) return undefined;
    const clients = new TokenClients(connectForKeys, this.env.clock);
    this.#clients.push(clients);
    return new KeyAccess(clients, verifyToken, this.env.clock, Math.ceil(limits.requestsInProgress / 2));
  }

  #console(gateway: Gateway): Mount[] {
    const { verifyToken, isRevoked, sessionKeys, shop, gateways } = this.options;
    const own = shop && [{ name: 'this process', read: () => this.#metrics.registry.metrics() }];
    this.#poller = new ClusterPoller(gateway);
    this.#poller.start();
    registerProblemMetrics(this.#poller, this.#metrics.registry);
    const app = consoleApp(
      gateway,
      this.#poller,
      verifyToken && `${gateway.basePath}/auth/sign-out`,
      gateways?.map(metricsAt) ?? own,
    );
    if (verifyToken === undefined) return [{ name: 'console', prefix: '', app }];
    const { auth, pages } = guardConsole(app, gateway, { verifyToken, isRevoked }, sessionKeys);
    return [
      { name: 'auth', prefix: '/auth', app: auth },
      { name: 'console', prefix: '', app: pages },
    ];
  }

  #serveStaff(site: StaffSiteOptions): Promise<WebListener> {
    const clients = new TokenClients(site.connectAs, this.env.clock);
    this.#clients.push(clients);
    return this.#serve(site, (unbranded) => {
      const gateway = { ...unbranded, brand: this.options.brand };
      const sessions = new StaffSessions(gateway, this.options);
      return [
        { name: 'staff', prefix: '', app: staffApp({ gateway, sessions, clients, barcodes: site.barcodes }) },
      ];
    });
  }

  #drain(): void {
    this.#notReady = SHUTTING_DOWN;
    for (const listener of this.#listeners) listener.drain();
  }

  async stop(): Promise<void> {
    this.#drain();
    this.#poller?.stop();
    this.#view?.stop();
    for (const watch of this.#watches.values()) watch.stop();
    await Promise.all(this.#listeners.map((listener) => listener.close(DRAIN_MS)));
    await Promise.all([...this.#clients.map((client) => client.close()), this.#http.close()]);
  }
}
