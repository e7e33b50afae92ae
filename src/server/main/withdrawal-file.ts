/** Reads a file with the list of withdrawn holders. The file need not exist, and a process finds it when it appears. */
import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  formatWithdrawals,
  inForce,
  parseWithdrawals,
  WITHDRAWALS_FILE,
  WITHDRAWALS_MAX,
  type WithdrawalRecords,
  withoutLifts,
} from '../../edge/identity/withdrawals.js';
import { describe } from '../../env/describe.js';
import type { WithdrawalSummary } from '../../proto/withdrawal-summary.js';
import { readKeyFile } from '../../text/text-file.js';

export const withdrawalsBeside = (clientCa: string): string => join(dirname(clientCa), WITHDRAWALS_FILE);

export const MAKE_ROOM =
  'remove those whose old credentials have expired, from this file and from its copies';

/** @throws Error if the file is unreadable or invalid */
export function readWithdrawals(path: string): WithdrawalRecords {
  try {
    const records = parseWithdrawals(existsSync(path) ? readKeyFile(path) : '');
    if (records.size > WITHDRAWALS_MAX)
      throw new Error(`lists more than ${WITHDRAWALS_MAX} names: ${MAKE_ROOM}`);
    return records;
  } catch (error) {
    throw new Error(`${path}: ${describe(error)}`, { cause: error });
  }
}

export function summarise(records: WithdrawalRecords, path: string): WithdrawalSummary {
  let latestMs = 0;
  for (const { atMs } of records.values()) latestMs = Math.max(latestMs, atMs);
  // The checksum leaves out the times of lifts, so that it equals that of a process of release 0.10 with the same file.
  const checksum = createHash('sha256')
    .update(formatWithdrawals(withoutLifts(records)))
    .digest()
    .readUInt32BE();
  const file = statSync(path, { throwIfNoEntry: false });
  return {
    holders: inForce(records).size,
    latestMs,
    checksum,
    ...(file && { modifiedMs: Math.floor(file.mtimeMs) }),
  };
}
