/**
 * Placing an order and confirming a hold. The rule behind both is that no seat is given away by accident: a line that has
 * fares sells only at its price.
 */
import {
  type BuyerOption,
  type BuyRequest,
  type CallOptions,
  type CommandOptions,
  formatOrderReference,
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
import { sum } from './rules/refund-quote.js';

export type Purchase = BuyRequest & PlaceOptions & { readonly offer: Trip };

/** A sale was refused because its line has fares and its price is unavailable. Staff can repeat it with `noPrice`. */
export class PriceRequired extends RailkvError {}

/**
 * Places an order at the order service.
 * @throws RailkvError with the reasons of `orders.place`.
 */
export async function placeOrder(railkv: RailkvClient, purchase: Purchase): Promise<PlacedOrder> {
  if (purchase.price === 0) await checkFree(railkv, purchase);
  return await railkv.orders.place(purchase);
}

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
    const fares = await faresOfLine(railkv, line, call);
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
    // updated. An older service does not report `lineHasFares`, so the record is read too.
    const { lineHasFares } = error.metadata;
    const fares = await faresOfLine(railkv, line, call);
    const hasFares =
      lineHasFares === 'true' || fares === 'recorded' || (fares === 'assumed' && lineHasFares !== 'false');
    if (!hasFares && (await railkv.cluster.describe(call)).sales !== 'paid') return undefined;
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
  if (options.noPrice !== true && (await faresOfLine(railkv, line, options)) !== undefined) {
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
async function faresOfLine(railkv: RailkvClient, line: string, call: CallOptions): Promise<Line['fares']> {
  return (await railkv.tickets.lines(call)).find((each) => each.line === line)?.fares;
}

/**
 * Checks that an order at the price 0 is free, because an order service of release 0.3 or older reads 0 as "any price". The retry of
 * an existing order passes, because it must get that order even if the fares have changed since.
 * @throws RailkvError PRICE_CHANGED
 */
async function checkFree({ orders }: RailkvClient, purchase: Purchase): Promise<void> {
  const { offer, key, buyer } = purchase;
  const [fares] = await orders.fares([offer]);
  const fare = fares?.classes.find((each) => each.class === purchase.class);
  if (fares === undefined || fare === undefined) return; // The order service rejects the order with the exact reason.
  const kinds = purchase.passengers.map((each) => (typeof each === 'string' ? undefined : each.kind));
  const total = sum(
    kinds.map((kind) => fare.reduced?.find((each) => each.kind === kind)?.amount ?? fare.amount),
  );
  if (total === 0) return;
  const notFree = new RailkvError('PRICE_CHANGED', 'the order is not free: nothing was ordered', {
    metadata: { price: String(total), currency: fares.currency },
  });
  if (key === undefined) throw notFree;
  const reference = formatOrderReference({ ...offer.run, orderId: key });
  await orders.get(reference, { ...(buyer && { buyer }), skipProvider: true }).catch((error: unknown) => {
    throw hasReason(error, 'ORDER_NOT_FOUND') ? notFree : error;
  });
}
