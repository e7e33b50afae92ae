/** The interface of `railkv.kv`. This file holds only types and documentation. */
import type { pb } from '../../proto/index.js';
import type { CallOptions, CommandOptions, ReadCallOptions } from '../call-options.js';
import type { ChangeBatch } from '../feed/feed-types.js';
import type {
  AddRequest,
  CompareAndSetRequest,
  DecrementRequest,
  KvChange,
  KvCounter,
  KvDeleted,
  KvDeletePrefixOptions,
  KvInput,
  KvLock,
  KvLockOptions,
  KvPair,
  KvPrefixDeleted,
  KvPutOptions,
  KvScanOptions,
  KvSettlement,
  KvSwapped,
  KvTransaction,
  KvTxnResult,
  KvValue,
  KvWatchOptions,
  KvWritten,
} from './kv-types.js';

/** A replicated, ordered key-value store. A key has at most 256 bytes of UTF-8, and a value at most 64 KiB. */
export interface KvApi {
  /**
   * Reads a key. Returns undefined if the key does not exist. By default the result includes every acknowledged write. If no quorum
   * confirms that in time, the call fails. A weaker `read` needs no quorum.
   */
  get(key: string, options?: ReadCallOptions): Promise<KvValue | undefined>;

  /**
   * Reads many keys in few messages, and returns their values in the same order. The result is not a snapshot. Use `txn` to read keys
   * atomically.
   */
  getMany(keys: readonly string[], options?: ReadCallOptions): Promise<(KvValue | undefined)[]>;

  /** Sets the value of a key, and replaces or removes its TTL. */
  put(key: string, value: KvInput, options?: KvPutOptions): Promise<KvWritten>;

  /** Deletes a key. Deleting a key that does not exist is not an error. */
  delete(key: string, options?: CommandOptions): Promise<KvDeleted>;

  /**
   * Deletes every key that begins with `prefix`, except the services' keys under `railkv/`. It is not atomic: a key that is written
   * meanwhile may remain, and after an error some keys may be gone. Repeat the call to finish it.
   * @throws RailkvError INVALID_REQUEST if the prefix is empty or begins with `railkv/`, or a reason of `delete`.
   */
  deletePrefix(prefix: string, options?: KvDeletePrefixOptions): Promise<KvPrefixDeleted>;

  /**
   * Iterates over key-value pairs in key order, across groups. Pages are fetched on demand, and `timeoutMs` applies to each page.
   * Each page is read at one log position, but the scan as a whole is not a snapshot. It has the read level of `get`.
   */
  scan(options?: KvScanOptions): AsyncIterable<KvPair>;

  /**
   * Like `scan`, but returns each group's pages as they were decoded, without checking the options or copying the values.
   * @internal
   */
  scanPages(options: KvScanOptions & { readonly keysOnly?: boolean }): AsyncIterable<readonly pb.KvPair[]>;

  /**
   * Atomically writes `value` if the key's current value is `expected`. A mismatch returns `swapped: false` instead of throwing.
   */
  compareAndSet(key: string, request: CompareAndSetRequest, options?: CommandOptions): Promise<KvSwapped>;

  /**
   * Atomically deletes the key if its current value is `expected`. A mismatch returns `swapped: false` instead of throwing.
   */
  compareAndDelete(key: string, expected: KvInput, options?: CommandOptions): Promise<KvSwapped>;

  /**
   * Atomically adds to the decimal integer stored at `key`. An absent key counts as 0.
   * @throws RailkvError NOT_A_NUMBER, BELOW_FLOOR or ABOVE_CEILING.
   */
  add(key: string, request?: AddRequest & CommandOptions): Promise<KvCounter>;

  /**
   * Atomically subtracts from the decimal integer stored at `key`, unless the result would be below `floor`.
   * @throws RailkvError KEY_NOT_FOUND, NOT_A_NUMBER or BELOW_FLOOR.
   */
  decrement(key: string, request?: DecrementRequest & CommandOptions): Promise<KvCounter>;

  /**
   * Checks conditions and then runs one of two lists of operations, atomically. A condition that does not hold returns
   * `succeeded: false` instead of throwing. If an operation is rejected, the transaction changes nothing.
   *
   * Unless the transaction names only one key, all keys must have the same tag, which keeps them in one Raft group. A key's tag is its
   * beginning up to the first `}` that follows a `{`, so `shop/{acct7}/balance` has the tag `shop/{acct7}`.
   * @throws RailkvError NOT_A_NUMBER, BELOW_FLOOR, ABOVE_CEILING, RESULT_TOO_LARGE or TAG_DIVIDED.
   */
  txn(transaction: KvTransaction, options?: CommandOptions): Promise<KvTxnResult>;

  /**
   * Follows a key, a prefix or a range. Without a cursor, it begins with the keys that exist. It continues through leader changes and
   * splits. Leave the loop or abort `signal` to end it.
   * @throws RailkvError CURSOR_EXPIRED if deletions since the cursor are not stored any more, or the keys' group was recovered from
   *   a lost quorum. Discard the state that was built from the watch, and start again without a cursor.
   */
  watch(options?: KvWatchOptions): AsyncIterable<ChangeBatch<KvChange>>;

  /**
   * Like `watch`, but returns the changes as they were decoded, without checking the options. Watches that share a request get the
   * same objects, so do not modify them.
   * @internal
   */
  watchPages(options: KvWatchOptions): AsyncIterable<ChangeBatch<pb.ChangedKey>>;

  /**
   * Acquires a lock, which is a key with a TTL that this client renews until `release`. Waiters are served in order of arrival. A holder that
   * is paused can outlive its lock, so protect every write with the lock's `token` or `fence`. For a leader election, put the
   * candidate's address in `value`, and let observers `watch` the key.
   * @throws RailkvError LOCK_HELD if another process still holds the lock after `waitMs`, or a reason of `put`.
   */
  lock(key: string, options?: KvLockOptions): Promise<KvLock>;

  /**
   * Finds out the outcome of a command that failed with UNKNOWN. The result is final: a command that has not run can no longer
   * run.
   * @param key The error's `metadata.key`. For a transaction, that is the first key that it names, and any other key gets `never`.
   * @param requestId The error's `metadata.requestId`.
   * @throws RailkvError REQUEST_EXPIRED if the id was generated and has expired. Read the key in that case. An id of your own can be
   *   settled for 24 hours.
   */
  settle(key: string, requestId: string, options?: CallOptions): Promise<KvSettlement>;
}
