/** `railkv buy` and `railkv hold`: buy seats on a train, or hold them until a deadline. */
import type { Command } from 'commander';
import {
  type BuyerOption,
  type BuyRequest,
  type CommandOptions,
  type Order,
  type RailkvClient,
  RailkvError,
} from '../../client/index.js';
import { UsageError } from '../../text/usage-error.js';
import { type Cli, examples } from '../cli.js';
import { checkDate, parseDurationFlag, parseTime } from '../dates.js';
import type { Invocation } from '../invocation.js';
import {
  buyerOf,
  buyerOption,
  clusterOptions,
  requestIdOf,
  requestIdOption,
  timezoneOption,
} from '../options.js';
import { hasOrderService } from '../orders/order-service.js';
import { parsePassengers } from '../passengers.js';
import { findOffer, orderResult, settled } from '../purchase.js';
import { cardOption, checkCard, payOrder } from './payments/pay.js';

/**
 * The longest seat hold that the server accepts. The CLI also checks this limit, so that the error can quote the duration as it was
 * typed.
 */
const HOLD_MAX_MS = 24 * 3_600_000;
const DEFAULT_HOLD = '10m';

interface BuyValues {
  readonly train: string;
  readonly date: string;
  readonly from: string;
  readonly to: string;
  readonly class: string;
  readonly passenger: readonly string[];
  readonly line?: string;
  readonly departs?: string;
  readonly hold?: string | true;
  readonly requestId?: string;
  readonly buyer?: string;
  readonly card?: string;
}

const UNKNOWN_NOTE = `Exit code 3 means that no response arrived: the purchase may or may not have succeeded. The error then offers two ways to resolve it:
  railkv order REFERENCE --settle         reports the final outcome
  the same command with --request-id ID   retries it, and buys at most once`;

export function addBuy(parent: Command, cli: Cli): void {
  const command = parent
    .command('buy')
    .helpGroup('Tickets:')
    .description(
      'Buy seats on a train, and pay if they have a price. All passengers (one to five) get a seat, or none does.',
    );
  cardOption(purchaseOptions(command))
    .option('--hold [duration]', `only hold the seats until they are confirmed (default ${DEFAULT_HOLD})`)
    .addHelpText(
      'after',
      examples(
        [
          'railkv buy --train G1 --date +14d --from 北京南 --to 上海虹桥 --class second --passenger P1001:window',
          'railkv buy --train G1 --date +14d --from 北京南 --to 南京南 --class first --passenger A --passenger B',
          'railkv buy --train G1 --date +14d --from VNP --to AOH --class second --passenger P1 --request-id my-app-4711 -o json',
          'railkv buy --train G1 --date +14d --from VNP --to AOH --class second --passenger P1 --as kiosk-7 --buyer alice',
        ],
        UNKNOWN_NOTE,
      ),
    )
    .action((values: BuyValues) => {
      const hold = values.hold === true ? DEFAULT_HOLD : values.hold;
      return purchase(cli, command, values, hold);
    });
}

export function addHold(parent: Command, cli: Cli): void {
  const command = parent
    .command('hold')
    .helpGroup('Tickets:')
    .description(
      'Hold seats until a deadline. Then `confirm` or `pay` completes the purchase, and `cancel` releases the seats.',
    );
  purchaseOptions(command)
    .option('--for <duration>', 'how long to hold the seats', DEFAULT_HOLD)
    .addHelpText(
      'after',
      examples(
        [
          'railkv hold --train G1 --date +14d --from 北京南 --to 上海虹桥 --class second --passenger P1001 --for 5m',
        ],
        UNKNOWN_NOTE,
      ),
    )
    .action((values: BuyValues & { readonly for: string }) => purchase(cli, command, values, values.for));
}

