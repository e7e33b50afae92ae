/**
 * Matches a feed with what the cluster has published, and rewrites it into the published identities: station codes, line ids and
 * run keys. GTFS does not promise stable ids, and a train that is published twice sells each seat twice.
 *
 * The matcher uses only the cluster's catalogue and runs, and keeps no state. It matches the stations first, then the lines, and then
 * the runs of each date.
 */

import type { Line, RunSummary, Station } from '../../../client/index.js';
import { compareText } from '../../../env/sorted.js';
import { addDays } from '../../../rules/dates.js';
import { dayNumber, type StationTransfer } from '../../../rules/stations/station-transfers.js';
import { languageFieldsOf, searchFieldsOf } from '../../../rules/stations/stations.js';
import { dateIn } from '../../../text/time-zones.js';
import { withEvenTimes } from '../even-times.js';
import { publishedId } from '../stations.js';
import type {
  FindPublishedIds,
  PlannedLine,
  PlannedRun,
  PlannedTrip,
  TimetablePlan,
} from '../timetable-plan.js';
import { displayNameOf } from '../train-number.js';
import { evenlyTimed } from './evenly-timed.js';
import { keepCities, removedCity } from './match-cities.js';
import { type Ambiguity, DateMatcher, type DateOptions, type Placement } from './match-date.js';
import { isUnchangedLine, type MatchedLines, matchLines } from './match-lines.js';
import { type Decisions, idOf } from './match-runs.js';
import { StationMatcher } from './match-stations.js';
import {
  mergeTransfers,
  namesUnmatched,
  type PlacedTrip,
  publishedTransfers,
  removedTransfers,
  withinLimit,
} from './match-transfers.js';
import { refuseOtherRailway, refuseRenamed } from './other-railway.js';
import type { SharedSeats } from './portion-report.js';
import { Published, type Retry, type Tickets } from './published.js';
import { comparableRuns, findWitnesses } from './witnesses.js';

/** The transfers of a date are kept for this many days, because its trains may still be travelling. */
const TRANSFER_DAYS_KEPT = 7;

export interface MatchOptions extends Partial<Pick<DateOptions, 'isWhole'>> {
  /** The operator's decisions: for the name of a train in the feed, the name of the published train, or undefined if it is new. */
  readonly decisions?: ReadonlyMap<string, string | undefined>;
  /** The name that the feed's runs record as their source (--source). `sourceOf` has the default. */
  readonly source?: string | undefined;
  /** The prefix of the railway's ids (--railway), if it has one. */
  readonly railway?: string | undefined;
  /** True if the user confirmed that the feed's lines and stations are the cluster's existing ones under new names (--renamed). */
  readonly isRenamed?: boolean;
  /** The selected lines that the feed's source has had. The source's runs on one that the feed has dropped count as missing. */
  readonly formerLines?: readonly string[] | undefined;
}

export const SUPPLEMENT = 'supplement';

export const sourceOf = ({ source, isWhole = true }: MatchOptions): string =>
  source ?? (isWhole ? 'timetable' : SUPPLEMENT);

export interface MatchedRun {
  /** The run with its published key and station codes. */
  readonly plan: PlannedRun;
  /** The same run in the feed's own ids. */
  readonly source: PlannedRun;
  /** The train's number in the feed, or an empty string. */
  readonly number: string;
  /** The published run. Undefined if the train is new. */
  readonly there: RunSummary | undefined;
  /** True if the run is on a line of another railway, which lists the same train. It must be left unchanged. */
  readonly isForeign: boolean;
  /** True if the published run must not be amended to the plan, because that would sell the seats of another portion. */
  readonly isBlocked?: boolean;
}

export interface MatchedFeed {
  /** The timetable in the published identities, without the ambiguous trains. */
  readonly timetable: TimetablePlan;
  /** Generates the runs of `timetable`. */
  runs(): IterableIterator<MatchedRun>;
  /** Like `runs`, with the published trains of the lines that are not selected, which count as foreign. */
  allRuns(): IterableIterator<MatchedRun>;
  /** The runs that were compared with the feed, including those of other railways and of the neighbouring dates. */
  readonly around: readonly RunSummary[];
  /** The runs that the feed's lines have on the feed's dates. */
  readonly published: readonly RunSummary[];
  /** Those of `published` that the feed certainly does not have, and that have its source or none. Empty if the feed only adds trains. */
  readonly missing: readonly RunSummary[];
  /** Those that it does not have, and that another source has published. */
  readonly ofOtherSources: readonly RunSummary[];
  readonly ambiguous: readonly Ambiguity[];
  /** The portions with the same coaches. `separatePortions` finds them. */
  readonly shared: readonly SharedSeats[];
  /** The ids of the feed's lines, both in the feed and in the cluster. */
  readonly lineIds: ReadonlySet<string>;
  /** Returns the transfers to register, by station code, and the number that exceed a station's limit. */
  stationChanges(nowMs: number): {
    lists: ReadonlyMap<string, readonly StationTransfer[]>;
    leftOut: number;
    /** Describes the stored transfers and cities that the import removes. */
    removed: readonly string[];
  };
}

