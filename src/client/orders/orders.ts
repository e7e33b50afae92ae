/** Implements `OrdersApi` with calls to the order and payment services. */

import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { ORDERS, PAYMENTS } from '../../proto/services.js';
import { formatOrderReference } from '../../rules/orders/order-reference.js';
import type { BuyerOption, CallOptions } from '../call-options.js';
import type { ClientContext } from '../context.js';
import { NOT_AFTER_MS_MAX } from '../delivery/command.js';
import { makeOrderId } from '../delivery/request-id.js';
import type { Deadline } from '../retry/deadline.js';
import type { OrderCommands } from '../tickets/order-commands.js';
import { passengerSelection } from '../tickets/refund-selection.js';
import { decodeRefundTerms } from '../tickets/refund-terms.js';
import type { BuyRequest, Trip } from '../types/ticket-types.js';
import type {
  BookingOptions,
  ChangeQuote,
  ChangeRequest,
  ItineraryRequest,
  WaitingRequest,
} from './booking-types.js';
import { isCertain, mayBeDone, paymentNotBegun } from './order-errors.js';
import type {
  BuyerErasure,
  EraseBuyerOptions,
  ListOrdersOptions,
  OrderContact,
  OrderPage,
  OrdersApi,
  PaymentLink,
  PayOptions,
  PlacedOrder,
  PlaceOptions,
  RefundOptions,
  RefundQuote,
  SaleTerms,
  SavedPassenger,
  SavedPassengerChanges,
  TripFares,
  UnsettledOrder,
} from './orders-api.js';
import { changeQuoteFrom, linkFrom, placedFrom, tripFaresFrom } from './placed-results.js';
import { Purchases } from './purchases.js';
import type { ServiceCalls } from './service-calls.js';

/** The service's limit on journeys per Fares request. */
const TRIPS_MAX = 256;
/** For how many unpaid orders the client remembers the process that placed them. */
const PLACED_MAX = 4_096;

export class Orders implements OrdersApi {
  /** The process that placed each recent order, oldest first. It can begin the payment without reading the order. */
  readonly #placedAt = new Map<string, string>();
  readonly #purchases: Purchases;

  constructor(
    private readonly context: ClientContext,
    private readonly services: ServiceCalls,
    commands: OrderCommands,
  ) {
    this.#purchases = new Purchases(commands);
  }

  async available(options: CallOptions = {}): Promise<boolean> {
    try {
      await this.services.ask(ORDERS.fares, { journeys: [] }, options);
      return true;
    } catch (error) {
      if (error instanceof RailkvError && error.reason === 'SERVICES_AWAY') return false;
      throw error;
    }
  }

  async hasTrialFares(options: CallOptions = {}): Promise<boolean> {
    return (await this.services.ask(ORDERS.fares, { journeys: [] }, options)).trial;
  }

  async fares(trips: readonly Trip[], options: CallOptions = {}): Promise<readonly TripFares[]> {
    const found: TripFares[] = [];
    for (let at = 0; at < trips.length; at += TRIPS_MAX) {
      const journeys = trips.slice(at, at + TRIPS_MAX).map(({ run, from, to, planVersion }) => ({
        run: { line: run.line, train: run.train, date: run.date },
        fromStop: from.stop,
        toStop: to.stop,
        fromStation: from.station,
        toStation: to.station,
        ...(planVersion && { planVersion }),
      }));
      const { currency, journeys: priced } = await this.services.ask(ORDERS.fares, { journeys }, options);
      for (const each of priced) found.push(tripFaresFrom(currency, each));
    }
    return found;
  }

  async terms(options: CallOptions = {}): Promise<SaleTerms> {
    const { refundTerms, conditions } = await this.services.ask(ORDERS.fares, { journeys: [] }, options);
    return {
      ...(refundTerms.length > 0 && { refund: decodeRefundTerms(refundTerms) }),
      conditions: conditions.map(({ kind, language, text }) => ({
        kind,
        ...(language && { language }),
        text,
      })),
    };
  }

  async savedPassengers(options: CallOptions & BuyerOption = {}): Promise<readonly SavedPassenger[]> {
    return savedFrom(await this.services.ask(ORDERS.listPassengers, { buyer: options.buyer ?? '' }, options));
  }

