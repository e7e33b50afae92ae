/** The plan and the sale times of a run in the reference model. It keeps only the present version, as plain lists. */
import type { pb } from '../../../proto/index.js';

interface ModelStop {
  readonly station: string;
  readonly arrival: number;
  readonly departure: number;
}

export class ModelPlan {
  version = 1;
  cancelled = false;
  readonly stations: readonly string[];
  sale: pb.SaleTimes.$Properties;
  /** The stops at which the train calls. Stations must not repeat. */
  #served: readonly ModelStop[];
  #coaches: readonly pb.Coach.$Properties[];

  constructor(private readonly publish: pb.Publish.$Properties) {
    this.#served = this.#stopsOf(publish.stops ?? []);
    this.stations = this.#served.map(({ station }) => station);
    this.#coaches = sorted(publish.coaches ?? []);
    this.sale = publish.sale ?? {};
  }

  #stopsOf(stops: readonly pb.StopTime.$Properties[]): ModelStop[] {
    const at = (seconds: number | null | undefined) => (this.publish.dayStartMs ?? 0) + 1000 * (seconds ?? 0);
    return stops.map((stop) => ({
      station: stop.station ?? '',
      arrival: at(stop.arrivalS),
      departure: at(stop.departureS),
    }));
  }

  #stop(index: number): ModelStop | undefined {
    return this.#served.find(({ station }) => station === this.stations[index]);
  }

  /** The departure and arrival time of a journey, or undefined if the train does not serve it. */
  times(from: number, to: number): readonly [number, number] | undefined {
    const [origin, destination] = [this.#stop(from), this.#stop(to)];
    return origin && destination && [origin.departure, destination.arrival];
  }

  get classes(): string[] {
    return [...new Set(this.#coaches.map((coach) => coach.class ?? ''))];
  }

  /** The names of the seats of a class, such as 2-1A. */
  seats(className: string): string[] {
    const seats: string[] = [];
    for (const coach of this.#coaches)
      for (let row = 1; coach.class === className && row <= (coach.rows ?? 0); row += 1)
        for (const letter of coach.letters ?? '')
          if (!coach.missing?.includes(`${row}${letter}`)) seats.push(`${coach.number}-${row}${letter}`);
    return seats;
  }

  /** The refusal of a purchase by the sale times, if any. */
  predictSale(from: number, departure: number, now: number): string | undefined {
    const opens = this.sale.opensMs ?? [];
    if (now >= departure - 1000 * (this.sale.closesBeforeS ?? 0)) return 'SALE_CLOSED';
    return now < (opens[opens.length > 1 ? from : 0] ?? 0) ? 'NOT_YET_ON_SALE' : undefined;
  }

  /** Predicts the refusal of an amendment that keeps the order of the stations, or that it succeeds. */
  predictAmend(amend: pb.Amend.$Properties, isAdjusting: boolean): string {
    if (this.cancelled) return 'RUN_CANCELLED';
    if (amend.baseVersion && amend.baseVersion !== this.version) return 'PLAN_CHANGED';
    if (amend.cancel) return 'done';
    if (isAdjusting) return 'RUN_CHANGING';
    if (amend.removeCoaches?.some((number) => !this.#coaches.some((coach) => coach.number === number)))
      return 'COACH_NOT_FOUND';
    const numbers = this.#coachesAfter(amend).map(({ number }) => number);
    return numbers.length === 0 || new Set(numbers).size < numbers.length ? 'INVALID_AMENDMENT' : 'done';
  }

  #coachesAfter({ removeCoaches, addCoaches }: pb.Amend.$Properties): pb.Coach.$Properties[] {
    const kept = this.#coaches.filter(({ number }) => !removeCoaches?.includes(number ?? 0));
    return sorted([...kept, ...(addCoaches ?? [])]);
  }

  /** @returns whether the plan changed */
  amend(amend: pb.Amend.$Properties): boolean {
    const before = JSON.stringify([this.#served, this.#coaches]);
    this.cancelled = amend.cancel ?? false;
    if (this.cancelled || amend.stops?.length) this.#served = this.#stopsOf(amend.stops ?? []);
    this.#coaches = this.#coachesAfter(amend);
    if (before === JSON.stringify([this.#served, this.#coaches])) return false;
    this.version += 1;
    return true;
  }
}

const sorted = (coaches: readonly pb.Coach.$Properties[]): pb.Coach.$Properties[] =>
  coaches.toSorted((a, b) => (a.number ?? 0) - (b.number ?? 0));
