/** Publishes the sample timetable on a cluster's first start: two weeks of trains from tomorrow, through the normal import path. */
import { join } from 'node:path';
import type { RailkvClient } from '../../../client/index.js';
import { packageRoot } from '../../../ops/launch/package-root.js';
import { sampleLayout } from '../../../railway/timetable/layout/layout-file.js';
import { readSource, type SourceOptions } from '../../../railway/timetable/publish/source.js';
import { refusedRuns, type Tally } from '../../../railway/timetable/publish/tally.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { formatElapsed, plural } from '../../../text/format.js';
import { startProgress } from '../../output/progress.js';
import type { Terminal } from '../../terminal.js';
import { publishWithProgress } from '../timetable/publish-with-progress.js';

const SAMPLE_DAYS = 14;
export function sampleFeedPath(main: string): string {
  return join(packageRoot(main), 'examples', 'sample-feed');
}

export const sampleSource = (path: string, from: string, nowMs: number): SourceOptions => ({
  path,
  from,
  days: SAMPLE_DAYS,
  layout: sampleLayout(),
  nowMs,
});

export interface SampleOptions {
  readonly client: RailkvClient;
  readonly feed: string;
  /** The first date to publish, as YYYY-MM-DD. The sample feed's calendar covers decades, so any current date works. */
  readonly firstDate: string;
  readonly terminal: Terminal;
}

/**
 * @returns a one-line summary
 * @throws CommandFailed if any run (one train on one date) was not published
 */
export async function publishSample({ client, feed, firstDate, terminal }: SampleOptions): Promise<string> {
  const plan = await readSource(sampleSource(feed, firstDate, terminal.now()));
  const progress = startProgress(terminal, 'sample timetable', plan.runCount);
  const tally = await publishWithProgress(plan, { isWhole: false }, { client, terminal, progress });
  check(tally, feed);
  const days = plan.dates;
  return `sample timetable published: ${plural(tally.published + tally.alreadyThere, 'run')} on ${plural(tally.lines, 'line')}, ${days[0]?.date ?? ''} to ${days.at(-1)?.date ?? ''}, in ${formatElapsed(tally.elapsedMs)}`;
}

function check(tally: Tally, feed: string): void {
  const [refusal] = tally.refused.values();
  const missing = refusedRuns(tally) + tally.left;
  if (missing === 0) return;
  throw new CommandFailed(
    refusal?.reason ?? 'NO_LEADER',
    `${plural(missing, 'run')} of the sample timetable ${missing === 1 ? 'was' : 'were'} not published${refusal === undefined ? '' : `: ${refusal.message}`}`,
    { next: `run railkv start again: it resumes publishing ${feed}` },
  );
}
