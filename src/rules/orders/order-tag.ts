/** A short name for an order in refund keys, because a reference may be too long for a key. Providers store it, so it must never change. */
import { createHash } from 'node:crypto';

export const tagOf = (reference: string): string =>
  createHash('sha256').update(reference).digest('hex').slice(0, 16);
