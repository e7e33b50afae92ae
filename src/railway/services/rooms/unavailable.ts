/** The error for a call that a waiting room cannot serve because the cluster did not answer. */
import { RailkvError } from '../../../proto/errors.js';

/**
 * Awaits a read or write of a room's own state, and turns its failure into SERVER_BUSY. The original reason could be UNKNOWN, which
 * would wrongly tell the buyer that an order may have been placed.
 */
export async function orUnavailable<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    throw new RailkvError(
      'SERVER_BUSY',
      `the waiting room cannot be read or updated at the moment (${error.reason}): try again`,
      { retryAfterMs: 1_000, cause: error },
    );
  }
}
