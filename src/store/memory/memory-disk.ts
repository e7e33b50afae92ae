/**
 * An in-memory data directory for tests, the simulator and the warm-up. `crash()` simulates a power cut: open handles never respond again,
 * unsynced writes are lost, and the directory can be reopened.
 */

import { fail } from '../../env/invariant.js';
import type { Disk, Engine, SyncedFile } from '../engine.js';
import { fromLatin1, toLatin1 } from '../latin1.js';
import { StoreError } from '../store-error.js';
import { DiskError, type DiskOperation, type MemoryDiskHooks, PROMPT_HOOKS } from './faults.js';
import { EngineData, MemoryEngine, type Perform } from './memory-engine.js';

interface FileData {
  bytes: Uint8Array;
  underWay: { readonly offset: number; readonly bytes: Uint8Array } | undefined;
}

export interface MemoryDiskOptions {
  readonly hooks?: MemoryDiskHooks;
  /** Writes beyond this size fail with ENOSPC. By default there is no limit. */
  readonly capacityBytes?: number;
}

export class MemoryDisk implements Disk {
  readonly #engines = new Map<string, EngineData>();
  readonly #files = new Map<string, FileData>();
  readonly #open = new Set<string>();
  /** Counts the simulated processes. Completions from an earlier process are dropped. */
  #boots = 0;
  #taken: 'moved' | 'deleted' | undefined;
  hooks: MemoryDiskHooks;
  capacityBytes: number;

  constructor(options: MemoryDiskOptions = {}) {
    this.hooks = options.hooks ?? PROMPT_HOOKS;
    this.capacityBytes = options.capacityBytes ?? Number.POSITIVE_INFINITY;
  }

  get usedBytes(): number {
    let used = 0;
    for (const data of this.#engines.values()) used += data.bytes;
    for (const data of this.#files.values()) used += data.bytes.length;
    return used;
  }

  /**
   * Returns the function that performs disk operations for the current simulated process. An operation that starts or completes
   * after that process has crashed never takes effect.
   */
  #performer(): Perform {
    const boots = this.#boots;
    const isAlive = () => boots === this.#boots;
    const perform = <T>(operation: DiskOperation, effect: () => T): Promise<T> =>
      new Promise((resolve, reject) => {
        if (!isAlive()) return;
        this.hooks.schedule(operation, () => {
          if (!isAlive()) return;
          const error = this.hooks.fail?.(operation) ?? this.#outOfSpace(operation);
          if (error !== undefined) {
            if (error instanceof DiskError && error.kept) effect();
            return reject(error);
          }
          try {
            resolve(effect());
          } catch (refusal) {
            reject(refusal);
          }
        });
      });
    const check = (operation: DiskOperation): void => {
      const error = isAlive() ? this.hooks.fail?.(operation) : undefined;
      if (error !== undefined) throw error;
    };
    return { perform, check, isAlive };
  }

  #outOfSpace(operation: DiskOperation): Error | undefined {
    if (operation.bytes === 0 || this.usedBytes + operation.bytes <= this.capacityBytes) return undefined;
    this.hooks.full?.(operation);
    return new DiskError('ENOSPC', `no space for ${operation.bytes} bytes in ${operation.target}`);
  }

  openEngine(name: 'log' | 'state', options: { readonly create: boolean }): Promise<Engine> {
    const performer = this.#performer();
    return performer.perform({ kind: 'open', target: name, sync: false, bytes: 0 }, () => {
      this.#requireThere();
      if (this.#open.has(name)) throw new StoreError('LOCKED', `${name} is open already`);
      const data = this.#engines.getOrInsertComputed(name, () => {
        if (!options.create) throw new StoreError('NOT_FOUND', `there is no database ${name}`);
        return new EngineData();
      });
      this.#open.add(name);
      return new MemoryEngine(name, data, performer, () => this.#open.delete(name));
    });
  }

