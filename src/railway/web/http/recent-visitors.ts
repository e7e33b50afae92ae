/** Counts the visitors of the last minute and those who were refused, so that an alert can tell one refused visitor from many. */
import type { Clock } from '../../../env/env.js';

const WINDOW_MS = 60_000;
/** Further visitors are not tracked, because a sample of this size shows the refused share. */
const VISITORS_MAX = 1_000;
const SWEEP_EVERY_MS = 1_000;

export class RecentVisitors {
  readonly #visitors = new Map<string, { seenMs: number; refusedMs: number }>();
  #nextSweepMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  record(visitor: string, isRefused: boolean): void {
    const nowMs = this.clock.monotonicMs();
    let times = this.#visitors.get(visitor);
    if (times === undefined) {
      this.#sweep(nowMs);
      if (this.#visitors.size >= VISITORS_MAX) return;
      times = { seenMs: nowMs, refusedMs: Number.NEGATIVE_INFINITY };
      this.#visitors.set(visitor, times);
    }
    times.seenMs = nowMs;
    if (isRefused) times.refusedMs = nowMs;
  }

  count(): { readonly served: number; readonly refused: number } {
    const nowMs = this.clock.monotonicMs();
    this.#sweep(nowMs);
    const refused = [...this.#visitors.values()].filter(({ refusedMs }) => nowMs - refusedMs < WINDOW_MS);
    return { served: this.#visitors.size - refused.length, refused: refused.length };
  }

  #sweep(nowMs: number): void {
    if (nowMs < this.#nextSweepMs) return;
    this.#nextSweepMs = nowMs + SWEEP_EVERY_MS;
    for (const [visitor, { seenMs }] of this.#visitors)
      if (nowMs - seenMs >= WINDOW_MS) this.#visitors.delete(visitor);
  }
}
