/** How long the followers of a node work off what they are behind with, in one turn of its event loop. After a start that is seconds of
 *  work, and votes and acknowledgements, which a line may be waiting for, each need several turns. */
import type { Clock } from '../../../env/env.js';
import { PUT_OFF_MAX } from './apply-turn.js';
import type { HostedReplica } from './hosted-replica.js';

export const BACKLOG_MS_MIN = 10;

/** More is left to apply than a follower that keeps up ever puts off. */
export const hasBacklog = ({ raft, applied }: HostedReplica): boolean =>
  raft.commit - applied.index > PUT_OFF_MAX.entries;

export class BacklogTime {
  /** Undefined until somebody asks in this turn. */
  #untilMs: number | undefined;
  #ranOutMs: number | undefined;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  nextTurn(): void {
    if (this.#untilMs === undefined) this.#ranOutMs = undefined; // who ran out has closed since, or leads
    this.#untilMs = undefined;
  }

  /** Asked before each entry. A turn has as long as all other work took since time ran out: however busy the node, a backlog gets half. */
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
