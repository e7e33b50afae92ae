/** Decides at which station of a city a journey on each run begins or ends, if the run calls at several. */
import { CLOSED, type DayIndex } from './day-index.js';

/**
 * Flags the hops at which a passenger should not board (`from`) or alight (`to`), because a longer ride on the same run uses a
 * station that ranks at least as well.
 * @param ranks See `PlanItinerariesRequest.from_ranks`.
 * @returns the flags by hop, or undefined if all stations are equal
 */
export function passedOver(
  index: DayIndex,
  end: 'from' | 'to',
  codes: readonly string[],
  ranks: readonly number[] = [],
): Uint8Array | undefined {
  if (codes.length < 2 || !ranks.some((rank) => rank > 0)) return undefined;
  const { starts, [end]: stations } = index;
  const rankOf = new Map(
    codes.map((code, at) => [index.network.numbers.get(code) ?? CLOSED, ranks[at] ?? 0]),
  );
  rankOf.delete(CLOSED);
  const flags = new Uint8Array(stations.length);
  const { byStation, arriving } = index;
  const runsAt = (station: number): Int32Array =>
    end === 'to'
      ? arriving[station]!
      : byStation.run.subarray(byStation.starts[station], byStation.starts[station + 1]);
  for (const run of new Set([...rankOf.keys()].flatMap((station) => [...runsAt(station)]))) {
    const [first, last] = [starts[run]!, starts[run + 1]! - 1];
    let best = Infinity;
    for (let step = 0; step <= last - first; step += 1) {
      const at = end === 'from' ? first + step : last - step;
      const rank = rankOf.get(stations[at]!);
      // A run that has left the city may return much later, as a ring line does. Only an exact match is worth that ride.
      if (rank === undefined) {
        if (best > 0 && stations[at] !== CLOSED) best = Infinity;
      } else if (rank > 0 && best <= rank) flags[at] = 1;
      else best = rank;
    }
  }
  return flags;
}
