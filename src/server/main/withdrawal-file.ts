/** Reads the list of withdrawn holders. The file need not exist, and a process finds it when it appears. */
import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  formatWithdrawals,
  HOW_TO_LIFT,
  liftedNames,
  NO_WITHDRAWALS,
  parseWithdrawals,
  WITHDRAWALS_FILE,
  type Withdrawals,
} from '../../edge/identity/withdrawals.js';
import { describe } from '../../env/describe.js';
import type { WithdrawalSummary } from '../../proto/withdrawal-summary.js';
import { readKeyFile } from '../../text/text-file.js';

export const withdrawalsBeside = (clientCa: string): string => join(dirname(clientCa), WITHDRAWALS_FILE);

/**
 * @param current The list in use. It stays if its file vanishes or is empty, because an incomplete copy must not give access back.
 * @throws Error if the file is unreadable or invalid
 */
export function readWithdrawals(path: string, current: Withdrawals = NO_WITHDRAWALS): Withdrawals {
  try {
    const isInForce = liftedNames(current, NO_WITHDRAWALS).length > 0;
    if (!isInForce && !existsSync(path)) return NO_WITHDRAWALS;
    const list = parseWithdrawals(readKeyFile(path));
    if (isInForce && list.size === 0)
      throw new Error(`the file is empty, as after an interrupted copy: copy it again, or, ${HOW_TO_LIFT}`);
    return list;
  } catch (error) {
    throw new Error(`${path}: ${describe(error)}`, { cause: error });
  }
}

/** Whether the file exists although it lists no name. railkv never writes such a file. */
export const isEmptied = (path: string, list: Withdrawals): boolean => list.size === 0 && existsSync(path);

export function summarise(list: Withdrawals, path: string): WithdrawalSummary {
  let latestMs = 0;
  for (const fromMs of list.values()) latestMs = Math.max(latestMs, fromMs);
  const checksum = createHash('sha256').update(formatWithdrawals(list)).digest().readUInt32BE();
  const file = statSync(path, { throwIfNoEntry: false });
  return { holders: list.size, latestMs, checksum, ...(file && { modifiedMs: Math.floor(file.mtimeMs) }) };
}
