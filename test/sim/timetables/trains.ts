/** The checker's own record of each train: what the feed says, what the last import has seen, and what staff have decided. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunDetail, RunKey, StopTime } from '../../../src/client/index.js';
import { stopTimes } from '../../../src/railway/timetable/testing/feeds.js';

export const DATE = '2026-12-04';
export const PARTS = ['stops', 'coaches'] as const;
export type Part = (typeof PARTS)[number];
/** A version of the stops, such as `K 480,D 500,B 540` with minutes of the day, or of the coaches, such as `1,2`. */
export type Versions = Record<Part, string>;
/** The stops of a train that the feed does not have. */
export const ABSENT = '';

export class Train {
  readonly run: RunKey;
  /** What the files say now. */
  readonly feed: Versions;
  /** What they said at the last import that a railway could believe. */
  imported: Versions;
  /** The last version of the feed that the run has had, or that a person has overruled. */
  readonly settled: Versions;
  /** The last change by staff, until the run agrees with the feed again. */
  readonly manual: Partial<Versions> = {};
  /** The parts in which a person has chosen the timetable over the change by staff. */
  readonly released = new Set<Part>();
  isClosed = false;
  isCancelled = false;

  constructor(readonly number: number) {
    this.run = { line: 'west', train: `RE${number}`, date: DATE };
    this.feed = { stops: this.stopsAt(0, true), coaches: '1,2' };
    this.imported = { ...this.feed };
    this.settled = { ...this.feed };
  }

  stopsAt(lateMinutes: number, callsAtD: boolean): string {
    const start = 300 + 90 * this.number + lateMinutes;
    return [`K ${start}`, ...(callsAtD ? [`D ${start + 20}`] : []), `B ${start + 60}`].join();
  }

  /** Whether the feed has asked for something that the run does not have, and that no person has overruled. */
  isOpen(part: Part, present: Versions): boolean {
    return this.imported[part] !== present[part] && this.imported[part] !== this.settled[part];
  }
}

export const versionsOf = ({ stops, coaches }: RunDetail): Versions => ({
  stops: stops
    .filter(({ boarding, alighting }) => boarding !== 'none' || alighting !== 'none')
    .map(({ station, departureS }) => `${station} ${departureS / 60}`)
    .join(),
  coaches: coaches
    .map(({ number }) => number)
    .sort()
    .join(),
});

export const stopsOf = (version: string): StopTime[] =>
  version.split(',').map((call) => {
    const [station = '', minute] = call.split(' ');
    return { station, name: station, arrivalS: 60 * Number(minute), departureS: 60 * Number(minute) };
  });

export const coachOf = (number: number) => ({ number, class: 'second', rows: 3, letters: 'A' });

export function writeTrains(feed: string, trains: readonly Train[]): void {
  const running = trains.filter((train) => train.feed.stops !== ABSENT);
  const trips = running.map(({ run }) => `west,daily,${run.train},${run.train}\n`).join('');
  writeFileSync(join(feed, 'trips.txt'), `route_id,service_id,trip_id,trip_short_name\n${trips}`);
  const calls = running.flatMap(({ run, feed: { stops } }) =>
    stopsOf(stops).map(({ station, departureS }, at) => {
      const time = new Date(1_000 * departureS).toISOString().slice(11, 19);
      return `${run.train},${time},${time},${station},${at + 1}`;
    }),
  );
  writeFileSync(join(feed, 'stop_times.txt'), stopTimes(...calls));
}

/** Every version of the coaches is a layout. The last rule has the usual one. */
export function writeLayout(path: string, trains: readonly Train[]): void {
  const layoutOf = (version: string) => ({
    coaches: version.split(',').map((each) => {
      const { number, ...seats } = coachOf(Number(each));
      return { coach: number, ...seats };
    }),
  });
  const other = trains.filter(({ feed }) => feed.coaches !== '1,2');
  const layouts = Object.fromEntries(
    ['1,2', ...other.map(({ feed }) => feed.coaches)].map((each) => [each, layoutOf(each)]),
  );
  const rules = other.map(({ run, feed }) => ({ trains: [run.train], layout: feed.coaches }));
  writeFileSync(path, JSON.stringify({ layouts, rules: [...rules, { layout: '1,2' }] }));
}
