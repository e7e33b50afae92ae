/**
 * The adaptive limit on a node's in-flight requests, and each caller's share of it. It depends only on a monotonic clock.
 *
 * - The limit is the number of requests that the node has recently completed per `delayMsMax`. By Little's law, a request that is
 *   admitted now then completes in about `delayMsMax`, however fast the node is. This bounds latency without a timer for each
 *   call. A node that has rejected nothing recently also accepts a burst from any caller.
 * - A caller's in-flight requests may not exceed the capacity that is still free (dynamic thresholds, Choudhury and Hahne 1998).
 *   Heavy callers are therefore rejected first and light callers still get in, without the node knowing how many callers there
 *   are.
 * - For a sale, a caller's limit is raised by the difference between the heaviest caller's in-flight requests and its own. So if
 *   the node stalls and the heaviest caller's requests pile up, the other callers keep their capacity.
 */
import type { Work } from '../../proto/services.js';
import { SaleLimit } from './sale-limit.js';

/** The lowest limit if `inFlightMin` is `auto`. */
const AUTO_MIN = 2_048;
const QUERY_SHARE = 0.8;
/** The part of the limit that each class of reads may fill. */
export const READ_SHARES: Readonly<Partial<Record<Work, number>>> = {
  read: 0.9,
  poll: 0.9,
  query: QUERY_SHARE,
  wait: QUERY_SHARE,
  bulk: QUERY_SHARE,
};
/** The limit falls only until the requests in flight fill this part. It is below QUERY_SHARE, so that a light caller's queries still fit. */
const DRAINING_SHARE = 0.78;
/** While no request is being rejected, the limit is at least this fraction of the maximum. */
const BURST_SHARE = 1 / 8;
/** How often the limit is recomputed. The interval must span several log entries, because one entry can complete a thousand calls. */
const UPDATE_INTERVAL_MS = 400;

export class NodeLimit {
  /** Undefined if the minimum is configured, because the node must then admit that many requests however slow it is. */
  readonly #sales: SaleLimit | undefined;
  readonly #min: number;
  #limit: number;
  #running = 0;
  readonly #inFlightByCaller = new Map<string, number>();
  /** The caller with the most requests in flight, as of the last call of `began`. */
  #heaviest = '';
  /** The number of requests that have completed since the limit was last recomputed. */
  #finished = 0;
  #hasRefused = false;
  #hasRefusedSale = false;
  #updatedMs: number;

  /** @param min The lowest limit, or 0 for `auto`. */
  constructor(
    min: number,
    private readonly max: number,
    private readonly delayMsMax: number,
    private readonly nowMs: () => number,
  ) {
    this.#sales = min === 0 ? new SaleLimit() : undefined;
    this.#min = min || Math.min(AUTO_MIN, max);
    this.#limit = this.#burst;
    this.#updatedMs = nowMs();
  }

  get inFlight(): number {
    return this.#running;
  }

  get current(): number {
    return this.#limit;
  }

  /** Returns how many more requests of this class the caller may start now. */
  capacity(work: Work, caller: string): number {
    if (work === 'settle') return Number.POSITIVE_INFINITY;
    this.#updateLimit();
    const own = this.#inFlightByCaller.get(caller) ?? 0;
    const share = READ_SHARES[work];
    const limit =
      share !== undefined ? this.#limit * share : this.#limit + Math.max(0, this.#heaviestInFlight - own);
    const free = Math.ceil(Math.min(this.max, limit)) - this.#running;
    return Math.max(0, Math.ceil((free - own) / 2));
  }

  /**
   * Records that a request was rejected. The next recomputed limit may then fall as low as `min`. Without a rejection it stays at
   * or above BURST_SHARE of the maximum.
   */
  refused(work: Work): void {
    this.#hasRefusedSale ||= work === 'sale';
    this.#hasRefused = true;
  }

  /** Counts requests as in flight. Each must later be reported to `ended`. */
  began(caller: string, count = 1): void {
    this.#running += count;
    const own = (this.#inFlightByCaller.get(caller) ?? 0) + count;
    this.#inFlightByCaller.set(caller, own);
    if (own > this.#heaviestInFlight) this.#heaviest = caller;
  }

  /** @param commandMs How long the requests took, if they were commands. */
  ended(caller: string, count = 1, commandMs?: number): void {
    const left = (this.#inFlightByCaller.get(caller) ?? 0) - count;
    if (left < 0)
      throw new Error(`caller ${caller} released ${count} requests, but has only ${left + count} in flight`);
    if (left === 0) this.#inFlightByCaller.delete(caller);
    else this.#inFlightByCaller.set(caller, left);
    this.#running -= count;
    this.#finished += count;
    if (commandMs !== undefined) this.#sales?.completed(count, commandMs);
  }

  /**
   * The in-flight requests of the heaviest caller. The value is capped because `settle` requests (such as cancel or refund) are
   * never rejected, and would otherwise raise the other callers' limit without bound.
   */
  get #heaviestInFlight(): number {
    return Math.min(this.#limit / 2, this.#inFlightByCaller.get(this.#heaviest) ?? 0);
  }

  get #burst(): number {
    return Math.max(this.#min, Math.floor(this.max * BURST_SHARE));
  }

  #updateLimit(): void {
    const nowMs = this.nowMs();
    const elapsedMs = nowMs - this.#updatedMs;
    if (elapsedMs < UPDATE_INTERVAL_MS) return;
    this.#sales?.update(elapsedMs, this.#running > 0);
    const inTime = Math.ceil((this.#finished * this.delayMsMax) / elapsedMs);
    // While only reads are refused, the limit falls as they drain, because those of a burst would otherwise leave no capacity for sales.
    const draining =
      this.#hasRefused && !this.#hasRefusedSale
        ? Math.min(this.#limit, Math.ceil(this.#running / DRAINING_SHARE))
        : 0;
    this.#hasRefusedSale = false;
    const floor = Math.min(this.#hasRefused ? this.#min : this.#burst, this.#sales?.current ?? Infinity);
    this.#limit = Math.min(this.max, Math.max(draining, Math.ceil(floor), inTime));
    this.#hasRefused = false;
    this.#finished = 0;
    this.#updatedMs = nowMs;
  }
}
