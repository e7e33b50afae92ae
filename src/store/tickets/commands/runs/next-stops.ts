/** Matches the stops that an Amend command lists with the stops that the run has. */
import { isDropped } from '../../../../rules/trains/plan-hash.js';
import { STOPS_MAX } from '../../limits.js';
import { dropped, type Stop } from '../../run-plan.js';
import type { Run } from '../../runs/run.js';

interface NextStops {
  /** All stops of the amended plan, or none if they do not change. */
  readonly stops: Stop[];
  readonly addedStops?: number[];
}

const INSTEAD = 'cancel it and publish another train';

/** @param inserts whether the group can insert stops  @returns the stops, or why the command is refused */
export function nextStops(run: Run, given: Stop[], inserts: boolean): NextStops | string {
  if (given.length === 0) return { stops: given };
  const { stops } = run.presentPlan;
  const indexes = indexesIn(stops, given);
  if (indexes && isMirrored(indexes, indexesIn(stops.toReversed(), given.toReversed()) ?? [], stops))
    return { stops: withDropped(stops, given, indexes) };
  const inserted = inserts && indexes === undefined ? withAdded(stops, given) : undefined;
  const onlyAdds = typeof inserted === 'object' && inserted.stops.length === given.length;
  // Orders refer to the stops, so the list can be replaced only while there is no order.
  if (!onlyAdds && !run.requests.hasOrders()) return { stops: given };
  if (inserted !== undefined) return inserted;
  return indexes === undefined
    ? `stations cannot be added or reordered, because the run has orders: ${INSTEAD}`
    : 'the train calls at a station twice, so it is unclear which call is dropped: list every stop, and forbid boarding and alighting at the dropped ones';
}

/** Whether matching from the last stop backwards gave the same result, which shows that the match is unambiguous. */
const isMirrored = (
  indexes: readonly number[],
  fromEnd: readonly number[],
  { length }: readonly Stop[],
): boolean =>
  fromEnd.toReversed().every((index, at) => indexes[at] === (index < 0 ? index : length - 1 - index));

/** Inserts the given stops that the run lacks, and drops the stops that are not given. */
function withAdded(stops: readonly Stop[], given: readonly Stop[]): NextStops | string {
  const matches = bestMatches(stops, given);
  const omitted = stops.filter((stop, at) => !matches.includes(at) && !isDropped(stop));
  const added = given.filter((_, at) => matches[at]! < 0);
  if (added.length === given.length)
    return `the run has orders, and would keep none of its stations: ${INSTEAD}`;
  if (added.some(({ station }) => omitted.some((stop) => stop.station === station)))
    return `stations cannot be reordered, because the run has orders: ${INSTEAD}`;
  if (!isMirrored(matches, bestMatches(stops.toReversed(), given.toReversed()), stops))
    return 'the train calls at a station twice, so it is unclear which call is new: change the times first, and then add the stop';
  if (stops.length + added.length > STOPS_MAX)
    return `with those that were dropped, the run would have over ${STOPS_MAX} stops: ${INSTEAD}`;

  const all = [...stops];
  const [indexes, addedStops]: [number[], number[]] = [[], []];
  for (const [at, stop] of given.entries()) {
    let index = (matches.slice(at).find((match) => match >= 0) ?? stops.length) + addedStops.length;
    if (matches[at]! < 0) {
      // Among omitted stops, the times decide the position.
      while (index - 1 > (indexes.at(-1) ?? -1) && all[index - 1]!.arrivalS > stop.arrivalS) index -= 1;
      all.splice(index, 0, stop);
      addedStops.push(index);
    }
    indexes.push(index);
  }
  return { stops: withDropped(all, given, indexes), addedStops };
}

/**
 * Returns the index in `stops` of each given stop, or -1. The matches are a longest common subsequence of the stations. Served stops
 * count before dropped stops, and equal times break a tie.
 */
function bestMatches(stops: readonly Stop[], given: readonly Stop[]): number[] {
  const best = Array.from({ length: stops.length + 1 }, () => new Array<number>(given.length + 1).fill(0));
  const ifMatched = (index: number, at: number): number => {
    const [old, next] = [stops[index]!, given[at]!];
    if (old.station !== next.station) return -1;
    const keepsTime = old.arrivalS === next.arrivalS || old.departureS === next.departureS;
    return STOPS_MAX ** (isDropped(old) ? 1 : 2) + Number(keepsTime) + best[index + 1]![at + 1]!;
  };
  for (let index = stops.length - 1; index >= 0; index -= 1)
    for (let at = given.length - 1; at >= 0; at -= 1)
      best[index]![at] = Math.max(ifMatched(index, at), best[index + 1]![at]!, best[index]![at + 1]!);
  let first = 0;
  return given.map((_, at) => {
    const match = stops.findIndex(
      (_stop, index) => index >= first && ifMatched(index, at) === best[first]![at],
    );
    if (match >= 0) first = match + 1;
    return match;
  });
}

/**
 * Matches the stops of `kept`, in order, to their earliest indexes in `stops`. Returns undefined if `kept` has a station that `stops`
 * lacks, or lists the stations in a different order.
 */
function indexesIn(stops: readonly Stop[], kept: readonly Stop[]): number[] | undefined {
  const indexes: number[] = [];
  for (const [index, { station }] of stops.entries())
    if (station === kept[indexes.length]?.station) indexes.push(index);
  return indexes.length === kept.length ? indexes : undefined;
}

/**
 * Returns the full stop list for an amendment that omits some stops. Each omitted stop keeps its index but allows no boarding or
 * alighting. Its times are made to lie between those of its neighbours.
 */
function withDropped(stops: readonly Stop[], kept: readonly Stop[], indexes: readonly number[]): Stop[] {
  let next = 0;
  let earliestS = 0;
  return stops.map((stop, index) => {
    if (index === indexes[next]) {
      const given = kept[next]!;
      next += 1;
      earliestS = given.departureS;
      return given;
    }
    const latestS = kept[next]?.arrivalS ?? Number.POSITIVE_INFINITY;
    const clamp = (timeS: number): number => Math.min(latestS, Math.max(earliestS, timeS));
    return { ...dropped(stop), arrivalS: clamp(stop.arrivalS), departureS: clamp(stop.departureS) };
  });
}
