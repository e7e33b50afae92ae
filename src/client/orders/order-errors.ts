/** Interprets the errors of the order service: whether a call may have taken effect. */
import { RailkvError } from '../../proto/errors.js';

/** Returns true if the service may have carried out the request although this attempt failed. */
export const mayBeDone = ({ reason }: RailkvError): boolean =>
  reason === 'UNREACHABLE' || reason === 'DEADLINE_EXCEEDED' || reason === 'UNKNOWN' || reason === 'INTERNAL';

/**
 * Returns true if the last error of a call proves that the call had no effect. An authentication error proves nothing about an
 * earlier attempt, because the token may still have been valid then.
 * @param maybeDone True if an earlier attempt may have taken effect.
 */
export function isCertain(error: RailkvError, maybeDone: boolean): boolean {
  if (mayBeDone(error)) return false;
  const isAboutCaller = error.reason === 'TOKEN_EXPIRED' || error.reason === 'UNAUTHENTICATED';
  return !maybeDone || (error.retry === 'never' && !isAboutCaller);
}

export const paymentNotBegun = (reference: string, cause: RailkvError): RailkvError =>
  new RailkvError(cause.reason, `order ${reference} was placed, but has no payment link: ${cause.message}`, {
    metadata: { ...cause.metadata, placed: reference },
    cause,
  });
