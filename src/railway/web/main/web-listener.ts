/**
 * One HTTP or HTTPS listener of the gateway. It enforces the limits on connections and requests, sets the security headers, removes
 * the path prefix, and passes each request to the hono application that owns its path.
 */

import {
  createServer,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type Server,
  type ServerResponse,
} from 'node:http';
import { createServer as createSecureServer, Server as SecureServer } from 'node:https';
import { getRequestListener } from '@hono/node-server';
import { isLoopback, parseAddress } from '../../../edge/address.js';
import { ClassShares } from '../../../edge/admission/class-shares.js';
import { SliceQueue } from '../../../edge/admission/slice-queue.js';
import { listenOn } from '../../../edge/grpc/listener.js';
import type { ServerCertificate } from '../../../edge/http/http-server.js';
import { readBody } from '../../../edge/http/incoming-message.js';
import type { Clock, Logger } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import type { Work } from '../../../proto/services.js';
import { withHeaderLimit } from '../http/header-limit.js';
import { ReplayCache } from '../http/replay-cache.js';
import {
  BODY_BYTES_MAX,
  BODY_TOO_LARGE,
  BUSY,
  HEADERS_TOO_LARGE,
  isSafeMethod,
  pollShed,
  type Refusal,
  RequestGuard,
  SEARCH_SHED,
} from '../http/request-guard.js';
import { type LoadHint, ROUTE_CLASSES, type RoutedApp } from '../http/routes.js';
import { securityHeaders } from '../http/security-headers.js';
import { ACCEPTORS, addAcceptors } from './acceptors.js';
import { refuseUnparsed } from './client-errors.js';
import { queueHandshakes } from './handshakes.js';
import { RecordedResponse } from './recorded-response.js';

export interface ListenerLimits {
  /** The maximum number of open connections. Any further connection is closed as soon as it is accepted. */
  readonly connections: number;
  /** The maximum number of requests that wait for their response. Any further request gets status 503. */
  readonly requestsInProgress: number;
  /** The maximum number of requests per second from one client address. */
  readonly requestsPerAddress: number;
  /** A connection without traffic for this many milliseconds is closed. It must exceed the idle timeout of the load balancer. */
  readonly idle?: number | undefined;
}

export interface ListenerSettings {
  readonly address: string;
  /** The URL at which browsers reach the listener. By default it is built from the bound address. */
  readonly publicUrl?: string | undefined;
  readonly certificate?: ServerCertificate | undefined;
  readonly trustedProxies: readonly string[];
  readonly limits: ListenerLimits;
  /** Receives a warning about refusals that may be caused by the configuration. */
  readonly log?: Logger;
}

/** An application, and the paths that it owns. Its routes include the prefix. */
export interface Mount {
  /** The label of the application in the metrics. */
  readonly name: string;
  /** A first path segment such as `/v1`, or empty for all remaining paths. */
  readonly prefix: string;
  readonly app: Pick<RoutedApp, 'fetch' | 'routeOf'>;
  /** Set for the API. A change then needs no `Origin` header, and public responses may be served from the replay cache. */
  readonly forPrograms?: true;
  /** Returns the refusal that every request gets while the application cannot work. */
  readonly blocker?: () => Refusal | undefined;
  /** Returns true if the application is too busy for a change, which is then refused without calling it. */
  readonly refusesEarly?: (url: string, body: Buffer) => boolean;
  /** For a poll of a waiting room whose buyer's turn is distant, returns the least time until that turn. Such a poll has a low priority. */
  readonly distantTurnMs?: (url: string, cookies: string | undefined) => number | undefined;
  /** Renders a refusal in the application's own format. It is called once for each kind of refusal, and for each refused form. The default is plain text. */
  readonly refusal?: (refusal: Refusal) => Response | Promise<Response>;
}

export interface ListenerEvents {
  /** @param route The method and the route's pattern, such as `GET /v1/orders/:id`, or else `other` or `refused`. */
  responded(app: string, route: string, status: number, elapsedMs: number): void;
  /** A response was sent from the replay cache. */
  replayed(app: string, route: string): void;
  refused(cause: Refusal['cause'] | 'connections'): void;
  /** A request was refused because of overload. It is also reported to `refused`. */
  shed(work: Work | 'room-poll'): void;
}

/** The default backlog of Node.js. */
const BACKLOG_MIN = 511;
/** A connection that overflows the backlog is retried only after a second. The kernel may lower this number. */
const backlogOf = ({ connections }: ListenerLimits): number => Math.max(BACKLOG_MIN, connections);
const HEADER_BYTES_MAX = 16 * 1024;
/** The time limit for a TLS handshake. The same limit applies to receiving the headers and body of a request. */
const RECEIVE_MS_MAX = 10_000;
/** The default of `ListenerLimits.idle`. It exceeds the 60 s after which common load balancers close theirs. */
const IDLE_MS_DEFAULT = 65_000;

