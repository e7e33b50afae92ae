/**
 * The limits and rules of transactions on plain keys, which the SDK and the nodes share. They are part of the entry format, because
 * every replica checks them again when it applies a transaction.
 */
import type { pb } from './index.js';
import { COMPONENT_BYTES_MAX, isServiceKey, PLAIN_VALUE_BYTES_MAX, SERVICE_KEYS } from './keys.js';
import { REQUEST_ID } from './order-limits.js';

/** The most conditions and operations of one transaction, counting both branches. */
export const TXN_ITEMS_MAX = 64;
/** The most bytes of keys and values in a transaction, and the most bytes of values in its results. */
export const TXN_BYTES_MAX = 256 * 1024;
/** The most keys that one KvDeletePage names. */
export const DELETE_PAGE_KEYS_MAX = 1_000;
export const TTL_MS_MIN = 5_000;
export const TTL_MS_MAX = 400 * 24 * 3_600_000;
/** The most waiters in the queue of one lock, and the most bytes of their values. Every change of a queue rewrites all of it. */
export const LOCK_WAITERS_MAX = 256;
export const LOCK_QUEUE_BYTES_MAX = 256 * 1024;

const OPERATOR_MAX = 3;
const KEY = /^\P{Cs}+$/u;

/**
 * An invalid field of a request. The field's name followed by the message is a sentence. It becomes an INVALID_REQUEST error before
 * proposing, or a refusal at apply time.
 */
export interface Problem {
  readonly field: string;
  readonly message: string;
}
type Maybe<T> = T | null | undefined;

/**
 * Returns a key's tag, which is its beginning up to the first `}` that follows a `{`. The tag of `shop/{acct7}/balance` is
 * `shop/{acct7}`. Keys with the same tag are adjacent and stay in one group, so a transaction can use them together.
 */
export function tagOf(key: string): string | undefined {
  const open = key.indexOf('{');
  const close = open < 0 ? -1 : key.indexOf('}', open);
  return close < 0 ? undefined : key.slice(0, close + 1);
}

/** Whether a split before this key would put keys with the same tag into two groups. A split before the tag itself does not. */
export const dividesTag = (key: string): boolean => (tagOf(key) ?? key) !== key;

/** Returns every key that a transaction names, with repetitions. The first is the key by which the transaction is routed. */
export function txnKeys({ conditions, success, failure }: pb.KvTxn.$Properties): string[] {
  return [...(conditions ?? []), ...(success ?? []), ...(failure ?? [])].map(({ key }) => key ?? '');
}

/** Whether a transaction has an operation on the queue of a lock. */
export const usesLockQueue = ({ success, failure }: pb.KvTxn): boolean =>
  [success, failure].some((branch) => branch.some(({ acquire, leave }) => acquire ?? leave));

export function keyProblem(key: Maybe<string>): Problem | undefined {
  const field = 'key';
  if (!key || !KEY.test(key)) return { field, message: 'must be valid text of at least one character' };
  if (key.length > COMPONENT_BYTES_MAX || Buffer.byteLength(key) > COMPONENT_BYTES_MAX)
    return { field, message: `must be at most ${COMPONENT_BYTES_MAX} bytes of UTF-8` };
  return undefined;
}

export function valueProblem(field: string, value: Maybe<Uint8Array>): Problem | undefined {
  if ((value?.length ?? 0) <= PLAIN_VALUE_BYTES_MAX) return undefined;
  return { field, message: `must be at most ${PLAIN_VALUE_BYTES_MAX} bytes` };
}

export function ttlProblem(field: string, ttlMs: number): Problem | undefined {
  if (Number.isInteger(ttlMs) && ttlMs >= TTL_MS_MIN && ttlMs <= TTL_MS_MAX) return undefined;
  return { field, message: `must be from 5 seconds to 400 days in whole milliseconds, but is ${ttlMs}` };
}

/** Checks what a compare-and-set says about the key's expiry. */
export function swapExpiryProblem({ ttlMs, keepTtl, remove }: pb.KvCompareAndSet): Problem | undefined {
  if (!ttlMs) return undefined;
  if (keepTtl || remove) return { field: 'ttl_ms', message: 'cannot be combined with keep_ttl or remove' };
  return ttlProblem('ttl_ms', ttlMs);
}

/** A key of the services is deleted only by its own command, because the backup recognises an erasure by that command. */
export function deletePageProblem({ keys }: pb.KvDeletePage): Problem | undefined {
  if (!keys.length || keys.length > DELETE_PAGE_KEYS_MAX)
    return {
      field: 'keys',
      message: `must have from 1 to ${DELETE_PAGE_KEYS_MAX} keys, but has ${keys.length}`,
    };
  for (const [at, key] of keys.entries()) {
    const message = isServiceKey(key)
      ? `must not begin with ${SERVICE_KEYS.from}: delete such a key with KvDelete`
      : keyProblem(key)?.message;
    if (message !== undefined) return { field: `keys[${at}]`, message };
  }
  return undefined;
}

