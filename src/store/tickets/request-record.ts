/** What became of one request id, in memory and as a row has it. */
import type { pb } from '../../proto/index.js';
import type { RowKey } from '../bucket.js';
import type { CommandHash } from './command-hash.js';
import { damage } from './damage.js';
import { HELD, type Order } from './order.js';
import { decodeOrder, encodeOrder } from './order-row.js';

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
  /** May be swept later than this; 0: an order that lives. */
  untilMs: number;
}

export const isHeld = ({ outcome }: RequestRecord): boolean =>
  outcome.kind === 'order' && outcome.order.states[0] === HELD;

export function recordOf(
  key: RowKey,
  caller: string,
  requestId: string,
  request: pb.RequestRow.$Properties,
): RequestRecord {
  return {
    key,
    caller,
    requestId,
    hash: { low: request.hashLow ?? 0, high: request.hashHigh ?? 0 },
    notAfterMs: request.notAfterMs ?? 0,
    group: request.group ?? 0,
    index: request.index ?? 0,
    outcome: outcomeOf(request),
    untilMs: request.untilMs ?? 0,
  };
}

function outcomeOf(row: pb.RequestRow.$Properties): Outcome {
  if (row.order) return { kind: 'order', order: decodeOrder(row.order) };
  if (row.abandoned) return { kind: 'abandoned' };
  if (row.answer) return { kind: 'answer', bytes: new Uint8Array(row.answer) };
  throw damage('a request row without an outcome');
}

/** What either kind of row has of it. */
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
