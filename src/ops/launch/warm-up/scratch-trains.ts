/** The invented timetable of a rehearsal, and the requests of its buyers. They vary, because V8 compiles only the branches that have run. */
import type { BuyRequest, Coach, RailkvClient, RunKey, Trip } from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';
import { DAY_MS } from '../../../rules/dates.js';

const LINES = 16;
const TRAINS = 3;
const STOPS = 12;
const SEAT_CLASS = 'second';

const lineOf = (line: number): string => `line-${line}`;
const stationsOf = (line: string): string[] => Array.from({ length: STOPS }, (_, stop) => `${line}-${stop}`);
const LINE_IDS = Array.from({ length: LINES }, (_, line) => lineOf(line));

const coaches = (count: number, rows: number): Coach[] =>
  Array.from({ length: count }, (_, at) => ({
    number: at + 1,
    class: SEAT_CLASS,
    rows,
    letters: 'ABCDF',
    windows: 'AF',
    aisles: 'CD',
  }));

/** Publishes the runs. The last one is so small that it sells out. */
export async function publishScratchRuns({ tickets }: RailkvClient): Promise<RunKey[]> {
  const dayStartMs = (Math.floor(Date.now() / DAY_MS) + 7) * DAY_MS;
  const date = new Date(dayStartMs).toISOString().slice(0, 10);
  await tickets.registerLines(
    LINE_IDS.map((line) => ({
      line,
      name: line,
      stations: stationsOf(line).map((code) => ({ code, name: code })),
    })),
  );
  const runs = Array.from({ length: LINES * TRAINS }, (_, at) => ({
    line: lineOf(at % LINES),
    train: `T${at}`,
    date,
  }));
  await inParallel(runs.entries(), LINES, async ([at, run]) => {
    await tickets.publish({
      run,
      dayStartMs,
      timezone: 'UTC',
      stops: stationsOf(run.line).map((station, stop) => {
        const timeS = 3_600 * (stop + 1);
        return { station, name: station, arrivalS: timeS, departureS: timeS };
      }),
      coaches: at === runs.length - 1 ? coaches(1, 1) : coaches(16, 20),
      ...(at % 2 === 0 && { sale: { opensMs: Date.now() - DAY_MS } }),
    });
  });
  return runs;
}

export type ScratchPurchase = BuyRequest & { readonly offer: Trip; readonly passengers: readonly string[] };

/** Returns the request of the nth buyer. One buyer in five wants the same train. */
export function scratchPurchase(runs: readonly RunKey[], n: number): ScratchPurchase {
  const run = runs[n % 5 === 0 ? 0 : Math.floor(Math.random() * runs.length)]!;
  const from = n % (STOPS - 1);
  const stopOf = (stop: number): Trip['from'] => ({ stop, station: `${run.line}-${stop}` });
  return {
    offer: { run, from: stopOf(from), to: stopOf(Math.min(STOPS - 1, from + 1 + (n % 3))) },
    class: SEAT_CLASS,
    passengers: n % 7 === 0 ? [`P${n}`, `Q${n}`] : [`P${n}`],
  };
}
