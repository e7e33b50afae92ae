/**
 * A stateful imitation of Alipay's page payment and of its API for trades, with the documented behaviours that are easy to get
 * wrong. It supports the sandbox bank's test cards `declined`, `lost` and `unreturnable`. A refund that Alipay has made cannot
 * fail later, so `unreturnable` instead makes the fake reject refunds for three days, for lack of balance.
 */
import { type KeyObject, sign, verify } from 'node:crypto';
import { DAY_MS } from '../../../../../rules/dates.js';
import type { HttpRequest, HttpResponse } from '../../../http-exchange.js';
import { orderInPassback } from '../../alipay/alipay-fields.js';
import { type FakeAccount, type FakeOptions, FakeProvider, json } from './fake-provider.js';

export const ALIPAY_APP_ID = '2021000000000001';

type Fields = Partial<Record<string, string>>;

interface Trade extends FakeAccount {
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly link: Fields;
  readonly content: Fields;
  refundedMs?: number;
}

const PRODUCTS = new Set([
  'alipay.trade.page.pay FAST_INSTANT_TRADE_PAY',
  'alipay.trade.wap.pay QUICK_WAP_WAY',
]);
const NUMBER = /^\w{1,64}$/;
const YUAN = /^\d+\.\d\d$/;
const yuan = (fen: number): string => (fen / 100).toFixed(2);
const fen = (text = ''): number => Math.round(100 * Number(text));
const BEIJING = new Intl.DateTimeFormat('sv-SE', {
  timeZone: 'Asia/Shanghai',
  dateStyle: 'short',
  timeStyle: 'medium',
});
const timeOf = (text = ''): number => Date.parse(`${text} GMT+0800`);
const refundedOf = ({ refunds }: Trade): number => refunds.reduce((sum, { amount }) => sum + amount, 0);

/** The text that a form's signature covers: its fields in alphabetical order, without URL encoding. */
const signedText = (fields: Fields): Buffer =>
  Buffer.from(
    Object.keys(fields)
      .sort()
      .map((name) => `${name}=${fields[name]}`)
      .join('&'),
  );

export class FakeAlipay extends FakeProvider<Trade> {
  /** If true, a fully refunded trade does not show that it was ever paid. Alipay's documentation does not say whether it does. */
  hidesPayDate = false;
  /** If true, only notifications contain `passback_params`. Alipay's documents disagree on whether a query returns the field. */
  hidesPassback = false;
  /** If set, every refund is refused with this code. */
  refundRefusal: string | undefined;
  /** If set, the next query of the bill fails with this code and status 400. */
  billError: string | undefined;

  /**
   * @param alipayKey The private key with which the fake signs.
   * @param appKey The key with which it verifies the application's signatures.
   */
  constructor(
    options: FakeOptions,
    private readonly alipayKey: KeyObject,
    private readonly appKey: KeyObject,
  ) {
    super(options);
  }

  /** Returns a signed notification. */
  notification(fields: Fields): string {
    const signature = sign('sha256', signedText(fields), this.alipayKey).toString('base64');
    return new URLSearchParams({ ...fields, sign_type: 'RSA2', sign: signature }).toString();
  }

  protected error(status: number, code: string, message = code): HttpResponse {
    return json(status, { code, message });
  }

