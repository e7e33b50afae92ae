/** Commands of one caller that wait together: a whole batch where it came as one. One reply callback, one deadline; no
 *  object per command. A part is cut into shares where an entry ends in the middle of it. */
import type { pb } from '../../../proto/index.js';
import type { Sender } from '../../../store/tickets/command-entry.js';
import type { Reply } from '../../node-api.js';

/** Whose commands they are, until when, and how they are answered. */
export interface Asker extends Sender {
  /** Monotonic. */
  readonly deadlineMs: number;
  readonly reply: Reply;
}

export class CommandPart {
  /** Encoded, as they came; until they are proposed. */
  readonly commands: (Uint8Array | undefined)[] = [];
  /** The same, decoded and valid, where it is a purchase. */
  readonly purchases: (pb.Command.$Properties | undefined)[] = [];
  /** The caller's, echoed in the outcomes. */
  readonly sequences: number[] = [];
  /** The caller and its request id, of what is about a run; empty for a plain key. */
  readonly ids: string[] = [];
  /** Whether its id was sent before and may have run. */
  readonly maybeDone: boolean[] = [];

  constructor(readonly asker: Asker) {}

  add(
    command: Uint8Array,
    purchase: pb.Command.$Properties | undefined,
    sequence: number,
    id: string,
    maybeDone: boolean,
  ): void {
    this.commands.push(command);
    this.purchases.push(purchase);
    this.sequences.push(sequence);
    this.ids.push(id);
    this.maybeDone.push(maybeDone);
  }

  /** All of them. */
  get share(): Share {
    return new Share(this, 0, this.commands.length);
  }
}

/** Commands [from, to) of a part. Ends once: answered, or failed. */
export class Share {
  readonly size: number;
  #open = true;

  constructor(
    readonly part: CommandPart,
    readonly from: number,
    readonly to: number,
  ) {
    this.size = to - from;
  }

  get open(): boolean {
    return this.#open;
  }

  /** The entry has the commands: the garbage collector need not copy them while it is under way. */
  proposed(): void {
    this.part.commands.fill(undefined, this.from, this.to);
    this.part.purchases.fill(undefined, this.from, this.to);
  }

  /** @param at of the share's first answer among the entry's
   *  @param stale for those that were routed to a range that was another by then: not an answer, the command was not done */
  answer(answers: readonly pb.Answer.$Properties[], at: number, stale: () => pb.Failure.$Properties): void {
    if (!this.#open) return;
    this.#open = false;
    const outcomes: pb.Outcome.$Properties[] = [];
    for (let i = this.from; i < this.to; i += 1) {
      const answer = answers[at + i - this.from];
      const sequence = this.part.sequences[i] ?? 0;
      if (answer === undefined) outcomes.push({ sequence, failure: NO_ANSWER });
      else if (answer.refusal?.reason === 'EPOCH_STALE') outcomes.push({ sequence, failure: stale() });
      else outcomes.push({ sequence, answer });
    }
    this.part.asker.reply(outcomes);
  }

  fail(failure: pb.Failure.$Properties): void {
    if (!this.#open) return;
    this.#open = false;
    const outcomes: pb.Outcome.$Properties[] = [];
    for (let i = this.from; i < this.to; i += 1)
      outcomes.push({ sequence: this.part.sequences[i] ?? 0, failure });
    this.part.asker.reply(outcomes);
  }
}

const NO_ANSWER: pb.Failure.$Properties = {
  reason: 'INTERNAL',
  message: 'the entry gave fewer answers than it had commands: ask again with the same request id',
};
