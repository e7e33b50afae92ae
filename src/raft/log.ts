/**
 * The Raft log of one replica. It consists of the durable entries in storage, followed by an in-memory tail that is not yet known
 * to be durable (etcd-io/raft's "unstable"). Part of the tail may be in the process of being written. The log also tracks the
 * commit and apply positions, with the invariant applied <= applying <= committed <= lastIndex.
 *
 * The log never reads from disk. Entries that are not in memory are 'unavailable' until the host has fetched them.
 */

import { fail } from '../env/invariant.js';
import type { LogIndex, Term } from './ids.js';
import type { Entry, SnapshotMetadata } from './message.js';
import { entriesBytes, entryBytes, OutstandingBytes } from './outstanding-bytes.js';
import type { RaftStorage } from './storage.js';

export interface EntryId {
  readonly index: LogIndex;
  /** 0 if the term is unknown. */
  readonly term: Term;
}

/** The entries and the snapshot that the next append must write. */
interface Unwritten {
  readonly entries: readonly Entry[];
  readonly snapshot: SnapshotMetadata | undefined;
  /** The last entry that is not yet known to be durable, whether this append or an earlier one writes it. */
  readonly last: EntryId | undefined;
}

const NONE: readonly Entry[] = [];

/** One replica's Raft log. Other modules hold it as a `Readonly<RaftLog>`, so only its own methods can assign the public fields. */
export class RaftLog {
  lastIndex: LogIndex;
  committed: LogIndex;
  applied: LogIndex;
  /**
   * The highest index that is durable on this replica. While a received snapshot waits to be installed, it is the snapshot's
   * index instead. All later entries are read from the in-memory tail, even if storage still has outdated entries at those
   * indexes.
   */
  durable: LogIndex;
  /** A received snapshot that replaces the log but is not yet installed and durable. */
  snapshot: SnapshotMetadata | undefined;

  readonly #storage: RaftStorage;
  readonly #maxApplyBytes: number;
  readonly #appliesUnstable: boolean;
  #tail: Entry[] = [];
  /** The last index that was given to the host for writing. Invariant: durable <= written <= lastIndex. */
  #written: LogIndex;
  #snapshotWritten = false;
  #applying: LogIndex;
  /** The bytes that were given to the host to apply and are not yet reported as applied. */
  readonly #applyingBytes = new OutstandingBytes();
  #applyPaused = false;
  #applyAwaitsEntries = false;

  constructor(
    storage: RaftStorage,
    start: { readonly commit: LogIndex; readonly applied: LogIndex },
    maxApplyBytes: number,
    appliesUnstable: boolean,
  ) {
    this.#storage = storage;
    this.#maxApplyBytes = maxApplyBytes;
    this.#appliesUnstable = appliesUnstable;
    const first = storage.firstIndex();
    const last = storage.lastIndex();
    // The stored commit index may lag behind a checkpoint, because it is only written with the next append. Every applied entry
    // was committed, so take the higher index.
    const committed = Math.max(start.commit, start.applied);
    if (start.applied < first - 1)
      fail(`applied index ${start.applied} is before the start of the log at index ${first}`);
    if (committed > last)
      fail(`commit index ${committed} is beyond the last log index ${last}: was the log truncated or lost?`);
    this.lastIndex = last;
    this.durable = last;
    this.#written = last;
    this.committed = committed;
    this.#applying = start.applied;
    this.applied = start.applied;
  }

  get firstIndex(): LogIndex {
    return this.snapshot === undefined ? this.#storage.firstIndex() : this.snapshot.index + 1;
  }

  get last(): EntryId {
    const index = this.lastIndex;
    const term = this.term(index);
    if (term === undefined) fail(`the term of the last entry, ${index}, is not known`);
    return { index, term };
  }

  /** Returns the term of the entry at `index`, or undefined if `index` is outside [firstIndex - 1, lastIndex]. */
  term(index: LogIndex): Term | undefined {
    if (index > this.durable) return this.#tail[index - this.durable - 1]?.term;
    if (this.snapshot === undefined) return this.#storage.term(index);
    return index === this.snapshot.index ? this.snapshot.term : undefined;
  }

  matches(index: LogIndex, term: Term): boolean {
    return this.term(index) === term;
  }

  /** Whether a log that ends with the given term and index is at least as up-to-date as this one (Raft 5.4.1). */
  isUpToDate(term: Term, index: LogIndex): boolean {
    const { last } = this;
    return term > last.term || (term === last.term && index >= last.index);
  }

  /** Returns the entries from `low` on, limited to `bytesMax`. The first entry is returned even if it exceeds the limit. */
  entries(low: LogIndex, bytesMax: number): readonly Entry[] | 'compacted' | 'unavailable' {
    const end = this.lastIndex + 1;
    return low >= end ? NONE : this.slice(low, end, bytesMax);
  }

