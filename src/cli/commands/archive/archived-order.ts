/** `railkv order --archive`: shows an order of an archived train from the archive's files, without connecting to a cluster. */
import { statSync } from 'node:fs';
import { parseOrderReference } from '../../../client/index.js';
import { fail } from '../../../env/invariant.js';
import { type ArchivedOrder, findArchived, findArchivedNear } from '../../../ops/backup/archive-files.js';
import { hasBookingCode } from '../../../railway/sales/order-lookup.js';
import { mayBeCalled } from '../../../rules/trains/train-names.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { parseDate } from '../../../text/dates.js';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import type { Invocation, Result } from '../../invocation.js';
import { orderJson, renderOrder } from '../../output/order.js';
import { renderHistory } from '../../output/order-history.js';
import { viewOf } from '../../purchase.js';

/** A valid order reference, or a booking code with its train and the date as it was typed. */
type Wanted = string | Readonly<Record<'code' | 'train' | 'typed', string>>;

async function search(
  directory: string,
  wanted: Wanted,
  { today, terminal }: Invocation,
): Promise<{ all: ArchivedOrder[]; name: string; next: string }> {
  if (typeof wanted === 'string')
    return {
      all: await findArchived(directory, parseOrderReference(wanted) ?? fail('an invalid reference')),
      name: wanted,
      next: `check the folder and --buyer, or read the order from the cluster: railkv order ${shellWord(wanted)}`,
    };
  const { code, train } = wanted;
  const date = parseDate(wanted.typed, today);
  return {
    all: await findArchivedNear(
      directory,
      date,
      (order) => mayBeCalled(order, train) && hasBookingCode(order, code, { date, nowMs: terminal.now() }),
    ),
    name: `with the booking code ${code} on ${train} of ${date}`,
    next: 'compare the code, --train and --date with the ticket, or leave out --archive to search the cluster',
  };
}

/** @param buyer if undefined, the orders of all buyers are shown */
export async function showArchived(
  invocation: Invocation,
  directory: string,
  wanted: Wanted,
  buyer: string | undefined,
): Promise<Result> {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`'${directory}' is not a folder`, 'pass the folder that railkv archive writes to');
  const { all, name, next } = await search(directory, wanted, invocation);
  // Remove duplicates. After an interruption, `railkv archive` writes the runs that are still in the store again, so two files
  // may contain the same order.
  const distinct = new Map(all.map((each) => [JSON.stringify(each.order), each]));
  const found = [...distinct.values()].filter(({ order }) => buyer === undefined || order.buyer === buyer);
  if (found.length === 0)
    throw new CommandFailed('ORDER_NOT_FOUND', `the archive ${directory} has no order ${name}`, { next });
  return {
    human: found
      .map(({ order, file }) => {
        const view = viewOf(order, invocation);
        const history = renderHistory(view, [], invocation.colours);
        return `${renderOrder(view, invocation.colours)}${history}buyer ${order.buyer}, archived in ${file}\n`;
      })
      .join('\n'),
    json: {
      archived: found.map(({ cluster, file, order }) => ({
        cluster,
        file,
        buyer: order.buyer,
        order: orderJson(viewOf(order, invocation)),
      })),
    },
  };
}