/**
 * @throws CommandFailed OTHER_RAILWAY if the feed's ids belong to another railway
 * @throws RailkvError if a read fails
 */
export async function matchFeed(
  tickets: Tickets,
  selected: TimetablePlan,
  options: MatchOptions,
  retry?: Retry,
): Promise<MatchedFeed> {
  const cluster = new Published(tickets, retry);
  // Lines that are not selected are matched too, because a train may have moved to or from one of them.
  const own = await matchPlan(cluster, selected.withAllLines(), options);
  const neighbours = selected.withNeighbours?.();
  const wide = neighbours ? await matchPlan(cluster, neighbours, { ...options, isLookUp: true }) : own;
  const rewriting = new Rewriting(
    selected,
    own.plan,
    own.registered,
    own.stations,
    own.lines,
    own.placements,
    wide,
  );
  if (selected.findingCounts.has('ESTIMATED_TIME')) await rewriting.keepEvenTimes(cluster);
  return rewriting.result(own.present, own.matcher, options.isWhole ?? true, sourceOf(options));
}

interface PlanOptions extends MatchOptions {
  /** True if the plan will not be published, so that a conflict with another railway is no error. */
  readonly isLookUp?: boolean;
}

interface MatchedPlan {
  readonly plan: TimetablePlan;
  readonly registered: ReadonlyMap<string, Station>;
  readonly stations: StationMatcher;
  readonly lines: MatchedLines;
  readonly placements: (trip: PlannedTrip) => Placement | undefined;
  readonly present: readonly RunSummary[];
  readonly matcher: DateMatcher;
}

async function matchPlan(
  cluster: Published,
  plan: TimetablePlan,
  options: PlanOptions,
): Promise<MatchedPlan> {
  const { isWhole = true, decisions = new Map<string, string | undefined>() } = options;
  const { stations, lines, present, known } = await matchCatalogue(cluster, plan, options);
  const registered = keepCities(
    await stations.registrations(),
    (code) => stations.publishedOf(code),
    plan.termini,
    isWhole,
  );
  // A train may have moved here from a neighbouring service date, as from 00:10 to 24:10 of the day before.
  const neighbours = await cluster.runs(
    [...lines.owners.keys()].filter((line) => known.has(line)),
    [addDays(plan.dates[0]!.date, -1), addDays(plan.dates.at(-1)!.date, 1)],
  );
  const matchWith = async (decided: Decisions): Promise<Pick<MatchedPlan, 'matcher' | 'placements'>> => {
    const around = [...present, ...neighbours];
    const matcher = new DateMatcher(cluster, around, registered, lines, {
      isWhole,
      decisions: decided,
      source: sourceOf(options),
    });
    return { matcher, placements: await matcher.match(plan) };
  };
  // A decision applies only where the match without it has a question. Elsewhere it would publish a train beside its own run.
  let match = await matchWith(new Map());
  const decided = new Map<string, string | undefined>();
  for (let size = 0; ; size = decided.size) {
    for (const run of match.matcher.asked)
      if (decisions.has(run.train)) decided.set(idOf(run), decisions.get(run.train));
    if (decided.size === size) break;
    match = await matchWith(decided);
  }
  const { matcher, placements } = match;
  return { plan, registered, stations, lines, placements, present, matcher };
}

/**
 * Returns a function that matches only the lines and stations of a plan. A line is named by its published id. Its id in the feed
 * names it too, unless a published line has that id.
 * @param client is called only if the function is
 */
