/**
 * Reads the stations of a feed from stops.txt. A platform is treated as its parent station, and nearby stops with one name are one station.
 *
 * A station's code is its stop_code if that is unambiguous, and otherwise its stop_id. The choice is made for each station
 * separately, so that its code does not change when a stop without a stop_code is added.
 */

import { compareText } from '../../env/sorted.js';
import { ALTERNATIVE_NAMES_MAX, foldName, isAlike } from '../../rules/stations/station-names.js';
import { type Coordinates, isOnEarth, isOneStation } from '../../rules/stations/stations.js';
import type { Translation } from '../../rules/stations/translations.js';
import { NAME_LENGTH_MAX } from '../../rules/trains/run-limits.js';
import { checkTimezone } from '../../text/dates.js';
import type { CsvRow } from '../../text/table.js';
import { readTable } from './csv-table.js';
import { readLanguage } from './feed-language.js';
import type { FeedSource } from './feed-source.js';
import type { Findings } from './finding.js';
import { readTranslations, type Translations } from './translations.js';

export interface FeedStation {
  readonly code: string;
  readonly name: string;
  /** The IANA name of the station's time zone. Empty if it uses the feed's time zone. */
  readonly timezone: string;
  /** Aliases by which the station can also be found, the most useful first. */
  readonly also: readonly string[];
  /** The language of the name, if it is known. */
  readonly language?: string;
  /** The name in other languages. */
  readonly translations: readonly Translation[];
  /** The ids and codes of the station and its platforms, with the railway's prefix. */
  readonly ids: readonly string[];
  /** Explains why the station's identity or time zone is ambiguous, which rejects the trips that call there. Otherwise empty. */
  readonly unclear: string;
  readonly coordinates?: Coordinates;
  /** The platform_code of each of the station's stops, by stop_id. It is empty for a stop that has none. */
  readonly platforms: ReadonlyMap<string, string>;
}

interface Stop {
  readonly id: string;
  readonly code: string;
  readonly name: string;
  readonly parent: string;
  /** True if trains stop here. False for entrances and other pathway nodes. */
  readonly isPlatform: boolean;
  readonly timezone: string;
  readonly coordinates: Coordinates | undefined;
  readonly line: number;
  readonly platform: string;
}

/** Returns a function that maps a feed's ids to published ids. With --railway, they get the railway's key as a prefix. */
export const publishedId =
  (railway: string | undefined) =>
  (id: string): string =>
    railway === undefined ? id : `${railway}:${id}`;

/**
 * @param railway The railway's id prefix, if it has one.
 * @param known The feed's translations, if the caller has read them.
 * @returns the station of each stop_id
 */
