/**
 * Admission control for a server. A query must first pass its caller's rate limit. Every request must then fit into the node's
 * concurrency limit, which all callers share. The bounded, deadline-aware queue of each Raft group is separate and lives in
 * server/host.
 */

import { RailkvError, type Reason } from '../../proto/errors.js';
import type { Caller, CallerRole } from '../../proto/principal.js';
import type { Work } from '../../proto/services.js';
import { NodeLimit, READ_SHARES } from './node-limit.js';
import { isSettlingRead, RESERVED_READS_MAX } from './settling-reserve.js';
import { TokenBuckets } from './token-bucket.js';

export interface AdmissionLimits {
  readonly queriesPerSecond: number;
  readonly queriesBurst: number;
  readonly callers: number;
  /** 0 is `auto`. */
  readonly inFlightMin: number;
  readonly inFlightMax: number;
  /** The latency target in milliseconds: the node admits only as many requests as it can finish in this time. */
  readonly eventLoopDelay: number;
}

export interface AdmissionObserver {
  /** Requests have arrived, whether or not they are admitted. */
  offered(caller: string, count: number): void;
  refused(work: Work): void;
}

export interface AdmissionParts {
  readonly observer?: AdmissionObserver;
  readonly limits: AdmissionLimits;
  /** A monotonic clock. */
  readonly nowMs: () => number;
  /** Returns a number in [0, 1). It adds jitter to retry delays, so that rejected callers do not all retry together. */
  readonly random: () => number;
}

const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 2_000;
/** The name under which the reads of the reserve are released. No caller has it, because it contains a space. */
const RESERVE = 'settling reserve';

export interface AdmissionStats {
  readonly inFlight: number;
  readonly limit: number;
  readonly refused: { readonly rate: number; readonly query: number; readonly sale: number };
}

export class Admission {
  readonly #buckets: TokenBuckets;
  readonly #node: NodeLimit;
  readonly #refused = { rate: 0, query: 0, sale: 0 };
  #reservedReads = 0;

  constructor(private readonly parts: AdmissionParts) {
    const { limits, nowMs } = parts;
    this.#buckets = new TokenBuckets(limits.queriesPerSecond, limits.queriesBurst, limits.callers, nowMs);
    this.#node = new NodeLimit(limits.inFlightMin, limits.inFlightMax, limits.eventLoopDelay, nowMs);
  }

  /**
   * Admits one call. If the result is true, the call counts as in flight, and `release` must be called when it has finished.
   *
   * The role `service` is exempt from the query rate limit, because all service processes call under one name on behalf of all
   * buyers, and they rate-limit their own callers. The node's concurrency limit still applies to them.
   * @throws RailkvError RATE_LIMITED or SERVER_BUSY, with `retryAfterMs` set.
   */
  admit(work: Work, caller: string, role?: CallerRole): boolean {
    this.offered(caller, 1);
    const isRead = READ_SHARES[work] !== undefined;
    if ((isRead || work === 'route') && role !== 'service') this.#admitRate(caller);
    if (work === 'route') return false;
    if (this.#node.capacity(work, caller) === 0) throw this.refuse(work, 1);
    if (work !== 'wait') this.#node.began(caller);
    return work !== 'wait';
  }

  /**
   * Like `admit`, but a settlement's read that does not fit into the limit may use the reserve.
   * @param request Returns the decoded request. It is called only at the limit.
   * @returns The name to pass to `release`, or undefined if the call does not count as in flight.
   */
  admitCall(work: Work, { id, role }: Caller, request: () => unknown): string | undefined {
    const isFull = work === 'read' && this.#node.capacity(work, id) === 0;
    if (!isFull || this.#reservedReads >= RESERVED_READS_MAX || !isSettlingRead(role, request))
      return this.admit(work, id, role) ? id : undefined;
    this.offered(id, 1);
    if (role !== 'service') this.#admitRate(id);
    this.#reservedReads += 1;
    return RESERVE;
  }

  /** Reports requests to the observer. `admit` does this itself. */
  offered(caller: string, count: number): void {
    this.parts.observer?.offered(caller, count);
  }

  /** Returns how many more `sale` requests (commands that take seats or add work) the caller may start now. */
  salesCapacity(caller: string): number {
    return this.#node.capacity('sale', caller);
  }

  /**
   * Counts commands as in flight without checking the limit. Check `salesCapacity` first, except for commands of the priority
   * class `settle` (such as cancel or refund), which are never rejected. Call `release` when each command has finished.
   */
  begin(caller: string, count: number): void {
    this.#node.began(caller, count);
  }

  /** @param commandMs How long the requests took, if they were commands. */
  release(caller: string, count = 1, commandMs?: number): void {
    if (caller === RESERVE) this.#reservedReads -= count;
    else this.#node.ended(caller, count, commandMs);
  }

  /** Counts requests that were rejected at the concurrency limit, and returns the error to send to their caller. */
  refuse(work: Work, count: number): RailkvError {
    this.#refused[work === 'sale' ? 'sale' : 'query'] += count;
    this.parts.observer?.refused(work);
    this.#node.refused(work);
    return retryLater(
      'SERVER_BUSY',
      'this node has too many requests in progress: wait, then retry',
      this.#retryAfterMs(),
    );
  }

  stats(): AdmissionStats {
    return {
      inFlight: this.#node.inFlight + this.#reservedReads,
      limit: this.#node.current,
      refused: { ...this.#refused },
    };
  }

  #admitRate(caller: string): void {
    const waitMs = this.#buckets.take(caller);
    if (waitMs === 0) return;
    this.#refused.rate += 1;
    throw retryLater(
      'RATE_LIMITED',
      'this caller has exceeded its query rate limit: wait, then send queries at a lower rate',
      Math.max(waitMs, RETRY_MS_MIN),
    );
  }

  /** The retry delay is about the latency target, because most requests that are in flight now will have finished by then. */
  #retryAfterMs(): number {
    const { limits, random } = this.parts;
    const delayMs = Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, limits.eventLoopDelay));
    return Math.round(delayMs * (0.5 + random()));
  }
}

/** Creates the error without a stack trace, because the trace never leaves the node and capturing it costs more CPU than a sale. */
function retryLater(reason: Reason, message: string, retryAfterMs: number): RailkvError {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = new RailkvError(reason, message, { retryAfterMs });
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}
