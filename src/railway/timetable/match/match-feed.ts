/**
 * Matches a feed with what the cluster has published, and rewrites it into the published identities: station codes, line ids and
 * run keys. GTFS does not promise stable ids, and a train that is published twice sells each seat twice.
 *
 * The matcher uses only the cluster's catalogue and runs, and keeps no state. It matches the stations first, then the lines, and then
 * the runs of each date.
 */

import type { Line, RunSummary, Station } from '../../../client/index.js';
import { compareText } from '../../../env/sorted.js';
import { addDays } from '../../../proto/dates.js';
import { dayNumber, type StationTransfer } from '../../../proto/station-transfers.js';
import { searchFieldsOf } from '../../../proto/stations.js';
import { publishedId } from '../stations.js';
import type {
  FindPublishedIds,
  PlannedLine,
  PlannedRun,
  PlannedTrip,
  TimetablePlan,
} from '../timetable-plan.js';
import { type Ambiguity, DateMatcher, type DateOptions, type Placement } from './match-date.js';
import { isUnchangedLine, type MatchedLines, matchLines } from './match-lines.js';
import { StationMatcher } from './match-stations.js';
import { mergeTransfers, publishedTransfers, withinLimit } from './match-transfers.js';
import { refuseOtherRailway, refuseRenamed } from './other-railway.js';
import { Published, type Retry, type Tickets } from './published.js';
import { comparableRuns, findWitnesses } from './witnesses.js';

export interface MatchOptions extends Partial<DateOptions> {
  /** The prefix of the railway's ids (--railway), if it has one. */
  readonly railway?: string | undefined;
  /** True if the user confirmed that the feed's lines and stations are the cluster's existing ones under new names (--renamed). */
  readonly isRenamed?: boolean;
}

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
}

