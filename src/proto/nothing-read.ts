/**
 * An error metadata flag with which a node states that it rejected a stream before reading any message, so that no request on it
 * ran. The reason alone cannot show this, because UNAUTHENTICATED and TOKEN_EXPIRED also end streams on which requests have
 * already run.
 */
import type { RailkvError } from './errors.js';
import type { pb } from './index.js';

const NOTHING_READ = 'nothing_read';
export const NOTHING_READ_METADATA = { [NOTHING_READ]: 'true' } as const;

export function withNothingRead(failure: pb.Failure.$Properties): pb.Failure.$Properties {
  return { ...failure, metadata: { ...failure.metadata, ...NOTHING_READ_METADATA } };
}

export function hasNothingReadFlag({ metadata }: RailkvError): boolean {
  return metadata[NOTHING_READ] === 'true';
}
