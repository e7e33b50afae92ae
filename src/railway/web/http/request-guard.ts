/**
 * The checks that a request passes before an application sees it: the rate limit of its client address, the Host header, the
 * size of the body, and the origin of any request that changes something (against cross-site request forgery).
 *
 * They work on the raw request line and headers and are not hono middleware. A cached search then reaches its handler without a
 * `Headers` object or a chain of promises, and a refusal costs less than any response.
 */
import { isLoopback } from '../../../edge/address.js';
import { TokenBuckets } from '../../../edge/admission/token-bucket.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError, type Reason } from '../../../proto/errors.js';
import { ClientAddresses, visitorOf } from './client-address.js';
import { RESPONSE_HEADER_BYTES_MAX } from './header-limit.js';
import { RecentVisitors } from './recent-visitors.js';

export const BODY_BYTES_MAX = 16 * 1024;
/** The maximum number of addresses whose rate is tracked. The least recently seen address is evicted first. */
const ADDRESSES_MAX = 100_000;
/** An address may send this many seconds' worth of requests in a burst, because a page loads together with its assets. */
const BURST_SECONDS = 4;

export interface GuardSettings {
  readonly publicUrl: string;
  /** Whether the listener is bound to a loopback address. */
  readonly loopback: boolean;
  readonly trustedProxies: readonly string[];
  readonly requestsPerAddress: number;
}

export interface RequestHead {
  readonly method: string;
  /** The address of the TCP peer. */
  readonly peer: string;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
}

export interface Refusal {
  /** The label of the refusal in the metrics. */
  readonly cause: 'rate' | 'host' | 'origin' | 'body' | 'busy' | 'cluster' | 'headers';
  readonly status: number;
  readonly error: RailkvError;
  /** The fields of a form that was refused because of overload, so that the page can offer to send them again. */
  readonly form?: URLSearchParams;
}

function refusal(
  cause: Refusal['cause'],
  status: number,
  reason: Reason,
  message: string,
  retryAfterMs = status === 429 || status === 503 ? 1_000 : 0,
): Refusal {
  return { cause, status, error: new RailkvError(reason, message, { retryAfterMs }) };
}

const WRONG_HOST = refusal(
  'host',
  403,
  'PERMISSION_DENIED',
  'the Host header does not name this gateway: use a loopback address, set the public URL under web in the cluster file, or make the proxy forward Host',
);
const CROSS_ORIGIN = refusal(
  'origin',
  403,
  'PERMISSION_DENIED',
  'the request did not come from a page of this site: open the page again and repeat the action there',
);
export const BODY_TOO_LARGE = refusal(
  'body',
  413,
  'MESSAGE_TOO_LARGE',
  `the request body exceeds the limit of ${BODY_BYTES_MAX} bytes`,
);
export const BUSY = refusal(
  'busy',
  503,
  'SERVER_BUSY',
  'the gateway has too many requests in progress: try again in a second',
);
export const SEARCH_SHED = refusal(
  'busy',
  503,
  'SERVER_BUSY',
  'the gateway receives more searches than it can answer: try again in a second',
);

/** A poll may wait for some seconds before it is refused, so its client returns this long before the earliest turn. */
const POLL_MARGIN_MS = 5_000;
/** There are only a few delays, because the listener renders each refusal once. */
const POLLS_SHED = [115, 55, 25].map((seconds) =>
  refusal(
    'busy',
    503,
    'SERVER_BUSY',
    `the gateway is busy, and your turn is not near: keep your pass, and poll again in ${seconds} seconds`,
    1_000 * seconds,
  ),
);

/** Returns the refusal of a poll whose turn is at least `turnMs` away. A longer wait gets a longer delay, so that refusals lower the load. */
export const pollShed = (turnMs: number): Refusal =>
  POLLS_SHED.find(({ error }) => error.retryAfterMs + POLL_MARGIN_MS <= turnMs) ?? BUSY;

