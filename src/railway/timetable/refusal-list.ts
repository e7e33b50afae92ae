/** Counts the rejected runs of a feed by reason, and keeps a few examples of each reason. */
import { compareText } from '../../env/sorted.js';
import type { RefusalReason, Refusals, RefusedRun } from './timetable-plan.js';

const EXAMPLES_MAX = 5;

export class RefusalList {
  readonly #byReason = new Map<RefusalReason, { count: number; examples: RefusedRun[] }>();
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** @param runs How many runs of this trip are rejected, which is one for each affected date. */
  add(run: RefusedRun, runs: number): void {
    const held = this.#byReason.getOrInsertComputed(run.reason, () => ({ count: 0, examples: [] }));
    held.count += runs;
    this.#count += runs;
    const shown = held.examples.some((example) => example.trip === run.trip);
    if (!shown && held.examples.length < EXAMPLES_MAX) held.examples.push(run);
  }

  /** Returns the reasons, the most frequent first. */
  list(): readonly Refusals[] {
    return [...this.#byReason]
      .map(([reason, { count, examples }]) => ({ reason, count, examples }))
      .sort((a, b) => b.count - a.count || compareText(a.reason, b.reason));
  }
}
