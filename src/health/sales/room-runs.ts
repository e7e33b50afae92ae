/** Compares a waiting room with the departures of its day: it may miss runs of other service dates, or last until its runs have left. */
import type { CallOptions, Line, RailkvClient, RoomSettings, RunSummary } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { hasAddedRun, plannedEndOf, roomOfRun } from '../../rules/orders/rooms.js';
import { plural } from '../../text/format.js';
import { dateIn, timeIn } from '../../text/time-zones.js';
import type { Problem } from '../problem.js';

export const READS_IN_FLIGHT = 16;
const NAMED_MAX = 5;

export interface Comparison {
  readonly lines: readonly Line[];
  readonly nowMs: number;
  /** The zone in which the room's times are shown. By default it is that of the station. */
  readonly timezone?: string;
  readonly call: CallOptions;
}

export type RoomRuns = readonly RunSummary[];

export const linesOf = (room: RoomSettings, lines: readonly Line[]): Line[] =>
  lines.filter(({ line }) => line === (room.line ?? line));

export const departureDay = ({ run, fromTimezone, departureMs }: RunSummary): string =>
  fromTimezone === undefined ? run.date : dateIn(fromTimezone, departureMs);

/**
 * Lists the runs that a room covers, by departure, except those that are cancelled or have arrived.
 * @param rooms All rooms, because another room may have added a run of this one.
 * @throws RailkvError if a read fails.
 */
export async function readRoomRuns(
  { tickets }: RailkvClient,
  room: RoomSettings,
  rooms: readonly RoomSettings[],
  { lines, nowMs, call }: Comparison,
): Promise<RoomRuns> {
  const { addedRuns = [] } = room;
  const listings = linesOf(room, lines).flatMap(({ line }) => {
    const dates = new Set(addedRuns.filter((run) => run.line === line).map(({ date }) => date));
    return [{ line, nearDate: room.date }, ...[...dates].map((date) => ({ line, date }))];
  });
  const runs: RunSummary[] = [];
  await inParallel(listings, READS_IN_FLIGHT, async ({ line, ...filter }) => {
    // An added run may be in both listings.
    for await (const each of tickets.runs(line, { ...call, ...filter }))
      if (!each.cancelled && each.arrivalMs > nowMs && hasAddedRun(room, each.run) === 'date' in filter)
        runs.push(each);
  });
  runs.sort(
    (a, b) =>
      a.departureMs - b.departureMs ||
      compareText(a.run.line, b.run.line) ||
      compareText(a.run.train, b.run.train),
  );
  const rivals = [room, ...rooms.filter(({ id, endsMs }) => id !== room.id && nowMs < endsMs)];
  // The time 0 lets a room that has ended cover its runs.
  return runs.filter((each) => roomOfRun(rivals, each.run, 0, () => departureDay(each)) === room);
}

export const moment = (timezone: string, ms: number): string =>
  `${dateIn(timezone, ms)} ${timeIn(timezone, ms)} (${timezone})`;

/** Names the first runs, each with its first departure. */
export function runNames(runs: readonly RunSummary[]): string {
  const names = runs
    .slice(0, NAMED_MAX)
    .map(
      ({ run, fromName, fromTimezone = 'UTC', departureMs }) =>
        `${run.train} from ${fromName} at ${moment(fromTimezone, departureMs)}`,
    );
  return names.join(', ') + (runs.length > NAMED_MAX ? ` and ${runs.length - NAMED_MAX} more` : '');
}

export function runProblems(room: RoomSettings, runs: RoomRuns, comparison: Comparison): Problem[] {
  if (comparison.nowMs >= room.endsMs) return [];
  const problem = lateOpening(room, runs, comparison) ?? lateEnd(room, runs, comparison);
  return problem === undefined ? [] : [problem];
}

const leavingBy = (ms: number, runs: RoomRuns, nowMs: number): RunSummary[] =>
  runs.filter(({ departureMs }) => nowMs < departureMs && departureMs <= ms);

/** While a room has no runs, its opening is compared with its date, because a room should be created before they are published. */
export function lateOpening(
  { id, date, opensMs }: RoomSettings,
  runs: RoomRuns,
  { nowMs, timezone = runs[0]?.fromTimezone ?? 'UTC' }: Comparison,
): Problem | undefined {
  const left = leavingBy(opensMs, runs, nowMs);
  const isLate = runs.length === 0 ? nowMs < opensMs && dateIn(timezone, opensMs) > date : left.length > 0;
  if (!isLate) return undefined;
  const effect =
    left.length === 0
      ? `after its date ${date}, so its runs cannot be sold before they leave`
      : `so ${plural(left.length, 'run')} cannot be sold before leaving: ${runNames(left)}`;
  return {
    kind: 'room-after-departure',
    subject: 'timetable',
    message: `waiting room ${id} opens at ${moment(timezone, opensMs)}, ${effect}`,
    next: `if that is not intended: create the room with an earlier opening: railkv room create ${id} --replace`,
  };
}

function lateEnd(room: RoomSettings, runs: RoomRuns, { nowMs, timezone }: Comparison): Problem | undefined {
  const endsMs = plannedEndOf(room);
  const left = leavingBy(endsMs, runs, nowMs);
  if (left[0] === undefined) return undefined;
  return {
    kind: 'room-after-departure',
    subject: 'timetable',
    message: `waiting room ${room.id} ends at ${moment(timezone ?? left[0].fromTimezone ?? 'UTC', endsMs)}, so buyers need a pass until the departure of ${plural(left.length, 'run')}: ${runNames(left)}`,
    next: `if that is not intended, end the room when its queue is empty: railkv room end ${room.id}`,
  };
}
