/** Reads the orders of a booking from the store. Every walk over links reads through this file. */
import type { CallOptions, Order, TicketsApi } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';

export type BuyerCall = CallOptions & { readonly buyer: string };

export interface OrderSource {
  readonly tickets: Pick<TicketsApi, 'order'>;
}

/** An `archived` order may exist in the archive, so its payment must never be refunded automatically. */
export type Absence = 'missing' | 'archived';

/** A restore can lose the whole run or line of an order. */
const GONE: ReadonlySet<string> = new Set(['ORDER_NOT_FOUND', 'RUN_NOT_FOUND', 'LINE_NOT_FOUND']);

export const isOrderGone = (error: unknown): boolean =>
  error instanceof RailkvError && GONE.has(error.reason);

export const isRetired = (error: unknown): boolean =>
  error instanceof RailkvError && error.reason === 'RUN_RETIRED';

export const ifPresent = (found: Order | Absence): Order | undefined =>
  typeof found === 'string' ? undefined : found;

/** Reads an order linearizably. */
export async function findOrder(
  { tickets }: OrderSource,
  reference: string,
  buyer: string,
  call: CallOptions = {},
): Promise<Order | Absence> {
  try {
    return await tickets.order(reference, { ...call, buyer, read: 'linearizable' });
  } catch (error) {
    if (isOrderGone(error)) return 'missing';
    if (isRetired(error)) return 'archived';
    throw error;
  }
}

/** Reads an order that a slow process may be about to place. If it does not exist, it can never be placed afterwards. */
export async function findOrFence(
  tickets: Pick<TicketsApi, 'order' | 'settle'>,
  reference: string,
  call: BuyerCall,
): Promise<Order | undefined> {
  const read = (): Promise<Order | Absence> => findOrder({ tickets }, reference, call.buyer, call);
  const found = await read();
  if (found !== 'missing') return ifPresent(found);
  try {
    return (await tickets.settle(reference, call)).outcome === 'done' ? ifPresent(await read()) : undefined;
  } catch (error) {
    if (isOrderGone(error) || isRetired(error)) return undefined;
    throw error;
  }
}
