/**
 * Limits how fast one buyer may pay, cancel and refund. A service makes these calls under its own role, so they can use the reserves of
 * a full node (edge/admission/settling-reserve.ts) even if the order does not exist. Gateways limit the buyers that they act for, so
 * this limit is for buyers who call the service directly.
 */
import { TokenBuckets } from '../../../edge/admission/token-bucket.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { Caller } from '../../../proto/principal.js';
import { PAYMENTS, type Rpc } from '../../../proto/services.js';

const PER_SECOND = 20;
/** A tenth of a node's reserve for reads. */
export const SETTLEMENTS_BURST = 50;
const BUYERS_MAX = 100_000;

/** `Payments.Look` counts as a query, but it reads the order as a payment does. */
const usesReserve = ({ work, path }: Rpc): boolean => work === 'settle' || path === PAYMENTS.look.path;

export class SettlementLimit {
  readonly #buyers: TokenBuckets;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#buyers = new TokenBuckets(PER_SECOND, SETTLEMENTS_BURST, BUYERS_MAX, () => clock.monotonicMs());
  }

  /** @throws RailkvError RATE_LIMITED */
  admit(method: Rpc, { id, role }: Caller): void {
    const retryAfterMs = role === 'buyer' && usesReserve(method) ? this.#buyers.take(id) : 0;
    if (retryAfterMs > 0)
      throw new RailkvError(
        'RATE_LIMITED',
        `buyer ${id} sends more than ${PER_SECOND} payments, cancellations and refunds a second: wait, then retry`,
        { retryAfterMs },
      );
  }
}
