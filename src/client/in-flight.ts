/** Requests on one stream that were written and are not answered yet, each at a place of its own. A Map in their place would cost
 *  more than all else: its tables are linked, and one that has grown old keeps those after it, with whatever was answered long
 *  ago, from being collected. */

/** Some log entries' worth of a busy node. The rest waits. */
export const IN_FLIGHT_MAX = 4_096;

/** A message as it was written; what surrounds its requests is not counted. */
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
  // Places are taken in order, from 1 on, and these grow with them: a stream that carries little costs little.
  readonly #requests: (Request | undefined)[] = [undefined];
  readonly #batches: (WrittenBatch | undefined)[] = [undefined];
  readonly #sequences = [0];
  #lastSequence = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** There has to be room. @returns its sequence, above all before it: those whose place is taken are left out */
  add(request: Request, batch: WrittenBatch): number {
    let place: number;
    do {
      this.#lastSequence += 1;
      place = this.#lastSequence % IN_FLIGHT_MAX;
    } while (this.#requests[place] !== undefined);
    this.#requests[place] = request;
    this.#batches[place] = batch;
    this.#sequences[place] = this.#lastSequence;
    this.#size += 1;
    return this.#lastSequence;
  }

  /** @returns undefined for what was answered or given up before */
  take(sequence: number): Request | undefined {
    const place = sequence % IN_FLIGHT_MAX;
    const request = this.#requests[place];
    if (request === undefined || this.#sequences[place] !== sequence) return undefined;
    this.#requests[place] = undefined;
    this.#batches[place] = undefined;
    this.#size -= 1;
    return request;
  }

  remove(request: Request): void {
    const sequence = this.#sequences[this.#requests.indexOf(request)];
    if (sequence !== undefined) this.take(sequence);
  }

  all(): readonly Written<Request>[] {
    const all: Written<Request>[] = [];
    for (let place = 0; all.length < this.#size; place += 1) {
      const request = this.#requests[place];
      const batch = this.#batches[place];
      if (request && batch) all.push({ sequence: this.#sequences[place] ?? 0, request, batch });
    }
    return all;
  }
}
