/** Maps an error to what a page of the staff site shows for it: its cause, its HTTP status and the employee's next step. */
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import type { RailkvError } from '../../../client/index.js';
import type { Language } from '../../sales/texts/language.js';
import { isUncertain, outageOf } from '../http/outages.js';
import { FAILURES, OUTAGES, TEXTS_IN } from './texts.js';

export interface Problem {
  readonly cause: string;
  /** The cluster's own message for an error that has no text here, because an operator will ask for it. */
  readonly detail?: string;
  readonly status: ContentfulStatusCode;
  /** Whether the next step is to repeat the request. That is safe, because every change on this site is idempotent. */
  readonly isTemporary: boolean;
}

/** @param changes Whether the request was to change something. */
export function problemOf(error: RailkvError, language: Language, changes: boolean): Problem {
  const texts = TEXTS_IN[language];
  const { reason, message, metadata } = error;
  const detail = `${message} (${reason})`;
  const outage = outageOf(error) ?? (reason === 'UNKNOWN' ? 'cluster' : undefined);
  const doubt = changes && isUncertain(error) ? ` ${texts.uncertain}` : '';
  if (outage !== undefined)
    return { cause: OUTAGES[outage][language] + doubt, status: 503, isTemporary: true };
  if (reason === 'INTERNAL') return { cause: texts.failed + doubt, detail, status: 500, isTemporary: true };
  const cause = metadata['withdrawn'] ? texts.tokenWithdrawn : FAILURES[reason]?.[language];
  return {
    ...(cause ? { cause } : { cause: texts.failed, detail }),
    status: refusalStatusOf(error),
    isTemporary: false,
  };
}

function refusalStatusOf({ reason }: RailkvError): ContentfulStatusCode {
  if (reason === 'INVALID_REQUEST') return 400;
  if (reason === 'PERMISSION_DENIED' || reason === 'TOKEN_EXPIRED' || reason === 'UNAUTHENTICATED')
    return 403;
  return reason.endsWith('_NOT_FOUND') ? 404 : 409;
}
