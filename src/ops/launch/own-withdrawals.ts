/** Reads the list of withdrawn holders beside the caller's own CA file, which `railkv status` compares with those of the processes. */
import type { WithdrawalSummary } from '../../proto/withdrawal-summary.js';
import { readWithdrawals, summarise, withdrawalsBeside } from '../../server/main/withdrawal-file.js';
import { findCa, type SecuritySource } from './security.js';

/** An invalid list counts as none, because a caller refuses nobody with it. */
export function ownWithdrawals(
  { ca, cluster, config }: Partial<Pick<SecuritySource, 'ca' | 'cluster' | 'config'>>,
  env: SecuritySource['env'],
): WithdrawalSummary | undefined {
  const path = findCa({ ca, cluster, config, env, cert: undefined, key: undefined, token: undefined });
  if (path === undefined) return undefined;
  const file = withdrawalsBeside(path);
  try {
    return summarise(readWithdrawals(file), file);
  } catch {
    return undefined;
  }
}
