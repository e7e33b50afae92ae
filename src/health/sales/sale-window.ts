/** Finds out whether the published timetable is about to run out, which happens if nothing imports further dates. */
import type { CallOptions, Line, RailkvClient } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { addDays } from '../../rules/dates.js';
import { dateIn } from '../../text/time-zones.js';
import type { Problem } from '../problem.js';

/** The timetable is about to run out if it has no train this many days ahead. The margin lets staff react even after a weekend. */
const DAYS_AHEAD_MIN = 3;
/** A whole week is checked, because a railway may run on some weekdays only. */
const DAYS_CHECKED = 7;
const LINES_MAX = 100;
const READS_IN_FLIGHT = 8;

/** The dates, inclusive, on which no run is published. */
export interface EmptyDates {
  readonly first: string;
  readonly last: string;
  /** True if the cluster has more lines than were checked. */
  readonly isSample: boolean;
}

/**
 * Returns the checked future dates if none of them has a published train. The search ends at the first train that it finds, so it
 * needs only a few reads if the timetable reaches far enough ahead.
 * @throws RailkvError if a read fails.
 */
export async function findEmptyDates(
  client: RailkvClient,
  lines: readonly Line[],
  nowMs: number,
  call: CallOptions,
): Promise<EmptyDates | undefined> {
  const first = addDays(dateIn('UTC', nowMs), DAYS_AHEAD_MIN);
  const dates = Array.from({ length: DAYS_CHECKED }, (_, day) => addDays(first, day));
  const served = lines.length > LINES_MAX ? lines.filter(({ withdrawn }) => !withdrawn) : lines;
  const step = Math.ceil(served.length / LINES_MAX);
  const checked = served.filter((_, at) => at % step === 0);
  const reads = dates.flatMap((date) => checked.map(({ line }) => ({ line, date })));
  const found = new Set<string>();
  await inParallel(reads, READS_IN_FLIGHT, async ({ line, date }) => {
    if (found.size > 0) return;
    for await (const { cancelled } of client.tickets.runs(line, { ...call, date }))
      if (!cancelled) return void found.add(date);
  });
  return found.size > 0
    ? undefined
    : { first, last: addDays(first, DAYS_CHECKED - 1), isSample: checked.length < lines.length };
}

export const windowShort = ({ first, last, isSample }: EmptyDates): Problem => ({
  kind: 'window-short',
  subject: 'timetable',
  message: `no train is published from ${first} to ${last}${isSample ? ' on a sample of the lines' : ''}, so buyers will soon have nothing to buy`,
  next: 'keep further dates on sale with railkv timetable follow FEED --days N; if it runs already, read its output',
});
