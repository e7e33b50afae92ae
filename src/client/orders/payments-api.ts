/** Types of the payments API, with which operators retry refunds and reconcile payments. Buyers pay through `orders`. */

import type { CallOptions } from '../call-options.js';

/** Options of `payments.reconcile`. */
export interface ReconcileOptions extends CallOptions {
  /** Compares only payments that were created or changed at or after this time, in milliseconds since the epoch. Defaults to all. */
  readonly sinceMs?: number;
  /** Reports the differences without fixing them. */
  readonly dryRun?: boolean;
  /** After a restore, the id of the former cluster. It declares that this cluster will never run again, if the service cannot tell. */
  readonly formerGone?: string;
  /**
   * The runs that the former cluster has archived, among those of the differences with `mayBeArchived`. Each is an order reference
   * without its last slash and the order id. If the option is absent, the payments of those differences are not refunded.
   */
  readonly archivedRuns?: readonly string[];
  /** The orders in the former cluster's archive that were paid through a link since `lostSinceMs`. */
  readonly archivedShares?: readonly ArchivedShare[];
  /** After a recovery, resumes the sale although a group's ack quorum is still 1, so that one lost disk would lose new sales. */
  readonly singleCopy?: boolean;
}

/** The part of a payment that an archived leg, replacement or waitlist choice has kept. It is not refunded. */
export interface ArchivedShare {
  /** The provider's id of the payment. */
  readonly payment: string;
  /** The reference of the archived order. */
  readonly reference: string;
  /** The amount that the order received, less its refunds, in the currency's smallest unit. */
  readonly amount: number;
}

/** One progress report of `payments.reconcile`. */
export interface ReconcileProgress {
  /** The number of payments compared so far. */
  readonly compared: number;
  /** The differences found since the previous report. */
  readonly differences: readonly PaymentDifference[];
  /** Present in the last report if a restore was waiting for reconciliation. `reconciled` is true if this call has completed it. */
  readonly restore?: { readonly from: string; readonly reconciled: boolean };
  /** Present in the last report if recovered groups were waiting for reconciliation. `reconciled` is true if this call has completed it. */
  readonly recovery?: { readonly groups: readonly number[]; readonly reconciled: boolean };
  /** In the last report, the time from which a restore or a recovery may have lost sales, in milliseconds since the epoch. */
  readonly lostSinceMs?: number;
}

/** A mismatch between a payment at the provider and its order. */
export interface PaymentDifference {
  /** The reference of the payment's order. That order may not exist. */
  readonly reference: string;
  /** The provider's id of the payment. */
  readonly payment: string;
  /** A human-readable description of the mismatch. */
  readonly what: string;
  /** True if reconciliation fixed the mismatch. */
  readonly mended: boolean;
  /** In a dry run, the fix that would be applied. Absent if an operator must fix the mismatch manually. */
  readonly remedy?: string;
  /** The buyer of the payment's order. */
  readonly buyer?: string;
  /** Present if the order is lost, unless it was archived after the snapshot, or by the lost replicas of a recovered group. */
  readonly mayBeArchived?: true;
  /** Present if a lost order was refunded, and its buyer has no contact details. */
  readonly unreachable?: true;
}

/** The result of `payments.differences`. Each list has at most `limit` items: 100 by default, and at most 1,000. */
export interface OpenDifferences {
  /** The payments that need an operator. */
  readonly differences: readonly OpenDifference[];
  /** The buyers whose lost order was refunded, and who have not been notified. */
  readonly unnotified: readonly UnnotifiedBuyer[];
  /** True if a list was cut off at the limit. */
  readonly more: boolean;
}

/** The differences of one payment that need an operator. */
export interface OpenDifference extends Pick<PaymentDifference, 'reference' | 'payment' | 'what'> {
  /** The buyer of the payment's order. */
  readonly buyer: string;
  /** When the first of them was found, in milliseconds since the epoch. */
  readonly sinceMs: number;
  /** True if the payer has disputed the payment. */
  readonly chargeback: boolean;
}

/** A buyer whose lost order was refunded, and who has not been notified. */
export interface UnnotifiedBuyer extends Pick<OpenDifference, 'reference' | 'payment' | 'buyer'> {
  /** The amount that was refunded, in the currency's smallest unit. */
  readonly amount: number;
  /** The ISO 4217 currency code. */
  readonly currency: string;
  /** When it was refunded, in milliseconds since the epoch. */
  readonly atMs: number;
  /** Why the notice was not delivered. Absent before the first attempt. */
  readonly failure?: string;
}
