/** Places orders: seats at a price, held until they are paid. The buyer's key is the order's id, so the same key finds the same order
 *  again, whichever process is asked and whatever the fares are by then.
 *
 *  Nearly every key is unused, so an order is placed as a new one, and its key is looked up only if that is refused. */
import { formatAmount } from '../../client/currency.js';
import type { CallOptions, Order, RailkvClient } from '../../client/index.js';
import type { Clock, Logger } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { formatOrderReference, parseOrderReference } from '../../proto/order-reference.js';
import { CALLER_SHAPE } from '../../proto/principal.js';
import type { BuyerOrders, Page } from './buyer-orders.js';
import { checkLimits } from './limits.js';
import { timeToPayMs } from './rules.js';
import { type Plan, type PlannedStop, type RunPlans, stopOf } from './run-plans.js';
import type { Journey, SoldOutJourneys } from './sold-out-journeys.js';
import type { Tariff } from './tariff.js';

/** For the buyer's other orders, on lines that may be away. */
const LOOK_MS = 2_000;

const { KEY_USE_NEW, KEY_USE_OPEN, KEY_USE_SETTLED } = pb.KeyUse;

export interface PlacingParts {
  readonly railkv: Pick<RailkvClient, 'tickets' | 'ledger'>;
  readonly plans: RunPlans;
  readonly listed: BuyerOrders;
  readonly soldOut: SoldOutJourneys;
  readonly clock: Clock;
  readonly log: Logger;
}

/** What a buyer wants, looked up in the run's plan. */
interface Wish {
  readonly key: string;
  readonly keyUse: pb.KeyUse;
  readonly reference: string;
  readonly plan: Plan;
  readonly from: PlannedStop;
  readonly to: PlannedStop;
  readonly class: string;
  readonly passengers: readonly pb.Passenger.$Properties[];
  /** What was shown for all together; 0: any price is right. */
  readonly price: number;
  /** The seats shall wait no longer. */
  readonly holdMs: number;
}

export class Placing {
  constructor(private readonly parts: PlacingParts) {}

  /** @throws RailkvError as `tickets.buy`; NO_FARE, PRICE_CHANGED, ORDER_LIMIT; REQUEST_ID_REUSED when the key is another order's */
  async place(
    buyer: string,
    request: pb.PlaceRequest.$Properties,
    tariff: Tariff,
    call: CallOptions,
  ): Promise<Order> {
    const wish = await this.#wishOf(request, call);
    const newest = (): Promise<Page> => this.parts.listed.newest(buyer, call);
    const checked = async (): Promise<Page> => this.#checkLimits(await newest(), wish, buyer, tariff, call);
    let page: Page;
    let order: Order | undefined;
    try {
      const fares = faresOf(wish, tariff);
      const terms = { ...fares, holdMs: holdMs(wish, tariff, this.parts.clock.wallMs()) };
      if (isSoleAttempt(wish) && (await this.parts.soldOut.isSoldOut(journeyOf(wish)))) throw soldOut(wish);
      page = await checked();
      checkKey(wish, page);
      order = await this.#hold(wish, buyer, terms, call);
    } catch (error) {
      const known = await this.#placedBefore(error, wish, buyer, call);
      if (known.state === 'held') await this.#list(buyer, known, undefined, newest, call);
      return known;
    }
    if (order === undefined) throw soldOut(wish);
    await this.#list(buyer, order, page, checked, call);
    return order;
  }

  /** As of now. @returns undefined: there is no such order */
  async look(reference: string, buyer: string, call: CallOptions): Promise<Order | undefined> {
    try {
      return await this.parts.railkv.tickets.order(reference, { ...call, buyer, read: 'linearizable' });
    } catch (error) {
      if (error instanceof RailkvError && error.reason === 'ORDER_NOT_FOUND') return undefined;
      throw error;
    }
  }

