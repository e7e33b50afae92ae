/**
 * Turns a GTFS feed into a plan: the lines and runs to publish, and the reasons why other runs are rejected. The feed's service
 * dates may be shifted to other dates, and the trains then keep their times of day.
 */

import type { Station } from '../../client/index.js';
import { compareText } from '../../env/sorted.js';
import { NAME_BYTES_MAX } from '../../rules/cluster/placement-limits.js';
import { addDays, DAY_MS } from '../../rules/dates.js';
import { numbersOf } from '../../rules/trains/train-names.js';
import { dayStartMs } from '../../rules/zone-offsets.js';
import { parseDate } from '../../text/dates.js';
import { heapFault } from '../../text/heap-guard.js';
import { dateIn } from '../../text/time-zones.js';
import { type Calendar, readCalendar } from './calendar.js';
import type { TripProblem } from './calls.js';
import { catalogueEntries } from './catalogue-entries.js';
import type { Termini } from './cities.js';
import { feedNames, layoutKey, selectLines } from './feed-names.js';
import { checkPeriod } from './feed-period.js';
import { openFeed } from './feed-source.js';
import { Findings, TimetableError } from './finding.js';
import { groupBy } from './group-by.js';
import { ANY_LAYOUT, type SeatLayout } from './layout/seat-layouts.js';
import { runOf } from './planned-run.js';
import { RefusalList } from './refusal-list.js';
import { readAgencies, readRoutes } from './routes.js';
import { lengthProblem, limitProblem } from './run-limits.js';
import { nameRuns } from './run-names.js';
import { type FeedStation, publishedId, readStations } from './stations.js';
import { type InSeatTransfers, readInSeatTransfers, ThroughTrains } from './through-trains.js';
import type {
  PlannedDate,
  PlannedLine,
  PlannedRun,
  PlannedTrip,
  TimetableOptions,
  TimetablePlan,
} from './timetable-plan.js';
import { TrainLines } from './train-lines.js';
import { rankOf, readTransfers, WAIT_MS_MAX } from './transfers.js';
import { readTranslations } from './translations.js';
import type { Mode } from './transport-mode.js';
import { type FeedParts, type FeedTrip, readTrips } from './trips.js';

export const DAYS_MAX = 400;
/** A run lasts at most 14 days, so its passengers change only to trains within this many dates. */
const NEIGHBOURS_MAX = 14;

/**
 * @param path A folder or a zip archive.
 * @throws TimetableError with all findings so far, if the feed cannot be used
 * @throws UsageError if a date option is invalid
 */
