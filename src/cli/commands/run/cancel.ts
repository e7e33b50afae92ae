/** `railkv run cancel`: cancels a run (one train on one date), ends all its orders, and refunds the paid ones in full. */
import type { Command } from '@commander-js/extra-typings';
import { addExamples, type Cli } from '../../cli.js';
import { alreadyCancelled, backdating, changeRun, newPlanOptions } from './change-run.js';
import { runOptions } from './run-options.js';

export function addCancel(parent: Command, cli: Cli): void {
  const command = runOptions(
    parent
      .command('cancel')
      .description('Cancel a train on a date. Its passengers are notified and get their whole fare back.'),
  ).requiredOption('--reason <text>', 'the reason that passengers are given');
  addExamples(
    command,
    [
      'railkv run cancel --train G1 --date tomorrow --reason Typhoon --dry-run',
      'railkv run cancel --train G1 --date tomorrow --reason Typhoon --yes',
      'railkv run cancel --train G1 --date today --reason Typhoon --since start',
    ],
    'A cancellation cannot be undone. To stop the sale and keep the orders, use "railkv sale close". Passengers who have already arrived, by the timetable and the reported delay, keep their orders. Once the train is due to have left, --since is therefore required. To correct that time later, repeat the command with an earlier --since. Cancelling a suspended train confirms its suspension, from the time at which that took effect.',
  );
  newPlanOptions(command).action((values) =>
    cli.run(command, values.dryRun ? 'reads' : 'changes', (invocation) =>
      changeRun(values, invocation, (client, detail, cancellation) => {
        const { sinceMs } = cancellation;
        if (detail.cancelled) {
          if (sinceMs === undefined) throw alreadyCancelled(detail);
          return backdating(client, detail, detail.planVersion, sinceMs, invocation);
        }
        return {
          verb: 'cancel',
          lines: [],
          preview: () => client.tickets.previewCancelRun(cancellation, invocation.call),
          apply: () => client.tickets.cancelRun(cancellation, invocation.call),
        };
      }),
    ),
  );
}
