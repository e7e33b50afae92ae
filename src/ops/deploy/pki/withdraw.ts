/** Reads and extends the list of withdrawn holders in the folder of a cluster's CAs. */

import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import {
  formatWithdrawals,
  mergeRecords,
  newsIn,
  WITHDRAWALS_FILE,
  WITHDRAWALS_MAX,
  type WithdrawalRecords,
} from '../../../edge/identity/withdrawals.js';
import { describe } from '../../../env/describe.js';
import { PUBLIC_FILE } from '../../../env/private-files.js';
import { type CallerRole, principalOfNames } from '../../../proto/principal.js';
import { readIfThere, writeDurably } from '../../../server/main/durable-file.js';
import { MAKE_ROOM, readWithdrawals } from '../../../server/main/withdrawal-file.js';
import { UsageError } from '../../../text/usage-error.js';
import { readPem } from './secret-files.js';

/** @throws UsageError if the file is invalid */
export function withdrawalsIn(directory: string): WithdrawalRecords {
  try {
    return readWithdrawals(join(directory, WITHDRAWALS_FILE));
  } catch (error) {
    throw new UsageError(describe(error), 'correct that file, but keep its names; nothing was written');
  }
}

/** @throws UsageError if the list is too long */
function writeWithdrawals(directory: string, records: WithdrawalRecords): string {
  const path = join(directory, WITHDRAWALS_FILE);
  if (records.size > WITHDRAWALS_MAX)
    throw new UsageError(`${path} cannot list more than ${WITHDRAWALS_MAX} names`, MAKE_ROOM);
  writeDurably(path, formatWithdrawals(records), PUBLIC_FILE);
  return path;
}

/**
 * Withdraws a holder, or lifts its withdrawals, from the next whole second, because certificates and tokens state their times in seconds.
 * @throws UsageError if the directory has no client CA, or an invalid or full list
 */
export function recordWithdrawal(
  directory: string,
  caller: string,
  nowMs: number,
  isLifted: boolean,
): { path: string; atMs: number; wasListed: boolean } {
  readPem(
    join(directory, 'client-ca.crt'),
    'the CA certificate',
    "pass the directory of the cluster's CAs with --dir",
  );
  const records = withdrawalsIn(directory);
  const known = records.get(caller);
  // A certificate or a record that was made on a machine with a fast clock may lie in the future.
  const startsMs = isLifted ? 0 : (certificateOf(directory, caller)?.startsMs ?? 0);
  const latestMs = Math.max(nowMs, startsMs, known?.isLifted === isLifted ? 0 : (known?.atMs ?? 0));
  const merged = mergeRecords(records, [
    [caller, { atMs: Math.floor(latestMs / 1_000) * 1_000 + 1_000, isLifted }],
  ]);
  const path = writeWithdrawals(directory, merged);
  return { path, atMs: merged.get(caller)?.atMs ?? 0, wasListed: known !== undefined };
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
 * Gives the list in `directory` the records that it has lost, for example because the folder comes from an older backup.
 * @param distributed A folder that has the list of the last deployment, if that had one.
 * @throws UsageError if a list is invalid
 */
export function keepWithdrawals(directory: string, distributed: string, isDryRun: boolean): void {
  const records = withdrawalsIn(directory);
  const lost = newsIn(withdrawalsIn(distributed), records);
  if (lost.size > 0 && !isDryRun) writeWithdrawals(directory, mergeRecords(records, lost));
}