export async function readTimetable(path: string, options: TimetableOptions): Promise<TimetablePlan> {
  if (!Number.isInteger(options.days) || options.days < 1 || options.days > DAYS_MAX)
    throw new TimetableError(`cannot import ${options.days} days: the range is 1 to ${DAYS_MAX}`);
  const findings = new Findings();
  using feed = await openFeed(path, options.encoding);
  const agencies = await readAgencies(feed, findings);
  const today = dateIn(agencies.timezone, options.nowMs);
  const from = parseDate(options.from, today);
  const as = options.as === undefined ? from : parseDate(options.as, today);
  if (as <= '1970-01-01')
    throw new TimetableError(`cannot publish runs on ${as}: the earliest date is 1970-01-02`);
  const translations = await readTranslations(feed, findings);
  const stations = await readStations(feed, findings, options.railway, translations);
  const { lineBy = 'route', numberBy } = options;
  const trainLines = TrainLines.parse(lineBy);
  const columns = { lineBy: trainLines === undefined ? lineBy : 'route', numberBy };
  const routes = await readRoutes(feed, agencies, columns, findings);
  const routeNames = [...routes.values()].flatMap(({ shortName, longName }) => [shortName, longName]);
  translations.warnOfUnknown(findings, 'routes', routes, new Set(routeNames));
  const calendar = await readCalendar(feed, from, options.days, findings);
  await checkPeriod(feed, from, addDays(from, options.days - 1), findings);
  const modes = new Set<Mode>(options.modes ?? ['rail']);
  const parts = { feed, findings, stations, routes, calendar, modes, numberBy, trainLines };
  const otherTrains = options.layouts.definition?.rules.some(({ trains }) => trains)
    ? new Set<string>()
    : undefined;
  const trips = await readTrips({ ...parts, otherTrains }, translations);
  const inSeat = await readInSeatTransfers(feed, findings);
  const { timezone } = agencies;
  const lines = new Set(
    trainLines?.all() ?? [...routes.values()].filter(({ mode }) => modes.has(mode)).map(({ line }) => line),
  );
  const termini = trips.flatMap(({ stations: calls }): Termini[] =>
    calls.length === 0 ? [] : [[calls[0]!.code, calls.at(-1)!.code]],
  );
  const input: PlannerInput = {
    options,
    lineIds: new Map(),
    findings,
    calendar,
    calendarFile: feed.has('calendar.txt') ? 'calendar.txt' : 'calendar_dates.txt',
    stations,
    entries: await catalogueEntries(parts, translations, trips, termini),
    termini,
    trips,
    throughTrains: new ThroughTrains(trips, inSeat),
    transfers: await readTransfers({ feed, findings, stations, routes }),
    ignoredFiles: feed.ignored,
    lines,
    from,
    as,
    timezone,
    today,
  };
  const lineIds = await lineIdsOf(input);
  const all = trainLines?.all() ?? [...routes.values()].map((route) => route.line);
  const selected = options.lines && selectLines(options.lines, new Set(all), lineIds, options);
  const layouts = options.layouts.inFeed(
    feedNames({ lines: all, lineIds, routes, stations, trips, otherTrains }),
  );
  const withNeighbours = input.transfers?.some(rankOf)
    ? await readNeighbours({ ...input, lineIds, options: { ...options, layouts } }, parts, inSeat)
    : undefined;
  return new Planner({
    ...input,
    lineIds,
    withNeighbours,
    options: { ...options, layouts, lines: selected },
  }).plan();
}

/** Reads the trips around the requested dates. Their warnings are dropped, because they are not published. */
async function readNeighbours(
  input: PlannerInput,
  parts: FeedParts,
  inSeat: InSeatTransfers,
): Promise<() => TimetablePlan> {
  const findings = new Findings();
  const { options, from, as } = input;
  const around = (days: number): Promise<Calendar> =>
    readCalendar(parts.feed, addDays(from, -days), options.days + 2 * days, findings);
  const trips = await readTrips({ ...parts, findings, calendar: await around(NEIGHBOURS_MAX) });
  const latestS = trips.reduce((latest, { times }) => Math.max(latest, times.at(-1) ?? 0), 0);
  // The extra hour covers a date on which the clocks change.
  const reach = Math.floor((1_000 * (latestS + 3_600) + WAIT_MS_MAX) / DAY_MS);
  const calendar = await around(reach);
  return () =>
    new Planner({
      ...input,
      findings,
      calendar,
      trips,
      throughTrains: new ThroughTrains(trips, inSeat),
      options: { ...options, lines: undefined, days: options.days + 2 * reach },
      from: addDays(from, -reach),
      as: addDays(as, -reach),
    }).plan();
}

/** Finds the published ids of the feed's lines, if an option or a layout rule names lines. */
async function lineIdsOf(input: PlannerInput): Promise<PlannerInput['lineIds']> {
  const { lines, layouts, published } = input.options;
  if (published === undefined || (lines === undefined && !layouts.namesLines)) return new Map();
  const options = { ...input.options, lines: undefined, layouts: ANY_LAYOUT };
  return (await published(new Planner({ ...input, options, findings: new Findings() }).plan())).lines;
}

