/** Enforces the per-buyer order limits: unpaid orders, orders cancelled or expired today, and requests on the waitlist. */
import { RailkvError } from '../../../../proto/errors.js';
import { dateIn } from '../../../../text/time-zones.js';
import { WAITING_REQUESTS_MAX } from '../../../sales/rules/booking-limits.js';
import type { Rules } from '../../../sales/rules/rules.js';
import type { Page } from './buyer-orders.js';
import { limitUsageOf, type ReadOrder } from './limit-usage.js';
import type { ListedOrder } from './list-page.js';

/** A hold lasts at most 24 hours, and then counts until the end of that day. */
const COUNTED_MS_MAX = 50 * 3_600_000;

/**
 * Checks the limits, reading each order on the page whose outcome is not cached yet. An order that cannot be read now is not
 * counted, because one unavailable line must not stop its buyers from ordering on all other lines.
 * @param waits Whether the new order is a waitlist request.
 * @returns The page, updated with the outcomes that were read, and without the archived orders that no longer count.
 * @throws RailkvError ORDER_LIMIT
 */
export async function checkLimits(
  page: Page,
  rules: Rules & { readonly timezone: string },
  nowMs: number,
  read: ReadOrder,
  waits = false,
): Promise<Page> {
  const isOpen = ({ end, placedMs, waitUntilMs = 0 }: ListedOrder): boolean =>
    end === undefined && nowMs <= Math.max(placedMs, waitUntilMs) + COUNTED_MS_MAX;
  /** The references of the buyer's requests on the waitlist, and of the unpaid orders. */
  const waiters: string[] = [];
  const unpaid: string[] = [];
  const isToday = (ms: number): boolean => dateIn(rules.timezone, ms) === dateIn(rules.timezone, nowMs);
  let droppedOvernight = 0;
  /** Counts an order that is still held, and returns any other with its outcome. */
  const count = async <T extends ListedOrder>(listed: T): Promise<T> => {
    if (!isOpen(listed)) return listed;
    const usage = await limitUsageOf(listed.reference, page, read).catch(ignoreUnreadable);
    if (usage === undefined) return listed;
    // The list counts an outcome on the day of the order, so it does not cache one that counts on a later day.
    if (usage.kind === 'dropped' && isToday(usage.atMs) && !isToday(listed.placedMs)) {
      droppedOvernight += 1;
      return listed;
    }
    if (usage.kind !== 'held') return { ...listed, end: usage.kind };
    if (usage.isWaiting) waiters.push(listed.reference);
    if (usage.isUnpaid) unpaid.push(usage.reference);
    return listed;
  };
  const [archived, orders] = await Promise.all([
    Promise.all(page.open.map(count)),
    Promise.all(page.orders.map(count)),
  ]);
  const [first] = unpaid;
  if (first !== undefined && unpaid.length >= rules.unpaidOrders)
    throw new RailkvError(
      'ORDER_LIMIT',
      `${unpaid.length === 1 ? 'an order is' : `${unpaid.length} orders are`} not paid yet, which is the limit for one buyer: pay or cancel ${first}`,
      { metadata: { limit: 'unpaid', reference: first } },
    );
  const [waiter] = waiters;
  if (waits && waiter !== undefined && waiters.length >= WAITING_REQUESTS_MAX)
    throw new RailkvError(
      'ORDER_LIMIT',
      `${waiters.length} requests are on the waitlist, which is the limit for one buyer: cancel one, such as ${waiter}`,
      { metadata: { limit: 'waiting', reference: waiter } },
    );
  const droppedMs = [...page.droppedMs, ...droppedTimes(archived)].filter(isToday);
  const dropped = droppedOvernight + droppedMs.length + droppedTimes(orders).filter(isToday).length;
  if (dropped >= rules.droppedADay)
    throw new RailkvError(
      'ORDER_LIMIT',
      `${dropped} orders were cancelled or not paid in time today, which is the daily limit: order again tomorrow`,
      { metadata: { limit: 'dropped' } },
    );
  return { ...page, orders, open: archived.filter(isOpen), droppedMs };
}

function ignoreUnreadable(error: unknown): undefined {
  if (error instanceof RailkvError) return undefined;
  throw error;
}

const droppedTimes = (orders: readonly ListedOrder[]): number[] =>
  orders.filter(({ end }) => end === 'dropped').map(({ placedMs }) => placedMs);
