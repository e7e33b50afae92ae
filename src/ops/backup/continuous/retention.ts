/** Deletes the objects that no point within the retention needs. Erased personal data thus leaves the backup too. */
import type { BackupStore } from './backup-store.js';
import { type Base, deleteBase, readBases } from './bases.js';
import { LOG_FOLDER } from './segments.js';

/**
 * Keeps the newest base that can restore the time `sinceMs`, or else the oldest base, and everything since it began. No base may be in
 * progress, because unfinished ones are deleted.
 * @returns the bases that remain
 */
export async function applyRetention(store: BackupStore, sinceMs: number): Promise<Base[]> {
  const { complete, unfinished, unreadable } = await readBases(store);
  const numbers = [...complete.map(({ number }) => number), ...unreadable.keys()];
  // A base that this key file cannot read is kept like any other, because its key may still exist.
  const oldest = numbers.length > 0 ? Math.min(...numbers) : 0;
  const firstKept = complete.findLast(({ first }) => first.endedMs <= sinceMs)?.number ?? oldest;
  for (const number of [...numbers.filter((each) => each < firstKept), ...unfinished])
    await deleteBase(store, number);
  await store.deleteBelow(LOG_FOLDER, firstKept);
  return complete.filter(({ number }) => number >= firstKept);
}

/** Deletes the whole backup of a cluster. @returns the number of pieces and segments */
export async function pruneCluster(store: BackupStore): Promise<number> {
  const { complete, unfinished, unreadable } = await readBases(store);
  let deleted = 0;
  for (const number of [...complete.map((base) => base.number), ...unfinished, ...unreadable.keys()])
    deleted += await deleteBase(store, number);
  return deleted + (await store.deleteBelow(LOG_FOLDER, Infinity));
}
