/**
 * The opaque ids of offers and orders. They are base64url, because train names and order references may contain `/`, `%` or `..`,
 * which a URL would change. An order's id is not a secret, because every call finds only the orders of its own buyer.
 */
import { parseOrderReference, type Trip } from '../../client/index.js';
import { PublicError } from './public-error.js';

const encode = (text: string): string => Buffer.from(text).toString('base64url');
const decode = (id: string): string => Buffer.from(id, 'base64url').toString();

const NAME = '([^\\p{Cc}]{1,64})';
const STOP = '(\\d{1,3})';
const OFFER = new RegExp(
  `^${[NAME, NAME, '(\\d{4}-\\d\\d-\\d\\d)', STOP, NAME, STOP, NAME].join('\n')}$`,
  'u',
);

/** The id contains the stations beside the stop numbers, so that it never means another journey after the run's stops are amended. */
export function offerIdOf({ run, from, to }: Trip): string {
  return encode(
    `${run.line}\n${run.train}\n${run.date}\n${from.stop}\n${from.station}\n${to.stop}\n${to.station}`,
  );
}

/** @throws RailkvError RUN_NOT_FOUND if `offerIdOf` cannot have made this id. */
export function tripOfOfferId(id: string): Trip {
  const [all, line = '', train = '', date = '', fromStop, from = '', toStop, to = ''] =
    OFFER.exec(decode(id)) ?? [];
  const trip = {
    run: { line, train, date },
    from: { stop: Number(fromStop), station: from },
    to: { stop: Number(toStop), station: to },
  };
  if (all !== undefined && offerIdOf(trip) === id) return trip;
  throw new PublicError('RUN_NOT_FOUND', 'no offer has this id: take the id from a search');
}

export const orderIdOf = (reference: string): string => encode(reference);

/** @throws RailkvError ORDER_NOT_FOUND if `orderIdOf` cannot have made this id. */
export function referenceOfOrderId(id: string): string {
  const reference = decode(id);
  if (parseOrderReference(reference) !== undefined && encode(reference) === id) return reference;
  throw new PublicError('ORDER_NOT_FOUND', 'no order has this id: take the id from the list of orders');
}
