/**
 * An in-memory engine with the crash behaviour of a disk: synced writes are durable, and a crash keeps only a prefix of the
 * others. `EngineData` outlives the simulated process, and a `MemoryEngine` is one open handle on it.
 */

import { fail } from '../../env/invariant.js';
import type { Engine, EngineSnapshot, Op, Pair, Range } from '../engine.js';
import { fromLatin1, toLatin1 } from '../latin1.js';
import type { DiskOperation } from './faults.js';
import { SortedTable } from './sorted-table.js';

type Undo = readonly (readonly [key: string, before: Uint8Array | undefined])[];

/** How many synced writes can be undone, to simulate a disk that acknowledges a sync without performing it. */
const SYNCED_UNDO_MAX = 64;

export class EngineData {
  table = new SortedTable<Uint8Array>();
  bytes = 0;
  #synced: Undo[] = [];
  #unsynced: Undo[] = [];
  /** Writes that have started but not completed. A crash may keep any prefix of them. */
  readonly underWay: (readonly Op[])[] = [];

  apply(ops: readonly Op[], sync: boolean): void {
    if (ops.length === 0) return;
    const undo: [string, Uint8Array | undefined][] = [];
    for (const op of ops) {
      const key = toLatin1(op.key);
      const before = this.table.get(key);
      undo.push([key, before]);
      if (before !== undefined) this.bytes -= key.length + before.length;
      if (op.type === 'put') {
        this.table.set(key, op.value);
        this.bytes += key.length + op.value.length;
      } else this.table.delete(key);
    }
    this.#unsynced.push(undo);
    if (!sync) return;
    this.#synced = [...this.#synced, ...this.#unsynced].slice(-SYNCED_UNDO_MAX);
    this.#unsynced = [];
  }

