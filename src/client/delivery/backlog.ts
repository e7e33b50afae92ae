/** Bounds the memory of the calls that wait in one client for their turn. */
import { RailkvError } from '../../proto/errors.js';

/** A waiting call takes 2 to 3 KB of the heap, so a full backlog takes up to 700 MB. */
export const WAITING_CALLS_MAX = 250_000;
/** The limit on the encoded commands that wait. They lie outside the heap, and a call may keep a second copy of its value. */
export const WAITING_BYTES_MAX = 256 * 2 ** 20;

export class Backlog {
  #calls = 0;
  #bytes = 0;

  /** @throws RailkvError SERVER_BUSY if the call does not fit. */
  add(bytes: number): void {
    if (this.#calls >= WAITING_CALLS_MAX || this.#bytes + bytes > WAITING_BYTES_MAX)
      throw notSent(
        `${this.#calls} calls with ${Math.round(this.#bytes / 2 ** 20)} MiB wait in this client, whose limits are ${WAITING_CALLS_MAX} calls and ${WAITING_BYTES_MAX / 2 ** 20} MiB: wait for some to finish`,
      );
    this.#calls += 1;
    this.#bytes += bytes;
  }

  remove(bytes: number): void {
    this.#calls -= 1;
    this.#bytes -= bytes;
  }
}

/** Builds the error of a call that never left the client. */
export const notSent = (why: string): RailkvError =>
  new RailkvError('SERVER_BUSY', `the call was not sent, because ${why}`, {
    metadata: { sent: 'false' },
    retryAfterMs: 1_000,
  });