  protected api(
    { method, url: target, headers, body }: HttpRequest,
    { pathname, searchParams }: URL,
  ): HttpResponse {
    const [, auth, signature = ''] =
      /^ALIPAY-SHA256withRSA (.*),sign=(.*)$/.exec(headers['authorization'] ?? '') ?? [];
    if (!this.#isSigned(Buffer.from(`${auth}\n${method}\n${target}\n${body}\n`), signature))
      return this.error(401, 'invalid-signature');
    if (pathname === '/v3/alipay/data/bill/sell/query') return this.#bill(Object.fromEntries(searchParams));
    const fields = JSON.parse(body) as Fields;
    const trade = this.#trade(fields['out_trade_no']);
    if (trade === undefined)
      return this.error(400, pathname.endsWith('refund/query') ? 'TRADE_NOT_EXIST' : 'ACQ.TRADE_NOT_EXIST');
    switch (pathname) {
      case '/v3/alipay/trade/query':
        return this.#signed({
          ...this.#fieldsOf(trade),
          ...(this.hidesPassback && { passback_params: undefined }),
        });
      case '/v3/alipay/trade/close':
        if (trade.state !== 'open') return this.error(400, 'ACQ.TRADE_STATUS_ERROR');
        this.save({ ...trade, state: 'closed' });
        return this.#signed({ out_trade_no: fields['out_trade_no'] });
      case '/v3/alipay/trade/refund':
        return this.#refund(trade, fields);
      case '/v3/alipay/trade/fastpay/refund/query': {
        const refund = trade.refunds.find(({ id }) => id === fields['out_request_no']);
        return this.#signed(
          refund ? { refund_status: 'REFUND_SUCCESS', refund_amount: yuan(refund.amount) } : {},
        );
      }
      default:
        return this.error(404, 'unknown-path');
    }
  }

  /** Serves the payment page. Alipay creates the trade only at this point, when the buyer opens the link. */
  protected page({ searchParams }: URL, card: string | undefined): HttpResponse {
    const { sign: signature = '', ...link }: Fields = Object.fromEntries(searchParams);
    if (!this.#isSigned(signedText(link), signature)) return this.error(400, 'invalid-signature');
    const content = JSON.parse(link['biz_content'] ?? '') as Fields;
    const trade = this.#trade(content['out_trade_no']) ?? this.#open(link, content);
    if (typeof trade === 'string') return this.error(400, 'INVALID_PARAMETER', trade);
    if (trade.state !== 'open') return this.error(400, 'ACQ.TRADE_HAS_CLOSE');
    if (card === undefined || card === 'declined') return json(200, {});
    const paid: Trade = {
      ...trade,
      card,
      state: 'paid',
      paid: { amount: trade.amount, currency: 'CNY', atMs: this.options.clock.wallMs() },
    };
    this.save(paid);
    // The percent sign breaks a verifier that decodes the values twice.
    const body = this.notification({ ...this.#fieldsOf(paid), app_id: link['app_id'], body: '100% paid' });
    const request = { method: 'POST', url: link['notify_url'] ?? '', headers: {}, body };
    if (card !== 'lost')
      this.post(
        () => request,
        (response) => response.body === 'success',
      );
    return { status: 302, headers: { location: link['return_url'] ?? '' }, body: '' };
  }

  protected due(trade: Trade): void {
    trade.card = 'good';
  }

  /** Creates a trade, or returns what is wrong with its link. */
  #open(link: Fields, content: Fields): Trade | string {
    const {
      out_trade_no: number = '',
      total_amount: total = '',
      subject = '',
      passback_params: passback = '',
    } = content;
    const nowMs = this.options.clock.wallMs();
    const expiresMs =
      content['time_expire'] === undefined ? nowMs + 15 * DAY_MS : timeOf(content['time_expire']);
    if (!PRODUCTS.has(`${link['method']} ${content['product_code']}`)) return 'method';
    if ((link['return_url'] ?? '').length > 256) return 'return_url';
    if (!(Math.abs(timeOf(link['timestamp']) - nowMs) < 3_600_000)) return 'timestamp';
    if (!NUMBER.test(number)) return 'out_trade_no';
    if (!YUAN.test(total)) return 'total_amount';
    if (subject === '' || /[/=&]/.test(subject)) return 'subject';
    if (passback.length > 512) return 'passback_params';
    if (!(expiresMs - nowMs >= 60_000)) return 'time_expire';
    const order = orderInPassback(passback) ?? { cluster: '', reference: '', buyer: '' };
    const trade: Trade = {
      id: `alipay:${number}`,
      order,
      amount: fen(total),
      currency: 'CNY',
      state: 'open',
      refunds: [],
      createdMs: nowMs,
      expiresMs,
      link,
      content,
    };
    this.save(trade);
    return trade;
  }

  #trade(number: string | undefined): Trade | undefined {
    const trade = this.accounts.rows.get(`alipay:${number}`);
    if (trade?.state === 'open' && trade.expiresMs <= this.options.clock.wallMs()) trade.state = 'closed';
    return trade;
  }

  /** Refunds a trade. A refused refund is not recorded. Repeating a successful refund succeeds with `fund_change: N`. */
  #refund(trade: Trade, { out_request_no: id = '', refund_amount: text = '' }: Fields): HttpResponse {
    const nowMs = this.options.clock.wallMs();
    const amount = fen(text);
    if (!NUMBER.test(id) || !YUAN.test(text)) return this.error(400, 'ACQ.INVALID_PARAMETER');
    if (trade.refunds.some((refund) => refund.id === id))
      return this.#signed({ fund_change: 'N', refund_fee: yuan(refundedOf(trade)) });
    if (trade.paid === undefined) return this.error(400, 'ACQ.TRADE_STATUS_ERROR');
    if (this.refundRefusal !== undefined) return this.error(400, this.refundRefusal);
    if (amount > trade.amount - refundedOf(trade)) return this.error(400, 'ACQ.REFUND_AMT_NOT_EQUAL_TOTAL');
    if (trade.card === 'coupon' && amount < trade.amount)
      return this.error(400, 'ACQ.NOT_ALLOW_PARTIAL_REFUND');
    if (nowMs < (trade.refundedMs ?? 0) + 3_000)
      return this.error(400, 'ACQ.SYSTEM_ERROR', 'two refunds within 3 s');
    if (trade.card === 'unreturnable') {
      this.save({ ...trade, dueMs: trade.dueMs ?? nowMs + 3 * DAY_MS });
      return this.error(400, 'ACQ.SELLER_BALANCE_NOT_ENOUGH');
    }
    trade.refunds.push({ id, key: '', amount, state: 'made' });
    this.save({ ...trade, refundedMs: nowMs });
    return this.#signed({ fund_change: 'Y', refund_fee: yuan(refundedOf(trade)) });
  }

  /** Lists trades by their time of creation, and without `passback_params`. */
  #bill({ start_time, end_time, page_no, page_size }: Fields): HttpResponse {
    const { billError } = this;
    this.billError = undefined;
    if (billError !== undefined) return this.error(400, billError);
    const [fromMs, toMs, size] = [timeOf(start_time), timeOf(end_time), Number(page_size)];
    if (!(toMs - fromMs <= 31 * DAY_MS && size >= 1_000 && size <= 2_000))
      return this.error(400, 'INVALID_PARAMETER');
    const rows = [...this.accounts.rows.values()]
      .filter(({ createdMs }) => createdMs >= fromMs && createdMs < toMs)
      .map((trade) => ({
        merchant_order_no: trade.content['out_trade_no'],
        refund_amount: yuan(refundedOf(trade)),
        ...(trade.refundedMs !== undefined && { gmt_refund: BEIJING.format(trade.refundedMs) }),
      }))
      .slice(size * (Number(page_no) - 1), size * Number(page_no));
    return this.#signed(rows.length === 0 ? {} : { detail_list: rows });
  }

  #fieldsOf(trade: Trade): Fields {
    const { paid, state, content, amount } = trade;
    const isClosed = state === 'closed' || refundedOf(trade) === amount;
    return {
      out_trade_no: content['out_trade_no'],
      total_amount: yuan(amount),
      passback_params: content['passback_params'],
      trade_status: isClosed ? 'TRADE_CLOSED' : paid ? 'TRADE_SUCCESS' : 'WAIT_BUYER_PAY',
      ...(paid && { buyer_pay_amount: yuan(amount - 1) }), // The buyer has used a coupon.
      ...(paid && !(isClosed && this.hidesPayDate) && { send_pay_date: BEIJING.format(paid.atMs) }),
    };
  }

  #isSigned(text: Buffer, signature: string): boolean {
    return verify('sha256', text, this.appKey, Buffer.from(signature, 'base64'));
  }

  #signed(value: object): HttpResponse {
    const [timestamp, nonce] = [String(this.options.clock.wallMs()), String(this.calls)];
    const signature = sign(
      'sha256',
      Buffer.from(`${timestamp}\n${nonce}\n${JSON.stringify(value)}\n`),
      this.alipayKey,
    );
    return json(200, value, {
      'alipay-timestamp': timestamp,
      'alipay-nonce': nonce,
      'alipay-signature': signature.toString('base64'),
    });
  }
}
