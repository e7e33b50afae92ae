/**
 * Compares the two ends of a booking's links. They can disagree only after the store has lost data, because a snapshot saves its groups
 * one after another, and a recovery concerns single groups.
 */
import type { Order, OrderLink } from '../../../client/index.js';
import { tagOf } from '../../../rules/orders/order-tag.js';
import { findSecondary, type LinkedOrders, linkTo } from '../../sales/booking/money.js';
import type { Pass } from './comparison.js';
import { amountIn } from './differences.js';
import { awaitsPrimary } from './link-settlement.js';
import { describeOrphan, endOrphan, ORPHAN_ENDED } from './orphans.js';
import type { Payments } from './payments.js';
import type { ProviderPayment } from './provider.js';
import { recordKeyOf } from './refund-keys.js';

export interface BrokenLink {
  readonly what: string;
  /** Absent if an operator must investigate. */
  readonly repair?: { readonly remedy: string; run(): Promise<unknown> };
}

/**
 * A pending link is never broken, because the outbox settles it.
 * @param isLost Whether the store cannot have deleted an order with this payment and these refunds normally.
 */
export async function brokenLinks(
  payments: Payments,
  { buyer, members, absent }: LinkedOrders,
  payment: ProviderPayment,
  isLost: (payment: ProviderPayment) => boolean,
): Promise<BrokenLink[]> {
  const { store, links } = payments;
  const forwarded = ({ amount, reference }: OrderLink): string =>
    `${amountIn(payment, amount)} was forwarded to ${reference}`;
  const broken: BrokenLink[] = [];
  for (const { primary, link, absence } of absent) {
    if (link.pending || absence === 'archived') continue;
    const refunds = payment.refunds.filter(
      (each) => recordKeyOf(payment, each)?.order === tagOf(link.reference),
    );
    const what = `${forwarded(link)}, but there is no such order`;
    // A refund that failed may have been paid another way.
    const hasFailure = refunds.some(({ state }) => state === 'failed');
    if (
      !hasFailure &&
      isLost({ ...payment, order: { ...payment.order, reference: link.reference }, refunds, refunded: 0 })
    )
      broken.push({
        what,
        repair: { remedy: 'the amount is refunded', run: () => links.takeBack(primary, link, buyer) },
      });
    else if (refunds.at(-1)?.state !== 'made') broken.push({ what });
  }
  for (const { order: primary } of members) {
    for (const { order } of members) {
      const link = linkTo(primary, order);
      if (link === undefined || link.pending || !awaitsPrimary(order)) continue;
      const repair = { remedy: 'the order is updated', run: () => links.settleLinks(order, buyer) };
      broken.push({ what: `${forwarded(link)}, which has not recorded it`, repair });
    }
    for (const link of unpaidLinks(primary)) {
      const secondary = await findSecondary(store, primary, link, buyer);
      if (typeof secondary === 'object' && secondary.state === 'sold')
        broken.push({
          what: describeOrphan(secondary),
          repair: { remedy: ORPHAN_ENDED, run: () => endOrphan(payments, secondary, buyer) },
        });
    }
  }
  return broken;
}

const ARCHIVED_SALE = 'the archive shows a sale that the store has lost';

/**
 * Describes the archived secondaries of a payment that its orders do not account for. A pass that has not searched the archive repeats
 * the findings of an earlier one.
 */
export function lostArchivedSales(
  { members, absent }: LinkedOrders,
  payment: ProviderPayment,
  pass: Pass,
): readonly string[] {
  const shares = pass.archivedShares?.get(payment.id);
  if (shares === undefined)
    return pass.open.get(payment.id)?.what.filter((what) => what.startsWith(ARCHIVED_SALE)) ?? [];
  const known = [
    ...members.filter(({ order }) => order.money?.state === 'paid').map(({ order }) => order.reference),
    ...absent.filter(({ absence }) => absence === 'archived').map(({ link }) => link.reference),
  ];
  return shares
    .filter(({ reference }) => !known.includes(reference))
    .map(
      ({ reference, amount }) =>
        `${ARCHIVED_SALE}: ${amountIn(payment, amount)} paid for ${reference}, so check that the buyer does not get that amount again`,
    );
}

const unpaidLinks = ({ state, links = [] }: Order): OrderLink[] =>
  state === 'held'
    ? []
    : links.filter(({ role, kind, amount }) => role === 'primary' && kind !== 'change' && amount === 0);
