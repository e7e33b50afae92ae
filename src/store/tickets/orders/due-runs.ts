/**
 * The group's runs that have holds or orders to adjust, whether the runs are in memory or not. They are sorted by their earliest deadline
 * and then by key. The leader uses this list to know when to propose an entry, and an entry uses it to find the holds to expire.
 */

import { type Due, dueHeap } from '../../../env/heap.js';
import type { BucketId } from '../../state/bucket.js';

export class DueRuns {
  readonly #deadlines = new Map<BucketId, number>();
  readonly #heap = dueHeap();

  get(run: BucketId): number | undefined {
    return this.#deadlines.get(run);
  }

  /** @param deadlineMs when the run next has work to do, or undefined if it has none */
  set(run: BucketId, deadlineMs: number | undefined): void {
    if (this.#deadlines.get(run) === deadlineMs) return;
    if (deadlineMs === undefined) {
      this.#deadlines.delete(run);
    } else {
      this.#deadlines.set(run, deadlineMs);
      this.#heap.push({ atMs: deadlineMs, key: run });
    }
  }

  readonly #isCurrent = (due: Due): boolean => this.#deadlines.get(due.key) === due.atMs;

  first(): Due | undefined {
    return this.#heap.firstValid(this.#isCurrent);
  }

  /** The first `max` runs whose earliest deadline is at or before `nowMs`. */
  dueBy(nowMs: number, max: number): BucketId[] {
    const found: Due[] = [];
    for (
      let due = this.first();
      due !== undefined && due.atMs <= nowMs && found.length < max;
      due = this.first()
    ) {
      this.#heap.pop();
      if (!found.some(({ key }) => key === due?.key)) found.push(due);
    }
    for (const due of found) this.#heap.push(due);
    return found.map(({ key }) => key);
  }
}
