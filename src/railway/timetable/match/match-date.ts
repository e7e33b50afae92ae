/**
 * Decides under which key each train of a feed is published. Most trains are recognised by the hash in a run's summary. Only the runs
 * that remain are read, and are paired by match-runs.ts.
 */

import {
  type Coach,
  planHash,
  type RunDetail,
  type RunKey,
  type RunSummary,
  type Station,
} from '../../../client/index.js';
import { DAY_MS } from '../../../rules/dates.js';
import { foldName } from '../../../rules/stations/station-names.js';
import { NAME_LENGTH_MAX } from '../../../rules/trains/run-limits.js';
import { numbersOf } from '../../../rules/trains/train-names.js';
import { dayStartMs } from '../../../rules/zone-offsets.js';
import { variantsOf } from '../even-times.js';
import { groupBy } from '../group-by.js';
import { timeOf } from '../run-names.js';
import type { PlannedRun, PlannedTrip, TimetablePlan } from '../timetable-plan.js';
import { appendRun, joinedRuns } from './joined-runs.js';
import type { MatchedLines } from './match-lines.js';
import { type DayOptions, type FeedRun, idOf, matchDay, type PublishedRun } from './match-runs.js';
import { movedTrains } from './moved-trains.js';
import { type Candidate, freeId, Pairs } from './pairs.js';
import type { Published } from './published.js';
import { NEAR_S, publishedNumbers } from './similarity.js';

const LAYOUTS_MAX = 16;

export type DateOptions = Pick<DayOptions, 'isWhole' | 'decisions' | 'source'>;

export interface Placement {
  readonly run: RunKey;
  readonly there?: RunSummary;
  /** True if the operator has decided that the train is this run. */
  readonly isDecided?: boolean;
  /** True if the trip is a part of a through train that is on sale in parts. */
  readonly isPart?: boolean;
  /** For a station that is in the catalogue under two codes, the code that this run uses, by the usual code. */
  readonly codes?: ReadonlyMap<string, string>;
  /** The run's own code for each stop, if it has the train's stations. A run may call at one station under two codes. */
  readonly stopCodes?: readonly string[] | undefined;
  /** Present if the run is published under another service date. */
  readonly dayStartMs?: number;
  /** Present if the train is on sale as a part of a longer run: that run in the feed's ids, and the index of the train's first stop. */
  readonly within?: { readonly source: PlannedRun; readonly first: number };
}

/** A train of the feed that may or may not be one of some published runs. */
export interface Ambiguity {
  /** The key under which the train would be published. */
  readonly run: RunKey;
  readonly feedLine: string;
  /** The train with the published station codes. */
  readonly plan: PlannedRun;
  /** Empty if the train has no number. */
  readonly numbers: readonly string[];
  /** Describes the train, such as `08:05 from Köln Hbf`. */
  readonly departs: string;
  readonly candidates: readonly RunKey[];
}

interface Train extends FeedRun {
  /** The run in the feed's own ids, or the whole train if this is a part of it. */
  readonly source: PlannedRun;
  /** The key of the train's placement. */
  readonly key: string;
  readonly parts: readonly Train[];
}

const keyOf = ({ planned, part }: PlannedTrip, isPart: boolean): string =>
  `${idOf(planned.run)}\n${isPart ? part?.first : ''}`;

/** Whether a train may be a replacement for the run that it matches, because that run is cancelled and has another number. */
export function mayReplace({ run, alsoCalled = [] }: PlannedRun, number: string, there: RunSummary): boolean {
  if (!there.cancelled) return false;
  const names = [...numbersOf(number || run.train), ...alsoCalled];
  return !publishedNumbers(there.run.train).some((each) => names.includes(each));
}