interface PlannerInput
  extends Pick<TimetablePlan, 'termini' | 'transfers' | 'withNeighbours' | 'ignoredFiles'> {
  readonly options: TimetableOptions;
  /** The ids by which the user names a line, if they may differ from its id in the feed. */
  readonly lineIds: ReadonlyMap<string, readonly string[]>;
  readonly findings: Findings;
  readonly calendar: Calendar;
  readonly calendarFile: string;
  /** The stations as they are to be registered, by code. */
  readonly entries: ReadonlyMap<string, Station>;
  /** By stop_id. */
  readonly stations: ReadonlyMap<string, FeedStation>;
  readonly trips: readonly FeedTrip[];
  readonly throughTrains: ThroughTrains;
  /** The lines that have a route of one of the selected transport modes. */
  readonly lines: ReadonlySet<string>;
  readonly from: string;
  readonly as: string;
  readonly timezone: string;
  /** The current date in the feed's time zone. */
  readonly today: string;
}

interface Planned {
  readonly trip: FeedTrip;
  readonly layout: SeatLayout;
}

/** A planned trip with the train name that it has on one particular date. */
interface Named extends Planned {
  readonly train: string;
}

/** The plan grows with the trains times the dates, so a feed that fits into the heap may still have too many runs. */
function checkHeap(runs: number): void {
  const fault = heapFault(runs);
  if (fault !== undefined) throw new TimetableError(fault, [], 'import fewer dates at once, with --days');
}

