/** A model of one transaction on plain keys, which shares no code with the store. */
import { pb } from '../../../src/proto/index.js';

export interface ModelKey {
  /** Undefined if the key is absent. */
  readonly value: string | undefined;
  /** The revision of the last write, also if that was a deletion. */
  readonly revision: number;
  readonly expiresMs: number;
  /** The TTL that restarts if the group's time is set back, if the group stored one. */
  readonly ttlMs?: number | undefined;
  /** The ticket that holds the key as a lock. */
  readonly holder?: string | undefined;
  readonly waiters?: readonly ModelWaiter[] | undefined;
}

interface ModelWaiter {
  readonly ticket: string;
  readonly value: string;
  readonly expiresMs: number;
  readonly ttlMs: number | undefined;
}

/** Returns the expiry of a key or ticket, which is never more than its TTL away. */
export const expiryAt = (
  { expiresMs, ttlMs }: Pick<ModelKey, 'expiresMs' | 'ttlMs'>,
  nowMs: number,
): number => (ttlMs !== undefined && expiresMs - ttlMs > nowMs ? nowMs + ttlMs : expiresMs);

export const liveWaiters = ({ waiters = [] }: ModelKey, nowMs: number): readonly ModelWaiter[] =>
  waiters
    .filter(({ expiresMs }) => nowMs < expiresMs)
    .map((each) => ({ ...each, expiresMs: expiryAt(each, nowMs) }));

/** Formats whether each operation holds its lock, and its place in the queue. */
export const describePlaces = (results: readonly pb.KvOperationResult.$Properties[]): string =>
  results.map(({ acquired, place }) => (acquired ? 'holder' : (place ?? 0))).join();

/** The workload never fills a queue, so the model has no limit. */
function afterAcquire<Key extends ModelKey>(key: Key, waiter: ModelWaiter, wait: boolean): Key {
  const { ticket, expiresMs } = waiter;
  const { waiters = [] } = key;
  if (key.holder === ticket) return { ...key, expiresMs };
  if (!wait) return key;
  if (waiters.every((each) => each.ticket !== ticket)) return { ...key, waiters: [...waiters, waiter] };
  return { ...key, waiters: waiters.map((each) => (each.ticket === ticket ? waiter : each)) };
}

export interface ModelResult {
  /** The reason of the refusal, or the result in the format of `describeTxn`. */
  readonly outcome: string;
  /** The expiry that each operation reports. */
  readonly expiries: readonly number[];
  /** In the format of `describePlaces`. */
  readonly places: string;
  readonly changes: ReadonlyMap<string, ModelKey & { readonly isWritten: boolean }>;
}

export const text = (bytes: Uint8Array | null | undefined): string =>
  Buffer.from(bytes ?? []).toString('latin1');

/** Formats a result of the model, the log or the SDK, so that they can be compared. */
export function describeTxn(txn: {
  readonly succeeded?: boolean | null;
  readonly results?: readonly pb.KvOperationResult.$Properties[] | null;
}): string {
  const results = (txn.results ?? []).map(({ found, value, revision }) =>
    found ? `"${text(value)}"@${revision ?? 0}` : 'absent',
  );
  return `${txn.succeeded ? 'success' : 'failure'} [${results.join(', ')}]`;
}

/** A key from before the group counted revisions has revision 1. */
const shownRevision = ({ value, revision }: ModelKey): number => (value === undefined ? 0 : revision || 1);

function holds({ operator, value, revision }: pb.KvCondition.$Properties, key: ModelKey): boolean {
  const [left, right] = value ? [key.value, text(value)] : [shownRevision(key), revision ?? 0];
  if (left === undefined) return false;
  const { OPERATOR_NOT_EQUAL, OPERATOR_LESS, OPERATOR_GREATER } = pb.KvCondition.Operator;
  if (operator === OPERATOR_LESS) return left < right;
  if (operator === OPERATOR_GREATER) return left > right;
  return (left === right) !== (operator === OPERATOR_NOT_EQUAL);
}

const refused = (outcome: string): ModelResult => ({ outcome, expiries: [], places: '', changes: new Map() });

/** @param revision the revision that the store gave to the transaction's writes */
export function modelTxn(
  txn: pb.KvTxn.$Properties,
  read: (key: string) => ModelKey,
  nowMs: number,
  revision: number,
  storesTtls: boolean,
): ModelResult {
  const succeeded = (txn.conditions ?? []).every((each) => holds(each, read(each.key ?? '')));
  const changes = new Map<string, ModelKey & { readonly isWritten: boolean }>();
  const results: pb.KvOperationResult.$Properties[] = [];
  const current = (name: string) => {
    const key = changes.get(name) ?? { ...read(name), isWritten: false };
    return { ...key, waiters: liveWaiters(key, nowMs) };
  };
  // A transaction drops the expired tickets of every key that it reads, which matters if the group's time is set back afterwards.
  for (const { key } of txn.conditions ?? [])
    if (read(key ?? '').waiters?.length) changes.set(key ?? '', current(key ?? ''));
  for (const operation of (succeeded ? txn.success : txn.failure) ?? []) {
    const { key: name, get, put, add, renew, acquire, leave } = operation;
    let key = current(name ?? '');
    const { waiters } = key;
    const remove = operation.delete ?? (leave && leave.ticket === key.holder);
    const existed = key.value !== undefined;
    const ttlMs = (put ?? add ?? renew ?? acquire)?.ttlMs;
    const expiresMs = ttlMs ? nowMs + ttlMs : 0;
    if (put) key = { value: text(put.value), revision, expiresMs, waiters, isWritten: true };
    if (remove && existed) key = { value: undefined, revision, expiresMs, waiters, isWritten: true };
    if (renew && existed) key = { ...key, expiresMs };
    if (add) {
      if (!/^-?\d+$/.test(key.value ?? '0')) return refused('NOT_A_NUMBER');
      const sum = Number(key.value ?? 0) + (add.by ?? 0);
      if (sum < (add.floor ?? -Infinity)) return refused('BELOW_FLOOR');
      if (sum > (add.ceiling ?? Infinity)) return refused('ABOVE_CEILING');
      key = {
        value: String(sum),
        revision,
        expiresMs: existed ? key.expiresMs : expiresMs,
        waiters,
        isWritten: true,
      };
    }
    if (leave) key = { ...key, waiters: waiters.filter(({ ticket }) => ticket !== leave.ticket) };
    if (acquire) {
      const [ticket, value] = [acquire.ticket ?? '', text(acquire.value)];
      key = existed
        ? afterAcquire(
            key,
            { ticket, value, expiresMs, ttlMs: (storesTtls && ttlMs) || undefined },
            acquire.wait ?? false,
          )
        : { value, revision, expiresMs, holder: ticket, waiters, isWritten: true };
    }
    changes.set(name ?? '', key);
    results.push({
      found: existed || key.value !== undefined,
      value: Buffer.from(get || add || acquire ? (key.value ?? '') : '', 'latin1'),
      revision: shownRevision(key),
      expiresMs: key.expiresMs,
      acquired: Boolean(acquire) && key.holder === acquire?.ticket,
      place: key.waiters.findIndex(({ ticket }) => ticket === acquire?.ticket) + 1,
    });
  }
  const expiries = results.map(({ expiresMs }) => expiresMs ?? 0);
  return { outcome: describeTxn({ succeeded, results }), expiries, places: describePlaces(results), changes };
}
