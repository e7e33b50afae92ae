/** The default level of a read of keys or of one order: the read is linearizable, and fails without a quorum. */
import { RailkvError, type Reason } from '../../proto/errors.js';
import type { ReadLevel } from '../call-options.js';

const NO_QUORUM: ReadonlySet<Reason> = new Set(['NO_LEADER', 'UNREACHABLE', 'DEADLINE_EXCEEDED']);

/** @param asked The level that the caller named. If there is none, the error of an outage names the weaker read. */
export function readLatest<T>(
  asked: ReadLevel | undefined,
  read: (level: ReadLevel) => Promise<T>,
): Promise<T> {
  return asked === undefined ? read('linearizable').catch(adviseWeakerRead) : read(asked);
}

function adviseWeakerRead(error: unknown): never {
  if (!(error instanceof RailkvError && NO_QUORUM.has(error.reason))) throw error;
  throw new RailkvError(
    error.reason,
    `${error.message}. No quorum confirmed the read: to accept data that may be out of date, set the option read to stale`,
    { metadata: { ...error.metadata, weakerRead: 'stale' }, retryAfterMs: error.retryAfterMs, cause: error },
  );
}

/**
 * Converts the field `read` of a gRPC request to the option of that name.
 * @throws RailkvError INVALID_REQUEST.
 */
export function readOptionOf(read: string | null | undefined): { readonly read?: 'stale' | 'linearizable' } {
  if (!read) return {};
  if (read === 'stale' || read === 'linearizable') return { read };
  throw new RailkvError('INVALID_REQUEST', 'read must be linearizable or stale', {
    metadata: { field: 'read' },
  });
}