/** Options for hono's Node.js adapter. It need not drain request bodies, because the listener reads or discards each body itself. */
const ADAPTER = { autoCleanupIncoming: false } as const;
/** The listener logs at most one warning in this time, because any visitor can cause one. */
const WARNING_INTERVAL_MS = 60_000;
const TEXT = 'text/plain; charset=utf-8';
/** Waiting searches, polls and handshakes each hold at most this share of the connections, so that a buyer can still connect to pay. */
const WAITING_SHARE = 0.25;

type Handler = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

interface RenderedRefusal {
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
  readonly body: Uint8Array;
}

interface Mounted extends Mount {
  readonly handle: Handler;
  /** Refusals are rendered once, because they must cost much less than the requests that they replace. */
  readonly refusals: WeakMap<Refusal, Promise<RenderedRefusal>>;
}

export class WebListener {
  /** The path of `publicUrl`, or empty. */
  readonly basePath: string;
  readonly #guard: RequestGuard;
  readonly #replays: ReplayCache;
  readonly #searches: SliceQueue;
  readonly #polls: SliceQueue;
  readonly #headers: ReturnType<typeof securityHeaders>;
  #mounts: readonly Mounted[] = [];
  readonly #inProgress: ClassShares<Work>;
  #acceptors: readonly { close(): void }[] = [];
  #connections = 0;
  #refusedConnections = 0;
  #isClosing = false;
  #nextWarningMs = Number.NEGATIVE_INFINITY;

  /**
   * Binds the address. The applications are mounted afterwards, because they need the public URL, which may contain the bound port.
   * @throws ListenError
   */
  static async open(settings: ListenerSettings, clock: Clock, events: ListenerEvents): Promise<WebListener> {
    const { address, certificate } = settings;
    const idleMs = settings.limits.idle ?? IDLE_MS_DEFAULT;
    const options = {
      ServerResponse: RecordedResponse,
      maxHeaderSize: HEADER_BYTES_MAX,
      headersTimeout: RECEIVE_MS_MAX,
      requestTimeout: RECEIVE_MS_MAX,
      keepAliveTimeout: idleMs,
      connectionsCheckingInterval: 1_000,
    };
    const server =
      certificate === undefined
        ? createServer(options)
        : createSecureServer({ ...options, ...certificate, handshakeTimeout: RECEIVE_MS_MAX });
    server.setTimeout(idleMs);
    const boundAddress = await listenOn(server, address, 'http', backlogOf(settings.limits));
    const host = parseAddress(address)?.host ?? address;
    const publicUrl = settings.publicUrl ?? `${certificate ? 'https' : 'http'}://${boundAddress}`;
    return new WebListener(server, boundAddress, publicUrl, isLoopback(host), settings, clock, events);
  }

