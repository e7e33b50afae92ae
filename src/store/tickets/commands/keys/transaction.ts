/**
 * The KvTxn command. The key tree has no rollback, so the operations run on a draft of their keys, and the draft is written only if
 * none of them was rejected. proto/kv-txn.ts has the limits and the validation.
 */

import { fail } from '../../../../env/invariant.js';
import { pb } from '../../../../proto/index.js';
import { TXN_BYTES_MAX, tagOf, txnKeys } from '../../../../proto/kv-txn.js';
import { ROW_LOCKS } from '../../../state/key-bytes.js';
import { plainRouteKey, plainRow } from '../../buckets.js';
import type { TreeEntry } from '../../keys/key-node.js';
import { bytesOf, type KeyStore, TreeStore } from '../../keys/key-store.js';
import {
  decodeQueue,
  encodeQueue,
  type LockQueue,
  withoutHolder,
  withoutWaiter,
  withWaiter,
} from '../../keys/lock-queue.js';
import { type Result, refuse, refuseWith } from '../../refusals.js';
import type { ApplyingCommand } from '../applying.js';
import { integerOf, refuseWhileMigrating } from './plain-commands.js';
import { isAbandoned } from './transaction-ids.js';

/** A key as the operations so far have left it. */
interface Draft {
  /** Undefined if the key was absent before the transaction. */
  readonly stored: TreeEntry | undefined;
  /** Undefined if the key is absent. */
  value: Uint8Array | undefined;
  expiresMs: number;
  queue: LockQueue;
  isWritten: boolean;
}

/** The result of an operation, whose revision is that of the transaction if `isWritten` is set. */
interface Step {
  readonly result: pb.KvOperationResult.$Properties;
  readonly isWritten: boolean;
}

export function kvTxn(at: ApplyingCommand, keys: KeyStore, txn: pb.KvTxn): Result {
  const refused = refuseWhileMigrating(at) ?? refuseDividedTag(at, txn);
  if (refused !== undefined) return refused;
  if (!(keys instanceof TreeStore)) fail('a group counts revisions but has no key tree');
  if (isAbandoned(at, keys, txn)) return refuse('ABANDONED');
  const drafts = new Map<string, Draft>();
  const draftOf = (key: string | null | undefined): Draft => {
    let draft = drafts.get(key ?? '');
    if (draft === undefined) {
      const stored = keys.entry(plainRow(key ?? ''));
      const value = stored && bytesOf(stored.value);
      const queue = decodeQueue(stored?.lock, at.nowMs);
      draft = { stored, value, expiresMs: stored?.expiresMs ?? 0, queue, isWritten: false };
      drafts.set(key ?? '', draft);
    }
    return draft;
  };
  const succeeded = txn.conditions.every((each) => holds(at, each, draftOf(each.key)));
  const steps: Step[] = [];
  let resultBytes = 0;
  for (const operation of (succeeded ? txn.success : txn.failure) ?? []) {
    const step = runOperation(at, operation, draftOf(operation.key));
    if (!('result' in step)) return step;
    resultBytes += step.result.value?.length ?? 0;
    if (resultBytes > TXN_BYTES_MAX) return refuseLargeResult();
    steps.push(step);
  }
  for (const [key, draft] of drafts) write(keys, key, draft);
  for (const { result, isWritten } of steps) if (isWritten) result.revision = keys.takeRevision();
  return { kv: { revision: keys.revision, txn: { succeeded, results: steps.map(({ result }) => result) } } };
}

function refuseDividedTag({ state }: ApplyingCommand, txn: pb.KvTxn): Result | undefined {
  const key = txnKeys(txn).find((each) => !state.owns(plainRouteKey(each)));
  if (key === undefined) return undefined;
  return refuseWith(
    'TAG_DIVIDED',
    `the keys with the tag ${tagOf(key)} are in two groups, because their group was split before cluster level 19: copy them to another tag`,
    { key },
  );
}

const refuseLargeResult = (): Result =>
  refuseWith(
    'RESULT_TOO_LARGE',
    `the values that the transaction reads exceed ${TXN_BYTES_MAX} bytes (256 KiB), so it changed nothing: read large values separately, and compare their revisions`,
  );

const revisionOf = ({ state }: ApplyingCommand, { stored }: Draft): number =>
  stored === undefined ? 0 : state.revisions.of(stored.revision);

