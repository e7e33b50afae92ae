/**
 * Checks the planned itineraries of one search against the present seats, times and delays of their legs, and collects the obstacles that
 * the next plan must avoid.
 */
import { expectedArrivalMs, expectedDepartureMs } from '../../proto/expected-times.js';
import { LONG_WAIT_MS, OBSTACLES_MAX } from '../../proto/itinerary-limits.js';
import type { TripFares } from '../orders/orders-api.js';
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
}

/** Supplies the present state of planned legs. The SDK reads it from the nodes, and the gateway from its memory. */
export interface LegSource<Leg extends Offer> {
  /** Returns the offer of each leg, or undefined for a leg that its train does not serve. */
  offers(legs: readonly PlannedLeg[]): Promise<readonly (Leg | undefined)[]>;
  /** Returns the trains of the leg's line between the same stations. */
  neighbours(leg: PlannedLeg): Promise<readonly Offer[]>;
}

export type CheckedItinerary<Leg> = Omit<Itinerary, 'legs' | 'price'> & { readonly legs: readonly Leg[] };

interface Obstacle {
  readonly run: RunKey;
  readonly lateS: number;
}

/** The `lateS` of a run that must not be used. */
const EXCLUDED = 0;
/** How often one search plans. Each further plan avoids the obstacles that the earlier ones met. */
const PLANS_MAX = 4;

const nameOf = ({ line, train, date }: RunKey): string => JSON.stringify([line, train, date]);

export class LegCheck<Leg extends Offer> {
  readonly #obstacles = new Map<string, Obstacle>();

  constructor(
    private readonly source: LegSource<Leg>,
    private readonly wanted: {
      readonly passengers: number;
      readonly direct: boolean;
      readonly nowMs: number;
    },
  ) {}

  /** Plans until all itineraries are usable or PLANS_MAX is reached, and returns the best usable ones. */
  async search(
    planAround: (obstacles: Obstacle[]) => Promise<Plan>,
  ): Promise<{ itineraries: CheckedItinerary<Leg>[]; nextMs?: number; ageMs: number }> {
    const found: CheckedItinerary<Leg>[] = [];
    let nextMs = Infinity;
    for (let plans = 0; plans < PLANS_MAX; plans += 1) {
      const plan = await planAround([...this.#obstacles.values()].slice(0, OBSTACLES_MAX));
      const usable = await this.#usable(plan);
      found.push(...usable);
      nextMs = Math.min(nextMs, plan.nextMs || Infinity);
      if (usable.length === plan.itineraries.length) break;
    }
    const itineraries = paretoSet(found).filter(
      (each) => each.departureMs < nextMs && (this.wanted.direct || each.changes > 0),
    );
    let ageMs = 0;
    for (const { legs } of itineraries) for (const { asOf } of legs) ageMs = Math.max(ageMs, asOf.ageMs);
    return { itineraries, ageMs, ...(nextMs < Infinity && { nextMs }) };
  }

  async #usable({ itineraries }: Plan): Promise<CheckedItinerary<Leg>[]> {
    const planned = itineraries.flatMap(({ legs }) => legs);
    const offers = (await this.source.offers(planned)).map((offer) =>
      offer !== undefined && this.#isAvailable(offer) ? offer : undefined,
    );
    await Promise.all(planned.filter((_, at) => offers[at] === undefined).map((leg) => this.#exclude(leg)));
    return itineraries
      .map(({ legs }) => this.#itinerary(legs, offers.splice(0, legs.length)))
      .filter((each) => each !== undefined);
  }

  async #exclude(leg: PlannedLeg): Promise<void> {
    this.#note(leg.run, EXCLUDED);
    // The trains between two stations tend to sell out together, and finding them one by one would use up the plans.
    for (const other of await this.source.neighbours(leg))
      if (!this.#isAvailable(other)) this.#note(other.run, EXCLUDED);
  }

  #itinerary(
    planned: readonly PlannedLeg[],
    legs: readonly (Leg | undefined)[],
  ): CheckedItinerary<Leg> | undefined {
    if (!legs.every((leg) => leg !== undefined)) return undefined;
    const transfers: ItineraryTransfer[] = [];
    for (const [at, next] of legs.slice(1).entries()) {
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
  #isAvailable({ open, opensMs = 0, suspension, classes }: Offer): boolean {
    const opensLater = suspension === undefined && opensMs > this.wanted.nowMs;
    return (open || opensLater) && classes.some(({ seatsLeft }) => seatsLeft >= this.wanted.passengers);
  }

  #note(run: RunKey, lateS: number): void {
    const known = this.#obstacles.get(nameOf(run))?.lateS;
    if (known !== EXCLUDED && (lateS === EXCLUDED || lateS > (known ?? 0)))
      this.#obstacles.set(nameOf(run), { run, lateS });
  }
}

/** Merges the results of several plans. Of equally good itineraries, the first is kept. */
function paretoSet<Leg extends Offer>(found: readonly CheckedItinerary<Leg>[]): CheckedItinerary<Leg>[] {
  const kept: CheckedItinerary<Leg>[] = [];
  for (const each of found.toSorted(
    (a, b) => b.departureMs - a.departureMs || a.arrivalMs - b.arrivalMs || a.changes - b.changes,
  ))
    if (!kept.some(({ arrivalMs, changes }) => arrivalMs <= each.arrivalMs && changes <= each.changes))
      kept.push(each);
  return kept.reverse();
}

/** Returns the full fare in the cheapest class of each leg that has enough seats, unless a leg has no such fare. */
export function priceOf(
  legs: readonly (Offer & { readonly fares?: TripFares })[],
  passengers: number,
): Pick<Itinerary, 'price'> {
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