export const HEADERS_TOO_LARGE = refusal(
  'headers',
  500,
  'INTERNAL',
  `the headers of the response exceed the limit of ${RESPONSE_HEADER_BYTES_MAX} bytes: use a shorter address, or delete this site's cookies`,
);

export const NO_CLUSTER = refusal(
  'cluster',
  503,
  'UNREACHABLE',
  'the gateway cannot reach the ticket store: try again in a second',
);

export const isSafeMethod = (method: string): boolean =>
  method === 'GET' || method === 'HEAD' || method === 'OPTIONS';

export class RequestGuard {
  readonly visitors: Readonly<Record<'read' | 'change', RecentVisitors>>;
  readonly #addresses: ClientAddresses;
  readonly #buckets: TokenBuckets;
  readonly #tooFast: Refusal;
  readonly #public: URL;

  constructor(
    private readonly settings: GuardSettings,
    clock: Clock,
  ) {
    const rate = settings.requestsPerAddress;
    this.#addresses = new ClientAddresses(settings.trustedProxies);
    this.#buckets = new TokenBuckets(rate, rate * BURST_SECONDS, ADDRESSES_MAX, () => clock.monotonicMs());
    this.visitors = { read: new RecentVisitors(clock), change: new RecentVisitors(clock) };
    this.#public = new URL(settings.publicUrl);
    this.#tooFast = refusal(
      'rate',
      429,
      'RATE_LIMITED',
      `this address sent more than ${rate} requests a second: try again in a second`,
    );
  }

  /**
   * Returns why the request is refused, or undefined if it may proceed.
   * @param forPrograms Whether the path belongs to the API, whose callers need not be browsers.
   */
  check(head: RequestHead, forPrograms: boolean): Refusal | undefined {
    const forwardedFor = head.headers['x-forwarded-for']?.toString();
    const client = this.#addresses.of(head.peer, forwardedFor);
    const refused = this.#refusalOf(head, client, forPrograms);
    const visitors = this.visitors[isSafeMethod(head.method) ? 'read' : 'change'];
    visitors.record(visitorOf(client, forwardedFor), refused !== undefined);
    return refused;
  }

  #refusalOf(
    { method, peer, headers }: RequestHead,
    client: string,
    forPrograms: boolean,
  ): Refusal | undefined {
    if (this.#buckets.take(client) > 0) return this.#tooFast;
    if (this.settings.loopback && !this.#isOwnHost(String(headers.host), peer)) return WRONG_HOST;
    if (Number(headers['content-length']) > BODY_BYTES_MAX) return BODY_TOO_LARGE;
    if (!isSafeMethod(method) && !this.#isSameOrigin(headers, forPrograms)) return CROSS_ORIGIN;
    return undefined;
  }

  /**
   * Stops DNS rebinding, in which a foreign site points its own name at 127.0.0.1. The port is ignored, because tunnels change it.
   *
   * nginx sends the name of its upstream block by default, so a trusted proxy may send a name without a dot, which no public site has.
   * It may not send any name, because a browser on this machine has the same address as a proxy on loopback.
   */
  #isOwnHost(host: string, peer: string): boolean {
    if (host === this.#public.host) return true;
    const name = host.replace(/:\d+$/, '').toLowerCase();
    if (name === this.#public.hostname || name === '[::1]' || isLoopback(name)) return true;
    return /^[\w-]+$/.test(name) && this.#addresses.isTrustedProxy(peer);
  }

  /** Browsers send `Sec-Fetch-Site` or `Origin` with every request that changes something, and a page can forge neither header. */
  #isSameOrigin(headers: RequestHead['headers'], forPrograms: boolean): boolean {
    const { origin, host, 'sec-fetch-site': site } = headers;
    if (site !== undefined) return site === 'same-origin';
    if (origin === undefined) return forPrograms;
    return origin === this.#public.origin || origin === `${this.#public.protocol}//${host}`;
  }
}
