/** Refunding paid tickets. The order service stores no request ids, so a retry is recognised by the state of its tickets. */
import type { Order, PlacedOrder } from '../../client/index.js';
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

const areRefunded = ({ state, tickets }: Order, passengers: readonly string[] | undefined): boolean =>
  passengers?.every((id) => tickets.some((each) => each.passengerId === id && each.state === 'refunded')) ??
  state === 'refunded';
