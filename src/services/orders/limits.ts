/** Whether a buyer may order more: how many of his orders wait for money, and how many he let go of today. */
import type { Order } from '../../client/index.js';
import { RailkvError } from '../../proto/errors.js';
import { dateIn } from '../../text/clocks.js';
import type { ListedOrder, Page } from './buyer-orders.js';
import type { Rules } from './rules.js';

/** An order that is older waits for no money any more. */
const UNPAID_MS_MAX = 25 * 3_600_000;

/** Looks at those orders of the page whose end is not known yet. One that cannot be read now counts for nothing: a line that is away
 *  must not keep its passengers from every other.
 *  @param look undefined: there is no such order any more
 *  @returns the page with what was seen  @throws RailkvError ORDER_LIMIT */
export async function checkLimits(
  page: Page,
  rules: Rules,
  nowMs: number,
  look: (reference: string) => Promise<Order | undefined>,
): Promise<Page> {
  const unpaid: ListedOrder[] = [];
  const seen = async (listed: ListedOrder): Promise<ListedOrder> => {
    if (listed.end !== undefined || nowMs - listed.placedMs > UNPAID_MS_MAX) return listed;
    try {
      const state = (await look(listed.reference))?.state;
      if (state !== 'held')
        return { ...listed, end: state === 'expired' || state === 'cancelled' ? 'dropped' : 'bought' };
      unpaid.push(listed);
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
    }
    return listed;
  };
  const orders = await Promise.all(page.orders.map(seen));
  const [first] = unpaid;
  if (first !== undefined && unpaid.length >= rules.unpaidOrders)
    throw new RailkvError(
      'ORDER_LIMIT',
      `${unpaid.length === 1 ? 'an order is' : `${unpaid.length} orders are`} not paid yet, and more at once are not allowed: pay or cancel ${first.reference}`,
      { metadata: { reference: first.reference } },
    );
  const dropped = orders.filter(
    ({ end, placedMs }) =>
      end === 'dropped' && dateIn(rules.timezone, placedMs) === dateIn(rules.timezone, nowMs),
  );
  if (dropped.length >= rules.droppedADay)
    throw new RailkvError(
      'ORDER_LIMIT',
      `${dropped.length} orders of today were cancelled or not paid in time, and more are not allowed: order again tomorrow`,
    );
  return { ...page, orders };
}
