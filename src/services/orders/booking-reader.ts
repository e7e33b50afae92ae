/**
 * Reads the itinerary or waitlist request of an order by following its links. Nothing else is stored about a booking, so a broken
 * connection is always derived from the current times. A reader serves one request, and reads each order once.
 *
 * An itinerary is read for one passenger, because the passengers of a leg can change to different trains.
 */
import type { CallOptions, Order, OrderLink, TicketsApi } from '../../client/index.js';
import { messageOf } from '../../client/tickets/ticket-results.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { CHANGES_MAX } from '../../sales/rules/booking-limits.js';
import { soldTickets } from '../../sales/rules/refund-quote.js';
import type { TransferRules } from '../../sales/rules/transfer-rules.js';
import { placedOrder } from '../order-message.js';
import { type Breakage, Connections, type Leg, type Ride } from './connections.js';
import { wantedBy } from './wanted-legs.js';

/** The timeout for reading a linked order. It is short because the order's line may be unavailable. */
const LINKED_READ_MS = 2_000;
const GONE: ReadonlySet<string> = new Set(['ORDER_NOT_FOUND', 'RUN_RETIRED']);
/** A restore can lose the whole run of a linked order. */
const LOST: ReadonlySet<string> = new Set(['RUN_NOT_FOUND', 'LINE_NOT_FOUND']);

/** Whether the error shows that the store does not have the order. */
export const isMissing = (error: unknown): boolean =>
  error instanceof RailkvError && (GONE.has(error.reason) || LOST.has(error.reason));

export type BuyerCall = CallOptions & { readonly buyer: string };

/** The facts about an itinerary that affect the refund of one leg. */
export interface Standing {
  /** The reference of the order that took the itinerary's payment. */
  readonly reference: string;
  /** The time until which a broken connection waives the leg's fees, or 0. */
  readonly brokenUntilMs: number;
}

interface ReadBooking {
  readonly kind: 'itinerary' | 'waitlist';
  readonly reference: string;
  readonly legs: readonly Leg[];
}

/** Reads an order linearizably, or returns undefined if it does not exist or its run is retired. */
export async function findOrder(
  tickets: Pick<TicketsApi, 'order'>,
  reference: string,
  call: BuyerCall,
): Promise<Order | undefined> {
  try {
    return await tickets.order(reference, { ...call, read: 'linearizable' });
  } catch (error) {
    if (error instanceof RailkvError && GONE.has(error.reason)) return undefined;
    throw error;
  }
}

/** The links with which an order was placed. A later change of its tickets adds others. */
export const placedLinks = ({ links = [] }: Order): readonly OrderLink[] =>
  links.filter(({ kind, role }) => kind !== 'change' || role === 'secondary');

/** The link to the order whose tickets this order has replaced. */
export const changedFrom = (order: Order): OrderLink | undefined =>
  placedLinks(order).find(({ kind }) => kind === 'change');

/** The link to the order that has replaced a passenger's ticket. */
export const changedTo = ({ links }: Order, passenger: string): OrderLink | undefined =>
  links?.find(({ kind, passengers }) => kind === 'change' && passengers?.includes(passenger));

export class BookingReader {
  readonly #orders = new Map<string, Promise<Order | undefined>>();
  readonly #unanswered: string[] = [];
  readonly #call: BuyerCall;
  readonly #connections: Connections;

  constructor(
    private readonly tickets: Pick<TicketsApi, 'order' | 'stations'>,
    rules: TransferRules,
    private readonly nowMs: number,
    call: BuyerCall,
  ) {
    this.#call = { ...call, timeoutMs: Math.min(call.timeoutMs ?? LINKED_READ_MS, LINKED_READ_MS) };
    this.#connections = new Connections(tickets, rules, this.#call);
  }

  /** Returns the response for an order, with the part of its booking that can be read. */
  async placed(order: Order): Promise<pb.PlacedOrder.$Properties> {
    const isSingle = order.links === undefined && order.waitUntilMs === undefined;
    const booking = isSingle ? undefined : await this.#booking(order);
    if (booking === undefined) return placedOrder(order);
    const { kind, reference, legs } = booking;
    const orders = legs.flatMap((leg) => leg.order ?? []);
    const returnFrom = legs.filter((leg) => leg.order).findIndex(({ returning }) => returning);
    const broken = await this.breakage(order);
    const states = new Set(orders.map(({ state }) => state));
    return {
      ...placedOrder(order),
      ...(kind === 'itinerary' && states.has('sold') && states.has('held') && { confirming: true }),
      booking: {
        kind,
        reference,
        orders: orders.map((each) => messageOf(each)),
        ...(returnFrom >= 0 && { returnFrom }),
        unanswered: this.#unanswered,
        ...(broken && { brokenAt: broken.at.reference, free: broken.free.map((leg) => leg.order.reference) }),
      },
    };
  }

