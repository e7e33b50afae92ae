/** Turns a railway's rules for opening and closing sales, such as "15 days ahead at 08:00", into the sale times of each run. */
import { createReadStream } from 'node:fs';
import type { RunPlan, SaleTimes, Station } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import { addDays, DAY_S } from '../../../rules/dates.js';
import { nameMatcher } from '../../../rules/name-matcher.js';
import { encodingNamed } from '../../../text/encoding.js';
import { readTable, TableError } from '../../../text/table.js';
import { dateIn, localTimeMs } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { groupBy } from '../group-by.js';
import { timeOf } from '../run-names.js';
import { gtfsTime } from '../service-day.js';
import type { PublishedIds } from '../timetable-plan.js';

export interface OpeningTime {
  /** A code or a name. */
  readonly station: string;
  readonly timeS: number;
  /** The line in the file. A stored table has none. */
  readonly line?: number;
}

export interface TableContext {
  /** Gives the published stations, by whose codes and names the table may name them. It is called only for a table. */
  readonly published?: (() => Promise<PublishedIds>) | undefined;
  /** Present if the table is a stored one: the feed's stations when all its rows last matched. */
  readonly before?: readonly string[] | undefined;
  /** Names the table in messages. */
  readonly file?: string | undefined;
}

export interface SaleRules {
  readonly opens?: {
    /** The sale opens this many days before the local date of the departure from the boarding station. */
    readonly daysAhead: number;
    /** The local time of day, in seconds since midnight. */
    readonly timeS: number;
    /** The stations that open at another time. */
    readonly table?: readonly OpeningTime[] | undefined;
  };
  readonly closesBeforeS?: number;
}

export interface SaleSchedule {
  /** Undefined if the rules restrict nothing. */
  readonly saleOf: ((run: RunPlan) => SaleTimes) | undefined;
  /** One warning for each row of a stored table whose station the feed does not have. */
  readonly warnings: readonly string[];
  /** The value of `TableContext.before` for the next import. */
  readonly stations?: readonly string[] | undefined;
}

/** The UTC offset of every time zone is a multiple of this, so the local date cannot change within such a period. */
const QUARTER_HOUR_MS = 900_000;

/** @throws UsageError if a new table names a station that the feed does not have, or a table gives a station two times */
export async function saleSchedule(
  { opens, closesBeforeS = 0 }: SaleRules,
  plan: { readonly stations: readonly NamedStation[] },
  context: TableContext = {},
): Promise<SaleSchedule> {
  const closes = closesBeforeS > 0 ? { closesBeforeS } : undefined;
  if (opens === undefined) return { saleOf: closes && (() => closes), warnings: [] };
  const { byStation, ...checked } = opens.table?.length
    ? timesByStation(
        opens.table,
        opens.timeS,
        plan.stations,
        (await context.published?.())?.stations,
        context,
      )
    : { byStation: new Map<string, number>(), warnings: [] };
  // The results are cached, because time zone lookups are slow and a national timetable has a million stops.
  const known = new Map<string, number>();
  const opensAt = (departureMs: number, timezone: string, timeS: number): number => {
    const key = `${Math.floor(departureMs / QUARTER_HOUR_MS)} ${timezone} ${timeS}`;
    const ms =
      known.get(key) ??
      Math.max(0, localTimeMs(addDays(dateIn(timezone, departureMs), -opens.daysAhead), timeS, timezone));
    known.set(key, ms);
    return ms;
  };
  const saleOf = ({ stops, dayStartMs, timezone }: RunPlan): SaleTimes => {
    const times = stops.map((stop) =>
      opensAt(
        dayStartMs + 1_000 * stop.departureS,
        stop.timezone ?? timezone,
        byStation.get(stop.station) ?? opens.timeS,
      ),
    );
    const [first = 0] = times;
    return { opensMs: times.every((ms) => ms === first) ? first : times, ...closes };
  };
  return { saleOf, ...checked };
}

type NamedStation = Pick<Station, 'code' | 'name' | 'also'>;

/**
 * Returns the codes in the feed of the stations that each text names. A code takes precedence over a name, and a published code or
 * alias over one of the feed, because the feed may have given it to another station.
 */
