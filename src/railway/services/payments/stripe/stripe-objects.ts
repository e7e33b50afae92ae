/** Converts between Stripe's Checkout Sessions, refunds and metadata and the types of the provider interface. */
import type Stripe from 'stripe';
import type { PaidOrder, ProviderPayment, ProviderRefund } from '../provider.js';
import { fromStripe } from './stripe-amounts.js';

type Metadata = Readonly<Record<string, string>> | null | undefined;

export const PREFIX = 'stripe:';
export const INTENT_PREFIX = 'stripe-intent:';

/** Stripe limits a metadata value to 500 characters, and a reference can be longer. This pattern cuts between code points. */
const VALUE = /.{1,250}/gsu;
const referenceKey = (part: number): string =>
  part === 0 ? 'railkv_reference' : `railkv_reference_${part + 1}`;

export function metadataOf({ cluster, reference, buyer }: PaidOrder): Record<string, string> {
  const parts = (reference.match(VALUE) ?? []).map((part, at) => [referenceKey(at), part]);
  return { railkv_cluster: cluster, railkv_buyer: buyer, ...Object.fromEntries(parts) };
}

/** Returns undefined for the metadata of a session that another program has created on the same Stripe account. */
export function orderIn(metadata: Metadata): PaidOrder | undefined {
  const { railkv_cluster: cluster, railkv_buyer: buyer } = metadata ?? {};
  if (!metadata || cluster === undefined || buyer === undefined) return undefined;
  let reference = '';
  for (let part = 0; referenceKey(part) in metadata; part += 1) reference += metadata[referenceKey(part)];
  return { cluster, reference, buyer };
}

/**
 * Returns the id of the payment that an event's session or refund belongs to, if its metadata shows that railkv created it. A dispute,
 * or a refund that was made in Stripe's dashboard, names only its PaymentIntent, whose id is returned after `INTENT_PREFIX`.
 */
export function paymentNamedBy(event: Stripe.Event): string | undefined {
  const { object, id, metadata, payment_intent } = (event.data?.object ?? {}) as {
    object?: string;
    id?: string;
    metadata?: Metadata;
    payment_intent?: string | null;
  };
  if (object === 'checkout.session') return orderIn(metadata) && `${PREFIX}${id}`;
  if (object !== 'refund' && object !== 'dispute') return undefined;
  return metadata?.['railkv_payment'] ?? (payment_intent ? `${INTENT_PREFIX}${payment_intent}` : undefined);
}

/**
 * @param session With `payment_intent.latest_charge` expanded, unless it is open.
 * @param refunds Oldest first.
 * @param disputes Undefined if the charge is disputed but its disputes could not be read.
 */
export function paymentOf(
  session: Stripe.Checkout.Session,
  order: PaidOrder,
  refunds: readonly Stripe.Refund[],
  disputes: readonly Stripe.Dispute[] | undefined,
): ProviderPayment {
  const currency = (session.currency ?? '').toUpperCase();
  const amount = fromStripe(session.amount_total ?? 0, currency);
  const intent = session.payment_intent as Stripe.PaymentIntent | null;
  const charge = chargeOf(session);
  const state = stateOf(session, intent);
  const refunded = refunds.reduce(
    (sum, { status, amount }) => sum + (status === 'succeeded' ? amount : 0),
    0,
  );
  return {
    id: `${PREFIX}${session.id}`,
    order,
    amount,
    currency,
    state,
    createdMs: 1_000 * session.created,
    ...(state === 'paid' && {
      paid: { amount, currency, atMs: 1_000 * (charge?.created ?? session.created) },
    }),
    url: session.url ?? '',
    refunds: refunds.map(refundOf),
    ...disputeOf(disputes, (session.amount_total ?? 0) - refunded),
  };
}

export const chargeOf = ({ payment_intent }: Stripe.Checkout.Session): Stripe.Charge | null | undefined =>
  (payment_intent as Stripe.PaymentIntent | null)?.latest_charge as Stripe.Charge | null | undefined;

/** The statuses in which withdrawn money stays withdrawn. A status that Stripe adds later keeps the tickets. */
const NOT_WON: readonly string[] = [
  'needs_response',
  'under_review',
  'appeal_needs_response',
  'appeal_under_review',
  'lost',
  'prevented',
];
/** A dispute of the whole payment can have a slightly lower amount, because the payer's bank converts it at another exchange rate. */
const WHOLE_SHARE = 0.95;

/** Only the balance transactions show that money has moved. They are in the account's currency, so their amounts say nothing else. */
const isWithdrawn = ({ balance_transactions }: Stripe.Dispute): boolean =>
  balance_transactions.reduce((sum, { amount }) => sum + amount, 0) < 0;

/**
 * An inquiry, whose status begins with `warning_`, is no chargeback, and neither is a dispute that Stripe has blocked.
 * @param balance The part of the payment that has not been refunded, in Stripe's unit.
 */
function disputeOf(
  disputes: readonly Stripe.Dispute[] | undefined,
  balance: number,
): Pick<ProviderPayment, 'isDisputed' | 'keepsTickets' | 'isDisputeWon'> {
  if (disputes === undefined) return { isDisputed: true, keepsTickets: true };
  const chargebacks = disputes.filter(
    (each) => !each.status.startsWith('warning_') && (each.status !== 'prevented' || isWithdrawn(each)),
  );
  if (chargebacks.length === 0) return {};
  const withdrawn = chargebacks
    .filter((each) => NOT_WON.includes(each.status) && isWithdrawn(each))
    .reduce((sum, { amount }) => sum + amount, 0);
  return {
    isDisputed: true,
    ...((withdrawn === 0 || withdrawn < WHOLE_SHARE * balance) && { keepsTickets: true }),
    ...(chargebacks.every(({ status }) => status === 'won') && { isDisputeWon: true }),
  };
}

/** A session with a delayed payment method is complete but unpaid both while the bank decides and after the payment has failed. */
function stateOf(
  session: Stripe.Checkout.Session,
  intent: Stripe.PaymentIntent | null,
): ProviderPayment['state'] {
  if (session.payment_status === 'paid') return 'paid';
  if (session.status === 'open') return 'open';
  const hasFailed = intent?.status === 'requires_payment_method' || intent?.status === 'canceled';
  return session.status === 'expired' || hasFailed ? 'closed' : 'pending';
}

export function refundOf({
  id,
  amount,
  currency,
  status,
  metadata,
  failure_reason,
}: Stripe.Refund): ProviderRefund {
  const refund = {
    id,
    key: metadata?.['railkv_key'] ?? '',
    amount: fromStripe(amount, currency.toUpperCase()),
  };
  if (status === 'failed' || status === 'canceled')
    return {
      ...refund,
      state: 'failed',
      failure: `Stripe reports the refund as ${status} (${failure_reason ?? 'no reason given'})`,
    };
  if (status === 'requires_action')
    return {
      ...refund,
      state: 'pending',
      awaits: "the buyer's action, such as entering bank details: see Stripe's dashboard",
    };
  return { ...refund, state: status === 'succeeded' ? 'made' : 'pending' };
}
