/**
 * Reads the legs or choices of a booking by following its links. A reader serves one request, and reads each order once. A page may show a
 * booking that was read only in part, but a decision about money must call `checkAllRead`.
 */

import type { Order, OrderLink } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { CHANGES_MAX } from '../rules/booking-limits.js';
import { waivedUntilMs } from '../rules/free-refund.js';
import { soldTickets } from '../rules/refund-quote.js';
import { type ItineraryBreaks, itineraryBreaksOf, movableUntilMs } from './itinerary-breaks.js';
import type { Legs } from './legs.js';
import { changedFrom, changedTo, placedLinks, standsAlone } from './links.js';
import type { TransferTime } from './older-orders.js';
import { type BuyerCall, findOrder, ifPresent, type OrderSource } from './read.js';

/** The timeout for reading a linked order. It is short because the order's line may be unavailable. */
const LINKED_READ_MS = 2_000;

/** The facts about an itinerary that affect the refund of one leg. */
export interface ItineraryFacts {
  /** The reference of the order that took the itinerary's payment. */
  readonly reference: string;
  /** The time until which a broken connection waives the leg's fees, or 0. */
  readonly brokenUntilMs: number;
}

export class BookingReader {
  /** The references of the orders that could not be read. */
  readonly unanswered: string[] = [];
  readonly call: BuyerCall;
  readonly #orders = new Map<string, Promise<Order | undefined>>();

  constructor(
    private readonly source: OrderSource,
    private readonly nowMs: number,
    call: BuyerCall,
    private readonly byRules?: TransferTime,
  ) {
    this.call = { ...call, timeoutMs: Math.min(call.timeoutMs ?? LINKED_READ_MS, LINKED_READ_MS) };
  }

  /** Returns the breaks of the first of these passengers whose itinerary is broken, as far as the legs can be read. */
  async itineraryBreaks(
    order: Order,
    party = order.state === 'sold'
      ? soldTickets(order, [])
      : order.tickets.map(({ passengerId }) => passengerId),
  ): Promise<ItineraryBreaks> {
    for (const passenger of party) {
      const booking = await this.legs(order, passenger);
      if (booking?.kind !== 'itinerary') break;
      const itineraryBreaks = await itineraryBreaksOf(booking.legs, passenger, this.nowMs, this.byRules);
      if (itineraryBreaks.breaks.length > 0) return itineraryBreaks;
    }
    return { breaks: [], free: [] };
  }

  /**
   * Returns undefined if the order is not a leg of an itinerary.
   * @param asked The passengers, or empty for all sold tickets. The fee is waived only if the itinerary of each is broken.
   * @throws RailkvError SERVER_BUSY if a leg cannot be read, because the buyer might be charged a fee that is waived.
   */
  async itineraryFacts(order: Order, asked: readonly string[]): Promise<ItineraryFacts | undefined> {
    if (order.links === undefined) return undefined;
    let itineraryFacts: ItineraryFacts | undefined;
    for (const passenger of soldTickets(order, asked)) {
      const booking = await this.itinerary(order, passenger);
      if (booking === undefined) return undefined;
      const { free } = await this.itineraryBreaks(order, [passenger]);
      const untilMs = free.find((leg) => leg.order.reference === order.reference)?.untilMs ?? 0;
      itineraryFacts = {
        reference: booking.reference,
        brokenUntilMs: Math.min(untilMs, itineraryFacts?.brokenUntilMs ?? untilMs),
      };
    }
    return itineraryFacts;
  }

  /**
   * Returns the time until which the other legs of each passenger force a change of this one, or 0.
   * @throws RailkvError SERVER_BUSY if a leg cannot be read.
   */
  async forcedUntilMs(order: Order, passengers: readonly string[]): Promise<number> {
    const times: number[] = [];
    for (const passenger of passengers) {
      const legs = (await this.itinerary(order, passenger))?.legs ?? [];
      const brokenUntilMs = (await this.itineraryFacts(order, [passenger]))?.brokenUntilMs ?? 0;
      times.push(
        Math.max(
          brokenUntilMs,
          waivedUntilMs(order, [passenger]),
          movableUntilMs(legs, order, passenger, this.nowMs),
        ),
      );
    }
    return Math.min(...times);
  }

  /** Returns the order that was bought first, if it still exists, and the number of changes since then. */
  async origin(order: Order): Promise<{ readonly first: Order | undefined; readonly changes: number }> {
    this.#orders.set(order.reference, Promise.resolve(order));
    let first: Order | undefined = order;
    for (let changes = 0; ; changes += 1) {
      const link: OrderLink | undefined = first && changedFrom(first);
      if (link === undefined || changes === CHANGES_MAX) return { first, changes };
      const old: Order | undefined = await this.#read(link.reference);
      if (first && old && standsAlone(first, old)) return { first, changes };
      first = old;
    }
  }

  /** @throws RailkvError SERVER_BUSY if a leg cannot be read. */
  async itinerary(order: Order, passenger: string): Promise<Legs | undefined> {
    if (order.waitUntilMs !== undefined) return undefined;
    const booking = await this.legs(order, passenger);
    this.checkAllRead();
    return booking;
  }

  /** @throws RailkvError SERVER_BUSY if the read of a linked order has failed. */
  checkAllRead(): void {
    const [missing] = this.unanswered;
    if (missing === undefined) return;
    throw new RailkvError(
      'SERVER_BUSY',
      `the linked order ${missing} cannot be read at the moment: try again`,
    );
  }

  /** Returns undefined for a single order. */
  async legs(order: Order, passenger = leadPassenger(order)): Promise<Legs | undefined> {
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
      findOrder(this.source, reference, this.call.buyer, this.call).then(ifPresent, (error: unknown) => {
        if (!(error instanceof RailkvError)) throw error;
        this.unanswered.push(reference);
        return undefined;
      });
    this.#orders.set(reference, read);
    return read;
  }
}

const leadPassenger = ({ tickets }: Order): string =>
  (tickets.find(({ state }) => state === 'sold') ?? tickets[0])?.passengerId ?? '';
