/** Deletes the objects that no point within the retention needs. Erased personal data thus leaves the backup too. */
import type { RailkvClient } from '../../../client/index.js';
import { retentionLockKey } from '../backup-keys.js';
import { readContents, type Survey, surveyOf } from './backup-contents.js';
import type { BackupStore } from './backup-store.js';
import { BASE_FOLDER, type Base, deleteBase, hasManifest, withoutBackdated } from './bases.js';
import { ERASURE_FOLDER } from './erasure-index.js';
import { LOG_FOLDER } from './segments.js';

export interface RetentionParts {
  readonly store: BackupStore;
  readonly client: Pick<RailkvClient, 'kv'>;
}

/** The newest usable base that is older than the retention, or else the oldest base, if that is usable. */
export function firstKept({ contents, usable }: Survey, nowMs: number, keepMs: number): Base | undefined {
  return withoutBackdated([...usable.keys()], nowMs).findLast(
    ({ first, number }) => first.endedMs <= nowMs - keepMs || number === contents.first,
  );
}

/**
 * Keeps the base `kept`, whose pieces the caller has read, and everything since it began. It writes nothing to the target.
 * @param survey Covers the whole backup.
 * @param ownedUpTo Unfinished bases up to this number are deleted. The caller must have written that segment or a later one, which ends
 *   every earlier process.
 * @returns the number below which no base remains, or 0
 * @throws RailkvError LOCK_HELD or LOCK_LOST
 */
export async function applyRetention(
  { store, client }: RetentionParts,
  survey: Survey,
  kept: Base | undefined,
  ownedUpTo = 0,
): Promise<number> {
  const { contents } = survey;
  for (const number of contents.unfinished)
    if (number <= ownedUpTo && !(await hasManifest(store, number))) await deleteBase(store, number);
  if (kept === undefined) return 0;
  if (kept.number > contents.first) {
    const lock = await client.kv.lock(retentionLockKey(store.clusterId), { waitMs: 0 });
    try {
      await checkWhole(store, kept);
      for (const number of contents.finished.filter((each) => each < kept.number)) {
        lock.signal.throwIfAborted();
        await deleteBase(store, number);
      }
    } finally {
      await lock.release().catch(() => {}); // The lock then expires.
    }
  }
  if (survey.lowest < kept.number || kept.number > contents.first) await deleteLog(store, kept.number);
  return kept.number;
}

/** Checks a base again under the lock, because the survey may have taken minutes. */
async function checkWhole(store: BackupStore, base: Base): Promise<void> {
  const { usable } = await surveyOf(
    await readContents(store, { from: base.number, last: base.first.number }),
  );
  if (![...usable.keys()].some(({ number }) => number === base.number))
    throw new Error(`base ${base.number} is no longer whole, so the older bases are kept`);
}

/** The index goes first, because the remaining segments make the next retention finish an interrupted one. */
async function deleteLog(store: BackupStore, end: number): Promise<number> {
  return (await store.deleteBelow(ERASURE_FOLDER, end)) + (await store.deleteBelow(LOG_FOLDER, end));
}

/** Deletes the whole backup of a cluster. @returns the number of objects, without the manifests */
export async function pruneCluster(store: BackupStore): Promise<number> {
  let deleted = 0;
  for (const number of await store.numbers(BASE_FOLDER)) deleted += await deleteBase(store, number);
  return deleted + (await deleteLog(store, Infinity));
}
