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
import type { ClassicLevel } from 'classic-level';
import type { Pair, Range } from '../engine.js';

/** The class that `level` uses on Node.js. The types of `level` omit compaction and size estimates. */
export type Database = ClassicLevel<Uint8Array, Uint8Array>;
type Snapshot = ReturnType<Database['snapshot']>;

/**
 * A read fetches few pairs first and then larger batches. The iterator does not know where the read's range ends, so a large
 * first batch would fetch many pairs beyond it.
 */
const FIRST_PAIRS = 16;
const NEXT_PAIRS_MAX = 1_000;
const NEXT_BYTES_MAX = 256 << 10;

const FIRST_KEY = Uint8Array.of(0);

export class LevelView {
  readonly #iterator: ReturnType<typeof pinnedIterator>;
  /** Reads take turns, because they share the iterator. */
  #previous: Promise<unknown> = Promise.resolve();

  /** @param bounds the key range to which all reads of this view are limited */
  constructor(database: Database, bounds: Range = {}) {
    this.#iterator = pinnedIterator(database, bounds);
  }

  /** See `EngineSnapshot.scan`. */
  scan(range: Range, limit: number, bytesMax: number): Promise<Pair[]> {
    const read = this.#previous.then(() => this.#read(range, limit, bytesMax));
    this.#previous = read.catch(() => undefined);
    return read;
  }

  async #read({ gte, lt }: Range, limit: number, bytesMax: number): Promise<Pair[]> {
    this.#iterator.seek(gte?.length ? gte : FIRST_KEY);
    const pairs: Pair[] = [];
    let bytes = 0;
    for (let size = FIRST_PAIRS; pairs.length < limit && bytes < bytesMax; size *= 8) {
      const found = await this.#iterator.nextv(Math.min(size, NEXT_PAIRS_MAX, limit - pairs.length));
      if (found.length === 0) break;
      for (const [key, value] of found) {
        if (bytes >= bytesMax || (lt !== undefined && Buffer.compare(key, lt) >= 0)) return pairs;
        pairs.push({ key, value });
        bytes += key.length + value.length;
      }
    }
    return pairs;
  }

  async close(): Promise<void> {
    await this.#previous;
    await this.#iterator.close();
  }
}

function pinnedIterator(database: Database, bounds: Range) {
  const snapshot = database.snapshot();
  // The snapshot is closed right after the iterator is created, and abstract-level refuses to read through a closed snapshot. The
  // iterator therefore gets a stand-in object that skips this check.
  const standIn = Object.assign(Object.create(snapshot) as Snapshot, { ref() {}, unref() {} });
  try {
    return database.iterator({ ...bounds, snapshot: standIn, highWaterMarkBytes: NEXT_BYTES_MAX });
  } finally {
    void snapshot.close();
  }
}
