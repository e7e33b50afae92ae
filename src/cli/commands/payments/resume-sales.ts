/** `railkv payments resume-sales`: ends the stop of sales after a restore or a recovery, before the payments are reconciled. */
import type { Command } from '@commander-js/extra-typings';
import { resumeRecovered } from '../../../client/admin/possible-losses.js';
import { liftSalesStop } from '../../../client/admin/sales-stop.js';
import { RailkvError } from '../../../client/index.js';
import { restoreRecords } from '../../../client/kv/restore-records.js';
import { NOTE_LENGTH_MAX } from '../../../proto/order-reports.js';
import { addExamples, type Cli } from '../../cli.js';
import type { Invocation } from '../../invocation.js';
import { clusterOptions } from '../../options.js';

const RESUME_NOTES = `Use it only if reconciliation cannot finish, for example while a provider cannot list its payments. The buyers of lost
orders still hold genuine tickets and have not been notified, and their seats may be sold again. It needs no running service.`;

/**
 * Ends the stops at the nodes whatever a payment service has done, because an older one does not know those of recoveries.
 * @returns false if nothing was waiting for reconciliation
 */
async function resumeSales(reason: string, { client, call, terminal }: Invocation): Promise<boolean> {
  if (reason.trim() === '' || reason.length > NOTE_LENGTH_MAX)
    throw new RailkvError(
      'INVALID_REQUEST',
      `nothing was changed: give a reason of 1 to ${NOTE_LENGTH_MAX} characters for the audit record`,
      { metadata: { field: 'reason' } },
    );
  const railkv = await client();
  // The recovered groups come first, because they need neither a service nor a leader of group 0.
  const isRecovered = await resumeRecovered(railkv, terminal);
  if (isRecovered) terminal.err('no recovered group stops its sale any more\n');
  const { clusterId, services } = await railkv.cluster.describe(call);
  const isKnownToService =
    services.length > 0 &&
    (await railkv.payments.resumeSales(reason, call).catch((error: unknown) => {
      if (!(error instanceof RailkvError) || error.reason === 'PERMISSION_DENIED') throw error;
      return false;
    }));
  const wasStopped = await liftSalesStop(railkv, reason, (ms) => terminal.pause(ms));
  const resumed = await restoreRecords(railkv.kv).update(clusterId, (restore) =>
    restore.reconciledMs === undefined ? { resumedMs: terminal.now(), ...restore } : undefined,
  );
  return isRecovered || isKnownToService || wasStopped || resumed !== undefined;
}

export function addResumeSales(parent: Command, cli: Cli): void {
  const command = parent
    .command('resume-sales')
    .description(
      'After a restore or a recovery, take orders although the payments have not been reconciled yet.',
    )
    .requiredOption('--reason <text>', 'why the sale cannot wait, for the audit log');
  addExamples(command, ["railkv payments resume-sales --reason 'the provider is down'"], RESUME_NOTES);
  clusterOptions(command).action(({ reason }) =>
    cli.run(command, 'changes', async (invocation) => {
      const unreconciled = await resumeSales(reason, invocation);
      return {
        human: unreconciled
          ? 'orders are taken again\n'
          : 'no restore or recovery is waiting for reconciliation: nothing was changed\n',
        ...(unreconciled && {
          next: 'refund the lost orders as soon as you can: railkv payments reconcile',
        }),
        json: { unreconciled },
      };
    }),
  );
}
