/**
 * Limits how fast one buyer or confined agency may pay, cancel and refund. A service makes these calls under its own role, so they can use the reserves of
 * a full node (edge/admission/settling-reserve.ts) even if the order does not exist. Gateways limit the buyers that they act for, so
 * this limit is for those who call the service directly.
 */

import { TokenBuckets } from '../../../edge/admission/token-bucket.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { Caller } from '../../../proto/principal.js';
import { PAYMENTS, type Rpc } from '../../../proto/services.js';
import { isConfined, type SalesPolicy } from '../../../rules/orders/sellers.js';

const PER_SECOND = 20;
/** A tenth of a node's reserve for reads. */
export const SETTLEMENTS_BURST = 50;
const BUYERS_MAX = 100_000;
/** An agency can invent customers, so it has one limit for all of them. This is also the default of the gateways. */
const AGENCY_PER_SECOND = 100;
const POLICY_KEPT_MS = 5_000;

/** `Payments.Look` counts as a query, but it reads the order as a payment does. */
const usesReserve = ({ work, path }: Rpc): boolean => work === 'settle' || path === PAYMENTS.look.path;

export class SettlementLimit {
  readonly #buyers: TokenBuckets;
  readonly #agencies: TokenBuckets;
  #policy: SalesPolicy | undefined;
  #policyReadMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly readPolicy?: () => Promise<SalesPolicy>,
  ) {
    const nowMs = (): number => clock.monotonicMs();
    this.#buyers = new TokenBuckets(PER_SECOND, SETTLEMENTS_BURST, BUYERS_MAX, nowMs);
    this.#agencies = new TokenBuckets(AGENCY_PER_SECOND, AGENCY_PER_SECOND, BUYERS_MAX, nowMs);
  }

  /** @throws RailkvError RATE_LIMITED */
  admit(method: Rpc, { id, role }: Caller): void {
    if (!usesReserve(method)) return;
    const isAgency = role === 'agency' && this.#isConfined(id);
    if (!isAgency && role !== 'buyer') return;
    const retryAfterMs = (isAgency ? this.#agencies : this.#buyers).take(id);
    if (retryAfterMs > 0)
      throw new RailkvError(
        'RATE_LIMITED',
        `${role} ${id} sends more than ${isAgency ? AGENCY_PER_SECOND : PER_SECOND} payments, cancellations and refunds a second: wait, then retry`,
        { retryAfterMs },
      );
  }

  /** Uses the last policy that could be read, and refreshes it in the background. */
  #isConfined(agency: string): boolean {
    const nowMs = this.clock.monotonicMs();
    if (nowMs - this.#policyReadMs >= POLICY_KEPT_MS) {
      this.#policyReadMs = nowMs;
      this.readPolicy?.().then(
        (policy) => {
          this.#policy = policy;
        },
        () => {},
      );
    }
    return this.#policy !== undefined && isConfined(this.#policy, agency);
  }
}
