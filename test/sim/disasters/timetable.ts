/** The trains of the disaster simulation. They leave in 19 days, so they are still on sale after a node was down for some days. */
import { type RailkvClient, RailkvError, type RunKey } from '../../../src/client/index.js';
import { runKey } from '../../../src/proto/keys.js';
import { DATES, planOf, SEGMENTS, stationOf } from '../workload/timetable.js';
import { attempt } from './story.js';

const ROWS = 200;

const runsOf = (line: string, trains: readonly string[]): RunKey[] =>
  trains.map((train) => ({ line, train, date: DATES[0] }));

/** The runs of the line that is on sale from the start. Its groups are split between them. */
export const MAIN_RUNS = runsOf('jinghu', ['G1', 'G3', 'G5', 'G7', 'G9']);

/** Returns the only run of a line that is registered later. */
export const laterRun = (number: number): RunKey => runsOf(`later${number}`, [`D${number}`])[0]!;

export const isOfLaterLine = (reference: string): boolean => reference.startsWith('later');

export const keyOf = ({ line, train, date }: RunKey): Uint8Array => runKey(line, train, date);

export const offerOf = (run: RunKey) => ({
  run,
  from: { station: stationOf(0), stop: 0 },
  to: { station: stationOf(SEGMENTS), stop: SEGMENTS },
});

/**
 * Registers the lines of the runs and publishes them, as an import does. It is safe to repeat.
 * @throws RailkvError
 */
export async function importRuns(client: RailkvClient, runs: readonly RunKey[]): Promise<void> {
  const stations = Array.from({ length: SEGMENTS + 1 }, (_, stop) => stationOf(stop));
  const lines = [...new Set(runs.map(({ line }) => line))].map((line) => ({
    line,
    name: line,
    stations: stations.map((code) => ({ code, name: code })),
  }));
  const options = { timeoutMs: 10_000 };
  await client.tickets.registerLines(lines, options);
  for (const run of runs) {
    const result = await attempt(client.tickets.publish(planOf(run, ROWS), options));
    if (result instanceof RailkvError && result.reason !== 'RUN_EXISTS') throw result;
  }
}
