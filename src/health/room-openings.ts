/** Finds the waiting rooms that are not open when the sale of one of their runs opens, for example because of a wrong time zone. */
import type { CallOptions, Line, RailkvClient, RoomSettings, RunDetail, RunKey } from '../client/index.js';
import { inParallel } from '../env/in-parallel.js';
import { compareText } from '../env/sorted.js';
import { dateIn, timeIn } from '../text/time-zones.js';
import { unlessFailed } from './optional-check.js';
import type { Problem } from './problem.js';

/** The most lines that are listed, and runs that are read, for all rooms together. A larger timetable is sampled. */
const READS_MAX = 200;
const READS_IN_FLIGHT = 16;
/** Times are shown in minutes, so a room that opens less than a minute after its sale is not reported. */
const LATE_MS_MIN = 60_000;
/** For how long a comparison is reused. Sale times rarely change, and a comparison takes hundreds of reads. */
const REUSED_MS = 5 * 60_000;

interface Comparison {
  readonly lines: readonly Line[];
  readonly nowMs: number;
  /** The zone in which the room's times are shown. By default it is that of the station. */
  readonly timezone?: string;
  readonly call: CallOptions;
}

interface Opening {
  readonly ms: number;
  readonly timezone: string;
  /** The train and the station. */
  readonly name: string;
}

/** Keeps the result of `missedOpenings` for a caller that polls, until it is old or a room changes. */
export class RoomCheck {
  #last: { readonly rooms: string; readonly atMs: number; readonly notes: readonly Problem[] } | undefined;

  /** A failed comparison gives no notes. It is not repeated sooner, because the usual cause is a busy node. */
  async notes(
    client: RailkvClient,
    rooms: readonly RoomSettings[],
    comparison: Comparison,
  ): Promise<readonly Problem[]> {
    const [last, atMs, key] = [this.#last, comparison.nowMs, JSON.stringify(rooms)];
    if (last?.rooms === key && Math.abs(atMs - last.atMs) < REUSED_MS) return last.notes;
    const notes = (await unlessFailed(() => missedOpenings(client, rooms, comparison))) ?? [];
    this.#last = { rooms: key, atMs, notes };
    return notes;
  }
}

/**
 * Compares each room with the openings that are still to come.
 * @throws RailkvError if a read fails.
 */
export async function missedOpenings(
  client: RailkvClient,
  rooms: readonly RoomSettings[],
  comparison: Comparison,
): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const room of rooms) {
    const openings = await readOpenings(client, room, comparison, READS_MAX / rooms.length);
    problems.push(...problemsOf(room, openings, comparison));
  }
  return problems;
}

/** Returns the future openings of a room's runs, earliest first. */
async function readOpenings(
  { tickets }: RailkvClient,
  room: RoomSettings,
  { lines, nowMs, call }: Comparison,
  readsMax: number,
): Promise<Opening[]> {
  const sample = <Item>(items: readonly Item[]): Item[] =>
    items.filter((_, at) => at % Math.ceil(items.length / readsMax) === 0);
  const runs: RunKey[] = [];
  const covered = lines.filter(({ line }) => line === (room.line ?? line));
  await inParallel(sample(covered), READS_IN_FLIGHT, async ({ line }) => {
    for await (const { run, cancelled, arrivalMs } of tickets.runs(line, { ...call, date: room.date }))
      if (!cancelled && arrivalMs > nowMs) runs.push(run);
  });
  runs.sort((a, b) => compareText(a.line, b.line) || compareText(a.train, b.train));
  const openings: Opening[] = [];
  await inParallel(sample(runs), READS_IN_FLIGHT, async (run) => {
    openings.push(...openingsOf(await tickets.run(run, call)));
  });
  return openings.filter(({ ms }) => ms > nowMs).sort((a, b) => a.ms - b.ms || compareText(a.name, b.name));
}

const openingsOf = ({ run, stops, timezone, sale: { opensMs = 0 } = {} }: RunDetail): Opening[] =>
  stops.slice(0, -1).flatMap((stop, at) =>
    stop.boarding === 'none'
      ? []
      : {
          ms: typeof opensMs === 'number' ? opensMs : (opensMs[at] ?? 0),
          timezone: stop.timezone || timezone,
          name: `${run.train} from ${stop.name || stop.station}`,
        },
  );

const moment = (timezone: string, ms: number): string =>
  `${dateIn(timezone, ms)} ${timeIn(timezone, ms)} (${timezone})`;

function problemsOf(
  { id, opensMs, endsMs }: RoomSettings,
  openings: readonly Opening[],
  { timezone, nowMs }: Comparison,
): Problem[] {
  const [first, last] = [openings[0], openings.at(-1)];
  if (first === undefined || last === undefined) return [];
  const problem = (verb: string, ms: number, sale: Opening, effect: string, next: string): Problem => ({
    kind: 'room-misses-opening',
    subject: 'timetable',
    message: `waiting room ${id} ${verb} at ${moment(timezone ?? sale.timezone, ms)}, but the sale of ${sale.name} opens at ${moment(sale.timezone, sale.ms)}, so ${effect}`,
    next,
  });
  const problems: Problem[] = [];
  if (last.ms >= endsMs) {
    const next =
      nowMs < endsMs
        ? `to cover it: railkv room postpone ${id} --opens TIME, or railkv room extend ${id} --until TIME`
        : 'create the room again: railkv room create --help';
    problems.push(problem(nowMs < endsMs ? 'ends' : 'ended', endsMs, last, 'that sale has no queue', next));
  }
  if (first.ms + LATE_MS_MIN <= opensMs)
    problems.push(
      problem(
        'opens',
        opensMs,
        first,
        'the room delays that sale',
        'if that is not intended, end the room and create it with the time of the sale',
      ),
    );
  return problems;
}
