/** Waits for the outcome of a proposed log entry, and reports it to the callers whose commands the entry contains. */
import type { pb } from '../../../proto/index.js';
import type { Waiter } from '../replica/in-flight.js';
import type { Postponed, Share } from './command-parts.js';

type Answer = pb.Answer;

const unknown = (why: string): pb.Failure.$Properties => ({
  reason: 'UNKNOWN',
  message: `${why}; the command may have run: retry with the same request id`,
});

/** Delivers the answers of one entry to the callers whose commands it contains. */
export class EntryWaiter implements Waiter<Answer> {
  constructor(
    private readonly shares: readonly Share[],
    private readonly settled: (share: Share) => void,
    private readonly stale: () => pb.Failure.$Properties,
    /** Gets the commands that have to be proposed again, and the number of all commands in the entry. */
    private readonly postponed: (parts: readonly Postponed[], commands: number) => void,
  ) {}

  answered(answers: readonly Answer[]): void {
    let at = 0;
    const postponed: Postponed[] = [];
    for (const share of this.shares) {
      const left = share.answer(answers, at, this.stale);
      if (left !== undefined) postponed.push(left);
      at += share.size;
      this.settled(share);
    }
    this.postponed(postponed, at);
  }

  unknown(why: string): void {
    for (const share of this.shares) {
      share.fail(unknown(why));
      this.settled(share);
    }
  }

  expire(nowMs: number): void {
    for (const share of this.shares)
      if (share.open && share.part.requester.deadlineMs <= nowMs)
        share.fail(unknown('the deadline passed before the command was durable on its ack quorum'));
  }
}

/** A waiter that ignores the outcome, for entries that no caller waits for. */
export const NO_WAITER: Waiter<never> = { answered() {}, unknown() {}, expire() {} };