class Planner {
  readonly #input: PlannerInput;
  readonly #refusals = new RefusalList();
  /** The numbers and times of the rejected trips on each date, by which `leavesOut` recognises them. */
  readonly #leftOut = new Set<string>();
  readonly #dates: {
    feedDate: string;
    date: string;
    dayStartMs: number;
    planned: Planned[];
    runs: readonly Named[];
  }[];
  readonly #lines = new Map<string, { name: string; stations: Set<string>; runs: number }>();

  constructor(input: PlannerInput) {
    this.#input = input;
    this.#dates = Array.from({ length: input.options.days }, (_, day) => {
      const date = addDays(input.as, day);
      return {
        feedDate: addDays(input.from, day),
        date,
        dayStartMs: dayStartMs(date, input.timezone),
        planned: [],
        runs: [],
      };
    });
  }

  plan(): TimetablePlan {
    const { options, findings, timezone, lineIds, throughTrains } = this.#input;
    const wanted = options.lines === undefined ? undefined : new Set(options.lines);
    this.#placeTrains(wanted);
    for (const date of this.#dates) this.#nameRunsOf(date);
    throughTrains.report(
      this.#dates.map(({ runs }) => runs.map(({ trip }) => trip)),
      findings,
    );
    const runCount = this.#dates.reduce((sum, date) => sum + date.runs.length, 0);
    this.#reportEmptyDates(runCount);
    const dates = this.#dates;
    const published = publishedId(options.railway);
    function* trips(): IterableIterator<PlannedTrip> {
      for (const { feedDate, date, dayStartMs: start, runs } of dates)
        for (const each of runs) {
          const plan = (named: Named): PlannedRun => {
            const run = { line: published(named.trip.route.line), train: named.train, date };
            return runOf(named, run, start, timezone, throughTrains.vehiclesOf(named.trip));
          };
          const { id, number, repeated, sequences, parts, route, stopIds } = each.trip;
          const whole = {
            planned: plan(each),
            id,
            number,
            feedDate,
            repeated,
            sequences,
            route: route.id,
            stopIds,
          };
          if (parts === undefined) yield whole;
          for (const { trip, first } of parts ?? []) {
            const layout = options.layouts.layoutOf(layoutKey(trip, lineIds)) ?? each.layout;
            const part = { first, alone: plan({ trip, layout, train: trip.train }), number: trip.number };
            yield {
              ...whole,
              id: trip.id,
              sequences: trip.sequences,
              route: trip.route.id,
              stopIds: trip.stopIds,
              part,
            };
          }
        }
    }
    const result: TimetablePlan = {
      timezone,
      dates: dates.map(
        ({ feedDate, date, dayStartMs: start, runs }): PlannedDate => ({
          feedDate,
          date,
          dayStartMs: start,
          runs: runs.length,
        }),
      ),
      lines: this.#plannedLines(published),
      idleLines: [...this.#input.lines]
        .filter((line) => line !== '' && !this.#lines.has(line) && (wanted?.has(line) ?? true))
        .map(published),
      runCount,
      refused: this.#refusals.list(),
      refusedCount: this.#refusals.count,
      layoutCheck: options.layouts.check,
      unusedRules: () => options.layouts.unusedRules(),
      findings: findings.list(),
      findingCounts: findings.counts(),
      stations: [...new Set(this.#input.stations.values())],
      termini: this.#input.termini,
      transfers: this.#input.transfers,
      withNeighbours: this.#input.withNeighbours,
      ignoredFiles: this.#input.ignoredFiles,
      leavesOut: ({ run, departureMs, arrivalMs }) => {
        const seconds = (ms: number): number => (ms - dayStartMs(run.date, timezone)) / 1_000;
        const numbers = numbersOf(run.train).flatMap((each) => [
          `number ${each}\n`,
          `number ${each}\n${run.line}`,
        ]);
        const ends = [`from ${seconds(departureMs)}`, `to ${seconds(arrivalMs)}`];
        return [...numbers, ...ends, ends.join(' ')].some((key) => this.#leftOut.has(`${run.date} ${key}`));
      },
      withAllLines: () =>
        wanted === undefined
          ? result
          : new Planner({
              ...this.#input,
              options: { ...options, lines: undefined },
              findings: new Findings(),
            }).plan(),
      *runs() {
        for (const { planned, part } of trips()) if ((part?.first ?? 0) === 0) yield planned;
      },
      trips,
      stationOf: (stopId) => this.#input.stations.get(stopId)?.code,
    };
    return result;
  }

  /** Lists the trains of each date. A through train belongs to the line of its first part. */
  #placeTrains(lines: ReadonlySet<string> | undefined): void {
    const { trips, calendar, throughTrains } = this.#input;
    const byDay = groupBy(trips, ({ service }) => {
      const days = calendar.daysOf(service);
      checkHeap(days.length);
      return days;
    });
    const trains = this.#dates.map((_, day) =>
      throughTrains.join(byDay.get(day) ?? []).filter(({ route }) => lines?.has(route.line) ?? true),
    );
    const daysOf = groupBy(trains.keys(), (day) => trains[day] ?? []);
    for (const [trip, days] of [...daysOf].sort(([a], [b]) => a.fileLine - b.fileLine)) {
      const planned = this.#checkTrip(trip, days);
      if (planned !== undefined) for (const day of days) this.#dates[day]?.planned.push(planned);
    }
  }

  /** Makes the checks that do not depend on the date, and selects the layout. @returns undefined if the trip is rejected */
  #checkTrip(trip: FeedTrip, days: readonly number[]): Planned | undefined {
    const refuse = (problem: TripProblem): undefined =>
      this.#refuse(
        trip,
        problem,
        days.map((day) => this.#dates[day]?.date ?? ''),
      );
    const problem = trip.problem ?? limitProblem(trip, this.#input.options.railway);
    if (problem !== undefined) return refuse(problem);
    const layout = this.#input.options.layouts.layoutOf(layoutKey(trip, this.#input.lineIds));
    if (layout !== undefined) return { trip, layout };
    const message = `no rule of the layout file fits train ${trip.train} of line ${trip.route.line}`;
    return refuse({ reason: 'NO_LAYOUT', file: 'trips.txt', fileLine: trip.fileLine, message });
  }

  #nameRunsOf(date: { date: string; planned: Planned[]; runs: readonly Named[] }): void {
    checkHeap(date.planned.length);
    const { named, twice } = nameRuns(date.planned);
    for (const { trip, as } of twice) {
      const message = `trip ${as.id} (trips.txt:${as.fileLine}) is the same train on ${date.date}: it has ${trip.number === '' ? '' : 'the same number, and '}every station of this trip at the same time`;
      const problem: TripProblem = {
        reason: 'NUMBER_TAKEN',
        file: 'trips.txt',
        fileLine: trip.fileLine,
        message,
      };
      this.#refuse(trip, problem, [date.date]);
    }
    date.planned = [];
    date.runs = named.filter(({ trip, train }) => {
      const problem = lengthProblem(trip, train);
      if (problem === undefined) this.#countLine(trip);
      else this.#refuse(trip, problem, [date.date]);
      return problem === undefined;
    });
  }

  #countLine(trip: FeedTrip): void {
    const { line, lineName } = trip.route;
    const held = this.#lines.getOrInsert(line, { name: lineName, stations: new Set(), runs: 0 });
    held.runs += 1;
    for (const { code } of trip.stations) held.stations.add(code);
  }

  #plannedLines(published: (id: string) => string): PlannedLine[] {
    return [...this.#lines]
      .sort(([a], [b]) => compareText(a, b))
      .map(([line, { name, stations, runs }]) => ({
        line: published(line),
        name: displayName(name),
        stations: [...stations].map((code) => this.#input.entries.get(code)!),
        runs,
      }));
  }

  #refuse(trip: FeedTrip, problem: TripProblem, dates: readonly string[]): undefined {
    const { id, train, number, route, span, parts } = trip;
    const { modes = ['rail'], railway } = this.#input.options;
    const toS = parts?.at(-1)?.trip.span.toS ?? span.toS;
    // A bus may have the number of a train, so it stands only for a run of its own line.
    const scope = modes.includes(route.mode) ? '' : publishedId(railway)(route.line);
    // The number of a duplicate stands for the trip that is planned. Its times count, because older versions may have published it.
    const numbers = problem.reason === 'NUMBER_TAKEN' && number !== '' ? [] : numbersOf(train);
    const keys = [
      ...numbers.map((each) => `number ${each}\n${scope}`),
      `from ${span.fromS} to ${toS}`,
      // A faulty trip may have lost one of its ends.
      ...(number === '' && trip.problem !== undefined ? [`from ${span.fromS}`, `to ${toS}`] : []),
    ];
    for (const date of dates) for (const key of keys) this.#leftOut.add(`${date} ${key}`);
    this.#refusals.add({ ...problem, line: route.line, train, date: dates[0] ?? '', trip: id }, dates.length);
  }

  #reportEmptyDates(runCount: number): void {
    const { findings, calendar, calendarFile } = this.#input;
    const { covers } = calendar;
    const span =
      covers === undefined ? 'it has no service at all' : `it covers ${covers.first} to ${covers.last}`;
    const empty = this.#dates.filter((date) => date.runs.length === 0);
    const [first, last] = [empty[0], this.#dates.at(-1)];
    if (first === undefined || last === undefined) return;
    if (runCount > 0)
      findings.warn(
        'NO_SERVICE',
        calendarFile,
        0,
        `no train on ${empty.length} of the dates, starting with ${first.feedDate}; ${span}`,
      );
    else if (this.#refusals.count > 0)
      findings.warn('NOTHING_TO_PUBLISH', 'trips.txt', 0, `all ${this.#refusals.count} runs were rejected`);
    else
      findings.fail(
        'NO_SERVICE',
        calendarFile,
        0,
        `the timetable has no train from ${first.feedDate} to ${last.feedDate}: ${span}`,
        covers === undefined ? undefined : datesAdvice(covers, this.#input.today),
      );
  }
}

function datesAdvice({ first, last }: { first: string; last: string }, today: string): string {
  if (last <= today)
    return `get a current feed, or pass --from ${first} --as tomorrow to publish the old trains on future dates`;
  return first > today ? `pass --from ${first}` : `choose other dates up to ${last} with --from and --days`;
}

/** Shortens the name of a line to the size that the catalogue accepts, without splitting a character. */
function displayName(name: string): string {
  const { read } = new TextEncoder().encodeInto(name, new Uint8Array(NAME_BYTES_MAX));
  return name.slice(0, read);
}
