/** Implements `PaymentProvider` as an HTTP client of the sandbox bank. */
import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { HttpResponse, HttpSend } from '../../http-exchange.js';
import type {
  PaidOrder,
  PaymentProvider,
  ProviderPayment,
  ProviderRefund,
  ProviderWebhook,
} from '../provider.js';
import { checkWebhook } from './signature.js';

/** The number of attempts to fetch one page of payments, with PAUSE_MS between them. */
const TRIES = 5;
const PAUSE_MS = 500;

export interface SandboxOptions {
  /** The bank's base URL, such as `http://127.0.0.1:7300`. */
  readonly address: string;
  /** The `whsec_...` secret that authenticates calls to the bank and signs its webhooks. */
  readonly secret: string;
  /** The webhook URLs of this cluster's services. Each webhook needs to reach only one of them. */
  readonly notify: readonly string[];
}

export class SandboxProvider implements PaymentProvider {
  readonly name = 'sandbox';

  constructor(
    private readonly options: SandboxOptions,
    private readonly send: HttpSend,
    private readonly clock: Clock,
  ) {}

  async create(order: PaidOrder, amount: number, currency: string, key: string): Promise<ProviderPayment> {
    const { notify } = this.options;
    return await this.#payment('POST', 'payments', { order, amount, currency, key, notify });
  }

  async get(payment: string): Promise<ProviderPayment | undefined> {
    const answer = await this.#call('GET', `payments/${encodeURIComponent(payment)}`);
    return answer.status === 404 ? undefined : (this.#value(answer) as ProviderPayment);
  }

  async close(payment: string): Promise<ProviderPayment> {
    return await this.#payment('POST', `payments/${encodeURIComponent(payment)}/close`, {});
  }

  async refund(payment: string, amount: number, key: string): Promise<ProviderRefund> {
    const answer = await this.#call('POST', `payments/${encodeURIComponent(payment)}/refunds`, {
      amount,
      key,
    });
    if (answer.status === 422) return { id: '', key, amount, state: 'failed', failure: messageOf(answer) };
    const { refunds } = this.#value(answer) as ProviderPayment;
    const made = refunds.findLast((refund) => refund.key === key);
    if (made === undefined) throw new Error(`the bank's response does not contain the refund ${key}`);
    return made;
  }

  async *list(sinceMs: number): AsyncGenerator<ProviderPayment> {
    for (let after = ''; ; ) {
      const answer = await this.#withRetries(() =>
        this.#call('GET', `payments?since=${sinceMs}&after=${after}`),
      );
      const { payments } = this.#value(answer) as { payments: readonly ProviderPayment[] };
      yield* payments;
      const last = payments.at(-1);
      if (last === undefined) return;
      after = last.id;
    }
  }

  verify(webhook: ProviderWebhook): string {
    return checkWebhook(this.options.secret, this.clock.wallMs(), webhook);
  }

  async #payment(method: string, path: string, body: object): Promise<ProviderPayment> {
    return this.#value(await this.#call(method, path, body)) as ProviderPayment;
  }

  /** Retries a call, so that one failed page does not restart a long listing. */
  async #withRetries<T>(ask: () => Promise<T>): Promise<T> {
    for (let left = TRIES; ; left -= 1)
      try {
        return await ask();
      } catch (error) {
        if (left === 1) throw error;
        await new Promise<void>((resolve) => this.clock.after(PAUSE_MS, resolve));
      }
  }

  /** @throws RailkvError SERVER_BUSY if the bank does not respond, or responds with a 5xx status. */
  async #call(method: string, path: string, body?: object): Promise<HttpResponse> {
    const headers = { authorization: `Bearer ${this.options.secret}`, 'content-type': 'application/json' };
    const url = `${this.options.address}/${path}`;
    const request = { method, url, headers, body: body === undefined ? '' : JSON.stringify(body) };
    const answer = await this.send(request).catch((cause: unknown) => {
      throw new RailkvError('SERVER_BUSY', `the bank did not answer: ${describe(cause)}`, { cause });
    });
    if (answer.status < 500) return answer;
    throw new RailkvError('SERVER_BUSY', `the bank is temporarily unavailable: ${messageOf(answer)}`);
  }

  #value(answer: HttpResponse): unknown {
    if (answer.status === 200) return JSON.parse(answer.body);
    throw new Error(`the sandbox bank answered ${answer.status}: ${messageOf(answer)}`);
  }
}

function messageOf({ body }: HttpResponse): string {
  try {
    return (JSON.parse(body) as { error: { message: string } }).error.message;
  } catch {
    return body.slice(0, 200);
  }
}
