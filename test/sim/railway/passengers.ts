/** The passengers. They search by station names, choose a train by its time, pay, return tickets and show them, all through the SDK. */
import { formatOrderReference, type Offer, type Order, RailkvError } from '../../../src/client/index.js';
import type { CardName } from '../../../src/services/payments/sandbox/cards.js';
import type { SeededRandom } from '../seeded-random.js';
import { type Diary, ensure } from './diary.js';
import { BARCODES, type Installation } from './installation.js';
import { dateOf, fareOf, type Journey, LAST_STOP } from './trains.js';

const BUYERS = 8;
const ODD_CARDS: readonly CardName[] = ['declined', 'lost', 'twice', 'late', 'short'];

/** An order, as its buyer and the test know it. */
export interface Purchase {
  readonly journey: Journey;
  readonly from: number;
  readonly to: number;
  readonly buyer: string;
  readonly reference: string;
  readonly passengers: readonly string[];
  readonly fare: number;
  readonly placedMs: number;
  /** The coaches in which the order was given seats. */
  readonly coaches: readonly number[];
  /** Whether the buyer has entered a card. */
  isPaying?: true;
  /** When the buyer first saw the tickets. Until then, the order may also end with no ticket and no charge. */
  soldMs?: number | undefined;
  /** The tickets that the buyer returned, each with the time. */
  readonly returned: Map<string, number>;
  /** The fees that the buyer was quoted for returning them. */
  fees: number;
  /** Whether a coach was removed, and the other one had too few seats. */
  mayBeDisplaced?: true;
  /** Whether the order was placed after a snapshot to which the cluster was restored. */
  isLost?: true;
  /** Whether a restore lost the refund of one of two equal tickets, so that the bank cannot say which of them was returned. */
  isRefundUnclear?: true;
  isArchived?: true;
  /** The money that the bank kept when the order was archived. */
  archivedWith?: number;
  /** Whether an audit has seen the order after the day of its journey. */
  isOver?: true;
}

/** Returns the result of a call, or the reason of its RailkvError if that is one of `reasons`. */
async function unless<Value>(reasons: readonly string[], call: Promise<Value>): Promise<Value | string> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof RailkvError && reasons.includes(error.reason)) return error.reason;
    throw error;
  }
}

export const keptTickets = ({ passengers, returned }: Purchase): string[] =>
  passengers.filter((passenger) => !returned.has(passenger));

/** Whether the railway may have ended and refunded the order although its train runs. */
export const mayHaveEnded = ({ mayBeDisplaced, isRefundUnclear }: Purchase): boolean =>
  (mayBeDisplaced ?? isRefundUnclear) === true;

export class Passengers {
  readonly purchases: Purchase[] = [];
  #orders = 0;

  constructor(
    private readonly site: Installation,
    private readonly diary: Diary,
    private readonly random: SeededRandom,
  ) {}

  /** The purchases for a train that the store should have. */
  on(journey: Journey): Purchase[] {
    return this.purchases.filter((each) => each.journey === journey && !each.isLost && !each.isArchived);
  }

  /** Searches for a train, which must be offered at most once. An undisturbed train must be on sale at its true times. */
  async find(journey: Journey, from = 0, to = LAST_STOP): Promise<Offer | undefined> {
    const { stations } = journey.train;
    const stretch = { from: stations[from]!.name, to: stations[to]!.name };
    const request = { ...stretch, date: dateOf(journey.day), read: 'linearizable' } as const;
    const found = await unless(['STATION_NOT_FOUND'], this.site.railkv.tickets.search(request));
    const offers = typeof found === 'string' ? [] : found.offers;
    const [offer, twin] = offers.filter(({ departureMs }) => journey.departsAbout(from, departureMs));
    const name = `${journey.name} from ${stretch.from} to ${stretch.to}`;
    ensure(
      twin === undefined,
      'OneRunATrain',
      `${name} is offered as ${JSON.stringify([offer?.run, twin?.run])}`,
    );
    if (offer !== undefined) {
      const [known, now] = [journey.run ?? offer.run, offer.run].map((run) => `${run.line}/${run.train}`);
      ensure(known === now, 'OneRunATrain', `${name} was sold as ${known}, and is now offered as ${now}`);
      journey.run = offer.run;
    }
    if (this.#isInDoubt(journey)) return offer;
    ensure(
      offer?.open === true && offer.departureMs === journey.plannedDepartureMs(from),
      'TrainsAreOnSale',
      `${name} departs at ${new Date(journey.plannedDepartureMs(from)).toISOString()}, but its offer is ${JSON.stringify(offer)}`,
    );
    return offer;
  }

  /** Orders seats for a stretch that the train has not begun. @returns undefined if there are none */
  async order(journey: Journey): Promise<Purchase | undefined> {
    const { site, random } = this;
    const from = random.pick([0, 0, 1, 2]);
    const to = random.between(from + 1, LAST_STOP);
    if (site.nowMs > journey.plannedDepartureMs(from) - 60_000) return undefined;
    const offer = await this.find(journey, from, to);
    if (offer === undefined) return undefined;
    this.#orders += 1;
    const key = `o${this.#orders}`;
    const buyer = `buyer${random.between(1, BUYERS)}`;
    const passengers = (random.chance(0.3) ? ['a', 'b'] : ['a']).map((letter) => key + letter);
    const reference = formatOrderReference({ ...offer.run, orderId: key });
    const order = await this.#place(journey, { offer, class: 'second', passengers, buyer, key }, reference);
    if (order === undefined) return undefined;
    const fare = fareOf(journey.train.stations[from]!, journey.train.stations[to]!);
    const fares = order.money?.fares ?? [];
    ensure(fares[0] === fare, 'TrainsAreOnSale', `${reference} costs ${fares[0]}, but its fare is ${fare}`);
    const coaches = order.tickets.map(({ coach }) => coach);
    const facts = { journey, from, to, buyer, reference, passengers, fare, coaches, placedMs: site.nowMs };
    const purchase = { ...facts, returned: new Map<string, number>(), fees: 0 };
    this.purchases.push(purchase);
    this.diary.note(
      `${buyer} holds ${reference}: ${passengers.length} on ${journey.name}, stops ${from} to ${to}`,
    );
    return purchase;
  }

  /** Sometimes the service cannot write the buyer's list meanwhile. */
  async #place(
    journey: Journey,
    request: { offer: Offer; class: string; passengers: string[]; buyer: string; key: string },
    reference: string,
  ): Promise<Order | undefined> {
    const { site } = this;
    site.keysFail = this.random.chance(0.08);
    const refusals = this.#isInDoubt(journey) ? ['SALE_CLOSED', 'RUN_CANCELLED', 'INVALID_REQUEST'] : [];
    const placed = await unless(
      ['NO_FARE', 'SOLD_OUT', ...refusals],
      site.railkv.orders.place({ ...request, timeoutMs: 2_000 }),
    );
    const hadFault = site.keysFail;
    site.keysFail = false;
    ensure(placed !== 'NO_FARE', 'TrainsAreOnSale', `${reference} on ${journey.name} has no fare`);
    if (typeof placed === 'string') return undefined;
    if (hadFault) this.diary.count('sale while keys fail', reference);
    return placed.order;
  }

