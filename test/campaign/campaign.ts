/** Runs jobs one at a time, and records a result only if the checkout was exactly one commit before and after the job. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Ending, runLogged } from '../cluster/logged-run.js';
import { CampaignError } from './campaign-error.js';
import { DOCUMENT_PATHSPECS } from './documents.js';
import type { Job } from './jobs.js';
import type { Records } from './records.js';
import { type History, shortHash } from './table.js';

export interface Campaign {
  readonly root: string;
  readonly commit: string;
  readonly records: Records;
  readonly limitMs: number;
  readonly progress: (text: string) => void;
}

function git(root: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync('git', args, {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (status !== 0) throw new CampaignError(`git ${args[0]} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.trimEnd();
}

const pathsIn = (output: string): string[] => output.split('\0').filter((path) => path !== '');

const diff = (root: string, ...commits: string[]): string[] =>
  pathsIn(git(root, 'diff', '-z', '--name-only', '--no-renames', '--end-of-options', ...commits, '--'));

export function historyOf(root: string, revision: string): History {
  const commits = git(root, 'rev-list', '--topo-order', '--end-of-options', revision, '--').split('\n');
  const commit = commits[0]!;
  const changes = new Map<string, string[]>();
  return {
    commit,
    commits,
    changedSince: (ancestor) => changes.getOrInsertComputed(ancestor, () => diff(root, ancestor, commit)),
  };
}

/** Returns the last commit up to this one that changed more than documents, or the first commit if none did. */
export const codeCommitOf = (root: string, { commit, commits }: History): string =>
  git(root, 'rev-list', '-1', commit, '--', ...DOCUMENT_PATHSPECS.map((each) => `:(exclude)${each}`)) ||
  commits.at(-1)!;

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

function failureOf({ mustReport }: Job, ending: Ending, log: string): string | undefined {
  if (typeof ending !== 'number') return ending;
  if (mustReport === undefined) return ending === 0 ? undefined : `exit code ${ending}`;
  return ending === 1 && mustReport.test(readFileSync(log, 'utf8'))
    ? undefined
    : 'the planted fault was not reported';
}

/**
 * A failed job does not stop the others.
 * @returns false if a signal interrupted a job, which then has no result
 * @throws CampaignError
 */
export async function runJobs(campaign: Campaign, jobs: readonly Job[]): Promise<boolean> {
  const { root, commit, records, limitMs, progress } = campaign;
  checkUnchanged(campaign);
  records.prepare(commit);
  // The file also names the job's process, because that survives a kill -9 of the campaign.
  const pidFile = join(records.folder, 'running.pid');
  const other = existsSync(pidFile) && readFileSync(pidFile, 'utf8').split(' ').map(Number).find(isRunning);
  if (other)
    throw new CampaignError(
      `process ${other} of another campaign is still running: wait for it, or delete ${pidFile} if it is another program`,
    );
  const onStart = (pid: number): void => writeFileSync(pidFile, `${process.pid} ${pid}`);
  try {
    for (const [at, job] of jobs.entries()) {
      const title = `[${at + 1}/${jobs.length}] ${job.name}`;
      if (job.lacks !== undefined) {
        progress(`${title}: not run, because it needs ${job.lacks}`);
        continue;
      }
      const attempt = { job: job.name, commit, command: job.command, startedAt: new Date().toISOString() };
      const [log, startMs] = [records.logOf(attempt), performance.now()];
      progress(`${title}: running, with its output in ${log}`);
      const command = ['bash', '-o', 'pipefail', '-c', job.command];
      const ending = await runLogged(command, { log, limitMs, cwd: root, onStart });
      if (ending === 'interrupted') return false;
      checkUnchanged(campaign);
      const [failure, seconds] = [
        failureOf(job, ending, log),
        Math.round((performance.now() - startMs) / 1_000),
      ];
      records.add({ ...attempt, seconds, ...(failure && { failure }) });
      progress(`${title}: ${failure ? `FAILED (${failure})` : 'passed'} after ${seconds} s`);
    }
    return true;
  } finally {
    rmSync(pidFile, { force: true });
  }
}
