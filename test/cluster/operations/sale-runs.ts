/** Which trains a steady sale sells, as the cluster itself lists them after the import. */

import type { RailkvClient, RunKey } from '../../../src/client/index.js';
import { inParallel } from '../../../src/env/in-parallel.js';
import { compareText } from '../../../src/env/sorted.js';

/** How processes of the sale reach the cluster. */
export interface Access {
  readonly seeds: readonly string[];
}

export interface SaleRun {
  readonly run: RunKey;
  /** Station codes, in order of the stops. */
  readonly stations: readonly string[];
  /** The seat class with the most seats. */
  readonly class: string;
}

/** What is on sale, busiest line first. */
export interface Offer {
  readonly runs: readonly SaleRun[];
  /** Lines in order of how many trains they have that day, most first. */
  readonly lines: readonly { readonly line: string; readonly trains: number }[];
}

const ASKED_AT_ONCE = 32;
/**
 * How many trains of a line are sold. A line normally contributes `RUNS_OF_A_LINE`. In a timetable with many lines, such as a
 * whole country's, only the busiest does, and the others contribute `RUNS_OF_ONE_OF_MANY`.
 */
const RUNS_OF_A_LINE = 40;
const RUNS_OF_ONE_OF_MANY = 4;
const MANY_LINES = 40;

/** Picks `count` evenly spaced elements. */
function spread<T>(all: readonly T[], count: number): T[] {
  if (all.length <= count) return [...all];
  return Array.from({ length: count }, (_, at) => all[Math.floor((at * all.length) / count)]!);
}

async function runKeys(railkv: RailkvClient, date: string): Promise<RunKey[][]> {
  const keys: RunKey[][] = [];
  await inParallel(await railkv.tickets.lines({ timeoutMs: 30_000 }), ASKED_AT_ONCE, async ({ line }) => {
    const ofLine: RunKey[] = [];
    const options = { date, read: 'linearizable', timeoutMs: 30_000 } as const;
    for await (const { run } of railkv.tickets.runs(line, options)) ofLine.push(run);
    if (ofLine.length > 0) keys.push(ofLine);
  });
  return keys.sort((a, b) => b.length - a.length || compareText(a[0]!.line, b[0]!.line));
}

/**
 * Chooses the trains to sell from every line.
 * @throws If no train runs on that date.
 */
export async function chooseRuns(railkv: RailkvClient, date: string): Promise<Offer> {
  const byLine = await runKeys(railkv, date);
  if (byLine.length === 0) throw new Error(`no train runs on ${date}`);
  const chosen = byLine.map((keys, at) =>
    spread(keys, byLine.length > MANY_LINES && at > 0 ? RUNS_OF_ONE_OF_MANY : RUNS_OF_A_LINE),
  );
  const runs = new Map<RunKey, SaleRun>();
  await inParallel(chosen.flat(), ASKED_AT_ONCE, async (key) => {
    const { stops, inventory } = await railkv.tickets.run(key, { read: 'linearizable', timeoutMs: 30_000 });
    const [largest] = [...inventory].sort((a, b) => b.published - a.published);
    if (largest === undefined) return;
    const stations = stops.map(({ station }) => station);
    runs.set(key, { run: key, stations, class: largest.class });
  });
  return {
    runs: chosen.flat().flatMap((key) => runs.get(key) ?? []),
    lines: byLine.map((keys) => ({ line: keys[0]!.line, trains: keys.length })),
  };
}
