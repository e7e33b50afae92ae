/**
 * The plain keys in which the nodes replicate the list of withdrawn holders, so that snapshots and backups contain it. Each record
 * is a key without a value: the prefix, and then its line of withdrawn.txt. The prefix itself is a key with the digest of the list.
 */
import type { Caller } from '../../proto/principal.js';
import { serviceKey } from './service-records.js';

export const WITHDRAWAL_KEYS = serviceKey('withdrawals/');

/**
 * The only caller that may write these keys, because a holder could otherwise lift its own withdrawal in advance. No credential
 * gives this identity, because a token's prefixes cannot be service keys.
 */
export const WITHDRAWAL_WRITER: Caller = { id: 'node', role: 'service', prefixes: [WITHDRAWAL_KEYS] };
