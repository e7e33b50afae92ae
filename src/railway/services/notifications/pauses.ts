/**
 * Remembers the pauses that receivers have asked for, such as with status 429 and Retry-After. A pause holds back every message to
 * the same address. It holds back other addresses on the same server only briefly, because many buyers may share one server.
 */
import type { Clock } from '../../../env/env.js';
import type { Failure } from './channel.js';

const SERVER_PAUSE_MS_MAX = 60_000;
/**
 * The maximum number of stored pauses. The oldest is evicted first, and its receiver may then get one request before the pause
 * ends.
 */
const KNOWN_MAX = 10_000;

export interface Destination {
  /** See `Channel.receiver`. */
  readonly receiver: string;
  /** See `Channel.address`. */
  readonly address: string;
}

export class Pauses {
  readonly #known = new Map<string, { readonly untilMs: number; readonly why: string }>();

  constructor(private readonly clock: Clock) {}

  note({ receiver, address }: Destination, { why, pauseMs }: Failure): void {
    if (pauseMs === undefined) return;
    this.#extend(address, pauseMs, why);
    this.#extend(receiver, Math.min(pauseMs, SERVER_PAUSE_MS_MAX), 'its server asked for a pause');
  }

  /** Returns the result of an attempt that must not be made now, or undefined if the destination is not paused. */
  deferral({ receiver, address }: Destination): Failure | undefined {
    for (const key of [address, receiver]) {
      const { untilMs = 0, why = '' } = this.#known.get(key) ?? {};
      const pauseMs = untilMs - this.clock.monotonicMs();
      if (pauseMs > 0) return { why, pauseMs, deferred: true };
      this.#known.delete(key);
    }
    return undefined;
  }

  #extend(key: string, pauseMs: number, why: string): void {
    const untilMs = this.clock.monotonicMs() + pauseMs;
    if (untilMs > (this.#known.get(key)?.untilMs ?? 0)) this.#known.set(key, { untilMs, why });
    const [oldest = ''] = this.#known.keys();
    if (this.#known.size > KNOWN_MAX) this.#known.delete(oldest);
  }
}
