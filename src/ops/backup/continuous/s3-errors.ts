/** Describes the errors of the S3 client, and decides which of them a retry may end. */
import type { S3ServiceException } from '@aws-sdk/client-s3';

type S3Error = Error & Partial<Pick<S3ServiceException, '$metadata'>> & { readonly code?: string };

const TRANSIENT_STATUSES = new Set([408, 409, 429, 499]);
const NOT_IMPLEMENTED = 501;
const TRANSIENT = /^(RequestTimeout|RequestTimeTooSkewed|IncompleteBody|SlowDown|Throttl)/;
const STALE_CREDENTIALS =
  /^(ExpiredToken|TokenRefreshRequired|InvalidToken|InvalidAccessKeyId|SignatureDoesNotMatch|CredentialsProviderError)/;
const WRONG_TLS = /CERT|^UNABLE_TO_VERIFY|^EPROTO$/;

export const statusOf = (error: unknown): number | undefined => (error as S3Error).$metadata?.httpStatusCode;

/** @param hasWorked Whether an earlier request has succeeded. Credentials that expire after that may be renewed. */
export function isPermanent(error: unknown, hasWorked: boolean): boolean {
  const { name, code = '' } = error as S3Error;
  const status = statusOf(error);
  if (STALE_CREDENTIALS.test(name) || WRONG_TLS.test(code)) return !hasWorked;
  if (status === undefined || TRANSIENT_STATUSES.has(status) || TRANSIENT.test(name)) return false;
  return (status >= 300 && status < 500) || status === NOT_IMPLEMENTED;
}

export function describeS3Error(error: unknown, request: string): string {
  const { name, code = name, message, $metadata: { httpStatusCode, requestId } = {} } = error as S3Error;
  const [text = ''] = message.split('\n');
  const cause = [code !== 'Error' && !text.includes(code) && code, text];
  const facts = [request, httpStatusCode && `HTTP ${httpStatusCode}`, requestId && `request id ${requestId}`];
  return `${cause.filter(Boolean).join(': ')} (${facts.filter(Boolean).join(', ')})`;
}
