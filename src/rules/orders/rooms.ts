/** The settings of a waiting room and the runs that it covers. Nodes, order services and the SDK share these definitions. */
import type { pb } from '../../proto/index.js';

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
  /** The room covers the runs with this service date (`YYYY-MM-DD`). */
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
  /** When the present pause began. Absent if it began below cluster level 29, where a pause does not move the end. */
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

/**
 * Returns the waiting room in which a run is sold, or undefined if there is none. A room that has added the run takes precedence over
 * the room of the run's service date.
 * @param nowMs The current time in milliseconds since the epoch. A room that has ended covers no run.
 */
export function roomOfRun<T extends RoomSettings>(
  rooms: readonly T[],
  run: { readonly line?: string | null; readonly train?: string | null; readonly date?: string | null },
  nowMs: number,
): T | undefined {
  return (
    rooms.find((room) => nowMs < room.endsMs && hasAddedRun(room, run)) ??
    rooms.find(
      ({ date, line, endsMs }) =>
        date === run.date && (line === undefined || line === run.line) && nowMs < endsMs,
    )
  );
}
