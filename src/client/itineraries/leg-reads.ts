/** Reads the legs of one search's itineraries from the nodes. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { runKey } from '../../proto/keys.js';
import { TICKETS } from '../../proto/services.js';
import type { ReadLevel } from '../call-options.js';
import { asOfFrom, type Reads } from '../delivery/reads.js';
import type { TripFares } from '../orders/orders-api.js';
import type { Deadline } from '../retry/deadline.js';
import { offerFrom } from '../tickets/ticket-results.js';
import type { Offer, RunKey, UnansweredLine } from '../types/ticket-types.js';
import type { ItineraryLeg } from './itineraries-api.js';
import type { LegSource, PlannedLeg } from './leg-check.js';

/** A line gets this long to respond, or half of the remaining time if that is less, so that the search can still plan without it. */
const READ_MS_MAX = 3_000;

const journeyOf = ({ run, fromStation, toStation, date }: PlannedLeg): string =>
  JSON.stringify([run.line, run.date, fromStation, toStation, date]);

export class LegReads implements LegSource<ItineraryLeg> {
  /** The lines that are not asked again, by id. */
  readonly unanswered = new Map<string, UnansweredLine>();
  /** The trains that the plans use for each journey. */
  readonly #trains = new Map<string, Set<string>>();
  /** Itineraries share many legs, and each leg is read once. */
  readonly #queries = new Map<string, Promise<readonly Offer[]>>();
  readonly #legs = new Map<Offer, Promise<ItineraryLeg>>();

  constructor(
    private readonly reads: Reads,
    private readonly deadline: Deadline,
    private readonly level: ReadLevel,
    private readonly faresOf: (offers: readonly Offer[]) => Promise<readonly TripFares[]>,
  ) {}

  async offers(legs: readonly PlannedLeg[]): Promise<(ItineraryLeg | undefined)[]> {
    for (const leg of legs)
      this.#trains.set(
        journeyOf(leg),
        (this.#trains.get(journeyOf(leg)) ?? new Set<string>()).add(leg.run.train),
      );
    const offers = await Promise.all(legs.map((leg) => this.#offer(leg)));
    const priced = await this.#priced(offers.filter((offer) => offer !== undefined));
    return offers.map((offer) => offer && priced.shift());
  }

  async neighbours(leg: PlannedLeg): Promise<readonly ItineraryLeg[]> {
    return await this.#priced(await this.#query(leg, ''));
  }

  /** Reads the fares that this search has not asked for yet, in one call. */
  #priced(offers: readonly Offer[]): Promise<ItineraryLeg[]> {
    const missing = [...new Set(offers)].filter((offer) => !this.#legs.has(offer));
    const read = this.faresOf(missing);
    for (const [at, offer] of missing.entries())
      this.#legs.set(
        offer,
        read.then((fares) => ({ ...offer, fares: fares[at]! })),
      );
    return Promise.all(offers.map((offer) => this.#legs.get(offer)!));
  }

  async #offer(leg: PlannedLeg): Promise<Offer | undefined> {
    const { run } = leg;
    const isShared = this.#trains.get(journeyOf(leg))!.size > 1;
    const find = async (train: string): Promise<Offer | undefined> =>
      (await this.#query(leg, train)).find(
        (each) =>
          each.run.train === run.train &&
          each.run.date === run.date &&
          each.from.stop === leg.fromStop &&
          each.to.stop === leg.toStop,
      );
    // One query serves all trains between two stations, unless the line is split and another group has this one.
    return (isShared ? await find('') : undefined) ?? (await find(run.train));
  }

  /** Asks the group of the leg's run for one train between the leg's stations, or for all of them if `train` is empty. */
  #query({ run, fromStation, toStation, date }: PlannedLeg, train: string): Promise<readonly Offer[]> {
    const query = { line: run.line, fromStation, toStation, date, train };
    const name = JSON.stringify([query, run.date]);
    return this.#queries.getOrInsertComputed(name, () => this.#read(run, query));
  }

  async #read({ line, train, date }: RunKey, query: pb.QueryLineRequest): Promise<readonly Offer[]> {
    if (this.unanswered.has(line)) return [];
    const { remainingMs, clock } = this.deadline;
    const deadline = this.deadline.lessBy(Math.max(remainingMs / 2, remainingMs - READ_MS_MAX));
    try {
      const asked = this.reads.at(
        runKey(line, train, date),
        this.level,
        deadline,
        TICKETS.queryLine,
        (read) => ({ ...query, ...read }),
      );
      deadline.permit?.watch(line, asked);
      const { response } = await asked;
      return response.offers.map((offer) => offerFrom(offer, asOfFrom(response.asOf), clock.wallMs()));
    } catch (error) {
      deadline.throwIfEnded();
      if (!(error instanceof RailkvError)) throw error;
      this.unanswered.set(line, { line, reason: error.reason, message: error.message });
      return [];
    }
  }
}
