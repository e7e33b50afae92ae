/**
 * Measures for how long the realtime feed has reported each cancellation and skipped stop without interruption. Their refunds cannot be
 * undone, so they are applied only after a waiting time. The ages are kept in memory, so a restart begins the wait again.
 */
import { STABLE_FOR_MS } from '../amend/cancellation-limit.js';
import type { RunState } from './run-states.js';

/**
 * The longest allowed gap between two usable snapshots of the feed. After a longer gap every waiting time starts again, because
 * the feed may have changed back and forth during the gap.
 */
const GAP_MS_MAX = 5 * 60_000;

/**
 * The time of a feed snapshot, by the feed's own timestamp and by this process's monotonic clock. The waiting time must pass on
 * both clocks, so neither a frozen feed nor a jump of the feed's clock can shorten it.
 */
export interface SnapshotTime {
  readonly feedMs: number;
  readonly monotonicMs: number;
}

/** The cancellation of a run, or the skipping of the stop with this index. */
export type Disruption = 'cancelled' | number;

export const disruptionsOf = ({ cancelled, skipped }: RunState): readonly Disruption[] =>
  cancelled ? ['cancelled'] : skipped;

/** The disruptions of one run whose wait is over. */
export type DueDisruptions = ReadonlySet<Disruption>;

export class DisruptionAges {
  /** When each disruption of the latest snapshot first appeared, by the name of its run. */
  #since = new Map<string, Map<Disruption, SnapshotTime>>();
  #latest: SnapshotTime | undefined;

  /** Records a snapshot. @returns the disruptions whose wait is over, by the name of their run */
  observe(states: ReadonlyMap<string, RunState>, now: SnapshotTime): Map<string, DueDisruptions> {
    const isGap = now.monotonicMs - (this.#latest ?? now).monotonicMs > GAP_MS_MAX;
    const earlier = isGap ? undefined : this.#since;
    this.#latest = now;
    this.#since = new Map();
    const due = new Map<string, DueDisruptions>();
    for (const [name, state] of states) {
      const since = disruptionsOf(state).map((each) => [each, earlier?.get(name)?.get(each) ?? now] as const);
      if (since.length > 0) this.#since.set(name, new Map(since));
      const waited = since.filter(
        ([, { feedMs, monotonicMs }]) =>
          Math.min(now.feedMs - feedMs, now.monotonicMs - monotonicMs) >= STABLE_FOR_MS,
      );
      if (waited.length > 0) due.set(name, new Set(waited.map(([each]) => each)));
    }
    return due;
  }
}
