/**
 * A consistent view of a LevelDB database that holds no LevelDB snapshot open.
 *
 * While a snapshot is open, compactions keep every newer version of a key, and may spread those versions over two tables of one level.
 * LevelDB 1.20 can later move only the table with the newer versions to the next level, after which reads return an old value
 * (https://github.com/google/leveldb/issues/320). The scrubber and snapshot transfers keep a view for minutes, and rows are overwritten
 * all the time, so that would happen within seconds under load.
 *
 * An iterator does not need its snapshot after it was created, because it keeps the memtables and table files of that moment alive.
 * A view is therefore one iterator whose snapshot is released immediately.
 */
import type { Pair, Range } from '../engine.js';
import {
  abortAndCheck,
  checkStatus,
  type Database,
  FIRST_KEY,
  NEXT_PAIRS_MAX,
  nextPairs,
  type PinnedIterator,
  pinnedIterator,
  readRange,
} from './level-range.js';

/**
 * A read fetches few pairs first and then larger batches. The iterator does not know where the read's range ends, so a large
 * first batch would fetch many pairs beyond it.
 */
const FIRST_PAIRS = 16;

/**
 * A seek to this key ends the iterator, because the key lies outside its bounds. The seek blocks the thread while it steps over the
 * deleted keys at the end of the database. On a new node, those are all staged rows of the snapshots that it has installed.
 */
const OUT_OF_BOUNDS: Uint8Array = new Uint8Array(0);

/** What a read leaves to a read that continues it. */
interface Cursor {
  /** The first key of a read that continues. */
  readonly from: Uint8Array;
  /** The pairs that were fetched but not returned. */
  readonly ahead: readonly [key: Uint8Array, value: Uint8Array][];
  /** The last key that was fetched. A seek blocks the thread while it steps over deleted keys, but one to this key steps over none. */
  readonly last: Uint8Array | undefined;
  readonly hasEnded: boolean;
}

export class LevelView {
  readonly #iterator: PinnedIterator;
  readonly #stop = new AbortController();
  /** Reads take turns, because they share the iterator. */
  #previous: Promise<unknown> = Promise.resolve();
  #cursor: Cursor | undefined;
  /** True if pairs were fetched since the iterator last reported its status (level-range.ts). */
  #isUnchecked = false;

  /**
   * @param isCurrent Returns true only if the database has certainly not changed since this view was created.
   * @param isProvisional See `SnapshotOptions`.
   */
  constructor(
    private readonly database: Database,
    private readonly isCurrent: () => boolean,
    private readonly isProvisional: boolean,
  ) {
    this.#iterator = pinnedIterator(database, { gte: FIRST_KEY, signal: this.#stop.signal });
  }

  /** See `EngineSnapshot.scan`. */
  scan(range: Range, limit: number, bytesMax: number): Promise<Pair[]> {
    return this.#inTurn(async () => {
      if (!this.isCurrent()) return await this.#read(range, limit, bytesMax);
      // A new iterator sees the same data, and does not block the thread while it seeks.
      const pairs = await readRange(this.database, range, limit, bytesMax);
      const last = pairs.at(-1)?.key;
      this.#cursor = last && { from: successorOf(last), ahead: [], last, hasEnded: false };
      return pairs;
    });
  }

  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    return this.#inTurn(async () => {
      const values: (Uint8Array | undefined)[] = [];
      for (const key of keys)
        values.push(
          (await this.#read({ gte: key, lt: successorOf(key) }, 1, Number.POSITIVE_INFINITY))[0]?.value,
        );
      return values;
    });
  }

  /** Runs a read after the earlier ones. Unless the view is provisional, the read fails if the iterator has skipped a table. */
  #inTurn<T>(read: () => Promise<T>): Promise<T> {
    const turn = this.#previous.then(async () => {
      const result = await read();
      if (this.#isUnchecked && !this.isProvisional) {
        this.#iterator.seek(OUT_OF_BOUNDS);
        await checkStatus(this.#iterator.nextv(1));
        this.#isUnchecked = false;
      }
      return result;
    });
    this.#previous = turn.catch(() => undefined);
    return turn;
  }

  async #read({ gte, lt }: Range, limit: number, bytesMax: number): Promise<Pair[]> {
    const from = gte?.length ? gte : FIRST_KEY;
    const continued =
      this.#cursor && Buffer.compare(this.#cursor.from, from) === 0 ? this.#cursor : undefined;
    let { ahead = [], last, hasEnded = false } = continued ?? {};
    const pairs: Pair[] = [];
    let [bytes, at, size] = [0, 0, FIRST_PAIRS];
    while (pairs.length < limit && bytes < bytesMax) {
      const [key, value] = ahead[at] ?? [];
      if (key !== undefined && value !== undefined) {
        if (lt !== undefined && Buffer.compare(key, lt) >= 0) break;
        pairs.push({ key, value });
        bytes += key.length + value.length;
        at += 1;
        continue;
      }
      if (hasEnded) break;
      const isFirstFetch = size === FIRST_PAIRS;
      if (isFirstFetch) this.#iterator.seek(last ?? from);
      // A seek to `last` fetches that pair again.
      at = isFirstFetch && last !== undefined ? 1 : 0;
      this.#isUnchecked = true;
      ahead = await nextPairs(this.#iterator, at + Math.min(size, NEXT_PAIRS_MAX, limit - pairs.length), {
        key: last ?? from,
        isRead: !isFirstFetch,
      });
      hasEnded = ahead.length === 0;
      this.#isUnchecked = !hasEnded;
      last = ahead.at(-1)?.[0];
      size *= 8;
    }
    const returned = pairs.at(-1)?.key;
    this.#cursor = returned && { from: successorOf(returned), ahead: ahead.slice(at), last, hasEnded };
    return pairs;
  }

  async close(): Promise<void> {
    await this.#previous;
    try {
      if (this.isProvisional && this.#isUnchecked) await abortAndCheck(this.#iterator, this.#stop);
    } finally {
      await this.#iterator.close();
    }
  }
}

const successorOf = (key: Uint8Array): Uint8Array => Buffer.concat([key, FIRST_KEY]);
