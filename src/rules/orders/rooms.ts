/** The settings of a waiting room and the runs that it covers. Nodes, order services and the SDK share these definitions. */
import type { pb } from '../../proto/index.js';
import { DAY_MS } from '../dates.js';
import { offsetMs } from '../zone-offsets.js';

export const ROOM_ID_SHAPE = /^[A-Za-z0-9][A-Za-z0-9_-]{0,31}$/;
/** The default ceiling of the admission rate, per second. An operator should set it below the measured rate of paid orders. */
export const ROOM_RATE_DEFAULT = 400;
/**
 * A room can be postponed until this long before its opening, because an order service may draw the lottery with settings that are
 * 10 s old, and its clock may be ahead.
 */
export const POSTPONE_BEFORE_MS = 15_000;

/** The settings of a waiting room. Times are milliseconds since the epoch. */
export interface RoomSettings {
  /** The name that was given to the room when it was created. */
  readonly id: string;
  /** The room covers the runs with this service date (`YYYY-MM-DD`), and the others that leave on it. */
  readonly date: string;
  /** If present, the room covers only the runs of this line. */
  readonly line?: string;
  /** The runs of other service dates that the room covers too. Absent if there are none. */
  readonly addedRuns?: readonly { readonly line: string; readonly train: string; readonly date: string }[];
  /** When the room opens. A lottery then orders the buyers who have joined so far, and admission begins. */
  readonly opensMs: number;
  /** From this time on, the runs are sold without a pass. It is in the distant future while `plannedEndsMs` is present. */
  readonly endsMs: number;
  /** The most buyers that are admitted per second. */
  readonly rateMax: number;
  /** The sellers that may join and order for the buyers whom they name. */
  readonly sellers: readonly string[];
  /** Whether admission is paused. */
  readonly paused: boolean;
  /** When the present pause began. A pause that was stored without it does not move the end. */
  readonly pausedMs?: number;
  /** Present with `pausedMs`: the end without this pause. Resuming adds the time for which the open room was paused. */
  readonly plannedEndsMs?: number;
  /** A number that tells apart rooms that had the same id. */
  readonly serial: number;
  /** When the room was created. */
  readonly createdMs: number;
}

type AddedRun = NonNullable<RoomSettings['addedRuns']>[number];

export const addedRunFromWire = ({ line, train, date }: pb.RunKey.$Properties): AddedRun => ({
  line: line ?? '',
  train: train ?? '',
  date: date ?? '',
});

export const roomSettingsFromWire = (wire: pb.RoomSettings.$Properties): RoomSettings => ({
  id: wire.id ?? '',
  date: wire.date ?? '',
  ...(wire.line && { line: wire.line }),
  ...(wire.addedRuns?.length ? { addedRuns: wire.addedRuns.map(addedRunFromWire) } : {}),
  opensMs: wire.opensMs ?? 0,
  endsMs: wire.endsMs ?? 0,
  rateMax: wire.rateMax || ROOM_RATE_DEFAULT,
  sellers: wire.sellers ?? [],
  paused: wire.paused ?? false,
  ...(wire.plannedEndsMs ? { pausedMs: wire.pausedMs ?? 0, plannedEndsMs: wire.plannedEndsMs } : {}),
  serial: wire.serial ?? 0,
  createdMs: wire.createdMs ?? 0,
});

export const roomSettingsToWire = (room: RoomSettings): pb.RoomSettings.$Properties => ({
  ...room,
  sellers: [...room.sellers],
  addedRuns: [...(room.addedRuns ?? [])],
});

/** Returns how long a paused room will admit buyers once it is resumed, or undefined if its end is fixed. */
export const remainingMsOf = ({ opensMs, pausedMs = 0, plannedEndsMs }: RoomSettings): number | undefined =>
  plannedEndsMs === undefined ? undefined : plannedEndsMs - Math.max(opensMs, pausedMs);

export const plannedEndOf = ({ plannedEndsMs, endsMs }: RoomSettings): number => plannedEndsMs ?? endsMs;

export const hasAddedRun = ({ addedRuns }: RoomSettings, run: pb.RunKey.$Properties): boolean =>
  addedRuns?.some(
    ({ line, train, date }) => train === run.train && date === run.date && line === run.line,
  ) === true;

/** The fields of a run key, as the wire has them. */
interface NamedRun {
  readonly line?: string | null;
  readonly train?: string | null;
  readonly date?: string | null;
}

/** A run's first departure is at most this many days from its service date. */
const DEPARTURE_DAYS_MAX = 4;

const coversLine = ({ line, endsMs }: RoomSettings, run: NamedRun, nowMs: number): boolean =>
  (line === undefined || line === run.line) && nowMs < endsMs;

/** Whether the day on which a run leaves can decide its room, so that the caller must know the run's present times. */
export const dependsOnDeparture = (rooms: readonly RoomSettings[], run: NamedRun, nowMs: number): boolean =>
  rooms.some(
    (room) =>
      coversLine(room, run, nowMs) &&
      room.date !== run.date &&
      Math.abs(Date.parse(room.date) - Date.parse(run.date ?? '')) <= DEPARTURE_DAYS_MAX * DAY_MS,
  );

/** Returns the local date of a run's first departure. */
export function departureDayOf(
  dayStartMs: number,
  timezone: string,
  { departureS, timezone: ofStop }: { readonly departureS: number; readonly timezone?: string },
): string {
  const leavesMs = dayStartMs + 1_000 * departureS;
  return new Date(leavesMs + offsetMs(ofStop || timezone || 'UTC', leavesMs)).toISOString().slice(0, 10);
}

/**
 * Returns the waiting room in which a run is sold, or undefined if there is none. That is the room that has added the run, else the room of
 * the day on which it leaves, else the room of its service date.
 * @param nowMs The current time in milliseconds since the epoch. A room that has ended covers no run.
 * @param departureDay Returns the result of `departureDayOf`, or undefined if that is unknown. It is called only if it matters.
 */
export function roomOfRun<T extends RoomSettings>(
  rooms: readonly T[],
  run: NamedRun,
  nowMs: number,
  departureDay?: () => string | undefined,
): T | undefined {
  if (rooms.length === 0) return undefined;
  const ofDay = (day: string | null | undefined): T | undefined =>
    rooms.find((room) => room.date === day && coversLine(room, run, nowMs));
  return (
    rooms.find((room) => nowMs < room.endsMs && hasAddedRun(room, run)) ??
    (dependsOnDeparture(rooms, run, nowMs) ? ofDay(departureDay?.()) : undefined) ??
    ofDay(run.date)
  );
}
