/** The requests and responses of clients, as `call` and `return` events carry them in `detail`. */
import type { AsOf, ReadLevel } from '../../../src/client/call-options.js';
import type { KvTxnResult } from '../../../src/client/kv/kv-types.js';
import type { Order, RunDetail, RunKey } from '../../../src/client/types/ticket-types.js';

export interface TripOf {
  readonly run: RunKey;
  readonly from: number;
  readonly to: number;
}

/** A client's request. `fresh` means that this caller has never used the request id before. */
export type Operation =
  | {
      readonly type: 'buy';
      readonly trip: TripOf;
      readonly class: string;
      readonly passengers: readonly string[];
      readonly holdMs: number;
      readonly requestId: string | undefined;
      readonly fresh: boolean;
    }
  | {
      readonly type: 'confirm' | 'extend' | 'cancel' | 'refund';
      readonly reference: string;
      readonly run: RunKey;
      readonly passengers: readonly string[];
      readonly requestId: string;
      readonly fresh: boolean;
    }
  | {
      readonly type: 'setSale';
      readonly run: RunKey;
      readonly open: boolean;
      readonly requestId: string | undefined;
      readonly fresh: boolean;
    }
  | {
      readonly type: 'put';
      readonly key: string;
      readonly value: string;
      readonly requestId: string;
      readonly fresh: boolean;
    }
  | { readonly type: 'delete'; readonly key: string; readonly requestId: string; readonly fresh: boolean }
  | {
      readonly type: 'cas';
      readonly key: string;
      readonly expected: string | null;
      readonly value: string;
      readonly requestId: string;
      readonly fresh: boolean;
    }
  | {
      readonly type: 'decrement';
      readonly key: string;
      readonly by: number;
      readonly floor: number;
      readonly requestId: string;
      readonly fresh: boolean;
    }
  /** `key` is the first key of the transaction. */
  | { readonly type: 'txn'; readonly key: string; readonly requestId: string; readonly fresh: boolean }
  | { readonly type: 'get'; readonly key: string; readonly level: ReadLevel }
  /** `to` is exclusive, and '' is an open end. */
  | {
      readonly type: 'scan';
      readonly from: string;
      readonly to: string;
      readonly limit: number;
      readonly level: ReadLevel;
    }
  | { readonly type: 'run'; readonly run: RunKey; readonly level: ReadLevel }
  /** The final read of an acknowledged order, after all other work has ended. */
  | { readonly type: 'readBack'; readonly reference: string; readonly bought: Order }
  | { readonly type: 'settle'; readonly scope: string; readonly requestId: string };

export interface Outcome {
  /** The request id that was sent. The SDK generates one if the caller gave none. */
  readonly requestId?: string;
  readonly position?: { readonly group: number; readonly index: number };
  readonly order?: Order;
  readonly found?: boolean;
  readonly swapped?: boolean;
  readonly value?: string;
  readonly counter?: number;
  readonly txn?: KvTxnResult;
  /** For a scan: the keys and values, in the order in which they arrived. */
  readonly pairs?: readonly (readonly [string, string])[];
  readonly asOf?: AsOf;
  readonly detail?: RunDetail;
  readonly settled?: 'done' | 'refused' | 'never';
  readonly message?: string;
  /** For a command whose outcome is unknown: its expiry time, in ms since the Unix epoch. */
  readonly notAfterMs?: number;
}

/** Returns the scope under which the operation's request id is stored: its run or its plain key. */
export function scopeOf(operation: Operation): string {
  switch (operation.type) {
    case 'buy':
      return runScope(operation.trip.run);
    case 'confirm':
    case 'extend':
    case 'cancel':
    case 'refund':
    case 'setSale':
    case 'run':
      return runScope(operation.run);
    case 'put':
    case 'delete':
    case 'cas':
    case 'decrement':
    case 'txn':
    case 'get':
      return `key ${operation.key}`;
    case 'scan':
      return keyScope(operation.from);
    case 'readBack':
      return operation.reference;
    case 'settle':
      return operation.scope;
  }
}

export const runScope = ({ line, train, date }: RunKey): string => `${line}/${train}/${date}`;
export const keyScope = (key: string): string => `key ${key}`;
