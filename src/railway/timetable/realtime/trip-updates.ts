/**
 * Decodes the trip updates of a GTFS-Realtime feed into plain data, with the official bindings. The bindings use a protobufjs instance of
 * their own, so railkv's patched instance does not affect them.
 */
import { createRequire } from 'node:module';
import type { transit_realtime as rt } from 'gtfs-realtime-bindings';
import { describe } from '../../../env/describe.js';
import { Fields } from '../../../proto/fields.js';
import { FILE_LIMITS, statedLimit } from '../../../text/file-limits.js';
import { heapFault } from '../../../text/heap-guard.js';
import { UsageError } from '../../../text/usage-error.js';
import { TimetableError } from '../finding.js';

/** A prediction, as a delay or as an absolute time. The time takes precedence if both are given. */
export interface StopEvent {
  readonly delayS: number | undefined;
  readonly atMs: number | undefined;
}

export interface StopUpdate {
  readonly sequence: number | undefined;
  readonly stopId: string;
  readonly status: 'served' | 'skipped' | 'unknown';
  readonly arrival: StopEvent | undefined;
  readonly departure: StopEvent | undefined;
}

export interface TripUpdate {
  readonly tripId: string;
  /** The service date as YYYYMMDD, or empty. */
  readonly startDate: string;
  /** The first departure as HH:MM:SS, or empty. */
  readonly startTime: string;
  /** `other` is an added, duplicated or unscheduled trip, which has no published run. */
  readonly status: 'scheduled' | 'cancelled' | 'other';
  /** The delay of the whole trip, which applies up to the first stop that has its own prediction. */
  readonly delayS: number | undefined;
  readonly stops: readonly StopUpdate[];
}

export interface FeedSnapshot {
  /** When the producer created the snapshot. */
  readonly atMs: number;
  readonly trips: readonly TripUpdate[];
}

/** A replacement shows that its trip runs. Its stops and delays are not used, because they refer to stop times of its own. */
const REPLACEMENT = 5;
/**
 * The status for each value of the GTFS-Realtime enum ScheduleRelationship. The keys are numbers, because the bindings are
 * loaded only on demand, and their version 1 decodes DELETED (7) but has no name for it.
 */
const TRIP_STATUS: Readonly<Record<number, TripUpdate['status']>> = {
  0: 'scheduled',
  3: 'cancelled',
  [REPLACEMENT]: 'scheduled',
  7: 'cancelled',
};
const STOP_STATUS: Readonly<Record<number, StopUpdate['status']>> = { 0: 'served', 1: 'skipped' };

/** Loads the bindings, which are an optional dependency. @throws UsageError if they are not installed */
export function loadBindings(): typeof rt {
  try {
    const bindings = createRequire(import.meta.url)('gtfs-realtime-bindings') as {
      transit_realtime: typeof rt;
    };
    return bindings.transit_realtime;
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND';
    throw new UsageError(
      `a realtime feed needs the package gtfs-realtime-bindings, which ${isMissing ? 'is not installed' : `cannot be loaded: ${describe(error)}`}`,
      'install it beside railkv: npm install gtfs-realtime-bindings@2 (add --global if railkv is installed globally)',
    );
  }
}

/** The field numbers of FeedMessage. */
const FIELD = { header: 1, entity: 2 } as const;

/**
 * Decodes one entity at a time, because a decoded entity can take a hundred times its bytes.
 * @throws TimetableError unless the bytes are a complete feed with a timestamp
 */
export function decodeFeed(bytes: Uint8Array): FeedSnapshot {
  const { FeedEntity, FeedHeader } = loadBindings();
  let header: rt.FeedHeader | undefined;
  const trips: TripUpdate[] = [];
  const fields = new Fields(bytes);
  while (fields.next()) {
    const part = bytes.subarray(fields.from, fields.to);
    const limit = FILE_LIMITS.realtimeEntityBytes;
    const fault = part.length > limit.max ? statedLimit(limit) : heapFault(1 + (part.length >> 3));
    if (fault !== undefined) throw new TimetableError(`the realtime feed is too large: ${fault}`);
    try {
      if (fields.number === FIELD.header) header = FeedHeader.decode(part);
      if (fields.number !== FIELD.entity) continue;
      const { tripUpdate, isDeleted } = FeedEntity.decode(part);
      if (tripUpdate && !isDeleted) trips.push(tripFrom(tripUpdate));
    } catch (error) {
      throw notRealtime(describe(error));
    }
  }
  if (fields.isMalformed) throw notRealtime(`it is truncated or malformed at byte ${fields.from}`);
  if (header === undefined) throw notRealtime('it has no header');
  if (header.incrementality !== FeedHeader.Incrementality.FULL_DATASET)
    throw new TimetableError('the realtime feed is DIFFERENTIAL, but only FULL_DATASET is supported');
  const atMs = 1000 * Number(header.timestamp);
  if (!atMs) throw new TimetableError('the realtime feed has no timestamp, so its age is unknown');
  return { atMs, trips };
}

const notRealtime = (cause: string): TimetableError =>
  new TimetableError(`the realtime feed is not a GTFS-Realtime protobuf message: ${cause}`);

/** Returns a field only if the feed contains it. The bindings return 0 for an absent number, which would read as "on time". */
const given = <T extends object, K extends keyof T>(message: T, field: K): NonNullable<T[K]> | undefined =>
  Object.hasOwn(message, field) ? (message[field] ?? undefined) : undefined;

function tripFrom(update: rt.ITripUpdate): TripUpdate {
  const { tripId, startDate, startTime, scheduleRelationship } = update.trip;
  const isReplaced = Number(scheduleRelationship) === REPLACEMENT;
  return {
    tripId: tripId ?? '',
    startDate: startDate ?? '',
    startTime: startTime ?? '',
    status: TRIP_STATUS[scheduleRelationship ?? 0] ?? 'other',
    delayS: isReplaced ? undefined : given(update, 'delay'),
    stops: (isReplaced ? [] : (update.stopTimeUpdate ?? [])).map((stop) => ({
      sequence: given(stop, 'stopSequence'),
      stopId: stop.stopId ?? '',
      status: STOP_STATUS[stop.scheduleRelationship ?? 0] ?? 'unknown',
      arrival: eventFrom(stop.arrival),
      departure: eventFrom(stop.departure),
    })),
  };
}

const eventFrom = (event: rt.TripUpdate.IStopTimeEvent | null | undefined): StopEvent | undefined =>
  event ? { delayS: given(event, 'delay'), atMs: 1000 * Number(event.time) || undefined } : undefined;
