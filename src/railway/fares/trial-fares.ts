/**
 * Invents fares by distance for a GTFS feed that has none, so that the shop can be tried with it. The distance is the straight line
 * between the two stations. If a station has no coordinates, the distance is estimated from the travel time.
 */
import { formatAmount } from '../../client/currency.js';
import { contentHash } from '../../rules/trains/plan-hash.js';
import { decimalNumber } from '../../text/decimal.js';
import { FileError } from '../../text/file-error.js';
import { readTable } from '../timetable/csv-table.js';
import { openFeed } from '../timetable/feed-source.js';
import { Findings, TimetableError } from '../timetable/finding.js';
import { readStations } from '../timetable/stations.js';
import { type FareStop, type FareTable, type FareTrip, NO_FARES } from './fare-table.js';

const { currency: CURRENCY } = NO_FARES;
/** Both amounts are in cents. */
const BASE = 200;
const PER_KM = 10;
const ASSUMED_KM_PER_HOUR = 100;
const EARTH_RADIUS_KM = 6_371;

export const TRIAL_FARES_TEXT = `${formatAmount(BASE, CURRENCY)} plus ${formatAmount(PER_KM, CURRENCY)} for each kilometre, in every class`;

/** In radians. */
interface Point {
  readonly latitude: number;
  readonly longitude: number;
}

interface Place {
  readonly code: string;
  readonly name: string;
  readonly point: Point | undefined;
}

/**
 * @param path The folder or zip archive of the feed.
 * @throws FileError if the feed's stops cannot be read
 */
export async function loadTrialFares(path: string, encoding?: string): Promise<FareTable> {
  const places = await readPlaces(path, encoding).catch((error: unknown) => {
    throw error instanceof TimetableError ? new FileError([`${path}: ${error.message}`]) : error;
  });
  const named = Map.groupBy(places, ({ name }) => name);
  // The name decides, because a feed may give its codes to other stations later.
  const pointOf = ({ station, name }: FareStop): Point | undefined => {
    const found = named.get(name) ?? [];
    return (found.length === 1 ? found[0] : found.find(({ code }) => code === station))?.point;
  };
  const of = ({ from, to }: FareTrip) => {
    const [origin, destination] = [pointOf(from), pointOf(to)];
    const hours = ((to.arrivalMs ?? 0) - (from.departureMs ?? 0)) / 3_600_000;
    const km =
      origin && destination ? distanceKm(origin, destination) : Math.max(0, hours) * ASSUMED_KM_PER_HOUR;
    return { amount: BASE + PER_KM * Math.round(km), at: 'trial fares' };
  };
  const hash = contentHash(JSON.stringify([TRIAL_FARES_TEXT, places]));
  return { ...NO_FARES, feed: { stations: [...named.keys()], hash, of }, isTrial: true };
}

/** Returns each station once, with the coordinates of the first of its stops that has some. */
async function readPlaces(path: string, encoding: string | undefined): Promise<Place[]> {
  using feed = await openFeed(path, encoding);
  // The warnings are discarded, because the import reports them.
  const findings = new Findings();
  const stations = await readStations(feed, findings);
  const places = new Map<string, Place>();
  for await (const row of readTable(feed, 'stops.txt', { required: ['stop_id'] }, findings)) {
    const station = stations.get(row.get('stop_id'));
    if (station === undefined || places.get(station.code)?.point !== undefined) continue;
    const { code, name } = station;
    places.set(code, { code, name, point: pointAt(row.get('stop_lat'), row.get('stop_lon')) });
  }
  return [...places.values()];
}

/** Feeds write 0, 0 for a position that they do not know. */
function pointAt(latitudeText: string, longitudeText: string): Point | undefined {
  const degrees = (text: string): number => Number(decimalNumber(text.replace(',', '.'), '.'));
  const [latitude, longitude] = [degrees(latitudeText), degrees(longitudeText)];
  const isKnown =
    Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180 && (latitude !== 0 || longitude !== 0);
  return isKnown
    ? { latitude: (latitude * Math.PI) / 180, longitude: (longitude * Math.PI) / 180 }
    : undefined;
}

/** The great-circle distance, by the haversine formula. */
function distanceKm(a: Point, b: Point): number {
  const haversine = (angle: number): number => Math.sin(angle / 2) ** 2;
  const sum =
    haversine(b.latitude - a.latitude) +
    Math.cos(a.latitude) * Math.cos(b.latitude) * haversine(b.longitude - a.longitude);
  return 2 * EARTH_RADIUS_KM * Math.asin(Math.min(1, Math.sqrt(sum)));
}
