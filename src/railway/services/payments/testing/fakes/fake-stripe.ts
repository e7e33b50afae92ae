/**
 * A stateful imitation of Stripe's Checkout Sessions, refunds and events, with the documented behaviours that are easy to get wrong.
 * Amounts are in Stripe's units. Besides the sandbox bank's cards `declined`, `lost`, `slow` and `unreturnable`, it knows `bounces`
 * (pending, then fails) and `overdrawn` (refunds stay pending for a day).
 */
import { createHmac } from 'node:crypto';
import { DAY_MS } from '../../../../../rules/dates.js';
import type { HttpRequest, HttpResponse } from '../../../http-exchange.js';
import { orderIn } from '../../stripe/stripe-objects.js';
import { type FakeAccount, type FakeOptions, FakeProvider, json, Table } from './fake-provider.js';

export const STRIPE_SECRETS = { secretKey: 'sk_test_only4TheFake', webhookSecret: 'whsec_only4TheFake' };

interface Session extends FakeAccount {
  readonly createdMs: number;
  readonly metadata: Record<string, string>;
  readonly successUrl: string;
  /** The metadata of the PaymentIntent, to which Stripe does not copy that of the session. */
  readonly intentMetadata: Record<string, string>;
  /** The metadata of each refund, by its id. */
  readonly refundMetadata: Record<string, Record<string, string>>;
  dispute?: {
    readonly status: string;
    readonly amount: number;
    readonly balance_transactions: readonly { amount: number }[];
  };
}

interface StripeEvent {
  readonly id: string;
  readonly object: 'event';
  readonly type: string;
  readonly created: number;
  readonly data: { readonly object: object };
}

const seconds = (ms: number): number => Math.floor(ms / 1_000);
const sessionIdOf = ({ id }: Session): string => id.slice('stripe:'.length);
const intentIdOf = (session: Session): string => sessionIdOf(session).replace('cs_test', 'pi');

function metadataIn(form: URLSearchParams, field = 'metadata'): Record<string, string> {
  return Object.fromEntries(
    [...form].flatMap(([name, value]) =>
      name.startsWith(`${field}[`) ? [[name.slice(field.length + 1, -1), value]] : [],
    ),
  );
}