  async updateSavedPassengers(
    { save = [], remove = [] }: SavedPassengerChanges,
    options: CallOptions & BuyerOption = {},
  ): Promise<readonly SavedPassenger[]> {
    const message = {
      buyer: options.buyer ?? '',
      save: save.map(({ id = '', document = '', label, kind = '' }) => ({
        passengerId: id,
        document,
        label,
        kind,
      })),
      removeIds: [...remove],
    };
    return savedFrom(await this.services.ask(ORDERS.updatePassengers, message, options));
  }

  async passengerIds(documents: readonly string[], options: CallOptions = {}): Promise<readonly string[]> {
    const request = { documents: [...documents] };
    return (await this.services.ask(ORDERS.identifyPassengers, request, options)).passengerIds;
  }

  async place(request: BuyRequest & PlaceOptions): Promise<PlacedOrder> {
    return await this.#placeSingle(request, this.context.commandDeadline(request));
  }

  async checkout(request: BuyRequest & PlaceOptions & PayOptions): Promise<PlacedOrder> {
    const deadline = this.context.commandDeadline(request);
    const placed = await this.#placeSingle(request, deadline, pageOf(request));
    if (placed.payment !== undefined || placed.payByMs === undefined) return placed;
    const { reference } = placed.order;
    try {
      const timeoutMs = Math.max(1, deadline.remainingMs);
      return { ...placed, payment: await this.pay(reference, { ...request, timeoutMs }) };
    } catch (error) {
      throw error instanceof RailkvError ? paymentNotBegun(reference, error) : error;
    }
  }

