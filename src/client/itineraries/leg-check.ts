/**
 * Checks the planned itineraries of one search against the present seats, times and delays of their legs, and collects the obstacles that
 * the next plan must avoid.
 */

import { mapPacked } from '../../env/map-packed.js';
import { LONG_WAIT_MS, OBSTACLES_MAX } from '../../rules/orders/itinerary-limits.js';
import { expectedArrivalMs, expectedDepartureMs } from '../../rules/trains/expected-times.js';
import type { TripFares } from '../orders/orders-api.js';
import { type KnownStation, ranksOf } from '../tickets/search.js';
import type { Offer, RunKey } from '../types/ticket-types.js';
import type { Itinerary, ItineraryTransfer } from './itineraries-api.js';

/** See `PlannedLeg` in itineraries.proto for the fields. */
export interface PlannedLeg {
  readonly run: RunKey;
  readonly fromStop: number;
  readonly toStop: number;
  readonly fromStation: string;
  readonly toStation: string;
  readonly date: string;
  readonly departureMs: number;
  readonly arrivalMs: number;
  readonly transferMs: number;
}

export interface Plan {
  readonly itineraries: { readonly legs: PlannedLeg[] }[];
  /** The first departure of the next page, or 0. */
  readonly nextMs: number;
  readonly longestJourneyMs: number;
  /** True if the planner itself has avoided rides without a fare. */
  readonly avoidsUnpriced?: boolean;
}

/** An offer with its fares, if they are known. */
type FaredOffer = Offer & { readonly fares?: TripFares };

/** Supplies the present state of planned legs. The SDK reads it from the nodes, and the gateway from its memory. */
export interface LegSource<Leg extends Offer> {
  /** Returns the offer of each leg, or undefined for a leg that its train does not serve. */
  offers(legs: readonly PlannedLeg[]): Promise<readonly (Leg | undefined)[]>;
  /** Returns the trains of the leg's line between the same stations. */
  neighbours(leg: PlannedLeg): Promise<readonly FaredOffer[]>;
}

export type CheckedItinerary<Leg> = Omit<Itinerary, 'legs' | 'price'> & { readonly legs: readonly Leg[] };

interface Obstacle {
  readonly run: RunKey;
  readonly lateS: number;
  readonly fromStop?: number;
  readonly toStop?: number;
  readonly exact?: boolean;
}

/** See `PlanItinerariesRequest` in itineraries.proto for the fields. */
export type PlanEnds = Record<'fromStations' | 'toStations', string[]> &
  Record<'fromRanks' | 'toRanks', number[]>;

export function planEnds(from: readonly KnownStation[], to: readonly KnownStation[]): PlanEnds {
  const codeOf = ({ station }: KnownStation): string => station.code;
  return {
    fromStations: mapPacked(from, codeOf),
    toStations: mapPacked(to, codeOf),
    fromRanks: ranksOf(from),
    toRanks: ranksOf(to),
  };
}

/** The `lateS` of a run that must not be used. */
const EXCLUDED = 0;
/** How often each of the two passes of a search plans. Each further plan avoids the obstacles that the earlier ones met. */
const PLANS_MAX = 4;

const runCacheKey = ({ line, train, date }: RunKey): string => JSON.stringify([line, train, date]);

/** Unknown fares count as present, so that a search still works while they cannot be read. */
export const hasFare = (fares: TripFares | undefined, name: string): boolean =>
  fares === undefined || fares.classes.some((each) => each.class === name);

export class LegCheck<Leg extends FaredOffer> {
  /** False in the repeated search, which accepts rides without a fare. */
  #needsFares = true;
  readonly #obstacles = new Map<string, Obstacle>();
  /** The stretches that have too few seats or no fare. */
  readonly #full = new Map<string, Obstacle>();

  constructor(
    private readonly source: LegSource<Leg>,
    private readonly wanted: {
      readonly passengers: number;
      readonly direct: boolean;
      readonly nowMs: number;
      readonly ends: PlanEnds;
    },
  ) {}

