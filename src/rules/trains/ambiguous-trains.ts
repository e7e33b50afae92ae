/**
 * The plain keys in which an import records its ambiguous trains, so that `railkv status` can report them. There is one key for each
 * date and line. The keys are not under `railkv/`, because the role `railway` may not write there.
 */
import { z } from 'zod';
import { parseJson } from '../../env/json.js';

export const AMBIGUOUS_KEYS = {
  from: 'railkv-timetable/ambiguous/',
  to: 'railkv-timetable/ambiguous0',
} as const;

/** The runs that the feed has changed, and that an import could not amend. Their records have the same form. */
export const UNAMENDED_KEYS = {
  from: 'railkv-timetable/unamended/',
  to: 'railkv-timetable/unamended0',
} as const;

/** The portions of a train that have the same coaches. */
export const SHARED_SEATS_KEYS = {
  from: 'railkv-timetable/shared-seats/',
  to: 'railkv-timetable/shared-seats0',
} as const;

export type RecordKeys = typeof AMBIGUOUS_KEYS | typeof UNAMENDED_KEYS | typeof SHARED_SEATS_KEYS;

const schema = z.object({ line: z.string(), date: z.string(), count: z.number(), example: z.string() });
export type AmbiguousTrains = z.output<typeof schema>;

export const RESOLVE_AMBIGUITY =
  'for each train, import its dates with --amend --match TRAIN=PUBLISHED if it is that published train, or with --match TRAIN=new if it is another train';

/** Returns the records of a scan of `AMBIGUOUS_KEYS`, by key. A value that another program wrote is ignored. */
export async function readAmbiguous(
  pairs: AsyncIterable<{ readonly key: string; readonly value: Uint8Array }>,
): Promise<ReadonlyMap<string, AmbiguousTrains>> {
  const records = new Map<string, AmbiguousTrains>();
  for await (const { key, value } of pairs) {
    const record = schema.safeParse(parseJson(value)).data;
    if (record !== undefined) records.set(key, record);
  }
  return records;
}
