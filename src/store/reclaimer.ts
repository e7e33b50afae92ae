/**
 * Frees the disk space of deleted rows.
 *
 * LevelDB's compaction is driven by writes and not by deletions. The rows of a replica that moved away, removed orders and old
 * log entries therefore stay on disk while little is written near them. The reclaimer periodically compares each range's size on
 * disk with its live data, and compacts ranges that are mostly deleted. It works in pieces with long pauses, because sales use
 * the same disk. While the disk is full, it instead compacts the whole database without measuring or pausing.
 */
import { backoffMs } from '../env/backoff.js';
import type { Env } from '../env/env.js';
import { sleep } from '../env/sleep.js';
import type { BoundedRange, Engine } from './engine.js';
import { piecesOf } from './range-pieces.js';

/** The key ranges of one owner (such as a group, or all Raft logs), and the size of the live data in them. */
export interface Holding {
  readonly owner: string;
  readonly ranges: readonly BoundedRange[];
  /** In bytes on disk, that is after compression. Undefined if it has not been measured since the last check. */
  readonly liveBytes: number | undefined;
}

export interface ReclaimerParts {
  readonly env: Env;
  readonly engine: Engine;
  readonly holdings: () => readonly Holding[];
  /** Nothing is compacted until at least this many bytes can be freed. */
  readonly worthBytes: number;
}

/**
 * Keeps a compaction within the free space. Every step must ask, because an open view keeps the tables that a step has replaced, so
 * that the compaction takes space instead of freeing it.
 */
export interface SpaceGuard {
  /** The largest piece that fits if `mayStep` allows a step. */
  readonly pieceBytes: number;
  /** Called before each step with the fraction that is done, if that is known. It resolves to false to end the compaction. */
  mayStep(fraction: number): Promise<boolean>;
}

const ALL: BoundedRange = { gte: Uint8Array.of(0), lt: Uint8Array.of(0xff) };
const CHECK_INTERVAL_MS = 60_000;
/** The most that is compacted in one step, unless the disk is full. */
const PIECE_BYTES = 16 << 20;
/** A compaction that only frees space trusts a file for this long after its check, because a check reads the whole database. */
const VERIFIED_MS = 6 * 3_600_000;
const AGAIN_MS = 15 * 60_000;
/** The pause after each step, as a multiple of the time that the step took. */
const REST = 4;
/** The pause between two passes over a full disk. It doubles up to the maximum while the passes free nothing. */
const FULL_PAUSE_MS = 2_000;
const FULL_PAUSE_MS_MAX = 16_000;
/** Two passes follow the last write, because old log entries are deleted in the background, perhaps behind the first pass. */
const FULL_PASSES = 2;

export class Reclaimer {
  /** The bytes freed since the process started. */
  reclaimedBytes = 0;
  /** The size of the database on disk as of the last check. */
  diskBytes = 0;
  /** Describes the corrupt file that the last check has found. Nothing is compacted beside it. */
  corruptFile: string | undefined;
  #nextCheckMs = 0;
  #running: Promise<void> | undefined;
  readonly #stop = new AbortController();
  /** The schedule of the passes while the disk is full. */
  #full: { writes: number; passesLeft: number; vainPasses: number; nextMs: number } | undefined;
  /**
   * The size of each owner's deleted rows as last measured. It is kept because many small amounts together can justify a
   * compaction.
   */
  readonly #deleted = new Map<
    string,
    { readonly ranges: readonly BoundedRange[]; readonly bytes: number; readonly isMost: boolean }
  >();
  /**
   * The bytes that remained on disk in each owner's ranges after their last compaction. For `AGAIN_MS` they count as live data,
   * because another compaction would not free them: they may belong to a damaged replica or be pinned by a snapshot.
   */
  readonly #left = new Map<string, { readonly bytes: number; readonly atMs: number }>();

  constructor(private readonly parts: ReclaimerParts) {}

