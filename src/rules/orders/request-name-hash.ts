/** Hashes a caller's name with its request id, so that a record can be found without storing that name. It is part of the row format. */
import { createHash } from 'node:crypto';

const HASH_BYTES = 16;

/** Takes and returns latin1 strings. */
export const requestNameHash = (name: string): string =>
  createHash('sha256').update(name, 'latin1').digest().toString('latin1', 0, HASH_BYTES);
