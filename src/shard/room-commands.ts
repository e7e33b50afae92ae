/**
 * Applies the commands that create, change and end waiting rooms. The settings of rooms are part of group 0's state, because
 * every node must refuse the purchases that would bypass a room (server/host/commands/command-checks.ts).
 */

import type { pb } from '../proto/index.js';
import { COMPONENT_BYTES_MAX } from '../proto/keys.js';
import { CALLER_SHAPE } from '../proto/principal.js';
import { addDays, DAY_MS } from '../rules/dates.js';
import {
  addedRunFromWire,
  hasAddedRun,
  POSTPONE_BEFORE_MS,
  plannedEndOf,
  ROOM_ID_SHAPE,
  type RoomSettings,
  remainingMsOf,
  roomSettingsFromWire,
} from '../rules/orders/rooms.js';
import { runPath } from '../rules/trains/run-path.js';
import type { PlacementAnswer } from './placement-answer.js';
import { type PlacementRefusal, refuse } from './placement-check.js';
import type { PlacementState } from './placement-state.js';

export const ROOMS_MAX = 16;
export const ADDED_RUNS_MAX = 256;
const SELLERS_MAX = 32;
const RATE_MAX = 100_000;
/** A waiting room must end within this many days of its last change, so that a mistyped year does not restrict a sale permanently. */
const LIFE_DAYS_MAX = 400;
const ENDS_TOO_LATE = `a waiting room must end within ${LIFE_DAYS_MAX} days`;

const latestEndMs = (timeMs: number): number => timeMs + LIFE_DAYS_MAX * DAY_MS;

/** Creates, changes or ends a waiting room, idempotently. It also deletes the rooms whose end time has passed. */
export function changeRoom(
  state: PlacementState,
  change: pb.ChangeRoomRequest,
  timeMs: number,
): PlacementAnswer {
  const { create, pause, resume, end, extend, postpone, cover } = change;
  const rooms = state.view.rooms.filter(({ endsMs }) => timeMs < endsMs);
  if (create != null)
    return createRoom(
      state,
      rooms,
      roomSettingsFromWire({ ...create, addedRuns: [] }),
      timeMs,
      change.replace === true,
    );
  const id = pause ?? resume ?? end ?? (extend ?? postpone ?? cover)?.id;
  if (id == null) return refuse('INVALID_REQUEST', 'the request names no change to a waiting room');
  const found = rooms.find((room) => room.id === id);
  if (id === end)
    return stored(
      state,
      rooms.filter((room) => room !== found),
      found,
    );
  if (found === undefined)
    return refuse('ROOM_NOT_FOUND', `there is no waiting room ${id.slice(0, 32)}, or it has ended`);
  const changed = cover == null ? changedRoom(found, change, timeMs) : covering(found, cover, rooms);
  if (typeof changed === 'string') return refuse('INVALID_REQUEST', changed);
  return stored(
    state,
    rooms.map((room) => (room === found ? changed : room)),
    changed,
  );
}

/** Returns the room after the change, or the reason why the change is invalid. */
function changedRoom(
  room: RoomSettings,
  { pause, extend, postpone, movesEnd }: pb.ChangeRoomRequest,
  timeMs: number,
): RoomSettings | string {
  if (extend != null) return extended(room, extend.timeMs, timeMs);
  if (postpone != null) return postponed(room, postpone.timeMs, timeMs);
  if (pause == null) return resumed(room, timeMs);
  if (!movesEnd || room.plannedEndsMs !== undefined) return { ...room, paused: true };
  // A pause stores a distant end, because released programs decide by `endsMs` alone whether a room exists.
  return { ...room, paused: true, pausedMs: timeMs, plannedEndsMs: room.endsMs, endsMs: latestEndMs(timeMs) };
}

/** Returns the room with the runs that it did not cover yet, or the reason why they cannot be added. */
function covering(
  room: RoomSettings,
  { runs }: pb.RoomRuns,
  rooms: readonly RoomSettings[],
): RoomSettings | string {
  let changed = room;
  for (const run of runs.map(addedRunFromWire)) {
    const { line, train, date } = run;
    if (
      !isDate(date) ||
      ![line, train].every((text) => text !== '' && Buffer.byteLength(text) <= COMPONENT_BYTES_MAX)
    )
      return `a run needs a line and a train of 1 to ${COMPONENT_BYTES_MAX} bytes, and a date in the form YYYY-MM-DD`;
    if (line !== (room.line ?? line))
      return `waiting room ${room.id} covers only line ${room.line}, and not ${line}`;
    if (date === room.date || hasAddedRun(changed, run)) continue;
    const other = rooms.find((each) => hasAddedRun(each, run));
    if (other !== undefined)
      return `run ${runPath({ line, train, date })} was already added to waiting room ${other.id}`;
    const addedRuns = [...(changed.addedRuns ?? []), run];
    if (addedRuns.length > ADDED_RUNS_MAX)
      return `a waiting room covers at most ${ADDED_RUNS_MAX} runs of other service dates: create a room for their service date instead`;
    changed = { ...changed, addedRuns };
  }
  return changed;
}

function resumed(room: RoomSettings, timeMs: number): RoomSettings {
  const { pausedMs, plannedEndsMs, ...rest } = room;
  const remainingMs = remainingMsOf(room);
  const endsMs = remainingMs === undefined ? room.endsMs : Math.max(timeMs, room.opensMs) + remainingMs;
  return { ...rest, paused: false, endsMs };
}

