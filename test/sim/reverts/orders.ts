/** The handling of orders that both simulations of reverts share. */
import type { Order } from '../../../src/client/index.js';
import { RailkvError } from '../../../src/proto/errors.js';

/** Returns the order's train and seats. */
export const seatOf = ({ reference, tickets }: Order): string =>
  `${reference.split('/')[1]} ${tickets.map(({ coach, seat }) => `${coach}-${seat}`).join()}`;

export function unlessRailkv(error: unknown): RailkvError {
  if (error instanceof RailkvError) return error;
  throw error;
}
