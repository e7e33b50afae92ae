/**
 * Finds the order of any buyer, for staff. The store keys an order by its buyer, so a lookup lists the orders of a run, which is
 * audited. It returns every match, because two buyers can choose the same order id and two ids can have the same booking code.
 */
import {
  type ListedOrder,
  parseOrderReference,
  type RailkvClient,
  type ReadCallOptions,
  type RunKey,
} from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { addDays } from '../../proto/dates.js';
import { matchesTrainLoosely } from '../../proto/train-names.js';
import { dateIn } from '../../text/time-zones.js';
import { bookingCode } from './booking-code.js';

const CONCURRENCY = 8;
/** A search includes the trains that began their journey up to this many days before the date of travel. */
const DAYS_BEFORE_MAX = 2;

/** @throws RailkvError with the reasons of `staff.orders`. */
export async function ordersOfReference(
  { staff }: RailkvClient,
  reference: string,
  call: ReadCallOptions = {},
): Promise<ListedOrder[]> {
  const address = parseOrderReference(reference);
  if (address === undefined) return [];
  const found: ListedOrder[] = [];
  for await (const order of staff.orders(address, { ...call, orderId: address.orderId })) found.push(order);
  return found;
}

/** A booking code needs its train, because all orders of every matching run are read. */
export type OrderSearch = { readonly date: string } & (
  | { readonly code: string; readonly train: string }
  | { readonly passenger: string; readonly train: string | undefined }
);

/**
 * The date may be the train's date of origin or the passenger's date of boarding, because a ticket shows the latter. A search for a
 * passenger finds only held and sold tickets.
 * @throws RailkvError if any run cannot be read, because an incomplete result would look like a missing ticket.
 */
export async function searchOrders(
  { tickets, staff }: RailkvClient,
  search: OrderSearch,
  call: ReadCallOptions = {},
): Promise<ListedOrder[]> {
  const { date, train } = search;
  const runs: RunKey[] = [];
  await inParallel(await tickets.lines(call), CONCURRENCY, async ({ line }) => {
    for (let days = 0; days <= DAYS_BEFORE_MAX; days++)
      for await (const { run, arrivalMs, toTimezone = 'UTC' } of tickets.runs(line, {
        ...call,
        date: addDays(date, -days),
      })) {
        const runsOnDate = days === 0 || dateIn(toTimezone, arrivalMs) >= date;
        if (runsOnDate && (train === undefined || matchesTrainLoosely(run.train, train))) runs.push(run);
      }
  });
  const matches = ({ run, orderId, from, departureMs }: ListedOrder): boolean =>
    ('passenger' in search || bookingCode(orderId) === search.code) &&
    (run.date === date || dateIn(from.timezone ?? 'UTC', departureMs) === date);
  const options = 'passenger' in search ? { ...call, passenger: search.passenger } : call;
  const found: ListedOrder[] = [];
  await inParallel(runs, CONCURRENCY, async (run) => {
    for await (const order of staff.orders(run, options)) if (matches(order)) found.push(order);
  });
  return found.sort(
    (a, b) =>
      a.departureMs - b.departureMs || compareText(a.reference, b.reference) || compareText(a.buyer, b.buyer),
  );
}
