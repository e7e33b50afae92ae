/**
 * Limits the reads that visitors cause at the nodes and the services, so that a gateway whose view is incomplete cannot delay the loads
 * that complete it. A few reads run at a time, behind a short queue, and the others are refused.
 */
import { RailkvError } from '../../../client/index.js';
import { TokenBuckets } from '../../../edge/admission/token-bucket.js';
import type { Clock, Timer } from '../../../env/env.js';

/** The most reads a second. A `search` reads many lines, a `lookup` confirms that a name is unknown, and a `run` is one train. */
export const READS_PER_SECOND = { search: 25, lookup: 10, run: 500 } as const;
export type ReadKind = keyof typeof READS_PER_SECOND;
/** After a pause, the reads of this many seconds are available immediately. */
export const BURST_S = 4;

export const RUNNING_MAX = 16;
/** Each kind, and each line's runs, may use only a part of the places, so that a line that does not respond blocks no other. */
export const LANE_RUNNING_MAX = 4;
const WAITING_MAX = 128;
const LANE_WAITING_MAX = 32;
const WAIT_MS_MAX = 2_000;

/** It is created once, because a stack trace would be the largest cost of a refusal. */
const BUSY = new RailkvError(
  'SERVER_BUSY',
  "the gateway's view lacks this data, and its direct reads are at their limit: try again",
  {
    retryAfterMs: 1_000,
  },
);

export class ReadBudget {
  refused = 0;
  readonly #rates = new Map<string, TokenBuckets>();
  /** The lane of each read in progress. */
  readonly #running: string[] = [];
  readonly #waiting = new Set<{ readonly lane: string; readonly timer: Timer; begin(): void }>();

  constructor(private readonly clock: Clock) {
    for (const [kind, rate] of Object.entries(READS_PER_SECOND))
      this.#rates.set(kind, new TokenBuckets(rate, BURST_S * rate, 1, () => clock.monotonicMs()));
  }

  /** @throws RailkvError SERVER_BUSY, or the error of `read`. */
  async run<Result>(kind: ReadKind, line: string, read: () => Promise<Result>): Promise<Result> {
    const lane = `${kind}/${line}`;
    // A full lane takes no token, because a flood for one line would otherwise use up the rate of all lines.
    const isAllowed = !this.#isFull(lane) && this.#rates.get(kind)?.take('') === 0;
    if (!isAllowed || !(this.#enter(lane) || (await this.#wait(lane)))) {
      this.refused += 1;
      throw BUSY;
    }
    try {
      return await read();
    } finally {
      this.#leave(lane);
    }
  }

  #isFull(lane: string): boolean {
    return [...this.#waiting].filter((each) => each.lane === lane).length >= LANE_WAITING_MAX;
  }

  #enter(lane: string): boolean {
    const inLane = this.#running.filter((each) => each === lane).length;
    if (this.#running.length >= RUNNING_MAX || inLane >= LANE_RUNNING_MAX) return false;
    this.#running.push(lane);
    return true;
  }

  /** Resolves to true once the read has a place. */
  async #wait(lane: string): Promise<boolean> {
    if (this.#waiting.size >= WAITING_MAX) return false;
    return await new Promise((resolve) => {
      const timer = this.clock.after(WAIT_MS_MAX, () => {
        this.#waiting.delete(waiter);
        resolve(false);
      });
      const waiter = { lane, timer, begin: () => resolve(true) };
      this.#waiting.add(waiter);
    });
  }

  #leave(lane: string): void {
    this.#running.splice(this.#running.indexOf(lane), 1);
    const next = [...this.#waiting].find((each) => this.#enter(each.lane));
    if (next === undefined) return;
    this.#waiting.delete(next);
    next.timer.cancel();
    next.begin();
  }
}
