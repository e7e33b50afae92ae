/** Turns a railway's rules for opening and closing sales, such as "15 days ahead at 08:00", into the sale times of each run. */
import { createReadStream } from 'node:fs';
import type { RunPlan, SaleTimes, Station } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import { addDays, DAY_S } from '../../../rules/dates.js';
import { encodingNamed } from '../../../text/encoding.js';
import { readTable, TableError } from '../../../text/table.js';
import { dateIn, localTimeMs } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { groupBy } from '../group-by.js';
import { gtfsTime } from '../service-day.js';
import type { PublishedIds, TimetablePlan } from '../timetable-plan.js';

export interface SaleRules {
  readonly opens?: {
    /** The sale opens this many days before the local date of the departure from the boarding station. */
    readonly daysAhead: number;
    /** The local time of day, in seconds since midnight. */
    readonly timeS: number;
    /** The path of a table with the columns `station` and `opens`, for the stations that open at another time. */
    readonly table?: string | undefined;
  };
  readonly closesBeforeS?: number;
}

export interface SaleSchedule {
  /** Undefined if the rules restrict nothing. */
  readonly saleOf: ((run: RunPlan) => SaleTimes) | undefined;
  /** One warning for each row of the table whose station no run of the plan calls at. */
  readonly warnings: readonly string[];
}

/** The UTC offset of every time zone is a multiple of this, so the local date cannot change within such a period. */
const QUARTER_HOUR_MS = 900_000;

/**
 * @param published Gives the published stations, by whose codes and names the table may name them. It is called only for a table.
 * @throws UsageError if the table of opening times is unreadable or invalid
 */
export async function saleSchedule(
  { opens, closesBeforeS = 0 }: SaleRules,
  plan: Pick<TimetablePlan, 'lines'>,
  encoding?: string,
  published?: () => Promise<PublishedIds>,
): Promise<SaleSchedule> {
  const closes = closesBeforeS > 0 ? { closesBeforeS } : undefined;
  if (opens === undefined) return { saleOf: closes && (() => closes), warnings: [] };
  const stations = plan.lines.flatMap((line) => line.stations);
  const { byStation, warnings } =
    opens.table === undefined
      ? { byStation: new Map<string, number>(), warnings: [] }
      : await readOpeningTimes(opens.table, codesByName(stations, (await published?.())?.stations), encoding);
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
  return { saleOf, warnings };
}

/**
 * Returns the codes in the feed of the stations that each text names. A code takes precedence over a name, and a published code or
 * alias over one of the feed, because the feed may have given it to another station.
 */
function codesByName(
  stations: readonly Station[],
  published: PublishedIds['stations'] = new Map(),
): ReadonlyMap<string, readonly string[]> {
  const by = (textsOf: (station: Station) => readonly string[]): [string, string[]][] =>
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

/** @returns the opening times in seconds since midnight, by station code */
async function readOpeningTimes(
  path: string,
  codes: ReadonlyMap<string, readonly string[]>,
  encoding: string | undefined,
) {
  const byStation = new Map<string, number>();
  const warnings: string[] = [];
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
      if (!codes.has(station))
        warnings.push(`${path}:${row.line}: no train on these dates calls at "${station}"`);
      for (const code of codes.get(station) ?? []) {
        if ((byStation.get(code) ?? timeS) !== timeS)
          refuse(row.line, `${station} already has another opening time`);
        byStation.set(code, timeS);
      }
    }
  } catch (error) {
    throw new UsageError(
      error instanceof TableError
        ? `${path}:${error.line}: ${error.message}`
        : `cannot read ${path}: ${describe(error)}`,
      'the table of opening times needs the columns station (a code or a name) and opens (a time such as 08:00)',
    );
  }
  return { byStation, warnings };
}