  /** Returns how the order's itinerary is broken, as far as its legs and stations can be read. */
  async breakage(order: Order): Promise<Breakage | undefined> {
    const booking = await this.#booking(order);
    if (booking?.kind !== 'itinerary') return undefined;
    const party = order.state === 'sold' ? soldTickets(order, []) : [leadPassenger(order)];
    return await this.#connections
      .breakage(wantedBy(party, booking.legs), this.nowMs)
      .catch((error: unknown) => {
        if (error instanceof RailkvError) return undefined;
        throw error;
      });
  }

  /**
   * Returns undefined if the order is not a leg of an itinerary.
   * @param asked The passengers, or empty for all sold tickets. The fee is waived only if the itinerary of each is broken.
   * @throws RailkvError SERVER_BUSY if a leg cannot be read, because the buyer might be charged a fee that is waived.
   */
  async standing(order: Order, asked: readonly string[]): Promise<Standing | undefined> {
    if (order.links === undefined) return undefined;
    let standing: Standing | undefined;
    for (const passenger of soldTickets(order, asked)) {
      const booking = await this.#itinerary(order, passenger);
      if (booking === undefined) return undefined;
      const broken = await this.#connections.breakage(wantedBy([passenger], booking.legs), this.nowMs);
      const untilMs = broken?.free.find((leg) => leg.order.reference === order.reference)?.untilMs ?? 0;
      standing = {
        reference: booking.reference,
        brokenUntilMs: Math.min(untilMs, standing?.brokenUntilMs ?? untilMs),
      };
    }
    return standing;
  }

  /**
   * Checks that a new train fits the itinerary of each passenger.
   * @returns The latest arrival that reaches the next leg of all, or 0 if none has one.
   * @throws RailkvError BAD_CONNECTION or SERVER_BUSY
   */
  async checkChange(order: Order, passengers: readonly string[], ride: Ride): Promise<number> {
    let arriveByMs = Infinity;
    for (const passenger of passengers) {
      const legs = (await this.#itinerary(order, passenger))?.legs ?? [];
      const at = legs.findIndex((leg) => leg.order?.reference === order.reference);
      if (at >= 0)
        arriveByMs = Math.min(arriveByMs, await this.#connections.checkChange(legs, at, ride, passenger));
    }
    return Number.isFinite(arriveByMs) ? arriveByMs : 0;
  }

  /** Returns the order that was bought first, if it still exists, and the number of changes since then. */
  async origin(order: Order): Promise<{ readonly first: Order | undefined; readonly changes: number }> {
    this.#orders.set(order.reference, Promise.resolve(order));
    let first: Order | undefined = order;
    for (let changes = 0; ; changes += 1) {
      const link: OrderLink | undefined = first && changedFrom(first);
      if (link === undefined || changes === CHANGES_MAX) return { first, changes };
      first = await this.#read(link.reference);
    }
  }

  async #itinerary(order: Order, passenger: string): Promise<ReadBooking | undefined> {
    if (order.waitUntilMs !== undefined) return undefined;
    const booking = await this.#booking(order, passenger);
    this.checkAllRead();
    return booking;
  }

  /** @throws RailkvError SERVER_BUSY if the read of a linked order has failed. */
  checkAllRead(): void {
    const [missing] = this.#unanswered;
    if (missing === undefined) return;
    throw new RailkvError(
      'SERVER_BUSY',
      `the linked order ${missing} cannot be read at the moment: try again`,
    );
  }

  async #booking(order: Order, passenger = leadPassenger(order)): Promise<ReadBooking | undefined> {
    const { first } = await this.origin(order);
    const [link] = first === undefined ? [] : placedLinks(first);
    const kind = order.waitUntilMs === undefined ? 'itinerary' : 'waitlist';
    if (first === undefined || (kind === 'itinerary' && link?.kind !== 'leg')) return undefined;
    const { reference } = link?.role === 'secondary' ? link : first;
    const primary = await this.#read(reference);
    if (primary === undefined)
      return { kind, reference, legs: [{ order, returning: link?.returning === true }] };
    const legs = await Promise.all(
      [{ reference, returning: false }, ...placedLinks(primary)].map(async (each) => ({
        order: await this.#latest(each.reference, passenger),
        returning: each.returning === true,
      })),
    );
    return { kind, reference, legs };
  }

  async #latest(reference: string, passenger: string, changes = 0): Promise<Order | undefined> {
    const order = await this.#read(reference);
    const link = order && changes < CHANGES_MAX ? changedTo(order, passenger) : undefined;
    return link === undefined ? order : await this.#latest(link.reference, passenger, changes + 1);
  }

  #read(reference: string): Promise<Order | undefined> {
    const read =
      this.#orders.get(reference) ??
      findOrder(this.tickets, reference, this.#call).catch((error: unknown) => {
        if (!(error instanceof RailkvError)) throw error;
        if (!LOST.has(error.reason)) this.#unanswered.push(reference);
        return undefined;
      });
    this.#orders.set(reference, read);
    return read;
  }
}

const leadPassenger = ({ tickets }: Order): string =>
  (tickets.find(({ state }) => state === 'sold') ?? tickets[0])?.passengerId ?? '';
