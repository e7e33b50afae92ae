/** Implements `PaymentProvider` as an HTTP client of the sandbox bank. */
import { describe } from '../../../../env/describe.js';
import type { Clock } from '../../../../env/env.js';
import { RailkvError } from '../../../../proto/errors.js';
import type { HttpResponse, HttpSend } from '../../http-exchange.js';
import {
  type PaymentProvider,
  type PaymentTerms,
  type ProviderPayment,
  type ProviderRefund,
  type ProviderWebhook,
  returnUrlOf,
} from '../provider.js';
import { withRetries } from '../provider-calls.js';
import { checkWebhook } from './signature.js';

export interface SandboxOptions {
  /** The bank's base URL, such as `http://127.0.0.1:7600`. */
  readonly address: string;
  /** The `whsec_...` secret that authenticates calls to the bank and signs its webhooks. */
  readonly secret: string;
  /** The webhook URLs of this cluster's services. Each webhook needs to reach only one of them. */
  readonly notify: readonly string[];
  /** The page to which the buyer returns, with `{reference}` in place of the order's reference. */
  readonly returnUrl?: string | undefined;
}

export class SandboxProvider implements PaymentProvider {
  readonly name = 'sandbox';
  readonly webhookReply = 'ok\n';

  constructor(
    private readonly options: SandboxOptions,
    private readonly send: HttpSend,
    private readonly clock: Clock,
  ) {}

  priceProblem(): undefined {
    return undefined;
  }

  async probe(): Promise<void> {
    await this.get('probe');
  }

  async create(terms: PaymentTerms, key: string): Promise<ProviderPayment> {
    const { order, amount, currency } = terms;
    const { notify } = this.options;
    const returnUrl = returnUrlOf(this.options.returnUrl ?? '', terms) || undefined;
    return await this.#payment('POST', 'payments', { order, amount, currency, key, notify, returnUrl });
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
    const refund = refunds.findLast((refund) => refund.key === key);
    if (refund === undefined) throw new Error(`the bank's response does not contain the refund ${key}`);
    return refund;
  }

  async *list(sinceMs: number): AsyncGenerator<ProviderPayment> {
    for (let after = ''; ;) {
      const answer = await withRetries(this.clock, () =>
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
