/** The errors that the sales layer and the gateway raise themselves. Unlike the errors of nodes and services, their messages name no internal address. */
import { RailkvError, type Reason } from '../../client/index.js';

/** An error whose message may be shown to the caller. */
export class PublicError extends RailkvError {}

export const invalidField = (field: string, message: string): PublicError =>
  new PublicError('INVALID_REQUEST', message, { metadata: { field } });

/** Returns the error with more metadata, from which a page can name its cause. */
export const withFacts = (error: RailkvError, facts: RailkvError['metadata']): RailkvError =>
  new RailkvError(error.reason, error.message, {
    metadata: { ...error.metadata, ...facts },
    retryAfterMs: error.retryAfterMs,
    cause: error.cause,
  });

export const hasReason = (error: unknown, reason: Reason): error is RailkvError =>
  error instanceof RailkvError && error.reason === reason;
