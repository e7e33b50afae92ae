/**
 * The `log` database, with one writer for all groups of the node (group commit). It combines their writes into one synced batch,
 * and collects the next batch while that one is being written.
 *
 * LevelDB can silently lose the tail of its write-ahead log. To detect that, a separate slot file records the latest durable
 * batch, and recovery rejects a database that is older. To add no latency, batch k-1 is recorded in parallel with the write of
 * batch k. Batch k itself is recorded immediately if no more writes are queued.
 */

import { die } from '../../env/end-process.js';
import type { Env } from '../../env/env.js';
import { fail } from '../../env/invariant.js';
import type { GroupId, LogIndex } from '../../raft/ids.js';
import type { Engine, Op } from '../engine.js';
import type { StoreLimits } from '../limits.js';
import type { Holding } from '../reclaimer.js';
import { GroupPart, newRecord } from './batch-composer.js';
import { GroupLog } from './group-log.js';
import type { GroupWrite, StoredRecord } from './group-write.js';
import {
  ENTRIES,
  encodeHead,
  encodeHeadRow,
  entryDiskBytes,
  entryKey,
  type GroupRecord,
  HEAD_KEY,
  type Head,
  type RecordKind,
} from './log-layout.js';
import type { RecordTable } from './record-table.js';
import type { SlotFile } from './slot-file.js';

/** An internal operation of the store, which is queued in order with the groups' writes. */
interface InternalTask {
  readonly kind: 'record' | 'remove' | 'barrier';
  readonly group: GroupId;
  readonly records: readonly StoredRecord[];
  readonly done: () => void;
}

type Item = GroupWrite | InternalTask;

const isInternalTask = (item: Item): item is InternalTask => 'kind' in item;

/** How many obsolete entries are deleted in one step. The number is limited because `close` has to wait for the current step. */
const CLEAN_ENTRIES = 5000;
const CLEAN_PIECES_MAX = 1000;

/** The estimated size of a write without entries. */
const WRITE_BYTES = 128;

const NO_RECORDS: readonly StoredRecord[] = [];

const bytesOf = (item: Item): number =>
  isInternalTask(item)
    ? WRITE_BYTES
    : item.entries.reduce((sum, entry) => sum + entryDiskBytes(entry), WRITE_BYTES);

/** A snapshot whose rows are in place, and whose log has yet to be reset. */
export interface Installed {
  readonly index: LogIndex;
  readonly chain: number;
  /** Called once the log has been reset, before the `done` of that write. */
  readonly complete: () => void;
}

export interface LogStoreParts {
  readonly engine: Engine;
  readonly slots: SlotFile;
  readonly records: RecordTable;
  /** The sequence number of the newest batch in the database. */
  readonly seq: number;
  /** The sequence number of the batch recorded in the slot file. */
  readonly slotSeq: number;
  readonly env: Env;
  readonly limits: StoreLimits;
}

export class LogStore {
  readonly #logs = new Map<GroupId, GroupLog>();
  #queue: { readonly item: Item; readonly bytes: number }[] = [];
  #batchSince: number | undefined;
  #running = false;
  #closed = false;
  #seq: number;
  /** The newest durable batch. */
  #durable: Head;
  /** The sequence number of the newest batch that the slot file has recorded or is recording. */
  #slotSeq: number;
  #slotWrite: Promise<void> = Promise.resolve();
  #memoryBytes = 0;
  /** The snapshots being installed, by group. When the group's log is next reset, its running checksum starts from the snapshot's. */
  readonly #installed = new Map<GroupId, Installed>();
  /** The round-robin order in which groups drop entries from memory. */
  #evictionOrder: GroupId[] = [];
  /**
   * Groups whose entries are being deleted. A new replica of such a group must not write yet, or its entries would be deleted
   * too.
   */
  readonly #removing = new Set<GroupId>();
  #cleaning: Promise<void> = Promise.resolve();
  /** The approximate size of all writes that were submitted since the start, and of those among them that are on disk. */
  submittedBytes = 0;
  writtenBytes = 0;

