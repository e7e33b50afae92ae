/**
 * Decides when a follower applies committed entries. Under load it defers them and applies them in one batch every few ticks (its
 * turn), unless a read needs them earlier.
 *
 * Applying dozens of entries in a row costs far less than applying each on arrival, because the group's rows stay in the CPU
 * cache. Deferring also leaves the follower more time to acknowledge appends. The first entries after an idle period are applied
 * immediately.
 */
import { entryFormat, SPLIT_ENTRY_FORMAT } from '../../../proto/versions.js';
import type { Entry } from '../../../raft/message.js';

/** The number of ticks between two turns. */
export const TURN_TICKS = 5;
/**
 * The most entries and bytes that a follower may leave unapplied until its next turn. This many take only milliseconds to apply
 * if their rows are in memory. The time must be short, because a follower that becomes leader cannot sell until it has applied
 * them, and applying blocks all other groups of the node.
 */
export const DEFERRED_MAX = { entries: 32, bytes: 128 * 1_024 } as const;

export class ApplyTurn {
  /** True if entries should be applied now. It stays true until all committed entries have been applied. */
  isDue = true;
  #ticks: number;
  #entries = 0;
  #bytes = 0;

  /** @param phase the initial tick count. It differs between replicas, so that they do not all apply their entries at the same tick */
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
    const isFull = this.#entries >= DEFERRED_MAX.entries || this.#bytes >= DEFERRED_MAX.bytes;
    if (isFull || changesGroup(entry)) this.isDue = true;
  }

  allApplied(): void {
    this.isDue = false;
    this.#entries = 0;
    this.#bytes = 0;
  }
}

/**
 * True for a membership change or a split. Such an entry is applied without delay, because elections, client routing and the
 * group that a split creates all wait for it.
 */
const changesGroup = ({ type, data }: Entry): boolean =>
  type === 'confChange' || entryFormat(data) === SPLIT_ENTRY_FORMAT;