  async #placeSingle(
    request: BuyRequest & PlaceOptions,
    deadline: Deadline,
    pay?: pb.PaymentPage.$Properties,
  ): Promise<PlacedOrder> {
    const purchase = await this.#purchases.single(request, deadline);
    const { pass = '', replaces } = request;
    const body = { purchase, pass, ...(replaces && { replaces }), ...(pay && { pay }) };
    return await this.#place(request, body, purchase, deadline);
  }

  async placeItinerary(request: ItineraryRequest): Promise<PlacedOrder> {
    const deadline = this.context.commandDeadline(request);
    const itinerary = await this.#purchases.itinerary(request, deadline);
    return await this.#place(request, { itinerary }, itinerary.legs?.[0], deadline);
  }

  async placeWaiting(request: WaitingRequest): Promise<PlacedOrder> {
    const deadline = this.context.commandDeadline(request);
    const waitlist = await this.#purchases.waitlist(request, deadline);
    return await this.#place(request, { waitlist }, waitlist.choices?.[0], deadline);
  }

  async quoteChange(reference: string, request: ChangeRequest): Promise<ChangeQuote> {
    const deadline = this.context.commandDeadline(request);
    const message = {
      buyer: request.buyer ?? '',
      change: await this.#purchases.change(reference, request, deadline),
    };
    const call = { ...request, timeoutMs: deadline.remainingMs };
    return changeQuoteFrom(await this.services.ask(ORDERS.quoteChange, message, call));
  }

  async change(
    reference: string,
    { toPay, back }: Pick<ChangeQuote, 'toPay' | 'back'>,
    request: ChangeRequest,
  ): Promise<PlacedOrder> {
    const deadline = this.context.commandDeadline(request);
    const change = { ...(await this.#purchases.change(reference, request, deadline)), toPay, back };
    return await this.#place(request, { change }, change.purchase, deadline);
  }

  /** @param first The purchase whose order an UNKNOWN error names. */
  async #place(
    request: PlaceOptions & BookingOptions,
    body: pb.PlaceRequest.$Properties,
    first: pb.Purchase.$Properties | null | undefined,
    deadline: Deadline,
  ): Promise<PlacedOrder> {
    const { random, clock } = this.context.env;
    const key = request.key ?? makeOrderId(random, clock.wallMs() + NOT_AFTER_MS_MAX);
    // Another process, or this one before a crash, may have sent a key of the application.
    const keyUse = request.key === undefined ? pb.KeyUse.KEY_USE_NEW : pb.KeyUse.KEY_USE_OPEN;
    const { buyer = '', price = 0, passes } = request;
    const message = {
      key,
      keyUse: keyUse as pb.KeyUse,
      buyer,
      ...body,
      price,
      expectedPrice: request.price ?? null,
      ...passedSeller(request),
      ...(passes && { passes: Object.entries(passes).map(([room, pass]) => ({ room, pass })) }),
    };
    let address = '';
    const onAttempt = (next: string): void => {
      address = next;
    };
    const call = { ...request, timeoutMs: deadline.remainingMs, onAttempt };
    let maybeDone = false;
    const failed = (error: RailkvError): void => {
      maybeDone ||= mayBeDone(error);
      if (maybeDone) message.keyUse = pb.KeyUse.KEY_USE_OPEN;
      else if (message.keyUse === pb.KeyUse.KEY_USE_NEW) message.keyUse = pb.KeyUse.KEY_USE_SETTLED;
    };
    try {
      const placed = placedFrom(await this.services.ask(ORDERS.place, message, call, failed));
      // Only an attempt of this call can have used a generated key.
      if (placed.order.replayed && request.key === undefined)
        Reflect.deleteProperty(placed.order, 'replayed');
      if (placed.payByMs && !body.pay) this.#remember(placed.order.reference, address);
      return placed;
    } catch (error) {
      if (error instanceof RailkvError && isCertain(error, maybeDone)) throw error;
      const { line, train, date } = new pb.RunKey(first?.run ?? {});
      const reference = formatOrderReference({ line, train, date, orderId: key });
      throw new RailkvError(
        'UNKNOWN',
        `order ${reference} may or may not have been placed: read the order, or place it again with the same key`,
        { metadata: { requestId: key, reference }, cause: error },
      );
    }
  }

  #remember(reference: string, address: string): void {
    this.#placedAt.set(reference, address);
    if (this.#placedAt.size <= PLACED_MAX) return;
    const [oldest = ''] = this.#placedAt.keys();
    this.#placedAt.delete(oldest);
  }

  async pay(reference: string, options: PayOptions = {}): Promise<PaymentLink> {
    const request = { ...orderRequest(reference, options), ...pageOf(options) };
    const preferred = this.#placedAt.get(reference);
    this.#placedAt.delete(reference);
    return linkFrom(await this.services.ask(PAYMENTS.begin, request, { ...options, preferred }));
  }

  async get(reference: string, options: Parameters<OrdersApi['get']>[1] = {}): Promise<PlacedOrder> {
    const request = {
      ...orderRequest(reference, options),
      ...(options.barcodes && { barcodes: true }),
      ...(options.skipProvider && { skipProvider: true }),
      ...(options.read === 'stale' && { read: 'stale', skipProvider: true }),
    };
    const placed = await this.services.ask(
      ORDERS.get,
      { ...request, needsProvider: true },
      options,
      undefined,
      request,
    );
    const barcodes = placed.barcodes.map(({ passengerId, code }) => ({
      passengerId,
      code,
    }));
    return { ...placedFrom(placed), ...(barcodes.length > 0 && { barcodes }) };
  }

  async list(options: ListOrdersOptions = {}): Promise<OrderPage> {
    const { buyer = '', limit = 0, before = 0 } = options;
    const page = await this.services.ask(ORDERS.list, { buyer, limit, before }, options);
    return {
      orders: page.orders.map(placedFrom),
      unanswered: [...page.unanswered],
      ...(page.next > 0 && { next: page.next }),
    };
  }

  cancel(reference: string, options: CallOptions & BuyerOption = {}): Promise<PlacedOrder> {
    return this.#atMostOnce('ALREADY_CANCELLED', reference, options, (failed) =>
      this.services.ask(ORDERS.cancel, orderRequest(reference, options), options, failed),
    );
  }

  async quoteRefund(reference: string, options: RefundOptions = {}): Promise<RefundQuote> {
    const message = { ...orderRequest(reference, options), ...passengerSelection(options) };
    const quote = await this.services.ask(ORDERS.quoteRefund, message, options);
    const { paid, fee, back, currency, rule, goodUntilMs, feePercent, nextFeePercent, waiver } = quote;
    return {
      paid,
      fee,
      back,
      currency,
      rule,
      ...(goodUntilMs > 0 && { goodUntilMs }),
      ...(typeof feePercent === 'number' && { feePercent }),
      ...(typeof nextFeePercent === 'number' && { nextFeePercent }),
      ...(waiver !== '' && { waiver: waiver as NonNullable<RefundQuote['waiver']> }),
    };
  }

  async refund(
    reference: string,
    { back }: Pick<RefundQuote, 'back'>,
    options: RefundOptions = {},
  ): Promise<PlacedOrder> {
    const message = {
      ...orderRequest(reference, options),
      ...passengerSelection(options),
      back,
      ...passedSeller(options),
    };
    return await this.#atMostOnce('ALREADY_REFUNDED', reference, options, (failed) =>
      this.services.ask(ORDERS.refund, message, options, failed),
    );
  }

  async refundInFull(reference: string, reason: string, options: RefundOptions = {}): Promise<PlacedOrder> {
    const message = {
      ...orderRequest(reference, options),
      reason,
      ...passengerSelection(options),
    };
    return await this.#atMostOnce('ALREADY_REFUNDED', reference, options, (failed) =>
      this.services.ask(ORDERS.refundInFull, message, options, failed),
    );
  }

  async contact(options: CallOptions & BuyerOption = {}): Promise<OrderContact> {
    const { buyer = '' } = options;
    return contactFrom(await this.services.ask(ORDERS.getContact, { buyer }, options));
  }

  async setContact(
    contact: Partial<OrderContact>,
    options: CallOptions & BuyerOption = {},
  ): Promise<OrderContact> {
    const { email = '', webhook = '', secret = '', language = '' } = contact;
    const message = { buyer: options.buyer ?? '', email, webhook, secret, language };
    return contactFrom(await this.services.ask(ORDERS.setContact, message, options));
  }

  async updateContact(
    { email, webhook, secret = '', language = '' }: OrderContact,
    options: CallOptions & BuyerOption & { readonly auditSeller?: string } = {},
  ): Promise<OrderContact> {
    const message = {
      buyer: options.buyer ?? '',
      email: email ?? '',
      webhook: webhook ?? '',
      keepEmail: email === undefined,
      keepWebhook: webhook === undefined,
      ...(options.auditSeller && { auditSeller: options.auditSeller }),
      secret,
      language,
    };
    return contactFrom(await this.services.ask(ORDERS.setContact, message, options));
  }

  async eraseBuyer(buyer: string, options: EraseBuyerOptions = {}): Promise<BuyerErasure> {
    const { dryRun = false, force = false } = options;
    const erasure = await this.services.ask(ORDERS.eraseBuyer, { buyer, dryRun, force }, options);
    const { hadContact, listedOrders, savedPassengers, lastRunDate, unsettledOrders } = erasure;
    const unsettled = erasure.unsettled.map(
      ({ reference, cause }) => ({ reference, cause }) as UnsettledOrder,
    );
    return {
      hadContact,
      listedOrders,
      ...(savedPassengers > 0 && { savedPassengers }),
      ...(lastRunDate && { lastRunDate }),
      unsettledOrders,
      unsettled,
    };
  }

  /**
   * Cancels or refunds with retries. If an attempt took effect but its response was lost, the retry is rejected with
   * `alreadyDoneReason`. That counts as success.
   */
  async #atMostOnce(
    alreadyDoneReason: string,
    reference: string,
    options: CallOptions & BuyerOption,
    ask: (failed: (error: RailkvError) => void) => Promise<pb.PlacedOrder>,
  ): Promise<PlacedOrder> {
    let maybeDone = false;
    try {
      return placedFrom(await ask((error) => (maybeDone ||= mayBeDone(error))));
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (maybeDone && error.reason === alreadyDoneReason) return this.get(reference, options);
      if (isCertain(error, maybeDone)) throw error;
      throw new RailkvError(
        'UNKNOWN',
        `the change to order ${reference} may or may not have been applied: read the order, or repeat the call, which takes effect at most once`,
        { metadata: { reference }, cause: error },
      );
    }
  }
}

