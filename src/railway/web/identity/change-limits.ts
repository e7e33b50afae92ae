/**
 * Limits how fast each buyer and each seller may change something. Nodes and services cannot do this, because they count by caller
 * and see the whole gateway as one caller.
 */
import { TokenBuckets } from '../../../edge/admission/token-bucket.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { Buyer } from '../gateway.js';
import { isSafeMethod } from '../http/request-guard.js';

/** The allowed rates, in requests per second. They count only requests that change something. */
export interface ChangeRates {
  readonly changesPerBuyer: number;
  readonly changesPerSeller: number;
}

const BURST_SECONDS = 10;
const NAMES_MAX = 100_000;

export class ChangeLimits {
  readonly #buyers: TokenBuckets;
  readonly #sellers: TokenBuckets;

  constructor({ changesPerBuyer, changesPerSeller }: ChangeRates, clock: Clock) {
    const buckets = (rate: number) =>
      new TokenBuckets(rate, rate * BURST_SECONDS, NAMES_MAX, () => clock.monotonicMs());
    this.#buyers = buckets(changesPerBuyer);
    this.#sellers = buckets(changesPerSeller);
  }

  /**
   * Counts the request if its method changes something, and returns the buyer. A seller's request counts only against the seller,
   * so that a seller cannot use up the rate of a buyer that it names.
   * @throws RailkvError RATE_LIMITED
   */
  admit(method: string, buyer: Buyer): Buyer {
    if (isSafeMethod(method)) return buyer;
    const { name, seller } = buyer;
    const retryAfterMs = seller === undefined ? this.#buyers.take(name) : this.#sellers.take(seller);
    if (retryAfterMs === 0) return buyer;
    throw new RailkvError(
      'RATE_LIMITED',
      `this ${seller === undefined ? 'buyer' : 'seller'} made too many changes in a short time: try again in ${Math.ceil(retryAfterMs / 1_000)} s`,
      { retryAfterMs },
    );
  }
}
