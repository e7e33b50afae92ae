/** Deletes the keys with a prefix, one page at a time. They may lie in many groups, so no single command could delete them. */

import { pb } from '../../proto/index.js';
import { isServiceKey, SERVICE_KEYS } from '../../proto/keys.js';
import { DELETE_PAGE_KEYS_MAX } from '../../proto/kv-txn.js';
import { invalidArgument } from '../arguments/values.js';
import type { Commands } from '../delivery/commands.js';
import { keySubject } from '../delivery/unknown-outcome.js';
import { withoutOwnKeys } from './key-ranges.js';
import type { KvDeletePrefixOptions, KvPrefixDeleted, KvScanOptions } from './kv-types.js';

/** The most bytes of keys in one command, so that it fits into the smallest `limits.entryBytes`, which is 64 KiB. */
const PAGE_BYTES_MAX = 60 * 1_024;

export async function deletePrefix(
  kv: {
    scanPages(options: KvScanOptions & { readonly keysOnly: true }): AsyncIterable<readonly pb.KvPair[]>;
  },
  commands: Commands,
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
  /** Deletes some of the first keys. @returns how many it has dealt with */
  const deleteFirst = async (keys: readonly string[]): Promise<number> => {
    const page = firstPage(keys);
    const answer = await commands.execute(keySubject(page[0] ?? ''), { kvDeletePage: { keys: page } }, call, {
      result: (result): pb.KvAnswer => result.kv ?? new pb.KvAnswer(),
    });
    deleted += answer.deleted;
    onProgress?.(deleted);
    return page.length - answer.keysLeft;
  };
  for (const range of withoutOwnKeys({ prefix, from: '', to: '' }))
    for await (const pairs of kv.scanPages({ ...range, ...call, read: 'linearizable', keysOnly: true })) {
      const keys = pairs.map(({ key }) => key);
      while (keys.length > 0) keys.splice(0, await deleteFirst(keys));
    }
  return { deleted };
}

function firstPage(keys: readonly string[]): string[] {
  let bytes = 0;
  return keys.slice(0, DELETE_PAGE_KEYS_MAX).filter((key) => {
    bytes += Buffer.byteLength(key);
    return bytes <= PAGE_BYTES_MAX;
  });
}
