/** The request and result types of the key-value API. */
import type { AsOf, Position, ReadCallOptions } from '../call-options.js';

/** A value to write. A string is stored as UTF-8. */
export type KvInput = Uint8Array | string;

/** The result of `kv.get`. */
export interface KvValue {
  /** The stored bytes. */
  readonly value: Uint8Array;
  /** How fresh the value is. */
  readonly asOf: AsOf;
}

/** One result of `kv.scan`. */
export interface KvPair {
  /** The key. */
  readonly key: string;
  /** The stored bytes. */
  readonly value: Uint8Array;
}

/** Options of `kv.scan`. */
export interface KvScanOptions extends ReadCallOptions {
  /** The first key (inclusive). By default the scan starts at the smallest key. */
  readonly from?: string;
  /** The end of the scan (exclusive). By default the scan includes the largest key. */
  readonly to?: string;
  /** The maximum total number of pairs. By default there is no limit. */
  readonly limit?: number;
}

/** The result of a write. */
export interface KvWritten {
  /** The log position of the write. */
  readonly position: Position;
}

/** The result of `kv.delete`. */
export interface KvDeleted extends KvWritten {
  /** True if the key existed. */
  readonly found: boolean;
}

/** The result of `kv.compareAndSet` and `kv.compareAndDelete`. */
export interface KvSwapped extends KvWritten {
  /** True if the key had the expected value and was written or deleted. */
  readonly swapped: boolean;
  /** The key's value after the call. Absent if the key does not exist. */
  readonly value?: Uint8Array;
}

/** The result of `kv.decrement`. */
export interface KvCounter extends KvWritten {
  /** The value of the counter after the decrement. */
  readonly value: number;
}

/** The parameters of `kv.compareAndSet`. */
export interface CompareAndSetRequest {
  /** The value that the key must have, or `null` if the key must not exist. */
  readonly expected: KvInput | null;
  /** The value to write. */
  readonly value: KvInput;
}

/** The parameters of `kv.decrement`. */
export interface DecrementRequest {
  /** The amount to subtract. Defaults to 1. */
  readonly by?: number;
  /** The lowest value that the counter may reach. Defaults to 0. */
  readonly floor?: number;
}

/**
 * The final outcome of a command that failed with UNKNOWN: it succeeded (`done`), was rejected (`refused`), or never ran
 * (`never`).
 */
export type KvSettlement =
  | { readonly outcome: 'done'; readonly value?: Uint8Array }
  | { readonly outcome: 'refused'; readonly reason: string; readonly message: string }
  | { readonly outcome: 'never' };
