/**
 * The staging area for incoming snapshots. A snapshot is received beside the group's current rows, which stay in use, so a failed
 * transfer loses nothing. Rows are written as they arrive. The metadata row is written last and marks the snapshot as complete.
 * At start-up, staged data is deleted unless an `intent` record shows that its install has begun.
 */
import { crc32c } from 'node:zlib';
import { die } from '../../env/end-process.js';
import type { Env } from '../../env/env.js';
import { fail } from '../../env/invariant.js';
import type { pb } from '../../proto/index.js';
import type { GroupId } from '../../raft/ids.js';
import { readU53, verifyChecksum, withChecksum, writeU53 } from '../checksum.js';
import type { Engine, Op, Pair } from '../engine.js';
import type { StoreLimits } from '../limits.js';
import type { Holding } from '../reclaimer.js';
import { scanAll } from '../scan-all.js';
import { decodeGroupMeta, encodeGroupMeta, type GroupMeta } from '../state/group-meta.js';
import {
  metaKey,
  ownedSpans,
  STAGED,
  stagedGroup,
  stagedKey,
  stagedRange,
  stagedRows,
  TABLE_DIGESTS,
  TABLE_ROWS,
  unstagedKey,
} from '../state/physical-key.js';
import { StateVerifier } from '../state/state-verifier.js';
import { StoreError } from '../store-error.js';

/** A snapshot that is completely staged. */
export interface Staged {
  readonly meta: GroupMeta;
  /** The number of rows, digest rows included. */
  readonly rows: number;
}

/** The most rows in one synced batch. The limit exists because their checksums are all computed in one turn of the event loop. */
const BATCH_ROWS = 4_000;

const COUNT_BYTES = 8;

function encodeStaged({ meta, rows }: Staged): Uint8Array {
  const encoded = encodeGroupMeta(meta);
  const bytes = new Uint8Array(COUNT_BYTES + encoded.length);
  writeU53(bytes, 0, rows);
  bytes.set(encoded, COUNT_BYTES);
  return bytes;
}

const wholeKey = (group: GroupId): Uint8Array => stagedKey(group, metaKey(group));

/** @returns undefined unless the group has a completely staged snapshot */
export async function readStaged(
  engine: Pick<Engine, 'getMany'>,
  group: GroupId,
): Promise<Staged | undefined> {
  const key = wholeKey(group);
  const [value] = await engine.getMany([key]);
  const bytes = value === undefined ? undefined : verifyChecksum(key, value);
  if (bytes === undefined) return undefined;
  return { meta: decodeGroupMeta(bytes.subarray(COUNT_BYTES)), rows: readU53(bytes, 0) };
}

/** The groups that have staged data, complete or not, in ascending order. */
export async function stagedGroups(engine: Pick<Engine, 'scan'>): Promise<GroupId[]> {
  const groups: GroupId[] = [];
  let range = STAGED;
  for (;;) {
    const [first] = await engine.scan(range, 1, 1);
    const group = first && stagedGroup(first.key);
    if (group === undefined) return groups;
    groups.push(group);
    range = { ...STAGED, gte: stagedKey(group + 1, new Uint8Array(0)) };
  }
}

/**
 * Yields the staged rows with their final keys and without checksums. It verifies each row, and the group's digest at the end.
 * @throws StoreError DAMAGED if they are corrupt or incomplete
 */
export async function* readRows(
  engine: Pick<Engine, 'scan'>,
  { meta, rows: expected }: Staged,
  chunkBytes: number,
): AsyncGenerator<readonly Pair[], void> {
  const { group, range, digest } = meta;
  const verifier = new StateVerifier(`the staged snapshot of group ${group}`, ownedSpans(group, range));
  let found = 0;
  for await (const pairs of scanAll(engine, stagedRows(group), chunkBytes)) {
    const rows = pairs.map((pair) => ({
      key: unstagedKey(pair.key),
      value: verifier.verifiedValue(pair.key, pair.value),
    }));
    for (const row of rows) take(verifier, group, row);
    found += rows.length;
    yield rows;
  }
  verifier.finish(digest);
  if (found !== expected)
    throw new StoreError(
      'DAMAGED',
      `the staged snapshot of group ${group} has only ${found} of its ${expected} rows`,
    );
}

function take(verifier: StateVerifier, group: GroupId, { key, value }: Pair): void {
  if (key[0] === TABLE_DIGESTS) verifier.takeDigest(key, value);
  else if (key[0] === TABLE_ROWS) verifier.takeRow(key, value);
  else throw broken(group, 'a key is outside the digest and row tables');
}

const broken = (group: GroupId, what: string): StoreError =>
  new StoreError('DAMAGED', `the snapshot of group ${group} is corrupt: ${what}. Fetch it again`);

export interface StagingParts {
  readonly engine: Engine;
  readonly env: Env;
  readonly limits: StoreLimits;
}

export class Staging {
  /** The groups that may have staged data. */
  readonly #used = new Set<GroupId>();
  readonly #receiving = new Set<GroupId>();
  /** For each group, the size of the staged rows that an install has yet to copy. */
  readonly #uncopiedBytes = new Map<GroupId, number>();
  /** The size of all rows that were staged since the store was opened. */
  receivedBytes = 0;

  constructor(private readonly parts: StagingParts) {}

  get uncopiedBytes(): number {
    return this.#uncopiedBytes.values().reduce((sum, bytes) => sum + bytes, 0);
  }

