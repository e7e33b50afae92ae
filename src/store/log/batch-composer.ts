/**
 * Turns the writes that groups have submitted into the operations of one database batch, and into the steps that update the
 * in-memory logs once that batch is durable. A batch is composed only while no other is in flight, so the in-memory logs already
 * reflect all earlier batches.
 */

import { fail } from '../../env/invariant.js';
import type { GroupId, LogIndex, ReplicaId } from '../../raft/ids.js';
import type { Entry, HardState } from '../../raft/message.js';
import type { Op } from '../engine.js';
import { smallBytes } from '../small-bytes.js';
import type { GroupLog } from './group-log.js';
import type { GroupWrite } from './group-write.js';
import {
  type ChangingRecord,
  copyRecord,
  encodeEntry,
  encodeGroupRecord,
  entryDiskBytes,
  entryKey,
  firstChain,
  type GroupRecord,
  type LogStart,
} from './log-layout.js';
import type { RecordTable } from './record-table.js';

/** A change to apply to an in-memory log once the batch is durable. */
type Step =
  | { readonly kind: 'reset'; readonly start: LogStart }
  | { readonly kind: 'append'; readonly entries: readonly Entry[]; readonly chains: readonly number[] }
  | { readonly kind: 'compact'; readonly start: LogStart };

/** The record of a replica that has no state yet. */
export const newRecord = (replica: ReplicaId): GroupRecord => ({
  replica,
  hardState: { term: 0, vote: 0, commit: 0 },
  start: { index: 0, term: 0, chain: 0 },
  last: 0,
  chain: 0,
});

/** One group's part of one batch. */
export class GroupPart {
  readonly record: ChangingRecord;
  readonly steps: Step[] = [];
  /** Set if this batch finishes a snapshot install. It is called after the in-memory log has been updated. */
  completes: (() => void) | undefined;
  /** The running checksums of the log, by index, that `prepare` has read for the next call of `compose`. */
  #read: Map<LogIndex, number | undefined> | undefined;

  constructor(
    readonly group: GroupId,
    readonly log: GroupLog | undefined,
    replica: ReplicaId,
  ) {
    this.record = copyRecord(log?.record ?? newRecord(replica));
  }

  /**
   * Reads from disk the running checksums ("chains", see log-layout.ts) of the earlier entries that the write builds on.
   * `compose` cannot read them itself, because it is synchronous.
   * @returns undefined if nothing has to be read, which is the case for every plain append
   */
  prepare({ entries: [first], compactTo }: GroupWrite): Promise<void> | undefined {
    const overwrites = first !== undefined && first.index <= this.record.last;
    if (!overwrites && compactTo === undefined) return undefined;
    return this.#readChains([overwrites ? first.index - 1 : undefined, compactTo]);
  }

