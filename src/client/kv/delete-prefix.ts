/** Deletes the keys with a prefix, one page at a time. They may lie in many groups, so no single command could delete them. */
import { inParallel } from '../../env/in-parallel.js';
import { isServiceKey, SERVICE_KEYS } from '../../proto/keys.js';
import { invalidArgument } from '../arguments.js';
import { withoutServiceKeys } from './key-ranges.js';
import type { KvApi } from './kv-api.js';
import type { KvDeletePrefixOptions, KvPrefixDeleted } from './kv-types.js';

/** How many deletions are in flight. Concurrent commands share their messages and log entries. */
const BATCH_KEYS = 500;

export async function deletePrefix(
  kv: Pick<KvApi, 'scan' | 'delete'>,
  prefix: string,
  { onProgress, ...call }: KvDeletePrefixOptions,
): Promise<KvPrefixDeleted> {
  if (prefix === '')
    throw invalidArgument(
      'prefix',
      'prefix is empty, which would delete every key: pass at least one character',
    );
  if (isServiceKey(prefix))
    throw invalidArgument(
      'prefix',
      `keys that begin with ${SERVICE_KEYS.from} belong to the services, and cannot be deleted by prefix: delete a single key by its name`,
    );
  let deleted = 0;
  const batch: string[] = [];
  const deleteBatch = async (): Promise<void> => {
    await inParallel(batch.splice(0), BATCH_KEYS, async (key) => {
      if ((await kv.delete(key, call)).found) deleted += 1;
    });
    onProgress?.(deleted);
  };
  for (const range of withoutServiceKeys({ prefix, from: '', to: '' }))
    for await (const { key } of kv.scan({ ...range, ...call, read: 'linearizable' }))
      if (batch.push(key) === BATCH_KEYS) await deleteBatch();
  if (batch.length > 0) await deleteBatch();
  return { deleted };
}
