/** Finds the railway's own time zone and language in its timetable, for the places where no train or reader decides them. */
import type { ReadCallOptions, RunSummary, Station, TicketsApi } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { ignoreRefusal } from '../../proto/errors.js';
import { DAY_MS } from '../../rules/dates.js';
import { isChinese } from '../../rules/stations/translations.js';
import { isoIn } from '../../text/time-zones.js';
import type { Language } from './texts/language.js';

/** The options of a read whose result is optional, and which must therefore not hold up its caller during an outage. */
export const BRIEFLY = { read: 'stale', timeoutMs: 1_000 } as const;

const READS_IN_FLIGHT = 16;

type Tickets = Pick<TicketsApi, 'lines' | 'runs'>;
type WithStations = Tickets & Pick<TicketsApi, 'stations'>;

/** Returns the first run of the line, or of the first line that has one. */
export async function firstRunOf(
  tickets: Tickets,
  call: ReadCallOptions,
  line?: string,
): Promise<RunSummary | undefined> {
  for (const each of line === undefined ? await tickets.lines(call) : [{ line }])
    for await (const run of tickets.runs(each.line, call)) return run;
  return undefined;
}

/** Returns the station at which that run begins. */
export async function firstStationOf(
  tickets: WithStations,
  call: ReadCallOptions,
  line?: string,
): Promise<Station | undefined> {
  const first = await firstRunOf(tickets, call, line);
  if (first === undefined) return undefined;
  const found = await tickets.stations([first.fromName], call);
  return found.find(({ lines }) => lines.includes(first.run.line))?.station;
}

/** Returns a function that gives Chinese for a timetable in Chinese, and English for any other, or until a timetable can be read. */
export function railwayLanguage(tickets: WithStations): () => Promise<Language> {
  let station: Station | undefined;
  return async () => {
    station ??= await firstStationOf(tickets, BRIEFLY).catch(ignoreRefusal);
    return station && isChinese(station) ? 'zh' : 'en';
  };
}

/** Returns the time zones at both ends of the first run of each line. Zones whose clocks agree all year count as one. */
export async function zonesOfTrains(
  tickets: Tickets,
  call: ReadCallOptions,
  nowMs: number,
  line?: string,
): Promise<string[]> {
  const lines = (await tickets.lines(call)).filter((each) => each.line === (line ?? each.line));
  const named = new Set<string | undefined>();
  await inParallel(lines, READS_IN_FLIGHT, async (each) => {
    const run = await firstRunOf(tickets, call, each.line);
    named.add(run?.fromTimezone).add(run?.toTimezone);
  });
  const clocksOf = (zone: string): string =>
    [0, 91, 182, 273].map((days) => isoIn(zone, nowMs + days * DAY_MS)).join();
  const zones = [...named].filter((zone) => zone !== undefined).sort();
  return zones.filter((zone, at) => zones.findIndex((other) => clocksOf(other) === clocksOf(zone)) === at);
}
