/** Recognises GTFS feeds among fare files, and adds their fares to the fare table. */
import { FileError } from '../../text/file-error.js';
import { openFeed } from '../timetable/feed-source.js';
import { TimetableError } from '../timetable/finding.js';
import type { FareTable, SoldFares } from './fare-table.js';
import { describeUnknownIds, type FeedFares, readFeedFares } from './gtfs/feed-fares.js';

/** The names of GTFS files that may be saved as .csv without being fare tables. In a feed's folder, every .txt file is GTFS too. */
const GTFS_FILE =
  /\.(txt|geojson)$|^(agency|stops|routes|trips|stop_times|calendar(_dates)?|frequencies|feed_info|translations|shapes|transfers|areas|stop_areas|(route_)?networks|rider_categories|timeframes|fare_(attributes|rules|media|products|(leg|leg_join|transfer)_rules))\.csv$/i;

export const isFeedFolder = (names: readonly string[]): boolean =>
  names.some((name) => /^stop_times\.(txt|csv)$/i.test(name));

export const isGtfsFile = (name: string): boolean => GTFS_FILE.test(name);

/** @returns why a zip archive is not a feed, or undefined if it is one */
export async function whyNoFeed(path: string): Promise<string | undefined> {
  try {
    (await openFeed(path))[Symbol.dispose]();
    return undefined;
  } catch (error) {
    if (error instanceof TimetableError) return error.message;
    throw error;
  }
}

/**
 * Adds the fares of a feed to those of the tables.
 * @param path The file or folder that the user named.
 * @param feeds The paths of the feeds in it.
 * @param table Undefined if there are no fare tables.
 * @throws FileError if there are no fares at all, several feeds have fares, or the currencies differ
 */
export async function withFeedFares(
  path: string,
  feeds: readonly string[],
  table: FareTable | undefined,
  sold: SoldFares,
): Promise<FareTable> {
  const notes = [...(table?.notes ?? [])];
  let found: { readonly path: string; readonly fares: FeedFares } | undefined;
  for (const feed of feeds) {
    const fares = await readFeedFares(feed, sold).catch((error: unknown) => {
      throw error instanceof TimetableError ? new FileError([`${feed}: ${error.message}`]) : error;
    });
    if (fares === undefined) notes.push(`${feed}: skipped, because this GTFS feed has no fares`);
    else if (found === undefined) found = { path: feed, fares };
    else
      throw new FileError([`${feed}: has GTFS fares, and so has ${found.path}: keep one of the two feeds`]);
  }
  if (found === undefined) {
    if ((sold.fareProduct ?? sold.fareMedium) !== undefined)
      notes.push(`${path}: the fare product and medium are not used, because they apply only to a GTFS feed`);
    if (table !== undefined) return { ...table, notes };
    throw new FileError([
      `${path}: the GTFS feed has no fares: add fare_attributes.txt to it, or give a table with the columns from, to, class, fare and currency`,
    ]);
  }
  const { currency, leftOut } = found.fares;
  if (table !== undefined && table.currency !== currency)
    throw new FileError([
      `${found.path}: has fares in ${currency}, and the fare tables are in ${table.currency}: all fares must have the same currency`,
    ]);
  for (const part of leftOut) notes.push(`${found.path}: not used: ${part}`);
  for (const line of describeUnknownIds(found.fares)) notes.push(`${found.path}: ${line}`);
  return { pairs: [], rates: [], positions: [], ...table, currency, feed: found.fares, notes };
}
