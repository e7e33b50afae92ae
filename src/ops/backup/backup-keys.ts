/** The plain keys that the continuous backup itself writes. They do not count as writes that a restore discards. */

/** `railkv backup base` sets this key. The backup process sees that in the log, and deletes the key once it has saved a base. */
export const BASE_REQUEST_KEY = 'railkv/backup/base-request';

/** It is not under `railkv/`, because those keys cannot be locked. */
const LOCK_PREFIX = 'railkv-backup/retention/';

/** The name has the cluster's id, so that a restored cluster does not inherit a held lock. */
export const retentionLockKey = (clusterId: string): string => LOCK_PREFIX + clusterId;

export const isBackupKey = (key: string): boolean => key === BASE_REQUEST_KEY || key.startsWith(LOCK_PREFIX);
