/**
 * Assertions that are also checked in production. The code that catches an `InvariantError` decides what to stop: a violation in
 * consensus or storage ends the process, and one during apply halts the replica. It is never sent to a client as a response.
 */

export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/** Reports a broken invariant. Write `if (broken) fail(...)`, so that the normal path makes no call and builds no message. */
export function fail(message: string): never {
  throw new InvariantError(message);
}
