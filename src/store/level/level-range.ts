/**
 * Reads one range of a LevelDB database, and makes sure that no table was skipped.
 *
 * An iterator skips a table that it cannot open, and only records the error in its status. The binding reports that status only when
 * the iterator ends, so a read that stops earlier must end the iterator itself.
 */
import type { ClassicLevel, IteratorOptions } from 'classic-level';
import type { Pair, Range } from '../engine.js';
import { isCausedBy } from './unusable.js';

/** The class that `level` uses on Node.js. The types of `level` omit compaction and size estimates. */
export type Database = ClassicLevel<Uint8Array, Uint8Array>;

type Snapshot = ReturnType<Database['snapshot']>;
export type PinnedIterator = ReturnType<typeof pinnedIterator>;

export const NEXT_PAIRS_MAX = 1_000;
const NEXT_BYTES_MAX = 256 << 10;
export const FIRST_KEY: Uint8Array = Uint8Array.of(0);
const NO_VALUE = new Uint8Array(0);

/** Whether LevelDB failed with an I/O error. The binding gives such an error a code only in asynchronous calls. */
export const isIoError = (error: unknown): error is Error =>
  error instanceof Error && error.message.startsWith('IO error:');

/** Whether the operating system has refused a read of data that may be intact. */
export const isRefusedRead = (error: unknown): boolean => isIoError(error) && !isCausedBy(error, 'EIO');

export const isCorruption = (error: unknown): error is Error =>
  error instanceof Error && 'code' in error && error.code === 'LEVEL_CORRUPTION';

/**
 * Like `nextv`, but corruption fails nothing, for the reason that `checkStatus` gives. An iterator skips a corrupt block, and then fails
 * the call that reaches its end, whose pairs are lost. Those are therefore fetched again one by one. Otherwise the block would fail the
 * reads of sound groups, and the deletion of the corrupt one.
 * @param restart the key at which the failed call has begun, and whether an earlier call has returned that key
 */
export async function nextPairs(
  iterator: PinnedIterator,
  size: number,
  restart: { readonly key: Uint8Array; readonly isRead: boolean },
): Promise<[Uint8Array, Uint8Array][]> {
  const unlessCorrupt = (error: unknown): undefined => {
    if (!isCorruption(error)) throw error;
  };
  const pairs = await iterator.nextv(size).catch(unlessCorrupt);
  if (pairs !== undefined) return pairs;
  iterator.seek(restart.key);
  const singles: [Uint8Array, Uint8Array][] = [];
  while (singles.length < size + Number(restart.isRead)) {
    const [pair] = (await iterator.nextv(1).catch(unlessCorrupt)) ?? [];
    if (pair === undefined) break;
    singles.push(pair);
  }
  return singles.slice(restart.isRead ? 1 : 0);
}

/**
 * Awaits the call that ends an iterator. It ignores corruption, because that may lie in a table beyond the rows that were wanted, and
 * the checksums of the layers above find it otherwise.
 */
export async function checkStatus(ending: Promise<unknown>): Promise<void> {
  try {
    await ending;
  } catch (error) {
    if (isRefusedRead(error)) throw error;
  }
}

/** Ends an iterator permanently, and checks its status. @param stop The controller of the iterator's signal. */
export function abortAndCheck(iterator: PinnedIterator, stop: AbortController): Promise<void> {
  // An aborted iterator ends at its next read, without any disk access, but `nextv` refuses to make that read. The abort therefore comes
  // after the checks of `nextv`. Calling the binding directly would crash the process if the database closed during the read.
  const binding = iterator as unknown as { _nextv(size: number): Promise<unknown> };
  const read = binding._nextv.bind(binding);
  binding._nextv = (size) => {
    stop.abort();
    return read(size);
  };
  return checkStatus(iterator.nextv(1));
}

/**
 * See `Engine.scan`. The iterator's own bounds make it seek in the thread pool, because a seek steps over all deleted keys that follow.
 * @param options.values If false, the values of the pairs are empty.
 * @param options.isStrict If true, corruption that LevelDB detects fails the read.
 */
export async function readRange(
  database: Database,
  range: Range,
  limit: number,
  bytesMax: number,
  { values = true, isStrict = false } = {},
): Promise<Pair[]> {
  const stop = new AbortController();
  const highWaterMarkBytes = Math.min(bytesMax, NEXT_BYTES_MAX);
  const iterator = pinnedIterator(database, { ...range, values, highWaterMarkBytes, signal: stop.signal });
  try {
    const pairs: Pair[] = [];
    let bytes = 0;
    while (pairs.length < limit && bytes < bytesMax) {
      const last = pairs.at(-1)?.key;
      const restart = {
        key: last ?? (range.gte?.length ? range.gte : FIRST_KEY),
        isRead: last !== undefined,
      };
      const size = Math.min(NEXT_PAIRS_MAX, limit - pairs.length);
      const found = await (isStrict ? iterator.nextv(size) : nextPairs(iterator, size, restart));
      if (found.length === 0) return pairs;
      for (const [key, value = NO_VALUE] of found) {
        if (bytes >= bytesMax) break;
        pairs.push({ key, value });
        bytes += key.length + value.length;
      }
    }
    await abortAndCheck(iterator, stop);
    return pairs;
  } finally {
    await iterator.close();
  }
}

/** Creates an iterator that holds no LevelDB snapshot open, for the reason that level-view.ts gives. */
export function pinnedIterator(database: Database, options: IteratorOptions<Uint8Array, Uint8Array>) {
  const snapshot = database.snapshot();
  // The snapshot is closed right after the iterator is created, and abstract-level refuses to read through a closed snapshot. The
  // iterator therefore gets a stand-in object that skips this check.
  const standIn = Object.assign(Object.create(snapshot) as Snapshot, { ref() {}, unref() {} });
  try {
    return database.iterator({ highWaterMarkBytes: NEXT_BYTES_MAX, ...options, snapshot: standIn });
  } finally {
    void snapshot.close();
  }
}
