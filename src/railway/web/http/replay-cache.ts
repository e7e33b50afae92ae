/**
 * Keeps the complete responses to the busiest public URLs for a moment, as a caching proxy would. When a sale opens, most requests
 * repeat a few searches. Sending a stored response again (a replay) skips routing and validation, which together cost twice as
 * much as sending the response.
 */
import type { Clock } from '../../../env/env.js';

/** The whole cache is emptied at this interval. It is well below the `max-age` of any public response. */
export const REPLAY_MS = 250;
const URLS_MAX = 1_024;
const BODY_BYTES_MAX = 64 * 1024;

export interface Replay {
  /** The route's label in the metrics. */
  readonly route: string;
  /** Header names alternating with their values, as `writeHead` accepts them. */
  readonly headers: string[];
  readonly body: Uint8Array;
}

export interface SentResponse {
  readonly status: number;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: unknown;
}

export class ReplayCache {
  /** A response is stored only when its URL is requested a second time within the interval, so that only busy URLs are replayed. */
  readonly #entries = new Map<string, Replay | 'seen once'>();
  #emptiedMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Clock) {}

  get(url: string): Replay | undefined {
    const nowMs = this.clock.monotonicMs();
    if (nowMs - this.#emptiedMs >= REPLAY_MS) {
      this.#entries.clear();
      this.#emptiedMs = nowMs;
    }
    const entry = this.#entries.get(url);
    return entry === 'seen once' ? undefined : entry;
  }

  /** Stores the response to a GET if it is the same for every caller. */
  offer(url: string, route: string, { status, headers, body }: SentResponse): void {
    const isPublic = /^public, max-age=[1-9]/.test(String(headers['cache-control']));
    if (status !== 200 || !isPublic || 'vary' in headers || 'set-cookie' in headers) return;
    if (!(body instanceof Uint8Array) || body.length > BODY_BYTES_MAX) return;
    // Hono's adapter lets Node.js add the length of a body that it sends in one piece.
    const all = { 'content-length': body.length, ...headers };
    if (Number(all['content-length']) !== body.length) return;
    if (this.#entries.has(url))
      this.#entries.set(url, { route, headers: Object.entries(all).flat().map(String), body });
    else if (this.#entries.size < URLS_MAX) this.#entries.set(url, 'seen once');
  }
}