  /**
   * Stages the chunks that follow the header, and then marks the snapshot as complete.
   * @throws StoreError DAMAGED if the stream is truncated or corrupt, or cannot be read back. The staged data is then deleted.
   */
  async receive(announced: GroupMeta, chunks: AsyncIterable<pb.SnapshotChunk.$Properties>): Promise<Staged> {
    const { group } = announced;
    if (this.#receiving.has(group)) fail(`a snapshot of group ${group} is being received already`);
    this.#receiving.add(group);
    try {
      await this.#clear(group);
      const staged = await this.#write(announced, chunks);
      for await (const _ of this.rows(staged)); // read it back now, while the old rows still exist
      return staged;
    } catch (error) {
      await this.#clear(group);
      throw error;
    } finally {
      this.#receiving.delete(group);
    }
  }

  async #write(announced: GroupMeta, chunks: AsyncIterable<pb.SnapshotChunk.$Properties>): Promise<Staged> {
    const { group } = announced;
    this.#used.add(group);
    const verifier = new StateVerifier(`the snapshot of group ${group}`, ownedSpans(group, announced.range));
    let rows = 0;
    let bytes = 0;
    let checksum = 0;
    let ops: Op[] = [];
    let written = 0;
    for await (const chunk of chunks) {
      for (const row of chunk.rows ?? []) {
        const key = row.key ?? new Uint8Array(0);
        const value = row.value ?? new Uint8Array(0);
        rows += 1;
        bytes += key.length + value.length;
        checksum = crc32c(value, crc32c(key, checksum));
        take(verifier, group, { key, value });
        const staged = stagedKey(group, key);
        ops.push({ type: 'put', key: staged, value: withChecksum(staged, value) });
      }
      const { footer } = chunk;
      const ends = footer !== null && footer !== undefined;
      if (ops.length > 0 && (ends || this.#isFull(ops.length, bytes - written))) {
        await this.#put(group, ops);
        this.receivedBytes += bytes - written;
        this.#uncopiedBytes.set(group, bytes);
        ops = [];
        written = bytes;
      }
      if (!ends) continue;
      if (footer.rows !== rows || footer.bytes !== bytes || footer.checksum !== checksum)
        throw broken(group, `${rows} rows of ${bytes} bytes arrived, not ${footer.rows} of ${footer.bytes}`);
      const meta = { ...announced, digest: { high: footer.digestHigh ?? 0, low: footer.digestLow ?? 0 } };
      verifier.finish(meta.digest);
      const whole = { meta, rows };
      const key = wholeKey(group);
      await this.#put(group, [{ type: 'put', key, value: withChecksum(key, encodeStaged(whole)) }]);
      return whole;
    }
    throw broken(group, 'it is truncated');
  }

  async #put(group: GroupId, ops: readonly Op[]): Promise<void> {
    try {
      await this.parts.engine.write(ops, { sync: true });
    } catch (error) {
      return die(this.parts.env, `the snapshot of group ${group} could not be staged`, error);
    }
  }

  #isFull(rows: number, bytes: number): boolean {
    return rows >= BATCH_ROWS || bytes >= this.parts.limits.installBytes;
  }

  /** Like `rows`, but in batches of the size for one synced write. */
  async *batches(staged: Staged): AsyncGenerator<readonly Pair[], void> {
    const { group } = staged.meta;
    let batch: Pair[] = [];
    let bytes = 0;
    for await (const rows of this.rows(staged)) {
      for (const row of rows) {
        batch.push(row);
        bytes += row.key.length + row.value.length;
      }
      if (!this.#isFull(batch.length, bytes)) continue;
      yield batch;
      this.#uncopiedBytes.set(group, Math.max(0, (this.#uncopiedBytes.get(group) ?? 0) - bytes));
      batch = [];
      bytes = 0;
    }
    if (batch.length > 0) yield batch;
    this.#uncopiedBytes.delete(group);
  }

  /** Returns the staging key range, so that the `Reclaimer` can free its disk space. Returns nothing while a snapshot is staged. */
  holdings(): readonly Holding[] {
    return this.#used.size > 0 ? [] : [{ owner: 'staging', ranges: [STAGED], liveBytes: 0 }];
  }

  /** Yields the verified rows of a staged snapshot. See `readRows`. */
  rows(staged: Staged): AsyncGenerator<readonly Pair[], void> {
    this.#used.add(staged.meta.group);
    return readRows(this.parts.engine, staged, this.parts.limits.chunkBytes);
  }

  /** Registers staged data that recovery found, so that `drop` deletes it. */
  found(group: GroupId): void {
    this.#used.add(group);
  }

  /** Deletes the group's staged data, unless it is still being received. Do not call it during an install. */
  async drop(group: GroupId): Promise<void> {
    if (!this.#receiving.has(group)) await this.#clear(group);
  }

  async #clear(group: GroupId): Promise<void> {
    if (!this.#used.has(group)) return;
    this.#uncopiedBytes.delete(group);
    try {
      // Delete the completion marker first, so that a crash cannot leave a partial snapshot that looks complete.
      await this.parts.engine.write([{ type: 'del', key: wholeKey(group) }], { sync: true });
      await this.parts.engine.clear(stagedRange(group));
    } catch (error) {
      return die(this.parts.env, `the staged snapshot of group ${group} could not be dropped`, error);
    }
    this.#used.delete(group);
  }
}
