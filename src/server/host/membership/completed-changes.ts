/**
 * Remembers which requests for a group change have been completed. A request is identified by the id that its client sends with
 * each poll.
 *
 * A client polls by repeating its request. If completions were not remembered, each poll would start the change again, and two
 * clients with conflicting changes would undo each other's change forever. Instead, a poll reports success even if another change
 * has followed. Completions are kept only in memory, so a new leader performs the change once more.
 */
import type { Clock } from '../../../env/env.js';
import type { GroupId } from '../../../raft/ids.js';

/** How long a completed request is remembered. This is ample, because a waiting client polls several times a second. */
const KEPT_MS = 10 * 60_000;
const KEPT_MAX = 1_024;

export class CompletedChanges {
  /** The completion time of each request, oldest first. */
  readonly #ended = new Map<string, number>();

  constructor(private readonly clock: Clock) {}

  note(group: GroupId, askers: Iterable<string>): void {
    const nowMs = this.clock.monotonicMs();
    for (const asker of askers) {
      this.#ended.delete(nameOf(group, asker));
      this.#ended.set(nameOf(group, asker), nowMs);
    }
    for (const [name, sinceMs] of this.#ended) {
      if (this.#ended.size <= KEPT_MAX && nowMs - sinceMs <= KEPT_MS) break;
      this.#ended.delete(name);
    }
  }

  has(group: GroupId, asker: string): boolean {
    const sinceMs = this.#ended.get(nameOf(group, asker));
    return sinceMs !== undefined && this.clock.monotonicMs() - sinceMs <= KEPT_MS;
  }
}

const nameOf = (group: GroupId, asker: string): string => `${group} ${asker}`;
