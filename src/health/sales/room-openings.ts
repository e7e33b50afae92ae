/** Finds the waiting rooms that are not open when the sale of one of their runs opens, for example because of a wrong time zone. */

import type { RailkvClient, RoomSettings, RunDetail } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { saleOpensMs } from '../../rules/trains/sale-window.js';
import { unlessFailed } from '../optional-check.js';
import type { Problem } from '../problem.js';
import { roomNameProblems } from './room-names.js';
import {
  type Comparison,
  linesOf,
  moment,
  READS_IN_FLIGHT,
  type RoomRuns,
  readRoomRuns,
  runProblems,
} from './room-runs.js';

/** The most lines that are listed, and runs that are read, for all rooms together. A larger timetable is sampled. */
const READS_MAX = 200;
/** Times are shown in minutes, so a room that opens less than a minute after its sale is not reported. */
const LATE_MS_MIN = 60_000;
/** For how long a comparison is reused. Sale times rarely change, and a comparison takes hundreds of reads. */
const REUSED_MS = 5 * 60_000;

interface Opening {
  readonly ms: number;
  readonly timezone: string;
  /** The train and the station. */
  readonly name: string;
}

/** Keeps the result of `roomProblems` for a caller that polls, until it is old or a room changes. */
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
    const notes = (await unlessFailed(() => sampledProblems(client, rooms, comparison))) ?? [];
    this.#last = { rooms: key, atMs, notes };
    return notes;
  }
}

const sample = <Item>(items: readonly Item[], countMax: number): Item[] =>
  items.filter((_, at) => at % Math.ceil(items.length / countMax) === 0);

async function sampledProblems(
  client: RailkvClient,
  rooms: readonly RoomSettings[],
  comparison: Comparison,
): Promise<Problem[]> {
  const readsMax = READS_MAX / rooms.length;
  const problems: Problem[] = [];
  for (const room of rooms) {
    problems.push(
      ...(await roomNameProblems(client, room, sample(room.addedRuns ?? [], readsMax), comparison)),
    );
    const lines = sample(linesOf(room, comparison.lines), readsMax);
    const runs = await readRoomRuns(client, room, rooms, { ...comparison, lines });
    problems.push(...(await roomProblems(client, room, runs, comparison, readsMax)));
  }
  return problems;
}

/**
 * Compares a room with the departures and the openings that are still to come.
 * @throws RailkvError if a read fails.
 */
export async function roomProblems(
  { tickets }: RailkvClient,
  room: RoomSettings,
  runs: RoomRuns,
  comparison: Comparison,
  readsMax = READS_MAX,
): Promise<Problem[]> {
  const openings: Opening[] = [];
  await inParallel(sample(runs, readsMax), READS_IN_FLIGHT, async ({ run }) => {
    openings.push(...openingsOf(await tickets.run(run, comparison.call)));
  });
  const future = openings
    .filter(({ ms }) => ms > comparison.nowMs)
    .sort((a, b) => a.ms - b.ms || compareText(a.name, b.name));
  return [...runProblems(room, runs, comparison), ...problemsOf(room, future, comparison)];
}

const openingsOf = ({ run, stops, timezone, sale }: RunDetail): Opening[] =>
  stops.slice(0, -1).flatMap((stop, at) =>
    stop.boarding === 'none'
      ? []
      : {
          ms: saleOpensMs(sale, at),
          timezone: stop.timezone || timezone,
          name: `${run.train} from ${stop.name || stop.station}`,
        },
  );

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
        `if that is not intended, create the room with the time of the sale: railkv room create ${id} --replace`,
      ),
    );
  return problems;
}
