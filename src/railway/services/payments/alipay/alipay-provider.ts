/**
 * Implements `PaymentProvider` with Alipay's page payment and mobile website payment, through Alipay's own SDK. A payment is a signed link. Alipay creates its
 * trade only when the buyer scans the code or logs in, and until then the link can be neither queried nor withdrawn.
 */

import type { KeyObject } from 'node:crypto';
import type { AlipayRequestError, AlipaySdk } from 'alipay-sdk';
import { formatAmount } from '../../../../client/index.js';
import { describe } from '../../../../env/describe.js';
import type { Clock } from '../../../../env/env.js';
import { sleep } from '../../../../env/sleep.js';
import { RailkvError } from '../../../../proto/errors.js';
import { DAY_MS } from '../../../../rules/dates.js';
import { noSuchPayment } from '../payments.js';
import {
  hasUnknownOrder,
  type PaymentProvider,
  type PaymentTerms,
  type ProviderPayment,
  type ProviderRefund,
  type ProviderWebhook,
  type RecordedPayment,
  returnUrlOf,
  UNKNOWN_ORDER,
} from '../provider.js';
import { CALL_TIMEOUT_MS, fetchEach, probeOf, RateLimiter, withRetries } from '../provider-calls.js';
import { RefusedCalls } from '../refused-calls.js';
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
  /** True if the account has Alipay's product for mobile websites, which buyers on a phone then get. */
  readonly mobileWebsite?: boolean | undefined;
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
const QUERY_MS_MAX = 30 * DAY_MS;
/** The daily sweep reads the trades of this period. */
const LISTED_MS_MAX = 12 * QUERY_MS_MAX;
const PAGE_SIZE = 1_000;
const RETURN_URL_LENGTH_MAX = 256;
/** The daily sweep for late refunds is at 04:00 in Beijing, when few buyers need the rate limit. */
const SWEEP_UTC_MS = 20 * 3_600_000;
const sweepDayOf = (ms: number): number => Math.floor((ms - SWEEP_UTC_MS) / DAY_MS);

const NO_TRADE = 'ACQ.TRADE_NOT_EXIST';
/** The codes after which the same call may succeed, whatever their HTTP status. */
const TRANSIENT = /SYSTEM_ERROR$|SYSTEM_BUSY$/;
/** The codes with which Alipay refuses an interface to the application. */
const DENIED = /insufficient-isv-permissions$|ACCESS_FORBIDDEN$/;
const PROBED_TRADE = 'railkv_probe';

type Fields = Readonly<Partial<Record<string, string>>>;

