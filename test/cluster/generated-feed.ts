/**
 * Writes a GTFS feed in the shape of a national high-speed network. Lines overlap along corridors, because the cost of a search depends
 * on the number of lines and trains that serve its stations. Names are Chinese, because text outside Latin-1 costs more to encode.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { seededRandom } from '../../src/env/seeded-random.js';

const LINES_PER_CORRIDOR = 20;
const STATIONS_PER_CORRIDOR = 34;
const STATIONS_PER_LINE = 16;
/** The probability that a train stops at an intermediate station. It gives eight stops on average. */
const STOP_CHANCE = 0.43;
const MINUTES_BETWEEN_STATIONS = 18;
const FIRST_IDEOGRAPH = 0x4e00;

const timeOf = (minutes: number): string =>
  new Date(Math.round(minutes * 60_000)).toISOString().slice(11, 19);

/** The same sizes always give the same feed. Every train runs daily. */
export function writeFeed(directory: string, lines: number, trainsPerLine: number): void {
  const random = seededRandom(1);
  const tables = {
    agency: [
      'agency_id,agency_name,agency_url,agency_timezone',
      'bench,Bench,https://railkv.example,Asia/Shanghai',
    ],
    calendar: [
      'service_id,monday,tuesday,wednesday,thursday,friday,saturday,sunday,start_date,end_date',
      'daily,1,1,1,1,1,1,1,20200101,20991231',
    ],
    stops: ['stop_id,stop_name,stop_lat,stop_lon'],
    routes: ['route_id,agency_id,route_long_name,route_type'],
    trips: ['route_id,service_id,trip_id,trip_short_name'],
    stop_times: ['trip_id,arrival_time,departure_time,stop_id,stop_sequence'],
  };
  const corridors = Math.ceil(lines / LINES_PER_CORRIDOR);
  for (let station = 0; station < corridors * STATIONS_PER_CORRIDOR; station += 1) {
    const latitude = 20 + (20 * Math.floor(station / STATIONS_PER_CORRIDOR)) / corridors;
    const longitude = 100 + 0.6 * (station % STATIONS_PER_CORRIDOR) + 0.3 * random.next();
    const name = `${String.fromCodePoint(FIRST_IDEOGRAPH + station)}州`;
    tables.stops.push(`S${station},${name},${latitude.toFixed(4)},${longitude.toFixed(4)}`);
  }
  // All trains have one speed, so those in one slot of a corridor are a second apart. They would otherwise be portions of one train.
  const slots = new Map<string, number>();
  for (let line = 0; line < lines; line += 1) {
    tables.routes.push(`line-${line},bench,Line ${line},101`);
    const first =
      (line % corridors) * STATIONS_PER_CORRIDOR +
      random.below(STATIONS_PER_CORRIDOR - STATIONS_PER_LINE + 1);
    for (let nth = 1; nth <= trainsPerLine; nth += 1) {
      const train = `G${line * trainsPerLine + nth}`;
      tables.trips.push(`line-${line},daily,${train},${train}`);
      const startMinutes = 6 * 60 + random.below(13 * 60);
      const slot = `${line % corridors} ${startMinutes - first * MINUTES_BETWEEN_STATIONS}`;
      const lateS = slots.get(slot) ?? 0;
      slots.set(slot, lateS + 1);
      for (let at = 0; at < STATIONS_PER_LINE; at += 1) {
        if (at > 0 && at < STATIONS_PER_LINE - 1 && !random.chance(STOP_CHANCE)) continue;
        const minutes = startMinutes + at * MINUTES_BETWEEN_STATIONS + lateS / 60;
        tables.stop_times.push(`${train},${timeOf(minutes)},${timeOf(minutes + 2)},S${first + at},${at}`);
      }
    }
  }
  for (const [name, rows] of Object.entries(tables))
    writeFileSync(join(directory, `${name}.txt`), `${rows.join('\n')}\n`);
}