function integerProblem(field: string, value: Maybe<number>): Problem | undefined {
  if (Number.isSafeInteger(value ?? 0)) return undefined;
  return { field, message: `must be an integer of magnitude below 2^53, but is ${value}` };
}

const isSet = (value: unknown): boolean => value !== undefined && value !== null;

function conditionProblem(condition: pb.KvCondition.$Properties): Problem | undefined {
  const { key, revision, value } = condition;
  const operator: number = condition.operator ?? 0;
  if (operator < 0 || operator > OPERATOR_MAX) return { field: 'operator', message: 'is unknown' };
  if (isSet(revision) === isSet(value))
    return { field: 'operand', message: 'must be either a revision or a value' };
  if ((revision ?? 0) < 0) return { field: 'revision', message: 'must not be negative' };
  return keyProblem(key) ?? integerProblem('revision', revision) ?? valueProblem('value', value);
}

function operationProblem(operation: pb.KvOperation.$Properties): Problem | undefined {
  const { key, get, put, add, renew, acquire, leave } = operation;
  if ([get, put, operation.delete, add, renew, acquire, leave].filter(isSet).length !== 1)
    return {
      field: 'action',
      message: 'must be exactly one of get, put, delete, add, renew, acquire and leave',
    };
  const queued = acquire ?? leave;
  if (queued && !REQUEST_ID.test(queued.ticket ?? ''))
    return { field: 'ticket', message: 'must be 1 to 64 printable ASCII characters, without spaces' };
  const ttlMs = (put ?? add ?? renew ?? acquire)?.ttlMs ?? 0;
  return (
    keyProblem(key) ??
    valueProblem('value', (put ?? acquire)?.value) ??
    (ttlMs !== 0 || renew || acquire ? ttlProblem('ttl_ms', ttlMs) : undefined) ??
    integerProblem('by', add?.by) ??
    integerProblem('floor', add?.floor) ??
    integerProblem('ceiling', add?.ceiling)
  );
}

function listProblem<Item>(
  list: string,
  items: readonly Item[],
  problemOf: (item: Item) => Problem | undefined,
): Problem | undefined {
  for (const [at, item] of items.entries()) {
    const problem = problemOf(item);
    if (problem !== undefined) return { field: `${list}[${at}].${problem.field}`, message: problem.message };
  }
  return undefined;
}

function tagProblem(keys: readonly string[]): Problem | undefined {
  const [first = ''] = keys;
  const tag = tagOf(first);
  const other = keys.find((key) => (tag === undefined ? key !== first : !key.startsWith(tag)));
  if (other === undefined) return undefined;
  return {
    field: 'keys',
    message:
      `of a transaction must have the same tag, but ${JSON.stringify(first)} and ${JSON.stringify(other)} do not: ` +
      'begin related keys with the same name in braces, such as {acct7}/balance and {acct7}/limit',
  };
}

function sizeProblem(txn: pb.KvTxn.$Properties, keys: readonly string[]): Problem | undefined {
  let bytes = 0;
  for (const key of keys) bytes += Buffer.byteLength(key);
  for (const { value } of txn.conditions ?? []) bytes += value?.length ?? 0;
  for (const branch of [txn.success, txn.failure])
    for (const { put, acquire } of branch ?? []) bytes += (put ?? acquire)?.value?.length ?? 0;
  if (bytes <= TXN_BYTES_MAX) return undefined;
  return {
    field: 'transaction',
    message: `may have ${TXN_BYTES_MAX} bytes (256 KiB) of keys and values, but has ${bytes}: divide it into several`,
  };
}

/** Returns the first problem of a transaction, or undefined if it is valid. It checks nothing that depends on stored keys. */
export function txnProblem(txn: pb.KvTxn.$Properties): Problem | undefined {
  const keys = txnKeys(txn);
  if (keys.length === 0) return { field: 'transaction', message: 'needs a condition or an operation' };
  if (keys.length > TXN_ITEMS_MAX)
    return {
      field: 'transaction',
      message: `may have ${TXN_ITEMS_MAX} conditions and operations, but has ${keys.length}: divide it into several`,
    };
  return (
    listProblem('conditions', txn.conditions ?? [], conditionProblem) ??
    listProblem('success', txn.success ?? [], operationProblem) ??
    listProblem('failure', txn.failure ?? [], operationProblem) ??
    tagProblem(keys) ??
    sizeProblem(txn, keys)
  );
}