  /** Returns the entries in [low, high), limited to `bytesMax`. The first entry is returned even if it exceeds the limit. */
  slice(low: LogIndex, high: LogIndex, bytesMax: number): readonly Entry[] | 'compacted' | 'unavailable' {
    if (low > high || high > this.lastIndex + 1)
      fail(`[${low}, ${high}) is outside the log, which ends at ${this.lastIndex}`);
    if (low === high) return NONE;
    const tailStart = this.durable + 1;
    if (low >= tailStart) return prefix(this.#tail.slice(low - tailStart, high - tailStart), bytesMax);
    if (this.snapshot !== undefined) return 'compacted';
    const cut = Math.min(high, tailStart);
    const stored = this.#storage.entries(low, cut, bytesMax);
    if (typeof stored === 'string') return stored;
    const first = stored[0];
    if (first === undefined || first.index !== low)
      fail(`storage holds no entry ${low} although it should have all entries up to ${cut - 1}`);
    if (stored.length < cut - low || cut === high) return stored;
    const bytesLeft = bytesMax - entriesBytes(stored);
    // Only the first entry of the result may exceed the size limit, and that entry came from storage. Entries of the in-memory
    // tail are therefore added only if they fit.
    if (bytesLeft < entryBytes(this.#tail[0] as Entry)) return stored;
    return stored.concat(prefix(this.#tail.slice(0, high - tailStart), bytesLeft));
  }

  /**
   * Implements steps 2 to 5 of the AppendEntries receiver (Raft figure 2).
   * @returns the index of the last new entry, or undefined if the log has no entry at `previous` with `previousTerm`
   */
  maybeAppend(
    previous: LogIndex,
    previousTerm: Term,
    entries: readonly Entry[],
    leaderCommit: LogIndex,
  ): LogIndex | undefined {
    if (!this.matches(previous, previousTerm)) return undefined;
    const last = previous + entries.length;
    const conflict = this.#findConflict(entries);
    if (conflict !== undefined) {
      if (conflict <= this.committed)
        fail(`entry ${conflict} conflicts with a committed one (commit ${this.committed})`);
      this.append(conflict === previous + 1 ? entries : entries.slice(conflict - previous - 1));
    }
    // Do not commit beyond the last new entry, because later entries in this log may differ from the leader's. If this log
    // still has an entry 6 of a deposed leader, an append that ends at entry 5 with the commit index 6 would make it apply that
    // entry.
    this.commitTo(Math.min(leaderCommit, last));
    return last;
  }

  /** Appends the entries, replacing any existing entries from `entries[0].index` on. */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    const last = entries[entries.length - 1];
    if (first === undefined || last === undefined) return;
    if (first.index <= this.committed)
      fail(`append at ${first.index} would replace a committed entry (commit ${this.committed})`);
    if (first.index > this.lastIndex + 1)
      fail(`append at ${first.index} leaves a gap after index ${this.lastIndex}`);
    this.durable = Math.min(this.durable, first.index - 1);
    this.#written = Math.min(this.#written, first.index - 1);
    this.#tail.length = first.index - this.durable - 1;
    for (const entry of entries) this.#tail.push(entry);
    this.lastIndex = last.index;
  }

  /**
   * Finds the last position at which this log may match another log whose entry at `index` has `term`. It searches backwards from
   * `index` for the first entry whose term is at most `term`. If the search reaches an entry that is compacted or missing, it
   * returns that entry's index with term 0.
   */
  findConflictByTerm(index: LogIndex, term: Term): EntryId {
    for (let i = index; i > 0; i--) {
      const ours = this.term(i);
      if (ours === undefined) return { index: i, term: 0 };
      if (ours <= term) return { index: i, term: ours };
    }
    return { index: 0, term: 0 };
  }

  commitTo(index: LogIndex): void {
    if (index <= this.committed) return;
    if (index > this.lastIndex)
      fail(
        `commit index ${index} is beyond the last log index ${this.lastIndex}: was the log truncated or lost?`,
      );
    this.committed = index;
  }

  /**
   * Commits up to `index` if that entry is from `term`. A leader commits only entries of its own term by counting replicas
   * (Raft 5.4.2), because an older entry can be overwritten even if a commit quorum has it. Take A, B and C with an ack quorum
   * of 2:
   * 1. A leads term 1, and stores entry 5 alone. C wins term 2 with B's vote, and stores another entry 5 alone.
   * 2. A wins term 3 with B's vote, and copies its entry 5 to B. Two voters have that entry, but it is not committed.
   * 3. A stops. C wins term 4 with B's vote, because its last entry has a higher term than B's, and overwrites entry 5.
   * Once B also has A's entry 6 of term 3, it refuses C its vote. Committing entry 6 therefore commits entry 5 safely.
   */
  maybeCommit(index: LogIndex, term: Term): boolean {
    if (index <= this.committed || !this.matches(index, term)) return false;
    this.commitTo(index);
    return true;
  }

  restore(snapshot: SnapshotMetadata): void {
    const { index } = snapshot;
    if (index <= this.committed) fail(`snapshot at ${index} is not ahead of commit ${this.committed}`);
    this.snapshot = snapshot;
    this.#snapshotWritten = false;
    this.#tail = [];
    this.lastIndex = index;
    this.durable = index;
    this.#written = index;
    this.committed = index;
  }

  get isDurable(): boolean {
    return this.#tail.length === 0 && this.snapshot === undefined;
  }

  get hasUnwritten(): boolean {
    return this.lastIndex > this.#written || (this.snapshot !== undefined && !this.#snapshotWritten);
  }

  /** Returns the entries and the snapshot that have not been given to the host for writing yet, and marks them as given. */
  takeUnwritten(): Unwritten {
    const entries = this.lastIndex > this.#written ? this.#tail.slice(this.#written - this.durable) : NONE;
    const snapshot = this.#snapshotWritten ? undefined : this.snapshot;
    this.#written = this.lastIndex;
    this.#snapshotWritten = true;
    return { entries, snapshot, last: this.#tail.length > 0 ? this.last : undefined };
  }

  /**
   * Marks the entries up to (index, term) as durable. The caller guarantees that no write in progress can overwrite them. Does
   * nothing if that entry has been replaced in the meantime.
   */
  stableTo(index: LogIndex, term: Term): void {
    if (index <= this.durable || this.term(index) !== term) return;
    this.#tail = this.#tail.slice(index - this.durable);
    this.durable = index;
    this.#written = Math.max(this.#written, index);
    // Verify that storage really holds the entry. The host validates entries before a write, and this validates the result.
    if (this.#storage.lastIndex() < index || this.#storage.term(index) !== term) {
      fail(`entry ${index} of term ${term} was reported durable, but storage does not hold it`);
    }
  }

  /**
   * Records that the snapshot at `index` is installed, which also counts as applying it.
   * @returns the snapshot, or undefined if a later snapshot has replaced it
   */
  snapshotInstalled(index: LogIndex): SnapshotMetadata | undefined {
    const { snapshot } = this;
    if (snapshot?.index !== index) return undefined;
    this.snapshot = undefined;
    this.#applyingBytes.clear();
    this.#applyPaused = false;
    this.applied = Math.max(this.applied, index);
    this.#applying = Math.max(this.#applying, index);
    return snapshot;
  }

  get hasNextApply(): boolean {
    return (
      !this.#applyPaused &&
      !this.#applyAwaitsEntries &&
      this.snapshot === undefined &&
      this.#applying < this.#appliable()
    );
  }

  /**
   * Returns the next committed entries to apply and marks them as being applied. They are already durable on this replica, unless
   * `appliesUnstable` is set.
   */
  takeNextApply(): readonly Entry[] | undefined {
    if (!this.hasNextApply) return undefined;
    const high = this.#appliable();
    const entries = this.slice(this.#applying + 1, high + 1, this.#maxApplyBytes - this.#applyingBytes.total);
    if (entries === 'unavailable') {
      this.#applyAwaitsEntries = true;
      return undefined;
    }
    if (entries === 'compacted') fail(`entry ${this.#applying + 1} was compacted before it was applied`);
    const last = entries[entries.length - 1];
    if (last === undefined) fail('the batch of entries to apply is empty');
    this.#applying = last.index;
    this.#applyingBytes.add(last.index, entriesBytes(entries));
    // Pause applying if the byte limit is reached. That includes a slice that ends before `high`, because its next entry did not
    // fit.
    this.#applyPaused = this.#applyingBytes.total >= this.#maxApplyBytes || last.index < high;
    return entries;
  }

  appliedTo(index: LogIndex): void {
    if (index > this.#applying)
      fail(
        `index ${index} was reported as applied, but the host was only given entries up to ${this.#applying}`,
      );
    // A snapshot may have advanced `applied` past these entries while they were being applied.
    if (index > this.applied) this.applied = index;
    this.#applyingBytes.releaseTo(index);
    this.#applyPaused = this.#applyingBytes.total >= this.#maxApplyBytes;
  }

  /** Allows apply to retry entries that storage reported as 'unavailable'. */
  entriesFetched(): void {
    this.#applyAwaitsEntries = false;
  }

  /** Whether a committed configuration change has not been applied yet. Returns 'unknown' if the entries cannot be read right now. */
  unappliedConfChange(pageBytes: number): boolean | 'unknown' {
    let low = this.applied + 1;
    const end = this.committed + 1;
    if (this.snapshot !== undefined) return 'unknown';
    while (low < end) {
      const page = this.slice(low, end, pageBytes);
      if (typeof page === 'string') return 'unknown';
      for (const entry of page) if (entry.type === 'confChange') return true;
      low += page.length;
    }
    return false;
  }

  #appliable(): LogIndex {
    return this.#appliesUnstable ? this.committed : Math.min(this.committed, this.durable);
  }

  /** Returns the index of the first of `entries` that conflicts with this log or is missing from it. */
  #findConflict(entries: readonly Entry[]): LogIndex | undefined {
    for (const { index, term } of entries) if (!this.matches(index, term)) return index;
    return undefined;
  }
}

function prefix(entries: readonly Entry[], bytesMax: number): readonly Entry[] {
  let bytes = 0;
  for (let i = 0; i < entries.length; i++) {
    bytes += entryBytes(entries[i] as Entry);
    if (bytes > bytesMax && i > 0) return entries.slice(0, i);
  }
  return entries;
}
