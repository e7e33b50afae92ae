/**
 * The deadline of one call, across all its attempts, on the monotonic clock. The call also ends early if the caller's signal
 * aborts or the client is closed.
 */

import type { Clock } from '../../env/env.js';
import { abortReason, onAbort } from '../../env/on-abort.js';
import { RailkvError } from '../../proto/errors.js';
import type { Attempt, CallMetadata } from '../client-transport.js';
import { closedError, type Lifetime } from '../lifetime.js';

/** The place that a search holds among the client's searches in flight (delivery/search-queue.ts). */
export interface SearchPermit {
  /** Registers the read of a line, so that a line that does not respond cannot hold up other searches. */
  watch(line: string, read: Promise<unknown>): void;
  /** Reports that a busy node asked for a retry. Returns true if the retry needs no budget, because the limit on searches bounds it. */
  coversRetry(afterMs: number): boolean;
}

/** The queue through which a call has begun (delivery/call-queue.ts). */
export interface Pacing {
  /** Returns true if the retry after this error needs no budget, because the queue bounds it. */
  coversRetry(error: RailkvError): boolean;
}

export class Deadline {
  /** Set once the call has left a queue. */
  pacing: Pacing | undefined;
  /** Set if the call is a search that has begun. */
  permit: SearchPermit | undefined;
  /** Whether a payment, cancellation or refund waits for the call's reads (`ReadOptions.settles`). */
  settles = false;
  /** The deadline in monotonic milliseconds. */
  readonly atMs: number;

  constructor(
    readonly clock: Clock,
    readonly lifetime: Lifetime,
    /** The timeout in milliseconds, counted from now. */
    readonly timeoutMs: number,
    readonly signal?: AbortSignal,
  ) {
    if (!(timeoutMs > 0))
      throw new RailkvError('INVALID_REQUEST', `timeoutMs is ${timeoutMs}: pass a value above 0`);
    this.atMs = clock.monotonicMs() + timeoutMs;
  }

  get remainingMs(): number {
    return this.atMs - this.clock.monotonicMs();
  }

  /**
   * Returns the parameters of one attempt.
   * @param atMostMs Limits the attempt's timeout, however much time the call has left.
   */
  attempt(metadata: CallMetadata, atMostMs = Number.POSITIVE_INFINITY): Attempt {
    const timeoutMs = Math.max(1, Math.min(atMostMs, this.remainingMs));
    return { metadata, timeoutMs, ...(this.signal && { signal: this.signal }) };
  }

  /** Returns a deadline for the same call that is `reserveMs` earlier. */
  lessBy(reserveMs: number): Deadline {
    const timeoutMs = Math.max(1, this.remainingMs - reserveMs);
    const earlier = new Deadline(this.clock, this.lifetime, timeoutMs, this.signal);
    earlier.permit = this.permit;
    earlier.pacing = this.pacing;
    earlier.settles = this.settles;
    return earlier;
  }

  get ended(): boolean {
    return this.signal?.aborted === true || this.lifetime.closed;
  }

  /** @throws The signal's reason if it has aborted, or RailkvError SHUTTING_DOWN if the client is closed. */
  throwIfEnded(): void {
    if (this.signal?.aborted === true) throw abortReason(this.signal);
    if (this.lifetime.closed) throw closedError();
  }

  /** Waits for `ms` milliseconds. Rejects immediately, like `throwIfEnded`, if the call is aborted or the client is closed. */
  sleep(ms: number): Promise<void> {
    return this.#unlessCancelled((resolve) => {
      const timer = this.clock.after(ms, resolve);
      return () => timer.cancel();
    });
  }

  /** Awaits `work`, but rejects when the deadline passes. The work is not cancelled if this call ends, because other calls share it. */
  wait<T>(work: Promise<T>): Promise<T> {
    work.catch(() => {}); // Avoids an unhandled rejection if this call has already ended.
    return this.#unlessCancelled((resolve, reject) => {
      const timer = this.clock.after(Math.max(0, this.remainingMs), () => reject(this.exceeded()));
      work.then(resolve, reject);
      return () => timer.cancel();
    });
  }

  exceeded(): RailkvError {
    return new RailkvError(
      'DEADLINE_EXCEEDED',
      `the call did not complete within ${Math.round(this.timeoutMs)} ms`,
    );
  }

  /**
   * Returns a promise that `start` resolves or rejects. It also rejects when the call is aborted or the client is closed. `start`
   * returns a cleanup function, which runs in both cases.
   */
  #unlessCancelled<T>(
    start: (resolve: (value: T) => void, reject: (error: Error) => void) => () => void,
  ): Promise<T> {
    this.throwIfEnded();
    return new Promise<T>((resolve, reject) => {
      const release = () => {
        undo();
        stopCloseListener();
        stopAbortListener();
      };
      const fail = (error: Error) => {
        release();
        reject(error);
      };
      const stopCloseListener = this.lifetime.onClose(() => fail(closedError()));
      const stopAbortListener = onAbort(this.signal, () => fail(abortReason(this.signal)));
      const undo = start((value) => {
        release();
        resolve(value);
      }, fail);
    });
  }
}
