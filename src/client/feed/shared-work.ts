/** Lets concurrent users share one piece of work, such as a request, which is cancelled when its last user has left. */
import { abortReason } from '../retry/deadline.js';
import { onAbort } from '../retry/on-abort.js';

interface Work<Result> {
  readonly result: Promise<Result>;
  readonly stop: AbortController;
  users: number;
}

export class SharedWork<Result> {
  readonly #open = new Map<string, Work<Result>>();

  /** @param lasts With `while used`, later users get the same result too, and a user leaves only by aborting its signal. */
  constructor(private readonly lasts: 'until settled' | 'while used') {}

  /**
   * Joins the work with this key, or starts it.
   * @throws The error of the work, or the reason of `signal`.
   */
  join(key: string, signal: AbortSignal, start: (stopped: AbortSignal) => Promise<Result>): Promise<Result> {
    if (signal.aborted) return Promise.reject(abortReason(signal));
    const work = this.#open.get(key) ?? this.#start(key, start);
    work.users += 1;
    return new Promise((resolve, reject) => {
      const stopListening = onAbort(signal, () => {
        reject(abortReason(signal));
        work.users -= 1;
        if (work.users > 0) return;
        this.#forget(key, work);
        work.stop.abort(signal.reason);
      });
      if (this.lasts === 'until settled') work.result.then(stopListening, stopListening);
      work.result.then(resolve, reject);
    });
  }

  #start(key: string, start: (stopped: AbortSignal) => Promise<Result>): Work<Result> {
    const stop = new AbortController();
    const work = { result: start(stop.signal), stop, users: 0 };
    const forget = (): void => this.#forget(key, work);
    work.result.then(this.lasts === 'until settled' ? forget : undefined, forget);
    this.#open.set(key, work);
    return work;
  }

  #forget(key: string, work: Work<Result>): void {
    if (this.#open.get(key) === work) this.#open.delete(key);
  }
}
