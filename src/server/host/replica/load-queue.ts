/**
 * Schedules the loads of buckets (sets of rows that are read from disk together, such as one train run) for all groups on a node.
 * Concurrency is limited, because a search that touches hundreds of runs would otherwise take disk and CPU time from sales. Loads that
 * are needed to apply a log entry start before loads for reads. Loads of the same kind start in order of arrival.
 */

/** The most concurrent loads for reads. */
export const READ_LOADS_MAX = 8;
/**
 * The most concurrent loads in total. Reads can use only `READ_LOADS_MAX` of these slots, so they cannot block a log entry that needs
 * many uncached runs.
 */
export const LOADS_MAX = 32;

/**
 * The time for decoding that all loads share in one turn of the event loop. A replica that has just installed a snapshot rebuilds the
 * indexes of many runs at once, and a full slice of each would take so long that its peers would consider the node down.
 */
export const DECODE_MS = 20;

export interface Place {
  /** Resolves when the load may start. */
  readonly taken: Promise<void>;
  /** Raises the load's priority, because a log entry now needs the same bucket. */
  raisePriority(): void;
  /** Frees the slot. Call it exactly once, after `taken` has resolved. */
  leave(): void;
}

export class LoadQueue {
  readonly #forEntries = new Set<() => void>();
  readonly #forReads = new Set<() => void>();
  #taken = 0;

  /** How long each load in progress may decode in one turn of the event loop. */
  get sliceMs(): number {
    return DECODE_MS / this.#taken;
  }

  enter(forEntry: boolean): Place {
    const { promise: taken, resolve: take } = Promise.withResolvers<void>();
    (forEntry ? this.#forEntries : this.#forReads).add(take);
    this.#fill();
    return {
      taken,
      raisePriority: () => {
        if (!this.#forReads.delete(take)) return;
        this.#forEntries.add(take);
        this.#fill();
      },
      leave: () => {
        this.#taken -= 1;
        this.#fill();
      },
    };
  }

  #fill(): void {
    for (const [waiting, max] of [
      [this.#forEntries, LOADS_MAX],
      [this.#forReads, READ_LOADS_MAX],
    ] as const)
      for (const take of waiting) {
        if (this.#taken >= max) break;
        waiting.delete(take);
        this.#taken += 1;
        take();
      }
  }
}