  async #wishOf(request: pb.PlaceRequest.$Properties, call: CallOptions): Promise<Wish> {
    const { key, purchase, price } = request;
    if (!CALLER_SHAPE.test(key ?? ''))
      throw invalid(
        'key',
        'the key must be 1 to 64 printable ASCII characters, without blanks: a new one for each order',
      );
    const run = purchase?.run;
    if (!purchase || !run) throw invalid('purchase', 'the order names no run');
    if (purchase.currency || (purchase.fares ?? []).length > 0)
      throw invalid('purchase', 'the service names the price: leave fares and currency out');
    const plan = await this.parts.plans.of(
      { line: run.line ?? '', train: run.train ?? '', date: run.date ?? '' },
      call,
    );
    const [from, to] = [stopOf(plan, purchase.fromStop ?? 0), stopOf(plan, purchase.toStop ?? 0)];
    for (const [stop, station] of [
      [from, purchase.fromStation],
      [to, purchase.toStation],
    ] as const)
      if (station && station !== stop.station)
        throw new RailkvError(
          'STATION_MISMATCH',
          `${plan.run.train} calls at ${stop.station} there, not at ${station}`,
        );
    return {
      key: key ?? '',
      keyUse: request.keyUse ?? KEY_USE_OPEN,
      reference: formatOrderReference({ ...plan.run, orderId: key ?? '' }),
      plan,
      from,
      to,
      class: purchase.class ?? '',
      passengers: purchase.passengers ?? [],
      price: price ?? 0,
      holdMs: purchase.holdMs || Number.POSITIVE_INFINITY,
    };
  }

  /** A refusal does not hold for a key that has an order already: that order is the answer, at the price and time to pay of then.
   *  @throws `refusal` if the key has no order; REQUEST_ID_REUSED if its order is another one */
  async #placedBefore(refusal: unknown, wish: Wish, buyer: string, call: CallOptions): Promise<Order> {
    if (!(refusal instanceof RailkvError) || refusal.retry !== 'never') throw refusal;
    // Even a new key can be in use: a retry may have overtaken this attempt, or the hold itself was sent twice.
    const isInUse = refusal.reason === 'REQUEST_ID_REUSED';
    if (wish.keyUse === KEY_USE_NEW && !isInUse) throw refusal;
    const order = await this.look(wish.reference, buyer, call).catch((error: unknown) => {
      throw isInUse ? unknown(wish, error) : error;
    });
    if (order === undefined) throw refusal;
    if (!isOf(order, wish)) throw reused(order.reference);
    return order;
  }

  /** An order that is listed already was counted when it was listed. @throws RailkvError ORDER_LIMIT */
  async #checkLimits(
    page: Page,
    wish: Wish,
    buyer: string,
    { rules }: Tariff,
    call: CallOptions,
  ): Promise<Page> {
    if (page.orders.some(({ reference }) => reference === wish.reference)) return page;
    const soon = { ...call, timeoutMs: Math.min(call.timeoutMs ?? LOOK_MS, LOOK_MS) };
    return await checkLimits(page, rules, this.parts.clock.wallMs(), (each) => this.look(each, buyer, soon));
  }

  /** @returns undefined: sold out, which the nodes answer only for a key without an order
   *  @throws RailkvError as `tickets.buy`; REQUEST_ID_REUSED if the key has an order, even the same one */
  async #hold(
    wish: Wish,
    buyer: string,
    terms: { readonly fares: readonly number[]; readonly currency: string; readonly holdMs: number },
    call: CallOptions,
  ): Promise<Order | undefined> {
    const { plan, from, to, key, passengers } = wish;
    try {
      const order = await this.parts.railkv.ledger.hold({
        ...call,
        ...terms,
        offer: { run: plan.run, from, to },
        class: wish.class,
        passengers: passengers.map(({ passengerId, preference }) => ({
          id: passengerId ?? '',
          ...((preference === 'window' || preference === 'aisle') && { preference }),
        })),
        requestId: key,
        buyer,
        soleAttempt: isSoleAttempt(wish),
        failIfRepeated: true,
      });
      // The answer is the one that is kept for the key, without what changes later.
      const { fares, currency } = terms;
      return { ...order, money: { fares, currency, state: 'due', paid: 0, debts: [] } };
    } catch (error) {
      if (!(error instanceof RailkvError) || error.reason !== 'SOLD_OUT') throw error;
      this.parts.soldOut.remember(journeyOf(wish));
      return undefined;
    }
  }

  /** The order stands even if it cannot be listed. It is cancelled only if it turns out to exceed the buyer's limits.
   *  @param page as it was read before the hold; undefined: it is read now
   *  @throws RailkvError ORDER_LIMIT */
  async #list(
    buyer: string,
    order: Order,
    page: Page | undefined,
    again: () => Promise<Page>,
    call: CallOptions,
  ): Promise<void> {
    const { listed, railkv, log } = this.parts;
    const { reference, createdMs } = order;
    try {
      await listed.add(buyer, page ?? (await again()), { reference, placedMs: createdMs }, again, call);
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (error.reason !== 'ORDER_LIMIT') {
        log.warn({ reference, err: error }, 'an order is missing in the list of its buyer');
        return;
      }
      await railkv.tickets.cancel(reference, { ...call, buyer });
      throw error;
    }
  }
}

