/** Reads and extends the list of withdrawn holders in the folder of a cluster's CAs. */

import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  formatWithdrawals,
  HOW_TO_LIFT,
  liftedNames,
  WITHDRAWALS_FILE,
  WITHDRAWALS_MAX,
  type Withdrawals,
} from '../../../edge/identity/withdrawals.js';
import { describe } from '../../../env/describe.js';
import { PUBLIC_FILE } from '../../../env/private-files.js';
import { type CallerRole, principalOfNames } from '../../../proto/principal.js';
import { readIfThere, writeDurably } from '../../../server/main/durable-file.js';
import { isEmptied, readWithdrawals } from '../../../server/main/withdrawal-file.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import { readPem } from './secret-files.js';

/** @throws UsageError if the file is invalid */
export function withdrawalsIn(directory: string): Withdrawals {
  try {
    return readWithdrawals(join(directory, WITHDRAWALS_FILE));
  } catch (error) {
    throw new UsageError(describe(error), 'correct that file, but keep its names; nothing was written');
  }
}

/**
 * Withdraws a holder from the next whole second, because certificates and tokens state their times in seconds.
 * @throws UsageError if the directory has no client CA, or an invalid or full list
 */
export function withdraw(
  directory: string,
  caller: string,
  nowMs: number,
): { path: string; fromMs: number; wasEmpty: boolean } {
  readPem(
    join(directory, 'client-ca.crt'),
    'the CA certificate',
    "pass the directory of the cluster's CAs with --dir",
  );
  const list = new Map(withdrawalsIn(directory));
  // A certificate that was issued on a machine with a fast clock may begin in the future.
  const latestMs = Math.max(nowMs, certificateOf(directory, caller)?.startsMs ?? 0);
  const fromMs = Math.max(Math.floor(latestMs / 1_000) * 1_000 + 1_000, list.get(caller) ?? 0);
  const path = join(directory, WITHDRAWALS_FILE);
  const wasEmpty = isEmptied(path, list);
  if (list.set(caller, fromMs).size > WITHDRAWALS_MAX)
    throw new UsageError(
      `${path} already lists ${WITHDRAWALS_MAX} names`,
      'remove those whose old credentials have expired',
    );
  writeDurably(path, formatWithdrawals(list), PUBLIC_FILE);
  return { path, fromMs, wasEmpty };
}

/** Describes the caller's certificate in the directory, if there is a valid one. */
export function certificateOf(
  directory: string,
  caller: string,
): { role: CallerRole; startsMs: number } | undefined {
  const text = readIfThere(join(directory, `${encodeURIComponent(caller)}.crt`));
  try {
    const { subjectAltName, validFrom } = new X509Certificate(text ?? '');
    const principal = principalOfNames(subjectAltName);
    return principal?.kind === 'caller'
      ? { role: principal.role, startsMs: Date.parse(validFrom) }
      : undefined;
  } catch {
    return undefined;
  }
}

/** The names that `railkv deploy` gives to the certificates of its processes, jobs and operator. */
const DEPLOYED_NAME = /^(operator$|(services|shop|console)\d*-|timetable-|jobs-)/;

/** The names of the other certificates with which `railkv start --secure` runs its cluster. */
const STARTED_NAME = /^(operator|reader)$/;

/** Whether one of the cluster's own processes uses the caller's certificate. */
export const isOwnIdentity = (caller: string, role: CallerRole | undefined, isDeployed: boolean): boolean =>
  role === 'service' ||
  role === 'shop' ||
  (role !== undefined && (isDeployed ? DEPLOYED_NAME : STARTED_NAME).test(caller));

/**
 * Checks the list before it is distributed.
 * @param distributed A folder that has the list of the last deployment, if that had one.
 * @returns a note if the list lifts withdrawals, because a folder that was restored from an older backup does that too
 * @throws UsageError if the list is invalid, or CommandFailed NOT_FOUND if it has vanished, because its holders would get access again
 */
export function checkWithdrawals(directory: string, distributed: string): string[] {
  const list = withdrawalsIn(directory);
  const copy = join(distributed, WITHDRAWALS_FILE);
  if (existsSync(copy) && !existsSync(join(directory, WITHDRAWALS_FILE)))
    throw new CommandFailed('NOT_FOUND', `${directory} lacks ${WITHDRAWALS_FILE}, and nothing was written`, {
      next: `copy it back from ${copy}; ${HOW_TO_LIFT}`,
    });
  const lifted = liftedNames(withdrawalsIn(distributed), list);
  if (lifted.length === 0) return [];
  if (list.size === 0)
    return [
      `${WITHDRAWALS_FILE} is empty, so the withdrawn credentials of ${lifted.join(', ')} work again at each process that restarts, and running ones reject the file: run railkv cert withdraw for each name, or, ${HOW_TO_LIFT}; then deploy again`,
    ];
  return [
    `the withdrawn credentials of ${lifted.join(', ')} work again once these folders are installed: if you did not mean that, run railkv cert withdraw for each name, and deploy again`,
  ];
}
