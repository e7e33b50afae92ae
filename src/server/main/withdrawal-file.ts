/** Reads the list of withdrawn holders. The file need not exist, and a process finds it when it appears. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  NO_WITHDRAWALS,
  parseWithdrawals,
  WITHDRAWALS_FILE,
  type Withdrawals,
} from '../../edge/identity/withdrawals.js';
import { describe } from '../../env/describe.js';
import { readKeyFile } from '../../text/text-file.js';

export const withdrawalsBeside = (clientCa: string): string => join(dirname(clientCa), WITHDRAWALS_FILE);

/**
 * @param current The list in use. It stays if its file vanishes, because an incomplete copy of the folder must not give access back.
 * @throws Error if the file is unreadable or invalid
 */
export function readWithdrawals(path: string, current: Withdrawals = NO_WITHDRAWALS): Withdrawals {
  try {
    return current.size === 0 && !existsSync(path) ? NO_WITHDRAWALS : parseWithdrawals(readKeyFile(path));
  } catch (error) {
    throw new Error(`${path}: ${describe(error)}`, { cause: error });
  }
}
