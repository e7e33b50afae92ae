/**
 * Checks the requested dates against the validity period in feed_info.txt. The calendar may extend beyond that period, but its
 * trains are then likely to change, so a ticket might be sold for a train that does not run.
 */
import { readAdvisoryTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import { Findings } from './finding.js';
import { SpelledDates } from './spelled-dates.js';

const FILE = 'feed_info.txt';
const CONSEQUENCE = 'the validity period may be unchecked';
const VALID_ONLY = 'the timetable is valid only';

/** Warns if any date from `from` to `to` (inclusive, YYYY-MM-DD) is outside the feed's validity period. */
export async function checkPeriod(
  feed: FeedSource,
  from: string,
  to: string,
  findings: Findings,
): Promise<void> {
  const own = new Findings();
  const rows = readAdvisoryTable(feed, FILE, { required: ['feed_end_date'] }, own, CONSEQUENCE);
  for await (const row of rows) {
    const texts = [row.get('feed_start_date'), row.get('feed_end_date')];
    const dates = new SpelledDates(texts);
    const [start, end] = texts.map((text) => {
      const [date, ...others] = dates.read(text);
      if (date !== undefined && others.length === 0) return date;
      if (text !== '')
        findings.warn(
          'BAD_VALUE',
          FILE,
          row.line,
          `the date "${text}" is invalid or ambiguous: write it as YYYYMMDD`,
        );
      return undefined;
    });
    if (end !== undefined && to > end)
      findings.warn(
        'OUTSIDE_PERIOD',
        FILE,
        row.line,
        `${VALID_ONLY} until ${end}, but the import ends on ${to}`,
      );
    else if (start !== undefined && from < start)
      findings.warn(
        'OUTSIDE_PERIOD',
        FILE,
        row.line,
        `${VALID_ONLY} from ${start}, but the import starts on ${from}`,
      );
  }
  // The period is optional, so a file without its columns is valid.
  for (const { code, line, message } of own.list())
    if (code !== 'MISSING_COLUMN') findings.warn(code, FILE, line, message);
}
