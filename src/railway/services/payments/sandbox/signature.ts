/** Signs and verifies the sandbox bank's webhooks according to the Standard Webhooks specification. */
import { Webhook } from 'standardwebhooks';
import { field, parseJson } from '../../../../env/json.js';
import { RailkvError } from '../../../../proto/errors.js';
import type { HttpRequest } from '../../http-exchange.js';
import type { ProviderWebhook } from '../provider.js';

/** How far a webhook's timestamp may differ from the current time, as in Standard Webhooks. It limits replay attacks. */
const TOLERANCE_MS = 300_000;

export function signedWebhook(
  secret: string,
  id: string,
  nowMs: number,
  payment: string,
): Pick<HttpRequest, 'headers' | 'body'> {
  const body = JSON.stringify({ type: 'payment.changed', payment });
  const at = new Date(nowMs);
  return {
    headers: {
      'content-type': 'application/json',
      'webhook-id': id,
      'webhook-timestamp': String(Math.floor(nowMs / 1_000)),
      'webhook-signature': new Webhook(secret).sign(id, at, body),
    },
    body,
  };
}

/**
 * Verifies a webhook's signature and timestamp, and returns the id of its payment.
 * @throws RailkvError UNAUTHENTICATED or INVALID_REQUEST
 */
export function checkWebhook(secret: string, nowMs: number, { headers, body }: ProviderWebhook): string {
  const { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': signatures } = headers;
  if (id === undefined || signatures === undefined || !/^\d{1,12}$/.test(timestamp ?? ''))
    throw refused('this webhook is not signed: it needs webhook-id, -timestamp and -signature');
  const sentMs = Number(timestamp) * 1_000;
  const right = new Webhook(secret).sign(id, new Date(sentMs), body);
  if (!signatures.split(' ').some((signature) => sameText(signature, right)))
    throw refused(
      'the webhook signature is invalid: check that the bank and the services use the same secret',
    );
  if (Math.abs(nowMs - sentMs) > TOLERANCE_MS)
    throw refused(
      `this webhook was sent ${sentMs < nowMs ? 'more than five minutes ago' : 'in the future'}: send it again, or correct the clocks`,
    );
  const payment = paymentIn(body);
  if (payment === undefined) throw new RailkvError('INVALID_REQUEST', 'this webhook names no payment');
  return payment;
}

const refused = (why: string): RailkvError => new RailkvError('UNAUTHENTICATED', why);

function paymentIn(body: Uint8Array): string | undefined {
  const payment = field(parseJson(body), 'payment');
  return typeof payment === 'string' ? payment : undefined;
}

/**
 * Compares in constant time, so that response times do not reveal a signature character by character. `timingSafeEqual` is not
 * available here, because only I/O adapter modules may import node:crypto. The library's own `verify` is not
 * used either, because it reads the system clock.
 */
function sameText(given: string, right: string): boolean {
  let difference = given.length ^ right.length;
  for (let at = 0; at < right.length; at += 1) difference |= given.charCodeAt(at) ^ right.charCodeAt(at);
  return difference === 0;
}
