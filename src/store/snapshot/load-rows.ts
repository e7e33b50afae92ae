/**
 * Writes a snapshot's rows straight to their places. Unlike an install, this is not safe against a crash, so it serves only databases
 * that are discarded unless they are finished: those of a restore, a replay and a recovery from directories.
 */
import type { pb } from '../../proto/index.js';
import type { GroupId } from '../../raft/ids.js';
import type { GroupMeta } from '../state/group-meta.js';
import type { StateStore } from '../state/state-store.js';
import { checkedChunks } from './snapshot-file.js';

const NO_BYTES = new Uint8Array(0);

/** @returns the snapshot's metadata, which is not written  @throws StoreError DAMAGED, NEWER_FORMAT */
export async function loadRows(
  state: StateStore,
  group: GroupId,
  chunks: AsyncIterable<pb.SnapshotChunk.$Properties>,
): Promise<GroupMeta> {
  const checked = checkedChunks(group, chunks);
  let next = await checked.next();
  for (; next.done !== true; next = await checked.next()) {
    const rows = (next.value.rows ?? []).map(({ key, value }) => ({
      key: key ?? NO_BYTES,
      value: value ?? NO_BYTES,
    }));
    if (rows.length > 0) await state.writeRows(group, rows);
  }
  return next.value.meta;
}