  constructor(private readonly parts: LogStoreParts) {
    this.#seq = parts.seq;
    this.#slotSeq = parts.slotSeq;
    this.#durable = { seq: parts.seq, digest: parts.records.digest };
  }

  // --- used by hosts ---

  submit(write: GroupWrite): void {
    this.#enqueue(write);
  }

  /** The log of a group this node has a durable record of. @throws InvariantError when it has none. */
  group(group: GroupId): GroupLog {
    const log = this.#logs.get(group);
    if (log === undefined) fail(`there is no log of group ${group} here`);
    return log;
  }

  has(group: GroupId): boolean {
    return this.#logs.has(group);
  }

  /** The sequence number of the newest batch that is synced. */
  get syncedBatch(): number {
    return this.#durable.seq;
  }

  /**
   * How long the current batch has been running, in milliseconds, or 0 if there is none. A node whose disk has stalled transfers its
   * leaderships to other nodes.
   */
  get stalledMs(): number {
    return this.#batchSince === undefined ? 0 : this.parts.env.clock.monotonicMs() - this.#batchSince;
  }

  /**
   * The key range of all log entries and the approximate size of those not yet deleted. The `Reclaimer` uses it to decide when to
   * compact.
   */
  holdings(): readonly Holding[] {
    const liveBytes = this.#logs.values().reduce((sum, log) => sum + log.bytes, 0);
    return [{ owner: 'logs', ranges: [ENTRIES], liveBytes }];
  }

  /** Resolves once all writes submitted so far are durable and their callbacks have run. */
  settled(): Promise<void> {
    return new Promise((resolve) => this.afterWrites(resolve));
  }

  /** Calls `done` after the callbacks of all writes submitted so far. It writes nothing itself. */
  afterWrites(done: () => void): void {
    this.#enqueue({ kind: 'barrier', group: 0, records: [], done });
  }

  // --- used by the node store ---

  /** Creates the in-memory log for a record. Recovery then appends the entries that it reads. */
  adopt(group: GroupId, record: GroupRecord): GroupLog {
    const { engine, limits } = this.parts;
    const log = new GroupLog(group, record, engine, limits.fetchedBytesMax, () => this.settled());
    this.#logs.set(group, log);
    this.#evictionOrder.push(group);
    return log;
  }

  /** Drops the in-memory log of a group, so that it cannot be used. Its record and entries stay on disk. */
  disown(group: GroupId): void {
    this.#memoryBytes -= this.#logs.get(group)?.memoryBytes ?? 0;
    this.#logs.delete(group);
    this.#evictionOrder = this.#evictionOrder.filter((other) => other !== group);
  }

  /** Takes a log back into use after `disown`. */
  reown(group: GroupId, log: GroupLog): void {
    this.#logs.set(group, log);
    this.#evictionOrder.push(group);
    this.#memoryBytes += log.memoryBytes;
  }

  setRecord(group: GroupId, kind: RecordKind, value: Uint8Array | undefined): Promise<void> {
    return this.setRecords(group, [{ kind, value }]);
  }

  /** Writes the records atomically. */
  setRecords(group: GroupId, records: readonly StoredRecord[]): Promise<void> {
    return this.#enqueueTask({ kind: 'record', group, records });
  }

  /**
   * Registers a snapshot whose rows are in place. The next reset of the log to the snapshot's index then continues the snapshot's
   * checksum chain, and deletes the `intent` record that marks the install as unfinished.
   */
  setInstalled(group: GroupId, installed: Installed): void {
    this.#installed.set(group, installed);
  }

  /** Deletes entries up to `to` that an interrupted clean-up left behind. */
  cleanLeftover(group: GroupId, to: LogIndex): Promise<void> {
    return this.#clean(group, 0, to);
  }

  /**
   * Records the newest batch found at start-up in the slot file (see the top of this file). That batch is durable even if the
   * previous process never synced it, because LevelDB rewrites the data that it replays when it opens.
   */
  async confirmHead(): Promise<void> {
    this.#recordSlot();
    await this.#slotWrite;
  }

