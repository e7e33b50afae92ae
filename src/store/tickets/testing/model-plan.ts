/** The plan, the sale times and the delays of a run in the reference model. It keeps only the present version, as plain lists. */
import type { pb } from '../../../proto/index.js';

interface ModelStop {
  readonly station: string;
  readonly arrival: number;
  readonly departure: number;
}

const MINUTE = 60_000;
const stepOf = (delayS = 0): number => [15, 30, 60, 120].filter((minutes) => delayS >= 60 * minutes).length;

export class ModelPlan {
  version = 1;
  cancelled = false;
  readonly stations: readonly string[];
  sale: pb.SaleTimes.$Properties;
  /** The stops at which the train calls. Stations must not repeat. */
  #served: readonly ModelStop[];
  /**
   * All stops, including those that an amendment dropped. A dropped stop keeps its times, but they are clamped to lie between the
   * times of the served stops before and after it.
   */
  #all: readonly ModelStop[];
  #coaches: readonly pb.Coach.$Properties[];
  #delays = { asOfMs: 0, arrivalS: [] as number[], departureS: [] as number[] };
  /** For each stop, whether the train had reached it (`#reached`) or left it (`#left`) when the latest amendment took effect. */
  #reached: boolean[] = [];
  #left: boolean[] = [];

  constructor(private readonly publish: pb.Publish.$Properties) {
    this.#served = this.#stopsOf(publish.stops ?? []);
    this.#all = this.#served;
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

  /**
   * Returns the departure and arrival time of a journey, or undefined if the train does not serve it.
   * @param isSold Whether the journey has a sold ticket. If so, and the train has already left the boarding stop, the journey
   *   stays valid even if that stop is dropped.
   */
  times(from: number, to: number, isSold = false): readonly [number, number] | undefined {
    const origin = isSold && this.#left[from] ? this.#all[from] : this.#stop(from);
    const destination = this.#stop(to);
    return origin && destination && [origin.departure, destination.arrival];
  }

  hasReached(stop: number): boolean {
    return this.#reached[stop] === true;
  }

  /** The last arrival, or the start of the run's date in UTC if that is later. */
  get endMs(): number {
    return Math.max(Date.parse(this.publish.run?.date ?? ''), ...this.#all.map(({ arrival }) => arrival));
  }

  /** The reported delay of a journey's departure and arrival, in seconds. */
  delay(from: number, to: number): readonly [number, number] {
    return [this.#delays.departureS[from] ?? 0, this.#delays.arrivalS[to] ?? 0];
  }

  /** How many notification thresholds the delay of a journey has reached, or 0 if the journey is over. */
  delayStep(from: number, to: number, now: number): number {
    const [departureS, arrivalS] = this.delay(from, to);
    return now < this.#all[to]!.arrival + 1000 * arrivalS ? stepOf(Math.max(departureS, arrivalS)) : 0;
  }

  predictDelays({ arrivalS, asOfMs }: pb.Delays.$Properties, now: number): string {
    if (this.cancelled) return 'RUN_CANCELLED';
    const fits = [0, this.stations.length].includes(arrivalS?.length ?? 0);
    return fits && (asOfMs ?? 0) <= now + 5 * MINUTE ? 'done' : 'INVALID_REQUEST';
  }

  /** @returns whether a delay has reached a higher threshold than in the previous report */
  setDelays(report: pb.Delays.$Properties, now: number): boolean {
    const before = this.#delays;
    const asOfMs = report.asOfMs || Math.max(now, before.asOfMs);
    if (asOfMs < before.asOfMs) return false;
    this.#delays = { asOfMs, arrivalS: report.arrivalS ?? [], departureS: report.departureS ?? [] };
    return (['arrivalS', 'departureS'] as const).some((time) =>
      this.#delays[time].some((delayS, stop) => stepOf(delayS) > stepOf(before[time][stop])),
    );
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

  /** Returns the reason for refusing a purchase that is outside the sale times, or undefined if it is within them. */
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

  /**
   * Applies an amendment, and returns whether the plan changed.
   * @param isAdjusting Whether the orders have yet to be adjusted to the previous amendment.
   */
  amend(amend: pb.Amend.$Properties, now: number, isAdjusting = false): boolean {
    const before = JSON.stringify([this.#served, this.#coaches]);
    this.cancelled = amend.cancel ?? false;
    if (this.cancelled || amend.stops?.length) this.#served = this.#stopsOf(amend.stops ?? []);
    this.#coaches = this.#coachesAfter(amend);
    if (before === JSON.stringify([this.#served, this.#coaches])) return false;
    this.version += 1;
    const earlier = this.#all;
    this.#all = earlier.map((stop, index) => this.#stop(index) ?? this.#betweenServed(stop, index));
    const pending = isAdjusting ? this.#reached : undefined;
    this.#noteProgress(earlier, Math.min(now, amend.sinceMs || now));
    if (pending) this.#reached = this.#reached.map((isReached, stop) => isReached && pending[stop] === true);
    const isRetimed = earlier.some(
      (stop, index) => JSON.stringify(stop) !== JSON.stringify(this.#stop(index) ?? stop),
    );
    if (isRetimed || this.cancelled) this.#delays = { ...this.#delays, arrivalS: [], departureS: [] };
    return true;
  }

  #betweenServed({ station, arrival, departure }: ModelStop, index: number): ModelStop {
    const isLater = (stop: ModelStop): boolean => this.stations.indexOf(stop.station) > index;
    const earliest = this.#served.findLast((stop) => !isLater(stop))?.departure ?? 0;
    const latest = this.#served.find(isLater)?.arrival ?? Number.POSITIVE_INFINITY;
    const clamp = (time: number): number => Math.min(latest, Math.max(earliest, time));
    return { station, arrival: clamp(arrival), departure: clamp(departure) };
  }

  #noteProgress(earlier: readonly ModelStop[], atMs: number): void {
    const isPast = (time: 'arrival' | 'departure', stop: number): boolean =>
      stop < 0 ||
      (isPast(time, stop - 1) &&
        earlier[stop]![time] + 1000 * (this.#delays[`${time}S`][stop] ?? 0) <= atMs &&
        this.#all[stop]![time] <= atMs);
    this.#reached = earlier.map((_, stop) => isPast('arrival', stop));
    this.#left = earlier.map((_, stop) => isPast('arrival', stop) && isPast('departure', stop));
  }
}

const sorted = (coaches: readonly pb.Coach.$Properties[]): pb.Coach.$Properties[] =>
  coaches.toSorted((a, b) => (a.number ?? 0) - (b.number ?? 0));
