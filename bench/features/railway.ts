/** The railway on which the features are measured: its seats, its timetable and its services. A size of 1 has 36 runs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunKey, Trip } from '../../src/client/index.js';
import { eventually } from '../../test/eventually.js';
import { searchPathOf, type Timetable } from '../day/timetable.js';
import { isComplete, type OfferList } from '../web/searches.js';
import type { Meter } from './meter.js';
import type { Site } from './site.js';

export interface Railway {
  readonly meter: Meter;
  readonly site: Site;
  readonly timetable: Timetable;
  readonly size: number;
}

/** The number of calls in a row whose input is the stored data. */
export const CALLS = 500;
export const CLASS = 'second';
/** Only the waitlist sells this class. */
export const WAITLIST_CLASS = 'first';

/** One layout fits every train, so that any feed has the same classes and enough seats for the fullest train. */
const LAYOUT = `layouts:
  bench:
    coaches:
      - { coach: 1-6, class: ${WAITLIST_CLASS}, rows: 18, letters: ACDF, windows: AF, aisles: CD }
      - { coach: 7-16, class: ${CLASS}, rows: 18, letters: ABCDF, windows: AF, aisles: CD }
rules:
  - { layout: bench }
`;

/** @returns the path of the file */
export function writeLayout(directory: string): string {
  const path = join(directory, 'layout.yaml');
  writeFileSync(path, LAYOUT);
  return path;
}

export const journeyOf = ({ run, from, to }: Trip) => ({
  from: from.station,
  to: to.station,
  date: run.date,
});

/** Returns the options by which a command names a ride. */
export const rideOptionsOf = (trip: Trip, name = CLASS) => ({ ...trip.run, ...journeyOf(trip), class: name });

export const isSameRun = (a: RunKey, b: RunKey): boolean => a.line === b.line && a.train === b.train;

export async function measureImport({ meter, site, timetable }: Railway, layout: string): Promise<void> {
  // An import exits with 1 if it has left out a run of a real feed, although it has published the others.
  const unlessPartial = (error: Error & { code?: number; stdout?: string }): void => {
    if (error.code !== 1 || !error.stdout?.includes('published')) throw error;
  };
  const load = (): Promise<unknown> =>
    site
      .cli('timetable import --timeout 60s', timetable.feed, ...timetable.dateFlags, { layout })
      .catch(unlessPartial);
  await meter.always('timetable: first import', 'CLI', load);
  await meter.measure('timetable: unchanged import', 'CLI', load);
}

/** Starts the services, which give the lines fares, and the gateway. */
export async function startRailway({ meter, site, timetable }: Railway): Promise<void> {
  await site.startRailway(timetable.feed);
  const path = searchPathOf(timetable.journeys(1)[0]!);
  await eventually('the gateway', async () => isComplete(await site.shop.getJson<OfferList>(path)));
  await meter.watch(site.pids);
}
