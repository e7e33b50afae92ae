/** `railkv run resume`: lifts the suspension of a run that a realtime feed reports as cancelled. */
import type { Command } from '@commander-js/extra-typings';
import { addExamples, type Cli } from '../../cli.js';
import { checkDate } from '../../dates.js';
import { findRun } from '../../find-run.js';
import type { Invocation, Result } from '../../invocation.js';
import { clusterOptions, timezoneOption } from '../../options.js';
import { alreadyCancelled } from './change-run.js';
import { type RunFlags, runOptions } from './run-options.js';

export function addResume(parent: Command, cli: Cli): void {
  const command = runOptions(
    parent
      .command('resume')
      .description('Lift the suspension of a train that a realtime feed wrongly reports as cancelled.'),
  );
  addExamples(
    command,
    ['railkv run resume --train G1 --date today'],
    'The sale resumes, and the passengers are notified. The feed cannot suspend or cancel the train again until it has shown\nthe train as running. To confirm the cancellation instead, use "railkv run cancel". "railkv status" lists suspended trains.',
  );
  clusterOptions(timezoneOption(command)).action((values) =>
    cli.run(command, 'changes', (invocation) => resume(values, invocation)),
  );
}

async function resume(values: RunFlags, invocation: Invocation): Promise<Result> {
  checkDate(values.date);
  const client = await invocation.client();
  const { run, title: name, json } = await findRun(client, values, invocation);
  const detail = await client.tickets.run(run, { ...invocation.call, read: 'linearizable' });
  if (detail.cancelled) throw alreadyCancelled(detail);
  if (detail.suspension === undefined)
    return { human: `${name} is not suspended: nothing was changed\n`, json: { ...json, resumed: false } };
  await client.tickets.resumeRun(run, { ...invocation.call, lift: true });
  return { human: `resumed ${name}\n`, json: { ...json, resumed: true } };
}
