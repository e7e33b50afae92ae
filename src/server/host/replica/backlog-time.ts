/**
 * Limits the time that a node's followers spend applying their backlog of committed entries in one turn of the event loop. After
 * a restart, applying the backlog can take seconds. A vote or an acknowledgement needs several turns, so if each turn were that
 * long, every group that needs this node's response would stall.
 */
import type { Clock } from '../../../env/env.js';
import { DEFERRED_MAX } from './apply-turn.js';
import type { HostedReplica } from './hosted-replica.js';

export const BACKLOG_MS_MIN = 10;

/** True if more entries are unapplied than a follower that keeps up would ever defer. */
export const hasBacklog = ({ raft, applied }: HostedReplica): boolean =>
  raft.commit - applied.index > DEFERRED_MAX.entries;

export class BacklogTime {
  /** The end of this turn's time budget. It is undefined until the first call of `isLeft` in the turn. */
  #untilMs: number | undefined;
  #ranOutMs: number | undefined;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  nextTurn(): void {
    // If no replica asked for time in the last turn, the one that ran out of time has closed or become a leader, so forget it.
    if (this.#untilMs === undefined) this.#ranOutMs = undefined;
    this.#untilMs = undefined;
  }

  /**
   * True if this turn of the event loop has time left to apply another entry. A turn's budget is at least as long as the time
   * that other work has taken since the previous budget ran out. Backlogs therefore get half of the time even on the busiest
   * node.
   */
  isLeft(): boolean {
    const nowMs = this.clock.monotonicMs();
    if (this.#untilMs === undefined) {
      this.#untilMs = nowMs + Math.max(BACKLOG_MS_MIN, nowMs - (this.#ranOutMs ?? nowMs));
      this.#ranOutMs = undefined;
    }
    if (nowMs < this.#untilMs) return true;
    this.#ranOutMs ??= nowMs;
    return false;
  }
}
