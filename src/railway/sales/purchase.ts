/**
 * Placing an order and confirming a hold. The rule behind both is that no seat is given away by accident: a line that has
 * fares sells only at its price, and a railway that charges fares sells another line without one only if it has declared it free.
 */
import {
  type BuyerOption,
  type BuyRequest,
  type CallOptions,
  type CommandOptions,
  type Line,
  type NoPriceOption,
  type Order,
  type PlacedOrder,
  type PlaceOptions,
  parseOrderReference,
  type RailkvClient,
  RailkvError,
  type Trip,
} from '../../client/index.js';
import { parsePass } from '../../rules/orders/room-pass.js';
import { hasReason } from './public-error.js';

export type Purchase = BuyRequest & PlaceOptions & { readonly offer: Trip };

/** A sale was refused because its line has fares and its price is unavailable. Staff can repeat it with `noPrice`. */
export class PriceRequired extends RailkvError {}

const unpricedLine = (line: string): PriceRequired =>
  new PriceRequired(
    'NO_FARE',
    `line ${line} has no fares although other lines do, and is not declared free with railkv sales --free ${line}: nothing was sold`,
    { metadata: { line } },
  );

/**
 * Calls `place`, unless the line sells without a price.
 * @param place Places the order at the order service.
 * @returns Undefined if the line has no fares. The caller then buys from the store.
 * @throws PriceRequired SERVICES_AWAY or NO_FARE
 */
export async function placeIfPriced(
  railkv: RailkvClient,
  line: string,
  call: CallOptions,
  place: () => Promise<PlacedOrder>,
): Promise<PlacedOrder | undefined> {
  if (!(await railkv.orders.available(call))) {
    const { fares, lacksFares } = await recordOf(railkv, line, call);
    if (lacksFares) throw unpricedLine(line);
    if (fares === undefined) return undefined;
    const why =
      fares === 'recorded' ? `line ${line} has fares` : `the configured fares may cover line ${line}`;
    const message = `${why}, and no order service is running to set the price: nothing was sold`;
    throw new PriceRequired('SERVICES_AWAY', message, { metadata: { line } });
  }
  try {
    return await place();
  } catch (error) {
    if (!hasReason(error, 'NO_FARE')) throw error;
    // Two sources say whether the line has fares. For a new line, the order service knows it before the cluster's record is
    // updated. The record still counts if the service has lost the line's fares.
    const { lineHasFares } = error.metadata;
    const { fares, free, lacksFares } = await recordOf(railkv, line, call);
    const hasFares =
      lineHasFares === 'true' || fares === 'recorded' || (fares === 'assumed' && lineHasFares !== 'false');
    if (!hasFares && lacksFares) throw unpricedLine(line);
    if (!hasFares && (free || (await railkv.cluster.describe(call)).sales !== 'paid')) return undefined;
    throw new PriceRequired('NO_FARE', error.message, { metadata: error.metadata, cause: error });
  }
}

/**
 * Confirms a hold that has no price.
 * @throws PriceRequired NO_FARE if its line has fares, unless `noPrice` is set.
 * @throws RailkvError with the reasons of `tickets.confirm`.
 */
export async function confirmHold(
  railkv: RailkvClient,
  reference: string,
  options: CommandOptions & BuyerOption & NoPriceOption,
): Promise<Order> {
  const line = parseOrderReference(reference)?.line ?? '';
  if (options.noPrice !== true && (await recordOf(railkv, line, options)).fares !== undefined) {
    const { state, money } = await railkv.tickets.order(reference, { ...options, read: 'linearizable' });
    if (state === 'held' && money === undefined)
      throw new PriceRequired(
        'NO_FARE',
        `the hold was not confirmed, because it has no price although line ${line} has fares`,
        { metadata: { line } },
      );
  }
  return await railkv.tickets.confirm(reference, options);
}

/** Keys passes by their waiting room, as a booking of several trains takes them. A malformed pass is left out. */
export function passesByRoom(passes: readonly string[]): Record<string, string> {
  const entries = passes.flatMap((pass) => {
    const room = parsePass(pass)?.room;
    return room === undefined ? [] : [[room, pass] as const];
  });
  return Object.fromEntries(entries);
}

/** Reads the cluster's record of whether a line has fares. It needs no order service, and every role may read it. */
async function recordOf(railkv: RailkvClient, line: string, call: CallOptions): Promise<Partial<Line>> {
  return (await railkv.tickets.lines(call)).find((each) => each.line === line) ?? {};
}
