/** Finds the runs of one date by line, train number or station, for the console's list of runs. */
import {
  RailkvError,
  type ReadCallOptions,
  type RunDetail,
  type RunKey,
  type RunSummary,
  type TicketsApi,
} from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';

export const RUNS_MAX = 2_000;
const READS_IN_FLIGHT = 8;
const STATIONS_MAX = 50;

export interface RunQuery {
  /** The id of a line, or empty for all lines. */
  readonly line: string;
  /** The date of origin. */
  readonly date: string;
  /** The beginning of a train number, or of a station's name or code. Empty matches every run. */
  readonly text: string;
}

export interface FoundRuns {
  /** At most RUNS_MAX runs, by departure. */
  readonly runs: readonly RunSummary[];
  /** The lines whose runs could not be read. */
  readonly unanswered: readonly string[];
}

type Tickets = Pick<TicketsApi, 'lines' | 'run' | 'runs' | 'stations' | 'suggestStations'>;

/** A text that begins a train number of the date finds only trains. Otherwise it finds the runs that call at a matching station. */
export async function findRuns(
  tickets: Tickets,
  { line, date, text }: RunQuery,
  call: ReadCallOptions,
): Promise<FoundRuns> {
  const lines = line === '' ? (await tickets.lines(call)).map((each) => each.line) : [line];
  const unanswered: string[] = [];
  const list = async (ids: readonly string[], trainPrefix: string): Promise<RunSummary[]> => {
    const found: RunSummary[] = [];
    await inParallel(ids, READS_IN_FLIGHT, async (id) => {
      try {
        for await (const each of tickets.runs(id, { ...call, date })) {
          if (found.length >= RUNS_MAX) break;
          if (begins(each.run.train, trainPrefix)) found.push(each);
        }
      } catch (error) {
        if (!(error instanceof RailkvError) || line !== '') throw error;
        unanswered.push(id);
      }
    });
    return found.sort(
      (a, b) => a.departureMs - b.departureMs || a.run.train.localeCompare(b.run.train, 'en'),
    );
  };
  let runs = await list(lines, text);
  if (runs.length === 0 && text !== '') {
    const codes = (await tickets.suggestStations(text, { ...call, limit: STATIONS_MAX }))
      .filter(({ code, name, also = [] }) => [code, name, ...also].some((each) => begins(each, text)))
      .map(({ code }) => code);
    const serving =
      codes.length === 0 ? [] : (await tickets.stations(codes, call)).flatMap((each) => each.lines);
    const candidates = await list(
      lines.filter((id) => serving.includes(id)),
      '',
    );
    const details = await readDetails(
      tickets,
      candidates.map(({ run }) => run),
      call,
    );
    // A run whose stops cannot be read is listed, because its line serves the station.
    runs = candidates.filter(
      (_, at) => details[at]?.stops.some(({ station }) => codes.includes(station)) ?? true,
    );
  }
  return { runs, unanswered: [...new Set(unanswered)].sort() };
}

/** Returns the details of each run, or undefined for a run that cannot be read. */
export async function readDetails(
  tickets: Pick<TicketsApi, 'run'>,
  runs: readonly RunKey[],
  call: ReadCallOptions,
): Promise<readonly (RunDetail | undefined)[]> {
  const details: (RunDetail | undefined)[] = [];
  await inParallel([...runs.entries()], READS_IN_FLIGHT, async ([at, run]) => {
    details[at] = await tickets.run(run, call).catch((error: unknown) => {
      if (error instanceof RailkvError) return undefined;
      throw error;
    });
  });
  return details;
}

const begins = (name: string, text: string): boolean => name.toLowerCase().startsWith(text.toLowerCase());
