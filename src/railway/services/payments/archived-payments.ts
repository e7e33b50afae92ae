/**
 * Finds the differences of a payment whose order is archived. The store no longer has the order's refund records, but a run is archived
 * only after all of them are settled. A refund that railkv has completed once is therefore no difference.
 */
import { parseOrderReference } from '../../../client/index.js';
import { DAY_MS } from '../../../rules/dates.js';
import { tagOf } from '../../../rules/orders/order-tag.js';
import { STOP_TIME_S_MAX } from '../../../rules/trains/run-limits.js';
import { isOrderGone, isRetired } from '../../sales/booking/read.js';
import type { Pass } from './comparison.js';
import { amountIn, CHARGEBACK, describeRest, discrepancies } from './differences.js';
import type { Payments } from './payments.js';
import type { ProviderPayment, ProviderRefund } from './provider.js';
import { returnedBy } from './refund-coverage.js';
import { failedRecords, isOfLoss, keyOfWhole, recordKeyOf } from './refund-keys.js';

/** How long after its date a run can still be travelling, with a margin for time zones. */
const RUN_MS_MAX = 1000 * STOP_TIME_S_MAX + DAY_MS;
/** Matches the differences that a refund of the whole payment does not end. */
const ABOUT_EXTRA_REFUND = /paid twice|the order has no such refund/;

const archivedUnreconciled = (event: string): string =>
  `the run was archived before the ${event} was reconciled: if railkv order --archive DIR does not find the order, refund the payment at the provider`;

/** A provider lists payments by time, and those of one order are close together. */
const RECENT_ORDERS_MAX = 100_000;

/** Finds the second charges among the payments of a pass. Only the store's order would otherwise show them. */
export class SecondCharges {
  readonly paidBefore = new WeakMap<ProviderPayment, string>();
  #recent = new Map<string, string>();
  #older = new Map<string, string>();

  note(payment: ProviderPayment): void {
    if ((payment.paid?.amount ?? 0) <= returnedBy(payment)) return;
    const order = `${payment.order.buyer} ${payment.order.reference}`;
    const earlier = this.#recent.get(order) ?? this.#older.get(order) ?? payment.id;
    if (earlier !== payment.id) this.paidBefore.set(payment, earlier);
    this.#recent.set(order, earlier);
    if (this.#recent.size === RECENT_ORDERS_MAX) [this.#older, this.#recent] = [this.#recent, new Map()];
  }
}

/** The differences include those that were open when the run was archived. */
export async function archivedDifferences(
  payments: Payments,
  payment: ProviderPayment,
  { open, lostPeriod, repairScope, paidBefore }: Pass,
): Promise<string[]> {
  if (payment.paid === undefined) return [];
  const event = lostPeriod?.isLostByRecovery(payment) ? 'recovery' : 'restore';
  const mayBeLost = lostPeriod?.isUnreconciled(payment);
  const unsettled = open.get(payment.id)?.what ?? (mayBeLost ? [archivedUnreconciled(event)] : []);
  const balance = payment.paid.amount - returnedBy(payment);
  const dateMs = Date.parse(parseOrderReference(payment.order.reference)?.date ?? '');
  const surplus = payment.paid.atMs > dateMs + RUN_MS_MAX ? balance : balance - payment.amount;
  const earlier = paidBefore?.get(payment);
  const { stored, found } = await compareStoredOrders(payments, payment, repairScope !== 'nothing');
  const isOfArchived = (refund: ProviderRefund): boolean =>
    !stored.has(recordKeyOf(payment, refund)?.order ?? '');
  return [
    ...new Set([
      ...unsettled.filter((what) => balance > 0 || ABOUT_EXTRA_REFUND.test(what)),
      ...(payment.isDisputed ? [CHARGEBACK] : []),
      ...(surplus > 0
        ? [
            `the order is archived, and ${amountIn(payment, surplus)} was received that bought nothing: refund it at the provider`,
          ]
        : []),
      ...(earlier === undefined
        ? []
        : [`the order is archived, and was paid by ${earlier} too: refund one of the two at the provider`]),
      ...found,
      ...refundDifferences(payment, isOfArchived, balance),
    ]),
  ];
}

/** Describes the refunds at the provider with which an operator has ended an open difference, by returning the whole payment. */
export function settlingRefunds(payment: ProviderPayment, { open }: Pass): string[] {
  const known = open.get(payment.id)?.what ?? [];
  if (known.every((what) => ABOUT_EXTRA_REFUND.test(what)) || returnedBy(payment) !== payment.paid?.amount)
    return [];
  return payment.refunds
    .filter((refund) => refund.state !== 'failed' && recordKeyOf(payment, refund) === undefined)
    .map((refund) => describeRest(payment, refund, refund.amount))
    .filter((what) => !known.includes(what));
}

/**
 * Compares the refunded orders of the booking that are still in the store, such as a return leg. Refund keys name them only by their
 * tags, so they are looked up in the buyer's list.
 */
async function compareStoredOrders(
  payments: Payments,
  listed: ProviderPayment,
  mayUpdate: boolean,
): Promise<{ stored: Set<string>; found: string[] }> {
  const { buyer } = listed.order;
  const tags = new Set(listed.refunds.flatMap((refund) => recordKeyOf(listed, refund)?.order ?? []));
  const stored = new Set<string>();
  const found: string[] = [];
  for (const reference of tags.size > 0 ? await payments.recentOrders(buyer) : []) {
    if (!tags.has(tagOf(reference))) continue;
    try {
      const read = await payments.booking(reference, buyer);
      const { booking: latest, payment } = await payments.reread(read, listed);
      const updated = mayUpdate ? await payments.update(latest, payment) : latest;
      // The first read rules out a difference that only a refund in progress has caused.
      const earlier = discrepancies(read, payment);
      found.push(...discrepancies(updated, payment).filter((what) => earlier.includes(what)));
      stored.add(tagOf(reference));
    } catch (error) {
      if (!isRetired(error) && !isOrderGone(error)) throw error;
    }
  }
  return { stored, found };
}

function refundDifferences(
  payment: ProviderPayment,
  isOfArchived: (refund: ProviderRefund) => boolean,
  balance: number,
): string[] {
  const last = payment.refunds.at(-1);
  const failed = [...failedRecords(payment).values(), ...(last?.state === 'failed' ? [last] : [])];
  const found = (balance > 0 ? failed.filter(isOfArchived) : []).map(
    ({ id, failure }) =>
      `the order is archived, and refund ${id} failed (${failure}): railkv order --archive DIR shows whether it was closed`,
  );
  const paidRecords = new Set<string>();
  for (const refund of payment.refunds.filter((each) => each.state !== 'failed' && isOfArchived(each))) {
    const record = recordKeyOf(payment, refund)?.first;
    if (record === undefined) {
      if (!isOfLoss(payment, refund) && refund.key !== keyOfWhole(payment.id))
        found.push(describeRest(payment, refund, refund.amount));
    } else if (paidRecords.has(record))
      found.push(
        `the order is archived, and refund ${refund.id} repeats an earlier one: the buyer may have been paid twice`,
      );
    else paidRecords.add(record);
  }
  return found;
}
