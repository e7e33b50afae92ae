/** Finds the railway's own time zone and language in its timetable, for the places where no train or reader decides them. */
import type { ReadCallOptions, RunSummary, Station, TicketsApi } from '../../client/index.js';
import { ignoreRefusal } from '../../proto/errors.js';
import { isChinese } from '../../rules/stations/translations.js';
import { isoIn } from '../../text/time-zones.js';
import type { Language } from './texts/language.js';

/** The options of a read whose result is optional, and which must therefore not hold up its caller during an outage. */
export const BRIEFLY = { read: 'stale', timeoutMs: 1_000 } as const;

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

/** Whether the clocks of two time zones show different times now. */
export const clocksDiffer = (zone: string, other: string, nowMs: number): boolean =>
  isoIn(zone, nowMs) !== isoIn(other, nowMs);
