/**
 * Implements `PaymentProvider` with Alipay's page payment, through Alipay's own SDK. A payment is a signed link. Alipay creates its
 * trade only when the buyer scans the code or logs in, and until then the link can be neither queried nor withdrawn.
 */
import type { KeyObject } from 'node:crypto';
import type { AlipayRequestError, AlipaySdk } from 'alipay-sdk';
import { formatAmount } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';
import { DAY_MS } from '../../../proto/dates.js';
import { RailkvError } from '../../../proto/errors.js';
import {
  type PaymentProvider,
  type PaymentTerms,
  type ProviderPayment,
  type ProviderRefund,
  type ProviderWebhook,
  type RecordedPayment,
  returnUrlOf,
} from '../provider.js';
import { CALL_TIMEOUT_MS, fetchEach, RateLimiter, sleep, withRetries } from '../provider-calls.js';
import {
  expiryOf,
  fromBeijingTime,
  fromYuan,
  orderInPassback,
  passbackOf,
  refundNumberOf,
  subjectOf,
  toBeijingTime,
  toYuan,
  tradeNumberOf,
} from './alipay-fields.js';

export interface AlipayOptions {
  /** The base URL of the API. It has no default, so that no test can reach Alipay by accident. */
  readonly address: string;
  readonly appId: string;
  /** The application's RSA key. */
  readonly privateKey: KeyObject;
  /** Alipay's RSA key, which signs responses and notifications. */
  readonly alipayPublicKey: KeyObject;
  /** The public URL of `/webhooks/alipay`. */
  readonly notifyUrl: string;
  /** The page to which the buyer returns, with `{reference}` in place of the order's reference. */
  readonly returnUrl: string;
  readonly callsPerSecond: number;
}

const PREFIX = 'alipay:';
const AMOUNT_MAX = 10_000_000_000;
/** A link expires this long after the payment deadline, because Alipay rejects a link that has less than a minute left. */
const LINK_GRACE_MS = 60_000;
/** The longest time for which a link can be payable, because the store holds seats for at most a day. */
const LINK_LIFE_MS_MAX = DAY_MS + LINK_GRACE_MS;
/** How far Alipay's clock may lag behind that of this process. */
const CLOCK_SKEW_MS_MAX = 30_000;
/** Alipay requires this interval between two refunds of one trade. */
const REFUND_INTERVAL_MS = 3_000;
/** Alipay lists at most 31 days in one query. */
const LISTED_MS_MAX = 30 * DAY_MS;
const PAGE_SIZE = 1_000;

const NO_TRADE = 'ACQ.TRADE_NOT_EXIST';
/** The errors after which a refund has certainly not been made. After any other error its outcome is unknown. */
const REFUND_REFUSALS: ReadonlySet<string> = new Set([
  NO_TRADE,
  'ACQ.SELLER_BALANCE_NOT_ENOUGH',
  'ACQ.TRADE_HAS_FINISHED',
  'ACQ.TRADE_HAS_CLOSE',
  'ACQ.TRADE_STATUS_ERROR',
  'ACQ.TRADE_NOT_ALLOW_REFUND',
  'ACQ.REFUND_AMT_NOT_EQUAL_TOTAL',
  'ACQ.REASON_TRADE_REFUND_FEE_ERR',
  'ACQ.REASON_TRADE_BEEN_FREEZEN',
]);

type Fields = Readonly<Partial<Record<string, string>>>;

/** An error response of Alipay that a retry will not change by itself. */
class AlipayRejection extends Error {
  constructor(
    message: string,
    readonly code: string,
  ) {
    super(message);
  }
}

/** Returns a handler for `catch` that turns the given rejections into undefined. */
const ignoring =
  (...codes: readonly string[]) =>
  (error: unknown): undefined => {
    if (error instanceof AlipayRejection && codes.includes(error.code)) return undefined;
    throw error;
  };

export class AlipayProvider implements PaymentProvider {
  readonly name = 'alipay';
  /** Alipay repeats a notification until it reads exactly this word. */
  readonly webhookReply = 'success';
  readonly callsPerSecond: number;
  readonly #alipay: AlipaySdk;
  readonly #limiter: RateLimiter;
  /** When each recently refunded trade may be refunded again, on the monotonic clock. */
  readonly #nextRefundMs = new Map<string, number>();

