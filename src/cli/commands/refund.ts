/** `railkv refund`: refunds sold tickets. For paid tickets, it first shows the amount to be refunded. */
import type { Command } from 'commander';
import {
  formatAmount,
  type Order,
  type RailkvClient,
  RailkvError,
  type RefundOptions,
  type RefundQuote,
} from '../../client/index.js';
import { type Cli, examples } from '../cli.js';
import { confirm } from '../confirm.js';
import type { Invocation, Result } from '../invocation.js';
import {
  buyerOf,
  buyerOption,
  clusterOptions,
  requestIdOf,
  requestIdOption,
  timezoneOption,
} from '../options.js';
import { explainMissingPassenger, orderResult, settled } from '../purchase.js';
import { checkReference } from '../references.js';

interface RefundValues {
  readonly requestId?: string;
  readonly passenger?: readonly string[];
  readonly buyer?: string;
  readonly yes?: true;
}

export function addRefund(parent: Command, cli: Cli): void {
  const command = parent
    .command('refund')
    .helpGroup('Tickets:')
    .description('Refund the tickets of a whole order, or of some of its passengers.')
    .argument('<reference>', 'the order reference: LINE/TRAIN/DATE/ID')
    .option('--passenger <id...>', 'only the tickets of these passengers')
    .option('--yes', 'accept the quoted refund amount without asking');
  clusterOptions(timezoneOption(requestIdOption(buyerOption(command))))
    .addHelpText('after', examples(['railkv refund jinghu/G1/2026-12-01/4711']))
    .action((reference: string, values: RefundValues) =>
      cli.run(command, 'changes', async (invocation) => {
        checkReference(reference);
        const client = await invocation.client();
        const call = { ...invocation.call, ...buyerOf(values) };
        const which = values.passenger === undefined ? call : { ...call, passengers: values.passenger };
        try {
          const refund = client.tickets.refund(reference, { ...which, ...requestIdOf(values) });
          const order = await settled(refund, values.buyer);
          return orderResult(order, invocation.timezone, invocation, values.buyer);
        } catch (error) {
          // Paid tickets are refunded through the order service, which quotes the amount.
          if (error instanceof RailkvError && error.reason === 'QUOTE_REQUIRED')
            return await refundPaid(client, reference, which, values, invocation);
          return await explainMissingPassenger(error, () => client.tickets.order(reference, call));
        }
      }),
    );
}

async function refundPaid(
  client: RailkvClient,
  reference: string,
  which: RefundOptions,
  values: RefundValues,
  invocation: Invocation,
): Promise<Result> {
  const result = (order: Order): Result => orderResult(order, invocation.timezone, invocation, values.buyer);
  try {
    const quote = await client.orders.quoteRefund(reference, which).catch((error: unknown) => {
      throw unquoted(error);
    });
    await agree(quote, values, invocation);
    const shown = result((await client.orders.refund(reference, quote, which)).order);
    return { ...shown, json: { ...(shown.json as object), refund: { ...quote } } };
  } catch (error) {
    const isDone = error instanceof RailkvError && error.reason === 'ALREADY_REFUNDED';
    if (!isDone || values.requestId === undefined) throw error;
    // Treat this as a retry of a successful refund. The store answered this request id with QUOTE_REQUIRED, as it did the first time, so
    // a retry gets here although the tickets are already refunded.
    invocation.note('already refunded: no further amount is due\n');
    return result(await client.tickets.order(reference, which));
  }
}

/** Explains a failed quote: paid tickets cannot be refunded without the order service. */
function unquoted(error: unknown): unknown {
  if (!(error instanceof RailkvError) || error.reason !== 'SERVICES_AWAY') return error;
  const why =
    'nothing was refunded: the tickets were paid for, and no order service is available to quote the refund';
  return new RailkvError('SERVICES_AWAY', why, { metadata: error.metadata, cause: error });
}

/** Asks for confirmation on a terminal. A script is not asked, because running the command already states its intent. */
async function agree(quote: RefundQuote, { yes }: RefundValues, invocation: Invocation): Promise<void> {
  const { back, paid, currency, rule } = quote;
  const text = `refund: ${formatAmount(back, currency)} of ${formatAmount(paid, currency)} (${rule})`;
  if (yes !== true && invocation.terminal.inIsTty && !invocation.json) await confirm(invocation, text);
  else invocation.note(`${text}\n`);
}
