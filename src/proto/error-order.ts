/** The order that an error is about, in its wire form. The SDK shows it as `error.order`, and a server passes it on to its caller. */
import type { RailkvError } from './errors.js';
import type { pb } from './index.js';

const ORDERS = new WeakMap<RailkvError, pb.Order>();

export function attachOrderMessage(error: RailkvError, order: pb.Order): RailkvError {
  ORDERS.set(error, order);
  return error;
}

export const orderMessageOf = (error: RailkvError): pb.Order | undefined => ORDERS.get(error);
