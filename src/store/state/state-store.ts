/**
 * The `state` database, which holds the rows of all groups of the node and tracks which group owns which keys. No two local
 * groups own the same key, and clearing a range skips the keys that other groups own.
 */

import { die } from '../../env/end-process.js';
import { fail } from '../../env/invariant.js';
import type { GroupId } from '../../raft/ids.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';
import { withChecksum } from '../checksum.js';
import type { Op, Pair } from '../engine.js';
import type { Holding } from '../reclaimer.js';
import { scanAll } from '../scan-all.js';
import { ZERO_DIGEST } from './digest.js';
import { encodeGroupMeta, type GroupMeta } from './group-meta.js';
import { GroupState, type GroupStateParts } from './group-state.js';
import {
  gapsBetween,
  metaKey,
  ownedSpans,
  type Span,
  spansOverlap,
  subtract,
  TABLE_DIGESTS,
  TABLE_INDEXES,
  TABLE_ROWS,
  tableRange,
} from './physical-key.js';

export class StateStore {
  readonly #live = new Map<GroupId, GroupMeta>();
  readonly #opened = new Map<GroupId, GroupState>();
  /** Closed groups whose last checkpoint may still be running. */
  readonly #closing = new Map<GroupId, GroupState>();
  /**
   * The ranges of each local replica, whether live or damaged. During an install, a replica claims both its old and its new
   * range.
   */
  readonly #claims = new Map<GroupId, readonly KeyRange[]>();
  readonly #spans = new WeakMap<readonly KeyRange[], readonly Span[]>();
  readonly #changed = { bytes: 0 };

  constructor(private readonly parts: GroupStateParts) {}

  /** The size of all rows that the groups have changed since the store was opened. */
  get changedBytes(): number {
    return this.#changed.bytes;
  }

