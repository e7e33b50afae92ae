/** Encodes the railway's GTFS-Realtime feed, with the kinds of noise that real feeds have. */
import type { transit_realtime as rt } from 'gtfs-realtime-bindings';
import { loadBindings } from '../../../src/railway/timetable/realtime/trip-updates.js';
import type { SeededRandom } from '../seeded-random.js';
import type { FeedTrip, StaticFeed } from './static-feed.js';
import { dateOf, type Journey, MINUTE_MS } from './trains.js';

const CANCELED = 3;
const SKIPPED = 1;
/** A train appears in the feed this long before its departure. */
export const LISTED_BEFORE_MS = 60 * MINUTE_MS;

/** What the feed reports about one train. It may be untrue. */
export interface Report {
  /** The train is in the feed until this time. */
  readonly untilMs: number;
  /** In this period the trip is CANCELED, except in snapshots in which it flaps: it is then missing, or reported as running. */
  readonly cancelled?: {
    readonly fromMs: number;
    readonly toMs: number;
    readonly flapsTo: 'missing' | 'running';
  };
  /** A stop that is reported as SKIPPED at its usual platform, and as served at another. */
  readonly newPlatformAt?: number;
  /** With `trip`, a delay is also given for the whole trip, and the stops before it are not listed. */
  readonly style?: 'stops' | 'trip' | 'bad sequences';
}

/** The time from which the feed knows of a train's delay, which arises after the train has left the stop before. */
export const delayKnownMs = (journey: Journey): number => {
  const stop = journey.delay?.stop ?? 0;
  return stop === 0
    ? journey.departureMs(0) - journey.delayMinutes(0) * MINUTE_MS - 40 * MINUTE_MS
    : journey.departureMs(stop - 1);
};

/** @param flaps whether the cancellations are wrong in this snapshot */
export function encodeSnapshot(
  feed: StaticFeed,
  reports: ReadonlyMap<Journey, Report>,
  nowMs: number,
  flaps: boolean,
  random: SeededRandom,
): Uint8Array {
  const updates = [...reports].flatMap(([journey, report]): rt.ITripUpdate[] => {
    if (nowMs < journey.plannedDepartureMs(0) - LISTED_BEFORE_MS || nowMs > report.untilMs) return [];
    const { fromMs = Number.POSITIVE_INFINITY, toMs = 0, flapsTo } = report.cancelled ?? {};
    const isInPeriod = fromMs <= nowMs && nowMs <= toMs;
    // A train that never left has no predictions once it is overdue. With them, no reader could tell it from one that ran part of the way.
    const isOverdue = journey.lastStop < 0 && nowMs > journey.departureMs(0);
    if (isOverdue && !isInPeriod) return [];
    if (isInPeriod && flaps && flapsTo === 'missing') return [];
    return feed.tripsOf(journey.train).map((part) => {
      const trip = { tripId: part.id, startDate: dateOf(journey.day).replaceAll('-', '') };
      if (isInPeriod && !flaps) return { trip: { ...trip, scheduleRelationship: CANCELED } };
      return { trip, ...running({ feed, journey, report, part, nowMs }, random) };
    });
  });
  const header = { gtfsRealtimeVersion: '2.0', timestamp: Math.floor(nowMs / 1_000) };
  const entity = updates.map((tripUpdate, at) => ({ id: String(at), tripUpdate }));
  return loadBindings().FeedMessage.encode({ header, entity }).finish();
}

interface RunningTrip {
  readonly feed: StaticFeed;
  readonly journey: Journey;
  readonly report: Report;
  readonly part: FeedTrip;
  readonly nowMs: number;
}

function running(
  { feed, journey, report, part, nowMs }: RunningTrip,
  random: SeededRandom,
): Omit<rt.ITripUpdate, 'trip'> {
  const delay = nowMs >= delayKnownMs(journey) ? journey.delay : undefined;
  const isTripLevel =
    delay !== undefined && report.style === 'trip' && part.stops.some((stop) => stop >= delay.stop);
  const stopTimeUpdate = part.stops.flatMap((stop, at): rt.TripUpdate.IStopTimeUpdate[] => {
    if (isTripLevel && stop < delay.stop) return [];
    const place = {
      stopId: feed.stopId(journey.train.stations[stop]!),
      stopSequence: report.style === 'bad sequences' ? 0 : at + 1,
    };
    const event = { delay: delay === undefined ? 0 : 60 * journey.delayMinutes(stop) };
    const skipped = { ...place, scheduleRelationship: SKIPPED };
    const served = { ...place, arrival: event, departure: event };
    if (stop === report.newPlatformAt)
      return random.shuffled([skipped, { ...served, stopId: `${place.stopId}-b` }]);
    return [stop === journey.skippedStop ? skipped : served];
  });
  return { stopTimeUpdate, ...(isTripLevel && { delay: 60 * delay.minutes }) };
}
