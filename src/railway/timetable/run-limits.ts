/**
 * Checks the store's limits on values that the importer derives from a feed, such as a line id with its --railway prefix. The values
 * that a feed gives directly are checked where they are read.
 */

import { NAME_LENGTH_MAX, STOP_TIME_S_MAX, STOPS_MAX } from '../../rules/trains/run-limits.js';
import type { TripProblem } from './calls.js';
import { publishedId } from './stations.js';
import type { FeedTrip } from './trips.js';

/** Checks the prefixed line id, the stops of a through train, and the times that frequencies.txt may have shifted. */
export function limitProblem(trip: FeedTrip, railway: string | undefined): TripProblem | undefined {
  if (trip.stations.length > STOPS_MAX) {
    const message = `the through train has ${trip.stations.length} stops: a run has at most ${STOPS_MAX}`;
    return { reason: 'TOO_MANY_STOPS', file: 'trips.txt', fileLine: trip.fileLine, message };
  }
  if ((trip.times.at(-1) ?? 0) <= STOP_TIME_S_MAX)
    return lengthProblem(trip, publishedId(railway)(trip.route.line));
  const message = `the train ends more than ${STOP_TIME_S_MAX / 86_400} days after the start of its date`;
  return { reason: 'BAD_TIME', file: 'trips.txt', fileLine: trip.fileLine, message };
}

export function lengthProblem({ fileLine }: FeedTrip, name: string): TripProblem | undefined {
  if ([...name].length <= NAME_LENGTH_MAX) return undefined;
  const message = `"${name}" cannot be a name: it has more than ${NAME_LENGTH_MAX} characters`;
  return { reason: 'BAD_NAME', file: 'trips.txt', fileLine, message };
}