  private constructor(
    private readonly server: Server<typeof IncomingMessage, typeof RecordedResponse>,
    readonly address: string,
    readonly publicUrl: string,
    loopback: boolean,
    private readonly settings: ListenerSettings,
    private readonly clock: Clock,
    private readonly events: ListenerEvents,
  ) {
    const { trustedProxies, limits } = settings;
    this.basePath = new URL(publicUrl).pathname.replace(/\/$/, '');
    this.#guard = new RequestGuard({ publicUrl, loopback, trustedProxies, ...limits }, clock);
    this.#replays = new ReplayCache(clock);
    const newQueue = (): SliceQueue => new SliceQueue(clock, Math.ceil(limits.connections * WAITING_SHARE));
    this.#searches = newQueue();
    this.#polls = newQueue();
    this.#inProgress = new ClassShares(ROUTE_CLASSES, limits.requestsInProgress);
    this.#headers = securityHeaders(publicUrl);
    server.on('request', (request, response) => this.#receive(request, response));
    server.on('clientError', (error, socket) => refuseUnparsed(clock, error, socket));
    if (server instanceof SecureServer)
      queueHandshakes(server, newQueue(), RECEIVE_MS_MAX, () => events.refused('connections'));
    // `maxConnections` would not count the connections of the further acceptors.
    server.on('connection', (socket) => {
      if (this.#connections >= limits.connections) {
        events.refused('connections');
        // Each connection counts as a visitor, because this limit refuses every new one, and a proxy has one address for all.
        this.visitors.read.record(`connection ${this.#refusedConnections++}`, true);
        return void socket.destroy();
      }
      this.#connections += 1;
      socket.once('close', () => this.#connections--);
    });
    // A failed accept, as when the process has no file descriptor left, loses one connection and must not end the process.
    server.on('error', () => events.refused('connections'));
  }

  get visitors(): RequestGuard['visitors'] {
    return this.#guard.visitors;
  }

  /** A request goes to the first mount that owns its path. */
  mount(mounts: readonly Mount[]): void {
    this.#mounts = mounts.map((mount) => {
      const fetch = withHeaderLimit(mount.app.fetch, this.#headers, (bytes) => {
        const { cause, status, error } = HEADERS_TOO_LARGE;
        this.events.refused(cause);
        this.#warn({ app: mount.name, bytes }, 'response replaced: its headers are too large');
        return mount.refusal?.(HEADERS_TOO_LARGE) ?? new Response(`${error.message}\n`, { status });
      });
      // The API skips the header limit, because it sets no cookie, and the check needs a costly `Headers` object.
      const handle = getRequestListener(mount.forPrograms ? mount.app.fetch : fetch, ADAPTER);
      return { ...mount, handle, refusals: new WeakMap() };
    });
  }

  /** Prepares the listener for many new connections while the process is busy. */
  async expectCrowds(): Promise<void> {
    this.#acceptors = await addAcceptors(this.server, backlogOf(this.settings.limits));
    if (this.#acceptors.length < ACCEPTORS)
      this.#warn(
        { acceptors: this.#acceptors.length },
        'duplicating the listening socket failed: connections will be accepted slowly under load',
      );
  }

  /** Presents a renewed certificate to new connections. */
  setCertificate(certificate: ServerCertificate): void {
    if (this.server instanceof SecureServer) this.server.setSecureContext(certificate);
  }

  /** Closes each connection after its next response, so that clients that keep theirs alive move to other gateways. */
  drain(): void {
    this.#isClosing = true;
  }

  /** Stops accepting connections, and gives the requests in progress `graceMs` to finish. */
  async close(graceMs: number): Promise<void> {
    this.drain();
    for (const each of [this.server, ...this.#acceptors]) each.close();
    const untilMs = this.clock.monotonicMs() + graceMs;
    // The loop waits at least once, so that responses that have just ended are written to their sockets.
    do await sleep(this.clock, 20);
    while (
      this.#inProgress.total + this.#searches.length + this.#polls.length > 0 &&
      this.clock.monotonicMs() < untilMs
    );
    this.server.closeAllConnections();
  }

  #receive(request: IncomingMessage, response: RecordedResponse): void {
    const { method = 'GET', headers, socket } = request;
    const url = withoutPrefix(toOriginForm(request), this.basePath);
    const mount = this.#mounts.find(({ prefix }) => url !== undefined && owns(prefix, url));
    const forPrograms = mount?.forPrograms === true;
    const refusal =
      this.#guard.check({ method, headers, peer: socket.remoteAddress ?? '' }, forPrograms) ??
      mount?.blocker?.();
    const isReplayable = forPrograms && method === 'GET' && !('if-none-match' in headers) && !this.#isClosing;
    const replay = isReplayable && refusal === undefined ? this.#replays.get(url ?? '') : undefined;
    if (mount !== undefined && replay !== undefined) {
      response.writeHead(200, replay.headers).end(replay.body);
      this.events.replayed(mount.name, replay.route);
      return;
    }
    response.defaults = this.#headers;
    if (this.#isClosing) response.setHeader('connection', 'close');
    if (refusal !== undefined) this.#refuse(request, response, refusal, mount);
    else if (url === undefined || mount === undefined) {
      response.writeHead(404, { 'content-type': TEXT }).end(`not found: the site is at ${this.publicUrl}/\n`);
      this.events.responded('none', 'other', 404, 0);
    } else {
      request.url = url;
      void this.#pass(request, response, mount, isReplayable);
    }
  }

  /** Passes a request to its application. */
  async #pass(
    request: IncomingMessage,
    response: RecordedResponse,
    mount: Mounted,
    isReplayable: boolean,
  ): Promise<void> {
    const { method = 'GET', url = '' } = request;
    let form: Uint8Array | undefined;
    if (!isSafeMethod(method)) {
      // The body is read before the request counts as in progress, so that a slow sender cannot use up that limit. Hono's adapter
      // takes the body from the property `rawBody`.
      const rawBody = await readBody(request, BODY_BYTES_MAX).catch(() => null);
      if (rawBody === null) return void response.destroy();
      if (rawBody === undefined) return this.#refuse(request, response, BODY_TOO_LARGE, mount);
      if (mount.refusesEarly?.(url, rawBody)) return this.#refuse(request, response, BUSY, mount);
      Object.assign(request, { rawBody });
      if (!mount.forPrograms) form = rawBody;
    }
    const startedMs = this.clock.monotonicMs();
    const [verb, pattern, work = isSafeMethod(method) ? 'read' : 'sale'] =
      mount.app.routeOf(method, url) ?? [];
    const turnMs = work === 'read' ? mount.distantTurnMs?.(url, request.headers.cookie) : undefined;
    if (turnMs !== undefined) {
      // Unlike a search, an excess poll is refused without waiting, because its client does not return soon.
      const isServed = !this.#polls.isCongested && (await turnIn(this.#polls));
      if (request.socket.destroyed) return;
      if (!isServed) {
        this.events.shed('room-poll');
        return this.#refuse(request, response, pollShed(turnMs), mount);
      }
    }
    const isSearch = work === 'query';
    const hasTurn = !isSearch || (await turnIn(this.#searches));
    if (isSearch && request.socket.destroyed) return;
    if (!hasTurn || !this.#inProgress.tryBegin(work)) {
      this.events.shed(work);
      return this.#refuse(request, response, hasTurn ? BUSY : SEARCH_SHED, mount, form);
    }
    if (!isSearch && this.#searches.isCongested)
      Object.assign(request, { areSearchesCongested: true } satisfies LoadHint);
    try {
      await mount.handle(request, response);
    } finally {
      this.#inProgress.end(work);
    }
    // The label is the route's pattern and never the path, so that visitors cannot create metric labels.
    const route = verb ? `${verb} ${pattern}` : 'other';
    const { statusCode: status, headers, body } = response;
    this.events.responded(mount.name, route, status, this.clock.monotonicMs() - startedMs);
    if (isReplayable) this.#replays.offer(url, route, { status, headers, body });
  }

  #warn(fields: Record<string, unknown>, message: string): void {
    const nowMs = this.clock.monotonicMs();
    if (nowMs < this.#nextWarningMs) return;
    this.#nextWarningMs = nowMs + WARNING_INTERVAL_MS;
    this.settings.log?.warn(fields, message);
  }

  #refuse(
    request: IncomingMessage,
    response: ServerResponse,
    refusal: Refusal,
    mount: Mounted | undefined,
    form?: Uint8Array,
  ): void {
    const { cause } = refusal;
    this.events.refused(cause);
    // Overload has a counter of its own, and must not look like a failure.
    if (cause !== 'busy') this.events.responded(mount?.name ?? 'none', 'refused', refusal.status, 0);
    if (cause === 'host')
      this.#warn(
        { host: request.headers.host?.slice(0, 255), publicUrl: this.publicUrl },
        'request refused: unknown Host header',
      );
    // Closing the connection saves reading a body that is too large or of unknown length.
    const { 'content-length': length, 'transfer-encoding': encoding } = request.headers;
    if (Number(length) > BODY_BYTES_MAX || encoding !== undefined) response.setHeader('connection', 'close');
    const rendered = form
      ? render({ ...refusal, form: new URLSearchParams(Buffer.from(form).toString()) }, mount)
      : (mount?.refusals.get(refusal) ?? render(refusal, mount));
    if (!form) mount?.refusals.set(refusal, rendered);
    rendered
      .then(({ status, headers, body }) => response.writeHead(status, headers).end(body))
      .catch(() => response.destroy());
  }
}

/** Resolves with false if the queue sheds the request. */
const turnIn = (queue: SliceQueue): Promise<boolean> => new Promise((decide) => queue.add(decide));

async function render(refusal: Refusal, mount: Mount | undefined): Promise<RenderedRefusal> {
  const { status, error } = refusal;
  const own = await mount?.refusal?.(refusal);
  const body = own === undefined ? Buffer.from(`${error.message}\n`) : Buffer.from(await own.arrayBuffer());
  const headers = {
    'content-type': TEXT,
    ...(error.retryAfterMs > 0 && { 'retry-after': String(Math.ceil(error.retryAfterMs / 1_000)) }),
    ...Object.fromEntries(own?.headers ?? []),
    'content-length': body.length,
  };
  return { status: own?.status ?? status, headers, body };
}

/**
 * Returns the path and query of the request target. If the target is in absolute form (`GET https://host/path`), its host replaces
 * the `Host` header, as RFC 9112 section 3.2.2 requires.
 */
function toOriginForm({ url = '', headers }: IncomingMessage): string {
  const absolute = url.startsWith('/') ? null : /^https?:\/\/([^/?#@]+)([/?].*)?$/i.exec(url);
  if (absolute === null) return url;
  const [, host, rest = '/'] = absolute;
  headers.host = host;
  return rest;
}

/** Whether the path of `url` is `prefix` or lies below it. */
function owns(prefix: string, url: string): boolean {
  const next = url[prefix.length];
  return url.startsWith(prefix) && (next === undefined || next === '/' || next === '?');
}

function withoutPrefix(url: string, prefix: string): string | undefined {
  if (!owns(prefix, url)) return undefined;
  const rest = url.slice(prefix.length);
  return rest.startsWith('/') ? rest : `/${rest}`;
}
