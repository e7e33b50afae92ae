/** The `state` database: the rows of all groups of the node, and who owns which. No two groups here ever own the same key,
 *  and clearing a range skips what others own. */

import { die } from '../env/end-process.js';
import { fail } from '../env/invariant.js';
import type { KeyRange } from '../proto/range-map.js';
import type { GroupId } from '../raft/ids.js';
import { ZERO_DIGEST } from './digest.js';
import type { Op, Pair } from './engine.js';
import { encodeGroupMeta, type GroupMeta } from './group-meta.js';
import { GroupState, type GroupStateParts } from './group-state.js';
import {
  gapsBetween,
  meet,
  metaKey,
  ownedSpans,
  type Span,
  subtract,
  TABLE_DIGESTS,
  TABLE_INDEXES,
  TABLE_ROWS,
  tableRange,
} from './physical-key.js';
import type { Holding } from './reclaimer.js';
import { scanAll } from './scan-all.js';
import { seal } from './sealed.js';

export class StateStore {
  readonly #live = new Map<GroupId, GroupMeta>();
  readonly #opened = new Map<GroupId, GroupState>();
  /** Their last checkpoints may still be under way. */
  readonly #closing = new Map<GroupId, GroupState>();
  /** What each replica here owns: live, damaged, or being installed (its old range and its new one). */
  readonly #claims = new Map<GroupId, readonly KeyRange[]>();
  readonly #spans = new WeakMap<readonly KeyRange[], readonly Span[]>();

  constructor(private readonly parts: GroupStateParts) {}

  /** The rows of a live group; the same object until it is released, removed or installed anew. @throws InvariantError */
  openGroup(group: GroupId): GroupState {
    let state = this.#opened.get(group);
    if (state === undefined) {
      const meta = this.#live.get(group);
      if (meta === undefined) fail(`group ${group} has no state here`);
      state = new GroupState(this.parts, meta);
      this.#opened.set(group, state);
    }
    return state;
  }

  /** Its replica has stopped, and no checkpoint runs: whoever opens the group next begins at the last one, as after a start. */
  release(state: GroupState): void {
    const { group, meta } = state;
    if (this.#opened.get(group) !== state) return;
    this.closeGroup(group);
    this.#live.set(group, meta);
  }

  has(group: GroupId): boolean {
    return this.#live.has(group);
  }

  // --- what the node store uses ---

  /** Rows of those who were scrubbed since the last call, and what nobody here owns. */
  holdings(): readonly Holding[] {
    const holdings: Holding[] = [];
    const rowsIn = (spans: readonly Span[]) => spans.map((span) => tableRange(TABLE_ROWS, span));
    const owned: Span[] = [];
    for (const [group, ranges] of this.#claims) {
      const spans = this.#spansOf(group, ranges);
      owned.push(...spans);
      const liveBytes = this.#opened.get(group)?.takeScrubbed();
      if (liveBytes !== undefined)
        holdings.push({ owner: `group ${group}`, ranges: rowsIn(spans), liveBytes });
    }
    return [...holdings, { owner: 'nobody', ranges: rowsIn(gapsBetween(owned)), liveBytes: 0 }];
  }

  /** A group whose rows are whole. */
  adopt(meta: GroupMeta): void {
    this.#live.set(meta.group, meta);
    this.#claims.set(meta.group, [meta.range]);
    this.parts.onCheckpoint(meta);
  }

  /** The log of a group begins: it learns what it restarts from. */
  announce(group: GroupId): void {
    const meta = this.#live.get(group);
    if (meta !== undefined) this.parts.onCheckpoint(meta);
  }

  /** Keeps ranges for a replica that is not live. */
  claim(group: GroupId, ranges: readonly KeyRange[]): void {
    this.#claims.set(group, ranges);
  }

  /** Nobody reads or writes the group's rows from now on; its keys stay its own. */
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

  /** Remembered for each claim: many groups are created one after another, each compared with all. */
  #spansOf(group: GroupId, ranges: readonly KeyRange[]): readonly Span[] {
    let spans = this.#spans.get(ranges);
    if (spans === undefined) {
      spans = ranges.flatMap((range) => ownedSpans(group, range));
      this.#spans.set(ranges, spans);
    }
    return spans;
  }

  /** Other groups here that own part of the range. */
  overlapping(group: GroupId, range: KeyRange): GroupId[] {
    const spans = ownedSpans(group, range);
    const found: GroupId[] = [];
    for (const [other, ranges] of this.#claims)
      if (other !== group && meet(spans, this.#spansOf(other, ranges))) found.push(other);
    return found.sort((a, b) => a - b);
  }

  /** Deletes the rows of ranges, but for what other groups own; a checkpoint of the group that is under way ends first. Synced;
   *  safe to repeat. */
  async clear(group: GroupId, ranges: readonly KeyRange[]): Promise<void> {
    await this.#closing.get(group)?.quiet();
    this.#closing.delete(group);
    const own = this.#spansOf(group, ranges);
    const others: Span[] = [];
    for (const [other, theirs] of this.#claims) {
      if (other === group) continue;
      const spans = this.#spansOf(other, theirs);
      if (meet(own, spans)) others.push(...spans);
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

  /** Every pair of a table within spans, in key order. */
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

  /** Rows of a snapshot that takes the group's place. */
  async writeRows(group: GroupId, rows: readonly Pair[]): Promise<void> {
    const ops = rows.map(({ key, value }): Op => ({ type: 'put', key, value: seal(key, value) }));
    await this.write(ops, `the snapshot of group ${group}`);
  }

  /** Writes the row that makes a group live. */
  async writeMeta(meta: GroupMeta): Promise<void> {
    await this.write([metaOp(meta)], `the meta row of group ${meta.group}`);
  }

  /** A group without rows. */
  async createEmpty(meta: GroupMeta): Promise<void> {
    if (this.#claims.has(meta.group)) fail(`group ${meta.group} is here already`);
    this.#claims.set(meta.group, [meta.range]);
    await this.clear(meta.group, [meta.range]);
    await this.writeMeta({ ...meta, digest: ZERO_DIGEST });
    this.adopt({ ...meta, digest: ZERO_DIGEST });
  }

  /** Forgets a replica's rows, then that it ever was. */
  async remove(group: GroupId): Promise<void> {
    this.closeGroup(group);
    await this.clear(group, [...this.claimed(group), NO_RANGE]);
    await this.write([{ type: 'del', key: metaKey(group) }], `the removal of group ${group}`);
    this.#claims.delete(group);
  }
}

/** No key of anybody: what is left are the rows that are the group's own. */
const NO_RANGE: KeyRange = { start: Uint8Array.of(0xff), end: Uint8Array.of(0xff) };

export function metaOp(meta: GroupMeta): Op {
  const key = metaKey(meta.group);
  return { type: 'put', key, value: seal(key, encodeGroupMeta(meta)) };
}