function codesByName(
  stations: readonly NamedStation[],
  published: PublishedIds['stations'] = new Map(),
): ReadonlyMap<string, readonly string[]> {
  const by = (textsOf: (station: NamedStation) => readonly string[]): [string, string[]][] =>
    [...groupBy(stations, textsOf)].map(([text, named]) => [
      plainSpaces(text),
      named.map(({ code }) => code),
    ]);
  const names = new Set(stations.map(({ name }) => name));
  return new Map([
    ...by(({ name, also = [] }) => [name, ...also]),
    ...by(({ code }) => [code]),
    ...by(({ code }) => {
      const { name, also = [] } = published.get(code) ?? {};
      return name === undefined ? [] : [name, ...also].filter((text) => !names.has(text));
    }),
    ...by(({ code }) => [published.get(code)?.code ?? []].flat()),
  ]);
}

/** A name that is copied from a web page may have no-break spaces. */
const plainSpaces = (text: string): string => text.replace(/\p{Zs}/gu, ' ');

const TABLE_ADVICE =
  'the table of opening times needs the columns station (a code or a name) and opens (a time such as 08:00)';

/** Returns the opening times in seconds since midnight, by station code. */
function timesByStation(
  rows: readonly OpeningTime[],
  generalS: number,
  stations: readonly NamedStation[],
  published: PublishedIds['stations'] | undefined,
  { before, file = 'the table of opening times' }: TableContext,
): Omit<SaleSchedule, 'saleOf'> & { readonly byStation: ReadonlyMap<string, number> } {
  const match = nameMatcher(codesByName(stations, published), ([text]) => [text]);
  const byStation = new Map<string, number>();
  const placeOf = ({ line }: OpeningTime): string => (line === undefined ? file : `${file}:${line}`);
  const lost = rows.filter((row) => {
    const codes = match(row.station).flatMap(([, named]) => named);
    for (const code of codes) {
      if ((byStation.get(code) ?? row.timeS) !== row.timeS)
        throw new UsageError(
          `${placeOf(row)}: ${row.station} already has another opening time`,
          TABLE_ADVICE,
        );
      byStation.set(code, row.timeS);
    }
    return codes.length === 0;
  });
  const names = stations.map(({ name }) => name);
  if (lost.length === 0) return { byStation, warnings: [], stations: [...new Set(names)].sort() };
  const faults = lost.map((row) => `${placeOf(row)}: the feed has no station "${row.station}"`);
  if (before === undefined)
    throw new UsageError(
      faults.slice(0, 10).join('\n'),
      'correct or remove each row. It names a station by its code or its name',
    );
  // A station with a new name may be that of a lost row, so its sale must not open before that row's time.
  const known = new Set(before);
  const latestS = lost.reduce((latest, { timeS }) => Math.max(latest, timeS), generalS);
  for (const { code, name } of stations)
    if (!known.has(name) && !byStation.has(code)) byStation.set(code, latestS);
  const warnings = faults.map((fault) => `${fault}, so stations with new names open at ${timeOf(latestS)}`);
  return { byStation, warnings, stations: before };
}

/** @throws UsageError if the table is unreadable or invalid */
export async function readOpeningTimes(path: string, encoding?: string): Promise<OpeningTime[]> {
  const rows: OpeningTime[] = [];
  const refuse = (line: number, message: string): never => {
    throw new TableError('BAD_CSV', line, message);
  };
  try {
    const source = {
      path,
      encoding: encoding && encodingNamed(encoding, '--encoding'),
      read: () => createReadStream(path),
    };
    for await (const row of readTable(source, { required: ['station', 'opens'], onOverlong: refuse })) {
      const [station, time] = [plainSpaces(row.get('station')), row.get('opens')];
      const timeS = gtfsTime(time) ?? DAY_S;
      if (timeS >= DAY_S) refuse(row.line, `"${time}" is not a time of day`);
      rows.push({ station, timeS, line: row.line });
    }
  } catch (error) {
    throw new UsageError(
      error instanceof TableError
        ? `${path}:${error.line}: ${error.message}`
        : `cannot read ${path}: ${describe(error)}`,
      TABLE_ADVICE,
    );
  }
  return rows;
}
