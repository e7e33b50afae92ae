/** Converts thrown errors to the wire format. Failed batch items and the details of a gRPC status use the same message. */
import type { Logger } from '../env/env.js';
import { RailkvError } from '../proto/errors.js';
import type { pb } from '../proto/index.js';
import { failureFromError } from '../proto/status-details.js';

/**
 * Converts a thrown value to a `railkv.v1.Failure`. Anything other than a RailkvError is a server bug: it is logged in full, and
 * the client receives only INTERNAL.
 * @param fields Extra fields for the log line, such as the path of the call.
 */
export function failureOf(error: unknown, log: Logger, fields: object = {}): pb.Failure.$Properties {
  if (error instanceof RailkvError) return failureFromError(error);
  log.error({ ...fields, err: error }, 'call failed with an internal error');
  return {
    reason: 'INTERNAL',
    message:
      'internal server error (see the server log); the request may have been applied, so retry with the same request id',
  };
}
