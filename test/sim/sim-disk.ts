/**
 * A simulated disk: the memory disk with latency, torn writes, errors and wrong data, and a reader of the log batches that each
 * sync made durable. Its faults are configured from outside, and it has its own random stream.
 */

import { readU53, verifyChecksum } from '../../src/store/checksum.js';
import type { Disk, Engine, Op } from '../../src/store/engine.js';
import { decodeEntryKey, decodeGroupRecord, decodeRecordKey } from '../../src/store/log/log-layout.js';
import { DiskError, type DiskOperation } from '../../src/store/memory/faults.js';
import { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import { StoreError } from '../../src/store/store-error.js';
import { entryHashOfRow } from './entry-hash.js';
import { PageCache } from './page-cache.js';
import type { SeededRandom } from './seeded-random.js';
import type { VirtualTime } from './virtual-clock.js';
import type { DurableGroup, EntrySeen } from './world.js';

export interface DiskWeather {
  /** The range of latencies of a synced write. */
  readonly syncMsMin: number;
  readonly syncMsMax: number;
  readonly readMsMax: number;
}

/**
 * The free space that a disk reports when it stops being full. It must report a number, or the node would keep using the last
 * one.
 */
export const ROOM_AGAIN_BYTES = 2 ** 40;

export const PROMPT_DISK: DiskWeather = { syncMsMin: 1, syncMsMax: 3, readMsMax: 0 };

/**
 * The points of a disk write at which a process can be killed: before the write begins, while it is in progress, or after it is
 * durable but before the process is notified.
 */
export type DiskBoundary = 'before' | 'during' | 'after';

export interface DiskEvents {
  /** @param whole whether `groups` are all the logs on the disk, and not the contents of one write */
  durable(groups: readonly DurableGroup[], whole: boolean): void;
  /** Called when an operation reaches the point that was chosen with `arm`. The node then loses power. */
  boundary(at: DiskBoundary, operation: DiskOperation): void;
  /** Delivers the completion of a disk operation to the process. */
  pass(run: () => void): void;
}

/** A fault that is waiting for the disk operation that triggers it. */
interface Armed {
  readonly boundary: DiskBoundary | 'error';
  readonly target: string | undefined;
  readonly kind: Access;
  readonly code: DiskError['code'];
  readonly kept: boolean;
  readonly struck: ((operation: DiskOperation) => void) | undefined;
  countdown: number;
}

export type Access = 'read' | 'write' | 'open';

const KINDS: Readonly<Record<Access, readonly DiskOperation['kind'][]>> = {
  read: ['read', 'fileRead'],
  write: ['write', 'fileWrite', 'clear'],
  open: ['open'],
};

/** A target that matches any database write while a snapshot is being received, installed or discarded. */
export const INSTALL = 'an install';

export interface ArmOptions {
  readonly kind?: Access;
  /** The name of a database or a file, or `INSTALL`. */
  readonly target?: string | undefined;
  /** For an injected error: its code. */
  readonly code?: DiskError['code'];
  /** For an injected error: whether the operation takes effect although it reports failure. */
  readonly kept?: boolean;
  readonly struck?: (operation: DiskOperation) => void;
}

export class SimDisk {
  readonly memory: MemoryDisk;
  readonly cache: PageCache;
  weather = PROMPT_DISK;
  /** No operation completes before this time. 0 means that the disk is not stalled. */
  stalledUntilMs = 0;
  /** While the disk hangs: which operations do, and their completions. */
  #hang: { readonly onlySyncs: boolean; readonly held: (() => void)[] } | undefined;
  readonly #armed = new Set<Armed>();
  /** Whether the disk holds staged rows of a snapshot that have not been deleted yet. */
  #installing = false;
  /** Called when a write fails because the disk is full. It is called only once, and must then be set again. */
  onFull: (() => void) | undefined;

  constructor(
    private readonly time: VirtualTime,
    private readonly random: SeededRandom,
    private readonly events: DiskEvents,
  ) {
    this.memory = new MemoryDisk({
      hooks: {
        schedule: (operation, complete) => this.#schedule(operation, complete),
        fail: (operation) => this.#fail(operation),
        full: () => {
          const { onFull } = this;
          this.onFull = undefined;
          onFull?.();
        },
        survivingWrites: (_target, count) => random.between(0, count),
        survivingBytes: (_target, bytes) => random.between(0, bytes),
      },
    });
    this.cache = new PageCache(this.memory, random);
  }

  /**
   * Schedules a crash or an error for the `nth` matching operation from now.
   * @returns a function that cancels the fault
   */
  arm(boundary: DiskBoundary | 'error', nth: number, options: ArmOptions = {}): () => void {
    const { kind = 'write', target, code = 'EIO', kept = false, struck } = options;
    const armed = { boundary, target, kind, code, kept, struck, countdown: nth };
    this.#armed.add(armed);
    return () => this.#armed.delete(armed);
  }

  disarm(): void {
    this.#armed.clear();
    for (const name of ['log', 'state'] as const) {
      this.memory.readStaleOnce(name, undefined);
      this.memory.misdirectOnce(name, undefined);
    }
    this.onFull = undefined;
  }

  /** Holds operations back until `resume`. */
  hang(onlySyncs: boolean): void {
    this.#hang ??= { onlySyncs, held: [] };
  }

  resume(): void {
    for (const done of this.#hang?.held ?? [])
      this.time.at(this.time.nowMs + 1, () => this.events.pass(done));
    this.#hang = undefined;
  }

  /** The disk interface that a node's process uses. */
  get disk(): Disk {
    const { memory } = this;
    return {
      openEngine: async (name, options) => {
        const engine = await memory.openEngine(name, options);
        if (name === 'log' && this.cache.has(name)) this.events.durable(this.logs(), true);
        this.cache.synced(name);
        return name === 'log' ? this.#observed(engine) : this.#watched(engine);
      },
      openFile: (name, options) => memory.openFile(name, options),
      exists: () => memory.exists(),
      lost: () => memory.lost(),
      freeBytes: () => memory.freeBytes(),
      totalBytes: () => memory.totalBytes(),
      removeFile: (name) => memory.removeFile(name),
      openProbe: async () => ({ sync: () => this.#probe(), close: async () => {} }),
    };
  }

  /** It draws no random number and triggers no armed fault, because it writes nothing that matters. */
  #probe(): Promise<void> {
    const { syncMsMin, syncMsMax } = this.weather;
    const atMs = Math.max(this.time.nowMs + Math.round((syncMsMin + syncMsMax) / 2), this.stalledUntilMs);
    return new Promise((done) => {
      if (this.#hang === undefined) this.time.at(atMs, () => this.events.pass(done));
      else this.#hang.held.push(done);
    });
  }

  /** Returns the Raft logs that are currently on the disk. */
  logs(): DurableGroup[] {
    const [, table] = this.memory.image().engines.find(([name]) => name === 'log') ?? [];
    if (table === undefined) return [];
    const ops: Op[] = [];
    for (const [key, value] of table.entriesFrom(''))
      ops.push({ type: 'put', key: Buffer.from(key, 'latin1'), value });
    return groupsOf(ops);
  }

  #schedule(operation: DiskOperation, complete: () => void): void {
    if (this.#strikes('before', operation) !== undefined) {
      this.events.boundary('before', operation);
      return;
    }
    const during = this.#strikes('during', operation) !== undefined;
    const after = this.#strikes('after', operation) !== undefined;
    const atMs = Math.max(this.time.nowMs + this.#delayMs(operation), this.stalledUntilMs);
    const done = (): void => {
      if (during) {
        this.events.boundary('during', operation);
        return;
      }
      if (operation.sync) this.cache.synced(operation.target);
      complete();
      if (after) this.events.boundary('after', operation);
    };
    if (this.#hang !== undefined && (operation.sync || !this.#hang.onlySyncs)) this.#hang.held.push(done);
    else if (atMs === this.time.nowMs) this.time.soon(() => this.events.pass(done));
    else this.time.at(atMs, () => this.events.pass(done));
  }

  #delayMs({ sync, kind }: DiskOperation): number {
    const { syncMsMin, syncMsMax, readMsMax } = this.weather;
    if (sync) return this.random.between(syncMsMin, syncMsMax);
    return kind === 'read' && readMsMax > 0 ? this.random.between(0, readMsMax) : 0;
  }

  #strikes(boundary: DiskBoundary | 'error', operation: DiskOperation): Armed | undefined {
    for (const armed of this.#armed) {
      if (armed.boundary !== boundary || !KINDS[armed.kind].includes(operation.kind)) continue;
      if (
        armed.target !== undefined &&
        armed.target !== operation.target &&
        !this.#isOfInstall(armed, operation)
      )
        continue;
      armed.countdown -= 1;
      if (armed.countdown > 0) continue;
      this.#armed.delete(armed);
      armed.struck?.(operation);
      return armed;
    }
    return undefined;
  }

  #fail(operation: DiskOperation): Error | undefined {
    const armed = this.#strikes('error', operation);
    if (armed === undefined) return undefined;
    const what = `${operation.kind} of ${operation.target}`;
    return armed.code === 'EMFILE'
      ? new StoreError('UNUSABLE', `EMFILE: ${what}`)
      : new DiskError(armed.code, what, armed.kept);
  }

  #isOfInstall({ target }: Armed, operation: DiskOperation): boolean {
    return target === INSTALL && this.#installing && DATABASES.includes(operation.target);
  }

  /** Wraps the state database, only to track whether a snapshot is staged. */
  #watched(engine: Engine): Engine {
    this.#installing = false;
    return {
      ...readsOf(engine),
      write: (ops, options) => {
        if (ops.some(({ type, key }) => type === 'put' && key[0] === STAGED_TABLE)) this.#installing = true;
        return engine.write(ops, options);
      },
      clear: async (range) => {
        await engine.clear(range);
        if (range.gte?.[0] === STAGED_TABLE) this.#installing = false;
      },
    };
  }

  #observed(engine: Engine): Engine {
    return {
      write: async (ops, options) => {
        const groups = options.sync ? groupsOf(ops) : [];
        await engine.write(ops, options);
        if (groups.length > 0) this.events.durable(groups, false);
      },
      clear: (range) => engine.clear(range),
      ...readsOf(engine),
    };
  }
}