  async #readChains(indexes: readonly (LogIndex | undefined)[]): Promise<void> {
    this.#read = new Map();
    for (const index of indexes)
      if (index !== undefined && index > this.record.start.index)
        this.#read.set(index, await this.log?.chainAt(index));
  }

  /** The log's running checksum at an index, taking into account the writes composed so far. */
  #chainAt(index: LogIndex): number {
    if (index === this.record.start.index) return this.record.start.chain;
    if (index === this.record.last) return this.record.chain;
    for (const step of this.steps.toReversed()) {
      if (step.kind === 'append') {
        const chain = step.chains[index - step.entries[0]!.index];
        if (chain !== undefined) return chain;
      }
    }
    const chain = this.#read?.get(index);
    if (chain === undefined) fail(`group ${this.group} has no entry ${index}`);
    return chain;
  }

  #termAt(index: LogIndex): number {
    if (index === this.record.start.index) return this.record.start.term;
    for (const step of this.steps.toReversed()) {
      if (step.kind === 'append') {
        const entry = step.entries[index - step.entries[0]!.index];
        if (entry !== undefined) return entry.term;
      }
    }
    const term = this.log?.term(index);
    if (term === undefined) fail(`group ${this.group} has no entry ${index}`);
    return term;
  }

  /** Adds the write's operations to `ops`. Call `prepare` first. */
  compose(write: GroupWrite, chainOfReset: number | undefined, ops: Op[]): void {
    if (write.replica !== this.record.replica)
      fail(`group ${this.group} is replica ${this.record.replica} here`);
    if (write.reset !== undefined) this.#composeReset(write.reset, chainOfReset, ops);
    if (write.entries.length > 0) this.#composeEntries(write.entries, ops);
    if (write.compactTo !== undefined) this.#composeCompaction(write.compactTo);
    assertForward(this.group, this.record.hardState, write.hardState);
    this.record.replica = write.becomes ?? write.replica;
    this.record.hardState = write.hardState;
  }

  #composeReset(reset: { index: LogIndex; term: number }, chain: number | undefined, ops: Op[]): void {
    // Entries after the log's new end must be deleted in this batch, or recovery would mistake them for corruption. Entries
    // before its new start are harmless and are deleted later.
    this.#deleteBeyond(reset.index, ops);
    const start = { ...reset, chain: chain ?? firstChain(this.group, reset.index, reset.term) };
    this.record.start = start;
    this.record.last = start.index;
    this.record.chain = start.chain;
    this.steps.push({ kind: 'reset', start });
  }

  #deleteBeyond(last: LogIndex, ops: Op[]): void {
    const from = Math.max(last, this.record.start.index) + 1;
    for (let index = from; index <= this.record.last; index += 1)
      ops.push({ type: 'del', key: entryKey(this.group, index) });
  }

  #composeEntries(entries: readonly Entry[], ops: Op[]): void {
    const first = entries[0]!.index;
    if (first <= this.record.start.index || first > this.record.last + 1)
      fail(
        `group ${this.group}: entry ${first} does not follow ${this.record.start.index}..${this.record.last}`,
      );
    if (first <= this.record.hardState.commit)
      fail(`group ${this.group}: entry ${first} overwrites a committed one`);
    let chain = this.#chainAt(first - 1);
    const chains: number[] = new Array(entries.length);
    this.#deleteBeyond(entries.at(-1)!.index, ops);
    const slab = smallBytes(entries.reduce((sum, entry) => sum + entryDiskBytes(entry), 0));
    let at = 0;
    let index = first;
    for (const entry of entries) {
      if (entry.index !== index) fail(`group ${this.group}: entry ${entry.index} is out of order`);
      const encoded = encodeEntry(slab, at, this.group, entry, chain);
      at += encoded.key.length + encoded.value.length;
      chain = encoded.chain;
      chains[index - first] = chain;
      index += 1;
      ops.push({ type: 'put', key: encoded.key, value: encoded.value });
    }
    this.record.last = index - 1;
    this.record.chain = chain;
    this.steps.push({ kind: 'append', entries, chains });
  }

  #composeCompaction(index: LogIndex): void {
    if (index <= this.record.start.index) return;
    if (index > this.record.last)
      fail(`group ${this.group}: cannot compact to ${index} of ${this.record.last}`);
    const start = { index, term: this.#termAt(index), chain: this.#chainAt(index) };
    this.record.start = start;
    this.steps.push({ kind: 'compact', start });
  }

  finish(records: RecordTable, ops: Op[]): void {
    const op = records.put('group', this.group, encodeGroupRecord(this.record));
    if (op !== undefined) ops.push(op);
  }

  /** Updates the in-memory log. Call it once the batch is durable. */
  applyTo(log: GroupLog): void {
    for (const step of this.steps) {
      switch (step.kind) {
        case 'reset':
          log.resetTo(step.start);
          break;
        case 'append':
          log.append(step.entries, step.chains);
          break;
        case 'compact':
          log.compactTo(step.start);
          break;
      }
    }
    log.setRecord(this.record);
  }
}

/** Asserts Raft's invariants: the term and the commit index never decrease, and a vote never changes within a term. */
function assertForward(group: GroupId, old: HardState, now: HardState): void {
  if (now.term < old.term) fail(`group ${group}: term ${now.term} after ${old.term}`);
  if (now.term <= old.term && old.vote !== 0 && now.vote !== old.vote)
    fail(`group ${group}: a second vote in term ${now.term}`);
  if (now.commit < old.commit) fail(`group ${group}: commit ${now.commit} after ${old.commit}`);
}
