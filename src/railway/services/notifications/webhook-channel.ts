/** The webhook channel. It posts each message as a CloudEvent, signed according to the Standard Webhooks specification. */
import { Webhook } from 'standardwebhooks';
import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';
import { type Contact, type Contacts, signingSecrets } from '../contacts.js';
import { type HttpResponse, type HttpSend, retryAfterMs } from '../http-exchange.js';
import type { Channel, Failure } from './channel.js';
import { EVENT_CONTENT_TYPE, eventOf, lossEventOf } from './event.js';
import type { AnyMessage } from './message.js';

const GONE = 410;
/** Standard Webhooks recommends slowing down after these statuses. Without Retry-After, the pause is the first step of the backoff. */
const OVERLOADED: readonly number[] = [429, 502, 504];
const OVERLOADED_PAUSE_MS = 5_000;

export class WebhookChannel implements Channel {
  readonly name = 'webhook';

  /**
   * @param post An HTTP client that follows no redirects, has a timeout, and connects only to allowed addresses.
   * @param cluster The cluster id.
   */
  constructor(
    private readonly post: HttpSend,
    private readonly contacts: Pick<Contacts, 'webhookGone'>,
    private readonly clock: Clock,
    private readonly cluster: string,
  ) {}

  receiver(contact: Contact | undefined): string | undefined {
    if (contact?.webhook === undefined || contact.goneMs !== undefined) return undefined;
    return new URL(contact.webhook).origin;
  }

  address(contact: Contact | undefined): string | undefined {
    return contact?.webhook;
  }

  async send(message: AnyMessage, contact: Contact | undefined): Promise<Failure | undefined> {
    const { webhook = '' } = contact ?? {};
    const body = JSON.stringify(
      message.kind === 'lost' ? lossEventOf(message, this.cluster) : eventOf(message, this.cluster),
    );
    const atMs = this.clock.wallMs();
    const secrets = contact === undefined ? [] : signingSecrets(contact, atMs);
    const headers = {
      'content-type': EVENT_CONTENT_TYPE,
      'user-agent': 'railkv',
      'webhook-id': message.id,
      'webhook-timestamp': String(Math.floor(atMs / 1_000)),
      'webhook-signature': secrets
        .map((secret) => new Webhook(secret).sign(message.id, new Date(atMs), body))
        .join(' '),
    };
    let answer: HttpResponse;
    try {
      answer = await this.post({ method: 'POST', url: webhook, headers, body });
    } catch (error) {
      return { why: describe(error) };
    }
    const { status } = answer;
    if (status >= 200 && status < 300) return undefined;
    const pauseMs =
      retryAfterMs(answer, this.clock.wallMs()) ??
      (OVERLOADED.includes(status) ? OVERLOADED_PAUSE_MS : undefined);
    if (status !== GONE) return { why: `it answered ${status}`, ...(pauseMs !== undefined && { pauseMs }) };
    await this.contacts.webhookGone(message.buyer, webhook, atMs);
    return { why: 'it answered 410, and is switched off until it is set again', final: true };
  }
}
