/** Delivers the sandbox bank's webhooks. Each goes to one of the addresses that its payment was created with. The addresses take
 *  turns, so that every service process gets a share, and a webhook that no address accepts is retried with backoff. */

import type { Clock } from '../../../../env/env.js';
import { HOUR_MS, SECOND_MS } from '../../../../rules/dates.js';
import { type HttpSend, retryAfterMs } from '../../http-exchange.js';
import type { Account } from './book.js';
import { cardOf } from './cards.js';
import type { FaultProfile } from './fault-profile.js';
import { signedWebhook } from './signature.js';

/** The backoff after each failure. The delays add up to about three days. */
const PAUSES_MS = [
  SECOND_MS,
  5 * SECOND_MS,
  30 * SECOND_MS,
  300 * SECOND_MS,
  HOUR_MS / 2,
  2 * HOUR_MS,
  10 * HOUR_MS,
  24 * HOUR_MS,
  36 * HOUR_MS,
];
/** An address that did not answer is tried last for this long, because each try there may cost a timeout. */
const AVOIDED_MS = 30 * SECOND_MS;

export class WebhookSender {
  readonly #avoided = new Set<string>();
  #rotation = 0;

  constructor(
    private readonly send: HttpSend,
    private readonly secret: string,
    private readonly clock: Clock,
    private readonly faults: FaultProfile,
    /** Called with the ledger line whose webhook was accepted. */
    private readonly delivered: (line: number) => void,
  ) {}

  /** Schedules the webhook for a ledger line. */
  schedule(line: number, account: Account): void {
    const isSilent = cardOf(account.card ?? '').silent === true && account.refunds.length === 0;
    if (isSilent || account.notify.length === 0) return;
    for (const delayMs of this.faults.webhook())
      this.clock.after(delayMs, () => void this.#try(line, account, 0));
  }

  /** A response with Retry-After does not count as a failure, because the receiver is only busy and has specified when to retry. */
  async #try(line: number, account: Account, failures: number): Promise<void> {
    const webhook = signedWebhook(this.secret, `evt_${line}`, this.clock.wallMs(), account.id);
    let askedMs: number | undefined;
    for (const url of this.#inTurn(account.notify)) {
      const answer = await this.send({ method: 'POST', url, ...webhook }).catch(() => undefined);
      if (answer === undefined) this.#avoid(url);
      else if (answer.status >= 200 && answer.status < 300) return this.delivered(line);
      else askedMs ??= retryAfterMs(answer, this.clock.wallMs());
    }
    const pauseMs = askedMs === undefined ? PAUSES_MS[failures] : Math.max(askedMs, SECOND_MS);
    const counted = askedMs === undefined ? failures + 1 : failures;
    if (pauseMs !== undefined) this.clock.after(pauseMs, () => void this.#try(line, account, counted));
  }

  /** @returns the addresses in the order in which the next webhook tries them */
  #inTurn(addresses: readonly string[]): readonly string[] {
    const answering = addresses.filter((url) => !this.#avoided.has(url));
    this.#rotation += 1;
    const first = this.#rotation % Math.max(1, answering.length);
    const avoided = addresses.filter((url) => this.#avoided.has(url));
    return [...answering.slice(first), ...answering.slice(0, first), ...avoided];
  }

  #avoid(url: string): void {
    if (this.#avoided.has(url)) return;
    this.#avoided.add(url);
    this.clock.after(AVOIDED_MS, () => this.#avoided.delete(url));
  }
}