/** Whether no other attempt with the key can still take a seat. Only then may SOLD_OUT go unrecorded. */
const isSoleAttempt = ({ keyUse }: Wish): boolean => keyUse === KEY_USE_NEW || keyUse === KEY_USE_SETTLED;

const journeyOf = (wish: Wish): Journey => ({
  run: wish.plan.run,
  class: wish.class,
  fromStop: wish.from.stop,
  toStop: wish.to.stop,
  seats: wish.passengers.length,
});

const soldOut = ({ key }: Wish): RailkvError =>
  new RailkvError('SOLD_OUT', 'too few seats are left on these segments: try another class, train or date', {
    metadata: { requestId: key },
  });

const unknown = ({ key, reference }: Wish, cause: unknown): RailkvError =>
  new RailkvError(
    'UNKNOWN',
    `${reference} may have been placed, and cannot be read now: place it again with the same key`,
    {
      metadata: { requestId: key, reference },
      cause,
    },
  );

function isOf(order: Order, { from, to, passengers, class: asked }: Wish): boolean {
  const ids = new Set(passengers.map(({ passengerId }) => passengerId ?? ''));
  return (
    order.money !== undefined &&
    order.class === asked &&
    order.from.stop === from.stop &&
    order.to.stop === to.stop &&
    order.tickets.length === ids.size &&
    order.tickets.every(({ passengerId }) => ids.has(passengerId))
  );
}

/** A key is an order's for good, whichever train it is on. */
function checkKey({ key }: Wish, { orders }: Page): void {
  const other = orders.find(({ reference }) => parseOrderReference(reference)?.orderId === key);
  if (other !== undefined) throw reused(other.reference);
}

const reused = (reference: string): RailkvError =>
  new RailkvError(
    'REQUEST_ID_REUSED',
    `this key is that of ${reference}, which is another order: give a new one`,
    {
      metadata: { reference },
    },
  );

/** @throws RailkvError INVALID_REQUEST, NO_FARE, PRICE_CHANGED */
function faresOf(
  wish: Wish,
  { fares, rules }: Tariff,
): { readonly fares: readonly number[]; readonly currency: string } {
  const { plan, from, to, passengers, price } = wish;
  const count = passengers.length;
  if (count === 0 || count > rules.passengersAnOrder)
    throw invalid(
      'passengers',
      `an order has 1 to ${rules.passengersAnOrder} passengers, this one has ${count}`,
    );
  const fare = fares.of({ line: plan.run.line, from, to }, wish.class);
  if (fare === undefined) {
    const isThere = plan.classes.includes(wish.class);
    throw isThere
      ? new RailkvError(
          'NO_FARE',
          `${plan.run.train} has no price from ${from.name} to ${to.name} in ${wish.class}`,
        )
      : new RailkvError(
          'CLASS_NOT_FOUND',
          `${plan.run.train} has no class ${wish.class}: it has ${plan.classes.join(', ')}`,
        );
  }
  const { currency } = fares;
  const total = fare * count;
  if (price !== 0 && price !== total)
    throw new RailkvError(
      'PRICE_CHANGED',
      `it costs ${formatAmount(total, currency)} now, not ${formatAmount(price, currency)}: nothing was ordered`,
      { metadata: { price: String(total), currency } },
    );
  return { fares: passengers.map(() => fare), currency };
}

/** @throws RailkvError DEPARTED */
function holdMs({ plan, from, holdMs: asked }: Wish, { rules }: Tariff, nowMs: number): number {
  const leftMs = from.departureMs - nowMs;
  if (leftMs > 0) return Math.min(timeToPayMs(rules, leftMs), asked);
  throw new RailkvError('DEPARTED', `${plan.run.train} has left ${from.name}`);
}

const invalid = (field: string, message: string): RailkvError =>
  new RailkvError('INVALID_REQUEST', message, { metadata: { field } });
