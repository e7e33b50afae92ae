/** Checks whether a group rejects as expired a command that was just sent with a correct clock. */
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
