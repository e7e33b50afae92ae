/**
 * The interface to a payment provider. ../README.md explains how to implement it.
 *
 * If a call throws, its outcome is unknown. The service later reads the provider's state, and repeats the call if necessary.
 */

export interface PaymentProvider {
  /** A single word that identifies the provider. Its webhooks are posted to `/webhooks/NAME`, and its payment ids begin with `NAME:`. */
  readonly name: string;
  /** The response body with which the provider wants an accepted webhook to be acknowledged. */
  readonly webhookReply: string;
  /** The number of calls per second that this process may make. Absent if the provider has no rate limit. */
  readonly callsPerSecond?: number;

  /**
   * Returns why the provider cannot charge in this currency, or this amount if one is given. It makes no request.
   * @param fares The parts of the amount, each of which may be refunded separately.
   */
  priceProblem(currency: string, amount?: number, fares?: readonly number[]): string | undefined;

  /**
   * Creates a payment without charging anyone. Repeating the terms and the idempotency key returns the same payment for as long as
   * the provider remembers the key.
   */
  create(terms: PaymentTerms, key: string): Promise<ProviderPayment>;

  /** Fetches a payment, or returns undefined if neither the provider nor `recorded` knows it. */
  get(payment: string, recorded?: RecordedPayment): Promise<ProviderPayment | undefined>;

  /**
   * Closes a payment so that it can no longer be paid. Returns its actual state, which is `paid` or `pending` if the buyer paid
   * first, and `open` if the provider cannot withdraw the link before it expires.
   */
  close(payment: string, recorded?: RecordedPayment): Promise<ProviderPayment>;

  /**
   * Refunds an amount to the payer. Repeating the idempotency key returns the same refund for as long as the provider remembers
   * the key. A refund that the provider rejects is returned with the state `failed`.
   */
  refund(payment: string, amount: number, key: string): Promise<ProviderRefund>;

  /**
   * Lists the payments created or changed since `sinceMs`, in any order, as far as the provider can list them. A payment may appear
   * twice.
   * @param isWanted Lets the provider save the calls for payments that the caller would ignore.
   */
  list(sinceMs: number, isWanted?: (payment: string) => boolean): AsyncIterable<ProviderPayment>;

  /**
   * Verifies a webhook and returns the id of its payment, or undefined if it is genuine but concerns no payment of railkv. Nothing
   * else in a webhook is trusted.
   * @throws RailkvError UNAUTHENTICATED if the signature or timestamp is invalid, or INVALID_REQUEST if the body is malformed.
   */
  verify(webhook: ProviderWebhook): string | undefined;

  /**
   * Fetches the payment of a verified webhook, for a provider whose webhooks need more than `get`.
   * @param named The result of `verify`, which may be any id that this method can resolve.
   * @returns undefined if the payment turns out not to be one of railkv.
   */
  getNotified?(named: string, webhook: ProviderWebhook): Promise<ProviderPayment | undefined>;

  /** Returns why the provider has recently refused a call because of the account's credentials, permissions or settings. */
  refusal?(): string | undefined;

  /**
   * Makes cheap calls to check the connection, the credentials and the permissions.
   * @throws RailkvError SERVER_BUSY if the provider is unavailable. Any other error means that it rejects the call.
   */
  probe(): Promise<void>;
}

/**
 * Returns the name of the provider that has a payment. The order records its provider in this way, as the prefix of its payment id.
 * The ids of the sandbox bank have no prefix.
 */
export const providerOf = (payment: string): string => /^([a-z]+):/.exec(payment)?.[1] ?? 'sandbox';

/** The caller's choices for the payment page. They may differ between two calls for one payment. */
export interface PageChoices {
  /** The page to which the buyer returns, if the caller has replaced the configured one. */
  readonly returnUrl?: string | undefined;
  /** True if the buyer will open the page on a phone. */
  readonly onPhone?: boolean | undefined;
  readonly language?: string | undefined;
}

/** The facts about an order that a provider needs to charge for it. */
export interface PaymentTerms extends PageChoices {
  readonly order: PaidOrder;
  /** In the currency's smallest unit according to ISO 4217, as are all amounts of this interface. */
  readonly amount: number;
  readonly currency: string;
  /** A description of the purchase for the payment page. */
  readonly title: string;
  /** The payment deadline, in milliseconds since the epoch. It is the same each time that a payment is created for the order. */
  readonly payByMs: number;
}

/**
 * The facts that the order stores about a payment. The Alipay adapter needs them, because Alipay learns of a payment only when
 * the buyer opens the link, and can look up a refund only by its idempotency key.
 */
export interface RecordedPayment extends Omit<PaymentTerms, 'payByMs'> {
  /** The ids of the replaced clusters, which may have created the payment instead of `order.cluster`. */
  readonly formerly: readonly string[];
  /** The idempotency key of the first attempt of each refund. */
  readonly refundKeys: readonly string[];
}

/**
 * Returns the page to which the provider sends the buyer back.
 * @param template The configured default, such as `https://shop.example/orders/{reference}`.
 */
export const returnUrlOf = (
  template: string,
  { order, returnUrl }: Pick<PaymentTerms, 'order' | 'returnUrl'>,
): string => returnUrl ?? template.replaceAll('{reference}', encodeURIComponent(order.reference));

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

/** The order of a payment that railkv created, but whose order the provider does not return. It may belong to any cluster. */
export const UNKNOWN_ORDER: PaidOrder = { cluster: '', reference: '', buyer: '' };

export const hasUnknownOrder = ({ order }: ProviderPayment): boolean => order.reference === '';

export interface ProviderPayment {
  readonly id: string;
  readonly order: PaidOrder;
  /** The amount requested, in the currency's smallest unit. */
  readonly amount: number;
  readonly currency: string;
  /** `pending` means that the buyer has paid but the bank has not decided yet. `closed` means that it can no longer be paid. */
  readonly state: 'open' | 'pending' | 'paid' | 'closed';
  /** When the payment was created, if the provider reports that. It shows whether a former cluster is still selling. */
  readonly createdMs?: number;
  /** The money that was actually received, which may differ from the amount requested. */
  readonly paid?: { readonly amount: number; readonly currency: string; readonly atMs: number };
  /** The payment page for the buyer. It may be empty unless the payment is open. */
  readonly url: string;
  /** Oldest first. */
  readonly refunds: readonly ProviderRefund[];
  /** The total that has been refunded, from a provider that cannot list the refunds themselves. */
  readonly refunded?: number;
  /** True if the payer has disputed the payment with their bank (a chargeback). */
  readonly isDisputed?: boolean;
  /** True if a dispute must not end the tickets, because the bank is not known to have taken the whole amount back. */
  readonly keepsTickets?: boolean;
  /** True if the railway has won the dispute, and so has the money again. */
  readonly isDisputeWon?: boolean;
}

export interface ProviderRefund {
  readonly id: string;
  readonly key: string;
  readonly amount: number;
  /** `pending` means that the money has not left yet. A refund in the state `made` can still fail days later. */
  readonly state: 'pending' | 'made' | 'failed';
  readonly failure?: string;
  /** Present if the refund failed because the provider refunds this payment only as a whole. */
  readonly needsWhole?: true;
  /** The action of a person that a pending refund needs. */
  readonly awaits?: string;
}
