/** Whether a group takes for late what was sent just now, by a clock that is right. */
import type { RailkvClient } from '../../src/client/index.js';
import type { RunKey } from '../../src/client/types/ticket-types.js';
import { RailkvError } from '../../src/proto/errors.js';
import { formatOrderReference } from '../../src/proto/order-reference.js';

/** Asks after an order that nobody has made: a question goes through the log as every command does. */
export async function isLate(client: RailkvClient, run: RunKey): Promise<boolean> {
  try {
    await client.tickets.settle(formatOrderReference({ ...run, orderId: 'never-made' }));
    return false;
  } catch (error) {
    // Else it is the answer: nobody knows any more.
    const refused = error instanceof RailkvError && error.metadata.requestId !== undefined;
    return refused && error.reason === 'REQUEST_EXPIRED';
  }
}