  async pay(purchase: Purchase): Promise<void> {
    const { site, random } = this;
    const { reference, buyer } = purchase;
    if (purchase.isLost) return;
    const ended = ['HOLD_EXPIRED', 'ALREADY_CANCELLED', 'DEPARTED', 'SALE_CLOSED'];
    const link = await unless(ended, site.railkv.orders.pay(reference, { buyer }));
    if (typeof link === 'string') return;
    const card = random.chance(0.8) ? 'good' : random.pick(ODD_CARDS);
    purchase.isPaying = true;
    // The bank does not respond to the card `lost`. Only the order shows whether a payment succeeded.
    await site.driver.drive(site.bank.pay(link.payment, card).catch(() => undefined));
    const { order } = await site.railkv.orders.get(reference, { buyer });
    if (order.state !== 'sold')
      return this.diary.note(`${reference} is ${order.state} after the card ${card}`);
    purchase.soldMs = site.nowMs;
    this.diary.count('sale', `${reference} with the card ${card}`);
  }

  /** Asks for a refund of one ticket or of all, and takes whatever is offered. @returns the fee, or undefined after a refusal */
  async giveBack(purchase: Purchase): Promise<number | undefined> {
    const { site } = this;
    const { journey, from, to, reference, buyer } = purchase;
    const kept = keptTickets(purchase);
    if (purchase.soldMs === undefined || purchase.isLost || purchase.isArchived || kept.length === 0)
      return undefined;
    const options = { buyer, passengers: this.random.chance(0.5) ? [this.random.pick(kept)] : kept };
    const refusals = ['DEPARTED', 'ALREADY_REFUNDED', 'ALREADY_CHECKED'];
    const quote = await unless(refusals, site.railkv.orders.quoteRefund(reference, options));
    const hasArrived = journey.carries(from, to) && journey.arrivalMs(to) < site.nowMs;
    if (typeof quote === 'string') {
      if (hasArrived) this.diary.count('refund refused after arrival', reference);
      return undefined;
    }
    ensure(
      !hasArrived,
      'FinishedJourneysStayPaid',
      `${reference} has arrived, but is offered a refund ${quote.rule}`,
    );
    await site.railkv.orders.refund(reference, quote, options);
    for (const passenger of options.passengers) purchase.returned.set(passenger, site.nowMs);
    purchase.fees += quote.fee;
    this.diary.count(
      'refund by a buyer',
      `${options.passengers.join(' and ')} of ${reference}, fee ${quote.fee}`,
    );
    return quote.fee;
  }

  /** A conductor checks the tickets of the passengers who are on board after a stop. */
  async check(journey: Journey, stop: number): Promise<void> {
    const { orders, staff } = this.site.railkv;
    for (const purchase of this.on(journey)) {
      const { from, to, reference, buyer, soldMs } = purchase;
      if (
        from > stop ||
        to <= stop ||
        !journey.carries(from, to) ||
        soldMs === undefined ||
        mayHaveEnded(purchase)
      )
        continue;
      const { barcodes = [] } = await orders.get(reference, { buyer, barcodes: true });
      for (const passenger of keptTickets(purchase)) {
        const code = barcodes.find(({ passengerId }) => passengerId === passenger)?.code ?? '';
        const { ticket } = BARCODES.verify(code);
        const verdict = ticket === undefined ? 'missing' : (await staff.check(ticket)).verdict;
        ensure(
          verdict === 'valid',
          'TravellersKeepTickets',
          `the barcode of ${passenger} in ${reference} is ${verdict}`,
        );
        this.diary.count('ticket check', passenger);
      }
    }
  }

  #isInDoubt(journey: Journey): boolean {
    return journey.isDisrupted || this.site.nowMs < journey.doubtedUntilMs;
  }
}