export class FakeStripe extends FakeProvider<Session> {
  /** The most objects in one page of a list. */
  pageMax = 100;
  /** The smallest charge, which at Stripe depends on the account's settlement currency. */
  amountMin = 1;
  /**
   * If set, the next request with an idempotency key fails with status 500, and that response is stored for the key. With
   * `after`, the request takes effect before it fails.
   */
  crashes: 'before' | 'after' | undefined;
  readonly #events: Table<StripeEvent>;
  readonly #responses: Table<{
    readonly request: string;
    readonly response: HttpResponse;
    readonly atMs: number;
  }>;

  /** @param endpoints The webhook URLs, which are used round-robin. */
  constructor(
    options: FakeOptions,
    private readonly endpoints: readonly string[],
  ) {
    super(options);
    this.#events = new Table(options.directory, 'events');
    this.#responses = new Table(options.directory, 'responses');
  }

  /** @param status One that begins with `warning_` is an inquiry, which withdraws no money. Neither does `prevented`. */
  dispute(payment: string, status = 'needs_response', amount?: number): void {
    const session = this.accounts.rows.get(payment) as Session;
    const type = session.dispute === undefined ? 'created' : status === 'won' ? 'closed' : 'funds_withdrawn';
    const disputed = amount ?? session.amount;
    const signs = /^(warning_|prevented)/.test(status) ? [] : status === 'won' ? [-1, 1] : [-1];
    session.dispute = {
      status,
      amount: disputed,
      balance_transactions: signs.map((sign) => ({ amount: sign * disputed })),
    };
    this.#emit(`charge.dispute.${type}`, { object: 'dispute', payment_intent: intentIdOf(session) });
  }

  protected error(status: number, code: string, message: string): HttpResponse {
    const type = status >= 500 ? 'api_error' : code === 'idempotency_error' ? code : 'invalid_request_error';
    return json(status, { error: { type, code, message } });
  }

  /** The first response to an idempotency key is replayed for a day, even if it is an error or out of date. */
  protected api({ method, headers, body }: HttpRequest, url: URL): HttpResponse {
    const secret = headers['authorization']?.replace('Bearer ', '');
    if (secret !== STRIPE_SECRETS.secretKey)
      return this.error(401, 'api_key_invalid', `Invalid API Key provided: ${secret}`);
    if (method === 'GET') return this.#read(url);
    const key = headers['idempotency-key'];
    const form = new URLSearchParams(body);
    if (key === undefined) return this.#write(url.pathname, form);
    if (key.length > 255) return this.error(400, 'parameter_invalid', 'the idempotency key is too long');
    const nowMs = this.options.clock.wallMs();
    const request = `${url.pathname} ${body}`;
    const stored = this.#responses.rows.get(key);
    if (stored !== undefined && nowMs - stored.atMs < DAY_MS)
      return stored.request === request
        ? { ...stored.response, headers: { ...stored.response.headers, 'idempotent-replayed': 'true' } }
        : this.error(400, 'idempotency_error', 'the key was first used with other parameters');
    const { crashes } = this;
    this.crashes = undefined;
    if (crashes === 'after') this.#write(url.pathname, form);
    const response = crashes
      ? this.error(500, 'internal', 'an unknown error occurred')
      : this.#write(url.pathname, form);
    this.#responses.set(key, { request, response, atMs: nowMs });
    return response;
  }

  protected page({ pathname }: URL, card: string | undefined): HttpResponse {
    const session = this.accounts.rows.get(`stripe:${pathname.split('/').at(-1)}`);
    if (session?.state !== 'open') return json(404, {});
    if (card === undefined || card === 'declined') return json(200, {});
    session.card = card;
    if (card === 'slow' || card === 'bounces') {
      session.state = 'pending';
      session.dueMs = this.options.clock.wallMs() + 10_000;
    } else this.#receive(session);
    this.#changed('checkout.session.completed', session);
    return { status: 303, headers: { location: session.successUrl }, body: '' };
  }

  protected due(session: Session): void {
    if (session.state === 'pending') {
      if (session.card === 'bounces') session.state = 'closed';
      else this.#receive(session);
      this.#changed(`checkout.session.async_payment_${session.paid ? 'succeeded' : 'failed'}`, session);
      return;
    }
    for (const refund of session.refunds) {
      const fails = session.card === 'unreturnable' && refund === session.refunds[0];
      if (!fails && refund.state !== 'pending') continue;
      refund.state = fails ? 'failed' : 'made';
      this.#emit(fails ? 'refund.failed' : 'refund.updated', this.#refund(session, refund));
    }
  }

  #read({ pathname, searchParams: query }: URL): HttpResponse {
    const sessions = [...this.accounts.rows.values()];
    const ofIntent = sessions.filter((each) => intentIdOf(each) === query.get('payment_intent'));
    const refundsOf = (some: Session[]) =>
      some.flatMap((each) => each.refunds.map((refund) => this.#refund(each, refund)));
    if (pathname === '/v1/checkout/sessions')
      return this.#list(
        (query.has('payment_intent') ? ofIntent : sessions).map((each) => this.#session(each)),
        query,
      );
    if (pathname === '/v1/payment_intents' || pathname === '/v1/charges') return this.#list([], query);
    if (pathname === '/v1/refunds') return this.#list(refundsOf(ofIntent), query);
    if (pathname === '/v1/disputes')
      return this.#list(
        ofIntent.flatMap(({ id, dispute }) => (dispute ? { id: `du_${id}`, ...dispute } : [])),
        query,
      );
    if (pathname === '/v1/events') {
      const types = [...query].flatMap(([name, type]) => (name.startsWith('types[') ? [type] : []));
      const since = Math.max(
        Number(query.get('created[gte]')),
        seconds(this.options.clock.wallMs() - 30 * DAY_MS),
      );
      return this.#list(
        [...this.#events.rows.values()].filter(
          ({ type, created }) => types.includes(type) && created >= since,
        ),
        query,
      );
    }
    const id = pathname.split('/').at(-1);
    const session = this.accounts.rows.get(`stripe:${id}`);
    const found = session
      ? this.#session(session, query.get('expand[0]') === 'payment_intent.latest_charge')
      : refundsOf(sessions).find((refund) => refund.id === id);
    return found ? json(200, found) : this.error(404, 'resource_missing', `No such object: ${id}`);
  }

  /** Responds with one page, newest first. */
  #list(oldestFirst: readonly { readonly id: string }[], query: URLSearchParams): HttpResponse {
    const all = oldestFirst.toReversed();
    const rest = all.slice(all.findIndex(({ id }) => id === query.get('starting_after')) + 1);
    const data = rest.slice(0, Math.min(this.pageMax, Number(query.get('limit') ?? 10)));
    return json(200, { object: 'list', data, has_more: rest.length > data.length });
  }

  #write(path: string, form: URLSearchParams): HttpResponse {
    if (Object.entries(metadataIn(form)).some(([name, value]) => name.length > 40 || value.length > 500))
      return this.error(400, 'parameter_invalid', 'a metadata key or value is too long');
    if (path === '/v1/checkout/sessions') return this.#create(form);
    if (path === '/v1/refunds') return this.#createRefund(form);
    const session = this.accounts.rows.get(`stripe:${/([^/]+)\/expire$/.exec(path)?.[1]}`);
    if (session === undefined) return this.error(404, 'resource_missing', 'No such session');
    if (session.state !== 'open')
      return this.error(400, 'status_invalid', 'Only an open session can be expired');
    session.state = 'closed';
    this.#changed('checkout.session.expired', session);
    return json(200, this.#session(session));
  }

  #create(form: URLSearchParams): HttpResponse {
    const nowMs = this.options.clock.wallMs();
    const amount = Number(form.get('line_items[0][price_data][unit_amount]'));
    const currency = form.get('line_items[0][price_data][currency]') ?? '';
    const problem = [
      form.has('expires_at') &&
        Number(form.get('expires_at')) < seconds(nowMs) + 1_800 &&
        'expires_at is less than 30 minutes away',
      form.has('payment_method_types[0]') && 'unknown parameter payment_method_types',
      !form.get('line_items[0][price_data][product_data][name]') && 'the product has no name',
      !/^[a-z]{3}$/.test(currency) && 'the currency must be in lower case',
      ['isk', 'ugx'].includes(currency) && amount % 100 !== 0 && 'the amount must be a multiple of 100',
      !(Number.isInteger(amount) && amount > 0) && 'the amount must be a positive integer',
    ].find((each) => each !== false);
    if (problem !== undefined) return this.error(400, 'parameter_invalid', problem);
    if (amount < this.amountMin)
      return this.error(400, 'amount_too_small', 'The amount must convert to at least 50 cents');
    const metadata = metadataIn(form);
    const session: Session = {
      id: `stripe:cs_test_${this.accounts.rows.size + 1}`,
      order: orderIn(metadata) ?? { cluster: '', reference: '', buyer: '' },
      amount,
      currency: currency.toUpperCase(),
      state: 'open',
      refunds: [],
      createdMs: nowMs,
      metadata,
      intentMetadata: metadataIn(form, 'payment_intent_data[metadata]'),
      successUrl: form.get('success_url') ?? '',
      refundMetadata: {},
    };
    this.save(session);
    return json(200, this.#session(session));
  }

  /** A refund that is refused leaves no object behind. */
  #createRefund(form: URLSearchParams): HttpResponse {
    const session = [...this.accounts.rows.values()].find(
      (each) => intentIdOf(each) === form.get('payment_intent'),
    );
    if (session?.paid === undefined) return this.error(400, 'resource_missing', 'No such charge');
    if (session.dispute?.status.startsWith('warning_') === false)
      return this.error(400, 'charge_disputed', 'The charge has been charged back');
    const amount = Number(form.get('amount'));
    const left = session.refunds.reduce(
      (sum, each) => sum - (each.state === 'failed' ? 0 : each.amount),
      session.amount,
    );
    if (amount > left)
      return this.error(400, 'amount_too_large', 'The refund is greater than the unrefunded amount');
    const id = `re_${intentIdOf(session)}_${session.refunds.length + 1}`;
    const refund = { id, key: '', amount, state: session.card === 'overdrawn' ? 'pending' : 'made' } as const;
    const nowMs = this.options.clock.wallMs();
    if (refund.state === 'pending') session.dueMs = nowMs + DAY_MS;
    if (session.card === 'unreturnable' && session.refunds.length === 0) session.dueMs = nowMs + 3 * DAY_MS;
    session.refunds.push(refund);
    session.refundMetadata[id] = metadataIn(form);
    this.save(session);
    this.#emit('refund.created', this.#refund(session, refund));
    return json(200, this.#refund(session, refund));
  }

  #receive(session: Session): void {
    session.state = 'paid';
    session.paid = { amount: session.amount, currency: session.currency, atMs: this.options.clock.wallMs() };
  }

  #session(session: Session, expands = false) {
    const { state, paid, card } = session;
    const intent = {
      id: intentIdOf(session),
      status: paid ? 'succeeded' : state === 'pending' ? 'processing' : 'requires_payment_method',
      latest_charge: paid ? { created: seconds(paid.atMs), disputed: session.dispute !== undefined } : null,
    };
    return {
      id: sessionIdOf(session),
      object: 'checkout.session',
      created: seconds(session.createdMs),
      amount_total: session.amount,
      currency: session.currency.toLowerCase(),
      metadata: session.metadata,
      status: state === 'open' ? 'open' : card === undefined ? 'expired' : 'complete',
      payment_status: paid ? 'paid' : 'unpaid',
      payment_intent: card === undefined ? null : expands ? intent : intent.id,
      url: state === 'open' ? `${this.address}/c/pay/${sessionIdOf(session)}` : null,
    };
  }

  #refund(session: Session, { id, amount, state }: Session['refunds'][number]) {
    return {
      id,
      object: 'refund',
      amount,
      currency: session.currency.toLowerCase(),
      payment_intent: intentIdOf(session),
      metadata: session.refundMetadata[id],
      status: state === 'made' ? 'succeeded' : state,
      ...(state === 'failed' && { failure_reason: 'expired_or_canceled_card' }),
    };
  }

  #changed(type: string, session: Session): void {
    this.save(session);
    this.#emit(type, this.#session(session), session.card !== 'lost');
  }

  #emit(type: string, object: object, isDelivered = true): void {
    const { clock } = this.options;
    const id = `evt_${this.#events.rows.size + 1}`;
    const event = { id, object: 'event', type, created: seconds(clock.wallMs()), data: { object } } as const;
    this.#events.set(id, event);
    const body = JSON.stringify(event);
    let turn = this.#events.rows.size;
    const signed = (): HttpRequest => {
      const time = seconds(clock.wallMs());
      const signature = createHmac('sha256', STRIPE_SECRETS.webhookSecret)
        .update(`${time}.${body}`)
        .digest('hex');
      turn += 1;
      const url = this.endpoints[turn % this.endpoints.length] ?? '';
      return { method: 'POST', url, headers: { 'stripe-signature': `t=${time},v1=${signature}` }, body };
    };
    if (isDelivered) this.post(signed, ({ status }) => status === 200);
  }
}