  #takeBack(undo: Undo, kept?: ReadonlySet<string>): void {
    for (const [key, before] of undo.toReversed()) {
      if (kept?.has(key) === true) continue;
      const now = this.table.get(key);
      if (now !== undefined) this.bytes -= key.length + now.length;
      if (before === undefined) this.table.delete(key);
      else {
        this.table.set(key, before);
        this.bytes += key.length + before.length;
      }
    }
  }

  /** Simulates a power cut. `survive` decides how many of the unsynced writes are kept. */
  crash(survive: (count: number) => number): void {
    const count = this.#unsynced.length + this.underWay.length;
    const kept = count === 0 ? 0 : survive(count);
    if (kept < 0 || kept > count) fail(`${kept} of ${count} writes cannot survive`);
    for (const undo of this.#unsynced.slice(kept).reverse()) this.#takeBack(undo);
    this.#unsynced = this.#unsynced.slice(0, kept);
    const more = this.underWay.splice(0).slice(0, Math.max(0, kept - this.#unsynced.length));
    for (const ops of more) this.apply(ops, false);
    // The writes that survived the crash count as synced from now on.
    this.#synced = [...this.#synced, ...this.#unsynced].slice(-SYNCED_UNDO_MAX);
    this.#unsynced = [];
  }

  /**
   * Loses up to `count` synced writes that precede the last `later` ones, like a lost block in a write-ahead log.
   * @returns the number of writes lost
   */
  loseBlock(later: number, count: number): number {
    const end = Math.max(0, this.#synced.length - later);
    const lost = this.#synced.splice(Math.max(0, end - count), Math.min(end, count));
    const kept = new Set(
      this.#synced.slice(this.#synced.length - later).flatMap((undo) => undo.map(([key]) => key)),
    );
    for (const undo of lost.reverse()) this.#takeBack(undo, kept);
    return lost.length;
  }

  /** The value that a key had before a recent synced write changed it. Undefined if no recent write changed the key. */
  #older(key: string): { readonly value: Uint8Array | undefined } | undefined {
    const now = this.table.get(key);
    for (const undo of this.#synced)
      for (const [written, before] of undo)
        if (written === key && (before === undefined || now === undefined || !equal(before, now)))
          return { value: before };
    return undefined;
  }

  /** If set, the next read of a recently changed key returns its older value and calls this function with the key. */
  staleOnce: ((key: string) => void) | undefined;

  /** @returns the outdated value, if this read is the one chosen to be stale */
  stale(key: string): { readonly value: Uint8Array | undefined } | undefined {
    const onRead = this.staleOnce;
    const older = onRead && this.#older(key);
    if (older === undefined) return undefined;
    this.staleOnce = undefined;
    onRead?.(key);
    return older;
  }

  /** If set, the next write stores one of its values under another existing key, which this function chooses. */
  misdirectOnce:
    | ((puts: readonly string[], present: readonly string[]) => Misdirection | undefined)
    | undefined;

  misdirected(ops: readonly Op[]): readonly Op[] {
    const choose = this.misdirectOnce;
    if (choose === undefined) return ops;
    const puts = ops.filter(({ type }) => type === 'put').map(({ key }) => toLatin1(key));
    const astray = choose(
      puts,
      [...this.table.entriesFrom('')].map(([key]) => key),
    );
    if (astray === undefined) return ops;
    this.misdirectOnce = undefined;
    return ops.map((op) =>
      op.type === 'put' && toLatin1(op.key) === astray.from ? { ...op, key: fromLatin1(astray.to) } : op,
    );
  }

  /** Loses the last `count` synced writes. */
  loseTail(count: number): void {
    for (const undo of this.#synced.splice(Math.max(0, this.#synced.length - count)).reverse())
      this.#takeBack(undo);
  }
}

export interface Misdirection {
  readonly from: string;
  readonly to: string;
}

const equal = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0;

export interface Perform {
  /** Starts an operation. `effect` runs when it completes and provides the result. It never settles after a crash. */
  readonly perform: <T>(operation: DiskOperation, effect: () => T) => Promise<T>;
  /** Throws the error, if any, with which a blocking operation fails. */
  readonly check: (operation: DiskOperation) => void;
  /** Whether the process that opened this handle is still running, and has not crashed. */
  readonly isAlive: () => boolean;
}

export class MemoryEngine implements Engine {
  #closed = false;

  constructor(
    private readonly target: string,
    private readonly data: EngineData,
    private readonly owner: Perform,
    private readonly onClose: () => void,
  ) {}

  #operation(kind: DiskOperation['kind'], bytes: number, sync: boolean): DiskOperation {
    if (this.#closed) fail(`${this.target} is closed`);
    return { kind, target: this.target, sync, bytes };
  }

  write(ops: readonly Op[], options: { readonly sync: boolean }): Promise<void> {
    // Copy the operations, because the caller may reuse its buffers immediately.
    const copied = ops.map(
      (op): Op =>
        op.type === 'put'
          ? { type: 'put', key: op.key.slice(), value: op.value.slice() }
          : { type: 'del', key: op.key.slice() },
    );
    const bytes = copied.reduce(
      (sum, op) => sum + op.key.length + (op.type === 'put' ? op.value.length : 0),
      0,
    );
    const done = this.owner.perform(this.#operation('write', bytes, options.sync), () => {
      this.#forgetUnderWay(copied);
      this.data.apply(this.data.misdirected(copied), options.sync);
    });
    if (this.owner.isAlive()) this.data.underWay.push(copied);
    return done.catch((error: unknown) => {
      this.#forgetUnderWay(copied);
      throw error;
    });
  }

  #forgetUnderWay(ops: readonly Op[]): void {
    const at = this.data.underWay.indexOf(ops);
    if (at >= 0) this.data.underWay.splice(at, 1);
  }

  #get(key: Uint8Array): Uint8Array | undefined {
    const name = toLatin1(key);
    const stale = this.data.stale(name);
    return (stale === undefined ? this.data.table.get(name) : stale.value)?.slice();
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    this.owner.check(this.#operation('read', 0, false));
    return this.#get(key);
  }

  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    // Read the values now, so that writes that complete before this read does are not visible.
    const found = keys.map((key) => this.#get(key));
    return this.owner.perform(this.#operation('read', 0, false), () => found);
  }

  scan(range: Range, limit: number, bytesMax: number): Promise<Pair[]> {
    const found = collect(this.data.table, range, limit, bytesMax).flatMap((pair): Pair[] => {
      const stale = this.data.stale(toLatin1(pair.key));
      if (stale === undefined) return [pair];
      return stale.value === undefined ? [] : [{ key: pair.key, value: stale.value.slice() }];
    });
    return this.owner.perform(this.#operation('read', 0, false), () => found);
  }

  clear(range: Range): Promise<void> {
    return this.owner.perform(this.#operation('clear', 0, true), () => {
      const found = collect(this.data.table, range, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
      this.data.apply(
        found.map(({ key }) => ({ type: 'del', key }) as const),
        true,
      );
    });
  }

  snapshot(): EngineSnapshot {
    const table = this.data.table.copy();
    const read = <T>(found: T): Promise<T> =>
      this.owner.perform(this.#operation('read', 0, false), () => found);
    return {
      scan: (range, limit, bytesMax) => read(collect(table, range, limit, bytesMax)),
      keys: (range, limit) =>
        read(collect(table, range, limit, Number.POSITIVE_INFINITY).map(({ key }) => key)),
      getMany: (keys) => read(keys.map((key) => table.get(toLatin1(key))?.slice())),
      close: async () => {},
    };
  }

  /** Deleted rows take no space in this engine. */
  async sizeOf(): Promise<number> {
    return 0;
  }

  async compact(): Promise<void> {}

  async corruptFile(): Promise<undefined> {}

  close(): Promise<void> {
    const closing = this.owner.perform(this.#operation('close', 0, false), () => this.onClose());
    this.#closed = true;
    return closing;
  }
}

function collect(table: SortedTable<Uint8Array>, range: Range, limit: number, bytesMax: number): Pair[] {
  const end = range.lt === undefined ? undefined : toLatin1(range.lt);
  const pairs: Pair[] = [];
  let bytes = 0;
  for (const [key, value] of table.entriesFrom(range.gte === undefined ? '' : toLatin1(range.gte))) {
    if (pairs.length >= limit || bytes >= bytesMax || (end !== undefined && key >= end)) break;
    pairs.push({ key: fromLatin1(key), value: value.slice() });
    bytes += key.length + value.length;
  }
  return pairs;
}
