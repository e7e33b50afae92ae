/** Reports the faults that imports have found in the stored settings of their sources. */
import type { CallOptions, RailkvClient } from '../../client/index.js';
import { parseJson } from '../../env/json.js';
import { NOTICE_KEYS, noticeSchema, SOURCE_KEYS, type SourceNotice } from '../../rules/trains/source-keys.js';
import type { Problem } from '../problem.js';

/** Returns the notices of the sources that are still stored. */
export async function findSourceNotices({ kv }: RailkvClient, call: CallOptions): Promise<SourceNotice[]> {
  const options = { ...call, read: 'session' } as const;
  const notices: SourceNotice[] = [];
  for await (const { value } of kv.scan({ ...options, ...NOTICE_KEYS })) {
    const notice = noticeSchema.safeParse(parseJson(value)).data;
    if (notice && (await kv.get(SOURCE_KEYS.from + notice.id, options))) notices.push(notice);
  }
  return notices;
}

export const sourceProblems = (notices: readonly SourceNotice[] = []): Problem[] =>
  notices.map(({ id, message, count }) => ({
    kind: 'source-settings',
    subject: 'timetable',
    message: `source ${id}: ${message}${count > 1 ? ` (and ${count - 1} more)` : ''}`,
    next: 'compare with railkv timetable sources, and pass the right options or files to railkv timetable import FEED',
  }));
