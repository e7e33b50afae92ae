/** Decides whether another member of a group is far enough in the log to vote or to lead. */
import type { LogIndex, ReplicaId } from '../../../raft/ids.js';
import { TURN_TICKS } from './apply-turn.js';

/**
 * A replica that lacks at most this many entries counts as caught up, so it may become a voter or the leader. The number is about as
 * many entries as are in flight under heavy load.
 */
export const CAUGHT_UP_ENTRIES = 128;

const SAMPLE_INTERVAL_MS_MIN = 1_000;

/** A voter lags if it lacks an entry that was committed one to two of these intervals ago. A voter that is merely slow does not. */
const LAG_INTERVAL_MS = 6_000;

interface Follower {
  readonly id: ReplicaId;
  readonly match: LogIndex;
}

/** The committed entries that the other members have not applied yet. */
export class Backlogs {
  /** The number of such entries that each member last reported. */
  readonly reported = new Map<ReplicaId, number>();
  #sample = { commit: 0, atMs: Number.NEGATIVE_INFINITY };
  /** The commit index of the sample before the latest one. */
  #dueIndex: LogIndex = 0;

  #lag = { due: 0, commit: 0, atMs: Number.NEGATIVE_INFINITY };

  /** A new leader starts from nothing, because it knows nothing of its followers' logs until they respond. */
  tickLag(commit: LogIndex, nowMs: number, isLeader: boolean): void {
    if (!isLeader) this.#lag.due = this.#lag.commit = 0;
    else if (nowMs - this.#lag.atMs >= LAG_INTERVAL_MS)
      this.#lag = { due: this.#lag.commit, commit, atMs: nowMs };
  }

  /** True if a sale that needs the follower's acknowledgement would first wait for a snapshot or for old entries. */
  lags({ match, state }: Follower & { readonly state: string }): boolean {
    return state === 'snapshot' || match < this.#lag.due;
  }

  tick(commit: LogIndex, nowMs: number, tickMs: number): void {
    const sample = this.#sample;
    // The interval must be longer than a follower that keeps up defers an entry. It is not counted in ticks, because a busy node skips some.
    if (nowMs - sample.atMs < Math.max(SAMPLE_INTERVAL_MS_MIN, 2 * TURN_TICKS * tickMs)) return;
    this.#dueIndex = sample.commit;
    this.#sample = { commit, atMs: nowMs };
  }

  /** Estimates a follower's applied index. */
  appliedBy({ id, match }: Follower): LogIndex {
    return match - (this.reported.get(id) ?? 0);
  }

  /**
   * True if the follower has not applied an entry that was committed one to two seconds ago. The number of entries does not show that,
   * because an entry can hold a thousand sales, and a new replica must first rebuild the index of each run that they touch.
   */
  isLate(follower: Follower): boolean {
    return this.appliedBy(follower) < this.#dueIndex;
  }

  /** True if the follower has not even acknowledged an entry that was committed one to two seconds ago. */
  acknowledgesLate({ match }: Follower): boolean {
    return match < this.#dueIndex;
  }
}
