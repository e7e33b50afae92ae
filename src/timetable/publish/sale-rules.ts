/** Turns a railway's rules for opening and closing sales, such as "15 days ahead at 08:00", into the sale times of each run. */
import { createReadStream } from 'node:fs';
import type { RunPlan, SaleTimes, Station } from '../../client/index.js';
import { describe } from '../../env/describe.js';
import { addDays } from '../../proto/dates.js';
import { encodingNamed } from '../../text/encoding.js';
import { readTable, TableError } from '../../text/table.js';
import { dateIn } from '../../text/time-zones.js';
import { UsageError } from '../../text/usage-error.js';
import { gtfsTime, localTimeMs } from '../service-day.js';
import type { TimetablePlan } from '../timetable-plan.js';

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
const DAY_S = 86_400;

/** @throws UsageError if the table of opening times is unreadable or invalid */
export async function saleSchedule(
  { opens, closesBeforeS = 0 }: SaleRules,
  plan: Pick<TimetablePlan, 'lines'>,
  encoding?: string,
): Promise<SaleSchedule> {
  const closes = closesBeforeS > 0 ? { closesBeforeS } : undefined;
  if (opens === undefined) return { saleOf: closes && (() => closes), warnings: [] };
  const stations = plan.lines.flatMap((line) => line.stations);
  const { byStation, warnings } =
    opens.table === undefined
      ? { byStation: new Map<string, number>(), warnings: [] }
      : await readOpeningTimes(opens.table, stations, encoding);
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

/** @returns the opening times in seconds since midnight, by station code */
async function readOpeningTimes(path: string, stations: readonly Station[], encoding: string | undefined) {
  const codes = new Map<string, Set<string>>();
  for (const { code, name, also = [] } of stations)
    for (const each of [name, ...also]) codes.set(each, (codes.get(each) ?? new Set<string>()).add(code));
  for (const { code } of stations) codes.set(code, new Set([code]));
  const byStation = new Map<string, number>();
  const warnings: string[] = [];
  const refuse = (line: number, message: string): never => {
    throw new TableError('BAD_CSV', line, message);
  };
  try {
    const source = { encoding: encoding && encodingNamed(encoding), read: () => createReadStream(path) };
    for await (const row of readTable(source, { required: ['station', 'opens'], onOverlong: refuse })) {
      const [station, time] = [row.get('station'), row.get('opens')];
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