  /**
   * Plans until all itineraries are usable or PLANS_MAX is reached, and returns the best usable ones. The first pass avoids every run that
   * has a full stretch, because that finds other trains in few plans. The second pass tries the other stretches of those runs.
   *
   * If missing fares leave no itinerary, the search is repeated without regard to fares, because a railway may sell without prices.
   */
  async search(planAround: (obstacles: Obstacle[], needsFares: boolean) => Promise<Plan>): Promise<{
    itineraries: CheckedItinerary<Leg>[];
    nextMs?: number;
    longestJourneyMs?: number;
    ageMs: number;
  }> {
    const found: CheckedItinerary<Leg>[] = [];
    let nextMs = Infinity;
    let longestJourneyMs = 0;
    let avoidsUnpriced = false;
    for (const byStretch of [false, true]) {
      if (byStretch && this.#full.size === 0) break;
      for (let plans = 0; plans < PLANS_MAX; plans += 1) {
        const full = mapPacked([...this.#full.values()], (each) =>
          byStretch ? each : { run: each.run, lateS: EXCLUDED },
        );
        const plan = await planAround(
          [...this.#obstacles.values(), ...full].slice(0, OBSTACLES_MAX),
          this.#needsFares,
        );
        avoidsUnpriced ||= plan.avoidsUnpriced === true;
        const usable = await this.#usable(plan);
        found.push(...usable);
        nextMs = Math.min(nextMs, plan.nextMs || Infinity);
        longestJourneyMs = plan.longestJourneyMs;
        if (usable.length === plan.itineraries.length) break;
      }
    }
    if (
      found.length === 0 &&
      this.#needsFares &&
      (avoidsUnpriced || [...this.#full.values()].some(({ exact }) => exact))
    ) {
      this.#needsFares = false;
      this.#full.clear();
      return await this.search(planAround);
    }
    const itineraries = paretoSet(found, this.wanted.ends).filter(
      (each) => each.departureMs < nextMs && (this.wanted.direct || each.changes > 0),
    );
    let ageMs = 0;
    for (const { legs } of itineraries) for (const { asOf } of legs) ageMs = Math.max(ageMs, asOf.ageMs);
    return {
      itineraries,
      ageMs,
      ...(nextMs < Infinity && { nextMs }),
      ...(found.length === 0 && longestJourneyMs > 0 && { longestJourneyMs }),
    };
  }

  async #usable({ itineraries }: Plan): Promise<CheckedItinerary<Leg>[]> {
    const planned: PlannedLeg[] = [];
    for (const { legs } of itineraries) for (const leg of legs) planned.push(leg);
    const present = await this.source.offers(planned);
    const offers = mapPacked(present, (offer) =>
      offer !== undefined && this.#isAvailable(offer) ? offer : undefined,
    );
    if (offers.includes(undefined))
      await Promise.all(
        planned.flatMap((leg, at) => (offers[at] === undefined ? [this.#exclude(leg, present[at])] : [])),
      );
    const usable: CheckedItinerary<Leg>[] = [];
    let start = 0;
    for (const { legs } of itineraries) {
      const itinerary = this.#itinerary(legs, offers.slice(start, start + legs.length));
      if (itinerary !== undefined) usable.push(itinerary);
      start += legs.length;
    }
    return usable;
  }

  async #exclude(leg: PlannedLeg, offer: Offer | undefined): Promise<void> {
    if (offer === undefined) this.#note(leg.run, EXCLUDED);
    else this.#avoid(offer);
    // The trains between two stations tend to sell out together, and finding them one by one would use up the plans.
    for (const other of await this.source.neighbours(leg)) if (!this.#isAvailable(other)) this.#avoid(other);
  }

  #avoid(offer: Offer): void {
    const { run, open, from, to } = offer;
    // A longer ride may have the fare that this one lacks, or pass through the stop that the train skips.
    const exact = offer.skipsStop ?? this.#isAvailable(offer, false);
    if (open || exact)
      this.#full.set(`${runCacheKey(run)} ${from.stop} ${to.stop}`, {
        run,
        lateS: EXCLUDED,
        fromStop: from.stop,
        toStop: to.stop,
        exact,
      });
    else this.#note(run, EXCLUDED);
  }

  #itinerary(
    planned: readonly PlannedLeg[],
    legs: readonly (Leg | undefined)[],
  ): CheckedItinerary<Leg> | undefined {
    if (!legs.every((leg) => leg !== undefined)) return undefined;
    const transfers: ItineraryTransfer[] = [];
    for (let at = 0; at + 1 < legs.length; at += 1) {
      const next = legs[at + 1]!;
      const arrivalMs = expectedArrivalMs(legs[at]!);
      const waitMs = expectedDepartureMs(next) - arrivalMs;
      const neededMs = planned[at + 1]!.transferMs;
      if (waitMs < neededMs) {
        const lateS = Math.ceil((arrivalMs - planned[at]!.arrivalMs) / 1_000);
        // If the arrival is not late, an amendment that the index lacks has brought the next departure forward.
        if (lateS > 0) this.#note(legs[at]!.run, lateS);
        else this.#note(next.run, EXCLUDED);
        return undefined;
      }
      transfers.push({ waitMs, neededMs, long: waitMs > LONG_WAIT_MS });
    }
    return {
      legs,
      transfers,
      changes: transfers.length,
      departureMs: legs[0]!.departureMs,
      arrivalMs: legs.at(-1)!.arrivalMs,
    };
  }

  /** A train whose sale has not opened yet counts as available, because a passenger can plan with it. */
  #isAvailable(
    { open, opensMs = 0, suspension, skipsStop, classes, fares }: FaredOffer,
    needsFare = this.#needsFares,
  ): boolean {
    const opensLater = suspension === undefined && !skipsStop && opensMs > this.wanted.nowMs;
    return (
      (open || opensLater) &&
      classes.some(
        (each) => each.seatsLeft >= this.wanted.passengers && (!needsFare || hasFare(fares, each.class)),
      )
    );
  }

  #note(run: RunKey, lateS: number): void {
    const known = this.#obstacles.get(runCacheKey(run))?.lateS;
    if (known !== EXCLUDED && (lateS === EXCLUDED || lateS > (known ?? 0)))
      this.#obstacles.set(runCacheKey(run), { run, lateS });
  }
}

/** Merges the results of several plans. Of equally good itineraries, the first is kept. None beats one whose stations match more exactly. */
function paretoSet<Leg extends Offer>(
  found: readonly CheckedItinerary<Leg>[],
  ends: PlanEnds,
): CheckedItinerary<Leg>[] {
  const inexact = ({ legs }: CheckedItinerary<Leg>): number =>
    Math.sign(ends.fromRanks[ends.fromStations.indexOf(legs[0]!.from.station)] ?? 0) +
    Math.sign(ends.toRanks[ends.toStations.indexOf(legs.at(-1)!.to.station)] ?? 0);
  const kept: CheckedItinerary<Leg>[] = [];
  for (const each of found.toSorted(
    (a, b) =>
      b.departureMs - a.departureMs ||
      a.arrivalMs - b.arrivalMs ||
      a.changes - b.changes ||
      inexact(a) - inexact(b),
  ))
    if (
      !kept.some(
        (rival) =>
          rival.arrivalMs <= each.arrivalMs &&
          rival.changes <= each.changes &&
          inexact(rival) <= inexact(each),
      )
    )
      kept.push(each);
  return kept.reverse();
}

/** Returns the full fare in the cheapest class of each leg that has enough seats, unless a leg has no such fare. */
export function priceOf(legs: readonly FaredOffer[], passengers: number): Pick<Itinerary, 'price'> {
  let amount = 0;
  for (const { classes, fares } of legs) {
    let lowest = Infinity;
    for (const fare of fares?.classes ?? [])
      if (classes.some((each) => each.class === fare.class && each.seatsLeft >= passengers))
        lowest = Math.min(lowest, fare.amount);
    amount += lowest;
  }
  return amount < Infinity ? { price: { amount, currency: legs[0]?.fares?.currency ?? '' } } : {};
}