export async function readStations(
  feed: FeedSource,
  findings: Findings,
  railway?: string,
  known?: Translations,
): Promise<ReadonlyMap<string, FeedStation>> {
  const stops = new Map<string, Stop>();
  const unclear = new Map<string, string>();
  const misplaced: Stop[] = [];
  for await (const row of readTable(feed, 'stops.txt', { required: ['stop_id', 'stop_name'] }, findings)) {
    const stop = stopOf(row);
    if (hasBadCoordinates(row)) misplaced.push(stop);
    if (stop.id === '') findings.warn('BAD_VALUE', 'stops.txt', row.line, 'no stop_id: the row is left out');
    else if (stops.has(stop.id)) {
      const { name = '', line } = stops.get(stop.id) ?? stop;
      findings.warn(
        'DUPLICATE_ID',
        'stops.txt',
        row.line,
        `stop ${stop.id} is defined twice: the row is left out`,
      );
      if (!isAlike(name, stop.name))
        unclear.set(
          stop.id,
          `stop ${stop.id} is "${name}" in line ${line} of stops.txt and "${stop.name}" in line ${stop.line}`,
        );
    } else stops.set(stop.id, stop);
  }
  warnOfCoordinates(misplaced, findings);
  const translations = known ?? (await readTranslations(feed, findings));
  const names = Array.from(stops.values(), ({ name }) => name);
  translations.warnOfUnknown(findings, 'stops', stops, new Set(names));
  const language = await readLanguage(feed, names);
  const platformsOf = new Map<Stop, Stop[]>();
  for (const stop of stops.values()) {
    const station = parentOf(stop, stops, findings);
    const platforms = platformsOf.getOrInsert(station, []);
    if (stop !== station) platforms.push(stop);
  }
  joinNamesakes(platformsOf);
  const codes = countCodes([...platformsOf.keys()].map((station) => [station]));
  const codesOfAll = countCodes([...platformsOf].map(([station, platforms]) => [station, ...platforms]));
  const published = publishedId(railway);
  const stationOf = new Map<string, FeedStation>();
  for (const [stop, platforms] of platformsOf) {
    const hasOwnCode = codes.get(stop.code) === 1 && !isOther(stops.get(stop.code), stop);
    const code = published(hasOwnCode ? stop.code : stop.id);
    const name = stationName(stop, findings);
    const served = platforms.filter(({ isPlatform, parent }) => isPlatform || parent === '');
    const platformCodes = served
      .map((platform) => platform.code)
      .filter((each) => codesOfAll.get(each) === 1);
    const ids = [stop.id, stop.code, ...platformCodes].filter((id) => id !== '');
    const also = aliasesOf(ids.map(published), stop, served, translations, published);
    const timezone = zoneOf(stop, findings);
    const coordinates = [stop, ...platforms].find((each) => each.coordinates)?.coordinates;
    const station = {
      code,
      name,
      ...(coordinates && { coordinates }),
      ...(language && { language }),
      // A platform with another name, such as `Track 1`, does not translate its station.
      translations: [stop, ...served]
        .filter((each) => each.name === stop.name)
        .flatMap((each) => translations.of('stops.stop_name', each.id, each.name)),
      timezone: timezone ?? '',
      also: also.filter((text) => text !== code && text !== name).slice(0, ALTERNATIVE_NAMES_MAX),
      ids: [...ids, ...served.map(({ id }) => id)].map(published),
      platforms: new Map(
        [stop, ...platforms].filter(({ isPlatform }) => isPlatform).map(({ id, platform }) => [id, platform]),
      ),
      unclear:
        timezone === undefined ? `stop_timezone "${stop.timezone}" of ${name} is not a valid time zone` : '',
    };
    for (const { id } of [stop, ...platforms]) stationOf.set(id, station);
  }
  for (const [id, why] of unclear) {
    const station = stationOf.get(id);
    if (station !== undefined) stationOf.set(id, { ...station, unclear: why });
  }
  return stationOf;
}

/** Makes nearby stops with one name the platforms of the one with the lowest id, which does not depend on the order of the rows. */
function joinNamesakes(platformsOf: Map<Stop, Stop[]>): void {
  const located = [...platformsOf].flatMap(([stop, platforms]) => {
    const coordinates = [stop, ...platforms].find((each) => each.coordinates)?.coordinates;
    return coordinates && foldName(stop.name) !== ''
      ? [{ stop, platforms, code: stop.id, name: stop.name, coordinates }]
      : [];
  });
  for (const namesakes of Map.groupBy(
    located,
    ({ stop }) => `${foldName(stop.name)}\n${stop.timezone}`,
  ).values()) {
    const stations: typeof located = [];
    for (const each of namesakes.sort((a, b) => compareText(a.code, b.code))) {
      const station = stations.find((other) => isOneStation(other, each));
      if (station === undefined) stations.push(each);
      else {
        station.platforms.push(each.stop, ...each.platforms);
        platformsOf.delete(each.stop);
      }
    }
  }
}

/** Counts how many stations use each stop_code. @param stations For each station, the stops whose codes are counted. */
function countCodes(stations: readonly (readonly Stop[])[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const stops of stations)
    for (const code of new Set(stops.map((stop) => stop.code)))
      if (code !== '') counts.set(code, 1 + (counts.get(code) ?? 0));
  return counts;
}

const isOther = (found: Stop | undefined, stop: Stop): boolean => found !== undefined && found !== stop;

