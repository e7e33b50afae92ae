/**
 * Tracks whether the client is open, and notifies listeners when it closes. It is not an AbortSignal, because thousands of calls
 * may listen concurrently, and Node warns when a signal has more than ten listeners.
 */
import { RailkvError } from '../proto/errors.js';

export class Lifetime {
  /** Only `close` sets this. */
  closed = false;
  readonly #listeners = new Set<() => void>();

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
