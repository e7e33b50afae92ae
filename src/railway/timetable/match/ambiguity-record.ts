/** Describes the ambiguous trains and the shared seats of an import, and records them in the cluster for `railkv status`. */

import type { RailkvClient, RunKey } from '../../../client/index.js';
import type { RecordKeys } from '../../../rules/trains/ambiguous-trains.js';
import { AMBIGUOUS_KEYS, readAmbiguous, SHARED_SEATS_KEYS } from '../../../rules/trains/ambiguous-trains.js';
import type { Ambiguity } from './match-date.js';
import type { MatchedFeed } from './match-feed.js';
import { describeShared, needsAction } from './portion-report.js';

const CANDIDATES_SHOWN = 3;

export function describeAmbiguity({ run, departs, candidates }: Ambiguity): string {
  const names = candidates
    .slice(0, CANDIDATES_SHOWN)
    .map(({ line, train, date }) => `${train} of line ${line}${date === run.date ? '' : ` on ${date}`}`);
  const more = candidates.length - names.length;
  return `${run.train} (${departs} on ${run.date}) may be the published train ${names.join(' or ')}${more > 0 ? ` or ${more} more` : ''}`;
}

/** Replaces the records of the feed's lines and dates, and deletes those of dates before `expiredBefore`. */
export async function recordAmbiguous(
  kv: Pick<RailkvClient['kv'], 'scan' | 'put' | 'delete'>,
  { ambiguous, shared, lineIds, timetable }: MatchedFeed,
  expiredBefore: string,
): Promise<void> {
  const isOutdated = (line: string, date: string): boolean =>
    date < expiredBefore || (lineIds.has(line) && timetable.dates.some((each) => each.date === date));
  const doubts = ambiguous.map((each) => ({ run: each.run, example: describeAmbiguity(each) }));
  await replaceRecords(kv, AMBIGUOUS_KEYS, doubts, isOutdated);
  const portions = shared
    .filter(needsAction)
    .map((each) => ({ run: each.run, example: describeShared(each) }));
  await replaceRecords(kv, SHARED_SEATS_KEYS, portions, isOutdated);
}

/** Writes one record for each line and date of `runs`, and deletes the other records that are outdated. */
export async function replaceRecords(
  kv: Pick<RailkvClient['kv'], 'scan' | 'put' | 'delete'>,
  keys: RecordKeys,
  runs: readonly { readonly run: RunKey; readonly example: string }[],
  isOutdated: (line: string, date: string) => boolean,
): Promise<void> {
  const stored = await readAmbiguous(kv.scan({ ...keys, read: 'linearizable' }));
  const wanted = Map.groupBy(runs, ({ run }) => `${keys.from}${run.date}/${run.line}`);
  for (const [key, [first, ...others]] of wanted) {
    if (first === undefined) continue;
    const { line, date } = first.run;
    const value = JSON.stringify({ line, date, count: 1 + others.length, example: first.example });
    if (JSON.stringify(stored.get(key)) !== value) await kv.put(key, value);
  }
  for (const [key, { line, date }] of stored)
    if (!wanted.has(key) && isOutdated(line, date)) await kv.delete(key);
}