  /**
   * Returns the state of a live group. It is the same object until the group is released, removed or reinstalled.
   * @throws InvariantError
   */
  openGroup(group: GroupId): GroupState {
    return this.#opened.getOrInsertComputed(group, () => {
      const meta = this.#live.get(group);
      if (meta === undefined) fail(`group ${group} has no state here`);
      return new GroupState(this.parts, meta, this.#changed);
    });
  }

  /**
   * Discards the in-memory state of a stopped replica, so that `openGroup` starts from the last checkpoint. No checkpoint may be
   * running.
   */
  release(state: GroupState): void {
    const { group, meta } = state;
    if (this.#opened.get(group) !== state) return;
    this.closeGroup(group);
    this.#live.set(group, meta);
  }

  has(group: GroupId): boolean {
    return this.#live.has(group);
  }

  // --- used by the node store ---

  /**
   * Returns the key ranges of each group and those that no local group owns, for the `Reclaimer`. A group's live size is given only
   * if a scrub (a full verification pass) has measured it since the last call.
   */
  holdings(): readonly Holding[] {
    const holdings: Holding[] = [];
    const rowsIn = (spans: readonly Span[]) => spans.map((span) => tableRange(TABLE_ROWS, span));
    const owned: Span[] = [];
    for (const [group, ranges] of this.#claims) {
      const spans = this.#spansOf(group, ranges);
      owned.push(...spans);
      const liveBytes = this.#opened.get(group)?.takeScrubbed();
      holdings.push({ owner: `group ${group}`, ranges: rowsIn(spans), liveBytes });
    }
    const gaps = gapsBetween(owned);
    const unowned = [...rowsIn(gaps), ...gaps.map((span) => tableRange(TABLE_INDEXES, span))];
    return [...holdings, { owner: 'nobody', ranges: unowned, liveBytes: 0 }];
  }

  /** Registers a group with complete rows as live. */
  adopt(meta: GroupMeta): void {
    this.#live.set(meta.group, meta);
    this.#claims.set(meta.group, [meta.range]);
    this.parts.onCheckpoint(meta);
  }

  /** Passes the group's latest checkpoint to its newly started log. */
  announce(group: GroupId): void {
    const meta = this.#live.get(group);
    if (meta !== undefined) this.parts.onCheckpoint(meta);
  }

  /** Reserves ranges for a replica that is not live. */
  claim(group: GroupId, ranges: readonly KeyRange[]): void {
    this.#claims.set(group, ranges);
  }

  /** Stops all reads and writes of the group's rows. The group keeps its claim on their keys. */
  closeGroup(group: GroupId): void {
    const state = this.#opened.get(group);
    if (state !== undefined) {
      state.close();
      this.#closing.set(group, state);
    }
    this.#opened.delete(group);
    this.#live.delete(group);
  }

  claimed(group: GroupId): readonly KeyRange[] {
    return this.#claims.get(group) ?? [];
  }

  /**
   * Converts the ranges that a group has claimed to database key ranges. The result is cached, because every new group is
   * compared with all existing ones.
   */
  #spansOf(group: GroupId, ranges: readonly KeyRange[]): readonly Span[] {
    return this.#spans.getOrInsertComputed(ranges, () => ranges.flatMap((range) => ownedSpans(group, range)));
  }

  /** Other groups here that own part of the range. */
  overlapping(group: GroupId, range: KeyRange): GroupId[] {
    const spans = ownedSpans(group, range);
    const found: GroupId[] = [];
    for (const [other, ranges] of this.#claims)
      if (other !== group && spansOverlap(spans, this.#spansOf(other, ranges))) found.push(other);
    return found.sort((a, b) => a - b);
  }

  /**
   * Durably deletes the rows in the ranges, except those that other groups own. It first waits for a running checkpoint of the
   * group. It is idempotent.
   */
  async clear(group: GroupId, ranges: readonly KeyRange[]): Promise<void> {
    await this.#closing.get(group)?.quiet();
    this.#closing.delete(group);
    const own = this.#spansOf(group, ranges);
    const others: Span[] = [];
    for (const [other, theirs] of this.#claims) {
      if (other === group) continue;
      const spans = this.#spansOf(other, theirs);
      if (spansOverlap(own, spans)) others.push(...spans);
    }
    const spans = subtract(own, others);
    try {
      for (const span of spans)
        for (const table of [TABLE_DIGESTS, TABLE_ROWS, TABLE_INDEXES])
          await this.parts.engine.clear(tableRange(table, span));
    } catch (error) {
      return die(this.parts.env, `the rows of group ${group} could not be cleared`, error);
    }
  }

  /** Estimates the bytes on disk that a group would have with this range. It omits the rows that are only in LevelDB's write buffer. */
  async sizeOf(group: GroupId, range: KeyRange): Promise<number> {
    let bytes = 0;
    for (const span of ownedSpans(group, range))
      bytes += await this.parts.engine.sizeOf(tableRange(TABLE_ROWS, span));
    return bytes;
  }

  /** Yields every key-value pair of a table that lies in the key ranges `spans`, in key order. */
  async *rowsOf(table: number, spans: readonly Span[]): AsyncGenerator<Pair, void> {
    const { engine, limits } = this.parts;
    for (const span of spans)
      for await (const pairs of scanAll(engine, tableRange(table, span), limits.chunkBytes)) yield* pairs;
  }

  async write(ops: readonly Op[], what: string): Promise<void> {
    try {
      await this.parts.engine.write(ops, { sync: true });
    } catch (error) {
      return die(this.parts.env, `${what} could not be written`, error);
    }
  }

  /** Writes rows of a snapshot that is being installed. */
  async writeRows(group: GroupId, rows: readonly Pair[]): Promise<void> {
    const ops = rows.map(({ key, value }): Op => ({ type: 'put', key, value: withChecksum(key, value) }));
    await this.write(ops, `the snapshot of group ${group}`);
  }

  /** Writes the row that makes a group live. */
  async writeMeta(meta: GroupMeta): Promise<void> {
    await this.write([metaOp(meta)], `the meta row of group ${meta.group}`);
  }

  /** Creates a group without rows. */
  async createEmpty(meta: GroupMeta): Promise<void> {
    if (this.#claims.has(meta.group)) fail(`group ${meta.group} is here already`);
    this.#claims.set(meta.group, [meta.range]);
    await this.clear(meta.group, [meta.range]);
    await this.writeMeta({ ...meta, digest: ZERO_DIGEST });
    this.adopt({ ...meta, digest: ZERO_DIGEST });
  }

  /**
   * Deletes a replica's rows and then its metadata, so that after a crash in between the next start finds the metadata and finishes the
   * removal.
   */
  async remove(group: GroupId): Promise<void> {
    this.closeGroup(group);
    await this.clear(group, [...this.claimed(group), NO_RANGE]);
    await this.write([{ type: 'del', key: metaKey(group) }], `the removal of group ${group}`);
    this.#claims.delete(group);
  }
}

/** An empty range. A group with this range owns only the rows that are keyed by its group id. */
const NO_RANGE: KeyRange = { start: Uint8Array.of(0xff), end: Uint8Array.of(0xff) };

export function metaOp(meta: GroupMeta): Op {
  const key = metaKey(meta.group);
  return { type: 'put', key, value: withChecksum(key, encodeGroupMeta(meta)) };
}
