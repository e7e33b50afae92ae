/** Compares a waiting room with the timetable for the commands that create or change it. Unlike `railkv status`, they list every line. */
import { RailkvError, type RoomSettings } from '../../../client/index.js';
import { roomProblems } from '../../../health/sales/room-openings.js';
import {
  type Comparison,
  departureDay,
  lateOpening,
  type RoomRuns,
  readRoomRuns,
  runNames,
} from '../../../health/sales/room-runs.js';
import { hasAddedRun } from '../../../rules/orders/rooms.js';
import { plural } from '../../../text/format.js';
import { confirm } from '../../confirm.js';
import type { Invocation } from '../../invocation.js';
import { inZoneOf } from './room-times.js';

/** @throws RailkvError if a read fails. */
export async function compareRoom(
  room: RoomSettings,
  invocation: Invocation,
): Promise<{ runs: RoomRuns; comparison: Comparison }> {
  const client = await invocation.client();
  const { call, terminal, timezone } = await inZoneOf(room, invocation);
  const [lines, { rooms }] = await Promise.all([client.tickets.lines(call), client.rooms.settings(call)]);
  const comparison = { lines, nowMs: terminal.now(), timezone, call };
  return { runs: await readRoomRuns(client, room, rooms, comparison), comparison };
}

/** A failed read is only a warning, because the room has already been changed. */
export async function timetableWarnings(room: RoomSettings, invocation: Invocation): Promise<string[]> {
  try {
    const { runs, comparison } = await compareRoom(room, invocation);
    const problems = await roomProblems(await invocation.client(), room, runs, comparison);
    const warnings = problems.map(({ message, next }) => `${message}; ${next}`);
    const others = runs.filter((each) => departureDay(each) !== room.date && !hasAddedRun(room, each.run));
    if (others.length > 0)
      warnings.push(
        `waiting room ${room.id} also covers ${plural(others.length, 'run')} of service date ${room.date} leaving on another day: ${runNames(others)}; a room that you create for that day takes them over`,
      );
    return warnings;
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return [
      `the times of the room's trains could not be read (${error.reason}): railkv status compares them with the room`,
    ];
  }
}

/** Asks before a room gets an opening after a departure, because an opening cannot be moved back. */
export async function confirmOpening(room: RoomSettings, invocation: Invocation): Promise<void> {
  const { runs, comparison } = await compareRoom(room, invocation);
  const problem = lateOpening(room, runs, comparison);
  if (problem !== undefined)
    await confirm(invocation, `After this change, ${problem.message}.\nAn opening cannot be moved back.`);
}
