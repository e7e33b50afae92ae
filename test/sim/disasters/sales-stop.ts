/** SalesStayStopped: a group that may have lost sales accepts no order until the operator reconciles the payments or resumes the sale. */
import type { RunKey } from '../../../src/client/index.js';
import { inRange, PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import type { Cluster } from '../cluster.js';
import { newestMetas } from '../members.js';
import type { Story } from './story.js';
import { keyOf } from './timetable.js';

export class SalesStop {
  /** When each group's sales had to stop. */
  readonly #sinceMs = new Map<number, number>();
  #isRestored = false;

  constructor(
    private readonly cluster: Cluster,
    private readonly story: Story,
  ) {}

  begin(groups: Iterable<number>): void {
    for (const group of groups) this.#sinceMs.set(group, this.cluster.time.nowMs);
    this.#sinceMs.delete(PLACEMENT_GROUP);
  }

  /** Stops every group, also those that a split creates later. */
  beginRestore(): void {
    this.#isRestored = true;
  }

  end(): void {
    this.#sinceMs.clear();
    this.#isRestored = false;
  }

  /** Judges an order that the cluster has just accepted. */
  check(run: RunKey, askedMs: number): void {
    if (this.#isRestored)
      this.story.fail(
        'SalesStayStopped',
        `the restored cluster sells ${run.train} before the operator allows it`,
      );
    for (const [group, sinceMs] of this.#sinceMs) {
      const range = newestMetas(this.cluster).get(group)?.range;
      if (range !== undefined && askedMs > sinceMs && inRange(keyOf(run), range.start, range.end))
        this.story.fail(
          'SalesStayStopped',
          `group ${group} sells ${run.train} before the operator allows it`,
        );
    }
  }
}
