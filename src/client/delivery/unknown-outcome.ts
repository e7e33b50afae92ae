/**
 * Builds the errors of commands: a rejection, which is final, or an unknown outcome, which the application can resolve later by
 * calling `settle`.
 */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { plainKey, runKey } from '../../proto/keys.js';
import { errorFromFailure } from '../../proto/status-details.js';
import { formatOrderReference } from '../../rules/orders/order-reference.js';
import type { RunKey } from '../types/ticket-types.js';

/** The train run, or the key in the key-value store, that a command concerns. */
export interface Subject {
  /** The encoded key by which the command is routed. */
  readonly key: Uint8Array;
  /** Tells GetOutcome under which run or key the request id is stored. */
  readonly outcomeOf: Pick<pb.GetOutcome.$Properties, 'run' | 'key'>;
  /** Returns the arguments that `settle` needs, for the metadata of an UNKNOWN error. */
  settledBy(requestId: string): { reference: string } | { key: string };
}

export function runSubject(run: RunKey): Subject {
  const { line, train, date } = run;
  return {
    key: runKey(line, train, date),
    outcomeOf: { run: { line, train, date } },
    settledBy: (requestId) => ({
      reference: formatOrderReference({ line, train, date, orderId: requestId }),
    }),
  };
}

export function keySubject(key: string): Subject {
  return { key: plainKey(key), outcomeOf: { key }, settledBy: () => ({ key }) };
}

export function refusalError(
  refusal: pb.Refusal.$Properties,
  requestId: string,
  replayed = false,
): RailkvError {
  return errorFromFailure({
    reason: refusal.reason ?? '',
    message: refusal.message ?? '',
    metadata: { ...refusal.metadata, requestId, ...(replayed && { replayed: 'true' }) },
  });
}

/**
 * Builds the error for a `settle` call that came too late: the command's stored result, if it had one, has been deleted. The
 * cluster therefore cannot determine whether the command ran.
 */
export function expiredError(what: string): RailkvError {
  return new RailkvError(
    'REQUEST_EXPIRED',
    `${what} has expired, and its result is no longer stored: read the order or key to see whether it ran`,
  );
}

export function unknownError(
  command: { readonly requestId: string; readonly notAfterMs: number; readonly subject: Subject },
  cause: unknown,
): RailkvError {
  const { requestId, notAfterMs, subject } = command;
  if (requestId === '')
    return new RailkvError(
      'UNKNOWN',
      'the order may or may not have been updated: repeat the call, which is idempotent',
      { cause },
    );
  const settledBy = subject.settledBy(requestId);
  const metadata = { ...settledBy, requestId, notAfterMs: String(notAfterMs) };
  const name =
    'reference' in settledBy ? settledBy.reference : `request ${requestId} on key ${settledBy.key}`;
  return new RailkvError(
    'UNKNOWN',
    `the outcome of ${name} is not known yet: call settle to find out, or repeat the request with the same requestId`,
    { metadata, cause },
  );
}