  /**
   * Deletes a group's log and writes a tombstone. Resolves once the entries are deleted too.
   * @param intent marks, in the same write, that a staged snapshot replaces the replica
   */
  async removeGroup(group: GroupId, tombstone: Uint8Array, intent?: Uint8Array): Promise<void> {
    this.#removing.add(group);
    await this.#enqueueTask({
      kind: 'remove',
      group,
      records: [
        { kind: 'group', value: undefined },
        { kind: 'intent', value: intent },
        { kind: 'damage', value: undefined },
        { kind: 'tombstone', value: tombstone },
      ],
    });
    await this.#clean(group, 0, Number.MAX_SAFE_INTEGER - 1);
    this.#removing.delete(group);
  }

  /** Waits until all submitted writes are durable and the slot file has recorded the last batch. */
  async close(): Promise<void> {
    await this.settled();
    this.#closed = true; // cleaning stops soon
    await this.#cleaning;
    this.#recordSlot();
    await this.#slotWrite;
  }

  // --- the writer ---

  #enqueueTask(task: Omit<InternalTask, 'done'>): Promise<void> {
    return new Promise((resolve) => this.#enqueue({ ...task, done: resolve }));
  }

  #enqueue(item: Item): void {
    if (this.#closed) fail('the log store is closed');
    const bytes = bytesOf(item);
    this.#queue.push({ item, bytes });
    this.submittedBytes += bytes;
    if (this.#running) return;
    this.#running = true;
    this.parts.env.clock.soon(() => {
      this.#run().catch((error: unknown) => die(this.parts.env, 'the writer of the log failed', error));
    });
  }

  /** Writes one batch after another until the queue is empty. */
  async #run(): Promise<void> {
    while (this.#queue.length > 0) {
      const { items, bytes } = this.#gather();
      this.#batchSince = this.parts.env.clock.monotonicMs();
      await this.#writeBatch(items);
      this.#batchSince = undefined;
      this.writtenBytes += bytes;
      for (const item of items) item.done?.();
      if (this.#queue.length === 0) this.#recordSlot();
    }
    this.#running = false;
  }

  #gather(): { readonly items: Item[]; readonly bytes: number } {
    let count = 0;
    let bytes = 0;
    while (count < this.#queue.length) {
      const next = this.#queue[count]!.bytes;
      if (count > 0 && bytes + next > this.parts.limits.batchBytesMax) break;
      bytes += next;
      count += 1;
    }
    const taken = this.#queue.slice(0, count);
    this.#queue = this.#queue.slice(count);
    return { items: taken.map(({ item }) => item), bytes };
  }

  async #writeBatch(items: readonly Item[]): Promise<void> {
    const { engine, records } = this.parts;
    const ops: Op[] = [];
    const touched = new Map<GroupId, GroupPart>();
    for (const item of items) {
      if (isInternalTask(item)) {
        this.#composeTask(item, touched, ops);
        continue;
      }
      let part = touched.get(item.group);
      if (part === undefined) {
        part = this.#newPart(item);
        touched.set(item.group, part);
      }
      const reading = part.prepare(item);
      if (reading !== undefined) await reading;
      this.#composeWrite(item, part, ops);
    }
    for (const part of touched.values()) part.finish(records, ops);
    if (ops.length === 0) return;
    this.#seq += 1;
    const head = { seq: this.#seq, digest: records.digest };
    ops.push({ type: 'put', key: HEAD_KEY, value: encodeHeadRow(head) });
    this.#recordSlot();
    await Promise.all([engine.write(ops, { sync: true }), this.#slotWrite]);
    this.#durable = head;
    this.#applyToMemory(touched);
  }

  #newPart({ group, replica }: GroupWrite): GroupPart {
    if (this.#removing.has(group)) fail(`group ${group} is being removed`);
    const known = this.#logs.get(group);
    if (known === undefined && this.parts.records.has('group', group))
      fail(`the replica of group ${group} is damaged: it may not write`);
    return new GroupPart(group, known, replica);
  }

  #composeWrite(write: GroupWrite, part: GroupPart, ops: Op[]): void {
    const { group } = write;
    for (const record of write.records ?? NO_RECORDS) {
      const op = this.parts.records.put(record.kind, group, record.value);
      if (op !== undefined) ops.push(op);
    }
    const installed = write.reset && this.#installed.get(group);
    if (installed === undefined || installed.index !== write.reset?.index) {
      part.compose(write, undefined, ops);
      return;
    }
    this.#installed.delete(group);
    part.completes = installed.complete;
    const intent = this.parts.records.put('intent', group, undefined);
    if (intent !== undefined) ops.push(intent);
    part.compose(write, installed.chain, ops);
  }

  #composeTask(task: InternalTask, touched: Map<GroupId, GroupPart>, ops: Op[]): void {
    if (task.kind === 'remove') {
      touched.get(task.group)?.finish(this.parts.records, ops);
      touched.delete(task.group);
      this.disown(task.group);
      this.#installed.delete(task.group);
    }
    for (const { kind, value } of task.records) {
      const op = this.parts.records.put(kind, task.group, value);
      if (op !== undefined) ops.push(op);
    }
  }

  /** Applies a durable batch to the in-memory logs, then evicts entries that exceed the memory limit. */
  #applyToMemory(touched: ReadonlyMap<GroupId, GroupPart>): void {
    for (const part of touched.values()) {
      const { group } = part;
      const log = this.#logs.get(group) ?? this.adopt(group, newRecord(part.record.replica));
      const before = log.memoryBytes;
      const start = log.firstIndex();
      part.applyTo(log);
      this.#memoryBytes += log.memoryBytes - before;
      part.completes?.();
      if (log.firstIndex() > start) void this.#clean(group, start, log.firstIndex() - 1);
    }
    this.#evict();
  }

  /** Recomputes the memory in use. Recovery calls it, because it appends to the logs directly. */
  recount(): void {
    this.#memoryBytes = 0;
    for (const log of this.#logs.values()) this.#memoryBytes += log.memoryBytes;
    this.#evict();
  }

  /** Makes one group after another drop the older half of its in-memory entries, until the total is within the limit. */
  #evict(): void {
    const { logMemoryBytesMax } = this.parts.limits;
    for (let turns = 8 * this.#evictionOrder.length; turns > 0; turns -= 1) {
      if (this.#memoryBytes <= logMemoryBytesMax) return;
      const group = this.#evictionOrder.shift();
      const log = group === undefined ? undefined : this.#logs.get(group);
      if (group === undefined || log === undefined) return;
      this.#evictionOrder.push(group);
      this.#memoryBytes -= log.dropOlder(log.memoryBytes / 2);
    }
  }

  /** Resolves once the entries of all truncations submitted so far are deleted. */
  async cleaned(): Promise<void> {
    await this.settled();
    await this.#cleaning;
  }

  /** Deletes obsolete entries in steps. If the store closes first, the next start deletes the rest. */
  #clean(group: GroupId, from: LogIndex, to: LogIndex): Promise<void> {
    this.#cleaning = this.#cleaning
      .then(async () => {
        const { engine } = this.parts;
        for (let at = from; at <= to && !this.#closed; at += CLEAN_ENTRIES) {
          // A very large range is cleared in one step, because the range of a removed group has no known end and is mostly empty.
          const end = to - at > CLEAN_ENTRIES * CLEAN_PIECES_MAX ? to : Math.min(to, at + CLEAN_ENTRIES - 1);
          await engine.clear({ gte: entryKey(group, at), lt: entryKey(group, end + 1) });
          if (end === to) return;
        }
      })
      .catch((error: unknown) => die(this.parts.env, 'old log entries could not be deleted', error));
    return this.#cleaning;
  }

  /** Records the newest durable batch in the slot file. */
  #recordSlot(): void {
    if (this.#slotSeq === this.#durable.seq) return;
    this.#slotSeq = this.#durable.seq;
    const payload = encodeHead(this.#durable);
    this.#slotWrite = this.#slotWrite
      .then(() => this.parts.slots.write(payload))
      .catch((error: unknown) => die(this.parts.env, 'the slot file could not be written', error));
  }
}
