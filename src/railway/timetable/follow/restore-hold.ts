/**
 * After a restore, followers make no change that refunds passengers until an operator releases them. A restored suspension may have been
 * lifted since, and the feed may be the very mistake that the restore undoes.
 */
import { restoreRecords } from '../../../client/kv/restore-records.js';
import type { RecordStore } from '../../../client/kv/stored-records.js';

export const RELEASE_ADVICE =
  'Check the feed, resume the suspended trains that have run, and then run railkv timetable release';

export async function isHeldByRestore(kv: RecordStore): Promise<boolean> {
  return [...(await restoreRecords(kv).all()).values()].some(({ holdsFollower }) => holdsFollower);
}

/** @returns false if the followers were not held */
export async function releaseFollowers(kv: RecordStore): Promise<boolean> {
  const records = restoreRecords(kv);
  const held = [...(await records.all())].filter(([, { holdsFollower }]) => holdsFollower);
  for (const [cluster] of held)
    await records.update(cluster, (record) => ({ ...record, holdsFollower: false }));
  return held.length > 0;
}
