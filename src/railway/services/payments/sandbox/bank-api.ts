/**
 * The HTTP API of the sandbox bank, as a function from request to response. It serves the merchant calls, which require the
 * bank's secret, and the payment page for buyers.
 */

import { z } from 'zod';
import type { Clock } from '../../../../env/env.js';
import { parseJson } from '../../../../env/json.js';
import { sleep } from '../../../../env/sleep.js';
import type { HttpRequest, HttpResponse } from '../../http-exchange.js';
import { type Bank, BankRefusal } from './bank.js';
import type { Account } from './book.js';
import { type Card, cardOf } from './cards.js';
import { type FaultProfile, SLOW_MS } from './fault-profile.js';
import { PAGE_POLICY, payPage } from './page.js';
import { pageLanguage } from './page-texts.js';

/** Returned in place of a response to make the listener drop the connection. */
export const CUT = 'cut';

const AMOUNT = z.int().min(0).max(Number.MAX_SAFE_INTEGER);
const KEY = z.string().min(1).max(512);
const OPEN = z.object({
  order: z.object({ cluster: z.string(), reference: z.string(), buyer: z.string() }),
  amount: AMOUNT,
  currency: z.string().regex(/^[A-Z]{3}$/),
  key: KEY,
  notify: z.array(z.url({ protocol: /^https?$/ })).max(8),
  returnUrl: z.url({ protocol: /^https?$/ }).optional(),
});
const REFUND = z.object({ amount: AMOUNT.min(1), key: KEY });
const FORWARD = z.object({ forwardMs: AMOUNT });

const STATUS: Readonly<Record<BankRefusal['code'], number>> = {
  NO_SUCH_PAYMENT: 404,
  KEY_REUSED: 409,
  CANNOT_PAY: 409,
  CANNOT_REFUND: 422,
  INVALID_REQUEST: 400,
};

export class BankApi {
  constructor(
    private readonly bank: Bank,
    private readonly secret: string,
    private readonly faults: FaultProfile,
    private readonly clock: Clock,
    /** Returns the bank's public base URL, without a trailing slash. */
    private readonly address: () => string,
  ) {}

  async answer(request: HttpRequest): Promise<HttpResponse | typeof CUT> {
    const { pathname, searchParams } = new URL(request.url, 'http://bank');
    const [what, payment = '', step] = pathname.split('/').slice(1).map(decoded);
    try {
      if (what === 'pay') return await this.#paymentPage(request, payment, searchParams.get('lang'));
      if (request.headers['authorization'] !== `Bearer ${this.secret}`)
        return json(401, {
          error: { code: 'UNAUTHENTICATED', message: "send the bank's secret as a bearer token" },
        });
      if (what === 'alive') return json(200, {});
      return await this.#withFaults(() => this.#merchantCall(request, [what, payment, step], searchParams));
    } catch (error) {
      if (!(error instanceof BankRefusal)) throw error;
      const { code, message } = error;
      return json(STATUS[code], { error: { code, message } });
    }
  }

  async #withFaults(answer: () => Promise<HttpResponse>): Promise<HttpResponse | typeof CUT> {
    const how = this.faults.call();
    if (how === 'busy') return json(503, { error: { code: 'BUSY', message: 'try again later' } });
    const answered = await answer();
    if (how === 'slow') await sleep(this.clock, SLOW_MS);
    return how === 'lost' ? CUT : answered;
  }

  async #merchantCall(
    { method, body }: HttpRequest,
    [what, payment = '', step]: readonly (string | undefined)[],
    query: URLSearchParams,
  ): Promise<HttpResponse> {
    switch (`${method} ${what}${payment === '' ? '' : '/ID'}${step === undefined ? '' : `/${step}`}`) {
      case 'POST payments':
        return this.#shown(await this.bank.open(parse(OPEN, body)));
      case 'GET payments': {
        const accounts = await this.bank.list(Number(query.get('since')) || 0, query.get('after') ?? '');
        return json(200, { payments: accounts.map((account) => this.#seen(account)) });
      }
      case 'GET payments/ID':
        return this.#shown(await this.bank.get(payment));
      case 'POST payments/ID/close':
        return this.#shown(await this.bank.close(payment));
      case 'POST payments/ID/refunds': {
        const { amount, key } = parse(REFUND, body);
        return this.#shown(await this.bank.refund(payment, amount, key));
      }
      case 'POST clock':
        return json(200, { nowMs: await this.bank.forward(parse(FORWARD, body).forwardMs) });
      default:
        return json(404, {
          error: {
            code: 'NOT_FOUND',
            message: 'unknown call: docs/reference/payments.md#the-sandbox-bank lists the valid ones',
          },
        });
    }
  }

  /** Serves the payment page. A client that accepts JSON, such as `railkv pay`, gets the payment as JSON instead. */
  async #paymentPage(
    { method, headers, body }: HttpRequest,
    payment: string,
    selectedLanguage: string | null,
  ): Promise<HttpResponse | typeof CUT> {
    const page = async (status: number, account: Account, tried?: Card): Promise<HttpResponse> => {
      const language = pageLanguage(selectedLanguage, account.returnUrl, headers['accept-language']);
      return html(status, await payPage(account, language, tried));
    };
    const wantsJson = headers['accept']?.includes('application/json') === true;
    if (method !== 'POST') {
      const account = await this.bank.get(payment);
      return wantsJson ? this.#shown(account) : await page(200, account);
    }
    const asked = new URLSearchParams(body).get('card') || 'good';
    const card = asked === 'good' ? this.faults.card() : asked;
    try {
      const account = await this.bank.pay(payment, card);
      if (cardOf(card).silent === true) return CUT;
      if (wantsJson) return json(200, { ...this.#seen(account), declined: cardOf(card).declined });
      if (account.state === 'paid' && account.returnUrl !== undefined)
        return { status: 303, headers: { location: new URL(account.returnUrl).href }, body: '' };
      return await page(200, account, cardOf(card));
    } catch (error) {
      if (wantsJson || !(error instanceof BankRefusal) || error.code !== 'CANNOT_PAY') throw error;
      return await page(409, await this.bank.get(payment));
    }
  }

  #shown(account: Account): HttpResponse {
    return json(200, this.#seen(account));
  }

  #seen({ notify, returnUrl, madeMs, changedMs, card, ...payment }: Account): object {
    return { ...payment, createdMs: madeMs, url: `${this.address()}/pay/${payment.id}` };
  }
}

function parse<T>(shape: z.ZodType<T>, body: string): T {
  const value = parseJson(body);
  if (value === undefined) throw new BankRefusal('INVALID_REQUEST', 'the request body is not valid JSON');
  const parsed = shape.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new BankRefusal('INVALID_REQUEST', z.prettifyError(parsed.error));
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

const PRIVATE = { 'cache-control': 'no-store' };

const json = (status: number, value: object): HttpResponse => ({
  status,
  headers: { 'content-type': 'application/json', ...PRIVATE },
  body: `${JSON.stringify(value)}\n`,
});

const html = (status: number, body: string): HttpResponse => ({
  status,
  headers: {
    'content-type': 'text/html; charset=utf-8',
    'content-security-policy': PAGE_POLICY,
    ...PRIVATE,
  },
  body,
});
