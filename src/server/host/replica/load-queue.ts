/**
 * Schedules the loads of buckets (sets of rows that are read from disk together, such as one train run) for all groups on a node.
 * Concurrency is limited, because a search that touches hundreds of runs would otherwise take disk and CPU time from sales. Loads that
 * are needed to apply a log entry start before loads for reads. Loads of the same kind start in order of arrival.
 */
import type { Clock } from '../../../env/env.js';

/** The most concurrent loads for reads. */
export const READ_LOADS_MAX = 8;
/**
 * The most concurrent loads in total. Reads can use only `READ_LOADS_MAX` of these slots, so they cannot block a log entry that needs
 * many uncached runs.
 */
export const LOADS_MAX = 32;

/**
 * The most time that all loads together spend decoding in one turn of the event loop. A replica that has just installed a snapshot
 * rebuilds the indexes of many runs at once, and one slice of each would take so long that its peers would consider the node down.
 */
export const DECODE_MS_MAX = 20;

export interface Place {
  /** Resolves when the load may start. */
  readonly taken: Promise<void>;
  /** Raises the load's priority, because a log entry now needs the same bucket. */
  hurry(): void;
  /** Frees the slot. Call it exactly once, after `taken` has resolved. */
  leave(): void;
}

export class LoadQueue {
  readonly #forEntries = new Set<() => void>();
  readonly #forReads = new Set<() => void>();
  #taken = 0;
  #decodedMs = 0;

  constructor(private readonly clock: Pick<Clock, 'soon'>) {}

  /** False if decoding has to wait for the next turn of the event loop. */
  get mayDecode(): boolean {
    return this.#decodedMs < DECODE_MS_MAX;
  }

  /** Counts the time of one step of decoding, which began while `mayDecode` was true. */
  decoded(elapsedMs: number): void {
    this.#decodedMs += elapsedMs;
    if (this.mayDecode) return;
    this.clock.soon(() => {
      this.#decodedMs = 0;
    });
  }

  enter(forEntry: boolean): Place {
    let take = (): void => undefined;
    const taken = new Promise<void>((resolve) => {
      take = resolve;
    });
    (forEntry ? this.#forEntries : this.#forReads).add(take);
    this.#fill();
    return {
      taken,
      hurry: () => {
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
