/** Checks whether a group rejects as expired a command that was just sent with a correct clock. */
import type { RailkvClient } from '../../src/client/index.js';
import type { RunKey } from '../../src/client/types/ticket-types.js';
import { RailkvError } from '../../src/proto/errors.js';
import { formatOrderReference } from '../../src/proto/order-reference.js';

/** Settles an order that does not exist. That changes nothing, but it goes through the Raft log like every other command. */
export async function isLate(client: RailkvClient, run: RunKey): Promise<boolean> {
  try {
    await client.tickets.settle(formatOrderReference({ ...run, orderId: 'never-made' }));
    return false;
  } catch (error) {
    // An error without a request id is the result of `settle` (the order's outcome is unknown), not a rejection of the command.
    const refused = error instanceof RailkvError && error.metadata.requestId !== undefined;
    return refused && error.reason === 'REQUEST_EXPIRED';
  }
}