const readsOf = (engine: Engine): Omit<Engine, 'write' | 'clear'> => ({
  getSync: (key) => engine.getSync(key),
  getMany: (keys) => engine.getMany(keys),
  scan: (range, limit, bytesMax) => engine.scan(range, limit, bytesMax),
  snapshot: () => engine.snapshot(),
  sizeOf: (range) => engine.sizeOf(range),
  compact: (range) => engine.compact(range),
  corruptFile: (withinMs) => engine.corruptFile(withinMs),
  close: () => engine.close(),
});

const DATABASES: readonly string[] = ['log', 'state'];
const STAGED_TABLE = 4;
const RECORD_TABLE = 2;
const ENTRY_TABLE = 3;

/**
 * Decodes a write batch of the log database into each group's metadata record and entries. As in the database, the last write of a
 * key wins, because one batch can append an entry and replace it with that of a newer leader.
 */
export function groupsOf(ops: readonly Op[]): DurableGroup[] {
  const entries = new Map<number, Map<number, EntrySeen>>();
  const groups: DurableGroup[] = [];
  for (const op of ops) {
    if (op.type !== 'put' || op.key[0] !== ENTRY_TABLE) continue;
    const position = decodeEntryKey(op.key);
    if (position === undefined) continue;
    const { group, index } = position;
    const byIndex = entries.get(group) ?? new Map<number, EntrySeen>();
    entries.set(group, byIndex);
    byIndex.set(index, { index, term: readU53(op.value, 0), hash: entryHashOfRow(op.value) });
  }
  for (const op of ops) {
    if (op.type !== 'put' || op.key[0] !== RECORD_TABLE) continue;
    const place = decodeRecordKey(op.key);
    if (place?.kind !== 'group') continue;
    const bytes = verifyChecksum(op.key, op.value);
    const record = bytes === undefined ? undefined : decodeGroupRecord(bytes);
    if (record === undefined) continue;
    groups.push({
      group: place.group,
      replica: record.replica,
      hardState: record.hardState,
      start: { index: record.start.index, term: record.start.term },
      last: record.last,
      entries: [...(entries.get(place.group)?.values() ?? [])]
        .filter(({ index }) => index > record.start.index && index <= record.last)
        .sort((a, b) => a.index - b.index),
    });
  }
  return groups;
}
