/** Implements `PaymentProvider` with Stripe Checkout, through Stripe's own SDK. A payment is a Checkout Session. */
import { createHash } from 'node:crypto';
import type Stripe from 'stripe';
import { describe } from '../../../../env/describe.js';
import type { Clock } from '../../../../env/env.js';
import { RailkvError } from '../../../../proto/errors.js';
import { noSuchPayment } from '../payments.js';
import {
  type PaymentProvider,
  type PaymentTerms,
  type ProviderPayment,
  type ProviderRefund,
  type ProviderWebhook,
  returnUrlOf,
} from '../provider.js';
import { CALL_TIMEOUT_MS, fetchEach, probeOf, RateLimiter, withRetries } from '../provider-calls.js';
import { RefusedCalls } from '../refused-calls.js';
import { chargeProblem, precisionProblem, toStripe } from './stripe-amounts.js';
import {
  chargeOf,
  INTENT_PREFIX,
  metadataOf,
  orderIn,
  PREFIX,
  paymentNamedBy,
  paymentOf,
  refundOf,
} from './stripe-objects.js';

export interface StripeOptions {
  /** The base URL of the API. It has no default, so that no test can reach Stripe by accident. */
  readonly address: string;
  readonly secretKey: string;
  /** The signing secret of the webhook endpoint. */
  readonly webhookSecret: string;
  /** The page to which the buyer returns, with `{reference}` in place of the order's reference. */
  readonly returnUrl: string;
  /** The payment methods that Stripe may offer, such as `card`. */
  readonly methods: readonly string[];
  readonly callsPerSecond: number;
}

/** The events that report a change of a payment. */
const EVENT_TYPES = [
  'checkout.session.completed',
  'checkout.session.expired',
  'checkout.session.async_payment_succeeded',
  'checkout.session.async_payment_failed',
  'refund.created',
  'refund.updated',
  'refund.failed',
  'charge.dispute.created',
  'charge.dispute.funds_withdrawn',
  'charge.dispute.closed',
];
const PAGE_SIZE = 100;
const WEBHOOK_TOLERANCE_S = 300;
/** The maximum number of idempotency keys that one request tries. It moves to the next key when Stripe replays a stored error. */
const KEYS_MAX = 10;
/** How long a caller should wait after Stripe has rejected the key, which only an operator can correct. */
const DENIED_RETRY_MS = 30_000;
const CREATE = 'create a Checkout Session';

/** An error response of Stripe. It replaces the SDK's error, which carries the request's details and must not reach a log. */
class StripeRejection extends Error {
  constructor(
    message: string,
    readonly status: number,
    readonly code: string | undefined,
    /** True if Stripe did not run the request, but repeated its stored response to the idempotency key. */
    readonly isReplay: boolean,
  ) {
    super(message);
  }
}

export class StripeProvider implements PaymentProvider {
  readonly name = 'stripe';
  readonly webhookReply = 'ok\n';
  readonly callsPerSecond: number;
  /** Reads each resource that railkv needs, because a restricted key has a permission for each. */
  readonly probe: () => Promise<void>;
  readonly #stripe: Stripe;
  readonly #limiter: RateLimiter;
  readonly #refused: RefusedCalls;
  /** The latest refund in progress of each payment. */
  readonly #refunds = new Map<string, Promise<ProviderRefund>>();

