/**
 * Limits the time that a node's followers spend applying their backlog in one turn of the event loop. After a restart the backlog
 * can take seconds. Votes and acknowledgements need several turns each, so without a limit the groups that depend on them would
 * stall.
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
    if (this.#untilMs === undefined) this.#ranOutMs = undefined; // the replica that ran out has closed or is now a leader
    this.#untilMs = undefined;
  }

  /**
   * True if there is time to apply another entry. A turn's budget is at least the time that other work has taken since the last
   * budget ran out, so backlogs get half of the time on even the busiest node.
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
