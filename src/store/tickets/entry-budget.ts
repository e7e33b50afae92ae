/**
 * Bounds the rows that one log entry reads and rewrites. An entry has three phases: its due work, its commands and its sweep. Each phase
 * gets an allowance, and stops at the first step after that is spent. A step, such as one command, has fixed limits of its own.
 *
 * The key tree, the change of an order and `applyCommand` charge the budget, so a new command is bounded without code of its own. The
 * charges decide which commands run, so they may depend only on replicated state, and never on what is in the cache.
 */
import { ENTRY_BYTES_PER_ROW } from './limits.js';
import { type Result, refuseWith } from './refusals.js';

export class EntryBudget {
  /** False between entries, and in a group that has not applied an entry of format 24. Nothing is counted then. */
  isBounded = false;
  #rowsLeft = 0;
  #bytesLeft = 0;
  readonly #claimed = new Set<string>();
  #lastClaimed: string | undefined;

  /** @param rows The allowance of the phase, or undefined for none. The bytes are in proportion. */
  begin(rows: number | undefined): void {
    this.isBounded = rows !== undefined;
    this.#rowsLeft = rows ?? 0;
    this.#bytesLeft = this.#rowsLeft * ENTRY_BYTES_PER_ROW;
    this.#lastClaimed = undefined;
    if (this.#claimed.size > 0) this.#claimed.clear();
  }

  get isSpent(): boolean {
    return this.isBounded && (this.#rowsLeft <= 0 || this.#bytesLeft <= 0);
  }

  charge(rows: number, bytes = 0): void {
    this.#rowsLeft -= rows;
    this.#bytesLeft -= bytes;
  }

  /** Returns true the first time that a phase names something, so that a row which many commands use is charged once. */
  claim(name: string): boolean {
    if (!this.isBounded || name === this.#lastClaimed) return false;
    this.#lastClaimed = name;
    const { size } = this.#claimed;
    return this.#claimed.add(name).size > size;
  }
}

/**
 * Why a command has not run: its entry had spent its budget, or its run must first finish work that it depends on. The leader proposes
 * such a command again, so its sender never gets this answer.
 */
export type Postponement = 'entry-full' | 'run-busy';

export const postpone = (postponed: Postponement): Result => ({
  ...refuseWith('SERVER_BUSY', 'the command has to wait for a later entry: try again', { postponed }),
  unrecorded: true,
});

export const postponementOf = ({ refusal }: Result): Postponement | undefined =>
  refusal?.metadata?.['postponed'] as Postponement | undefined;
