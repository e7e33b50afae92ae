/**
 * A list of calls that wait for their turn. A call leaves it when it is admitted, is aborted or has waited too long. The list has one timer
 * for all calls, because a timer for each would cost more than the call.
 */

import type { Clock, Timer } from '../../env/env.js';
import { abortReason, onAbort } from '../../env/on-abort.js';
import type { RailkvError } from '../../proto/errors.js';
import { closedError } from '../lifetime.js';
import type { Deadline } from '../retry/deadline.js';
import type { Backlog } from './backlog.js';

/** The shortest interval between two searches for calls that have waited too long. Each visits all calls. */
const SWEEP_MS = 20;

interface Waiter {
  readonly deadline: Deadline;
  readonly bytes: number;
  readonly untilMs: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
  stopListening: (() => void) | undefined;
  previous: Waiter | undefined;
  next: Waiter | undefined;
}

export class WaitingCalls {
  #first: Waiter | undefined;
  #last: Waiter | undefined;
  #sweep: { readonly atMs: number; readonly timer: Timer } | undefined;
  #stopClosing: (() => void) | undefined;

  /** @param lateError Builds the error that the calls which give up together share. */
  constructor(
    private readonly clock: Clock,
    private readonly backlog: Backlog,
    private readonly lateError: () => RailkvError,
  ) {}

  /** The deadline of the call that has waited longest, or undefined if none waits. */
  get oldest(): Deadline | undefined {
    return this.#first?.deadline;
  }

  /**
   * Resolves once `admitNext` has chosen the call. The call then continues in its own async context, from which an application's
   * token function may take the caller.
   * @param untilMs When the call gives up, in monotonic milliseconds.
   * @param bytes The size of the encoded request, if the call keeps it while it waits.
   * @throws RailkvError SERVER_BUSY if the backlog is full, the `lateError`, SHUTTING_DOWN, or the reason of the call's signal.
   */
  add(deadline: Deadline, untilMs: number, bytes = 0): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      deadline.throwIfEnded();
      this.backlog.add(bytes);
      const previous = this.#last;
      const waiter: Waiter = {
        deadline,
        bytes,
        untilMs,
        resolve,
        reject,
        stopListening: undefined,
        previous,
        next: undefined,
      };
      if (previous === undefined) this.#first = waiter;
      else previous.next = waiter;
      this.#last = waiter;
      this.#stopClosing ??= this.#listenForClose(deadline);
      if (deadline.signal !== undefined) waiter.stopListening = this.#listenForAbort(waiter, deadline.signal);
      this.#sweepBy(untilMs);
    });
  }

  /** Admits the oldest or the newest call. If that call is late, it refuses the late calls instead, and returns false. */
  admitNext(which: 'oldest' | 'newest'): boolean {
    const waiter = which === 'oldest' ? this.#first : this.#last;
    if (waiter === undefined) return false;
    const nowMs = this.clock.monotonicMs();
    if (waiter.untilMs <= nowMs) {
      this.#refuse(nowMs + SWEEP_MS, this.lateError);
      return false;
    }
    this.#remove(waiter);
    waiter.resolve();
    return true;
  }

  #listenForClose({ lifetime }: Deadline): () => void {
    return lifetime.onClose(() => this.#refuse(Number.POSITIVE_INFINITY, closedError));
  }

  #listenForAbort(waiter: Waiter, signal: AbortSignal): () => void {
    return onAbort(signal, () => {
      this.#remove(waiter);
      waiter.reject(abortReason(signal));
    });
  }

  #remove({ previous, next, bytes, stopListening }: Waiter): void {
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    stopListening?.();
    this.backlog.remove(bytes);
    if (this.#first !== undefined) return;
    this.#sweep?.timer.cancel();
    this.#sweep = undefined;
    this.#stopClosing?.();
    this.#stopClosing = undefined;
  }

  #sweepBy(atMs: number): void {
    if (this.#sweep !== undefined && this.#sweep.atMs <= atMs + SWEEP_MS) return;
    this.#sweep?.timer.cancel();
    const timer = this.clock.after(Math.max(0, atMs - this.clock.monotonicMs()), () => {
      this.#sweep = undefined;
      const nextMs = this.#refuse(this.clock.monotonicMs(), this.lateError);
      if (this.#first !== undefined) this.#sweepBy(Math.max(nextMs, this.clock.monotonicMs() + SWEEP_MS));
    });
    this.#sweep = { atMs, timer };
  }

  /**
   * Fails the calls that give up by `byMs`. They share one error, because building it costs more than a call.
   * @returns When the next of the remaining calls gives up.
   */
  #refuse(byMs: number, errorOf: () => RailkvError): number {
    let error: RailkvError | undefined;
    let nextMs = Number.POSITIVE_INFINITY;
    for (let waiter = this.#first; waiter !== undefined; waiter = waiter.next) {
      if (waiter.untilMs > byMs) nextMs = Math.min(nextMs, waiter.untilMs);
      else {
        this.#remove(waiter);
        error ??= errorOf();
        waiter.reject(error);
      }
    }
    return nextMs;
  }
}
