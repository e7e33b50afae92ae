/**
 * Deletes the objects that no point within the retention needs. Erased personal data thus leaves the backup too.
 *
 * A restore may have only read access, so it cannot announce itself. A base therefore expires in two steps. It first loses its
 * manifest, so that no new restore chooses it. Its pieces and its log are deleted after a grace period, in which a running restore ends.
 */
import type { RailkvClient } from '../../../client/index.js';
import { retentionLockKey } from '../backup-keys.js';
import { type Contents, readContents, type Survey, surveyOf } from './backup-contents.js';
import type { BackupStore } from './backup-store.js';
import {
  BASE_FOLDER,
  type Base,
  deleteBase,
  expireBase,
  expiryOf,
  hasManifest,
  withoutBackdated,
} from './bases.js';
import { ERASURE_FOLDER } from './erasure-index.js';
import { LOG_FOLDER } from './segments.js';
import { TargetUnusable } from './target.js';

/** With the day between two bases, it stays within the two days by which erased data may outlast the retention. */
const GRACE_MS_MAX = 12 * 3_600_000;

export interface Grace {
  readonly nowMs: number;
  /** How long the objects of an expired base stay. It is 0 if the target refuses writes, because it may be full. */
  readonly forMs: number;
}

export const graceOf = (nowMs: number, keepMs: number, refusesWrites = false): Grace => ({
  nowMs,
  forMs: refusesWrites ? 0 : Math.min(keepMs, GRACE_MS_MAX),
});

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
 * Keeps the base `kept`, whose pieces the caller has read, and everything since it began. It works on a full target too.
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
  ownedUpTo: number,
  grace: Grace,
): Promise<number> {
  const { contents } = survey;
  const lingering = await deleteUnfinished(store, contents.unfinished, ownedUpTo, grace);
  if (kept === undefined) return 0;
  if (kept.number > contents.first) {
    const lock = await client.kv.lock(retentionLockKey(store.clusterId), { waitMs: 0 });
    try {
      await checkWhole(store, kept);
      const older = contents.finished.filter((each) => each < kept.number);
      lingering.push(...(await expireBases(store, older, grace, lock.signal)));
    } finally {
      await lock.release().catch(() => {}); // The lock then expires.
    }
  }
  const needed = Math.min(kept.number, ...lingering);
  if (survey.lowest < needed || needed > contents.first) await deleteLog(store, needed);
  return kept.number;
}

/** Lets the whole backup of a former cluster expire. A call after the grace period deletes the rest. */
export async function expireCluster({ store, finished, unfinished }: Contents, grace: Grace): Promise<void> {
  const lingering = await deleteUnfinished(store, unfinished, Infinity, grace);
  lingering.push(...(await expireBases(store, finished, grace)));
  if (lingering.length === 0) await pruneCluster(store);
}

/** Deletes the bases without a manifest that are due. @returns the expired ones that are still in their grace period */
async function deleteUnfinished(
  store: BackupStore,
  numbers: readonly number[],
  ownedUpTo: number,
  { nowMs, forMs }: Grace,
): Promise<number[]> {
  const lingering: number[] = [];
  for (const number of numbers) {
    const expiredMs = await expiryOf(store, number);
    if (expiredMs !== undefined && Math.abs(nowMs - expiredMs) < forMs) lingering.push(number);
    else if ((expiredMs !== undefined || number <= ownedUpTo) && !(await hasManifest(store, number)))
      await deleteBase(store, number);
  }
  return lingering;
}

/** A base is deleted immediately if its expiry cannot be written, because only that frees a full target. @returns the other bases */
async function expireBases(
  store: BackupStore,
  numbers: readonly number[],
  { nowMs, forMs }: Grace,
  signal?: AbortSignal,
): Promise<number[]> {
  const lingering: number[] = [];
  for (const number of numbers) {
    signal?.throwIfAborted();
    try {
      if (forMs > 0) {
        await expireBase(store, number, nowMs);
        lingering.push(number);
        continue;
      }
    } catch (error) {
      if (!(error instanceof TargetUnusable)) throw error;
    }
    await deleteBase(store, number);
  }
  return lingering;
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
