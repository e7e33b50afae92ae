/**
 * The requests that were written to one stream and have no response yet, stored in array slots indexed by sequence number.
 *
 * They are not stored in a Map, because its garbage collection would be the largest cost on this path. V8 links each discarded
 * hash table of a Map to its successor. Once one table is in the old generation, it keeps all later tables alive, together with
 * requests that completed long ago.
 */

/**
 * The maximum number of unanswered requests per stream, enough to fill several batched log entries on a busy node. Further requests
 * wait in the stream's queue.
 */
export const IN_FLIGHT_MAX = 4_096;

/** A message that was written to the stream. `bytes` counts only its requests, without their envelopes. */
export interface WrittenBatch {
  readonly writtenMs: number;
  requests: number;
  bytes: number;
}

export interface Written<Request> {
  readonly sequence: number;
  readonly request: Request;
  readonly batch: WrittenBatch;
}

export class InFlight<Request extends object> {
  // Slots are used in order, starting at 1, so the arrays stay small on a stream with little traffic.
  readonly #requests: (Request | undefined)[] = [undefined];
  readonly #batches: (WrittenBatch | undefined)[] = [undefined];
  readonly #sequences = [0];
  #lastSequence = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /**
   * Adds a request and returns its sequence number. Numbers increase, and skip those whose slot is still occupied. The caller
   * must ensure that `size` is below IN_FLIGHT_MAX.
   */
  add(request: Request, batch: WrittenBatch): number {
    let slot: number;
    do {
      this.#lastSequence += 1;
      slot = this.#lastSequence % IN_FLIGHT_MAX;
    } while (this.#requests[slot] !== undefined);
    this.#requests[slot] = request;
    this.#batches[slot] = batch;
    this.#sequences[slot] = this.#lastSequence;
    this.#size += 1;
    return this.#lastSequence;
  }

  /** Removes and returns a request. Returns undefined if it has already completed or was abandoned. */
  take(sequence: number): Request | undefined {
    const slot = sequence % IN_FLIGHT_MAX;
    const request = this.#requests[slot];
    if (request === undefined || this.#sequences[slot] !== sequence) return undefined;
    this.#requests[slot] = undefined;
    this.#batches[slot] = undefined;
    this.#size -= 1;
    return request;
  }

  remove(request: Request): void {
    const sequence = this.#sequences[this.#requests.indexOf(request)];
    if (sequence !== undefined) this.take(sequence);
  }

  all(): readonly Written<Request>[] {
    const all: Written<Request>[] = [];
    for (let slot = 0; all.length < this.#size; slot += 1) {
      const request = this.#requests[slot];
      const batch = this.#batches[slot];
      if (request && batch) all.push({ sequence: this.#sequences[slot] ?? 0, request, batch });
    }
    return all;
  }
}