function aliasesOf(
  ids: readonly string[],
  station: Stop,
  platforms: readonly Stop[],
  translations: Translations,
  published: (id: string) => string,
): readonly string[] {
  const all = [station, ...platforms];
  const names = [
    ...ids,
    ...all.flatMap(({ id, name }) => translations.of('stops.stop_name', id, name)).map(({ text }) => text),
    ...platforms.map(({ name }) => name),
    ...platforms.map(({ id }) => published(id)),
  ];
  return [...new Set(names)].filter((text) => text !== '' && [...text].length <= NAME_LENGTH_MAX);
}

function stopOf(row: CsvRow): Stop {
  return {
    id: row.get('stop_id'),
    code: row.get('stop_code'),
    name: row.get('stop_name'),
    platform: row.get('platform_code'),
    parent: row.get('parent_station'),
    isPlatform: ['', '0', '4'].includes(row.get('location_type')),
    timezone: row.get('stop_timezone'),
    coordinates: coordinatesOf(row),
    line: row.line,
  };
}

/** A spreadsheet may write a decimal comma. */
const degreesText = (row: CsvRow, column: string): string =>
  row.get(column).normalize('NFKC').replace(',', '.');

function hasBadCoordinates(row: CsvRow): boolean {
  const [latitude, longitude] = [degreesText(row, 'stop_lat'), degreesText(row, 'stop_lon')];
  if (latitude === '' || longitude === '') return latitude !== longitude;
  return !isOnEarth({ latitude: Number(latitude), longitude: Number(longitude) });
}

/** Warns only once, because a spreadsheet mangles every row, and that would hide the other warnings. */
function warnOfCoordinates([first, ...others]: readonly Stop[], findings: Findings): void {
  if (first === undefined) return;
  const stops = others.length === 0 ? first.id : `${first.id} and ${others.length} more`;
  const message = `stop_lat or stop_lon of ${stops} is invalid, so cities and transfer times may be wrong: write degrees as 50.943`;
  findings.warn('BAD_VALUE', 'stops.txt', first.line, message);
}

/** Feeds write an unknown position as empty fields or as 0, 0. */
function coordinatesOf(row: CsvRow): Coordinates | undefined {
  if (hasBadCoordinates(row)) return undefined;
  const degrees = (column: string): number => Number(degreesText(row, column));
  const point = { latitude: degrees('stop_lat'), longitude: degrees('stop_lon') };
  return point.latitude !== 0 || point.longitude !== 0 ? point : undefined;
}

/** Returns the station that a stop belongs to. It is at most two levels up: from boarding area to platform to station. */
function parentOf(stop: Stop, stops: ReadonlyMap<string, Stop>, findings: Findings): Stop {
  let station = stop;
  for (let level = 0; level < 2 && station.parent !== ''; level += 1) {
    const parent = stops.get(station.parent);
    if (parent === undefined) {
      findings.warn(
        'UNKNOWN_STOP',
        'stops.txt',
        station.line,
        `parent_station ${station.parent} is not in stops.txt: the stop counts as a station`,
      );
      return station;
    }
    station = parent;
  }
  return station;
}

/** @returns the stop's time zone, an empty string if it uses the feed's, or undefined if it is invalid */
function zoneOf({ id, line, timezone }: Stop, findings: Findings): string | undefined {
  try {
    return timezone === '' ? '' : checkTimezone(timezone.replaceAll(' ', '_'));
  } catch {
    const message = `stop_timezone "${timezone}" of ${id} is not a valid time zone, such as Europe/Berlin`;
    findings.warn('BAD_TIMEZONE', 'stops.txt', line, message);
    return undefined;
  }
}

function stationName(stop: Stop, findings: Findings): string {
  const name = [...(stop.name === '' ? stop.id : stop.name)];
  if (name.length <= NAME_LENGTH_MAX) return name.join('');
  findings.warn(
    'BAD_VALUE',
    'stops.txt',
    stop.line,
    `the name of ${stop.id} is cut to ${NAME_LENGTH_MAX} characters`,
  );
  return name.slice(0, NAME_LENGTH_MAX).join('');
}
