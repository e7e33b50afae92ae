/**
 * The numeric types of Raft: terms, log indexes, group ids and replica ids. They are "flavored" (optionally branded) numbers, so
 * the compiler rejects a term where an index is expected but plain arithmetic needs no casts. All values stay below 2^53, which
 * the decoders check.
 */

interface Flavor<Name extends string> {
  readonly __flavor?: Name;
}

export type Term = number & Flavor<'Term'>;
export type LogIndex = number & Flavor<'LogIndex'>;
export type GroupId = number & Flavor<'GroupId'>;

/**
 * Identifies a replica within its group, and is never reused there. The value is recovery epoch * 2^32 + counter, where the
 * counter comes from the group's replicated configuration. 0 means "no replica".
 */
export type ReplicaId = number & Flavor<'ReplicaId'>;

export const NO_REPLICA: ReplicaId = 0;

const COUNTER_SPAN = 2 ** 32;

/**
 * @param recoveryEpoch in 0..2^20
 * @param counter in 1..2^32-1
 */
export function replicaId(recoveryEpoch: number, counter: number): ReplicaId {
  return recoveryEpoch * COUNTER_SPAN + counter;
}

export const recoveryEpochOf = (replica: ReplicaId): number => Math.floor(replica / COUNTER_SPAN);
