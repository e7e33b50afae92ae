/**
 * The entries that this leader has proposed and not yet answered. An entry is answered when it is applied locally and durable on
 * the ack quorum. The queue is first in, first out, because a log is applied in order.
 *
 * If the leadership ends first, the outcome is UNKNOWN. The entry may still commit under the next leader, so its commands are
 * safe to retry only with the same request ids.
 */

import { fail } from '../../../env/invariant.js';
import type { LogIndex, Term } from '../../../raft/ids.js';

/** Receives the outcome of one entry. Exactly one of `answered` and `unknown` is called. */
export interface Waiter<Answer> {
  answered(answers: readonly Answer[]): void;
  unknown(why: string): void;
  /** Fails the requests whose deadline has passed. Called at about every tick. */
  expire(nowMs: number): void;
}

interface Proposed<Answer> {
  readonly index: LogIndex;
  readonly term: Term;
  readonly data: Uint8Array;
  readonly waiter: Waiter<Answer>;
  answers: readonly Answer[] | undefined;
}

export class InFlight<Answer> {
  #entries: Proposed<Answer>[] = [];
  /** The number of entries at the front of the queue that have been applied. */
  #applied = 0;

  get size(): number {
    return this.#entries.length;
  }

  /** The number of proposed entries that the state in memory does not reflect yet. */
  get unapplied(): number {
    return this.#entries.length - this.#applied;
  }

  /** The data of the first unapplied entry. */
  get next(): Uint8Array | undefined {
    return this.#entries[this.#applied]?.data;
  }

  push(index: LogIndex, term: Term, data: Uint8Array, waiter: Waiter<Answer>): void {
    const last = this.#entries.at(-1);
    if (last !== undefined && last.index >= index) fail(`proposed ${index} after ${last.index}`);
    this.#entries.push({ index, term, data, waiter, answers: undefined });
  }

  /** True if the entry at `index` is the next to be applied and has a waiter for its answers. */
  awaits(index: LogIndex): boolean {
    return this.#entries[this.#applied]?.index === index;
  }

  /** Stores the answers of an applied entry. If it has a different term, another leader has overwritten the proposed entry. */
  applied(index: LogIndex, term: Term, answers: readonly Answer[]): void {
    const next = this.#entries[this.#applied];
    if (next === undefined || next.index > index) return;
    if (next.index !== index || next.term !== term) {
      this.lose("another leader overwrote the command's log entry");
      return;
    }
    next.answers = answers;
    this.#applied += 1;
  }

  /** Answers the applied entries up to `answerable`, the highest index that is durable on the ack quorum. */
  release(answerable: LogIndex): void {
    let released = 0;
    while (released < this.#applied && this.#entries[released]!.index <= answerable) released += 1;
    if (released === 0) return;
    const done = this.#entries.splice(0, released);
    this.#applied -= released;
    for (const { waiter, answers } of done) waiter.answered(answers ?? []);
  }

  lose(why: string): void {
    const lost = this.#entries;
    this.#entries = [];
    this.#applied = 0;
    for (const { waiter } of lost) waiter.unknown(why);
  }

  expire(nowMs: number): void {
    for (const { waiter } of this.#entries) waiter.expire(nowMs);
  }
}