export const publishedIds =
  (client: () => Promise<{ readonly tickets: Tickets }>, options: PlanOptions): FindPublishedIds =>
  async (plan) => {
    const cluster = new Published((await client()).tickets);
    const { stations, lines, known } = await matchCatalogue(cluster, plan.withAllLines(), options);
    const bare = (id: string): string => id.slice(publishedId(options.railway)('').length);
    const namesOf = (feed: string, published: string): string[] =>
      known.has(feed) || feed === published ? [published] : [published, feed];
    return {
      lines: new Map([...lines.idOf].map(([feed, id]) => [bare(feed), namesOf(feed, id).map(bare)])),
      stations: new Map(
        [...stations.stations.keys()].flatMap((code) => {
          const station = stations.publishedOf(code);
          return station === undefined ? [] : [[code, station]];
        }),
      ),
    };
  };

/**
 * Returns the published lines that are certainly the plan's. An id is not enough, because another railway may use it, so a line must
 * also have half of its stations in common with the feed's.
 */
export async function servedLines(
  tickets: Tickets,
  plan: TimetablePlan,
  options: MatchOptions,
): Promise<ReadonlySet<string>> {
  const { stations, lines, known } = await matchCatalogue(new Published(tickets), plan.withAllLines(), {
    ...options,
    isLookUp: true,
  });
  const planned = new Map(plan.lines.map(({ line, stations: at }) => [line, at]));
  const isServed = (line: string, feedLine: string): boolean => {
    const at = planned.get(feedLine) ?? [];
    const shared = at.filter(({ code }) => stations.publishedOf(code)?.lines.includes(line)).length;
    return shared > 1 && 2 * shared >= Math.min(at.length, known.get(line)?.stations ?? at.length);
  };
  return new Set(
    [...lines.owners].flatMap(([line, owners]) => (owners.some((each) => isServed(line, each)) ? line : [])),
  );
}

async function matchCatalogue(
  cluster: Published,
  plan: TimetablePlan,
  { railway, isRenamed = false, isLookUp = false, formerLines = [] }: PlanOptions,
): Promise<{
  known: ReadonlyMap<string, Line>;
  stations: StationMatcher;
  lines: MatchedLines;
  present: readonly RunSummary[];
}> {
  const known = await cluster.lines();
  const prefix = publishedId(railway)('');
  const stations = new StationMatcher(plan, cluster, { prefix, isRenamed });
  const ids = [...plan.lines.map(({ line }) => line), ...plan.idleLines, ...formerLines];
  const calling = known.size === 0 ? [] : [...(await stations.lookUp())];
  const related = [
    ...new Set([...ids, ...(isRenamed && calling.length === 0 ? known.keys() : calling)]),
  ].filter((line) => known.has(line) && line.startsWith(prefix));
  const dates = plan.dates.map(({ date }) => date);
  const present = await cluster.runs(related, dates);
  const isUnchanged = !stations.hasChanges && plan.lines.every((line) => isUnchangedLine(line, known));
  const busy = new Set(present.map(({ run }) => run.line));
  const elsewhen = isUnchanged ? [] : await cluster.runs(related.filter((line) => !busy.has(line)));
  const witnesses = findWitnesses(plan, [...comparableRuns(elsewhen, dates), ...present]);
  await stations.match(witnesses.all, known);
  const matched = await matchLines(plan, known, stations, witnesses);
  const dropped = formerLines.filter((line) => known.has(line)).map((line): [string, string[]] => [line, []]);
  const lines = { ...matched, owners: new Map([...dropped, ...matched.owners]) };
  if (isLookUp) return { known, stations, lines, present };
  const conflicts = { stations: known.size === 0 ? [] : await stations.conflicts(), lines: lines.conflicts };
  if (!isRenamed) refuseOtherRailway(stations, known, conflicts);
  if (
    !isRenamed &&
    known.size > 0 &&
    ![...stations.stations.keys()].some((code) => stations.publishedOf(code))
  )
    refuseRenamed((await matchCatalogue(cluster, plan, { railway, isRenamed: true })).stations);
  return { known, stations, lines, present };
}

/** Lists the published codes of each station, with its code in the feed. */
const codesOf = (stations: ReadonlyMap<string, Station>, catalogue: StationMatcher): [string, string[]][] =>
  [...stations].map(([own, station]) => [own, [station, ...catalogue.twinsOf(own)].map(({ code }) => code)]);

class Rewriting {
  /** The ids that the selected lines have in the feed. */
  readonly #selected: ReadonlySet<string>;
  #evenlyTimed: ReadonlySet<RunSummary | undefined> = new Set();

