/**
 * Limits an import's concurrent requests by their latency. A node that is selling begins only a few publications at a time, but it
 * delays none for long, so the import gives way only if it keeps the node's queue short.
 */

/** With more, requests wait so long even in idle nodes that the SDK sends them again. */
export const RUNS_IN_FLIGHT_MAX = 256;
const RUNS_IN_FLIGHT_MIN = 16;
/** A slower response shrinks the window by one, and a faster one widens it. */
const TARGET_MS = 750;

export class PublishWindow {
  readonly #waiting: (() => void)[] = [];
  #size = RUNS_IN_FLIGHT_MAX;
  #running = 0;

  constructor(private readonly nowMs: () => number) {}

  async run(publish: () => Promise<void>): Promise<void> {
    if (this.#running < this.#size) this.#running += 1;
    else await new Promise<void>((begin) => this.#waiting.push(begin));
    const beganMs = this.nowMs();
    try {
      await publish();
    } finally {
      const step = this.nowMs() - beganMs > TARGET_MS ? -1 : 1;
      this.#size = Math.min(RUNS_IN_FLIGHT_MAX, Math.max(RUNS_IN_FLIGHT_MIN, this.#size + step));
      this.#running -= 1;
      for (const begin of this.#waiting.splice(0, this.#size - this.#running)) {
        this.#running += 1;
        begin();
      }
    }
  }
}