function purchaseOptions(command: Command): Command {
  command
    .requiredOption('--train <number>', 'train number; for a train with two, such as C2909/C2912, either one')
    .requiredOption('--date <date>', 'local date of departure: 2026-12-01, today, tomorrow, +28d')
    .requiredOption('--from <station>', 'station name or code')
    .requiredOption('--to <station>', 'station name or code')
    .requiredOption('--class <class>', 'seat class, such as second, first or business')
    .requiredOption(
      '--passenger <id[:window|aisle]>',
      'passenger id and seat preference; repeat for each passenger',
      collect,
    )
    .option('--departs <time>', 'departure time, such as 08:15, if several trains have this number')
    .option('--line <line>', 'the line, if several lines have a train with this number');
  return clusterOptions(timezoneOption(requestIdOption(buyerOption(command))));
}

const collect = (value: string, before: readonly string[] = []): string[] => [...before, value];

function purchase(cli: Cli, command: Command, values: BuyValues, hold: string | undefined): Promise<void> {
  return cli.run(command, 'changes', async (invocation) => {
    const passengers = parsePassengers(values.passenger);
    checkCard(values.card);
    checkDate(values.date);
    const departs = values.departs === undefined ? undefined : parseTime(values.departs);
    const holdMs = hold === undefined ? undefined : parseDurationFlag(hold);
    if (holdMs === 0)
      throw new UsageError('the hold duration must be greater than 0', 'give a duration such as 10m');
    if (holdMs !== undefined && holdMs > HOLD_MAX_MS)
      throw new UsageError(`${hold} is longer than a hold may last`, 'hold for 24h at most');
    const client = await invocation.client();
    const { train, date, from, to, line } = values;
    const offer = await findOffer(client, { train, date, from, to, line, departs }, invocation);
    const request = {
      offer,
      class: values.class,
      passengers,
      ...invocation.call,
      ...requestIdOf(values),
      ...buyerOf(values),
    };
    const isSpanGiven = command.getOptionValueSource('for') === 'cli' || typeof values.hold === 'string';
    const askedMs = isSpanGiven ? holdMs : undefined;
    const placed = await placeOrder(client, request, askedMs, invocation);
    if (placed !== undefined) {
      const { createdMs, holdUntilMs = createdMs } = placed;
      if (askedMs !== undefined && placed.state === 'held' && holdUntilMs - createdMs < askedMs)
        invocation.note("the hold was shortened to the railway's payment deadline\n");
      if (hold !== undefined) return orderResult(placed, offer.timezone, invocation, values.buyer);
      invocation.note(`ordered ${placed.reference}\n`);
      return await payOrder(client, placed.reference, values, invocation);
    }
    const order = await settled(
      holdMs === undefined ? client.tickets.buy(request) : client.tickets.hold({ ...request, holdMs }),
      values.buyer,
    );
    return orderResult(order, offer.timezone, invocation, values.buyer);
  });
}

/**
 * Places the order through the order service.
 * @param holdMs How long to hold the seats. If undefined, they are held until the railway's payment deadline.
 * @returns Undefined if the ticket needs no payment: there is no order service, or the ticket has no fare and the sales mode is
 *   not `paid`.
 */
async function placeOrder(
  client: RailkvClient,
  { requestId, ...request }: BuyRequest & CommandOptions & BuyerOption,
  holdMs: number | undefined,
  { call }: Invocation,
): Promise<Order | undefined> {
  if (!(await hasOrderService(client, call))) return undefined;
  const asked = {
    // Always mark the request as a retry, because an earlier command may have sent the same id and received no response.
    ...(requestId !== undefined && { key: requestId, retry: true }),
    ...(holdMs !== undefined && { holdMs }),
  };
  try {
    return (await settled(client.orders.place({ ...request, ...asked }), request.buyer)).order;
  } catch (error) {
    if (!(error instanceof RailkvError) || error.reason !== 'NO_FARE') throw error;
    if ((await client.cluster.describe(call)).sales === 'paid') throw error;
    return undefined;
  }
}
