/**
 * Virtual time, which advances only when the simulator runs its queue of callbacks, ordered by time and then by insertion. Each
 * node has its own clock on the queue, which may be wrong. Its callbacks wait while the process is paused, and are dropped when
 * it dies.
 */
import type { Clock, Timer } from '../../src/env/env.js';
import { drainMicrotasks } from './microtasks.js';
import { RunQueue } from './run-queue.js';

interface Slot {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
  cancelled: boolean;
}

/** Callbacks run in one go before the real event loop gets a turn. */
const EVENTS_PER_TURN = 2_000;
/** The limit on callbacks at one instant of virtual time. A healthy cluster runs far fewer, so exceeding it means an endless loop. */
const EVENTS_AN_INSTANT_MAX = 200_000;

export class VirtualTime {
  #nowMs = 0;
  #order = 0;
  #events = 0;
  /** How many `soon` callbacks have run since the last timer. */
  #inARow = 0;
  readonly #heap: Slot[] = [];
  /** The callbacks queued by `soon`. They run at the current instant, before time advances. */
  #soon: (() => void)[] = [];
  /** Called after each callback and its microtasks. */
  afterEvent: (() => void) | undefined;

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Callbacks run so far. */
  get events(): number {
    return this.#events;
  }

  at(atMs: number, run: () => void): Timer {
    this.#order += 1;
    const slot = { atMs: Math.max(atMs, this.#nowMs), order: this.#order, run, cancelled: false };
    this.#push(slot);
    return {
      cancel: () => {
        slot.cancelled = true;
      },
    };
  }

  /** Pauses a task in the background. It does not advance the time. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.at(this.#nowMs + ms, resolve));
  }

  soon(run: () => void): void {
    this.#soon.push(run);
  }

  /**
   * Jumps forward without running anything, as if every machine had been suspended. Each overdue callback then runs once, so a
   * periodic timer costs the same for a week as for one period.
   */
  skipTo(atMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, atMs);
  }

  /** Runs all callbacks that are due by `untilMs`, and advances the time to it. Stops early if `ended` returns true. */
  runUntil(untilMs: number, ended?: () => boolean): Promise<void> {
    const events = drainMicrotasks === undefined ? 1 : EVENTS_PER_TURN;
    return new Promise((resolve, reject) => {
      // Use a plain callback, because code after an `await` runs in a microtask, from which other microtasks cannot be drained.
      const turn = (): void => {
        try {
          if (this.#turn(untilMs, events, ended)) {
            setImmediate(turn);
            return;
          }
          if (ended?.() !== true) this.#nowMs = Math.max(this.#nowMs, untilMs);
          resolve();
        } catch (error) {
          reject(error instanceof Error ? error : new Error(String(error)));
        }
      };
      setImmediate(turn);
    });
  }

  /**
   * Runs up to `events` callbacks.
   * @returns whether more may be due
   */
  #turn(untilMs: number, events: number, ended: (() => boolean) | undefined): boolean {
    drainMicrotasks?.();
    for (let left = events; left > 0; left -= 1) {
      if (ended?.() === true) return false;
      const run = this.#next(untilMs);
      if (run === undefined) return false;
      this.#events += 1;
      run();
      drainMicrotasks?.();
      this.afterEvent?.();
    }
    return true;
  }

  #next(untilMs: number): (() => void) | undefined {
    if (this.#soonAt < this.#soon.length) {
      this.#inARow += 1;
      if (this.#inARow > EVENTS_AN_INSTANT_MAX) throw new Error(`something never rests at ${this.#nowMs} ms`);
      const run = this.#soon[this.#soonAt];
      this.#soonAt += 1;
      if (this.#soonAt === this.#soon.length) {
        this.#soon = [];
        this.#soonAt = 0;
      }
      return run;
    }
    for (;;) {
      const next = this.#heap[0];
      if (next === undefined || next.atMs > untilMs) return undefined;
      this.#pop();
      if (next.cancelled) continue;
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      this.#inARow = 0;
      return next.run;
    }
  }

  #soonAt = 0;

  #push(slot: Slot): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(slot);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!before(slot, heap[parent]!)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = slot;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && before(heap[child + 1]!, heap[child]!)) child += 1;
      if (!before(heap[child]!, last)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = last;
  }
}

function before(a: Slot, b: Slot): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}

/** The wall time at virtual 0, so that dates in tests read as dates: 2026-12-01T00:00:00Z. */
export const EPOCH_MS = Date.UTC(2026, 11, 1);

/** The clock of one process. After `kill`, none of its timers fires. */
export class NodeClock implements Clock {
  readonly runQueue: RunQueue;
  /** An offset that applies to the wall clock, but not to the monotonic clock. */
  offsetMs = 0;
  #rate = 1;
  /** The virtual time (`#since`) and this clock's running time (`#elapsed`) at the last change of the rate. */
  #since = 0;
  #elapsed = 0;
  readonly #originMs: number;

  /** @param restarts whether the monotonic time begins at 0, and not at the virtual time */
  constructor(
    private readonly time: VirtualTime,
    restarts = false,
  ) {
    this.#originMs = restarts ? time.nowMs : 0;
    this.runQueue = new RunQueue(time);
    this.#since = time.nowMs;
    this.#elapsed = time.nowMs;
  }

  /** The speed of the clock. For example, 1.01 runs 1 % fast. */
  get rate(): number {
    return this.#rate;
  }

  set rate(rate: number) {
    this.#elapsed = this.#runningMs();
    this.#since = this.time.nowMs;
    this.#rate = rate;
  }

  /** Stops the drift, and sets the wall clock to the correct time. */
  setRight(): void {
    this.rate = 1;
    this.offsetMs = this.time.nowMs - this.#elapsed;
  }

  /** How far the wall clock is ahead of the correct time. Negative if it is behind. */
  get errorMs(): number {
    return this.wallMs() - EPOCH_MS - this.time.nowMs;
  }

  wallMs(): number {
    return EPOCH_MS + this.#runningMs() + this.offsetMs;
  }

  monotonicMs(): number {
    return this.#runningMs() - this.#originMs;
  }

  #runningMs(): number {
    return this.#elapsed + (this.time.nowMs - this.#since) * this.#rate;
  }

  after(delayMs: number, callback: () => void): Timer {
    return this.time.at(this.time.nowMs + Math.max(0, delayMs) / this.#rate, () =>
      this.runQueue.pass(callback),
    );
  }

  soon(callback: () => void): void {
    this.time.soon(() => this.runQueue.pass(callback));
  }

  kill(): void {
    this.runQueue.close();
  }

  get dead(): boolean {
    return this.runQueue.closed;
  }
}
