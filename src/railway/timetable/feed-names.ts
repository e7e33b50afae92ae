/** The names by which options and layout rules refer to the lines, routes, stations and trains of a feed. */
import { nameMatcher } from '../../rules/name-matcher.js';
import { TimetableError } from './finding.js';
import type { FeedNames } from './layout/rule-names.js';
import type { LayoutQuery } from './layout/seat-layouts.js';
import type { FeedRoute } from './routes.js';
import { type FeedStation, publishedId } from './stations.js';
import type { TimetableOptions } from './timetable-plan.js';
import type { FeedTrip } from './trips.js';

/** The ids by which the user names a line, if they may differ from its id in the feed. */
type LineIds = ReadonlyMap<string, readonly string[]>;

interface NamedParts {
  readonly lines: readonly string[];
  readonly lineIds: LineIds;
  readonly routes: ReadonlyMap<string, FeedRoute>;
  /** By stop_id. */
  readonly stations: ReadonlyMap<string, FeedStation>;
  readonly trips: readonly FeedTrip[];
  readonly otherTrains: Iterable<string> | undefined;
}

/** Lists every name that `layoutKey` can return on any date. */
export const feedNames =
  ({ lines, lineIds, routes, stations, trips, otherTrains = [] }: NamedParts): FeedNames =>
  (key) => {
    const idsOf = (line: string): readonly string[] => lineIds.get(line) ?? [line];
    if (key === 'lines') return lines.flatMap(idsOf);
    if (key === 'routes')
      return [...routes.values()].flatMap(({ id, line }) => (id === line ? idsOf(line) : id));
    if (key === 'stations') return [...stations].flatMap(([stopId, { name }]) => [name, stopId]);
    return [...trips.map(({ train }) => train), ...otherTrains];
  };

export const layoutKey = ({ route, train, stations, stopIds }: FeedTrip, lineIds: LineIds): LayoutQuery => ({
  line: route.line,
  lineIds: lineIds.get(route.line),
  route: route.id,
  train,
  stations: [...stations.map(({ name }) => name), ...stopIds],
});

/**
 * @returns the ids in the feed of the lines that are asked for
 * @throws TimetableError if a name is neither a line of the feed nor one that it has dropped
 */
export function selectLines(
  asked: readonly string[],
  all: ReadonlySet<string>,
  lineIds: LineIds,
  { formerLines = [], railway }: TimetableOptions,
): string[] {
  const idsOf = (line: string): readonly string[] => lineIds.get(line) ?? [line];
  const match = nameMatcher(all, idsOf);
  const former = nameMatcher(formerLines, (line) => [line.slice(publishedId(railway)('').length)]);
  const unknown = asked.filter((line) => match(line).length + former(line).length === 0);
  if (unknown.length === 0) return [...new Set(asked.flatMap(match))];
  const known = [...new Set([...all].flatMap(idsOf))].sort();
  throw new TimetableError(
    `the timetable has no line ${unknown.join(', ')}; it has ${known.length}, such as ${known.slice(0, 10).join(', ')}`,
  );
}
