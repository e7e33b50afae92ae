/** Runs jobs beside each other, and records a result only if the checkout was exactly one commit before and after the job. */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Ending, runLogged } from '../cluster/logged-run.js';
import { figuresIn } from '../figures.js';
import { CampaignError } from './campaign-error.js';
import { DOCUMENT_PATHSPECS } from './documents.js';
import { git, pathsIn } from './git.js';
import type { Job } from './jobs.js';
import type { Records } from './records.js';
import { nextJob } from './schedule.js';
import { type History, shortHash } from './table.js';
import { TEST_PATHSPECS, TestSources } from './test-sources.js';

export interface Campaign {
  readonly root: string;
  readonly commit: string;
  readonly records: Records;
  readonly limitMs: number;
  readonly cores: number;
  readonly progress: (text: string) => void;
}

const diff = (root: string, ...commits: string[]): string[] =>
  pathsIn(git(root, 'diff', '-z', '--name-only', '--no-renames', '--end-of-options', ...commits, '--'));

export function historyOf(root: string, revision: string): History {
  const commits = git(root, 'rev-list', '--topo-order', '--end-of-options', revision, '--').split('\n');
  const commit = commits[0]!;
  const changes = new Map<string, string[]>();
  const sources = new TestSources(root, commit);
  return {
    commit,
    commits,
    voids: (job, ancestor) =>
      sources.voids(
        job,
        changes.getOrInsertComputed(ancestor, () => diff(root, ancestor, commit)),
      ),
  };
}

/** Returns the last commit up to this one that changed the product, or the first commit if none did. */
export const productCommitOf = (root: string, { commit, commits }: History): string =>
  git(
    root,
    'rev-list',
    '-1',
    commit,
    '--',
    ...[...DOCUMENT_PATHSPECS, ...TEST_PATHSPECS].map((each) => `:(exclude)${each}`),
  ) || commits.at(-1)!;

/** Lists the files of the checkout that differ from a commit. */
export const changedFiles = (root: string, commit: string): string[] => [
  ...diff(root, commit),
  ...pathsIn(git(root, 'ls-files', '-z', '--others', '--exclude-standard')),
];

function checkUnchanged({ root, commit }: Campaign): void {
  const changes = git(root, 'status', '--porcelain');
  if (changes !== '' || git(root, 'rev-parse', 'HEAD') !== commit)
    throw new CampaignError(
      `the checkout differs from commit ${shortHash(commit)}, so no result can be recorded: commit or remove the changes, and repeat the command\n${changes}`.trimEnd(),
    );
}

function isRunning(pid: number): boolean {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function failureOf({ mustReport }: Job, ending: Ending, output: string): string | undefined {
  if (typeof ending !== 'number') return ending;
  if (mustReport === undefined) return ending === 0 ? undefined : `exit code ${ending}`;
  return ending === 1 && mustReport.test(output) ? undefined : 'the planted fault was not reported';
}

/** @returns false if a signal interrupted the job, which then has no result */
async function runJob(
  campaign: Campaign,
  job: Job,
  title: string,
  onStart: (pid: number) => void,
): Promise<boolean> {
  const { root, commit, records, limitMs, progress } = campaign;
  const attempt = { job: job.name, commit, command: job.command, startedAt: new Date().toISOString() };
  const [log, startMs] = [records.logOf(attempt), performance.now()];
  progress(`${title}: running, with its output in ${log}`);
  const command = ['bash', '-o', 'pipefail', '-c', job.command];
  const ending = await runLogged(command, { log, limitMs, cwd: root, onStart });
  if (ending === 'interrupted') return false;
  checkUnchanged(campaign);
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  const output = readFileSync(log, 'utf8');
  const [failure, figures] = [failureOf(job, ending, output), figuresIn(output)];
  records.add({ ...attempt, seconds, ...(failure && { failure }), ...(figures.length > 0 && { figures }) });
  progress(`${title}: ${failure ? `FAILED (${failure})` : 'passed'} after ${seconds} s`);
  return true;
}

/**
 * A failed job does not stop the others.
 * @returns false if a signal interrupted the running jobs, which then have no result
 * @throws CampaignError
 */
export async function runJobs(campaign: Campaign, jobs: readonly Job[]): Promise<boolean> {
  const { commit, records, cores, progress } = campaign;
  checkUnchanged(campaign);
  records.prepare(commit);
  // The file also names the jobs' processes, because they survive a kill -9 of the campaign.
  const pidFile = join(records.folder, 'running.pid');
  const other = existsSync(pidFile) && readFileSync(pidFile, 'utf8').split(' ').map(Number).find(isRunning);
  if (other)
    throw new CampaignError(
      `process ${other} of another campaign is still running: wait for it, or delete ${pidFile} if it is another program`,
    );
  for (const { name, lacks } of jobs)
    if (lacks !== undefined) progress(`${name}: not run, because it needs ${lacks}`);
  const waiting = new Set(jobs.filter(({ lacks }) => lacks === undefined));
  const total = waiting.size;
  const running = new Map<Job, Promise<boolean>>();
  const pids = new Map<Job, number>();
  const start = (job: Job): void => {
    waiting.delete(job);
    const ended = runJob(campaign, job, `[${total - waiting.size}/${total}] ${job.name}`, (pid) => {
      pids.set(job, pid);
      writeFileSync(pidFile, [process.pid, ...pids.values()].join(' '));
    });
    // A job that is interrupted or throws stays in the map, so that the loop below cannot miss it.
    running.set(
      job,
      ended.then((isFinished) => isFinished && pids.delete(job) && running.delete(job)),
    );
  };
  try {
    while (waiting.size + running.size > 0) {
      const next = nextJob([...waiting], [...running.keys()], cores);
      if (next !== undefined) start(next);
      else if (!(await Promise.race(running.values()))) return false;
    }
    return true;
  } finally {
    await Promise.allSettled(running.values());
    rmSync(pidFile, { force: true });
  }
}