function extended(room: RoomSettings, endsMs: number, timeMs: number): RoomSettings | string {
  const plannedMs = plannedEndOf(room);
  if (endsMs === plannedMs) return room;
  if (endsMs < plannedMs)
    return `waiting room ${room.id} lasts until ${new Date(plannedMs).toISOString()}: give a later end`;
  if (endsMs > latestEndMs(timeMs)) return ENDS_TOO_LATE;
  return room.plannedEndsMs === undefined
    ? { ...room, endsMs }
    : { ...room, plannedEndsMs: endsMs, endsMs: latestEndMs(timeMs) };
}

function postponed(room: RoomSettings, opensMs: number, timeMs: number): RoomSettings | string {
  if (opensMs === room.opensMs) return room;
  const opening = new Date(room.opensMs).toISOString();
  if (timeMs > room.opensMs - POSTPONE_BEFORE_MS)
    return `waiting room ${room.id} can be postponed only until ${POSTPONE_BEFORE_MS / 1_000} s before its lottery at ${opening}: pause it instead`;
  if (opensMs < room.opensMs) return `waiting room ${room.id} opens at ${opening}: give a later opening`;
  return extended({ ...room, opensMs }, plannedEndOf(room) + opensMs - room.opensMs, timeMs);
}

/**
 * Refuses to change the sales mode from `paid` to another mode while a waiting room exists. A room admits buyers only to the
 * order service, so the mode must stay `paid` until the room ends.
 */
export function checkSalesMode(state: PlacementState, timeMs: number): PlacementRefusal | undefined {
  const room = state.view.rooms.find(({ endsMs }) => timeMs < endsMs);
  return (
    room &&
    refuse(
      'INVALID_REQUEST',
      `the sales mode must stay paid while waiting room ${room.id} exists: end it first with railkv room end ${room.id}`,
    )
  );
}

function createRoom(
  state: PlacementState,
  existing: readonly RoomSettings[],
  asked: RoomSettings,
  timeMs: number,
  replaces: boolean,
): PlacementAnswer {
  const problem = problemOf(asked, timeMs);
  if (problem !== undefined) return refuse('INVALID_REQUEST', problem);
  if (state.settings.sales !== 'paid')
    return refuse(
      'INVALID_REQUEST',
      'a waiting room needs the sales mode paid, because it admits buyers to the order service: run railkv sales paid first',
    );
  const rooms = existing.filter(
    (room) => !replaces || room.id !== asked.id || chosen(room) === chosen(asked),
  );
  const other = rooms.find(({ id }) => id === asked.id) ?? rooms.find((room) => overlap(room, asked));
  if (other !== undefined && chosen(other) === chosen(asked)) return stored(state, rooms, other);
  if (other !== undefined)
    return refuse(
      'ROOM_EXISTS',
      other.id === asked.id
        ? `waiting room ${other.id} exists with other settings`
        : `waiting room ${other.id} already covers runs of ${other.date}, and rooms may not overlap`,
    );
  if (rooms.length >= ROOMS_MAX)
    return refuse('INVALID_REQUEST', `a cluster has at most ${ROOMS_MAX} waiting rooms: end one first`);
  const room = { ...asked, paused: false, serial: state.nextRevision, createdMs: timeMs };
  return stored(state, [...rooms, room], room);
}

function stored(
  state: PlacementState,
  rooms: readonly RoomSettings[],
  room: RoomSettings | undefined,
): PlacementAnswer {
  state.setRooms(rooms);
  return { kind: 'room', room, revision: state.head.revision };
}

const overlap = (a: RoomSettings, b: RoomSettings): boolean =>
  a.date === b.date && (a.line === undefined || b.line === undefined || a.line === b.line);

/** The settings that the creator of a room chooses, in a form that can be compared. */
const chosen = ({ id, date, line, opensMs, endsMs, plannedEndsMs, rateMax, sellers }: RoomSettings): string =>
  JSON.stringify([id, date, line, opensMs, plannedEndsMs ?? endsMs, rateMax, sellers]);

function problemOf(room: RoomSettings, timeMs: number): string | undefined {
  const { id, date, line = '', opensMs, endsMs, rateMax, sellers } = room;
  if (!ROOM_ID_SHAPE.test(id))
    return 'the id of a waiting room must be 1 to 32 letters, digits, dashes or underscores, and begin with a letter or digit';
  if (!isDate(date)) return 'the date of a waiting room must be a calendar date in the form YYYY-MM-DD';
  if (Buffer.byteLength(line) > COMPONENT_BYTES_MAX) return `a line has at most ${COMPONENT_BYTES_MAX} bytes`;
  if (opensMs === 0 || endsMs <= opensMs)
    return 'a waiting room needs an opening time, and must end after it';
  if (endsMs <= timeMs) return 'the end time of the waiting room has already passed';
  if (endsMs > latestEndMs(timeMs)) return ENDS_TOO_LATE;
  if (rateMax > RATE_MAX) return `a waiting room admits at most ${RATE_MAX} buyers a second, not ${rateMax}`;
  if (sellers.length > SELLERS_MAX) return `a waiting room lists at most ${SELLERS_MAX} sellers`;
  if (!sellers.every((seller) => CALLER_SHAPE.test(seller)))
    return 'the name of a seller must be 1 to 64 printable ASCII characters without spaces';
  return undefined;
}

const isDate = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(text)) && addDays(text, 0) === text;