export class DateMatcher {
  readonly ambiguous: Ambiguity[] = [];
  /** The trains that an operator can decide: those that are ambiguous or match a cancelled run. */
  readonly asked: RunKey[] = [];
  /** The keys of the trains that are ambiguous across dates. */
  readonly #doubted = new Set<string>();
  readonly #placements = new Map<string, Placement>();
  readonly #accounted = new Set<RunSummary>();
  readonly #byDate: ReadonlyMap<string, readonly RunSummary[]>;
  readonly #codes: ReadonlySet<string>;
  readonly #byName: ReadonlyMap<string, readonly Station[]>;
  /** The coaches of some published runs. A train with other coaches is still the same train, so its hash is tried with these too. */
  readonly #layouts: (readonly Coach[])[] = [];
  readonly #hashes = new WeakMap<FeedRun, string[][]>();

  /** @param stations The published identity of each station, by its code in the feed. */
  constructor(
    private readonly cluster: Published,
    readonly present: readonly RunSummary[],
    private readonly stations: ReadonlyMap<string, Station>,
    private readonly lines: MatchedLines,
    private readonly options: DateOptions,
  ) {
    this.#byDate = groupBy(present, ({ run }) => [run.date]);
    this.#codes = new Set([...stations.values()].map(({ code }) => code));
    this.#byName = groupBy(stations.values(), ({ name }) => [foldName(name)]);
  }

  /** Whether a published run is a train of the feed, or may be one. */
  accountsFor(run: RunSummary): boolean {
    return this.#accounted.has(run);
  }

  /** @returns a function that gives the placement of a trip, or undefined if the trip must not be published */
  async match(plan: TimetablePlan): Promise<(trip: PlannedTrip) => Placement | undefined> {
    this.#matchAcrossDates(plan);
    this.#keepMovedOutside(plan);
    this.#doubtMoved(plan);
    let day: PlannedTrip[] = [];
    for (const trip of plan.trips()) {
      if (trip.feedDate !== day[0]?.feedDate) {
        await this.#matchDate(day);
        day = [];
      }
      day.push(trip);
    }
    await this.#matchDate(day);
    return (trip) => this.#placements.get(keyOf(trip, false)) ?? this.#placements.get(keyOf(trip, true));
  }

  /** Finds the trains that the feed has moved to another service date, as from 00:10 to 24:10 of the day before. */
  #matchAcrossDates(plan: TimetablePlan): void {
    if (this.#byDate.size === 0) return;
    const byTimes = groupBy(this.present, (each) => [`${each.departureMs} ${each.arrivalMs} ${each.stops}`]);
    for (const trip of plan.trips()) {
      const { run, stops, dayStartMs: startMs } = trip.planned;
      const same = (byTimes.get(`${timesOf(trip.planned)} ${stops.length}`) ?? []).filter(
        ({ fromName, toName }) => fromName === stops[0]?.name && toName === stops.at(-1)?.name,
      );
      const [there] = same;
      if (there === undefined || same.length > 1 || there.run.date === run.date || this.#accounted.has(there))
        continue;
      const key = this.#publishedKey(run);
      if (there.cancelled) this.asked.push(key);
      if (this.options.decisions.has(idOf(key))) continue;
      const ownStartMs = dayStartMs(there.run.date, plan.timezone);
      if (startMs + 1_000 * (stops[0]?.arrivalS ?? 0) < ownStartMs) continue;
      this.#accounted.add(there);
      this.#placements.set(keyOf(trip, false), { run: there.run, there, dayStartMs: ownStartMs });
    }
  }

  /**
   * Leaves a run as it is if its train has moved to a service date outside the plan. The sign of that is a train on the plan's first
   * date that is exactly 24 hours later than the run, or one on its last date that is 24 hours earlier.
   */
  #keepMovedOutside(plan: TimetablePlan): void {
    for (const [edge, shiftMs] of [
      [plan.dates[0], DAY_MS],
      [plan.dates.at(-1), -DAY_MS],
    ] as const) {
      const runs = this.#byDate.get(edge?.date ?? '') ?? [];
      if (runs.length === 0) continue;
      const trains = new Set<string>();
      for (const train of plan.runs())
        if (train.run.date === edge?.date) trains.add(`${timesOf(train)} ${train.stops[0]?.name}`);
      const has = ({ departureMs, arrivalMs, fromName }: RunSummary, byMs: number): boolean =>
        trains.has(`${departureMs + byMs} ${arrivalMs + byMs} ${fromName}`);
      for (const run of runs) if (has(run, shiftMs) && !has(run, 0)) this.#accounted.add(run);
    }
  }

