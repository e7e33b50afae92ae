/** Looks up the names that passengers know for the trains that a message mentions by an order's reference. */
import { parseOrderReference, RailkvError, type TicketsApi } from '../../../client/index.js';
import { trainNameOf } from '../../../rules/trains/train-names.js';
import { timedTrainName } from '../../sales/texts/names.js';
import { mentionedOrders } from './fields.js';
import type { AnyMessage } from './message.js';

const READ = { read: 'stale', timeoutMs: 2_000 } as const;

/**
 * A run that cannot be read is named by its key, because a message must not wait for another line. A name that two trains of the
 * message share is followed by the departure, which only the order has.
 */
export async function withTrainNames(
  tickets: Pick<TicketsApi, 'run' | 'order'>,
  message: AnyMessage,
): Promise<AnyMessage> {
  const trainNames = new Map<string, string>();
  const rename = (
    references: Iterable<string>,
    read: (reference: string) => Promise<string | undefined>,
  ): Promise<unknown> =>
    Promise.all(
      Array.from(references, async (reference) => {
        try {
          const name = await read(reference);
          if (name !== undefined) trainNames.set(reference, name);
        } catch (error) {
          if (!(error instanceof RailkvError)) throw error;
        }
      }),
    );
  await rename(new Set(mentionedOrders(message)), async (reference) => {
    const address = parseOrderReference(reference);
    if (address === undefined) return undefined;
    const { line, train, date } = address;
    return (await tickets.run({ line, train, date }, READ)).stops[0]?.trainName;
  });
  const names = [...trainNames.values(), ...(message.kind === 'lost' ? [] : [trainNameOf(message.order)])];
  const shared = [...trainNames].filter(([, name]) => names.indexOf(name) !== names.lastIndexOf(name));
  await rename(new Map(shared).keys(), async (reference) =>
    timedTrainName(await tickets.order(reference, { ...READ, buyer: message.buyer })),
  );
  return trainNames.size === 0 ? message : { ...message, trainNames };
}
