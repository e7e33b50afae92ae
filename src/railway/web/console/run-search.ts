/** Finds the runs of one day by line, train or station, for the lists of the console and the staff site. */
import {
  RailkvError,
  type ReadCallOptions,
  type RunDetail,
  type RunKey,
  type RunSummary,
  type TicketsApi,
} from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';
import { ignoreRefusal } from '../../../proto/errors.js';
import { searchKeys, typedKeys } from '../../../rules/stations/station-names.js';
import { beginsTrainName } from '../../../rules/trains/train-names.js';
import { runsOfDay } from '../../sales/run-days.js';

export const RUNS_MAX = 2_000;
const READS_IN_FLIGHT = 8;
const STATIONS_MAX = 50;

export interface RunQuery {
  /** The id of a line, or empty for all lines. */
  readonly line: string;
  /** A run's service date, or a day on which it travels. */
  readonly date: string;
  /** The beginning of a train's number, id or display name, or of a station's name or code. Empty matches every run. */
  readonly text: string;
}

export interface FoundRuns {
  /** At most RUNS_MAX runs, by departure. */
  readonly runs: readonly RunSummary[];
  /** The lines whose runs could not be read. */
  readonly unanswered: readonly string[];
}

type Tickets = Pick<TicketsApi, 'lines' | 'run' | 'runs' | 'stations' | 'suggestStations'>;

/**
 * A text that is a train's id finds only trains, and so does one that begins a train's name and is no station's whole name.
 * Otherwise it also finds the runs that call at a matching station.
 */
export async function findRuns(
  tickets: Tickets,
  { line, date, text }: RunQuery,
  nowMs: number,
  call: ReadCallOptions,
): Promise<FoundRuns> {
  const lines = line === '' ? (await tickets.lines(call)).map((each) => each.line) : [line];
  const unanswered = new Set<string>();
  const list = async (
    ids: readonly string[],
    isWanted: (run: RunSummary) => boolean,
  ): Promise<RunSummary[]> => {
    const found: RunSummary[] = [];
    await inParallel(ids, READS_IN_FLIGHT, async (id) => {
      try {
        for await (const each of runsOfDay(tickets, id, { date, nowMs }, call)) {
          if (found.length >= RUNS_MAX) return;
          if (isWanted(each)) found.push(each);
        }
      } catch (error) {
        if (!(error instanceof RailkvError) || line !== '') throw error;
        unanswered.add(id);
      }
    });
    return found;
  };
  const runs = await list(lines, (each) => beginsTrainName(each, text));
  const isTrain = text === '' || runs.some(({ run }) => run.train === text);
  const codes = isTrain ? [] : await stationsCalled(tickets, text, runs.length > 0, call);
  if (codes.length > 0) {
    const serving = (await tickets.stations(codes, call)).flatMap((each) => each.lines);
    const candidates = await list(
      lines.filter((id) => serving.includes(id)),
      (each) => !beginsTrainName(each, text),
    );
    const details = await readDetails(
      tickets,
      candidates.map(({ run }) => run),
      call,
    );
    // A run whose stops cannot be read is listed, because its line serves the station.
    runs.push(
      ...candidates.filter(
        (_, at) => details[at]?.stops.some(({ station }) => codes.includes(station)) ?? true,
      ),
    );
  }
  runs.sort((a, b) => a.departureMs - b.departureMs || a.run.train.localeCompare(b.run.train, 'en'));
  return { runs: runs.slice(0, RUNS_MAX), unanswered: [...unanswered].sort() };
}

/**
 * Returns the codes of the stations that have this name, or a name that begins with it.
 * @param needsWholeName Returns none unless the text is the whole name of a station.
 */
async function stationsCalled(
  tickets: Tickets,
  text: string,
  needsWholeName: boolean,
  call: ReadCallOptions,
): Promise<string[]> {
  const whole = (await tickets.stations([text], call)).flatMap(({ station }) => station ?? []);
  if (needsWholeName && whole.length === 0) return [];
  // The suggestions also contain similar names, which a list must not show as matches.
  const begun = (await tickets.suggestStations(text, { ...call, limit: STATIONS_MAX })).filter(
    ({ code, name, also = [], spellings = [] }) =>
      [code, name, ...also, ...spellings]
        .flatMap(searchKeys)
        .some((each) => typedKeys(text).some((key) => each.startsWith(key))),
  );
  return [...new Set([...whole, ...begun].map(({ code }) => code))].slice(0, STATIONS_MAX);
}

/** Returns the details of each run, or undefined for a run that cannot be read. */
export async function readDetails(
  tickets: Pick<TicketsApi, 'run'>,
  runs: readonly RunKey[],
  call: ReadCallOptions,
): Promise<readonly (RunDetail | undefined)[]> {
  const details: (RunDetail | undefined)[] = [];
  await inParallel([...runs.entries()], READS_IN_FLIGHT, async ([at, run]) => {
    details[at] = await tickets.run(run, call).catch(ignoreRefusal);
  });
  return details;
}
