/**
 * The defaults that `railkv services --sandbox` supplies for settings that are not configured: the sample fares and rules, and a
 * sandbox bank that runs in the same process. One command can then serve test orders on any cluster.
 */

import { dirname, join } from 'node:path';
import type { Env } from '../../../env/env.js';
import { trialRules } from '../../../railway/fares/sample-fares.js';
import {
  LedgerInUse,
  type RunningBank,
  runBank,
} from '../../../railway/services/payments/sandbox/main/run-bank.js';
import { UsageError } from '../../../text/usage-error.js';
import type { ClusterFile } from '../../local-cluster/cluster-file.js';
import { defaultPassengerSecret, ensurePassengerSecret } from '../../local-cluster/passenger-secret.js';
import { BANK_DIRECTORY, bankSecret } from './sandbox-bank.js';
import type { ServicesValues } from './settings.js';

export interface Sandbox {
  /** The given options, completed with the sandbox defaults. */
  readonly values: ServicesValues;
  stop(): Promise<void>;
}

/**
 * Handles a failure to start the sandbox bank. If another process already runs a bank on the same ledger file, returns that bank's
 * address with a `stop` that does nothing. Rethrows any other error.
 */
function runningBank(error: unknown): RunningBank {
  if (error instanceof LedgerInUse) return { address: error.address, stop: async () => {} };
  throw error;
}

/** Without a cluster file, a trial uses the secret that `railkv start` would use in this folder, as it does the bank. */
function trialSecret(): ServicesValues['defaultSecret'] {
  const path = defaultPassengerSecret(BANK_DIRECTORY);
  ensurePassengerSecret(path);
  return { path, origin: 'sandbox' };
}

/** @param samples The package's examples folder. */
export async function openSandbox(
  values: ServicesValues,
  file: ClusterFile | undefined,
  samples: string,
  env: Env,
): Promise<Sandbox> {
  const section = file?.config.services;
  const provider = section?.payments?.provider ?? 'sandbox';
  if (provider !== 'sandbox')
    throw new UsageError(
      `--sandbox is for trials without real money, but the cluster file sends payments to ${provider}`,
      'leave --sandbox out, or set services.payments.provider to sandbox',
    );
  const hasInventedFares = values.trialFares !== undefined || (values.fares ?? section?.fares) === undefined;
  const completed = {
    ...(section?.fares === undefined && { fares: join(samples, 'sample-fares') }),
    ...(section?.rules === undefined && { rules: trialRules(samples, hasInventedFares) }),
    ...(file === undefined && values.passengerKeyFrom === undefined && { defaultSecret: trialSecret() }),
    ...values,
  };
  if (values.bank !== undefined || section?.bank !== undefined)
    return { values: completed, stop: async () => {} };
  // Use the same directory as `railkv start`, because its ledger may hold payments that were made under that command.
  const directory = file === undefined ? BANK_DIRECTORY : join(dirname(file.places.data), 'bank');
  const secretFile = join(directory, 'secret');
  const secret = bankSecret(secretFile, true);
  const bank = await runBank({ directory, host: '127.0.0.1', port: 0, secret }, env).catch(runningBank);
  env.log.info({ bank: bank.address, directory }, 'using the sandbox bank, which takes no real money');
  return { values: { ...completed, bank: bank.address, bankSecret: secretFile }, stop: () => bank.stop() };
}
