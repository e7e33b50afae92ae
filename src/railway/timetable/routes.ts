/**
 * Reads a feed's agencies and routes, and assigns each route to a line. The caller chooses whether a line is a route (the
 * default), an agency, or a value in some column of routes.txt.
 */

import { checkTimezone } from '../../text/dates.js';
import { columnName } from '../../text/table-form.js';
import { readTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import { type Findings, TimetableError } from './finding.js';
import { type Mode, modeOf } from './transport-mode.js';

export interface FeedRoute {
  readonly id: string;
  /** The line id. Empty if the `lineBy` column has no value for this route. */
  readonly line: string;
  readonly lineName: string;
  readonly mode: Mode;
  /** The unparsed route_type. */
  readonly routeType: string;
  readonly shortName: string;
  readonly longName: string;
  /** The route's value in the `numberBy` column. Empty if routes.txt has no such column. */
  readonly number: string;
}

export interface RouteColumns {
  /** How routes are grouped into lines: by `route`, `agency` or a column of routes.txt. */
  readonly lineBy: string;
  /** The column of trips.txt or routes.txt that holds train numbers. If undefined, the numbers are detected. */
  readonly numberBy: string | undefined;
}

export interface Agencies {
  readonly timezone: string;
  readonly names: ReadonlyMap<string, string>;
  /** If the feed has exactly one agency, its id. It applies to routes without an agency_id. */
  readonly only: string | undefined;
}

/** Reads agency.txt. All agencies of a feed must have the same time zone (GTFS reference, agency.txt). */
export async function readAgencies(feed: FeedSource, findings: Findings): Promise<Agencies> {
  const names = new Map<string, string>();
  let timezone: string | undefined;
  const required = ['agency_name', 'agency_timezone'];
  for await (const row of readTable(feed, 'agency.txt', { required }, findings)) {
    const zone = row.get('agency_timezone');
    try {
      checkTimezone(zone);
    } catch {
      findings.fail(
        'BAD_TIMEZONE',
        'agency.txt',
        row.line,
        `"${zone}" is not a valid time zone, such as Europe/Berlin`,
      );
    }
    if (timezone !== undefined && timezone !== zone)
      findings.fail(
        'TIMEZONES_DIFFER',
        'agency.txt',
        row.line,
        `time zone ${zone} differs from ${timezone} above: all agencies of a feed must have the same one`,
      );
    timezone = zone;
    const id = row.get('agency_id');
    if (names.has(id))
      findings.warn('DUPLICATE_ID', 'agency.txt', row.line, `agency "${id}" is defined twice`);
    names.set(id, row.get('agency_name'));
  }
  if (timezone === undefined)
    findings.fail('BAD_TIMEZONE', 'agency.txt', 0, 'the file lists no agency, so the time zone is unknown');
  return { timezone, names, only: names.size === 1 ? [...names.keys()][0] : undefined };
}

/** Reads routes.txt, by route_id. @throws TimetableError if the `lineBy` column does not exist */
export async function readRoutes(
  feed: FeedSource,
  agencies: Agencies,
  { lineBy, numberBy }: RouteColumns,
  findings: Findings,
): Promise<ReadonlyMap<string, FeedRoute>> {
  const routes = new Map<string, FeedRoute>();
  const onHeader = (columns: readonly string[]): void => {
    if (lineBy !== 'route' && lineBy !== 'agency' && !columns.map(columnName).includes(columnName(lineBy)))
      throw new TimetableError(
        `cannot group lines by ${lineBy}, which is neither route, agency, train:N nor a column of routes.txt (${columns.join(', ')})`,
      );
  };
  for await (const row of readTable(feed, 'routes.txt', { required: ['route_id'], onHeader }, findings)) {
    const id = row.get('route_id');
    if (id === '' || routes.has(id)) {
      findings.warn(
        'DUPLICATE_ID',
        'routes.txt',
        row.line,
        `route "${id}" ${id === '' ? 'has no id' : 'is defined twice'}: the row is left out`,
      );
      continue;
    }
    const agency = row.get('agency_id') || (agencies.only ?? '');
    if (!agencies.names.has(agency))
      findings.warn('UNKNOWN_AGENCY', 'routes.txt', row.line, `agency "${agency}" is not in agency.txt`);
    const routeName = row.get('route_long_name') || row.get('route_short_name') || id;
    const { line, lineName } =
      lineBy === 'route'
        ? { line: id, lineName: routeName }
        : lineBy === 'agency'
          ? { line: agency, lineName: agencies.names.get(agency) || agency }
          : { line: row.get(lineBy), lineName: row.get(lineBy) };
    if (line === '')
      findings.warn(
        'BAD_VALUE',
        'routes.txt',
        row.line,
        `route ${id} has no ${lineBy} and so belongs to no line: its trains are rejected`,
      );
    routes.set(id, {
      id,
      line,
      lineName,
      mode: modeOf(row.get('route_type')),
      routeType: row.get('route_type'),
      shortName: row.get('route_short_name'),
      longName: row.get('route_long_name'),
      number: numberBy === undefined ? '' : row.get(numberBy),
    });
  }
  return routes;
}