  /** @param Sdk The class of the package `alipay-sdk`, which is an optional dependency. */
  constructor(
    Sdk: typeof AlipaySdk,
    private readonly options: AlipayOptions,
    private readonly clock: Clock,
  ) {
    const { origin } = new URL(options.address);
    this.#alipay = new Sdk({
      appId: options.appId,
      keyType: 'PKCS8',
      privateKey: options.privateKey.export({ type: 'pkcs8', format: 'der' }).toString('base64'),
      alipayPublicKey: options.alipayPublicKey.export({ type: 'spki', format: 'der' }).toString('base64'),
      endpoint: origin,
      gateway: `${origin}/gateway.do`,
      timeout: CALL_TIMEOUT_MS,
    });
    this.callsPerSecond = options.callsPerSecond;
    this.#limiter = new RateLimiter('Alipay', options.callsPerSecond, clock);
  }

  priceProblem(currency: string, amount = 1): string | undefined {
    if (currency !== 'CNY') return `Alipay charges only in CNY, and the fares are in ${currency}`;
    if (amount >= 1 && amount <= AMOUNT_MAX) return undefined;
    return `Alipay charges CNY 0.01 to ${formatAmount(AMOUNT_MAX, currency)}, and the price is ${formatAmount(amount, currency)}`;
  }

  async probe(): Promise<void> {
    await this.#trade('railkv_probe');
  }

  /** Makes no request. The trade number is derived from the order and its deadline, so it needs no idempotency key. */
  async create(terms: PaymentTerms): Promise<ProviderPayment> {
    return this.#unopened(tradeNumberOf(terms.order, terms.payByMs + LINK_GRACE_MS), terms);
  }

  async get(payment: string, recorded?: RecordedPayment): Promise<ProviderPayment | undefined> {
    const number = payment.slice(PREFIX.length);
    const expiresMs = expiryOf(number);
    if (expiresMs === undefined) return undefined;
    // Read the clock before the query. If it were read afterwards, a buyer could open the link after the query but before the
    // expiry, and the payment would wrongly count as closed.
    const hasExpired = this.clock.wallMs() >= expiresMs + CLOCK_SKEW_MS_MAX;
    const trade = await this.#trade(number);
    const terms = recorded && withCreator(recorded, number, expiresMs);
    if (trade === undefined) {
      const unopened = terms && this.#unopened(number, terms);
      return unopened && hasExpired ? { ...unopened, state: 'closed', url: '' } : unopened;
    }
    const order = orderInPassback(trade['passback_params']) ?? terms?.order;
    if (order === undefined) return undefined;
    const { trade_status: status, send_pay_date: paidAt } = trade;
    const amount = fromYuan(trade['total_amount']);
    const base = { id: payment, order, amount, currency: 'CNY', url: '', refunds: [] };
    if (status === 'WAIT_BUYER_PAY')
      return { ...base, state: 'open', url: terms ? this.#link(number, { ...terms, order, amount }) : '' };
    const isClosed = status === 'TRADE_CLOSED';
    if (!isClosed && status !== 'TRADE_SUCCESS' && status !== 'TRADE_FINISHED')
      throw new Error(`Alipay reports the unknown state "${status}" for ${payment}`);
    const refunds: ProviderRefund[] = [];
    for (const key of recorded?.refundKeys ?? []) refunds.push(...(await this.#madeRefund(number, key)));
    // TRADE_CLOSED means either that the trade was never paid, or that it was paid and refunded in full.
    if (isClosed && paidAt === undefined && refunds.length === 0) return { ...base, state: 'closed' };
    const paid = {
      amount,
      currency: 'CNY',
      atMs: paidAt === undefined ? expiresMs : fromBeijingTime(paidAt),
    };
    return { ...base, state: 'paid', paid, refunds, ...(isClosed && { refunded: amount }) };
  }

  /** Uses `trade/close` and never `trade/cancel`, because that call would refund a trade that has just been paid. */
  async close(payment: string, recorded?: RecordedPayment): Promise<ProviderPayment> {
    await this.#call('POST', 'trade/close', { out_trade_no: payment.slice(PREFIX.length) }).catch(
      ignoring(
        NO_TRADE,
        'ACQ.TRADE_STATUS_ERROR',
        'ACQ.REASON_TRADE_STATUS_INVALID',
        'ACQ.REASON_ILLEGAL_STATUS',
      ),
    );
    const found = await this.get(payment, recorded);
    if (found === undefined) throw new Error(`Alipay has no payment ${payment}`);
    return found;
  }

  /** Alipay keeps no record of a failed refund, so a retry has the same idempotency key. Alipay pays out each key at most once. */
  async refund(payment: string, amount: number, key: string): Promise<ProviderRefund> {
    const number = payment.slice(PREFIX.length);
    const id = refundNumberOf(key);
    await this.#refundTurn(number);
    try {
      const request = { out_trade_no: number, refund_amount: toYuan(amount), out_request_no: id };
      const { fund_change } = await this.#call('POST', 'trade/refund', request);
      if (fund_change === 'Y') return { id, key, amount, state: 'made' };
    } catch (error) {
      if (!(error instanceof AlipayRejection && REFUND_REFUSALS.has(error.code))) throw error;
      // The refund may have been rejected because an earlier attempt succeeded: refunding the rest of a trade closes it.
      const [made] = await this.#madeRefund(number, key);
      return made ?? { id: '', key, amount, state: 'failed', failure: error.message };
    }
    const [made] = await this.#madeRefund(number, key);
    return made ?? { id, key, amount, state: 'pending' };
  }

  /**
   * Alipay lists trades only by their time of creation. The listing therefore starts earlier, and selects the trades whose links were
   * still payable at `sinceMs`.
   */
  async *list(
    sinceMs: number,
    isWanted: (payment: string) => boolean = () => true,
  ): AsyncGenerator<ProviderPayment> {
    const nowMs = this.clock.wallMs();
    const period = {
      start_time: toBeijingTime(Math.min(nowMs, Math.max(sinceMs - LINK_LIFE_MS_MAX, nowMs - LISTED_MS_MAX))),
      end_time: toBeijingTime(nowMs + CLOCK_SKEW_MS_MAX),
    };
    for (let page = 1; ; page += 1) {
      const query = { ...period, page_no: String(page), page_size: String(PAGE_SIZE) };
      const { detail_list: rows = [] } = await withRetries(this.clock, () =>
        this.#call<{ detail_list?: readonly Fields[] }>('GET', 'data/bill/sell/query', query),
      );
      const recent = rows.filter((row) => (expiryOf(row['merchant_order_no'] ?? '') ?? 0) >= sinceMs);
      yield* fetchEach(this.clock, recent, async ({ merchant_order_no: number, refund_amount: refunded }) => {
        const payment = isWanted(`${PREFIX}${number}`) ? await this.get(`${PREFIX}${number}`) : undefined;
        return payment && refunded ? { refunded: fromYuan(refunded), ...payment } : payment;
      });
      if (rows.length < PAGE_SIZE) return;
    }
  }

  /** A notification has no expiry, because Alipay repeats it for 25 hours. A replay is harmless, since it only causes a query. */
  verify({ body }: ProviderWebhook): string | undefined {
    const fields: Fields = Object.fromEntries(new URLSearchParams(new TextDecoder().decode(body)));
    // The SDK's `checkNotifySign` would decode the values a second time, and fail on a percent sign.
    if (fields['sign_type'] !== 'RSA2' || !this.#alipay.checkNotifySignV2(fields))
      throw new RailkvError(
        'UNAUTHENTICATED',
        "the notification's RSA2 signature is invalid: check Alipay's public key",
      );
    const { app_id: appId, out_trade_no: number = '' } = fields;
    return appId === this.options.appId && expiryOf(number) !== undefined ? `${PREFIX}${number}` : undefined;
  }

  #unopened(number: string, terms: Omit<PaymentTerms, 'payByMs'>): ProviderPayment {
    const { order, amount, currency } = terms;
    return {
      id: `${PREFIX}${number}`,
      order,
      amount,
      currency,
      state: 'open',
      url: this.#link(number, terms),
      refunds: [],
    };
  }

  #link(number: string, terms: Omit<PaymentTerms, 'payByMs'>): string {
    const { order, amount, title } = terms;
    return this.#alipay.pageExecute('alipay.trade.page.pay', 'GET', {
      timestamp: toBeijingTime(this.clock.wallMs()), // The SDK would use the time zone of this machine.
      notifyUrl: this.options.notifyUrl,
      returnUrl: returnUrlOf(this.options.returnUrl, terms),
      bizContent: {
        out_trade_no: number,
        product_code: 'FAST_INSTANT_TRADE_PAY',
        total_amount: toYuan(amount),
        subject: subjectOf(title),
        time_expire: toBeijingTime(expiryOf(number) ?? 0),
        passback_params: passbackOf(order),
      },
    });
  }

  #trade(number: string): Promise<Fields | undefined> {
    return this.#call('POST', 'trade/query', { out_trade_no: number }).catch(ignoring(NO_TRADE));
  }

  /** Returns the refund with this key if it has been paid out, and otherwise an empty list. */
  async #madeRefund(number: string, key: string): Promise<ProviderRefund[]> {
    const id = refundNumberOf(key);
    const request = { out_trade_no: number, out_request_no: id };
    const found = await this.#call('POST', 'trade/fastpay/refund/query', request).catch(ignoring(NO_TRADE));
    if (found?.['refund_status'] !== 'REFUND_SUCCESS') return [];
    return [{ id, key, amount: fromYuan(found['refund_amount']), state: 'made' }];
  }

  async #refundTurn(number: string): Promise<void> {
    const nowMs = this.clock.monotonicMs();
    for (const [each, nextMs] of this.#nextRefundMs) if (nextMs <= nowMs) this.#nextRefundMs.delete(each);
    const startMs = this.#nextRefundMs.get(number) ?? nowMs;
    this.#nextRefundMs.set(number, startMs + REFUND_INTERVAL_MS);
    if (startMs > nowMs) await sleep(this.clock, startMs - nowMs);
  }

  /**
   * Calls version 3 of the API with the SDK's `curl`, which verifies the signature of the response. Its `exec` does not by default.
   * @throws RailkvError SERVER_BUSY if the call may succeed later, and otherwise AlipayRejection.
   */
  async #call<T = Fields>(method: 'GET' | 'POST', path: string, fields: Record<string, string>): Promise<T> {
    await this.#limiter.turn();
    try {
      const request = method === 'GET' ? { query: fields } : { body: fields };
      return (await this.#alipay.curl<T>(method, `/v3/alipay/${path}`, request)).data;
    } catch (error) {
      const { responseHttpStatus: status, code = '' } = error as AlipayRequestError;
      if (status === 429) throw this.#limiter.backOff();
      if (status === undefined)
        throw new RailkvError('SERVER_BUSY', `Alipay did not respond: ${describe(error)}`);
      // The SDK's message for a wrong signature quotes the whole response, which describes the buyer.
      if (status < 400)
        throw new AlipayRejection(
          "the signature of Alipay's response is invalid: check Alipay's public key",
          code,
        );
      const message = `Alipay responded with ${code}: ${describe(error)}`;
      if (status >= 500 || code.endsWith('SYSTEM_ERROR')) throw new RailkvError('SERVER_BUSY', message);
      throw new AlipayRejection(message, code);
    }
  }
}

/**
 * Determines from the trade number which cluster created the payment. A cluster that was restored from a snapshot therefore does
 * not treat the payment links of the original cluster as its own.
 */
function withCreator(recorded: RecordedPayment, number: string, expiresMs: number): RecordedPayment {
  const { order, formerly } = recorded;
  const creator = [order.cluster, ...formerly].find(
    (cluster) => tradeNumberOf({ ...order, cluster }, expiresMs) === number,
  );
  return { ...recorded, order: { ...order, cluster: creator ?? 'unknown' } };
}
