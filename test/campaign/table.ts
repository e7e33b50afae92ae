/** Shows for each job what has run on a commit, or else on its nearest ancestor. */
import type { Job } from './jobs.js';
import type { Attempt, Records } from './records.js';

export interface Row {
  readonly job: string;
  /** The result on the commit itself. */
  readonly result: 'passed' | 'failed' | 'not run';
  /** The last attempt on the commit, or else on its nearest ancestor that has one. */
  readonly last?: Attempt & { readonly log: string; readonly earlierFailures: number };
}

/** @param history The commit, followed by its ancestors. */
export function rowsOf(jobs: readonly Job[], records: Records, history: readonly string[]): Row[] {
  const attempts = records.read(history);
  return jobs.map(({ name }): Row => {
    const [last, ...earlier] = attempts.filter(({ job }) => job === name);
    if (last === undefined) return { job: name, result: 'not run' };
    const earlierFailures = earlier.filter(({ commit, failure }) => commit === last.commit && failure).length;
    return {
      job: name,
      result: last.commit !== history[0] ? 'not run' : last.failure ? 'failed' : 'passed',
      last: { ...last, log: records.logOf(last), earlierFailures },
    };
  });
}

export const shortHash = (commit: string): string => commit.slice(0, 8);

function remarksOf({ result, last }: Row): string {
  if (last === undefined) return '';
  return [
    result === 'not run' && `${last.failure ? 'failed' : 'passed'} on ${shortHash(last.commit)}`,
    last.earlierFailures > 0 && `earlier failures on the same commit: ${last.earlierFailures}`,
    last.failure && `${last.failure}: ${last.log}`,
  ]
    .filter(Boolean)
    .join('; ');
}

export function renderTable(rows: readonly Row[], commit: string): string {
  const width = Math.max('JOB'.length, ...rows.map(({ job }) => job.length));
  const line = (job: string, result: string, seconds: string, remarks: string): string =>
    `${job.padEnd(width)}  ${result.padEnd(7)}  ${seconds.padStart(7)}  ${remarks}`.trimEnd();
  const totals = (['passed', 'failed', 'not run'] as const).map(
    (wanted) => `${rows.filter(({ result }) => result === wanted).length} ${wanted}`,
  );
  const minutes = Math.round(rows.reduce((sum, { last }) => sum + (last?.seconds ?? 0), 0) / 60);
  return [
    line('JOB', 'RESULT', 'SECONDS', 'REMARKS'),
    ...rows.map((row) => line(row.job, row.result, String(row.last?.seconds ?? ''), remarksOf(row))),
    `\non ${shortHash(commit)}: ${totals.join(', ')}; the recorded durations add up to ${minutes} minutes`,
  ].join('\n');
}
