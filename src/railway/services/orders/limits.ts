/** Enforces the per-buyer order limits: unpaid orders, orders cancelled or expired today, and requests on the waitlist. */
import type { Order, OrderLink } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { dateIn } from '../../../text/time-zones.js';
import { WAITING_REQUESTS_MAX } from '../../sales/rules/booking-limits.js';
import type { Rules } from '../../sales/rules/rules.js';
import { ordersOf, type Page } from './buyer-orders.js';
import type { ListedOrder } from './list-page.js';

/** An older order cannot still be awaiting payment, because a hold lasts at most 24 hours. */
const UNPAID_MS_MAX = 25 * 3_600_000;
/** How many successive unlisted corrections of one order are read. The last one counts as cancelled if there are more. */
const UNLISTED_CORRECTIONS_MAX = 8;

/**
 * Checks the limits, reading each order on the page whose outcome is not cached yet. An order that cannot be read now is not
 * counted, because one unavailable line must not stop its buyers from ordering on all other lines.
 * @param read Reads an order, or returns undefined if it no longer exists.
 * @param waits Whether the new order is a waitlist request.
 * @returns The page, updated with the outcomes that were read, and without the archived orders that no longer count.
 * @throws RailkvError ORDER_LIMIT
 */
export async function checkLimits(
  page: Page,
  rules: Rules,
  nowMs: number,
  read: (reference: string) => Promise<Order | undefined>,
  waits = false,
): Promise<Page> {
  const isOpen = ({ end, placedMs, waitUntilMs = 0 }: ListedOrder): boolean =>
    end === undefined && nowMs <= Math.max(placedMs + UNPAID_MS_MAX, waitUntilMs);
  const waiters: ListedOrder[] = [];
  const unpaid: ListedOrder[] = [];
  const hasLostTrain = async (links: readonly OrderLink[]): Promise<boolean> => {
    const legs = await Promise.all(
      links.filter(({ kind }) => kind !== 'choice').map(({ reference }) => read(reference)),
    );
    return legs.some((leg) => leg?.withdrawn !== undefined);
  };
  // A correction is listed without a check of the limits, so until then it counts in the place of the order that it has corrected.
  const readLatest = async (reference: string): Promise<Order | undefined> => {
    let order = await read(reference);
    for (let count = 0; order?.correctedBy !== undefined && count < UNLISTED_CORRECTIONS_MAX; count += 1) {
      const next = order.correctedBy;
      order = ordersOf(page).some((each) => each.reference === next) ? undefined : await read(next);
    }
    return order;
  };
  const seen = async <T extends ListedOrder>(listed: T): Promise<T> => {
    if (!isOpen(listed)) return listed;
    try {
      const {
        reference = listed.reference,
        state,
        withdrawn,
        money,
        waiting,
        waitUntilMs,
        links = [],
        changes = [],
      } = (await readLatest(listed.reference)) ?? {};
      const isPrepaid = money?.state === 'paid' && waitUntilMs !== undefined;
      // A hold that ended because the railway amended or cancelled one of its runs (`withdrawn`) does not count against its buyer.
      const isDropped =
        (state === 'expired' || state === 'cancelled') &&
        withdrawn === undefined &&
        !changes.some(({ kind }) => kind === 'withdrawn') &&
        !isPrepaid &&
        !(await hasLostTrain(links));
      if (state !== 'held') return { ...listed, end: isDropped ? 'dropped' : 'exempt' };
      if (waiting !== undefined) waiters.push(listed);
      if (!isPrepaid) unpaid.push({ ...listed, reference });
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
    }
    return listed;
  };
  const [archived, orders] = await Promise.all([
    Promise.all(page.open.map(seen)),
    Promise.all(page.orders.map(seen)),
  ]);
  const [first] = unpaid;
  if (first !== undefined && unpaid.length >= rules.unpaidOrders)
    throw new RailkvError(
      'ORDER_LIMIT',
      `${unpaid.length === 1 ? 'an order is' : `${unpaid.length} orders are`} not paid yet, which is the limit for one buyer: pay or cancel ${first.reference}`,
      { metadata: { limit: 'unpaid', reference: first.reference } },
    );
  const [waiter] = waiters;
  if (waits && waiter !== undefined && waiters.length >= WAITING_REQUESTS_MAX)
    throw new RailkvError(
      'ORDER_LIMIT',
      `${waiters.length} requests are on the waitlist, which is the limit for one buyer: cancel one, such as ${waiter.reference}`,
      { metadata: { limit: 'waiting', reference: waiter.reference } },
    );
  const isToday = (ms: number): boolean => dateIn(rules.timezone, ms) === dateIn(rules.timezone, nowMs);
  const droppedMs = [...page.droppedMs, ...droppedTimes(archived)].filter(isToday);
  const dropped = droppedMs.length + droppedTimes(orders).filter(isToday).length;
  if (dropped >= rules.droppedADay)
    throw new RailkvError(
      'ORDER_LIMIT',
      `${dropped} orders were cancelled or not paid in time today, which is the daily limit: order again tomorrow`,
      { metadata: { limit: 'dropped' } },
    );
  return { ...page, orders, open: archived.filter(isOpen), droppedMs };
}

const droppedTimes = (orders: readonly ListedOrder[]): number[] =>
  orders.filter(({ end }) => end === 'dropped').map(({ placedMs }) => placedMs);
