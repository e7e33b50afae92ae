/**
 * One replica's durable log, as the Raft core reads it. All reads are served from memory: the newest entries stay there within
 * the store's limit, and older ones are fetched on request. Only the log store changes it, and only after a batch is durable.
 */

import { fail } from '../../env/invariant.js';
import type { GroupId, LogIndex, ReplicaId, Term } from '../../raft/ids.js';
import type { Entry, HardState, SnapshotMetadata } from '../../raft/message.js';
import type { RaftStorage } from '../../raft/storage.js';
import type { Engine } from '../engine.js';
import { NO_CONFIGURATION } from '../state/group-meta.js';
import { StoreError } from '../store-error.js';
import { EntryWindow } from './entry-window.js';
import {
  type ChangingRecord,
  copyRecord,
  decodeEntry,
  entryKey,
  type GroupRecord,
  type LogStart,
  storedChain,
} from './log-layout.js';
import { SizeMarks } from './size-marks.js';
import { TermRanges } from './term-ranges.js';

/** How many ranges of entries read back from disk a group keeps in memory: one for applying, and the rest for followers that lag. */
const WINDOWS_MAX = 4;

export class GroupLog implements RaftStorage {
  #terms: TermRanges;
  #tail: EntryWindow;
  #windows: EntryWindow[] = [];
  #sizes = new SizeMarks();
  #checkpoint: SnapshotMetadata | undefined;
  readonly #record: ChangingRecord;
  /** Incremented when entries are overwritten, so that a fetch in progress can tell that its result is stale. */
  #generation = 0;
  /** The lowest range for which `entries` returned 'unavailable'. The host should fetch it. */
  wantedRange: readonly [low: LogIndex, high: LogIndex] | undefined;

  constructor(
    readonly group: GroupId,
    record: GroupRecord,
    private readonly engine: Engine,
    private readonly fetchedBytesMax: number,
    /** Resolves once all writes submitted to the log store are durable and reflected in memory. */
    private readonly settled: () => Promise<void>,
  ) {
    // Start with an empty log. Recovery appends the entries as it reads them.
    this.#record = copyRecord({ ...record, last: record.start.index, chain: record.start.chain });
    this.#terms = new TermRanges(record.start.index, record.start.term);
    this.#tail = new EntryWindow(record.start.index + 1);
  }

  /** The replica's hard state and log bounds as of the last durable batch. The next batch changes this object. */
  get record(): GroupRecord {
    return this.#record;
  }