  constructor(
    private readonly selection: TimetablePlan,
    private readonly plan: TimetablePlan,
    private readonly stations: ReadonlyMap<string, Station>,
    private readonly catalogue: StationMatcher,
    private readonly lines: MatchedLines,
    private readonly placements: (trip: PlannedTrip) => Placement | undefined,
    /** The match that includes the neighbouring dates. */
    private readonly wide: MatchedPlan,
  ) {
    this.#selected = new Set([...selection.lines.map(({ line }) => line), ...selection.idleLines]);
  }

  async keepEvenTimes(cluster: Published): Promise<void> {
    this.#evenlyTimed = new Set(await evenlyTimed(this.#runs(true), cluster));
  }

  result(
    present: readonly RunSummary[],
    matcher: DateMatcher,
    isWhole: boolean,
    source: string,
  ): MatchedFeed {
    const own = [...this.lines.owners].filter(
      ([, owners]) => owners.length === 0 || owners.some((line) => this.#selected.has(line)),
    );
    const ownIds = new Set(own.map(([line]) => line));
    // A line that the feed has dropped has no owner, and its other runs are no concern of this source.
    const published = present.filter(
      (each) =>
        ownIds.has(each.run.line) &&
        (each.source === source || this.lines.owners.get(each.run.line)?.length !== 0),
    );
    const runs = (): IterableIterator<MatchedRun> => this.#runs();
    const trips = (): IterableIterator<{ trip: PlannedTrip }> => this.#trips();
    const lacking = isWhole
      ? published.filter((run) => !matcher.accountsFor(run) && !this.plan.leavesOut(run))
      : [];
    const lines = this.#registrations();
    const timetable: TimetablePlan = {
      ...this.selection,
      lines,
      idleLines: [...ownIds].filter((id) => !lines.some(({ line }) => line === id)),
      withAllLines: () => timetable,
      *runs() {
        for (const { plan } of runs()) yield plan;
      },
      *trips() {
        for (const { trip } of trips()) yield trip;
      },
      stationOf: (stopId) => this.stations.get(this.plan.stationOf(stopId) ?? '')?.code,
    };
    return {
      timetable,
      runs,
      allRuns: () => this.#runs(true),
      around: matcher.present,
      published,
      missing: lacking.filter((run) => (run.source ?? source) === source),
      ofOtherSources: lacking.filter((run) => (run.source ?? source) !== source),
      ambiguous: matcher.ambiguous.filter(({ feedLine }) => this.#selected.has(feedLine)),
      shared: [],
      lineIds: new Set([...ownIds, ...this.#selected]),
      stationChanges: (nowMs) =>
        this.#stationChanges(lines, dayNumber(dateIn('UTC', nowMs)) - TRANSFER_DAYS_KEPT, isWhole),
    };
  }

  #stationChanges(
    lines: readonly PlannedLine[],
    firstDay: number,
    isWhole: boolean,
  ): ReturnType<MatchedFeed['stationChanges']> {
    const served = new Set(lines.flatMap(({ stations }) => stations.map(({ code }) => code)));
    const stations = [...this.stations].filter(([, { code }]) => served.has(code));
    const removed = stations.flatMap(([own, station]) =>
      removedCity(this.catalogue.publishedOf(own), station),
    );
    const lists = new Map<string, readonly StationTransfer[]>();
    let leftOut = 0;
    if (this.plan.transfers === undefined) return { lists, leftOut, removed };
    const codes = new Map([
      ...codesOf(this.wide.registered, this.wide.stations),
      ...codesOf(this.stations, this.catalogue),
    ]);
    const imported = publishedTransfers(this.plan, this.#placedTrips(), (own) => codes.get(own) ?? []);
    const covered = new Set(isWhole ? [...codes.values()].flat() : []);
    const days = new Set(isWhole ? this.plan.dates.map(({ date }) => dayNumber(date)) : []);
    const isUnjudged = namesUnmatched(this.wide.present, this.#unmatched());
    for (const [own, { code }] of stations) {
      const stored = this.catalogue.publishedOf(own)?.transfers ?? [];
      const all = mergeTransfers(stored, imported.get(code) ?? [], {
        hasDay: (day, transfer) => day < firstDay || (days.has(day) && !isUnjudged(day, transfer)),
        hasStation: (to) => covered.has(to),
      });
      const kept = withinLimit(all);
      leftOut += all.length - kept.length;
      removed.push(...removedTransfers(code, stored, kept, firstDay));
      for (const each of codes.get(own) ?? []) lists.set(each, kept);
    }
    return { lists, leftOut, removed };
  }

  /** Generates the trips in the order of their dates, so that a date's transfers do not depend on the imported range. */
  *#placedTrips(): IterableIterator<PlacedTrip> {
    const [first, last] = [this.plan.dates[0]!.feedDate, this.plan.dates.at(-1)!.feedDate];
    for (const [plan, placements, hasDate] of [
      [this.wide.plan, this.wide.placements, (date: string) => date < first],
      [this.plan, this.placements, () => true],
      [this.wide.plan, this.wide.placements, (date: string) => date > last],
    ] as const)
      for (const trip of plan.trips()) {
        const run = hasDate(trip.feedDate) ? placements(trip)?.run : undefined;
        if (run !== undefined) yield { trip, run, isImported: plan === this.plan };
      }
  }

  /** Returns the runs on sale that no train of the feed has matched. */
  #unmatched(): RunSummary[] {
    const { plan, placements, present } = this.wide;
    const matched = new Set(Array.from(plan.trips(), (trip) => placements(trip)?.there));
    return present.filter((run) => !run.cancelled && !matched.has(run));
  }

  *#runs(withOthers = false): IterableIterator<MatchedRun> {
    for (const { trip, run } of this.#trips(withOthers)) if ((trip.part?.first ?? 0) === 0) yield run;
  }

  *#trips(withOthers = false): IterableIterator<{ trip: PlannedTrip; run: MatchedRun }> {
    let run: MatchedRun | undefined;
    for (const trip of this.plan.trips()) {
      const placement = this.placements(trip);
      const isSelected = this.#selected.has(trip.planned.run.line);
      if (placement === undefined || !(isSelected || (withOthers && placement.there))) continue;
      const { part, ...whole } = trip;
      const { there, within } = placement;
      const source = within?.source ?? (placement.isPart && part !== undefined ? part.alone : trip.planned);
      const number = placement.isPart && part !== undefined ? part.number : trip.number;
      const isForeign =
        !isSelected ||
        (there !== undefined && !placement.isDecided && !this.lines.owners.has(there.run.line));
      if (run?.source !== source) {
        const name = displayNameOf(number, trip.id, source.stops[0]?.lineName);
        run = { plan: this.#rewrite(source, placement, name), source, there, isForeign, number };
      }
      yield {
        trip: {
          ...(placement.isPart ? whole : trip),
          planned: run.plan,
          ...(within && { part: { first: within.first, alone: trip.planned, number } }),
          ...(placement.codes && { codes: placement.codes }),
        },
        run,
      };
    }
  }

  #rewrite(
    source: PlannedRun,
    { run, there, codes, stopCodes, dayStartMs = source.dayStartMs }: Placement,
    trainName: string,
  ): PlannedRun {
    // A published run keeps the name that its tickets show.
    const named = there === undefined && trainName !== run.train && { trainName };
    const shiftS = (source.dayStartMs - dayStartMs) / 1_000;
    const stops = source.stops.map((stop, at) => {
      const code = this.stations.get(stop.station)?.code ?? stop.station;
      const times = { arrivalS: stop.arrivalS + shiftS, departureS: stop.departureS + shiftS };
      return { ...stop, ...times, ...named, station: stopCodes?.[at] ?? codes?.get(code) ?? code };
    });
    const plan = { ...source, run, stops, dayStartMs };
    return this.#evenlyTimed.has(there) ? withEvenTimes(plan) : plan;
  }

  /** A run stays on its published line, so its stations are registered there. */
  #registrations(): PlannedLine[] {
    const names = new Map(this.plan.lines.map(({ line, name }) => [this.lines.idOf.get(line), name]));
    const lines = new Map<string, { stations: Map<string, Station>; runs: number }>();
    for (const { plan, source, isForeign } of this.#runs()) {
      if (isForeign) continue;
      const line = lines.getOrInsertComputed(plan.run.line, () => ({
        stations: new Map<string, Station>(),
        runs: 0,
      }));
      line.runs += 1;
      for (const { station } of source.stops) {
        const registered = this.stations.get(station);
        if (registered !== undefined) line.stations.set(station, registered);
      }
    }
    return [...lines]
      .sort(([a], [b]) => compareText(a, b))
      .map(([line, { stations, runs }]) => ({
        line,
        name: names.get(line) ?? '',
        stations: [...stations].flatMap(([own, station]) => [
          station,
          ...this.catalogue
            .twinsOf(own)
            .filter((twin) => twin.lines.includes(line))
            .map(({ code, name }) => ({
              code,
              name,
              also: [station.code],
              ...searchFieldsOf(station),
              ...languageFieldsOf(station),
            })),
        ]),
        runs,
      }));
  }
}
