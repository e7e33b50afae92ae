/** Refunding paid tickets. The order service stores no request ids, so a retry is recognised by the state of its tickets. */
import type { Order, PlacedOrder } from '../../client/index.js';
import { isChanged } from './order-view.js';
import { hasReason } from './public-error.js';

export interface Refunded extends Pick<PlacedOrder, 'order' | 'barcodes'> {
  /** True if an earlier request had already refunded the tickets. */
  readonly isRepeat: boolean;
}

/**
 * Makes a refund idempotent. A refusal with ALREADY_REFUNDED counts as success only if all tickets of the request are refunded,
 * because success would otherwise hide that one of them is still sold.
 * @param passengers The passengers whose tickets `refund` returns, or undefined for the whole order.
 * @param read Reads the order as it is now.
 * @throws RailkvError with the reasons of `refund`.
 */
export async function refundOnce(
  passengers: readonly string[] | undefined,
  refund: () => Promise<Pick<PlacedOrder, 'order'>>,
  read: () => Promise<Pick<PlacedOrder, 'order' | 'barcodes'>>,
): Promise<Refunded> {
  try {
    return { ...(await refund()), isRepeat: false };
  } catch (error) {
    if (!hasReason(error, 'ALREADY_REFUNDED')) throw error;
    const current = await read();
    if (areRefunded(current.order, passengers)) return { ...current, isRepeat: true };
    throw error;
  }
}

/** The store reports a changed ticket as refunded too, but no earlier refund has ended it. */
function areRefunded(order: Order, passengers: readonly string[] | undefined): boolean {
  const refunded = order.tickets.filter((each) => each.state === 'refunded' && !isChanged(order, each));
  return (
    passengers?.every((id) => refunded.some(({ passengerId }) => passengerId === id)) ??
    (order.state === 'refunded' && refunded.length > 0)
  );
}