  #publishedKey(run: RunKey): RunKey {
    return { ...run, line: this.lines.idOf.get(run.line) ?? '' };
  }

  /** Asks about the trains whose times have changed together with their service date. */
  #doubtMoved(plan: TimetablePlan): void {
    const runs = this.present.filter(
      (each) => !each.cancelled && !this.#accounted.has(each) && this.lines.owners.has(each.run.line),
    );
    const { moved, movedOutside } = movedTrains(plan, runs, (trip) =>
      this.#placements.has(keyOf(trip, false)),
    );
    for (const run of movedOutside) this.#accounted.add(run);
    for (const { feed: trip, published: there } of moved) {
      const { planned } = trip;
      const run = this.#publishedKey(planned.run);
      const decided = this.options.decisions.get(idOf(run));
      if (this.options.decisions.has(idOf(run)) && decided === undefined) continue;
      const ownStartMs = dayStartMs(there.run.date, plan.timezone);
      // The times of a run cannot lie before its service day.
      if (
        decided === there.run.train &&
        planned.dayStartMs + 1_000 * planned.stops[0]!.arrivalS >= ownStartMs
      )
        this.#place(keyOf(trip, false), there, { dayStartMs: ownStartMs });
      else {
        this.#doubted.add(keyOf(trip, false));
        for (const train of this.#trainOf([trip])) this.#report(train, [there]);
      }
    }
  }

  async #matchDate(trips: readonly PlannedTrip[]): Promise<void> {
    const all = this.#byDate.get(trips[0]?.planned.run.date ?? '') ?? [];
    const runs = all.filter((run) => !this.#accounted.has(run));
    const trains = [...groupBy(trips, ({ planned }) => [planned]).values()]
      .flatMap((parts) => this.#trainOf(parts))
      .filter(({ key }) => !this.#placements.has(key) && !this.#doubted.has(key));
    const same = await this.#unchanged(trains, runs);
    for (const [{ key, plan }, there] of same.ofFeed) {
      if (there.cancelled) this.asked.push(plan.run);
      this.#place(key, there);
    }
    const rest = trains.filter((train) => !same.ofFeed.has(train));
    const left =
      rest.length === 0
        ? []
        : this.#toRead(
            rest,
            runs.filter((run) => !same.ofPublished.has(run)),
          );
    const details = await this.cluster.details(left);
    const published = left.map((summary) => this.#publishedRun(summary, details.get(summary)));
    for (const [{ summary }, parts] of joinedRuns(rest, published))
      this.#placeJoined(parts, summary, details.get(summary));
    const day = matchDay(
      rest.filter(({ key }) => !this.#placements.has(key)),
      published.filter(({ summary }) => !this.#accounted.has(summary)),
      {
        ...this.options,
        hasPlan: (run, train) => this.#hasPlan(run, train),
        unchanged: [...same.ofFeed].map(([feed, published]) => ({ feed, published })),
      },
    );
    const kept = new Set(day.trains);
    const taken = new Set(all.map(({ run }) => idOf(run)));
    for (const train of rest.flatMap((each) => [each, ...each.parts]).filter((each) => kept.has(each))) {
      const isPart = !train.key.endsWith('\n');
      const [there, doubts] = [day.pairs.get(train)?.summary, day.ambiguous.get(train)];
      if (there?.cancelled) this.asked.push(train.plan.run);
      if (doubts !== undefined)
        this.#report(
          train,
          doubts.map(({ summary }) => summary),
        );
      else if (there !== undefined)
        this.#place(train.key, there, {
          isPart,
          isDecided: this.options.decisions.get(idOf(train.plan.run)) === there.run.train,
          codes: this.#codesOf(details.get(there)),
          stopCodes: this.#stopCodes(train, details.get(there)),
        });
      else this.#placements.set(train.key, { run: await freeKey(train.plan, taken), isPart });
    }
  }

  #place(key: string, there: RunSummary, more: Omit<Placement, 'run' | 'there'> = {}): void {
    this.#accounted.add(there);
    this.#placements.set(key, { run: there.run, there, ...more });
  }

  #placeJoined(parts: readonly Train[], there: RunSummary, detail: RunDetail | undefined): void {
    const source = parts.map((part) => part.source).reduce(appendRun);
    const stopCodes = detail?.stops.map(({ station }) => station);
    let first = 0;
    for (const { key, plan } of parts) {
      const codes = new Map(
        plan.stops.map(({ station }, at) => [station, stopCodes?.[first + at] ?? station]),
      );
      this.#place(key, there, { within: { source, first }, stopCodes, codes });
      first += plan.stops.length - 1;
    }
  }

  #report({ plan, source, numbers, hasNumber }: Train, doubts: readonly RunSummary[]): void {
    const { run, stops } = plan;
    for (const summary of doubts) this.#accounted.add(summary);
    this.asked.push(run);
    this.ambiguous.push({
      run,
      feedLine: source.run.line,
      plan,
      numbers: hasNumber ? numbers : [],
      departs: `${timeOf(stops[0]?.departureS ?? 0)} from ${stops[0]?.name}`,
      candidates: doubts.map((summary) => summary.run),
    });
  }

  /** @param trips The trips of one train. */
  #trainOf(trips: readonly PlannedTrip[]): Train[] {
    const train = (trip: PlannedTrip, own: PlannedRun, number: string, parts: readonly Train[]): Train => ({
      plan: {
        ...own,
        run: {
          ...own.run,
          line: this.lines.idOf.get(own.run.line) ?? this.lines.idOf.get(trip.planned.run.line) ?? '',
        },
        stops: own.stops.map((stop) => ({
          ...stop,
          station: this.stations.get(stop.station)?.code ?? stop.station,
        })),
      },
      source: trip.planned,
      key: keyOf(trip, own !== trip.planned),
      numbers: numbersOf(number || own.run.train),
      hasNumber: number !== '',
      parts,
    });
    const parts = trips.flatMap((trip) =>
      trip.part ? [train(trip, trip.part.alone, trip.part.number, [])] : [],
    );
    return trips.slice(0, 1).map((trip) => train(trip, trip.planned, trip.number, parts));
  }

  #hasPlan({ planHash: present, publishedHash }: RunSummary, train: FeedRun): boolean {
    const hashes = this.#hashes.getOrInsert(train, []);
    return [train.plan.coaches, ...this.#layouts].some((coaches, at) => {
      hashes[at] ??= variantsOf(train.plan).map((plan) => planHash({ ...plan, coaches }));
      return hashes[at].some((hash) => hash === present || hash === publishedHash);
    });
  }

  /** Reads runs whose hash differs although their times are the same, for as long as their coaches explain the difference. */
  async #learnLayouts(candidates: readonly Candidate<Train, RunSummary>[]): Promise<void> {
    let failures = 0;
    for (const { feed, published } of candidates) {
      if (this.#layouts.length >= LAYOUTS_MAX || failures >= LAYOUTS_MAX) return;
      if (published.planHash === undefined || this.#hasPlan(published, feed)) continue;
      const coaches = (await this.cluster.details([published])).get(published)?.coaches ?? [];
      if (variantsOf(feed.plan).some((plan) => planHash({ ...plan, coaches }) === published.planHash))
        this.#layouts.push(coaches);
      else failures += 1;
    }
  }

  /** Pairs the trains whose plan is published under their own name, or under another id at times that no other train has. */
  async #unchanged(trains: readonly Train[], runs: readonly RunSummary[]): Promise<Pairs<Train, RunSummary>> {
    const pairs = new Pairs<Train, RunSummary>();
    const byTimes = groupBy(runs, ({ departureMs, arrivalMs }) => [`${departureMs} ${arrivalMs}`]);
    const candidates = trains
      .filter(({ plan }) => !this.options.decisions.has(idOf(plan.run)))
      .flatMap((feed) => (byTimes.get(timesOf(feed.plan)) ?? []).map((published) => ({ feed, published })));
    await this.#learnLayouts(candidates.filter(({ feed }) => byTimes.get(timesOf(feed.plan))?.length === 1));
    const hasPlan = ({ feed, published }: Candidate<Train, RunSummary>): boolean =>
      this.#hasPlan(published, feed);
    pairs.settle(
      candidates.filter((each) => idOf(each.feed.plan.run) === idOf(each.published.run) && hasPlan(each)),
    );
    const alone = new Pairs<Train, RunSummary>();
    alone.settle(pairs.open(candidates));
    for (const [feed, published] of alone.ofFeed) {
      const isRenumbered =
        feed.hasNumber && !publishedNumbers(published.run.train).some((each) => feed.numbers.includes(each));
      if (!isRenumbered && hasPlan({ feed, published })) pairs.add({ feed, published });
    }
    return pairs;
  }

  /** A run of another railway is read only if it has the number of one of the trains, or starts at about the same time and place. */
  #toRead(trains: readonly Train[], runs: readonly RunSummary[]): RunSummary[] {
    const all = trains.flatMap((train) => [train, ...train.parts]);
    const numbers = new Set(all.flatMap((train) => train.numbers));
    const decided = new Set(this.options.decisions.values());
    const starting = groupBy(all, ({ plan }) => [plan.stops[0]?.name]);
    const startsNear = ({ fromName, departureMs }: RunSummary): boolean =>
      (starting.get(fromName) ?? []).some(
        ({ plan }) =>
          Math.abs((departureMs - plan.dayStartMs) / 1_000 - (plan.stops[0]?.departureS ?? 0)) <= NEAR_S,
      );
    return runs.filter(
      (each) =>
        this.lines.owners.has(each.run.line) ||
        decided.has(each.run.train) ||
        publishedNumbers(each.run.train).some((number) => numbers.has(number)) ||
        startsNear(each),
    );
  }

  #publishedRun(summary: RunSummary, detail: RunDetail | undefined): PublishedRun {
    const calls = (detail?.stops ?? []).map((stop) => ({
      ...stop,
      station: this.#usualCode(stop),
      isDropped: stop.boarding === 'none' && stop.alighting === 'none',
    }));
    return { summary, calls, isOwn: this.lines.owners.has(summary.run.line) };
  }

  /** Older versions, and other railways, may have published a station under a second code. It is then recognised by its name. */
  #usualCode({ station, name }: RunDetail['stops'][number]): string {
    if (this.#codes.has(station)) return station;
    const named = this.#byName.get(foldName(name)) ?? [];
    return (
      (named.length === 1 ? named[0] : named.find(({ also }) => also?.includes(station)))?.code ?? station
    );
  }

  #stopCodes({ plan }: Train, detail: RunDetail | undefined): string[] | undefined {
    const stops = detail?.stops ?? [];
    const isSame =
      stops.length === plan.stops.length &&
      stops.every((stop, at) => this.#usualCode(stop) === plan.stops[at]?.station);
    return isSame ? stops.map(({ station }) => station) : undefined;
  }

  #codesOf(detail: RunDetail | undefined): ReadonlyMap<string, string> {
    const stops = detail?.stops.filter(({ station }) => !this.#codes.has(station)) ?? [];
    return new Map(stops.map((stop) => [this.#usualCode(stop), stop.station]));
  }
}

const timesOf = ({ dayStartMs: startMs, stops }: PlannedRun): string =>
  `${startMs + 1_000 * (stops[0]?.departureS ?? 0)} ${startMs + 1_000 * (stops.at(-1)?.arrivalS ?? 0)}`;

/** Returns the key for a new run, and adds it to `taken`. If another run has the train's name, the departure time is appended. */
async function freeKey({ run, stops }: PlannedRun, taken: Set<string>): Promise<RunKey> {
  const isTaken = (train: string): boolean => taken.has(idOf({ ...run, train }));
  const suffix = `/${timeOf(stops[0]?.departureS ?? 0)}`;
  const timed = [...run.train].slice(0, NAME_LENGTH_MAX - suffix.length).join('') + suffix;
  const key = isTaken(run.train) ? { ...run, train: await freeId(timed, isTaken) } : run;
  taken.add(idOf(key));
  return key;
}
