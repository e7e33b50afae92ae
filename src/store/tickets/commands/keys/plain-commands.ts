/** Commands on plain keys. Values are arbitrary bytes, except that a decrement needs a decimal integer. */
import { fail } from '../../../../env/invariant.js';
import { pb } from '../../../../proto/index.js';
import { serviceKey } from '../../../../rules/cluster/service-records.js';
import { plainRouteKey, plainRow } from '../../buckets.js';
import { type KeyStore, TreeStore } from '../../keys/key-store.js';
import { type Result, refuse, refuseWith } from '../../refusals.js';
import type { ApplyingCommand } from '../applying.js';

const INTEGER = /^-?\d{1,16}$/;

/** Parses a counter. @returns NaN if the value is not a decimal integer */
export function integerOf(value: Uint8Array): number {
  const text = Buffer.from(value).toString('latin1');
  return INTEGER.test(text) ? Number(text) : Number.NaN;
}

/** The revision of the command's write, as a field of its answer. */
const written = ({ revision }: KeyStore): pb.KvAnswer.$Properties => (revision ? { revision } : {});

function set(
  at: ApplyingCommand,
  keys: KeyStore,
  key: string,
  value: Uint8Array | undefined,
  expiry?: number | 'keep',
): void {
  keys.setValue(plainRow(key), value, expiry);
  const { EVENT_KIND_KEY_SET, EVENT_KIND_KEY_DELETED } = pb.EventKind;
  at.events?.addKey(value === undefined ? EVENT_KIND_KEY_DELETED : EVENT_KIND_KEY_SET, key, at.caller);
}

export function kvPut(at: ApplyingCommand, keys: KeyStore, command: pb.KvPut): Result {
  set(at, keys, command.key, command.value);
  return { kv: { found: true, ...written(keys) } };
}

/** Succeeds whether or not the key exists. `found` reports whether it did. */
export function kvDelete(at: ApplyingCommand, keys: KeyStore, command: pb.KvDelete): Result {
  const key = command.key;
  const found = keys.value(plainRow(key)) !== undefined;
  if (found) set(at, keys, key, undefined);
  return { kv: { found, ...written(keys) } };
}

/** Refuses a command on several keys during the migration, because only the hash bucket of its first key is loaded. */
export function refuseWhileMigrating({ state }: ApplyingCommand): Result | undefined {
  if (state.revisions.isCounting) return undefined;
  const message = 'the plain keys are being migrated to a new storage format: try again shortly';
  return { ...refuseWith('SERVER_BUSY', message), unrecorded: true };
}

/**
 * Stops at the first key that the group does not own, because the group may have split since the sender listed the keys. It also stops
 * once the entry's budget is spent. The sender then sends the other keys again.
 */
export function kvDeletePage(at: ApplyingCommand, keys: KeyStore, page: pb.KvDeletePage): Result {
  const refused = refuseWhileMigrating(at);
  if (refused !== undefined) return refused;
  if (!(keys instanceof TreeStore)) fail('a group counts revisions but has no key tree');
  const listed = page.keys;
  const { budget } = at.state;
  const end = listed.findIndex((key, position) => {
    if (!at.state.owns(plainRouteKey(key)) || (position > 0 && budget.isSpent)) return true;
    if (budget.isBounded) keys.entry(plainRow(key)); // Reading the key charges its leaf.
    return false;
  });
  const owned = end < 0 ? listed : listed.slice(0, end);
  const deleted = keys.deleteAll([...new Set(owned)].map(plainRow));
  return { kv: { deleted, keysLeft: listed.length - owned.length, ...written(keys) } };
}

const BUYER_LISTS = serviceKey('orders/');

/** Whether a compare-and-set that writes this key leaves no request record. */
export const omitsRecords = ({ rules }: ApplyingCommand, key: string): boolean =>
  rules.omitsListRecords && key.startsWith(BUYER_LISTS);

/**
 * A write of a buyer's list leaves no request record, because the record would cost more than the write. It needs none: a retry either
 * finds its own value and succeeds again, or mismatches, and the order service then rereads the list and finds its change there.
 */
export function kvCompareAndSet(at: ApplyingCommand, keys: KeyStore, command: pb.KvCompareAndSet): Result {
  const key = command.key;
  const present = keys.value(plainRow(key));
  const matches = command.expectAbsent
    ? present === undefined
    : present !== undefined && Buffer.compare(present, command.expected) === 0;
  const { remove, keepTtl, ttlMs } = command;
  const unrecorded = !remove && omitsRecords(at, key);
  if (!matches) {
    if (unrecorded && present !== undefined && Buffer.compare(present, command.value) === 0)
      return { kv: { found: true }, unrecorded };
    const kv = present === undefined ? { found: false } : { found: true, value: present };
    return { ...refuse('CAS_MISMATCH'), kv };
  }
  if (remove) kvDelete(at, keys, command);
  else set(at, keys, key, command.value, keepTtl ? 'keep' : ttlMs ? at.nowMs + ttlMs : 0);
  const kv = { found: !remove, ...written(keys) };
  return unrecorded ? { kv, unrecorded } : { kv };
}

export function kvDecrement(at: ApplyingCommand, keys: KeyStore, command: pb.KvDecrement): Result {
  const key = command.key;
  const present = keys.value(plainRow(key));
  if (present === undefined) return refuse('KEY_NOT_FOUND');
  const number = integerOf(present);
  const next = number - command.by;
  if (!Number.isSafeInteger(number) || !Number.isSafeInteger(next)) return refuse('NOT_A_NUMBER');
  if (next < command.floor) return { ...refuse('BELOW_FLOOR'), kv: { found: true, value: present } };
  const value = Buffer.from(String(next));
  set(at, keys, key, value, 'keep');
  return { kv: { found: true, value, ...written(keys) } };
}
