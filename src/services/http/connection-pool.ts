/**
 * Sends HTTP requests over keep-alive connections, with a deadline. Redirects are never followed.
 *
 * It uses the low-level `dispatch` of undici, because a paid order makes four requests. `node:http` needs three times the CPU for a
 * request, and `fetch` more than all other work that a service does for the order.
 */
import type { LookupFunction } from 'node:net';
import { LRUCache } from 'lru-cache';
import { buildConnector, Client, type Dispatcher } from 'undici';
import type { HttpRequest } from '../http-exchange.js';

/**
 * The maximum number of connections to each server. Further requests wait for a free connection. More connections would not help,
 * because a Node.js server accepts only one connection in each turn of its event loop. On a busy server, a burst of new
 * connections therefore delays both the requests on those connections and any health checks that connect after them.
 */
export const CONNECTIONS_MAX = 64;
/** An idle connection is closed after this time, because many servers close theirs after five seconds. */
const IDLE_MS_MAX = 4_000;
/** The number of recently used servers whose connections are kept. It needs a limit because buyers choose their webhook hosts. */
export const SERVERS_MAX = 1_024;

export interface PoolOptions {
  /** The time limit from the call to the end of the response, including the wait for a free connection. */
  readonly timeoutMs: number;
  readonly responseBytesMax: number;
  /** If true, a response counts once its status has arrived, even if its body is cut off or never ends. */
  readonly statusSuffices?: boolean;
  /** Returns the function that resolves host names for a protocol, such as `https:`. The default is the system's resolver. */
  readonly lookupFor?: (protocol: string) => LookupFunction;
}

export interface PooledResponse {
  readonly status: number;
  /** The headers by their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** Undefined if the body exceeds `responseBytesMax`, or is incomplete although the status suffices. */
  readonly body: Buffer | undefined;
}

export class ConnectionPool {
  readonly #servers = new LRUCache<string, Server>({
    max: SERVERS_MAX,
    dispose: (server) => server.retire(),
  });

  constructor(private readonly options: PoolOptions) {}

  /** @throws Error if no complete response arrives. The server may still have processed the request. */
  send(url: URL, { method, headers, body }: Omit<HttpRequest, 'url'>): Promise<PooledResponse> {
    const request = {
      method: method as Dispatcher.HttpMethod,
      path: url.pathname + url.search,
      headers,
      body,
    };
    return new Promise((resolve, reject) => {
      const server = this.#serverOf(url);
      server.submit(new Exchange(server, request, this.options, resolve, reject));
    });
  }

  #serverOf({ origin, protocol }: URL): Server {
    const known = this.#servers.get(origin);
    if (known !== undefined) return known;
    const { timeoutMs, lookupFor } = this.options;
    const connect = buildConnector({ timeout: timeoutMs, ...(lookupFor && { lookup: lookupFor(protocol) }) });
    const server = new Server(origin, connect);
    this.#servers.set(origin, server);
    return server;
  }
}

/**
 * The connections to one server, and the requests that wait for one. It replaces undici's `Pool`, which cannot remove a request that
 * has timed out from its queue, and which never reuses a connection that was given an invalid request.
 */
class Server {
  readonly waiting = new Set<Exchange>();
  /** An undici `Client` is one connection, which it reopens when needed. */
  readonly #idle: Client[] = [];
  #busy = 0;
  #isRetired = false;

  constructor(
    private readonly origin: string,
    private readonly connect: buildConnector.connector,
  ) {}

  submit(exchange: Exchange): void {
    this.waiting.add(exchange);
    this.#advance();
  }

  release(client: Client): void {
    this.#busy -= 1;
    this.#idle.push(client);
    // Deferred, because undici rejects an invalid request within `dispatch`, and many in a row would overflow the stack.
    if (this.waiting.size > 0 || this.#isRetired) queueMicrotask(() => this.#advance());
  }

  /** Closes the connections as the requests that were already submitted end. */
  retire(): void {
    this.#isRetired = true;
    this.#advance();
  }

  #advance(): void {
    for (const exchange of this.waiting) {
      if (this.#busy >= CONNECTIONS_MAX) return;
      this.waiting.delete(exchange);
      this.#busy += 1;
      exchange.start(this.#idle.pop() ?? this.#newClient());
    }
    if (this.#isRetired) for (const client of this.#idle.splice(0)) void client.destroy();
  }

  #newClient(): Client {
    return new Client(this.origin, {
      connect: this.connect,
      keepAliveTimeout: IDLE_MS_MAX,
      keepAliveMaxTimeout: IDLE_MS_MAX,
      headersTimeout: 0,
      bodyTimeout: 0,
    });
  }
}

/** One request and its response. Only the first result counts, because a promise ignores later ones. */
class Exchange implements Dispatcher.DispatchHandlers {
  readonly #timer: NodeJS.Timeout;
  readonly #headers: Record<string, string> = {};
  readonly #parts: Buffer[] = [];
  #client: Client | undefined;
  #status = 0;
  #bytes = 0;
  #abort: (() => void) | undefined;
  #isAbandoned = false;

  constructor(
    private readonly server: Server,
    private readonly request: Dispatcher.DispatchOptions,
    private readonly options: PoolOptions,
    private readonly resolve: (response: PooledResponse) => void,
    private readonly reject: (error: Error) => void,
  ) {
    this.#timer = setTimeout(() => {
      this.#fail(new Error(`it did not answer within ${options.timeoutMs / 1_000} s`));
      this.#abandon();
    }, options.timeoutMs);
  }

  start(client: Client): void {
    this.#client = client;
    client.dispatch(this.request, this);
  }

  /** Called just before the request is written. A request that has timed out meanwhile is never sent. */
  onConnect(abort: () => void): void {
    this.#abort = abort;
    if (this.#isAbandoned) abort();
  }

  onHeaders(status: number, namesAndValues: Buffer[]): boolean {
    if (status < 200) return true; // An informational response precedes the final one.
    this.#status = status;
    for (let at = 0; at + 1 < namesAndValues.length; at += 2) {
      const name = namesAndValues[at]!.toString('latin1').toLowerCase();
      this.#headers[name] = namesAndValues[at + 1]!.toString('latin1');
    }
    return true;
  }

  onData(part: Buffer): boolean {
    this.#bytes += part.length;
    if (this.#bytes <= this.options.responseBytesMax) {
      this.#parts.push(part);
      return true;
    }
    this.#succeed(undefined);
    this.#abandon();
    return true;
  }

  onComplete(): void {
    this.#succeed(Buffer.concat(this.#parts));
    this.#release();
  }

  onError(error: Error): void {
    this.#fail(error);
    this.#release();
  }

  #succeed(body: Buffer | undefined): void {
    clearTimeout(this.#timer);
    this.resolve({ status: this.#status, headers: this.#headers, body });
  }

  #fail(error: Error): void {
    clearTimeout(this.#timer);
    if (this.#status !== 0 && this.options.statusSuffices === true) this.#succeed(undefined);
    else this.reject(error);
  }

  #release(): void {
    if (this.#client !== undefined) this.server.release(this.#client);
    this.#client = undefined;
  }

  #abandon(): void {
    this.#isAbandoned = true;
    this.server.waiting.delete(this);
    this.#abort?.();
  }
}
