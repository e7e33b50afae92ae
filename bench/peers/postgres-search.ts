/** Loads a timetable into PostgreSQL, and starts the HTTP server that searches it. */
import { join } from 'node:path';
import type { Sql } from 'postgres';
import type { RunPlan } from '../../src/client/index.js';
import { addDays } from '../../src/rules/dates.js';
import { freePorts } from '../../test/cluster/node-processes.js';
import { DAY_S, searchPaths, type Timetable } from '../day/timetable.js';
import { isComplete, type OfferList, type SearchOptions, searches } from '../web/searches.js';
import { startServer } from './peer-servers.js';
import type { Prepared } from './system.js';

/** `calls.day` is the local date of the departure, and `seats.free` has the free seats of each leg. */
const SCHEMA = `
  CREATE TABLE runs (run int PRIMARY KEY, line text, train text, date text);
  CREATE TABLE calls (run int, stop int, station text, name text, day text, arrival timestamptz, departure timestamptz);
  CREATE TABLE seats (run int, class text, free int[], PRIMARY KEY (run, class));`;
const INDEXES = `
  CREATE INDEX ON calls (station, day, run) INCLUDE (stop, name, departure);
  CREATE INDEX ON calls (station, run) INCLUDE (stop, name, arrival);`;
const RUNS_PER_INSERT = 2_000;

function rowsOf(
  { run: key, stops, coaches, dayStartMs }: RunPlan,
  run: number,
): Record<'runs' | 'calls' | 'seats', object[]> {
  const seats = new Map<string, number>();
  for (const { class: name, rows, letters, missing = [] } of coaches)
    seats.set(name, (seats.get(name) ?? 0) + rows * letters.length - missing.length);
  return {
    runs: [{ run, ...key }],
    calls: stops.map(({ station, name, arrivalS, departureS }, stop) => ({
      run,
      stop,
      station,
      name,
      day: addDays(key.date, Math.floor(departureS / DAY_S)),
      arrival: new Date(dayStartMs + 1_000 * arrivalS),
      departure: new Date(dayStartMs + 1_000 * departureS),
    })),
    seats: [...seats].map(([name, total]) => ({ run, class: name, free: stops.slice(1).map(() => total) })),
  };
}

/** The server runs until the comparison ends. @param url The database, for the server's own connections. */
export async function prepareSearches(
  sql: Sql,
  url: string,
  timetable: Timetable,
  directory: string,
): Promise<Prepared> {
  await sql.unsafe(SCHEMA);
  for (let first = 0; first < timetable.runs.length; first += RUNS_PER_INSERT) {
    const rows = timetable.runs
      .slice(first, first + RUNS_PER_INSERT)
      .map((plan, at) => rowsOf(plan, first + at));
    for (const table of ['runs', 'calls', 'seats'] as const)
      await sql.unsafe(
        `INSERT INTO ${table} SELECT * FROM json_populate_recordset(null::${table}, $1::text::json)`,
        [JSON.stringify(rows.flatMap((each) => each[table]))],
      );
  }
  await sql.unsafe(INDEXES);
  await sql`VACUUM ANALYZE runs, calls, seats`;
  const [port] = await freePorts(1);
  const args = [join(import.meta.dirname, 'postgres-search-server.js'), String(port), url];
  const server = startServer(process.execPath, args, join(directory, 'search.log'));
  const options: SearchOptions = {
    origin: `http://127.0.0.1:${port}`,
    paths: searchPaths(timetable),
    isChecked: true,
  };
  await server.until(async () =>
    isComplete((await (await fetch(options.origin + options.paths[0])).json()) as OfferList),
  );
  return { load: { module: searches, options }, servicePids: [server.pid] };
}
