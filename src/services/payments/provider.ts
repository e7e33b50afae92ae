/**
 * The interface to a payment provider. docs/payments.md explains how to implement it.
 *
 * If a call throws, its outcome is unknown. The service later reads the provider's state, and repeats the call if necessary.
 */

export interface PaymentProvider {
  /** A single word that identifies the provider. Its webhooks are posted to `/webhooks/NAME`. */
  readonly name: string;

  /**
   * Creates a payment without charging anyone. Repeating the idempotency key returns the same payment for as long as the provider
   * remembers the key, even if another cluster asks.
   * @param amount In the currency's smallest unit.
   */
  create(order: PaidOrder, amount: number, currency: string, key: string): Promise<ProviderPayment>;

  /** Fetches a payment, or returns undefined if the provider does not have it. */
  get(payment: string): Promise<ProviderPayment | undefined>;

  /**
   * Closes a payment so that it can no longer be paid. Returns its actual state, which is `paid` or `pending` if the buyer paid
   * first.
   */
  close(payment: string): Promise<ProviderPayment>;

  /**
   * Refunds an amount to the payer. Repeating the idempotency key returns the same refund for as long as the provider remembers
   * the key. A refund that the provider rejects is returned with the state `failed`.
   */
  refund(payment: string, amount: number, key: string): Promise<ProviderRefund>;

  /**
   * Lists the payments created or changed since `sinceMs`, in any order. A payment that changes during the listing may appear
   * twice.
   */
  list(sinceMs: number): AsyncIterable<ProviderPayment>;

  /**
   * Verifies a webhook and returns the id of its payment. Nothing else in a webhook is trusted.
   * @throws RailkvError UNAUTHENTICATED if the signature or timestamp is invalid, or INVALID_REQUEST if the body is malformed.
   */
  verify(webhook: ProviderWebhook): string;
}

export interface ProviderWebhook {
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** The raw bytes, because the signature covers them. */
  readonly body: Uint8Array;
}

/**
 * Identifies an order. The provider stores it with the payment, so that money can be matched to its order even if the store loses
 * data.
 */
export interface PaidOrder {
  readonly cluster: string;
  readonly reference: string;
  readonly buyer: string;
}

export interface ProviderPayment {
  readonly id: string;
  readonly order: PaidOrder;
  /** The amount requested, in the currency's smallest unit. */
  readonly amount: number;
  readonly currency: string;
  /** `pending` means that the buyer has paid but the bank has not decided yet. `closed` means that it can no longer be paid. */
  readonly state: 'open' | 'pending' | 'paid' | 'closed';
  /** The money that was actually received, which may differ from the amount requested. */
  readonly paid?: { readonly amount: number; readonly currency: string; readonly atMs: number };
  /** The payment page for the buyer. */
  readonly url: string;
  /** Oldest first. */
  readonly refunds: readonly ProviderRefund[];
}

export interface ProviderRefund {
  readonly id: string;
  readonly key: string;
  readonly amount: number;
  /** A refund in the state `made` can still fail days later. */
  readonly state: 'made' | 'failed';
  readonly failure?: string;
}