const pageOf = ({ returnUrl, onPhone, language }: PayOptions): pb.PaymentPage.$Properties => ({
  ...(returnUrl && { returnUrl }),
  ...(onPhone && { onPhone }),
  ...(language && { language }),
});

const orderRequest = (
  reference: string,
  { buyer = '' }: BuyerOption,
): { reference: string; buyer: string } => ({
  reference,
  buyer,
});

const savedFrom = ({ passengers }: pb.SavedPassengers): SavedPassenger[] =>
  passengers.map(({ passengerId, label, kind }) => ({
    id: passengerId,
    label,
    ...(kind && { kind }),
  }));

function contactFrom({
  email,
  webhook,
  secret,
  language,
  webhookGoneMs,
  mailWaits,
}: pb.Contact): OrderContact {
  return {
    ...(email && { email }),
    ...(webhook && { webhook }),
    ...(secret && { secret }),
    ...(language && { language }),
    ...(webhookGoneMs > 0 && { webhookGoneMs }),
    ...(mailWaits && { mailWaits }),
  };
}

/** A gateway adds the option `soldBy`, which is not public, to pass on the seller for which it calls. */
const passedSeller = (options: CallOptions): { readonly soldBy?: string } =>
  'soldBy' in options && typeof options.soldBy === 'string' ? { soldBy: options.soldBy } : {};
