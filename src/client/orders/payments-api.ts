/** Types of the payments API, with which operators retry refunds and reconcile payments. Buyers pay through `orders`. */
import type { BuyerOption, CallOptions } from '../call-options.js';
import type { Order } from '../types/ticket-types.js';

/** Operator calls of the payment service. */
export interface PaymentsApi {
  /**
   * Retries the failed refunds of an order. The `money.debts` of the returned order show whether they succeeded.
   * @throws RailkvError ORDER_NOT_FOUND, or INVALID_REQUEST if the order has no failed refund.
   */
  retryRefunds(reference: string, options?: CallOptions & BuyerOption): Promise<Order>;

  /**
   * Compares the provider's payments with the orders and fixes the differences. It is safe to stop and restart at any time. The
   * default timeout is one hour.
   */
  reconcile(options?: ReconcileOptions): AsyncIterable<ReconcileProgress>;

  /** Alias of `retryRefunds`. */
  payBackAgain(reference: string, options?: CallOptions & BuyerOption): Promise<Order>;
}

/** Options of `payments.reconcile`. */
export interface ReconcileOptions extends CallOptions {
  /** Compares only payments that were created or changed at or after this time, in milliseconds since the epoch. Defaults to all. */
  readonly sinceMs?: number;
  /** Reports the differences without fixing them. */
  readonly dryRun?: boolean;
  /** Alias of `dryRun`. Nothing is fixed if either is true. */
  readonly onlyLook?: boolean;
}

/** One progress report of `payments.reconcile`. */
export interface ReconcileProgress {
  /** The number of payments compared so far. */
  readonly compared: number;
  /** The differences found since the previous report. */
  readonly differences: readonly PaymentDifference[];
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
}

/** Alias of `ReconcileProgress`. */
export type Reconciled = ReconcileProgress;
