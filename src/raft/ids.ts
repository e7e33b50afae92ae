/**
 * The numeric types of Raft: terms, log indexes, group ids and replica ids. They are "flavored" (optionally branded) numbers, so
 * the compiler rejects a term where an index is expected but plain arithmetic needs no casts. All values stay below 2^53, which
 * the decoders check.
 */

import { smallInteger } from '../env/small-integer.js';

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

const EPOCH_SPAN = 2 ** 32;

/**
 * The first number of a recovery epoch. A recovery from lost quorum moves a group back in time, while other groups, nodes and clients
 * keep the values that they saw later. Each counter that they compare therefore continues from here, above all earlier values:
 * terms, replica ids, configuration and range versions, and the revisions and step orders of group 0.
 * @param recoveryEpoch in 0..2^20
 */
export const epochStart = (recoveryEpoch: number): number => smallInteger(recoveryEpoch * EPOCH_SPAN);

/** The recovery epoch in whose range the value of such a counter lies. */
export const recoveryEpochOf = (value: number): number => Math.floor(value / EPOCH_SPAN);

/** @param counter in 1..2^32-1 */
export const replicaId = (recoveryEpoch: number, counter: number): ReplicaId =>
  epochStart(recoveryEpoch) + counter;
