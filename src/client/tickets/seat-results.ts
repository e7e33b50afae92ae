/** Converts between the protobuf messages of seat maps and blocks and the SDK's plain types. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { seatName } from '../../rules/orders/passenger-choices.js';
import type { BlockRequest, SeatMap } from '../types/seat-types.js';
import { coachFrom, runDetailFrom } from './ticket-results.js';

/** @throws RailkvError INVALID_REQUEST for a number that the encoder would silently change */
export function setBlockFrom(request: BlockRequest): pb.SetBlock.$Properties {
  const { run, name, fromStop, toStop, seats, quota = false, untilMs } = request;
  const [names, count] = typeof seats === 'number' ? [[], seats] : [[...seats], 0];
  for (const [field, value] of Object.entries({ fromStop, toStop, seats: count }))
    if (value !== value >>> 0) throw invalid(field, `${field} is ${value}: pass a whole number from 0`);
  if (untilMs !== undefined && !(Number.isSafeInteger(untilMs) && untilMs > 0))
    throw invalid('untilMs', `untilMs is ${untilMs}: pass whole milliseconds since the epoch, or omit it`);
  return {
    run: { line: run.line, train: run.train, date: run.date },
    block: { name, class: request.class, fromStop, toStop, seats: names, quota, untilMs: untilMs ?? 0 },
    count,
  };
}

const invalid = (field: string, message: string): RailkvError =>
  new RailkvError('INVALID_REQUEST', message, { metadata: { field } });

export function seatMapFrom(response: pb.GetRunResponse): SeatMap {
  const { run, asOf } = runDetailFrom(response);
  const free = response.seatMap?.free ?? [];
  return {
    run,
    coaches: response.coaches
      .map(coachFrom)
      .toSorted((a, b) => a.number - b.number)
      .map((coach) => ({
        ...coach,
        free: free.filter((name) => name.startsWith(seatName(coach.number, ''))),
      })),
    asOf,
  };
}