/** The latest refund of a trade. Both fields tell when the next refund may be sent, on the monotonic clock. */
interface RefundTurn {
  readonly nextMs: Promise<number>;
  /** Infinite until the refund's call has ended. */
  endMs: number;
}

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
  /** Calls each interface that moves no money, because Alipay grants a permission for each. */
  readonly probe: () => Promise<void>;
  readonly #alipay: AlipaySdk;
  readonly #limiter: RateLimiter;
  readonly #refused: RefusedCalls;
  readonly #refundTurns = new Map<string, RefundTurn>();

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
    this.#refused = new RefusedCalls(clock);
    this.probe = probeOf(
      () => this.#trade(PROBED_TRADE),
      [
        () => this.#madeRefund(PROBED_TRADE, PROBED_TRADE),
        () => this.#call('POST', 'trade/close', { out_trade_no: PROBED_TRADE }).catch(ignoring(NO_TRADE)),
        () => this.#bill(clock.wallMs() - 60_000, clock.wallMs(), 1),
      ],
    );
  }

  priceProblem(currency: string, amount = 1): string | undefined {
    if (currency !== 'CNY') return `Alipay charges only in CNY, and the fares are in ${currency}`;
    if (amount >= 1 && amount <= AMOUNT_MAX) return undefined;
    return `Alipay charges CNY 0.01 to ${formatAmount(AMOUNT_MAX, currency)}, and the price is ${formatAmount(amount, currency)}`;
  }

  refusal(): string | undefined {
    return this.#refused.current();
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
    const order = orderInPassback(trade['passback_params']) ?? terms?.order ?? UNKNOWN_ORDER;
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
    try {
      const request = { out_trade_no: number, refund_amount: toYuan(amount), out_request_no: id };
      const { fund_change } = await this.#sendRefund(number, request);
      if (fund_change === 'Y') return { id, key, amount, state: 'made' };
    } catch (error) {
      // Every business error counts as a failure, which is safe because a retry has the same refund number.
      if (!(error instanceof AlipayRejection && error.code.startsWith('ACQ.'))) throw error;
      // The refund may have been rejected because an earlier attempt succeeded: refunding the rest of a trade closes it.
      const [made] = await this.#madeRefund(number, key);
      return (
        made ?? {
          id: '',
          key,
          amount,
          state: 'failed',
          failure: error.message,
          ...(error.code === 'ACQ.NOT_ALLOW_PARTIAL_REFUND' && { needsWhole: true }),
        }
      );
    }
    const [made] = await this.#madeRefund(number, key);
    return made ?? { id, key, amount, state: 'pending' };
  }

  /**
   * Alipay lists trades only by their time of creation. The listing therefore starts earlier, and selects the trades whose links were
   * still payable at `sinceMs`, or that were refunded since then. A listing that spans the daily sweep time reads all 360 days, to
   * find the older trades that were refunded in Alipay's console since the previous sweep.
   */
  async *list(
    sinceMs: number,
    isWanted: (payment: string) => boolean = () => true,
  ): AsyncGenerator<ProviderPayment> {
    const nowMs = this.clock.wallMs();
    const sweeps = sweepDayOf(sinceMs) < sweepDayOf(nowMs);
    const fromMs = sweeps ? nowMs - LISTED_MS_MAX : Math.min(nowMs, sinceMs - LINK_LIFE_MS_MAX);
    const refundedFromMs = sinceMs - CLOCK_SKEW_MS_MAX - (sweeps ? DAY_MS : 0);
    const isRecent = ({ merchant_order_no: number = '', gmt_refund: refundedAt }: Fields): boolean => {
      const expiresMs = expiryOf(number);
      return (
        expiresMs !== undefined &&
        (expiresMs >= sinceMs || fromBeijingTime(refundedAt ?? '') >= refundedFromMs)
      );
    };
    for await (const rows of this.#bills(fromMs, nowMs + CLOCK_SKEW_MS_MAX)) {
      yield* fetchEach(
        this.clock,
        rows.filter(isRecent),
        async ({ merchant_order_no: number, refund_amount: refunded }) => {
          const payment = isWanted(`${PREFIX}${number}`) ? await this.get(`${PREFIX}${number}`) : undefined;
          return payment && refunded ? { refunded: fromYuan(refunded), ...payment } : payment;
        },
      );
    }
  }

  /** A notification has no expiry, because Alipay repeats it for 25 hours. A replay is harmless, since it only causes a query. */
  verify(webhook: ProviderWebhook): string | undefined {
    const fields = fieldsOf(webhook);
    // The SDK's `checkNotifySign` would decode the values a second time, and fail on a percent sign.
    if (fields['sign_type'] !== 'RSA2' || !this.#alipay.checkNotifySignV2(fields))
      throw new RailkvError(
        'UNAUTHENTICATED',
        "the notification's RSA2 signature is invalid: check Alipay's public key",
      );
    const { app_id: appId, out_trade_no: number = '' } = fields;
    return appId === this.options.appId && expiryOf(number) !== undefined ? `${PREFIX}${number}` : undefined;
  }

  /** Alipay promises `passback_params` only in the signed notification, so that names the order if the query does not. */
  async getNotified(id: string, webhook: ProviderWebhook): Promise<ProviderPayment> {
    const payment = await this.get(id);
    const order =
      payment &&
      (hasUnknownOrder(payment) ? orderInPassback(fieldsOf(webhook)['passback_params']) : payment.order);
    if (payment === undefined || order === undefined) throw noSuchPayment(id);
    return { ...payment, order };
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

  /** @throws RailkvError INVALID_REQUEST if the caller's return address is too long. */
  #link(number: string, terms: Omit<PaymentTerms, 'payByMs'>): string {
    const { order, amount, title } = terms;
    if (terms.returnUrl !== undefined && terms.returnUrl.length > RETURN_URL_LENGTH_MAX)
      throw new RailkvError(
        'INVALID_REQUEST',
        `the return address has ${terms.returnUrl.length} characters, and Alipay allows ${RETURN_URL_LENGTH_MAX}: use a shorter one`,
        { metadata: { field: 'return_url' } },
      );
    const returnUrl = returnUrlOf(this.options.returnUrl, terms);
    // The configured address can become too long with a long reference. The buyer then stays on Alipay's page after paying.
    const fits = returnUrl.length <= RETURN_URL_LENGTH_MAX;
    const [method, product] =
      terms.onPhone && this.options.mobileWebsite
        ? ['alipay.trade.wap.pay', { product_code: 'QUICK_WAP_WAY', ...(fits && { quit_url: returnUrl }) }]
        : ['alipay.trade.page.pay', { product_code: 'FAST_INSTANT_TRADE_PAY' }];
    return this.#alipay.pageExecute(method, 'GET', {
      timestamp: toBeijingTime(this.clock.wallMs()), // The SDK would use the time zone of this machine.
      notifyUrl: this.options.notifyUrl,
      ...(fits && { returnUrl }),
      bizContent: {
        out_trade_no: number,
        ...product,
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

  /** Sends a refund. Alipay's interval counts from the previous response, because a request may reach Alipay late. */
  async #sendRefund(number: string, request: Record<string, string>): Promise<Fields> {
    const previous = this.#refundTurns.get(number);
    const sent = (async (): Promise<Fields> => {
      const waitMs = ((await previous?.nextMs) ?? 0) - this.clock.monotonicMs();
      if (waitMs > 0) await sleep(this.clock, waitMs);
      return await this.#call('POST', 'trade/refund', request);
    })();
    const ended = (): number => {
      const nowMs = this.clock.monotonicMs();
      for (const [each, { endMs }] of this.#refundTurns) if (endMs <= nowMs) this.#refundTurns.delete(each);
      turn.endMs = nowMs + REFUND_INTERVAL_MS;
      return turn.endMs;
    };
    const turn: RefundTurn = { nextMs: sent.then(ended, ended), endMs: Number.POSITIVE_INFINITY };
    this.#refundTurns.set(number, turn);
    return await sent;
  }

  async *#bills(fromMs: number, toMs: number): AsyncGenerator<readonly Fields[]> {
    for (let endMs = toMs; endMs > fromMs; endMs -= QUERY_MS_MAX)
      for (let page = 1, isFull = true; isFull; page += 1) {
        const rows = await withRetries(this.clock, () =>
          this.#bill(Math.max(fromMs, endMs - QUERY_MS_MAX), endMs, page),
        );
        isFull = rows.length >= PAGE_SIZE;
        yield rows;
      }
  }

  async #bill(fromMs: number, toMs: number, page: number): Promise<readonly Fields[]> {
    const { detail_list: rows = [] } = await this.#call<{ detail_list?: readonly Fields[] }>(
      'GET',
      'data/bill/sell/query',
      {
        start_time: toBeijingTime(fromMs),
        end_time: toBeijingTime(toMs),
        page_no: String(page),
        page_size: String(PAGE_SIZE),
      },
    );
    return rows;
  }

  /**
   * Calls version 3 of the API with the SDK's `curl`, which verifies the signature of the response. Its `exec` does not by default.
   * @throws RailkvError SERVER_BUSY if the call may succeed later, and otherwise AlipayRejection.
   */
  async #call<T = Fields>(method: 'GET' | 'POST', path: string, fields: Record<string, string>): Promise<T> {
    await this.#limiter.turn();
    try {
      const request = method === 'GET' ? { query: fields } : { body: fields };
      const { data } = await this.#alipay.curl<T>(method, `/v3/alipay/${path}`, request);
      this.#refused.accepted(path);
      return data;
    } catch (error) {
      const { responseHttpStatus: status, code = '' } = error as AlipayRequestError;
      if (status === 429 || code.endsWith('SYSTEM_RATE_LIMIT')) throw this.#limiter.backOff();
      if (status === undefined)
        throw new RailkvError('SERVER_BUSY', `Alipay did not respond: ${describe(error)}`);
      // The SDK's message for a wrong signature quotes the whole response, which describes the buyer.
      if (status < 400)
        throw new AlipayRejection(
          "the signature of Alipay's response is invalid: check Alipay's public key",
          code,
        );
      const message = `Alipay responded with ${code}: ${describe(error)}`;
      if (status >= 500 || TRANSIENT.test(code)) throw new RailkvError('SERVER_BUSY', message);
      if (status === 401 || status === 403 || DENIED.test(code)) this.#refused.refused(path, message);
      else this.#refused.accepted(path);
      // The refund query also returns this code without its prefix.
      throw new AlipayRejection(message, code === 'TRADE_NOT_EXIST' ? NO_TRADE : code);
    }
  }
}

const fieldsOf = ({ body }: ProviderWebhook): Fields =>
  Object.fromEntries(new URLSearchParams(new TextDecoder().decode(body)));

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
