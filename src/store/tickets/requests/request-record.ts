/** The record of one request id and its outcome, in memory and as a row. */
import { pb } from '../../../proto/index.js';
import type { RowKey } from '../../state/bucket.js';
import { damage } from '../damage.js';
import { ENDED_ORDER_KEPT_MS, NOT_AFTER_AHEAD_MS_MAX } from '../limits.js';
import { HELD, type Order } from '../orders/order.js';
import { decodeOrder, encodeOrder } from '../orders/order-row.js';
import type { CommandHash } from './command-hash.js';

export type Outcome =
  | { readonly kind: 'order'; readonly order: Order }
  | { readonly kind: 'answer'; readonly bytes: Uint8Array }
  | { readonly kind: 'abandoned' };

export interface RequestRecord {
  readonly key: RowKey;
  readonly caller: string;
  readonly requestId: string;
  readonly hash: CommandHash;
  readonly notAfterMs: number;
  readonly group: number;
  readonly index: number;
  readonly outcome: Outcome;
  /** The record may be deleted after this time. It is 0 for an order that must be kept. */
  untilMs: number;
}

export type OrderRecord = RequestRecord & {
  readonly outcome: { readonly kind: 'order'; readonly order: Order };
};

/** The request records of a run, or of plain keys. */
export interface RequestLog {
  get(key: RowKey): RequestRecord | undefined;
  /** @param record its key must be new */
  add(record: RequestRecord): void;
  /** Call it after raising the `untilMs` of a record that `get` returned, so that the change is stored. */
  changed(record: RequestRecord): void;
  /**
   * Deletes some expired request records before a command is applied.
   * @param key The key of that command's record. An implementation may prefer expired records that are stored next to it.
   * @returns the latest expiry time (`notAfter`) that a retry of a deleted request can carry, or 0 if nothing was deleted
   */
  sweep(nowMs: number, key: RowKey): number;
}

export const isOrder = (record: RequestRecord | undefined): record is OrderRecord =>
  record?.outcome.kind === 'order';

export const isHeld = ({ outcome }: RequestRecord): boolean =>
  outcome.kind === 'order' && outcome.order.states[0] === HELD;

export function recordOf(
  key: RowKey,
  caller: string,
  requestId: string,
  request: pb.RequestRow,
): RequestRecord {
  return {
    key,
    caller,
    requestId,
    hash: { low: request.hashLow, high: request.hashHigh },
    notAfterMs: request.notAfterMs,
    group: request.group,
    index: request.index,
    outcome: outcomeOf(request),
    untilMs: request.untilMs,
  };
}

function outcomeOf(row: pb.RequestRow): Outcome {
  if (row.order) return { kind: 'order', order: decodeOrder(row.order) };
  if (row.abandoned) return { kind: 'abandoned' };
  if (row.answer) return { kind: 'answer', bytes: new Uint8Array(row.answer) };
  throw damage('a request row without an outcome');
}

/** The fields to encode, for a row of its own or for a shared row. */
export function requestRowOf(record: RequestRecord): pb.RequestRow.$Properties & pb.SharedOrder.$Properties {
  const { hash, notAfterMs, group, index, untilMs, outcome, caller, requestId } = record;
  return {
    hashLow: hash.low,
    hashHigh: hash.high,
    notAfterMs,
    group,
    index,
    untilMs,
    order: outcome.kind === 'order' ? encodeOrder(outcome.order) : null,
    answer: outcome.kind === 'answer' ? outcome.bytes : null,
    abandoned: outcome.kind === 'abandoned' ? true : null,
    caller,
    requestId,
  };
}

/** The value of a row that the record has to itself. */
export const encodeRecord = (record: RequestRecord): Uint8Array =>
  pb.RequestRow.encode(requestRowOf(record)).finish();

/** How long an ended order is kept after the last moment at which a retry of its purchase can arrive. */
const ENDED_ORDER_KEPT_BEYOND_MS = ENDED_ORDER_KEPT_MS - NOT_AFTER_AHEAD_MS_MAX;

/**
 * Extends a record's retention for a retry that may arrive until `notAfterMs`. A live order is kept anyway.
 * @param counts whether the group tracks `TicketState.forgottenMs`. If so, an ended order is kept `ENDED_ORDER_KEPT_BEYOND_MS`
 *   longer. When the record is deleted, `lastNotAfterMs` subtracts that margin again to recover `notAfterMs`.
 */
export function keepUntil(log: RequestLog, record: RequestRecord, notAfterMs: number, counts: boolean): void {
  const untilMs = notAfterMs + (counts && isOrder(record) ? ENDED_ORDER_KEPT_BEYOND_MS : 0);
  if (record.untilMs === 0 || untilMs <= record.untilMs) return;
  record.untilMs = untilMs;
  log.changed(record);
}

/** For a record that is being deleted, returns the latest expiry time (`notAfterMs`) that a retry of its request can have. */
export function lastNotAfterMs({ outcome, notAfterMs, untilMs }: RequestRecord): number {
  if (outcome.kind !== 'order') return untilMs;
  return Math.max(notAfterMs, untilMs - ENDED_ORDER_KEPT_BEYOND_MS);
}
