/**
 * Lets GetOutcome settle a transaction by any of its keys. The transaction's record is stored beside its first key, and each further
 * key gets a pointer to that one. A pointer has a row of its own, so another command on that key may still use the same request id.
 */
import { pb } from '../../../../proto/index.js';
import { txnKeys } from '../../../../proto/kv-txn.js';
import type { RowKey } from '../../../state/bucket.js';
import { plainRequestRow, plainRouteKey } from '../../buckets.js';
import type { RequestLog, RequestRecord } from '../../requests/request-record.js';
import type { ApplyingCommand } from '../applying.js';

/** A request id has no space, so no record has this row. */
const pointerRow = (key: string, caller: string, requestId: string): RowKey =>
  plainRequestRow(key, caller, `${requestId} `);

function furtherKeys({ state }: ApplyingCommand, txn: pb.KvTxn): string[] {
  if (!state.rules.settlesByAnyKey || !state.revisions.isCounting) return [];
  return [...new Set(txnKeys(txn))].slice(1).filter((key) => state.owns(plainRouteKey(key)));
}

/** Whether GetOutcome has promised, for one of the further keys, that this request will never run. */
export const isAbandoned = (at: ApplyingCommand, records: RequestLog, txn: pb.KvTxn): boolean =>
  furtherKeys(at, txn).some(
    (key) => records.get(plainRequestRow(key, at.caller, at.requestId))?.outcome.kind === 'abandoned',
  );

/** Call it once the transaction's answer is recorded. The pointers expire with that record. */
export function addPointers(at: ApplyingCommand, records: RequestLog, txn: pb.KvTxn): void {
  const keys = furtherKeys(at, txn);
  const record = keys.length === 0 ? undefined : records.get(at.rowKey);
  if (record === undefined) return;
  const bytes = pb.Answer.encode({ kv: { value: Buffer.from(txnKeys(txn)[0] ?? '') } }).finish();
  for (const key of keys)
    records.add({
      ...record,
      key: pointerRow(key, at.caller, at.requestId),
      outcome: { kind: 'answer', bytes },
    });
}

/** Returns the record of a transaction that has named the key after its first one. */
export function pointedRecord(
  { state, caller }: ApplyingCommand,
  records: RequestLog,
  key: string,
  requestId: string,
): RequestRecord | undefined {
  const pointer = state.rules.settlesByAnyKey ? records.get(pointerRow(key, caller, requestId)) : undefined;
  if (pointer?.outcome.kind !== 'answer') return undefined;
  const first = Buffer.from(pb.Answer.decode(pointer.outcome.bytes).kv?.value ?? []).toString();
  return records.get(plainRequestRow(first, caller, requestId));
}
