/**
 * Checks the requested dates against the validity period in feed_info.txt. The calendar may extend beyond that period, but its
 * trains are then likely to change, so a ticket might be sold for a train that does not run.
 */
import { readTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import { Findings, TimetableError } from './finding.js';
import { SpelledDates } from './spelled-dates.js';

/** Warns if any date from `from` to `to` (inclusive, YYYY-MM-DD) is outside the feed's validity period. */
export async function checkPeriod(
  feed: FeedSource,
  from: string,
  to: string,
  findings: Findings,
): Promise<void> {
  if (!feed.has('feed_info.txt')) return;
  const required = ['feed_end_date'];
  try {
    // Discard this file's own findings, because errors in it affect no train.
    for await (const row of readTable(feed, 'feed_info.txt', { required }, new Findings())) {
      const texts = [row.get('feed_start_date'), row.get('feed_end_date')];
      const dates = new SpelledDates(texts);
      const [start, end] = texts.map((text) => {
        const [date, ...others] = dates.read(text);
        return others.length === 0 ? date : undefined;
      });
      if (end !== undefined && to > end)
        findings.warn(
          'OUTSIDE_PERIOD',
          'feed_info.txt',
          row.line,
          `${VALID_ONLY} until ${end}, but the import ends on ${to}`,
        );
      else if (start !== undefined && from < start)
        findings.warn(
          'OUTSIDE_PERIOD',
          'feed_info.txt',
          row.line,
          `${VALID_ONLY} from ${start}, but the import starts on ${from}`,
        );
    }
  } catch (error) {
    if (!(error instanceof TimetableError)) throw error;
  }
}

const VALID_ONLY = 'the timetable is valid only';
