/** Finds the lines of the cluster's timetable that a fare table covers. */
import type { FareTable, PairFare, Position } from './fare-table.js';
import type { TimetableNames } from './timetable-names.js';

/**
 * Returns the railway lines that have fares. Tickets on all other lines are free.
 *
 * A line is covered if a row names it, or if the rows without a line name two of its stations. One station is normally not
 * enough, because lines share junctions. The exception is a fare between a station of the line and an unknown station. It covers
 * the line, so that a mistyped station cannot make the line's tickets free.
 */
export function coveredLines(
  table: Pick<FareTable, 'pairs' | 'positions' | 'feed'>,
  names: TimetableNames,
): ReadonlySet<string> {
  const { pairs, positions, feed } = table;
  const covered = new Set<string>();
  for (const { line } of [...pairs, ...positions])
    if (line !== '') for (const id of names.lineIds(line)) covered.add(id);
  for (const pair of pairs.filter(({ line }) => line === '')) {
    const [from, to] = [names.station(pair.from).lines, names.station(pair.to).lines];
    for (const id of from.size > 0 ? from : to) if (to.size === 0 || to.has(id)) covered.add(id);
  }
  const placed = positions.filter(({ line }) => line === '').map(({ station }) => station);
  for (const stations of [placed, feed?.stations ?? []]) {
    const seen = new Set<string>();
    for (const station of new Set(stations))
      for (const id of names.station(station).lines) (seen.has(id) ? covered : seen).add(id);
  }
  return covered;
}

/**
 * Returns, by line id, the first fixed fare that seems to be meant for the line but matches none of its journeys. A row is meant for
 * the line that it names. If it names none, and one of its stations is unknown, it may be meant for every line of the other.
 */
export function strayFares({ pairs }: FareTable, names: TimetableNames): ReadonlyMap<string, PairFare> {
  const stray = new Map<string, PairFare>();
  for (const pair of pairs) {
    const [from, to] = [names.station(pair.from).lines, names.station(pair.to).lines];
    const both = [...from].filter((id) => to.has(id));
    const named = pair.line === '' ? undefined : names.lineIds(pair.line);
    if ((named ?? both).some((id) => both.includes(id))) continue;
    // A line that is not imported yet usually starts at an existing station, so an unknown line needs both stations.
    const known = from.size > 0 && to.size > 0 ? [] : [...from, ...to];
    const meant = named === undefined ? known : named.length > 0 ? named : both;
    for (const id of meant) if (!stray.has(id)) stray.set(id, pair);
  }
  return stray;
}

/**
 * Returns the positions whose line is unknown, each with the id of a line that it may be meant for. That line calls at all stations
 * of the unknown one. A line that is not imported yet has further stations.
 */
export function strayPositions({ positions }: FareTable, names: TimetableNames): [string, Position][] {
  const unknown = positions.filter(({ line }) => line !== '' && names.lineIds(line).length === 0);
  return [...Map.groupBy(unknown, ({ line }) => line).values()].flatMap((rows) => {
    const meant = rows.map(({ station }) => names.station(station).lines).reduce((a, b) => a.intersection(b));
    return [...meant].flatMap((id) => rows.map((row): [string, Position] => [id, row]));
  });
}

/**
 * Returns the lines that rows with an unknown line name may be meant for, judging by the rows' stations. Such a row may be for a
 * line that is not imported yet, but its line name may also be mistyped. The returned lines are treated as having fares, so that
 * a typing error does not make their tickets free.
 */
export function linesInDoubt(table: FareTable, names: TimetableNames): ReadonlySet<string> {
  const withoutLine = <Row extends { readonly line: string }>(rows: readonly Row[]): Row[] =>
    rows.flatMap((row) =>
      row.line !== '' && names.lineIds(row.line).length === 0 ? [{ ...row, line: '' }] : [],
    );
  const isKnown = (station: string): boolean => names.station(station).lines.size > 0;
  // Both stations must be known. One known station does not suggest a typing error, because a future line usually starts at an
  // existing station.
  const pairs = withoutLine(table.pairs).filter(({ from, to }) => isKnown(from) && isKnown(to));
  return coveredLines({ pairs, positions: withoutLine(table.positions) }, names);
}