  get #start(): LogStart {
    return this.#record.start;
  }

  // --- used by the Raft core ---

  initialState(): ReturnType<RaftStorage['initialState']> {
    const applied = this.#checkpoint?.index ?? this.#start.index;
    const { term, vote, commit } = this.record.hardState;
    return {
      // An applied entry is committed, even if the stored commit index lags behind.
      hardState: { term, vote, commit: Math.max(commit, applied) },
      configuration: this.#checkpoint?.configuration ?? NO_CONFIGURATION,
      applied,
    };
  }

  firstIndex(): LogIndex {
    return this.#start.index + 1;
  }

  lastIndex(): LogIndex {
    return this.record.last;
  }

  term(index: LogIndex): Term | undefined {
    return index < this.#start.index || index > this.record.last ? undefined : this.#terms.at(index);
  }

  entries(low: LogIndex, high: LogIndex, bytesMax: number): readonly Entry[] | 'compacted' | 'unavailable' {
    if (low >= high || high > this.record.last + 1)
      fail(`entries [${low}, ${high}) of ..${this.record.last}`);
    if (low <= this.#start.index) return 'compacted';
    const recent = this.#tail.slice(low, high, bytesMax);
    if (recent !== undefined) return recent;
    for (const window of this.#windows) {
      const found = window.slice(low, high, bytesMax);
      if (found !== undefined) return found;
    }
    // Only one range is fetched at a time. Prefer the lowest, so that applying entries is not delayed. The other callers will ask
    // again.
    if (this.wantedRange === undefined || low < this.wantedRange[0]) this.wantedRange = [low, high];
    return 'unavailable';
  }

  snapshot(): SnapshotMetadata | 'unavailable' {
    return this.#checkpoint ?? 'unavailable';
  }

  // --- used by the host ---

  /** The replica this log belongs to. */
  get replica(): ReplicaId {
    return this.record.replica;
  }

  /** The term, vote and commit index as of the last durable batch. */
  get hardState(): HardState {
    return this.record.hardState;
  }

  /** The approximate size of the log on disk. The host uses it to decide when to compact. */
  get bytes(): number {
    return this.#sizes.bytes;
  }

  /** The approximate size of the entries up to an index. */
  bytesUpTo(index: LogIndex): number {
    return this.#sizes.bytesUpTo(index);
  }

  /** The index up to which a compaction leaves about `bytes` of the entries up to `end`, or 0 if they have fewer. */
  indexLeaving(bytes: number, end: LogIndex): LogIndex {
    return this.#sizes.indexLeaving(bytes, end);
  }

  /**
   * Reads about `bytesMax` of the entries [low, high) into memory. Afterwards `entries(low, ...)` succeeds, unless the log was
   * overwritten meanwhile.
   * @throws StoreError DAMAGED if the checksum chain is broken. The replica then stops.
   */
  fetch(low: LogIndex, high: LogIndex, bytesMax: number): Promise<void> {
    this.wantedRange = undefined;
    return this.#load(low, high, bytesMax, (window) => {
      this.#windows = [window, ...this.#windows].slice(0, WINDOWS_MAX);
    });
  }

  /**
   * Reads about `bytesMax` of the committed entries (after, last], without displacing those that the Raft core has fetched.
   * @returns the entries, the position before them and the checksum after them, or undefined if they have been compacted
   * @throws StoreError DAMAGED
   */
  async readCommitted(
    after: LogIndex,
    last: LogIndex,
    bytesMax: number,
  ): Promise<{ before: LogStart; entries: readonly Entry[]; chain: number } | undefined> {
    const [chain, term] = [await this.chainAt(after), this.term(after)];
    if (chain === undefined || term === undefined) return undefined;
    const before = { index: after, term, chain };
    if (last <= after) return { before, entries: [], chain };
    let window = this.#tail;
    for (;;) {
      const entries = window.slice(after + 1, last + 1, bytesMax);
      if (entries !== undefined) return { before, entries, chain: window.chain(after + entries.length)! };
      if (after < this.#start.index || after >= this.record.last) return undefined;
      await this.#load(after + 1, last + 1, bytesMax, (loaded) => {
        window = loaded;
      });
    }
  }

  /** @param take Receives the entries, unless the log was overwritten or compacted meanwhile. */
  async #load(
    low: LogIndex,
    high: LogIndex,
    bytesMax: number,
    take: (window: EntryWindow) => void,
  ): Promise<void> {
    if (await this.#tryFetch(low, high, bytesMax, take)) return;
    // A concurrent overwrite also makes the checksums mismatch. Wait for pending writes and retry before reporting corruption.
    await this.settled();
    if (await this.#tryFetch(low, high, bytesMax, take)) return;
    throw new StoreError('DAMAGED', `entry ${low} of group ${this.group} is missing or corrupt`);
  }

  async #tryFetch(
    low: LogIndex,
    high: LogIndex,
    bytesMax: number,
    take: (window: EntryWindow) => void,
  ): Promise<boolean> {
    const generation = this.#generation;
    const gone = () => generation !== this.#generation || low <= this.#start.index || low > this.record.last;
    if (gone()) return true;
    const before = await this.chainAt(low - 1);
    const range = { gte: entryKey(this.group, low), lt: entryKey(this.group, high) };
    const pairs = await this.engine.scan(range, high - low, Math.min(bytesMax, this.fetchedBytesMax));
    if (gone()) return true;
    if (before === undefined) return false;
    const window = new EntryWindow(low);
    let chain = before;
    for (const { key, value } of pairs) {
      const decoded = decodeEntry(key, value, chain);
      if (decoded === undefined || decoded.entry.index !== window.lastIndex + 1) break;
      chain = decoded.chain;
      window.append(decoded.entry, chain);
    }
    if (window.lastIndex < low) return false;
    take(window);
    return true;
  }

  // --- used by the log store ---

  /** The log's running checksum at an index, or undefined if that entry is not in memory. */
  chainInMemory(index: LogIndex): number | undefined {
    if (index === this.#start.index) return this.#start.chain;
    if (index === this.record.last) return this.record.chain;
    return this.#tail.chain(index);
  }

  /** The log's running checksum at an index, read from disk if necessary. Undefined if there is no such entry. */
  async chainAt(index: LogIndex): Promise<number | undefined> {
    const known = this.chainInMemory(index);
    if (known !== undefined) return known;
    const [value] = await this.engine.getMany([entryKey(this.group, index)]);
    return value === undefined ? undefined : storedChain(value);
  }

  get memoryBytes(): number {
    return this.#tail.bytes;
  }

  dropOlder(bytesMin: number): number {
    return this.#tail.dropOlder(bytesMin);
  }

  resetTo(start: LogStart): void {
    this.#terms = new TermRanges(start.index, start.term);
    this.#tail = new EntryWindow(start.index + 1);
    this.#windows = [];
    this.#generation += 1;
    this.#sizes = new SizeMarks();
    this.#record.start = start;
    this.#record.last = start.index;
    this.#record.chain = start.chain;
  }

  /** Appends the entries, first dropping any existing ones from `entries[0].index` on. */
  append(entries: readonly Entry[], chains: readonly number[]): void {
    const first = entries[0]!.index;
    if (first <= this.record.last) {
      if (first <= this.#start.index) fail(`entry ${first} overwrites the start ${this.#start.index}`);
      this.#terms.truncate(first);
      this.#sizes.truncate(first);
      this.#tail.truncate(first);
      this.#windows = [];
      this.#generation += 1;
    }
    entries.forEach((entry, i) => {
      this.#terms.append(entry.index, entry.term);
      this.#sizes.append(entry.index, this.#tail.append(entry, chains[i]!));
    });
    this.#record.last = entries.at(-1)!.index;
    this.#record.chain = chains.at(-1)!;
  }

  compactTo(start: LogStart): void {
    this.#record.start = start;
    this.#terms.compact(start.index);
    this.#tail.dropTo(start.index);
    this.#windows = this.#windows.filter((window) => window.lastIndex > start.index);
    this.#sizes.compact(start.index);
  }

  setRecord(record: GroupRecord): void {
    if (record.last !== this.record.last || record.chain !== this.record.chain)
      fail(`group ${this.group}: the record says ${record.last}, memory ${this.record.last}`);
    this.#record.replica = record.replica;
    this.#record.hardState = record.hardState;
  }

  /** Records the latest checkpoint, which is the state that a snapshot sends and that a restart begins from. */
  setCheckpoint(metadata: SnapshotMetadata): void {
    this.#checkpoint = metadata;
  }
}