  /** @param Sdk The default export of the package `stripe`, which is an optional dependency. */
  constructor(
    private readonly Sdk: typeof Stripe,
    private readonly options: StripeOptions,
    private readonly clock: Clock,
  ) {
    const { protocol, hostname, port } = new URL(options.address);
    const isSecure = protocol === 'https:';
    this.#stripe = new Sdk(options.secretKey, {
      protocol: isSecure ? 'https' : 'http',
      host: hostname.replace(/^\[|\]$/g, ''),
      port: port || (isSecure ? 443 : 80),
      timeout: CALL_TIMEOUT_MS,
      maxNetworkRetries: 0, // The SDK's own retries would bypass the rate limiter.
      telemetry: false,
    });
    this.callsPerSecond = options.callsPerSecond;
    this.#limiter = new RateLimiter('Stripe', options.callsPerSecond, clock);
    this.#refused = new RefusedCalls(clock);
    const { checkout, paymentIntents, charges, refunds, events, disputes } = this.#stripe;
    const read = (name: string, resource: { list(query: { limit: number }): Promise<unknown> }) => () =>
      this.#call(`read ${name}`, () => resource.list({ limit: 1 }));
    this.probe = probeOf(read('Checkout Sessions', checkout.sessions), [
      read('PaymentIntents', paymentIntents),
      read('charges', charges),
      read('refunds', refunds),
      read('events', events),
      read('disputes', disputes),
    ]);
  }

  priceProblem(currency: string, amount?: number, fares?: readonly number[]): string | undefined {
    return amount === undefined ? undefined : chargeProblem(currency, amount, fares);
  }

  refusal(): string | undefined {
    return this.#refused.current();
  }

  /**
   * Creates a Checkout Session. It sets no `expires_at`, because Stripe requires at least 30 minutes, and most orders have a
   * shorter payment deadline. Instead, `close` expires the session at the order's deadline.
   * @throws RailkvError NO_FARE if Stripe refuses the amount, the currency or a payment method.
   */
  async create(terms: PaymentTerms, key: string): Promise<ProviderPayment> {
    const { order, amount, currency, title, payByMs } = terms;
    const returnUrl = returnUrlOf(this.options.returnUrl, terms);
    const price = {
      currency: currency.toLowerCase(),
      unit_amount: toStripe(amount, currency),
      product_data: { name: title },
    };
    const request: Stripe.Checkout.SessionCreateParams = {
      mode: 'payment',
      ...((terms.language === 'en' || terms.language === 'zh') && { locale: terms.language }),
      line_items: [{ quantity: 1, price_data: price }],
      allowed_payment_method_types: [
        ...this.options.methods,
      ] as Stripe.Checkout.SessionCreateParams.AllowedPaymentMethodType[],
      adaptive_pricing: { enabled: false },
      success_url: returnUrl,
      cancel_url: returnUrl,
      metadata: metadataOf(order),
      // Stripe does not copy the session's metadata to the payment, which is what its dashboard and its disputes show.
      payment_intent_data: { metadata: metadataOf(order) },
    };
    // The idempotency key includes the request's parameters, because Stripe rejects a key that is reused with different
    // parameters, such as another return URL. After any replayed error it is safe to try a new key. Even if the failed request
    // created a session, no buyer knows its link.
    const session = await this.#post(
      CREATE,
      JSON.stringify([key, payByMs, request]),
      (idempotencyKey) => this.#stripe.checkout.sessions.create(request, { idempotencyKey }),
      () => true,
    ).catch((error: unknown) => {
      throw this.#creationError(order.reference, error);
    });
    // A replayed response shows the session as it was when it was created.
    if (isReplay(session.lastResponse.headers)) return await this.#existing(`${PREFIX}${session.id}`);
    return paymentOf(session, order, [], []);
  }

  /** Classifies an error, so that the caller does not repeat a request that Stripe would reject again. */
  #creationError(reference: string, error: unknown): unknown {
    if (isDenial(error))
      return new RailkvError('SERVER_BUSY', "Stripe rejects the railway's API key: try again later", {
        retryAfterMs: DENIED_RETRY_MS,
      });
    if (!isRefusal(error)) return error;
    this.#refused.refused(CREATE, error.message);
    return new RailkvError('NO_FARE', `${reference} cannot be paid: ${error.message}`, {
      metadata: { lineHasFares: 'true' },
    });
  }

  async get(payment: string): Promise<ProviderPayment | undefined> {
    const session = await this.#session(payment);
    const order = orderIn(session?.metadata);
    if (session === undefined || order === undefined) return undefined;
    const refunds = session.payment_status === 'paid' ? await this.#refundsOf(session) : [];
    return paymentOf(session, order, refunds, await this.#disputesOf(session));
  }

  async close(payment: string): Promise<ProviderPayment> {
    // Stripe rejects the call unless the session is open. The session's state then shows why.
    const rejection = await this.#call('expire a Checkout Session', () =>
      this.#stripe.checkout.sessions.expire(sessionId(payment)),
    ).then(
      () => undefined,
      (error: unknown) => {
        if (isRefusal(error)) return error;
        throw error;
      },
    );
    const closed = await this.#existing(payment);
    if (closed.state === 'open')
      throw rejection ?? new Error(`Stripe has not expired the payment ${payment}`);
    return closed;
  }

  /** The refunds of one payment take turns, because Stripe locks the payment for each. */
  async refund(payment: string, amount: number, key: string): Promise<ProviderRefund> {
    const send = (): Promise<ProviderRefund> => this.#refund(payment, amount, key);
    const turn = this.#refunds.get(payment)?.then(send, send) ?? send();
    this.#refunds.set(payment, turn);
    try {
      return await turn;
    } finally {
      if (this.#refunds.get(payment) === turn) this.#refunds.delete(payment);
    }
  }

  async #refund(payment: string, amount: number, key: string): Promise<ProviderRefund> {
    const failed = (failure: string): ProviderRefund => ({ id: '', key, amount, state: 'failed', failure });
    const session = await this.#session(payment);
    if (session?.payment_status !== 'paid') return failed(`Stripe has received no money for ${payment}`);
    const currency = (session.currency ?? '').toUpperCase();
    const problem = precisionProblem(currency, amount);
    if (problem !== undefined) return failed(problem);
    const request = {
      payment_intent: intentOf(session),
      amount: toStripe(amount, currency),
      metadata: { railkv_key: key, railkv_payment: payment },
    };
    try {
      // Try a new idempotency key only if the replayed error is a rejection. After a replayed server error the refund may exist,
      // and a new key could pay it out twice.
      const created = await this.#post(
        'create a refund',
        key,
        (idempotencyKey) => this.#stripe.refunds.create(request, { idempotencyKey }),
        isRefusal,
      );
      const isStale = isReplay(created.lastResponse.headers);
      return refundOf(
        isStale ? await this.#call('read refunds', () => this.#stripe.refunds.retrieve(created.id)) : created,
      );
    } catch (error) {
      if (isRefusal(error)) return failed(error.message);
      throw error;
    }
  }

  /**
   * Finds changed payments in Stripe's event list, which reaches back 30 days. Listing sessions and refunds would miss changes,
   * because Stripe can list them only by their time of creation.
   */
  async *list(
    sinceMs: number,
    isWanted: (payment: string) => boolean = () => true,
  ): AsyncGenerator<ProviderPayment> {
    const seen = new Set<string>();
    const query = {
      types: EVENT_TYPES,
      created: { gte: Math.max(0, Math.floor(sinceMs / 1_000)) },
      limit: PAGE_SIZE,
    };
    for (let after = {}; ;) {
      const { data, has_more } = await withRetries(this.clock, () =>
        this.#call('read events', () => this.#stripe.events.list({ ...query, ...after })),
      );
      const payments: string[] = [];
      for await (const payment of fetchEach(this.clock, data, (event) =>
        this.#resolve(paymentNamedBy(event)),
      )) {
        if (!seen.has(payment) && isWanted(payment)) payments.push(payment);
        seen.add(payment);
      }
      yield* fetchEach(this.clock, payments, (payment) => this.get(payment));
      if (!has_more) return;
      after = { starting_after: data.at(-1)?.id };
    }
  }

  verify({ headers, body }: ProviderWebhook): string | undefined {
    const { webhookSecret } = this.options;
    const signature = headers['stripe-signature'] ?? '';
    try {
      const nowMs = this.clock.wallMs();
      return paymentNamedBy(
        this.#stripe.webhooks.constructEvent(
          body,
          signature,
          webhookSecret,
          WEBHOOK_TOLERANCE_S,
          undefined,
          nowMs,
        ),
      );
    } catch (error) {
      if (!(error instanceof this.Sdk.errors.StripeSignatureVerificationError))
        throw new RailkvError('INVALID_REQUEST', 'this webhook is not a Stripe event');
      throw new RailkvError(
        'UNAUTHENTICATED',
        "the webhook signature is invalid or more than five minutes old: check the endpoint's signing secret and the clock",
      );
    }
  }

  async getNotified(named: string): Promise<ProviderPayment | undefined> {
    const id = await this.#resolve(named);
    if (id === undefined) return undefined;
    const payment = await this.get(id);
    if (payment === undefined) throw noSuchPayment(id);
    return payment;
  }

  /** Turns a result of `paymentNamedBy` into the id of a payment. It returns undefined for a PaymentIntent of another program. */
  async #resolve(named: string | undefined): Promise<string | undefined> {
    if (!named?.startsWith(INTENT_PREFIX)) return named;
    const query = { payment_intent: named.slice(INTENT_PREFIX.length) };
    const { data } = await this.#call('read Checkout Sessions', () =>
      this.#stripe.checkout.sessions.list(query),
    );
    const [session] = data;
    return session && orderIn(session.metadata) && `${PREFIX}${session.id}`;
  }

  async #existing(payment: string): Promise<ProviderPayment> {
    const found = await this.get(payment);
    if (found === undefined) throw new Error(`Stripe has no payment ${payment}`);
    return found;
  }

  async #session(payment: string): Promise<Stripe.Checkout.Session | undefined> {
    const expand = ['payment_intent.latest_charge'];
    try {
      return await this.#call('read Checkout Sessions', () =>
        this.#stripe.checkout.sessions.retrieve(sessionId(payment), { expand }),
      );
    } catch (error) {
      if (error instanceof StripeRejection && error.code === 'resource_missing') return undefined;
      throw error;
    }
  }

  /** @returns undefined if the key may not read disputes. `status` reports that, and the other payments are still reconciled. */
  async #disputesOf(session: Stripe.Checkout.Session): Promise<Stripe.Dispute[] | undefined> {
    if (chargeOf(session)?.disputed !== true) return [];
    const query = { payment_intent: intentOf(session), limit: PAGE_SIZE };
    try {
      return (await this.#call('read disputes', () => this.#stripe.disputes.list(query))).data;
    } catch (error) {
      if (isDenial(error)) return undefined;
      throw error;
    }
  }

  /** Returns the session's refunds oldest first. Stripe lists them newest first. */
  async #refundsOf(session: Stripe.Checkout.Session): Promise<Stripe.Refund[]> {
    const refunds: Stripe.Refund[] = [];
    const query = { payment_intent: intentOf(session), limit: PAGE_SIZE };
    for (let after = {}; ; after = { starting_after: refunds.at(-1)?.id }) {
      const { data, has_more } = await this.#call('read refunds', () =>
        this.#stripe.refunds.list({ ...query, ...after }),
      );
      refunds.push(...data);
      if (!has_more) return refunds.reverse();
    }
  }

  /**
   * Sends a request with an idempotency key. Stripe stores an error under its key and replays it for a day, even after the cause
   * has gone. If `maySkip` accepts a replayed error, the request is therefore sent again with the next key. Every process derives
   * the same sequence of keys. The keys are hashes, because the header allows only 255 ASCII characters.
   */
  async #post<T>(
    call: string,
    key: string,
    send: (idempotencyKey: string) => Promise<T>,
    maySkip: (error: StripeRejection) => boolean,
  ): Promise<T> {
    const hash = createHash('sha256').update(key).digest('hex');
    for (let attempt = 1; ; attempt += 1)
      try {
        return await this.#call(call, () => send(`railkv-${hash}-${attempt}`));
      } catch (error) {
        const cause = error instanceof RailkvError ? error.cause : error;
        if (attempt === KEYS_MAX || !(cause instanceof StripeRejection && cause.isReplay && maySkip(cause)))
          throw error;
      }
  }

  /**
   * @param call Names the permission that the call needs.
   * @throws RailkvError SERVER_BUSY if the call may succeed later, and otherwise StripeRejection.
   */
  async #call<T>(call: string, send: () => Promise<T>): Promise<T> {
    await this.#limiter.turn();
    try {
      const response = await send();
      this.#refused.accepted(call);
      return response;
    } catch (error) {
      if (error instanceof this.Sdk.errors.StripeRateLimitError && error.code !== 'lock_timeout')
        throw this.#limiter.backOff();
      const { statusCode: status, code, headers } = error as Stripe.errors.StripeError;
      // Remove the API key from the message, because Stripe's error messages about a key quote a part of it.
      const message = describe(error)
        .replaceAll(this.options.secretKey, '[key]')
        .replace(/\b[rs]k_[\w*]+/g, '[key]');
      if (status === undefined) throw new RailkvError('SERVER_BUSY', `Stripe did not respond: ${message}`);
      const rejection = new StripeRejection(
        `Stripe responded with ${status}: ${message}`,
        status,
        code,
        isReplay(headers),
      );
      // Status 409 means that another request with the same idempotency key is in progress, and 429 one on the same object.
      if (status >= 500 || status === 409 || status === 429)
        throw new RailkvError('SERVER_BUSY', rejection.message, { cause: rejection });
      if (isDenial(rejection)) this.#refused.refused(call, rejection.message);
      throw rejection;
    }
  }
}

const sessionId = (payment: string): string => payment.slice(PREFIX.length);

const intentOf = ({ payment_intent }: Stripe.Checkout.Session): string =>
  (payment_intent as Stripe.PaymentIntent).id;

const isReplay = (headers: Readonly<Record<string, string>> | undefined): boolean =>
  headers?.['idempotent-replayed'] === 'true';

/** Whether Stripe has rejected the key, or the key lacks a permission. */
const isDenial = (error: unknown): boolean =>
  error instanceof StripeRejection && (error.status === 401 || error.status === 403);

/** Whether Stripe has examined the request and refused it, as opposed to rejecting the credentials or failing. */
const isRefusal = (error: unknown): error is StripeRejection =>
  error instanceof StripeRejection && (error.status === 400 || error.status === 402);