export interface MatchedFeed {
  /** The timetable in the published identities, without the ambiguous trains. */
  readonly timetable: TimetablePlan;
  /** Generates the runs of `timetable`. */
  runs(): IterableIterator<MatchedRun>;
  /** The runs that the feed's lines have on the feed's dates. */
  readonly published: readonly RunSummary[];
  /** Those of `published` that the feed certainly does not have. Empty if the feed only adds trains. */
  readonly missing: readonly RunSummary[];
  readonly ambiguous: readonly Ambiguity[];
  /** The ids of the feed's lines, both in the feed and in the cluster. */
  readonly lineIds: ReadonlySet<string>;
  /**
   * Returns the transfers to register, by station code, and the number that exceed a station's limit. Transfers of dates before
   * `expiredBefore` are removed.
   */
  transfers(expiredBefore: string): {
    lists: ReadonlyMap<string, readonly StationTransfer[]>;
    leftOut: number;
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
  const { isWhole = true, decisions = new Map() } = options;
  // Lines that are not selected are matched too, because a train may have moved to or from one of them.
  const plan = selected.withAllLines();
  const cluster = new Published(tickets, retry);
  const { stations, lines, present, known } = await matchCatalogue(cluster, plan, options);
  const registered = await stations.registrations();
  // A train may have moved here from a neighbouring service date, as from 00:10 to 24:10 of the day before.
  const neighbours = await cluster.runs(
    [...lines.owners.keys()].filter((line) => known.has(line)),
    [addDays(plan.dates[0]!.date, -1), addDays(plan.dates.at(-1)!.date, 1)],
  );
  const matcher = new DateMatcher(cluster, [...present, ...neighbours], registered, lines, {
    isWhole,
    decisions,
  });
  const placements = await matcher.match(plan);
  return new Rewriting(selected, plan, registered, stations, lines, placements).result(
    present,
    matcher,
    isWhole,
  );
}

/**
 * Returns a function that matches only the lines and stations of a plan. A line is named by its published id. Its id in the feed
 * names it too, unless a published line has that id.
 * @param client is called only if the function is
 */
export const publishedIds =
  (client: () => Promise<{ readonly tickets: Tickets }>, options: MatchOptions): FindPublishedIds =>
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

async function matchCatalogue(
  cluster: Published,
  plan: TimetablePlan,
  { railway, isRenamed = false }: MatchOptions,
): Promise<{
  known: ReadonlyMap<string, Line>;
  stations: StationMatcher;
  lines: MatchedLines;
  present: readonly RunSummary[];
}> {
  const known = await cluster.lines();
  const prefix = publishedId(railway)('');
  const stations = new StationMatcher(plan, cluster, { prefix, isRenamed });
  const ids = [...plan.lines.map(({ line }) => line), ...plan.idleLines];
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
  const lines = await matchLines(plan, known, stations, witnesses);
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

class Rewriting {
  /** The ids that the selected lines have in the feed. */
  readonly #selected: ReadonlySet<string>;

  constructor(
    private readonly selection: TimetablePlan,
    private readonly plan: TimetablePlan,
    private readonly stations: ReadonlyMap<string, Station>,
    private readonly catalogue: StationMatcher,
    private readonly lines: MatchedLines,
    private readonly placements: (trip: PlannedTrip) => Placement | undefined,
  ) {
    this.#selected = new Set([...selection.lines.map(({ line }) => line), ...selection.idleLines]);
  }

  result(present: readonly RunSummary[], matcher: DateMatcher, isWhole: boolean): MatchedFeed {
    const own = [...this.lines.owners].filter(([, owners]) =>
      owners.some((line) => this.#selected.has(line)),
    );
    const ownIds = new Set(own.map(([line]) => line));
    const published = present.filter(({ run }) => ownIds.has(run.line));
    const runs = (): IterableIterator<MatchedRun> => this.#runs();
    const trips = (): IterableIterator<{ trip: PlannedTrip }> => this.#trips();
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
      published,
      missing: isWhole
        ? published.filter((run) => !matcher.accountsFor(run) && !this.plan.leavesOut(run))
        : [],
      ambiguous: matcher.ambiguous.filter(({ feedLine }) => this.#selected.has(feedLine)),
      lineIds: new Set([...ownIds, ...this.#selected]),
      transfers: (expiredBefore) => this.#transfers(expiredBefore, isWhole),
    };
  }

  #transfers(expiredBefore: string, isWhole: boolean): ReturnType<MatchedFeed['transfers']> {
    const lists = new Map<string, readonly StationTransfer[]>();
    let leftOut = 0;
    if (this.plan.transfers === undefined) return { lists, leftOut };
    const codes = new Map(
      [...this.stations].map(([own, station]) => [
        own,
        [station, ...this.catalogue.twinsOf(own)].map(({ code }) => code),
      ]),
    );
    const imported = publishedTransfers(
      this.plan,
      (trip) => this.placements(trip)?.run,
      (own) => codes.get(own) ?? [],
    );
    const covered = new Set(isWhole ? [...codes.values()].flat() : []);
    const days = new Set(isWhole ? this.plan.dates.map(({ date }) => dayNumber(date)) : []);
    const firstDay = dayNumber(expiredBefore);
    for (const [own, { code }] of this.stations) {
      const all = mergeTransfers(this.catalogue.publishedOf(own)?.transfers ?? [], imported.get(code) ?? [], {
        hasDay: (day) => day < firstDay || days.has(day),
        hasStation: (to) => covered.has(to),
      });
      const kept = withinLimit(all);
      leftOut += all.length - kept.length;
      for (const each of codes.get(own) ?? []) lists.set(each, kept);
    }
    return { lists, leftOut };
  }

  *#runs(): IterableIterator<MatchedRun> {
    for (const { trip, run } of this.#trips()) if ((trip.part?.first ?? 0) === 0) yield run;
  }

  *#trips(): IterableIterator<{ trip: PlannedTrip; run: MatchedRun }> {
    let run: MatchedRun | undefined;
    for (const trip of this.plan.trips()) {
      const placement = this.placements(trip);
      if (placement === undefined || !this.#selected.has(trip.planned.run.line)) continue;
      const { part, ...whole } = trip;
      const { there, within } = placement;
      const source = within?.source ?? (placement.isPart && part !== undefined ? part.alone : trip.planned);
      const number = placement.isPart && part !== undefined ? part.number : trip.number;
      const isForeign = there !== undefined && !placement.isDecided && !this.lines.owners.has(there.run.line);
      if (run?.source !== source)
        run = { plan: this.#rewrite(source, placement), source, there, isForeign, number };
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
    { run, codes, stopCodes, dayStartMs = source.dayStartMs }: Placement,
  ): PlannedRun {
    const shiftS = (source.dayStartMs - dayStartMs) / 1_000;
    const stops = source.stops.map((stop, at) => {
      const code = this.stations.get(stop.station)?.code ?? stop.station;
      const times = { arrivalS: stop.arrivalS + shiftS, departureS: stop.departureS + shiftS };
      return { ...stop, ...times, station: stopCodes?.[at] ?? codes?.get(code) ?? code };
    });
    return { ...source, run, stops, dayStartMs };
  }

  /** A run stays on its published line, so its stations are registered there. */
  #registrations(): PlannedLine[] {
    const names = new Map(this.plan.lines.map(({ line, name }) => [this.lines.idOf.get(line), name]));
    const lines = new Map<string, { stations: Map<string, Station>; runs: number }>();
    for (const { plan, source, isForeign } of this.#runs()) {
      if (isForeign) continue;
      const line = lines.get(plan.run.line) ?? { stations: new Map<string, Station>(), runs: 0 };
      lines.set(plan.run.line, line);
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
            .map(({ code, name }) => ({ code, name, also: [station.code], ...searchFieldsOf(station) })),
        ]),
        runs,
      }));
  }
}
