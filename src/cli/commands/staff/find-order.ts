/** The part of `railkv order` with which staff find the order of any buyer, by its reference, its booking code or a barcode. */

import { type Command, Option } from '@commander-js/extra-typings';
import type { ListedOrder } from '../../../client/index.js';
import { parseBookingCode } from '../../../railway/sales/booking-code.js';
import { ordersOfReference, searchOrders } from '../../../railway/sales/order-lookup.js';
import { hasReason } from '../../../railway/sales/public-error.js';
import { addDays } from '../../../rules/dates.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import { isArchivedDate } from '../../archived-date.js';
import { checkDate, TRAVEL_DATE_HELP } from '../../dates.js';
import type { Invocation } from '../../invocation.js';
import { type buyerOption, type OptionsOf, optionGroup } from '../../options.js';
import { dayOf } from './reading-runs.js';

export const lookupOptions = optionGroup((command: Command) =>
  command
    .addOption(
      new Option('--train <number>', 'for a booking code, the train as on the ticket').conflicts('settle'),
    )
    .option('--date <date>', `for a booking code, the ${TRAVEL_DATE_HELP} (default: today)`),
);

type LookupFlags = OptionsOf<typeof lookupOptions> & OptionsOf<typeof buyerOption>;

/** Returns undefined if the text is to be read as a reference. @throws UsageError */
export function bookingCodeIn(text: string, { train, date }: LookupFlags): string | undefined {
  const code = parseBookingCode(text);
  if (code !== undefined || (train ?? date) === undefined) return code;
  throw new UsageError(
    `'${text}' is not a booking code, which has 6 letters and digits`,
    'correct the code, or give the order reference without --train and --date',
  );
}

/** Returns the train and the date as they were typed. @throws UsageError */
export function journeyOfCode(
  code: string,
  { train, date = 'today' }: LookupFlags,
): { train: string; typed: string } {
  if (train === undefined)
    throw new UsageError(
      `the booking code ${code} identifies an order only together with its train`,
      'add --train NUMBER and --date DATE, or give the order reference: LINE/TRAIN/DATE/ID',
    );
  checkDate(date);
  return { train, typed: date };
}

export async function orderOfCode(
  code: string,
  flags: LookupFlags,
  invocation: Invocation,
): Promise<ListedOrder> {
  const { train, typed } = journeyOfCode(code, flags);
  const client = await invocation.client();
  const { date } = await dayOf(client, typed, undefined, invocation);
  const nowMs = invocation.terminal.now();
  const order = single(
    await searchOrders(client, { code, train, date, nowMs }, invocation.call),
    flags.buyer,
  );
  // The order is read again by its reference, because the audit record of the search names only the run.
  if (order !== undefined) return await orderOfReference(order.reference, { buyer: order.buyer }, invocation);
  // An overnight train has the date of the day before.
  if (date < invocation.today && (await isArchivedDate(client, addDays(date, -1), undefined, invocation)))
    throw new CommandFailed(
      'ORDER_NOT_FOUND',
      `runs that travel on ${date} have been archived, and no order on ${train} in the store has the booking code ${code}`,
      {
        next: `search the archive: railkv order ${code} --train ${shellWord(train)} --date ${date} --archive DIR`,
      },
    );
  throw new CommandFailed('ORDER_NOT_FOUND', `no order on ${train} of ${date} has the booking code ${code}`, {
    next: 'compare the code, --train and --date with the ticket, or give the reference at its bottom',
  });
}

/** @param failure Why the order could not be read as the caller's own. It is thrown again unless the caller is staff. */
export async function orderOfAnyBuyer(
  failure: unknown,
  reference: string,
  { buyer }: LookupFlags,
  invocation: Invocation,
): Promise<ListedOrder> {
  const mayBeAnothers = buyer === undefined && hasReason(failure, 'ORDER_NOT_FOUND');
  if (!mayBeAnothers && !hasReason(failure, 'PERMISSION_DENIED')) throw failure;
  return await orderOfReference(reference, buyer === undefined ? {} : { buyer }, invocation).catch(
    (error: unknown) => {
      throw hasReason(error, 'PERMISSION_DENIED') ? failure : error;
    },
  );
}

/** Returns undefined if the caller is not staff, and may therefore read the order only as its own. */
export function orderOfBarcode(
  { reference, buyer }: Pick<ListedOrder, 'reference' | 'buyer'>,
  invocation: Invocation,
): Promise<ListedOrder | undefined> {
  return orderOfReference(reference, { buyer }, invocation).catch((error: unknown) => {
    if (hasReason(error, 'PERMISSION_DENIED')) return undefined;
    throw error;
  });
}

export async function orderOfReference(
  reference: string,
  { buyer }: LookupFlags,
  invocation: Invocation,
): Promise<ListedOrder> {
  const found = await ordersOfReference(await invocation.client(), reference, invocation.call);
  const order = single(found, buyer);
  if (order !== undefined) return order;
  throw new CommandFailed(
    'ORDER_NOT_FOUND',
    `${buyer === undefined ? 'no buyer has an' : `${buyer} has no`} order ${reference}`,
    {
      next: 'check the order reference, or search by passenger: railkv passengers --help',
    },
  );
}

function single(found: readonly ListedOrder[], buyer: string | undefined): ListedOrder | undefined {
  const orders = found.filter((order) => order.buyer === (buyer ?? order.buyer));
  if (orders.length <= 1) return orders[0];
  const commands = orders.map(
    (order) => `railkv order ${shellWord(order.reference)} --buyer ${shellWord(order.buyer)}`,
  );
  throw new UsageError(`${orders.length} orders match`, `choose one: ${commands.join('; or ')}`);
}
