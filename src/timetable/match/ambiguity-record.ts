/**
 * Records the ambiguous trains in plain keys, so that `railkv status` can report them. There is one key for each date and line. The
 * keys are not under `railkv/`, because the role `railway` may not write there.
 */
import { z } from 'zod';
import type { CallOptions, RailkvClient } from '../../client/index.js';
import { groupBy } from '../group-by.js';
import type { Ambiguity } from './match-date.js';
import type { MatchedFeed } from './match-feed.js';

const PREFIX = 'railkv-timetable/ambiguous/';
const END = 'railkv-timetable/ambiguous0';
const CANDIDATES_SHOWN = 3;

const schema = z.object({ line: z.string(), date: z.string(), count: z.number(), example: z.string() });
export type AmbiguousTrains = z.output<typeof schema>;

export function describeAmbiguity({ run, departs, candidates }: Ambiguity): string {
  const names = candidates.slice(0, CANDIDATES_SHOWN).map(({ line, train }) => `${train} of line ${line}`);
  const more = candidates.length - names.length;
  return `${run.train} (${departs} on ${run.date}) may be the published train ${names.join(' or ')}${more > 0 ? ` or ${more} more` : ''}`;
}

export const RESOLVE_AMBIGUITY =
  'for each train, import its dates with --amend --match TRAIN=PUBLISHED if it is that published train, or with --match TRAIN=new if it is another train';

/** Returns the records by key. A value that another program wrote is ignored. */
export async function readAmbiguous(
  kv: Pick<RailkvClient['kv'], 'scan'>,
  call: CallOptions = {},
): Promise<ReadonlyMap<string, AmbiguousTrains>> {
  const records = new Map<string, AmbiguousTrains>();
  for await (const { key, value } of kv.scan({ ...call, from: PREFIX, to: END })) {
    const record = schema.safeParse(parseJson(Buffer.from(value).toString())).data;
    if (record !== undefined) records.set(key, record);
  }
  return records;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Replaces the records of the feed's lines and dates, and deletes those of dates before `expiredBefore`. */
export async function recordAmbiguous(
  kv: Pick<RailkvClient['kv'], 'scan' | 'put' | 'delete'>,
  { ambiguous, lineIds, timetable }: MatchedFeed,
  expiredBefore: string,
): Promise<void> {
  const stored = await readAmbiguous(kv);
  const wanted = groupBy(ambiguous, ({ run }) => [`${PREFIX}${run.date}/${run.line}`]);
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
