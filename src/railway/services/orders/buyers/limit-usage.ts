/** Decides how one order of a buyer's list counts against the buyer's limits. */
import type { Order } from '../../../../client/index.js';
import { ordersOf, type Page } from './buyer-orders.js';

/** How many successive unlisted corrections of one order are read. The last one counts as cancelled if there are more. */
const UNLISTED_CORRECTIONS_MAX = 8;

/** Reads an order, or returns undefined if it does not exist any more. */
export type ReadOrder = (reference: string) => Promise<Order | undefined>;

export type LimitUsage =
  /** `reference` names the order that the buyer can pay or cancel, which may be a correction of the listed one. */
  | {
      readonly kind: 'held';
      readonly reference: string;
      readonly isUnpaid: boolean;
      readonly isWaiting: boolean;
    }
  /** The buyer has cancelled the order or has let it expire, which counts against the daily limit. */
  | { readonly kind: 'dropped'; readonly atMs: number }
  /** The order counts against no limit, because it was sold, was replaced, or ended through no fault of the buyer. */
  | { readonly kind: 'exempt' };

/** @throws RailkvError if an order cannot be read now. */
export async function limitUsageOf(listed: string, page: Page, read: ReadOrder): Promise<LimitUsage> {
  const order = await latestCorrectionOf(listed, page, read);
  if (order === undefined) return { kind: 'exempt' };
  const { state, reference, waiting } = order;
  if (state === 'held')
    return { kind: 'held', reference, isUnpaid: !isPrepaid(order), isWaiting: waiting !== undefined };
  if (state !== 'expired' && state !== 'cancelled') return { kind: 'exempt' };
  if (isPrepaid(order) || (await wasEndedByRailway(order, read))) return { kind: 'exempt' };
  return {
    kind: 'dropped',
    atMs: order.changes?.findLast(({ kind }) => kind === state)?.atMs ?? order.createdMs,
  };
}

/**
 * Follows an order to the correction that has replaced it. A correction is added to the list only afterwards, and without a check of the
 * limits. Until then it counts in the place of the old order, because a buyer could otherwise hold seats that no limit sees.
 * @returns undefined if the correction is listed, because it then counts by itself.
 */
async function latestCorrectionOf(
  reference: string,
  page: Page,
  read: ReadOrder,
): Promise<Order | undefined> {
  let order = await read(reference);
  for (let count = 0; order?.correctedBy !== undefined && count < UNLISTED_CORRECTIONS_MAX; count += 1) {
    const { correctedBy } = order;
    if (ordersOf(page).some((listed) => listed.reference === correctedBy)) return undefined;
    order = await read(correctedBy);
  }
  return order;
}

/** A request on the waitlist is paid before it gets seats. It is held, and it may expire, although its buyer has paid. */
const isPrepaid = ({ money, waitUntilMs }: Order): boolean =>
  money?.state === 'paid' && waitUntilMs !== undefined;

/** Whether the railway has amended or cancelled the order's run, or the run of another leg of its booking. */
async function wasEndedByRailway(
  { withdrawn, changes = [], links = [] }: Order,
  read: ReadOrder,
): Promise<boolean> {
  if (withdrawn !== undefined || changes.some(({ kind }) => kind === 'withdrawn')) return true;
  // A link of the kind `choice` leads to an alternative on the waitlist, and not to a leg.
  const legs = links.filter(({ kind }) => kind !== 'choice');
  const orders = await Promise.all(legs.map(({ reference }) => read(reference)));
  return orders.some((leg) => leg?.withdrawn !== undefined);
}
