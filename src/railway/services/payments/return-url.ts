/** Validates the address to which a caller wants the payment provider to send the buyer back. */
import { RailkvError } from '../../../proto/errors.js';
import type { Caller } from '../../../proto/principal.js';

/** The address is stored at the provider, and is part of the payment link at Alipay. */
const LENGTH_MAX = 1_000;

/**
 * Returns the normalised address, or undefined if the caller gave none. The role `buyer` may not set it, because any member of the
 * public could then pass on a genuine payment page of the railway that leads to a phishing site.
 * @throws RailkvError PERMISSION_DENIED or INVALID_REQUEST
 */
export function checkReturnUrl({ role }: Caller, text: string | null | undefined): string | undefined {
  if (!text) return undefined;
  if (role === 'buyer')
    throw new RailkvError(
      'PERMISSION_DENIED',
      'a buyer may not set the return address of a payment: leave it out, or use a certificate or token with the role seller',
      { metadata: { role, field: 'return_url' } },
    );
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isWeb = url?.protocol === 'https:' || url?.protocol === 'http:';
  if (isWeb && url.username === '' && url.password === '' && url.href.length <= LENGTH_MAX) return url.href;
  throw new RailkvError(
    'INVALID_REQUEST',
    `the return address is invalid: use an http or https URL of at most ${LENGTH_MAX} characters, without a user name or password`,
    { metadata: { field: 'return_url' } },
  );
}
