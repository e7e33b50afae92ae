/**
 * Makes searches give way to all other requests. A search is computed from memory and hardly waits, so a limit on requests in progress
 * would not stop a flood of searches from occupying the event loop. Searches therefore wait in a queue, and get only a short slice of
 * each iteration of the loop. Orders, and the cluster's responses to them, are processed between two slices.
 */
import { WaitQueue } from '../../../edge/admission/wait-queue.js';
import type { Clock } from '../../../env/env.js';

/** No search starts later than this after the beginning of its slice. */
export const SLICE_MS = 8;
/** A search that must ask the cluster uses most of its CPU after its slice, so the number of searches in a slice is limited too. */
export const SLICE_SEARCHES_MAX = 32;
/** At most this many slices in a row are skipped for new connections, so that searches never stop entirely. */
export const SKIPPED_SLICES_MAX = 64;
/** A search is refused only after this wait, because its client would otherwise return immediately, and refusals would use up the CPU. */
export const WAIT_MS_MAX = 1_000;

/** Called once: with true when the search may start, or with false when it is shed. */
type Decide = (isAdmitted: boolean) => void;

export class SearchQueue {
  readonly #waiting: WaitQueue<Decide>;
  /** The steps of the current slice that have not run yet. */
  #steps = 0;
  #sliceEndMs: number | undefined;
  #hasAccepted = false;
  #skippedSlices = 0;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs' | 'soon'>,
    waitingMax: number,
  ) {
    this.#waiting = new WaitQueue({ waitingMax, waitMsMax: WAIT_MS_MAX }, (decide) => decide(false));
  }

  get length(): number {
    return this.#waiting.length;
  }

  add(decide: Decide): void {
    this.#waiting.add(decide, this.clock.monotonicMs());
    if (this.#steps === 0) this.#scheduleSlice();
  }

  /**
   * Skips the next slice, because Node.js accepts only one connection in each iteration of the loop. A flood of new connections would
   * otherwise wait in the kernel's backlog, where no search is shed and an order cannot overtake.
   */
  connectionAccepted(): void {
    this.#hasAccepted = true;
  }

  #nextSliceMs(): number {
    const skips = this.#hasAccepted && this.#skippedSlices < SKIPPED_SLICES_MAX;
    this.#hasAccepted = false;
    this.#skippedSlices = skips ? this.#skippedSlices + 1 : 0;
    return skips ? 0 : SLICE_MS;
  }

  /**
   * Each search gets a callback of its own, because promises settle between two callbacks. A step thus sees all the time that the
   * previous search has used, although its handler is asynchronous.
   */
  #scheduleSlice(): void {
    this.#sliceEndMs = undefined;
    this.#steps = Math.min(this.#waiting.length, SLICE_SEARCHES_MAX);
    for (let step = 0; step < this.#steps; step += 1) this.clock.soon(this.#step);
  }

  readonly #step = (): void => {
    const nowMs = this.clock.monotonicMs();
    this.#sliceEndMs ??= nowMs + this.#nextSliceMs();
    this.#waiting.expire(nowMs);
    if (nowMs < this.#sliceEndMs) this.#waiting.take(nowMs)?.(true);
    this.#steps -= 1;
    if (this.#steps === 0) this.#scheduleSlice();
  };
}
