/**
 * Limits the reads that visitors cause at the nodes and the services, so that a gateway whose view is incomplete cannot delay the loads
 * that complete it. A few reads run at a time, behind a short queue, and the others are refused.
 */
import { RailkvError } from '../../../client/index.js';
import { Gate } from '../../../edge/admission/gate.js';
import { TokenBuckets } from '../../../edge/admission/token-bucket.js';
import type { Clock } from '../../../env/env.js';

/** The most reads a second. A `search` reads many lines, a `lookup` confirms that a name is unknown, and a `run` is one train. */
export const READS_PER_SECOND = { search: 25, lookup: 10, run: 500 } as const;
export type ReadKind = keyof typeof READS_PER_SECOND;
/** After a pause, the reads of this many seconds are available immediately. */
export const BURST_S = 4;

export const RUNNING_MAX = 16;
/** Each kind, and each line's runs, may use only a part of the places, so that a line that does not respond blocks no other. */
export const LANE_RUNNING_MAX = 4;
const LANE_WAITING_MAX = 32;
const QUEUE = { waitingMax: 128, waitMsMax: 2_000, congestedMs: Infinity } as const;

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
  readonly #gate: Gate;

  constructor(clock: Clock) {
    const limits = { ...QUEUE, floor: LANE_RUNNING_MAX, runningMax: RUNNING_MAX, targetMs: 0 };
    this.#gate = new Gate({ ...limits, onRefused: () => this.refused++ }, clock);
    for (const [kind, rate] of Object.entries(READS_PER_SECOND))
      this.#rates.set(kind, new TokenBuckets(rate, BURST_S * rate, 1, () => clock.monotonicMs()));
  }

  /** @throws RailkvError SERVER_BUSY, or the error of `read`. */
  async run<Result>(kind: ReadKind, line: string, read: () => Promise<Result>): Promise<Result> {
    const lane = `${kind}/${line}`;
    // A full lane takes no token, because a flood for one line would otherwise use up the rate of all lines.
    if (this.#gate.waitingIn(lane) < LANE_WAITING_MAX && this.#rates.get(kind)?.take('') === 0)
      return await this.#gate.run(lane, read);
    this.refused += 1;
    throw BUSY;
  }
}
