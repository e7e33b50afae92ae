/** Submits a card to the sandbox bank's payment page, so that the CLI can pay. Any other provider's page needs a browser. */
import { RailkvError } from '../../../proto/errors.js';

/**
 * The timeout of a request to the page. A timeout or lost response while submitting the card is not an error, because the caller then
 * reads the outcome of the payment from the order.
 */
const ANSWER_MS = 15_000;

export type PagePaymentResult =
  /** The card was submitted and no decline came back. Either the bank accepted it, or no response arrived and the outcome is unknown. */
  | { readonly outcome: 'taken' }
  | { readonly outcome: 'declined'; readonly why: string }
  /** The page does not belong to the sandbox bank, so the buyer has to open it in a browser. */
  | { readonly outcome: 'elsewhere' };

/** @throws RailkvError UNREACHABLE if the page cannot be fetched */
export async function payOnPage(url: string, card: string): Promise<PagePaymentResult> {
  const headers = { accept: 'application/json' };
  const page = await fetchJson(url, { headers }).catch((cause: unknown) => {
    throw new RailkvError('UNREACHABLE', `the bank does not respond at ${url}`, { cause });
  });
  if (page === undefined || !('state' in page) || !('order' in page)) return { outcome: 'elsewhere' };
  const answer = await fetchJson(url, { method: 'POST', headers, body: new URLSearchParams({ card }) }).catch(
    () => undefined,
  );
  const declined = answer === undefined ? undefined : answer['declined'];
  return typeof declined === 'string' ? { outcome: 'declined', why: declined } : { outcome: 'taken' };
}

/** @returns undefined if the response is not a JSON object */
async function fetchJson(
  url: string,
  init: RequestInit,
): Promise<Readonly<Record<string, unknown>> | undefined> {
  const response = await fetch(url, { ...init, redirect: 'error', signal: AbortSignal.timeout(ANSWER_MS) });
  if (!response.headers.get('content-type')?.startsWith('application/json')) return undefined;
  const value: unknown = await response.json();
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined;
}
