/** Finds the lines of the cluster's timetable that a fare table covers. */
import type { FareTable } from './fare-table.js';
import type { TimetableNames } from './timetable-names.js';

/**
 * A line is covered if a row names it, or if the rows without a line name two of its stations. One station is not enough, because
 * lines share junctions. A fare whose other station is unknown counts too, so that a typing error cannot make a line free.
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
 * Returns the lines that the rows of unknown lines would cover if they named no line. Such rows may be meant for a line that is not
 * imported yet, but they may also mistype the name of one of these lines, which must not make its seats free.
 */
export function linesInDoubt(table: FareTable, names: TimetableNames): ReadonlySet<string> {
  const withoutLine = <Row extends { readonly line: string }>(rows: readonly Row[]): Row[] =>
    rows.flatMap((row) =>
      row.line !== '' && names.lineIds(row.line).length === 0 ? [{ ...row, line: '' }] : [],
    );
  const isKnown = (station: string): boolean => names.station(station).lines.size > 0;
  // One shared station is no sign of a typing error here, because a future line usually starts at an existing station.
  const pairs = withoutLine(table.pairs).filter(({ from, to }) => isKnown(from) && isKnown(to));
  return coveredLines({ pairs, positions: withoutLine(table.positions) }, names);
}
