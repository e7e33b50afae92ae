/**
 * The idempotency keys of refunds. The provider stores them, so they also show whose refund it is after the store has lost its record.
 *
 *     PAYMENT#2            refund record 2 of the order that was paid at the provider
 *     PAYMENT@AAA.BBB#2    refund record 2 of the order with the tag BBB, which got its money from the order with the tag AAA
 *     PAYMENT#2/3          the third attempt
 *     PAYMENT#lost/0       the refund of a payment that has no order
 *     PAYMENT#whole        all refund records together, if the provider refuses partial refunds
 *
 * Linked orders share a payment, and each numbers its records from 1. Without the tags, the provider would take the refund of a second
 * leg for a repeat of the first, and move no money.
 */
import type { Order } from '../../../client/index.js';
import { payerLink } from '../../../rules/orders/order-links.js';
import { tagOf } from '../../../rules/orders/order-tag.js';
import type { ProviderPayment, ProviderRefund } from './provider.js';

const RECORD_KEY = /^(?:@([0-9a-f]+)\.([0-9a-f]+))?#\d+/;

/** The key of the first attempt to pay out a refund record of a secondary. */
export const keyOfLinked = (payment: string, primary: string, secondary: string, debt: number): string =>
  `${payment}@${tagOf(primary)}.${tagOf(secondary)}#${debt}`;

/** The key of the first attempt to pay out a refund record. */
export function keyOfRecord(payment: string, order: Order, debt: number): string {
  const payer = payerLink(order);
  if (payer === undefined) return `${payment}#${debt}`;
  return keyOfLinked(payment, payer.reference, order.reference, debt);
}

/** @param tries The number of earlier attempts. */
export const keyOfTry = (first: string, tries: number): string =>
  tries === 0 ? first : `${first}/${tries + 1}`;

/** @param refunds The number of the payment's earlier refunds. */
export const keyOfLoss = (payment: string, refunds: number): string => `${payment}#lost/${refunds}`;

export const keyOfWhole = (payment: string): string => `${payment}#whole`;

export interface RecordKey {
  /** The key of the record's first attempt. */
  readonly first: string;
  /** The tags of the record's order and of its primary. Both are undefined for the order that was paid at the provider. */
  readonly order: string | undefined;
  readonly primary: string | undefined;
}

/** Returns undefined unless railkv issued the refund for a refund record, which the store may have lost since. */
export function recordKeyOf({ id }: ProviderPayment, { key }: ProviderRefund): RecordKey | undefined {
  const found = key.startsWith(id) ? RECORD_KEY.exec(key.slice(id.length)) : null;
  return found === null ? undefined : { first: id + found[0], primary: found[1], order: found[2] };
}

export const isOfRecord = (payment: ProviderPayment, refund: ProviderRefund): boolean =>
  recordKeyOf(payment, refund) !== undefined;

export const isOfLoss = ({ id }: ProviderPayment, { key }: ProviderRefund): boolean =>
  key.startsWith(`${id}#lost/`);

/** Returns the provider's refunds for one refund record, one for each attempt, oldest first. */
export const triesOf = ({ refunds }: ProviderPayment, first: string): readonly ProviderRefund[] =>
  refunds.filter(({ key }) => key === first || key.startsWith(`${first}/`));

/** Returns the last attempts that have failed, as the provider shows them, by the first key of their records. */
export function failedRecords(payment: ProviderPayment): ReadonlyMap<string, ProviderRefund> {
  const last = new Map<string, ProviderRefund>();
  for (const refund of payment.refunds) {
    const key = recordKeyOf(payment, refund);
    if (key !== undefined) last.set(key.first, refund);
  }
  return new Map([...last].filter(([, { state }]) => state === 'failed'));
}
