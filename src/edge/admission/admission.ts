/** What a node lets in: a rate per caller for queries, then the node's own limit, which callers share. The bounded,
 *  deadline-aware queue per group is the host's. */
import { RailkvError, type Reason } from '../../proto/errors.js';
import type { CallerRole } from '../../proto/principal.js';
import { NodeLimit, type Work } from './node-limit.js';
import { TokenBuckets } from './token-bucket.js';

export interface AdmissionLimits {
  readonly queriesPerSecond: number;
  readonly queriesBurst: number;
  readonly callers: number;
  readonly inFlightMin: number;
  readonly inFlightMax: number;
  /** ms: what is in progress shall take no longer */
  readonly eventLoopDelay: number;
}

export interface AdmissionParts {
  readonly limits: AdmissionLimits;
  /** Monotonic. */
  readonly nowMs: () => number;
  /** In [0, 1): spreads those who come back. */
  readonly random: () => number;
}

const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 2_000;

export interface AdmissionFigures {
  readonly inFlight: number;
  readonly limit: number;
  readonly refused: { readonly rate: number; readonly query: number; readonly sale: number };
}

export class Admission {
  readonly #buckets: TokenBuckets;
  readonly #node: NodeLimit;
  readonly #refused = { rate: 0, query: 0, sale: 0 };

  constructor(private readonly parts: AdmissionParts) {
    const { limits, nowMs } = parts;
    this.#buckets = new TokenBuckets(limits.queriesPerSecond, limits.queriesBurst, limits.callers, nowMs);
    this.#node = new NodeLimit(limits.inFlightMin, limits.inFlightMax, limits.eventLoopDelay, nowMs);
  }

  /** One call begins; `release` it when it has ended. Services have no query rate, because all their processes call under one name
   *  on behalf of all buyers, and apply the rate to their own callers. The node's limit holds for them too.
   *  @throws RailkvError RATE_LIMITED or SERVER_BUSY, with when to come back */
  admit(work: Work, caller: string, role?: CallerRole): void {
    if (work === 'query' && role !== 'service') this.#admitRate(caller);
    if (this.#node.room(work, caller) === 0) throw this.refuse(work === 'query' ? 'query' : 'sale', 1);
    this.#node.began(caller);
  }

  /** @returns how many sales the caller may begin */
  salesRoom(caller: string): number {
    return this.#node.room('sale', caller);
  }

  /** So many commands begin for which there is room, or which are never refused; `release` each of them. */
  begin(caller: string, count: number): void {
    this.#node.began(caller, count);
  }

  release(caller: string, count = 1): void {
    this.#node.ended(caller, count);
  }

  /** Counts what found no room. @returns what it is told */
  refuse(work: 'query' | 'sale', count: number): RailkvError {
    this.#refused[work] += count;
    this.#node.refused();
    return comeBack('SERVER_BUSY', 'this node is at its limit: wait, then try again', this.#retryAfterMs());
  }

  figures(): AdmissionFigures {
    return { inFlight: this.#node.inFlight, limit: this.#node.current, refused: { ...this.#refused } };
  }

  #admitRate(caller: string): void {
    const waitMs = this.#buckets.take(caller);
    if (waitMs === 0) return;
    this.#refused.rate += 1;
    throw comeBack(
      'RATE_LIMITED',
      'this caller sends more queries than its rate allows: wait, then go on slower',
      Math.max(waitMs, RETRY_MS_MIN),
    );
  }

  /** By then much of what is in progress has ended. */
  #retryAfterMs(): number {
    const { limits, random } = this.parts;
    const delayMs = Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, limits.eventLoopDelay));
    return Math.round(delayMs * (0.5 + random()));
  }
}

/** Without a stack: it never leaves the node, and to take one costs more than a sale. */
function comeBack(reason: Reason, message: string, retryAfterMs: number): RailkvError {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = new RailkvError(reason, message, { retryAfterMs });
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}
