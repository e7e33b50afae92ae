/** Draws a small GTFS feed in which the names and dates that passengers see differ from the keys of the runs. */
import type { FeedFiles } from '../../../src/railway/timetable/testing/feeds.js';
import type { SeededRandom } from '../seeded-random.js';

export interface Trip {
  readonly id: string;
  readonly route: string;
  /** Empty if the train has no number. */
  readonly number: string;
  readonly stations: readonly string[];
  /** The first departure in minutes since the start of the service day, in the agency's time zone. */
  readonly minute: number;
}

const [EAST, WEST] = ['America/New_York', 'America/Los_Angeles'];
const STATIONS = [
  ['BOS', 'Boston', '42.35,-71.05', EAST],
  ['BBY', 'Boston', '42.34,-71.08', EAST],
  ['MTL', 'Montréal', '45.50,-73.57', EAST],
  ['LEV', 'Lévis–Saint-Étienne', '46.80,-71.18', EAST],
  ['CHI', 'Chicago (Union)', '41.88,-87.64', 'America/Chicago'],
  ['SJC', 'San José', '37.33,-121.90', WEST],
  ['LAX', 'Los Ángeles', '34.06,-118.24', WEST],
] as const;
export const CODES: readonly string[] = STATIONS.map(([code]) => code);
const ROUTES = { coast: 'Côte Bleue', 'valley line': 'Montréal Express' };

const rows = (...lines: string[]): string => `${lines.join('\n')}\n`;
const clock = (minute: number): string =>
  `${Math.floor(minute / 60)}:${String(minute % 60).padStart(2, '0')}:00`;

/** Each line has two trains without a number, two that share one, one with joined numbers and an ordinary one. */
export function drawFeed(random: SeededRandom): {
  readonly trips: readonly Trip[];
  readonly files: FeedFiles;
} {
  const trips = Object.keys(ROUTES).flatMap((route, line) => {
    const numbers = ['', '', `D ${line}6`, `D ${line}6`, `K${line}1/K${line}2`, `${line + 1}1`];
    // The early hours are the evening before at a western station.
    const hours = random.shuffled([0, 1, 9, 23, 24, 25]);
    return numbers.map(
      (number, at): Trip => ({
        id: `wk_${line}_${at}`,
        route,
        number,
        stations: random.shuffled(CODES).slice(0, 3),
        minute: 60 * hours[at]! + 10 * line + random.pick([5, 30]),
      }),
    );
  });
  const calls = trips.flatMap(({ id, stations, minute }) => {
    const stepMinutes = random.pick([40, 300, 900]);
    return stations.map((station, at) => {
      const time = clock(minute + at * stepMinutes);
      return `${id},${time},${time},${station},${at + 1}`;
    });
  });
  const files = {
    'agency.txt': rows('agency_id,agency_name,agency_url,agency_timezone', `A,Rail,https://x,${EAST}`),
    'stops.txt': rows(
      'stop_id,stop_name,stop_lat,stop_lon,stop_timezone',
      ...STATIONS.map((each) => each.join()),
    ),
    'translations.txt': rows(
      'table_name,field_name,language,translation,record_id',
      'stops,stop_name,zh,蒙特利尔,MTL',
      'stops,stop_name,zh,波士顿,BOS',
      'stops,stop_name,zh,波士顿,BBY',
    ),
    'routes.txt': rows('route_id,route_long_name', ...Object.entries(ROUTES).map((each) => each.join())),
    'calendar_dates.txt': undefined,
    'trips.txt': rows(
      'route_id,service_id,trip_id,trip_short_name',
      ...trips.map(({ route, id, number }) => `${route},daily,${id},${number}`),
    ),
    'stop_times.txt': rows('trip_id,arrival_time,departure_time,stop_id,stop_sequence', ...calls),
  };
  return { trips, files };
}
