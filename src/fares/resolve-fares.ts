/** Resolves a fare table against the cluster's timetable, and finds the lines that it covers. */
import type { ReadCallOptions } from '../client/index.js';
import type { FareTable } from './fare-table.js';
import { type Catalogue, TimetableNames } from './timetable-names.js';

/**
 * Returns the ids of the registered lines that have fares.
 * @throws RailkvError if the cluster does not respond
 */
export async function linesWithFares(
  table: FareTable,
  catalogue: Catalogue,
  call?: ReadCallOptions,
): Promise<ReadonlySet<string>> {
  return coveredLines(table, await TimetableNames.lookUp(table, catalogue, call));
}

/**
 * A line is covered if a row names it, or if the rows without a line name two of its stations. One station is not enough, because
 * lines share junctions. A fare whose other station is unknown counts too, so that a typing error cannot make a line free.
 */
export function coveredLines(table: FareTable, names: TimetableNames): ReadonlySet<string> {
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
