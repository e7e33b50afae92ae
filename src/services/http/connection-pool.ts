/**
 * HTTP requests over keep-alive connections, each with a deadline. Redirects are never followed.
 *
 * It uses undici's dispatcher and a plain timer, which take a quarter of the CPU time of `node:http`. That matters because a service
 * makes three requests for each paid order.
 */
import { createRequire } from 'node:module';
import type { LookupFunction } from 'node:net';
import type { Dispatcher, Pool } from 'undici';
import type { HttpRequest } from '../http-exchange.js';

// The package's main module would also install a global dispatcher, which `fetch` and the providers' SDKs would then use.
const OriginPool = createRequire(import.meta.url)('undici/lib/dispatcher/pool.js') as typeof Pool;

/** An idle connection is closed after this time, because many servers close theirs after five seconds. */
const IDLE_MS_MAX = 4_000;

export interface PoolOptions {
  /** The time limit from the call to the end of the response, including the wait for a free connection. */
  readonly timeoutMs: number;
  readonly responseBytesMax: number;
  /** If true, a response counts once its status has arrived, even if its body is cut off or never ends. */
  readonly statusSuffices?: boolean;
  /** The limit for each server. By default there is none. */
  readonly connectionsMax?: number;
  /** Returns the DNS lookup for a protocol, such as `https:`. */
  readonly lookupFor?: (protocol: string) => LookupFunction;
}

export interface PooledResponse {
  readonly status: number;
  /** The names are in lower case. A repeated header has its first value. */
  readonly headers: Readonly<Record<string, string>>;
  /** Undefined if the body exceeds `responseBytesMax`, or is incomplete although the status suffices. */
  readonly body: Buffer | undefined;
}

interface Origin {
  readonly pool: Pool;
  /** Removes an origin that is no longer used, because buyers can name any number of them. */
  readonly expiry: NodeJS.Timeout;
}

export class ConnectionPool {
  readonly #origins = new Map<string, Origin>();

  constructor(private readonly options: PoolOptions) {}

  /** @throws Error if no complete response arrives. The server may still have processed the request. */
  exchange(url: URL, { method, headers, body }: Omit<HttpRequest, 'url'>): Promise<PooledResponse> {
    return new Promise((resolve, reject) => {
      this.#poolOf(url).dispatch(
        {
          path: url.pathname + url.search,
          method: method as Dispatcher.HttpMethod,
          headers: withCredentials(url, headers),
          body,
        },
        new Exchange(this.options, resolve, reject),
      );
    });
  }

  #poolOf({ origin, protocol }: URL): Pool {
    const known = this.#origins.get(origin);
    known?.expiry.refresh();
    if (known !== undefined) return known.pool;
    const { timeoutMs, connectionsMax = null, lookupFor } = this.options;
    const pool = new OriginPool(origin, {
      connections: connectionsMax,
      keepAliveTimeout: IDLE_MS_MAX,
      keepAliveMaxTimeout: IDLE_MS_MAX,
      headersTimeout: 0,
      bodyTimeout: 0,
      connect: { timeout: timeoutMs, ...(lookupFor && { lookup: lookupFor(protocol) }) },
    });
    const expiry = setTimeout(() => {
      this.#origins.delete(origin);
      void pool.destroy();
    }, timeoutMs + IDLE_MS_MAX).unref();
    this.#origins.set(origin, { pool, expiry });
    return pool;
  }
}

/** Sends a URL's user name and password with basic authentication, because undici ignores them. */
function withCredentials(
  { username, password }: URL,
  headers: HttpRequest['headers'],
): HttpRequest['headers'] {
  if (username === '' && password === '') return headers;
  const credentials = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64');
  return { authorization: `Basic ${credentials}`, ...headers };
}

/** Receives the events of one request from undici. */
class Exchange {
  readonly #timer: NodeJS.Timeout;
  readonly #parts: Buffer[] = [];
  readonly #headers: Record<string, string> = {};
  #status = 0;
  #bytes = 0;
  #hasTimedOut = false;
  #abort: (() => void) | undefined;

  constructor(
    private readonly options: PoolOptions,
    private readonly resolve: (response: PooledResponse) => void,
    private readonly reject: (error: Error) => void,
  ) {
    this.#timer = setTimeout(() => {
      this.#hasTimedOut = true;
      this.onError(new Error(`it did not answer within ${options.timeoutMs / 1_000} s`));
      this.#abort?.();
    }, options.timeoutMs);
  }

  /** A request that has timed out while it waited for a connection is never sent. */
  onConnect(abort: () => void): void {
    if (this.#hasTimedOut) abort();
    else this.#abort = abort;
  }

  onHeaders(status: number, raw: Buffer[]): boolean {
    if (status < 200) return true;
    this.#status = status;
    for (let at = 0; at < raw.length; at += 2)
      this.#headers[String(raw[at]).toLowerCase()] ??= String(raw[at + 1]);
    return true;
  }

  onData(part: Buffer): boolean {
    this.#bytes += part.length;
    if (this.#bytes <= this.options.responseBytesMax) this.#parts.push(part);
    else {
      this.#respond(undefined);
      this.#abort?.();
    }
    return true;
  }

  onComplete(): void {
    this.#respond(Buffer.concat(this.#parts));
  }

  onError(error: Error): void {
    clearTimeout(this.#timer);
    if (this.#status !== 0 && this.options.statusSuffices === true) this.#respond(undefined);
    else this.reject(error);
  }

  #respond(body: Buffer | undefined): void {
    clearTimeout(this.#timer);
    this.resolve({ status: this.#status, headers: this.#headers, body });
  }
}