  /** The estimated size of the deleted rows that are still on disk. */
  get reclaimableBytes(): number {
    return [...this.#deleted.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Starts a check if one is due. Call it periodically. */
  sweep(nowMs: number, guard: SpaceGuard): void {
    this.#full = undefined;
    if (this.#running !== undefined || this.#stopped || nowMs < this.#nextCheckMs) return;
    this.#running = this.#check(guard).finally(() => {
      this.#running = undefined;
      this.#nextCheckMs = this.parts.env.clock.monotonicMs() + CHECK_INTERVAL_MS;
    });
  }

  /**
   * Starts a pass over the whole database if one is due. Call it instead of `sweep` while the disk is full. Only the first pass is
   * expensive, because LevelDB rewrites only the files that newer writes overlap.
   * @param writes a number that changes whenever something is written. An idle node makes no passes, because they write too.
   */
  sweepAll(nowMs: number, writes: number, guard: SpaceGuard): void {
    this.#full ??= { writes, passesLeft: FULL_PASSES, vainPasses: 0, nextMs: nowMs };
    const full = this.#full;
    if (writes !== full.writes) Object.assign(full, { writes, passesLeft: FULL_PASSES });
    if (this.#running !== undefined || this.#stopped || full.passesLeft === 0 || nowMs < full.nextMs) return;
    full.passesLeft -= 1;
    // The pieces are as large as possible, because each step flushes the write buffer.
    this.#running = this.#compactAll(guard.pieceBytes, guard, VERIFIED_MS)
      .then((freedBytes) => {
        if (freedBytes === undefined) full.passesLeft += 1; // It has ended early, so it does not count.
        full.vainPasses = freedBytes ? 0 : full.vainPasses + 1;
        full.nextMs =
          this.parts.env.clock.monotonicMs() + backoffMs(FULL_PAUSE_MS, FULL_PAUSE_MS_MAX, full.vainPasses);
      })
      .finally(() => {
        this.#running = undefined;
      });
  }

  /**
   * Compacts the whole database, after any compaction that is running. No table or write-ahead log then has a row that was deleted
   * before the call, unless an open view keeps its table.
   * @returns whether it reached the end
   */
  async compact(guard: SpaceGuard): Promise<boolean> {
    while (this.#running !== undefined) await this.#running;
    if (this.#stopped) return false;
    const pass = this.#compactAll(Math.min(PIECE_BYTES, guard.pieceBytes), guard, 0).finally(() => {
      this.#running = undefined;
    });
    this.#running = pass.then(
      () => undefined,
      () => undefined, // the caller gets the error
    );
    return (await pass) !== undefined;
  }

  /** Resolves once the check in progress, if any, has finished. */
  async settled(): Promise<void> {
    await this.#running;
  }

  /** Resolves once no compaction is running. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #check(guard: SpaceGuard): Promise<void> {
    this.diskBytes = await this.parts.engine.sizeOf(ALL);
    const holdings = this.parts.holdings();
    const owners = new Set(holdings.map(({ owner }) => owner));
    for (const owner of this.#deleted.keys()) if (!owners.has(owner)) this.#deleted.delete(owner);
    for (const { owner, ranges, liveBytes } of holdings) {
      if (liveBytes === undefined) continue;
      const size = await this.#sizeOf(ranges);
      const live = Math.max(liveBytes, this.#leftOf(owner));
      this.#deleted.set(owner, { ranges, bytes: Math.max(0, size - live), isMost: size > 2 * live });
    }
    const found = [...this.#deleted].filter(([, { isMost }]) => isMost);
    const deleted = found.reduce((sum, [, { bytes }]) => sum + bytes, 0);
    if (deleted < this.parts.worthBytes || !(await this.#isSound(VERIFIED_MS))) return;
    for (const range of joined(found.flatMap(([, { ranges }]) => ranges)))
      for await (const piece of piecesOf(this.parts.engine, range, Math.min(PIECE_BYTES, guard.pieceBytes))) {
        if (!(await guard.mayStep(0)) || this.#stopped) return;
        await this.#compact(piece);
      }
    for (const [owner] of found) this.#deleted.delete(owner);
    const atMs = this.parts.env.clock.monotonicMs();
    for (const [owner, { ranges }] of found)
      this.#left.set(owner, { bytes: await this.#sizeOf(ranges), atMs });
    const freedBytes = await this.#measureFreed();
    this.parts.env.log.info({ freedBytes }, 'disk space of deleted rows reclaimed');
  }

  async #isSound(verifiedWithinMs: number): Promise<boolean> {
    const found = await this.parts.engine.corruptFile(verifiedWithinMs);
    if (found !== undefined && found !== this.corruptFile)
      this.parts.env.log.error({ why: found }, 'compactions stopped, because a table is corrupt');
    this.corruptFile = found;
    return found === undefined;
  }

  /** @returns the freed bytes, or undefined if the pass ended early */
  async #compactAll(
    pieceBytes: number,
    guard: SpaceGuard,
    verifiedWithinMs: number,
  ): Promise<number | undefined> {
    const { engine } = this.parts;
    if (!(await guard.mayStep(0)) || !(await this.#isSound(verifiedWithinMs))) return undefined;
    // Compacting an empty range only flushes the write buffer, whose rows `sizeOf` does not count.
    await engine.compact({ gte: ALL.lt, lt: ALL.lt });
    this.diskBytes = await engine.sizeOf(ALL);
    for await (const piece of piecesOf(engine, ALL, pieceBytes)) {
      const leftBytes = await engine.sizeOf({ gte: piece.gte, lt: ALL.lt });
      if (this.#stopped) return undefined;
      if (!(await guard.mayStep(Math.max(0, 1 - leftBytes / Math.max(1, this.diskBytes))))) {
        await this.#measureFreed();
        return undefined;
      }
      await this.#compact(piece);
    }
    this.#deleted.clear();
    return await this.#measureFreed();
  }

  /** Measures the whole database, because compacting a piece also compacts neighbouring keys in the same files. */
  async #measureFreed(): Promise<number> {
    const before = this.diskBytes;
    this.diskBytes = await this.parts.engine.sizeOf(ALL);
    const freedBytes = Math.max(0, before - this.diskBytes);
    this.reclaimedBytes += freedBytes;
    return freedBytes;
  }

  #leftOf(owner: string): number {
    const left = this.#left.get(owner);
    return left !== undefined && this.parts.env.clock.monotonicMs() - left.atMs < AGAIN_MS ? left.bytes : 0;
  }

  async #compact(piece: BoundedRange): Promise<void> {
    const { engine, env } = this.parts;
    const beganMs = env.clock.monotonicMs();
    await engine.compact(piece);
    await this.#rest(REST * (env.clock.monotonicMs() - beganMs));
  }

  async #sizeOf(ranges: readonly BoundedRange[]): Promise<number> {
    let size = 0;
    for (const range of ranges) size += await this.parts.engine.sizeOf(range);
    return size;
  }

  #rest(forMs: number): Promise<void> {
    if (this.#full !== undefined) return Promise.resolve();
    return sleep(this.parts.env.clock, forMs, this.#stop.signal);
  }

  get #stopped(): boolean {
    return this.#stop.signal.aborted;
  }
}

/** Merges adjacent ranges, because every compaction call flushes LevelDB's write buffer. */
function joined(ranges: readonly BoundedRange[]): BoundedRange[] {
  const sorted = [...ranges].sort((a, b) => Buffer.compare(a.gte, b.gte));
  const whole: BoundedRange[] = [];
  for (const range of sorted) {
    const last = whole.at(-1);
    if (last === undefined || Buffer.compare(last.lt, range.gte) < 0) whole.push(range);
    else if (Buffer.compare(last.lt, range.lt) < 0) whole[whole.length - 1] = { gte: last.gte, lt: range.lt };
  }
  return whole;
}