function holds(at: ApplyingCommand, condition: pb.KvCondition, draft: Draft): boolean {
  const { OPERATOR_NOT_EQUAL, OPERATOR_LESS, OPERATOR_GREATER } = pb.KvCondition.Operator;
  const { operator, value, revision } = condition;
  let order: number;
  if (!value) order = revisionOf(at, draft) - (revision ?? 0);
  else if (draft.value === undefined) return false;
  else order = Buffer.compare(draft.value, value);
  if (operator === OPERATOR_NOT_EQUAL) return order !== 0;
  if (operator === OPERATOR_LESS) return order < 0;
  return operator === OPERATOR_GREATER ? order > 0 : order === 0;
}

/** Changes the draft. @returns a refusal if the operation is rejected */
function runOperation(at: ApplyingCommand, operation: pb.KvOperation, draft: Draft): Step | Result {
  const { get, put, add, renew, acquire, leave } = operation;
  const existed = draft.value !== undefined;
  const expiryOf = (ttlMs: number | null | undefined): number => (ttlMs ? at.nowMs + ttlMs : 0);
  const set = (value: Uint8Array | undefined, expiresMs: number): void => {
    draft.value = value;
    draft.expiresMs = expiresMs;
    draft.queue = withoutHolder(draft.queue);
    draft.isWritten = true;
  };
  if (put) set(put.value, expiryOf(put.ttlMs));
  else if (add) {
    const sum = sumOf(operation.key, draft.value, add);
    if (typeof sum !== 'number') return sum;
    set(Buffer.from(String(sum)), existed ? draft.expiresMs : expiryOf(add.ttlMs));
  } else if (renew && existed) draft.expiresMs = expiryOf(renew.ttlMs);
  else if (operation.delete && existed) set(undefined, 0);
  else if (leave && leave.ticket === draft.queue.holder) set(undefined, 0);
  else if (leave) draft.queue = withoutWaiter(draft.queue, leave.ticket);
  else if (acquire) {
    at.state.markers.add(ROW_LOCKS);
    const waiter = {
      ticket: acquire.ticket,
      value: acquire.value,
      expiresMs: expiryOf(acquire.ttlMs),
      ttlMs: at.state.keys.storesTtls ? acquire.ttlMs : 0,
    };
    if (!existed) {
      set(waiter.value, waiter.expiresMs);
      draft.queue = { ...withoutWaiter(draft.queue, waiter.ticket), holder: waiter.ticket };
    } else if (draft.queue.holder === waiter.ticket) draft.expiresMs = waiter.expiresMs;
    else if (acquire.wait) draft.queue = withWaiter(draft.queue, waiter);
  }
  const { value, expiresMs, queue, isWritten } = draft;
  if (value === undefined) return { result: { found: existed }, isWritten: false };
  const result = {
    found: true,
    value: get || add || acquire ? value : null,
    revision: revisionOf(at, draft),
    expiresMs,
    ...(acquire && {
      acquired: queue.holder === acquire.ticket,
      place: queue.waiters.findIndex(({ ticket }) => ticket === acquire.ticket) + 1,
    }),
  };
  return { result, isWritten };
}

function sumOf(key: string, value: Uint8Array | undefined, add: pb.KvOperation.Add): number | Result {
  const present = value === undefined ? 0 : integerOf(value);
  const sum = present + add.by;
  const name = JSON.stringify(key);
  if (!Number.isSafeInteger(present) || !Number.isSafeInteger(sum)) {
    const message = `the value of ${name}, or the sum, is not an integer of magnitude below 2^53, so nothing was changed`;
    return refuseWith('NOT_A_NUMBER', message, { key });
  }
  const outside = (reason: 'BELOW_FLOOR' | 'ABOVE_CEILING', bound: string): Result =>
    refuseWith(reason, `${name} is ${present}, and ${sum} would be ${bound}, so nothing was changed`, {
      key,
      value: String(present),
    });
  if (sum < (add.floor ?? sum)) return outside('BELOW_FLOOR', `below the floor ${add.floor}`);
  if (sum > (add.ceiling ?? sum)) return outside('ABOVE_CEILING', `above the ceiling ${add.ceiling}`);
  return sum;
}

function write(keys: TreeStore, key: string, { stored, value, expiresMs, queue, isWritten }: Draft): void {
  if (isWritten && (value !== undefined || stored !== undefined))
    keys.setValue(plainRow(key), value, expiresMs, queue);
  else if (stored !== undefined && (expiresMs !== stored.expiresMs || encodeQueue(queue) !== stored.lock))
    keys.renew(stored, expiresMs, queue);
}
