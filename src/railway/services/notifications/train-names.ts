/** Looks up the names that passengers know for the trains that a message mentions by an order's reference. */
import { parseOrderReference, RailkvError, type TicketsApi } from '../../../client/index.js';
import { mentionedOrders } from './fields.js';
import type { AnyMessage } from './message.js';

const READ = { read: 'stale', timeoutMs: 2_000 } as const;

/** A run that cannot be read is named by its key, because a message must not wait for another line. */
export async function withTrainNames(
  tickets: Pick<TicketsApi, 'run'>,
  message: AnyMessage,
): Promise<AnyMessage> {
  const trainNames = new Map<string, string>();
  const lookUp = async (reference: string): Promise<void> => {
    const address = parseOrderReference(reference);
    if (address === undefined) return;
    const { line, train, date } = address;
    try {
      const name = (await tickets.run({ line, train, date }, READ)).stops[0]?.trainName;
      if (name !== undefined) trainNames.set(reference, name);
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
    }
  };
  await Promise.all([...new Set(mentionedOrders(message))].map(lookUp));
  return trainNames.size === 0 ? message : { ...message, trainNames };
}
