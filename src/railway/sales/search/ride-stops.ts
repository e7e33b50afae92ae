/** The rule by which a train serves two stations, for the lists of running and of cancelled trains. */
import type { StopUse } from '../../../client/index.js';

interface Call {
  readonly station: string;
  readonly boarding?: StopUse | undefined;
  readonly alighting?: StopUse | undefined;
}

/** Returns the stops of each ride between two stations. A train that calls twice at the origin is boarded at the later call. */
export function stopPairs(
  stops: readonly Call[],
  origin: string,
  destination: string,
): [from: number, to: number][] {
  const pairs: [number, number][] = [];
  for (let at = 0, from = -1; at < stops.length; at += 1) {
    const stop = stops[at]!;
    if (stop.station === origin) {
      if (stop.boarding !== 'none') from = at;
    } else if (from >= 0 && stop.station === destination && stop.alighting !== 'none') {
      pairs.push([from, at]);
      from = -1;
    }
  }
  return pairs;
}
