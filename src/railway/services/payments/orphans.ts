/**
 * Finds and repairs orphans. An orphan is a paid secondary whose primary is missing, or has forwarded no money to it. A snapshot has one
 * if it saved the primary's group before the sale and the secondary's group after it. No link leads from the payment to an orphan, so
 * the search reads the orders of every run.
 */
import type { ListedOrder, Order, RailkvClient, RunKey } from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';
import { compareText } from '../../../env/sorted.js';
import { DAY_MS } from '../../../rules/dates.js';
import { isSecondarySoldSince, payerLink } from '../../../rules/orders/order-links.js';
import { linkTo, readBooking } from '../../sales/booking/money.js';
import { findOrder, isRetired } from '../../sales/booking/read.js';
import type { Difference } from './comparison.js';
import type { PaymentStore } from './payment-store.js';
import type { Payments } from './payments.js';

/** The number of lines or runs that are read concurrently. */
const CONCURRENCY = 16;

export const ORPHAN_ENDED = 'its tickets are ended';
const TRANSFER_REPEATED = 'the transfer is repeated';

export const describeOrphan = ({ reference }: Order): string =>
  `${reference} is sold, but no money was forwarded to it`;

export type AllOrders = Pick<RailkvClient, 'tickets' | 'staff' | 'cluster' | 'kv'>;

/** Returns the orphans among the orders that were sold since a time. */
export async function findOrphans(
  store: PaymentStore,
  { tickets, staff }: AllOrders,
  sinceMs: number,
): Promise<ListedOrder[]> {
  const read = { read: 'linearizable' } as const;
  const runs: RunKey[] = [];
  await inParallel(await tickets.lines(), CONCURRENCY, async ({ line }) => {
    // The margin allows for a late train.
    for await (const { run, arrivalMs } of tickets.runs(line, read))
      if (arrivalMs + DAY_MS >= sinceMs) runs.push(run);
  });
  const orphans: ListedOrder[] = [];
  await inParallel(runs, CONCURRENCY, async (run) => {
    try {
      for await (const order of staff.orders(run, read))
        if (isSecondarySoldSince(order, sinceMs) && (await primaryOfOrphan(store, order)) !== undefined)
          orphans.push(order);
    } catch (error) {
      if (!isRetired(error)) throw error;
    }
  });
  return orphans.sort(
    (a, b) =>
      a.createdMs - b.createdMs || compareText(a.reference, b.reference) || compareText(a.buyer, b.buyer),
  );
}

/** Returns undefined if the order is not an orphan. */
async function primaryOfOrphan(
  store: PaymentStore,
  order: ListedOrder,
): Promise<Order | 'missing' | undefined> {
  const primary = await findOrder(store, payerLink(order)?.reference ?? '', order.buyer);
  if (primary === 'missing') return primary;
  return primary === 'archived' || linkTo(primary, order)?.amount ? undefined : primary;
}

export interface OrphanRepairs {
  readonly differences: readonly Difference[];
  /** The orphans whose primary is an unpaid hold. Its payment must be compared first, which may forward the money again. */
  readonly undecided: readonly ListedOrder[];
}

/** Repeats the transfer that paid for each orphan. If that is impossible, it ends the orphan. */
export async function repairOrphans(
  payments: Payments,
  orphans: readonly ListedOrder[],
  isDry: boolean,
): Promise<OrphanRepairs> {
  const { store, links } = payments;
  const differences: Difference[] = [];
  const undecided: ListedOrder[] = [];
  for (const orphan of orphans) {
    const { buyer, money } = orphan;
    const primary = await primaryOfOrphan(store, orphan);
    if (primary === undefined) continue;
    if (primary !== 'missing' && primary.state === 'held' && primary.money?.state !== 'paid') {
      undecided.push(orphan);
      continue;
    }
    const mayTransfer =
      primary !== 'missing' &&
      (primary.state === 'sold' || primary.state === 'held') &&
      primary.money?.payment === money?.payment &&
      payerLink(orphan)?.kind !== 'leg';
    const isKept = mayTransfer && (isDry || (await links.repeatTransfer(orphan, buyer)));
    if (!isKept && !isDry) await endOrphan(payments, orphan, buyer);
    const remedy = isKept ? TRANSFER_REPEATED : ORPHAN_ENDED;
    const found = differenceOf(orphan);
    differences.push(
      isDry ? { ...found, remedy } : { ...found, what: `${found.what}: ${remedy}`, mended: true },
    );
  }
  return { differences, undecided };
}

export const differenceOf = (orphan: ListedOrder): Difference => ({
  reference: orphan.reference,
  buyer: orphan.buyer,
  payment: orphan.money?.payment ?? '',
  what: describeOrphan(orphan),
  mended: false,
});

/**
 * Ends the tickets of an orphan, and of the orders that have replaced them. They get no refund record, because the primary or the refund
 * of the lost payment accounts for the same money.
 */
export async function endOrphan(
  { store, links }: Payments,
  { reference }: Order,
  buyer: string,
): Promise<void> {
  const orphan = await store.tickets.order(reference, { buyer, read: 'linearizable' });
  const { members } = await readBooking(store, orphan, buyer);
  // The booking starts with the primary if that has forwarded the money meanwhile.
  if (members[0]?.order !== orphan) return;
  const refund = {
    owed: 0,
    evenIfChecked: true,
    reason: 'reconciliation found that no order has paid for these tickets',
  };
  for (const member of members) {
    // A replacement that is still held would otherwise be sold later.
    const order = await links.settleLinks(member.order, buyer);
    if (order.state === 'sold') await store.ledger.refund(order.reference, refund, { buyer });
  }
}
