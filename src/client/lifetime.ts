/**
 * Tracks whether the client is open, and notifies listeners when it closes. It is not an AbortSignal, because thousands of calls
 * may listen concurrently, and Node warns when a signal has more than ten listeners.
 */

import type { Clock } from '../env/env.js';
import { within } from '../env/within.js';
import { RailkvError } from '../proto/errors.js';

/** How long closing waits for the locks to be released. A lock that is not released by then expires by itself. */
export const CLEANUP_MS_MAX = 2_000;

export class Lifetime {
  /** Only `close` sets this. */
  closed = false;
  readonly #listeners = new Set<() => void>();
  readonly #cleanups = new Set<() => Promise<unknown>>();
  #cleaning: Promise<void> | undefined;

  /** True once the client has begun to close. Calls still work until `closed` is set. */
  get isClosing(): boolean {
    return this.closed || this.#cleaning !== undefined;
  }

  /** Registers work that needs the open client and must precede its closing. Returns a function that removes it. */
  beforeClose(cleanup: () => Promise<unknown>): () => void {
    this.#cleanups.add(cleanup);
    return () => this.#cleanups.delete(cleanup);
  }

  /** Runs the work of `beforeClose` once, for at most CLEANUP_MS_MAX. Returns undefined if there is none. */
  cleanUp(clock: Clock): Promise<void> | undefined {
    const cleanAll = async () =>
      void (await Promise.allSettled([...this.#cleanups].map((cleanup) => cleanup())));
    if (this.#cleanups.size > 0)
      this.#cleaning ??= within(clock, CLEANUP_MS_MAX, cleanAll(), () => undefined);
    return this.#cleaning;
  }

  /** Registers a listener, and returns a function that removes it. */
  onClose(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    for (const listener of [...this.#listeners]) listener();
    this.#listeners.clear();
  }
}

export function closedError(): RailkvError {
  return new RailkvError('SHUTTING_DOWN', 'this client was closed; connect again');
}
