/**
 * The index of erasures has one object for each segment that erases buyers, under that segment's number. It is only a copy: the headers
 * count such segments, so a reader notices a lost object, and reads the segment instead.
 */
import { inParallel } from '../../../env/in-parallel.js';
import { asFault, type BackupStore, CONCURRENCY, numbered, type Retry } from './backup-store.js';
import { UnreadableObject } from './encryption.js';

export const ERASURE_FOLDER = 'erasures/';

export async function writeErasures(
  store: BackupStore,
  number: number,
  buyers: ReadonlySet<string>,
  retry: Retry,
): Promise<void> {
  await store.create(ERASURE_FOLDER + numbered(number), Buffer.from(JSON.stringify([...buyers])), retry);
}

/** Returns the erased buyers of the segments from `first` on, by segment. */
export async function readErasures(
  store: BackupStore,
  first: number,
  onFault?: (fault: UnreadableObject) => void,
): Promise<Map<number, readonly string[]>> {
  const index = new Map<number, readonly string[]>();
  await inParallel(await store.numbers(ERASURE_FOLDER, first), CONCURRENCY, async (number) => {
    const bytes = await store.read(ERASURE_FOLDER + numbered(number)).catch(asFault);
    if (bytes instanceof UnreadableObject) onFault?.(bytes);
    else index.set(number, JSON.parse(bytes.toString()) as string[]);
  });
  return index;
}
