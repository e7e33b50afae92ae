/** Shows for each job what has run on a commit, or else on its nearest ancestor. */
import { isMissed } from '../figures.js';
import type { Job } from './jobs.js';
import type { Attempt, Records } from './records.js';

export interface History {
  readonly commit: string;
  /** The commit and its ancestors, the nearest first. */
  readonly commits: readonly string[];
  /** Returns whether the changes since an ancestor void the job's result. */
  readonly voids: (job: Job, ancestor: string) => boolean;
}

export interface Row {
  readonly job: string;
  /** The result on the commit, or on an ancestor that differs from it only in documents and tests that the job does not use. */
  readonly result: 'passed' | 'failed' | 'not run';
  /** The last attempt on the commit, or else on its nearest ancestor that has one. */
  readonly last?: Attempt & { readonly log: string; readonly earlierFailures: number };
}

export function rowsOf(jobs: readonly Job[], records: Records, history: History): Row[] {
  const attempts = records.read(history.commits);
  return jobs.map((job): Row => {
    const { name } = job;
    const [last, ...earlier] = attempts.filter((attempt) => attempt.job === name);
    if (last === undefined) return { job: name, result: 'not run' };
    const counts = ({ commit }: Attempt): boolean => !history.voids(job, commit);
    const earlierFailures = earlier.filter(
      (each) => each.failure && (each.commit === last.commit || counts(each)),
    ).length;
    return {
      job: name,
      result: !counts(last) ? 'not run' : last.failure ? 'failed' : 'passed',
      last: { ...last, log: records.logOf(last), earlierFailures },
    };
  });
}

export const shortHash = (commit: string): string => commit.slice(0, 8);

function remarksOf({ result, last }: Row, commit: string): string {
  if (last === undefined) return '';
  return [
    result === 'not run' && `${last.failure ? 'failed' : 'passed'} on ${shortHash(last.commit)}`,
    result !== 'not run' && last.commit !== commit && `ran on ${shortHash(last.commit)}, with the same code`,
    last.earlierFailures > 0 && `earlier failures on the same code: ${last.earlierFailures}`,
    ...(last.figures ?? []).filter(isMissed),
    last.failure && `${last.failure}: ${last.log}`,
  ]
    .filter(Boolean)
    .join('; ');
}

export function renderTable(
  rows: readonly Row[],
  commit: string,
  usual: ReadonlyMap<string, number>,
): string {
  const width = Math.max('JOB'.length, ...rows.map(({ job }) => job.length));
  const line = (job: string, result: string, usually: string, seconds: string, remarks: string): string =>
    `${job.padEnd(width)}  ${result.padEnd(7)}  ${usually.padStart(5)}  ${seconds.padStart(7)}  ${remarks}`.trimEnd();
  const totals = (['passed', 'failed', 'not run'] as const).map(
    (wanted) => `${rows.filter(({ result }) => result === wanted).length} ${wanted}`,
  );
  return [
    line('JOB', 'RESULT', 'USUAL', 'SECONDS', 'REMARKS'),
    ...rows.map((row) =>
      line(
        row.job,
        row.result,
        String(usual.get(row.job) ?? ''),
        String(row.last?.seconds ?? ''),
        remarksOf(row, commit),
      ),
    ),
    `\non ${shortHash(commit)}: ${totals.join(', ')}`,
  ].join('\n');
}