  openFile(name: string, options: { readonly create: boolean }): Promise<SyncedFile> {
    const performer = this.#performer();
    return performer.perform({ kind: 'open', target: name, sync: false, bytes: 0 }, () => {
      this.#requireThere();
      const data = this.#files.getOrInsertComputed(name, () => {
        if (!options.create) throw new StoreError('NOT_FOUND', `there is no ${name}`);
        return { bytes: new Uint8Array(0), underWay: undefined };
      });
      return this.#fileOf(name, data, performer);
    });
  }

  #requireThere(): void {
    if (this.#taken !== undefined) throw new StoreError('NOT_FOUND', `the directory was ${this.#taken}`);
  }

  #fileOf(name: string, data: FileData, { perform, isAlive }: Perform): SyncedFile {
    return {
      read: (offset, length) =>
        perform({ kind: 'fileRead', target: name, sync: false, bytes: 0 }, () =>
          data.bytes.length < offset + length ? undefined : data.bytes.slice(offset, offset + length),
        ),
      write: (offset, bytes) => {
        const copied = bytes.slice();
        if (isAlive() && data.underWay !== undefined) fail(`${name} is being written already`);
        const grows = Math.max(0, offset + bytes.length - data.bytes.length);
        const done = perform({ kind: 'fileWrite', target: name, sync: true, bytes: grows }, () =>
          writeInto(data, offset, copied),
        );
        if (isAlive()) data.underWay = { offset, bytes: copied };
        return done.finally(() => {
          if (data.underWay?.bytes === copied) data.underWay = undefined;
        });
      },
      close: () => perform({ kind: 'close', target: name, sync: false, bytes: 0 }, () => {}),
    };
  }

  async exists(): Promise<boolean> {
    return this.#taken === undefined && this.#engines.size + this.#files.size > 0;
  }

  async lost(): Promise<string | undefined> {
    return this.#taken && `the directory was ${this.#taken}`;
  }

  /** Simulates moving or deleting the directory. Open handles keep working, and their reads and writes do not reveal it. */
  takeAway(how: 'moved' | 'deleted'): void {
    this.#taken = how;
    if (how === 'deleted' && this.#open.size === 0) this.wipe();
  }

  /** Moves the directory back after `takeAway`. */
  bringBack(): void {
    this.#taken = undefined;
  }

  async freeBytes(): Promise<number | undefined> {
    return Number.isFinite(this.capacityBytes) ? Math.max(0, this.capacityBytes - this.usedBytes) : undefined;
  }

  async totalBytes(): Promise<number | undefined> {
    return Number.isFinite(this.capacityBytes) ? this.capacityBytes : undefined;
  }

  removeFile(name: string): Promise<void> {
    return this.#performer().perform({ kind: 'remove', target: name, sync: true, bytes: 0 }, () => {
      this.#files.delete(name);
    });
  }

  /** Simulates a power cut. No open handle responds again. */
  crash(): void {
    this.#boots += 1;
    this.#open.clear();
    for (const [name, data] of this.#engines)
      data.crash((count) => this.hooks.survivingWrites?.(name, count) ?? 0);
    for (const [name, data] of this.#files) {
      if (data.underWay === undefined) continue;
      const { offset, bytes } = data.underWay;
      data.underWay = undefined;
      const survive = this.hooks.survivingBytes?.(name, bytes.length) ?? 0;
      if (survive > 0) writeInto(data, offset, bytes.subarray(0, survive));
    }
    if (this.#taken === 'deleted') this.wipe();
  }

  /** Loses the last `count` synced writes of a database. Call it between a crash and the next start. */
  loseTail(name: 'log' | 'state', count: number): void {
    this.#engines.get(name)?.loseTail(count);
  }

  /** Loses a block in the middle of a database's write-ahead log. Call it while no node runs. @returns the number of writes lost */
  loseBlock(name: 'log' | 'state', later: number, count: number): number {
    return this.#engines.get(name)?.loseBlock(later, count) ?? 0;
  }

  /** Makes the next read of a recently changed key return the key's older value. `tell` is called with that key. */
  readStaleOnce(name: 'log' | 'state', onRead: ((key: Uint8Array) => void) | undefined): void {
    const data = this.#engines.get(name);
    if (data !== undefined) data.staleOnce = onRead && ((key) => onRead(fromLatin1(key)));
  }

  /** Makes the next write that `choose` accepts store a value under the wrong key. */
  misdirectOnce(name: 'log' | 'state', choose: EngineData['misdirectOnce']): void {
    const data = this.#engines.get(name);
    if (data !== undefined) data.misdirectOnce = choose;
  }

  /** Deletes everything. Call it while no node runs. */
  wipe(): void {
    this.#taken = undefined;
    this.#engines.clear();
    this.#files.clear();
  }

  /** All keys of a database in order, so that a test can choose one to corrupt. */
  keys(name: 'log' | 'state'): Uint8Array[] {
    const data = this.#engines.get(name);
    if (data === undefined) return [];
    return [...data.table.entriesFrom('')].map(([key]) => fromLatin1(key));
  }

  /** The value that is stored under a key, with its checksum. */
  stored(name: 'log' | 'state', key: Uint8Array): Uint8Array | undefined {
    return this.#engines.get(name)?.table.get(toLatin1(key));
  }

  /** The length in bits of the value stored under a key. */
  bitsOf(name: 'log' | 'state', key: Uint8Array): number {
    return 8 * (this.stored(name, key)?.length ?? 0);
  }

  /** Flips one bit of a value. @returns whether there was such a key and bit */

  flipBit(name: 'log' | 'state', key: Uint8Array, bit: number): boolean {
    const data = this.#engines.get(name);
    const text = toLatin1(key);
    const value = data?.table.get(text);
    if (data === undefined || value === undefined || bit >= value.length * 8) return false;
    const flipped = value.slice();
    flipped[bit >>> 3]! ^= 1 << (bit & 7);
    data.table.set(text, flipped);
    return true;
  }

  /** Simulates LevelDB silently losing a key. */
  dropKey(name: 'log' | 'state', key: Uint8Array): void {
    this.#engines.get(name)?.table.delete(toLatin1(key));
  }

  flipFileBit(name: string, bit: number): boolean {
    const data = this.#files.get(name);
    if (data === undefined || bit >= data.bytes.length * 8) return false;
    data.bytes[bit >>> 3]! ^= 1 << (bit & 7);
    return true;
  }

  /** Takes a disk image that can be restored later. Call it while no node runs. */
  image(): MemoryDiskImage {
    const engines = [...this.#engines].map(([name, data]) => [name, data.table.copy()] as const);
    const files = [...this.#files].map(([name, data]) => [name, data.bytes.slice()] as const);
    return { engines, files };
  }

  restore(image: MemoryDiskImage): void {
    this.wipe();
    for (const [name, table] of image.engines) {
      const data = new EngineData();
      data.table = table.copy();
      this.#engines.set(name, data);
    }
    for (const [name, bytes] of image.files)
      this.#files.set(name, { bytes: bytes.slice(), underWay: undefined });
  }
}

export interface MemoryDiskImage {
  readonly engines: readonly (readonly [string, EngineData['table']])[];
  readonly files: readonly (readonly [string, Uint8Array])[];
}

function writeInto(data: FileData, offset: number, bytes: Uint8Array): void {
  if (data.bytes.length < offset + bytes.length) {
    const longer = new Uint8Array(offset + bytes.length);
    longer.set(data.bytes);
    data.bytes = longer;
  }
  data.bytes.set(bytes, offset);
}
