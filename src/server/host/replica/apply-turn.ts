/** When a follower applies what is committed. Dozens of entries in a row cost far less than each by itself, since the rows of their group
 *  are in the processor's cache by then; and meanwhile the follower has time to acknowledge. So in a sale they are put off until the
 *  replica's next turn, as long as nobody looks. What comes after a pause is applied at once. */
import { entryFormat, SPLIT_ENTRY_FORMAT } from '../../../proto/versions.js';
import type { Entry } from '../../../raft/message.js';

/** From one turn to the next. */
export const TURN_TICKS = 5;
/** Where its buckets are in memory, so much is applied within milliseconds: by one that has to lead, and while all other groups wait. */
export const PUT_OFF_MAX = { entries: 32, bytes: 128 * 1_024 } as const;

export class ApplyTurn {
  /** Until all that the core has handed over is applied. */
  isDue = true;
  #ticks: number;
  #entries = 0;
  #bytes = 0;

  /** @param phase differs among the replicas of a group and among those of a node: they take their turns at different ticks */
  constructor(phase: number) {
    this.#ticks = phase % TURN_TICKS;
  }

  tick(): void {
    this.#ticks = (this.#ticks + 1) % TURN_TICKS;
    if (this.#ticks === 0) this.isDue = true;
  }

  committed(entry: Entry): void {
    this.#entries += 1;
    this.#bytes += entry.data.length;
    const isFull = this.#entries >= PUT_OFF_MAX.entries || this.#bytes >= PUT_OFF_MAX.bytes;
    if (isFull || changesGroup(entry)) this.isDue = true;
  }

  allApplied(): void {
    this.isDue = false;
    this.#entries = 0;
    this.#bytes = 0;
  }
}

/** Elections, routes and the other half of a split wait for these. */
const changesGroup = ({ type, data }: Entry): boolean =>
  type === 'confChange' || entryFormat(data) === SPLIT_ENTRY_FORMAT;
