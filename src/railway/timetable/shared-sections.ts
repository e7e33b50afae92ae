/** Finds trips that run together for a part of their way. They are either one train that is listed twice, or a train that divides or merges. */
import { numbersOf } from '../../rules/trains/train-names.js';
import { groupBy } from './group-by.js';
import type { FeedTrip } from './trips.js';

/**
 * Returns the indexes in both trips of their calls at the same station and time, if there are at least two. One station is not enough,
 * because trains with the same name that run in opposite directions can meet there.
 */
export function sharedCalls(a: FeedTrip, b: FeedTrip): readonly (readonly [number, number])[] {
  if ((a.times[0] ?? 0) > (b.times.at(-1) ?? 0) || (b.times[0] ?? 0) > (a.times.at(-1) ?? 0)) return [];
  const shared: [number, number][] = [];
  for (const [at, station] of a.stations.entries())
    for (const [other, same] of b.stations.entries())
      if (
        station.code === same.code &&
        (a.times[2 * at] === b.times[2 * other] || a.times[2 * at + 1] === b.times[2 * other + 1])
      )
        shared.push([at, other]);
  return shared.length > 1 ? shared : [];
}

/** Whether the trips begin or end on different branches: neither calls at the other's terminus on that side. */
export function diverge(a: FeedTrip, b: FeedTrip): boolean {
  const lacks = ({ stations }: FeedTrip, other: FeedTrip, end: number): boolean =>
    !stations.some(({ code }) => code === other.stations.at(end)?.code);
  return [0, -1].some((end) => lacks(a, b, end) && lacks(b, a, end));
}

/** Returns the pairs of one date's trains that run together, and have the same number or block_id. */
export function* overlappingTrains(trips: readonly FeedTrip[]): Generator<[FeedTrip, FeedTrip]> {
  const related = groupBy(trips, ({ number, block }) => [
    ...numbersOf(number),
    ...(block === '' ? [] : [`\n${block}`]),
  ]);
  for (const group of related.values())
    for (const [at, trip] of group.entries())
      for (let other = 0; other < at; other += 1)
        if (sharedCalls(group[other]!, trip).length > 0) yield [group[other]!, trip];
}
