/** Reads the trips of a feed that run on the requested dates. Each has either its calls or the reason why it cannot be sold. */

import { NAME_LENGTH_MAX, NAME_SHAPE, STOP_TIME_S_MAX } from '../../rules/trains/run-limits.js';
import { labelsOf, type StopLabels } from '../../rules/trains/stop-labels.js';
import { FILE_LIMITS, statedLimit } from '../../text/file-limits.js';
import { heapFault } from '../../text/heap-guard.js';
import type { CsvRow } from '../../text/table.js';
import { wholeNumber } from '../../text/whole-number.js';
import type { Calendar } from './calendar.js';
import { type Call, callsOf, type TripProblem } from './calls.js';
import { readTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import { type Findings, TimetableError } from './finding.js';
import { departuresOf } from './frequencies.js';
import type { FeedRoute } from './routes.js';
import { gtfsTime } from './service-day.js';
import type { FeedStation } from './stations.js';
import { effectiveStopUses, readStopUses, type StopUses } from './stop-uses.js';
import type { RefusalReason } from './timetable-plan.js';
import type { TrainLines } from './train-lines.js';
import { isMangledBySpreadsheet, numberOfRoute, numberOfTrip } from './train-number.js';
import type { Translations } from './translations.js';
import type { Mode } from './transport-mode.js';

export interface FeedTrip {
  readonly id: string;
  readonly fileLine: number;
  /** The trip's route. With `--line-by train:N`, it is a copy whose `line` is the line that the train number is hashed to. */
  route: FeedRoute;
  /** The train number that passengers know. Several trains on one day may share it. */
  train: string;
  /** Like `train`, but empty if the feed gives no number, in which case `train` is the trip_id. */
  number: string;
  readonly block: string;
  readonly headsign: string;
  readonly service: string;
  /** The stations at which the train calls, in order. */
  readonly stations: readonly FeedStation[];
  /** The arrival (index 2i) and departure (index 2i + 1) at station i, in seconds since the start of the service day. */
  readonly times: Int32Array;
  /** See `PlannedRun.evenShiftsS`. */
  readonly evenShiftsS?: readonly number[] | undefined;
  /** The stop_sequence of each station. Undefined where several rows of stop_times.txt were merged. */
  readonly sequences: readonly (number | undefined)[];
  /** The boarding and alighting rules at each station. */
  readonly uses: readonly StopUses[];
  /** The stop_id at each station. */
  readonly stopIds: readonly string[];
  readonly labels: readonly StopLabels[];
  problem: TripProblem | undefined;
  /** The train's name without any number detection: its trip_short_name, or else its trip_id. */
  readonly plainName: string;
  /** True if this is one of the trains that frequencies.txt generates from a trip. */
  readonly repeated: boolean;
  /** The times of the trip's first and last row in stop_times.txt, in seconds, as far as they are valid. Rejected trips have them too. */
  readonly span: { fromS: number; toS: number };
  /** For a through train, its trips, each with the index of the station at which it starts. */
  readonly parts?: readonly { readonly trip: FeedTrip; readonly first: number }[];
}

export interface FeedParts {
  readonly feed: FeedSource;
  readonly findings: Findings;
  readonly stations: ReadonlyMap<string, FeedStation>;
  readonly routes: ReadonlyMap<string, FeedRoute>;
  readonly calendar: Calendar;
  /** The transport modes to import. Trips of other modes are rejected. */
  readonly modes: ReadonlySet<Mode>;
  /** The column that holds train numbers, if the user named one. */
  readonly numberBy: string | undefined;
  /** Present if a train's line depends on its number and not on its route. */
  readonly trainLines: TrainLines | undefined;
  /** Receives the names that the trips of other dates may have. */
  readonly otherTrains?: Set<string> | undefined;
}

/** Returns the trips in the order of trips.txt. @throws TimetableError if the `numberBy` column is missing or always empty */
export async function readTrips(parts: FeedParts, translations?: Translations): Promise<readonly FeedTrip[]> {
  const { feed, findings } = parts;
  const reader = new TripReader(parts);
  const required = ['route_id', 'service_id', 'trip_id'];
  for await (const row of readTable(feed, 'trips.txt', { required }, findings)) reader.trip(row);
  translations?.warnOfUnknown(findings, 'trips', reader);
  reader.nameTrains();
  if (feed.has('frequencies.txt')) {
    const repeating = ['trip_id', 'start_time', 'end_time', 'headway_secs'];
    for await (const row of readTable(feed, 'frequencies.txt', { required: repeating }, findings))
      reader.frequency(row);
  }
  const columns = ['trip_id', 'arrival_time', 'departure_time', 'stop_id', 'stop_sequence'];
  for await (const row of readTable(feed, 'stop_times.txt', { required: columns }, findings))
    reader.stopTime(row);
  return reader.finish();
}

class TripReader {
  readonly #trips = new Map<string, FeedTrip>();
  readonly #calls = new Map<string, Call[]>();
  /** For each trip in frequencies.txt: its departure times, and the problem of the first row that was rejected. */
  readonly #repeats = new Map<string, { departures: number[]; problem: TripProblem | undefined }>();
  /** The ids of trips that are skipped, mostly because they run on other dates. References to them cause no warning. */
  readonly #others = new Set<string>();
  /** Whether any trip, on any date, has a trip_short_name, and whether any has a value in the `numberBy` column. */
  #hasShortNames = false;
  #hasNamedColumn = false;
  #departures = 0;
  /** The stations for which an estimated time has been reported. */
  readonly #estimated = new Set<FeedStation>();

  constructor(readonly parts: FeedParts) {}

  /** Whether trips.txt has the trip, on any date. */
  has(id: string): boolean {
    return this.#trips.has(id) || this.#others.has(id);
  }

  trip(row: CsvRow): void {
    const { findings, routes, calendar, numberBy, otherTrains } = this.parts;
    const id = row.get('trip_id');
    const service = row.get('service_id');
    const route = routes.get(row.get('route_id'));
    const leaveOut = (code: 'DUPLICATE_ID' | 'UNKNOWN_ROUTE' | 'UNKNOWN_SERVICE', what: string): void => {
      findings.warn(code, 'trips.txt', row.line, `${what}: trip "${id}" is left out`);
      this.#others.add(id);
    };
    this.#hasShortNames ||= row.get('trip_short_name') !== '';
    this.#hasNamedColumn ||= numberBy !== undefined && (row.get(numberBy) || (route?.number ?? '')) !== '';
    if (id === '' || this.#trips.has(id) || this.#others.has(id)) {
      findings.warn(
        'DUPLICATE_ID',
        'trips.txt',
        row.line,
        `trip_id "${id}" is ${id === '' ? 'empty' : 'defined twice'}: the row is left out`,
      );
    } else if (route === undefined)
      leaveOut('UNKNOWN_ROUTE', `route ${row.get('route_id')} is not in routes.txt`);
    else if (!calendar.knows(service)) leaveOut('UNKNOWN_SERVICE', `service ${service} is in no calendar`);
    else if (calendar.daysOf(service).length === 0) {
      this.#others.add(id);
      const train = otherTrains && (route.number || numberOfTrip(row, numberBy));
      for (const name of train ? [train] : [numberOfRoute(route), id]) otherTrains?.add(name);
    } else
      this.#trips.set(id, {
        id,
        fileLine: row.line,
        route,
        train: route.number || numberOfTrip(row, numberBy),
        number: '',
        block: row.get('block_id'),
        headsign: row.get('trip_headsign'),
        span: { fromS: Number.POSITIVE_INFINITY, toS: -1 },
        service,
        stations: [],
        times: new Int32Array(0),
        sequences: [],
        uses: [],
        stopIds: [],
        labels: [],
        problem: this.#modeProblem(route, row.line),
        plainName: row.get('trip_short_name') || id,
        repeated: false,
      });
  }

  #modeProblem({ id, mode, routeType }: FeedRoute, fileLine: number): TripProblem | undefined {
    const { modes } = this.parts;
    if (modes.has(mode)) return undefined;
    const message = `route ${id} is ${mode} according to its route_type ${routeType}; to import it too, pass --mode ${[...modes, mode].join(' ')}`;
    return { reason: mode.toUpperCase() as Uppercase<Mode>, file: 'trips.txt', fileLine, message };
  }

  /**
   * Assigns the missing train numbers. It runs after all trips are read, because route names are used only if no trip has a
   * trip_short_name.
   */
  nameTrains(): void {
    const { numberBy, findings, trainLines } = this.parts;
    if (numberBy !== undefined && !this.#hasNamedColumn)
      throw new TimetableError(
        `--number-by ${numberBy}: neither trips.txt nor routes.txt has any value in such a column`,
      );
    for (const trip of this.#trips.values()) {
      if (trip.problem !== undefined) trip.train ||= trip.id;
      if (trip.train === '' && !this.#hasShortNames) trip.train = numberOfRoute(trip.route);
      trip.number = trip.train;
      if (trip.train === '') {
        trip.train = trip.id;
        const message = `trip ${trip.id} has no trip_short_name: its id is the train number (--number-by names another column)`;
        findings.warn('NO_TRAIN_NUMBER', 'trips.txt', trip.fileLine, message);
      }
      const line = trainLines?.lineOf(trip.train);
      if (line !== undefined) trip.route = { ...trip.route, line, lineName: line };
      trip.problem ??= nameProblem(trip);
    }
  }

  frequency(row: CsvRow): void {
    const id = row.get('trip_id');
    const trip = this.#trips.get(id);
    if (trip === undefined) {
      if (!this.#others.has(id))
        this.parts.findings.warn(
          'UNKNOWN_TRIP',
          'frequencies.txt',
          row.line,
          `trip "${id}" is not in trips.txt`,
        );
      return;
    }
    const repeats = this.#repeats.getOrInsertComputed(trip.id, () => ({
      departures: [],
      problem: undefined,
    }));
    const found = departuresOf(row);
    if ('reason' in found) repeats.problem ??= found;
    else {
      repeats.departures.push(...found);
      this.#departures += found.length;
    }
    if (this.#departures > FILE_LIMITS.repeatedTrains.max) {
      const message = `${statedLimit(FILE_LIMITS.repeatedTrains)}: check headway_secs, or export only the trains to sell`;
      this.parts.findings.fail('BAD_VALUE', 'frequencies.txt', row.line, message);
    }
  }

  stopTime(row: CsvRow): void {
    const { findings, stations } = this.parts;
    const id = row.get('trip_id');
    const trip = this.#trips.get(id);
    if (trip === undefined) {
      if (!this.#others.has(id))
        findings.warn('UNKNOWN_TRIP', 'stop_times.txt', row.line, `trip "${id}" is not in trips.txt`);
      return;
    }
    if (trip.problem !== undefined && !this.parts.modes.has(trip.route.mode)) return;
    const { span } = trip;
    span.fromS = Math.min(span.fromS, gtfsTime(row.get('departure_time')) ?? span.fromS);
    span.toS = Math.max(span.toS, gtfsTime(row.get('arrival_time')) ?? span.toS);
    if (trip.problem !== undefined) return;
    const uses = readStopUses(row, findings);
    if (uses === undefined) return;
    const refuse = (reason: RefusalReason, message: string): void => {
      trip.problem ??= { reason, file: 'stop_times.txt', fileLine: row.line, message };
    };
    const station = stations.get(row.get('stop_id'));
    if (station === undefined) {
      findings.warn(
        'UNKNOWN_STOP',
        'stop_times.txt',
        row.line,
        `stop "${row.get('stop_id')}" is not in stops.txt`,
      );
      refuse('UNKNOWN_STOP', `stop "${row.get('stop_id')}" is not in stops.txt`);
      return;
    }
    if (station.unclear !== '') refuse('UNCLEAR_STOP', station.unclear);
    if (!NAME_SHAPE.test(station.code))
      refuse('BAD_NAME', `"${station.code}" cannot be a station code: 1 to 64 printable characters`);
    const sequence = wholeNumber(row.get('stop_sequence'));
    if (sequence === undefined)
      refuse('BAD_TIME', `stop_sequence "${row.get('stop_sequence')}" is not a whole number`);
    const [arrival, departure] = (['arrival_time', 'departure_time'] as const).map((column) => {
      const text = row.get(column);
      const time = text === '' ? -1 : gtfsTime(text);
      if (time === undefined || time > STOP_TIME_S_MAX)
        refuse(
          'BAD_TIME',
          `${column} "${text}" is not a time such as 25:10:00, or is more than ${STOP_TIME_S_MAX / 86_400} days after the start`,
        );
      return time ?? -1;
    }) as [number, number];
    const calls = this.#calls.getOrInsert(id, []);
    calls.push({
      sequence: sequence ?? 0,
      stopId: row.get('stop_id'),
      headsign: row.get('stop_headsign'),
      station,
      arrival: arrival === -1 ? departure : arrival,
      departure: departure === -1 ? arrival : departure,
      uses,
      distance: Number(row.get('shape_dist_traveled') || Number.NaN),
      fileLine: row.line,
    });
  }

  finish(): readonly FeedTrip[] {
    return [...this.#trips.values()].flatMap((trip) => {
      const calls = trip.problem ?? callsOf(this.#calls.get(trip.id) ?? [], trip.fileLine);
      this.#calls.delete(trip.id);
      const fault = heapFault(1 + (this.#repeats.get(trip.id)?.departures.length ?? 0));
      if (fault !== undefined) this.parts.findings.fail('BAD_CSV', 'trips.txt', trip.fileLine, fault);
      if ('reason' in calls) return [{ ...trip, problem: calls }];
      const stations = calls.map((call) => call.station);
      const times = Int32Array.from(calls.flatMap((call) => [call.arrival, call.departure]));
      const uses = effectiveStopUses(calls);
      if (uses === undefined) return [{ ...trip, problem: noJourneyProblem(trip) }];
      const sequences = calls.map(({ sequence }) => (sequence < 0 ? undefined : sequence));
      const stopIds = calls.map(({ stopId }) => stopId);
      const labels = calls.map((call) => labelsAt(trip, call));
      this.#warnOfEstimates(trip, calls);
      const evenShiftsS = calls.some(({ estimate }) => estimate?.evenShiftS)
        ? calls.map(({ estimate }) => estimate?.evenShiftS ?? 0)
        : undefined;
      const timed = { ...trip, stations, times, evenShiftsS, sequences, uses, stopIds, labels };
      const repeats = this.#repeats.get(trip.id);
      if (repeats === undefined) return [timed];
      const { departures, problem } = repeats;
      return [...repeated(timed, departures), ...(problem === undefined ? [] : [{ ...trip, problem }])];
    });
  }

  /** Names each station once, because a feed usually omits its time in every trip. */
  #warnOfEstimates(trip: FeedTrip, calls: readonly Call[]): void {
    for (const { station, estimate, fileLine } of calls) {
      if (estimate === undefined || this.#estimated.has(station)) continue;
      this.#estimated.add(station);
      const message = `${station.name} has no time in trip ${trip.id} and possibly others, so tickets show one that is estimated ${estimate.basis}: add the times to the feed`;
      this.parts.findings.warn('ESTIMATED_TIME', 'stop_times.txt', fileLine, message);
    }
  }
}

/** A text that only repeats the train's number is left out, because some feeds keep the number in these columns. */
function labelsAt({ route, train, headsign }: FeedTrip, call: Call): StopLabels {
  const first = (...texts: string[]): string =>
    printable(texts.find((text) => text !== '' && text !== train));
  return labelsOf({
    lineName: first(route.shortName, route.longName),
    headsign: first(call.headsign, headsign),
    platform: printable(call.station.platforms.get(call.stopId)),
  });
}

/** Cuts a label to what a node accepts, because a label must never keep a train from being sold. */
const printable = (text = ''): string =>
  text
    .slice(0, NAME_LENGTH_MAX)
    .replace(/[\p{C}\p{Zl}\p{Zp}]+/gu, ' ')
    .trim();

/** Returns a copy of the trip for each departure in frequencies.txt, with its times shifted accordingly. */
function repeated(trip: FeedTrip, departures: readonly number[]): readonly FeedTrip[] {
  const first = trip.times[1] ?? 0;
  const sorted = [...new Set(departures)].sort((a, b) => a - b);
  return sorted.map((departure) => ({
    ...trip,
    times: trip.times.map((time, at) => (at === 0 ? departure : time - first + departure)),
    repeated: true,
  }));
}

function nameProblem(trip: FeedTrip): TripProblem | undefined {
  const problem = (reason: RefusalReason, message: string): TripProblem => ({
    reason,
    file: 'trips.txt',
    fileLine: trip.fileLine,
    message,
  });
  if (trip.route.line === '') return problem('NO_LINE', `route ${trip.route.id} belongs to no line`);
  for (const name of [trip.route.line, trip.train])
    if (!NAME_SHAPE.test(name))
      return problem('BAD_NAME', `"${name}" cannot be a name: 1 to 64 printable characters`);
  if (isMangledBySpreadsheet(trip.train))
    return problem(
      'BAD_NAME',
      `"${trip.train}" looks like a train number that a spreadsheet converted: save its column as text`,
    );
  return undefined;
}

const noJourneyProblem = ({ fileLine }: FeedTrip): TripProblem => ({
  reason: 'NO_PASSENGERS',
  file: 'trips.txt',
  fileLine,
  message: 'no journey is possible: no stop that allows boarding comes before one that allows alighting',
});
