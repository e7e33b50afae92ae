/**
 * Finds example journeys for a visitor who knows no station name: the pairs of first and last stations that the most trains will
 * serve.
 */

import { RailkvError } from '../../proto/errors.js';
import type { CallOptions } from '../call-options.js';
import type { Line, SampleJourney, Station } from '../types/catalogue-types.js';
import type { RunSummary } from '../types/ticket-types.js';
import type { RunReads } from './run-reads.js';

/** These limits bound the cost on a large railway, where the result is a sample. */
const COMPARED_LINES_MAX = 64;
const LINES_MAX = 8;
const RUNS_PER_LINE_MAX = 1_000;
/** A station lookup takes at most 64 names. */
const JOURNEYS_MAX = 32;

type Timetable = Pick<RunReads, 'lines' | 'runs' | 'stations'>;

interface Pair {
  /** The next run between the two stations. */
  readonly next: RunSummary;
  readonly runs: number;
}

export async function sampleJourneys(
  tickets: Timetable,
  nowMs: number,
  { limit = 6, ...call }: CallOptions & { readonly limit?: number },
): Promise<readonly SampleJourney[]> {
  if (!Number.isInteger(limit) || limit < 1 || limit > JOURNEYS_MAX)
    throw new RailkvError('INVALID_REQUEST', `the limit ${limit} is invalid: use 1 to ${JOURNEYS_MAX}`);
  const lines = await busiestLines(tickets, call);
  const runs = await Promise.all(lines.map(({ line }) => firstRuns(tickets, line, call)));
  const pairs = new Map<string, Pair>();
  for (const run of runs.flat()) {
    if (run.departureMs <= nowMs || run.cancelled || run.fromName === run.toName) continue;
    const key = JSON.stringify([run.fromName, run.toName]);
    const { next = run, runs: count = 0 } = pairs.get(key) ?? {};
    pairs.set(key, { next: run.departureMs < next.departureMs ? run : next, runs: count + 1 });
  }
  const busiest = [...pairs.values()].sort((a, b) => b.runs - a.runs).slice(0, limit);
  const names = new Set(busiest.flatMap(({ next }) => [next.fromName, next.toName]));
  const found = await tickets.stations([...names], call);
  return busiest.flatMap(({ next }) => {
    const named = (name: string): Station | undefined =>
      found.find((each) => each.asked === name && each.lines.includes(next.run.line))?.station;
    const [from, to] = [named(next.fromName), named(next.toName)];
    return from && to ? [{ from, to, date: localDateOf(next) }] : [];
  });
}

/** Compares the lines by the trains of their last date, because the lines with the most stations are often rural ones with few trains. */
async function busiestLines(tickets: Timetable, call: CallOptions): Promise<readonly Line[]> {
  const size = ({ stations = 0, withdrawn }: Line): number => (withdrawn ? -1 : stations);
  const lines = (await tickets.lines(call)).toSorted((a, b) => size(b) - size(a));
  if (lines.length <= LINES_MAX) return lines;
  const counted = await Promise.all(
    lines.slice(0, COMPARED_LINES_MAX).map(async (line) => {
      try {
        return { line, runs: (await firstRuns(tickets, line.line, { ...call, lastDates: 1 })).length };
      } catch (error) {
        // A line that does not respond comes last, so that the others still give journeys.
        if (error instanceof RailkvError) return { line, runs: -1 };
        throw error;
      }
    }),
  );
  return counted
    .sort((a, b) => b.runs - a.runs)
    .slice(0, LINES_MAX)
    .map(({ line }) => line);
}

async function firstRuns(
  tickets: Timetable,
  line: string,
  call: Parameters<Timetable['runs']>[1],
): Promise<RunSummary[]> {
  const runs: RunSummary[] = [];
  for await (const run of tickets.runs(line, call)) if (runs.push(run) === RUNS_PER_LINE_MAX) break;
  return runs;
}

/** A search takes the local date of departure, which is later than the run's date for a train that starts after midnight. */
function localDateOf({ run, departureMs, fromTimezone: timeZone }: RunSummary): string {
  if (timeZone === undefined) return run.date;
  try {
    // Swedish dates have the form YYYY-MM-DD.
    return new Intl.DateTimeFormat('sv-SE', { timeZone }).format(departureMs);
  } catch {
    // The zone is unknown on this machine, or the time is out of range.
    return run.date;
  }
}
