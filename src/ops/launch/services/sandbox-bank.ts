/** Runs the sandbox bank as a process of its own, and reads the files in its directory. */

import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAddress } from '../../../edge/address.js';
import { listenError } from '../../../edge/grpc/listener.js';
import { exitCodeOfSignal, listenForStop } from '../../../env/stop-signals.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { BANK_URL_RULE, isBankUrl } from '../../../railway/config/services-section.js';
import { providerOf } from '../../../railway/services/payments/provider.js';
import type { Account } from '../../../railway/services/payments/sandbox/book.js';
import { readLedgerFile } from '../../../railway/services/payments/sandbox/main/ledger-file.js';
import { runBank } from '../../../railway/services/payments/sandbox/main/run-bank.js';
import { tuneGarbageCollector } from '../../../server/main/garbage-collector.js';
import { realEnv } from '../../../server/main/real-env.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import { whyUnreadable } from '../../../text/why-unreadable.js';
import { writeNewFiles } from '../../deploy/pki/secret-files.js';
import { onParentGone } from '../../local-cluster/parent-pipe.js';

export { type Account, balanceOf } from '../../../railway/services/payments/sandbox/book.js';
export { CARDS } from '../../../railway/services/payments/sandbox/cards.js';

export const BANK_DIRECTORY = '.railkv/bank';

export const isSandboxPayment = (payment: string): boolean => providerOf(payment) === 'sandbox';

interface BankValues {
  readonly directory: string;
  readonly listen: string;
  readonly publicUrl?: string;
  /** The file with the merchants' secret. By default it is in `directory`, and is created if it is missing. */
  readonly secret?: string;
  /** The share of calls that fail, from 0 to 1. */
  readonly trouble: number;
  readonly seed: number;
}

/** Runs the bank until the process is stopped. @param ready Called when the bank listens. */
export async function serveBank(
  values: BankValues,
  ready: (address: string, secretFile: string) => void,
): Promise<void> {
  const { directory, listen, trouble, seed } = values;
  const address = parseAddress(listen);
  if (address === undefined)
    throw new UsageError(`--listen ${listen} is not a valid address`, 'write it as 127.0.0.1:7600');
  if (values.publicUrl !== undefined && !isBankUrl(values.publicUrl))
    throw new UsageError(`--public-url ${BANK_URL_RULE}`, 'see railkv payments sandbox --help');
  const publicUrl = values.publicUrl?.replace(/\/$/, '');
  const secretFile = values.secret ?? join(directory, 'secret');
  const secret = bankSecret(secretFile, values.secret === undefined);
  tuneGarbageCollector();
  const signals = listenForStop();
  const bank = await runBank(
    { directory, ...address, publicUrl, secret, trouble, seed },
    realEnv('info', 'bank'),
  ).catch((error: NodeJS.ErrnoException) => {
    throw error.syscall === 'listen' ? listenError(listen, 'shops', error) : error;
  });
  ready(bank.address, secretFile);
  const parentGone = new Promise<void>((resolve) => onParentGone(resolve));
  void signals.insisted.then((signal) => process.exit(exitCodeOfSignal(signal)));
  await Promise.race([signals.asked, parentGone]);
  await bank.stop();
  signals.release();
}

/**
 * Reads the sandbox bank's secret from a file.
 * @param create Whether to generate the file if it is missing.
 * @throws UsageError if the file is unreadable or holds no valid secret
 */
export function bankSecret(path: string, create: boolean): string {
  if (create && !existsSync(path))
    writeNewFiles([{ path, text: `whsec_${randomBytes(32).toString('base64')}\n`, secret: true }], false);
  let secret: string;
  try {
    secret = readFileSync(path, 'utf8').trim();
  } catch (error) {
    throw new UsageError(
      `the secret ${path} cannot be read: ${whyUnreadable(error)}`,
      'pass the secret file with --secret',
    );
  }
  if (/^whsec_[A-Za-z0-9+/]{16,}={0,2}$/.test(secret)) return secret;
  throw new UsageError(
    `${path} does not hold a valid secret`,
    'a secret is whsec_ followed by at least 16 base64 characters',
  );
}

/** Returns every payment in a bank's ledger. The bank does not have to be running. */
export async function readAccounts(directory: string): Promise<Account[]> {
  const book = await readLedgerFile(directory).catch((error: unknown) => {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new CommandFailed('NOT_FOUND', `${directory} has no ledger: ${whyUnreadable(error)}`, {
      exitCode: EXIT.usage,
      next: 'pass the directory of a sandbox bank',
    });
  });
  return [...book.accounts.values()];
}
