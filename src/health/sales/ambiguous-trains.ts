/** Reports the trains that an import did not publish, because they may already be on sale, those that share their seats, and those that it could not amend. */
import { type CallOptions, type RailkvClient, RailkvError } from '../../client/index.js';
import {
  AMBIGUOUS_KEYS,
  type AmbiguousTrains,
  RESOLVE_AMBIGUITY,
  type RecordKeys,
  readAmbiguous,
} from '../../rules/trains/ambiguous-trains.js';
import { SEPARATE_COACHES } from '../../rules/trains/shared-seats.js';
import { plural } from '../../text/format.js';
import { dateIn } from '../../text/time-zones.js';
import type { Problem } from '../problem.js';

/** A date has ended in every time zone this long after it has ended in UTC. */
const DATE_ENDS_MS = 12 * 3_600_000;

/** Returns the records of dates that have not ended. Returns none if they cannot be read, because that fault is reported elsewhere. */
export async function findAmbiguous(
  { kv }: RailkvClient,
  nowMs: number,
  call: CallOptions,
  keys: RecordKeys = AMBIGUOUS_KEYS,
): Promise<AmbiguousTrains[]> {
  try {
    const first = dateIn('UTC', nowMs - DATE_ENDS_MS);
    return [...(await readAmbiguous(kv.scan({ ...call, ...keys, read: 'session' }))).values()].filter(
      ({ date }) => date >= first,
    );
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return [];
  }
}

export function ambiguousProblems(records: readonly AmbiguousTrains[] = []): Problem[] {
  const count = records.reduce((sum, each) => sum + each.count, 0);
  return records.slice(0, 1).map(({ example }) => ({
    kind: 'ambiguous-trains',
    subject: 'timetable',
    message: `${plural(count, 'run')} of the feed ${count === 1 ? 'is' : 'are'} not published, because the match with the published trains is ambiguous. For example, ${example}`,
    next: `list them with railkv timetable import FEED --from today --days N --amend --dry-run; then, ${RESOLVE_AMBIGUITY}`,
  }));
}

export function sharedSeatProblems(records: readonly AmbiguousTrains[] = []): Problem[] {
  const count = records.reduce((sum, each) => sum + each.count, 0);
  return records.slice(0, 1).map(({ example }) => ({
    kind: 'shared-seats',
    subject: 'timetable',
    message: `${plural(count, 'run')} of the feed ${count === 1 ? 'has' : 'have'} the same coaches as another portion of the train. For example, ${example}`,
    next: `list them with railkv timetable import FEED --from today --days N --amend --dry-run; then, ${SEPARATE_COACHES}`,
  }));
}

export function unamendedProblems(records: readonly AmbiguousTrains[] = []): Problem[] {
  const count = records.reduce((sum, each) => sum + each.count, 0);
  return records.slice(0, 1).map(({ example }) => ({
    kind: 'runs-unamended',
    subject: 'timetable',
    message: `the feed has changed ${plural(count, 'run')} that could be neither amended nor taken off sale, so the old timetable is still on sale. For example, ${example}`,
    next: 'use railkv run amend or railkv run cancel, and then repeat railkv timetable import FEED --from today --days N --amend, which lists the others',
  }));
}
