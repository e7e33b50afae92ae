/**
 * Applies the retention to the backups of the clusters that this one has replaced, because they contain data that was erased since.
 * A backup that release 0.9 would have kept is only reported, and stays until an operator prunes it.
 */
import { awaitsReconciliation, type Restore, restoreRecords } from '../../../client/kv/restore-records.js';
import { type Contents, readContents } from './backup-contents.js';
import { asFault, clustersAt } from './backup-store.js';
import { expireCluster, graceOf } from './retention.js';
import { readSegment } from './segments.js';
import type { WatchParts } from './target-watch.js';

/**
 * A former backup expires as a whole, once the retention has passed since both the reconciliation and its last segment. The second
 * condition protects the live cluster from the backup process of a drill.
 * @returns the clusters whose backups are unused, and do not expire
 */
export async function expireFormerBackups({ store, client, env, keepMs }: WatchParts): Promise<string[]> {
  const others = (await clustersAt(store.target)).filter((id) => id !== store.clusterId);
  if (others.length === 0) return [];
  const restores = await restoreRecords(client.kv).all();
  const nowMs = env.clock.wallMs();
  const isOld = (timeMs: number | undefined): boolean => timeMs !== undefined && timeMs + keepMs <= nowMs;
  const kept: string[] = [];
  for (const id of others) {
    const restore = [...restores.values()].find(({ from }) => from === id);
    if (restore?.expiresBackup && !isOld(settledMs(restores.get(store.clusterId)))) continue;
    const contents = await readContents(store.of(id));
    const writtenMs = await lastWrittenMs(contents);
    if (restore?.expiresBackup && isOld(writtenMs)) await expireCluster(contents, graceOf(nowMs, keepMs));
    else if (restore !== undefined || isOld(writtenMs)) kept.push(id);
  }
  return kept;
}

/** Returns since when the restore that created this cluster has been complete. */
const settledMs = (own: Restore | undefined): number | undefined =>
  own === undefined || awaitsReconciliation(own) ? undefined : (own.reconciledMs ?? own.restoredMs);

/** Returns undefined if the newest segment cannot be read, as with another key, and 0 for the rest of an interrupted deletion. */
async function lastWrittenMs({ store, last, finished, unfinished }: Contents): Promise<number | undefined> {
  const newest = await readSegment(store, last).catch(asFault);
  if ('header' in newest) return newest.header.writtenMs;
  return newest.reason !== 'BACKUP_KEY_WRONG' && finished.length + unfinished.length === 0 ? 0 : undefined;
}
