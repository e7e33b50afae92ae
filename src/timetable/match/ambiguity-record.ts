/** Describes the ambiguous trains of an import, and records them in the cluster for `railkv status`. */
import type { RailkvClient } from '../../client/index.js';
import { AMBIGUOUS_KEYS, readAmbiguous } from '../../proto/ambiguous-trains.js';
import { groupBy } from '../group-by.js';
import type { Ambiguity } from './match-date.js';
import type { MatchedFeed } from './match-feed.js';

const CANDIDATES_SHOWN = 3;

export function describeAmbiguity({ run, departs, candidates }: Ambiguity): string {
  const names = candidates.slice(0, CANDIDATES_SHOWN).map(({ line, train }) => `${train} of line ${line}`);
  const more = candidates.length - names.length;
  return `${run.train} (${departs} on ${run.date}) may be the published train ${names.join(' or ')}${more > 0 ? ` or ${more} more` : ''}`;
}

/** Replaces the records of the feed's lines and dates, and deletes those of dates before `expiredBefore`. */
export async function recordAmbiguous(
  kv: Pick<RailkvClient['kv'], 'scan' | 'put' | 'delete'>,
  { ambiguous, lineIds, timetable }: MatchedFeed,
  expiredBefore: string,
): Promise<void> {
  const stored = await readAmbiguous(kv.scan({ ...AMBIGUOUS_KEYS, read: 'linearizable' }));
  const wanted = groupBy(ambiguous, ({ run }) => [`${AMBIGUOUS_KEYS.from}${run.date}/${run.line}`]);
  for (const [key, [first, ...others]] of wanted) {
    if (first === undefined) continue;
    const { line, date } = first.run;
    const value = JSON.stringify({ line, date, count: 1 + others.length, example: describeAmbiguity(first) });
    if (JSON.stringify(stored.get(key)) !== value) await kv.put(key, value);
  }
  for (const [key, { line, date }] of stored) {
    const isCovered = lineIds.has(line) && timetable.dates.some((each) => each.date === date);
    if (!wanted.has(key) && (isCovered || date < expiredBefore)) await kv.delete(key);
  }
}
