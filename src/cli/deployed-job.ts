/**
 * Reports for a command that runs as a deployment's job, which its unit states with RAILKV_JOB. A command that a person runs reports
 * nothing, because its success would hide a broken schedule. A report that fails is only a warning.
 */

import { describe } from '../env/describe.js';
import { type ProcessState, writeJobState } from '../ops/deploy/job-state.js';
import { EXIT } from '../proto/exit-codes.js';
import { JOB_KEYS } from '../proto/keys.js';
import { JOB_EVERY_MS, type JobSuccess, type PeriodicJob } from '../rules/cluster/jobs.js';
import { parseDurationFlag } from './dates.js';
import type { Invocation } from './invocation.js';
import { errorReportOf } from './output/errors.js';

/** Records the job's success in the cluster, for `railkv status`. @param everyMs The time until its next run. */
export async function recordSuccess(
  invocation: Invocation,
  job: PeriodicJob,
  everyMs: number = JOB_EVERY_MS[job],
): Promise<void> {
  const { terminal, call } = invocation;
  if (terminal.env['RAILKV_JOB'] !== job) return;
  try {
    const every = terminal.env['RAILKV_JOB_EVERY'];
    const success: JobSuccess = { atMs: terminal.now(), everyMs: every ? parseDurationFlag(every) : everyMs };
    await (await invocation.client()).kv.put(`${JOB_KEYS.from}${job}`, JSON.stringify(success), call);
  } catch (error) {
    terminal.err(`warning: the ${job} job succeeded, but recording that failed: ${describe(error)}\n`);
  }
}

/** Reports the state of a long-running job to `railkv install`. */
export function reportState({ terminal }: Invocation, state: ProcessState['state'], why = ''): void {
  const directory = terminal.env['RAILKV_JOB'] && terminal.env['RUNTIME_DIRECTORY'];
  try {
    if (directory) writeJobState(directory, { state, why });
  } catch (error) {
    terminal.err(`warning: writing the job's state failed: ${describe(error)}\n`);
  }
}

/** Reports a failed attempt. A cluster that is down or still being upgraded is no fault of the job. */
export function reportFailure(invocation: Invocation, error: unknown): void {
  const { exitCode, reason, message } = errorReportOf(error, false);
  const lacksCluster =
    exitCode === EXIT.unavailable || exitCode === EXIT.unknown || reason === 'VERSION_TOO_OLD';
  reportState(invocation, lacksCluster ? 'waiting' : 'failed', message);
}
