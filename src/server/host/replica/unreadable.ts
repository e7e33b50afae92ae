/**
 * Halts a replica when a read finds its data corrupt. Queries fetch single rows from disk, so they may find corruption before a
 * log entry does.
 */
import { describe } from '../../../env/describe.js';
import { RailkvError } from '../../../proto/errors.js';
import { StoreError } from '../../../store/store-error.js';
import type { HostedReplica } from './hosted-replica.js';

const isIoError = (error: unknown): boolean =>
  error instanceof Error &&
  !(error instanceof RailkvError) &&
  'code' in error &&
  (error.code === 'EIO' || error.code === 'LEVEL_IO_ERROR');

/** Halts the replica if the error says that its rows are corrupt or cannot be read. @returns whether the replica is closed now */
export function haltIfUnreadable(replica: Pick<HostedReplica, 'halt' | 'closed'>, error: unknown): boolean {
  if (isIoError(error) || (error instanceof StoreError && error.code === 'DAMAGED'))
    replica.halt(`its rows cannot be read: ${describe(error)}`);
  return replica.closed;
}
