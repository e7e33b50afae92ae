/** Lets concurrent callers share one piece of work for each key, such as a load or a request. */
import { abortReason, onAbort } from './on-abort.js';

interface Flight<Result> {
  readonly result: Promise<Result>;
  /** Cancels the work. It is absent if `run` began the work. */
  readonly stop?: AbortController;
  /** The callers of `join` that have not left. */
  users: number;
}

export class SingleFlight<Key, Result> {
  readonly #flights = new Map<Key, Flight<Result>>();

  /** @param lasts With `while used`, `join` keeps sharing a result until the signals of all its callers have aborted. */
  constructor(private readonly lasts: 'until settled' | 'while used' = 'until settled') {}

  get size(): number {
    return this.#flights.size;
  }

  has(key: Key): boolean {
    return this.#flights.has(key);
  }

  /** Returns the work in progress for this key, if there is any. */
  get(key: Key): Promise<Result> | undefined {
    return this.#flights.get(key)?.result;
  }

  /** Waits for all the work that is in progress now. */
  all(): Promise<Result[]> {
    return Promise.all(this.#flights.values().map(({ result }) => result));
  }

  /** Returns the work in progress for this key, or starts it. The key is free again before a caller gets the result. */
  run(key: Key, start: () => Promise<Result>): Promise<Result> {
    return this.#flights.getOrInsertComputed(key, () => ({
      result: start().finally(() => this.#flights.delete(key)),
      users: 0,
    })).result;
  }

  /**
   * Shares work like `run`, but a caller leaves when its signal aborts, and the work is cancelled when the last caller has left.
   * Use only one of the two methods for a key.
   * @throws The error of the work, or the reason of `signal`.
   */
  join(key: Key, signal: AbortSignal, start: (stopped: AbortSignal) => Promise<Result>): Promise<Result> {
    if (signal.aborted) return Promise.reject(abortReason(signal));
    const flight = this.#flights.getOrInsertComputed(key, () => this.#startCancellable(key, start));
    flight.users += 1;
    return new Promise((resolve, reject) => {
      const stopListening = onAbort(signal, () => {
        reject(abortReason(signal));
        flight.users -= 1;
        if (flight.users > 0) return;
        this.#forget(key, flight);
        flight.stop?.abort(signal.reason);
      });
      if (this.lasts === 'until settled') flight.result.then(stopListening, stopListening);
      flight.result.then(resolve, reject);
    });
  }

  #startCancellable(key: Key, start: (stopped: AbortSignal) => Promise<Result>): Flight<Result> {
    const stop = new AbortController();
    const flight = { result: start(stop.signal), stop, users: 0 };
    const forget = (): void => this.#forget(key, flight);
    flight.result.then(this.lasts === 'until settled' ? forget : undefined, forget);
    return flight;
  }

  #forget(key: Key, flight: Flight<Result>): void {
    if (this.#flights.get(key) === flight) this.#flights.delete(key);
  }
}
