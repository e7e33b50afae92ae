/** Takes a snapshot through the steps with which a running node receives it. */
import type { pb } from '../../proto/index.js';
import type { NodeStore } from '../node-store.js';

export async function installSnapshot(
  store: NodeStore,
  group: number,
  replica: number,
  chunks: AsyncIterable<pb.SnapshotChunk.$Properties>,
) {
  const received = await store.stageSnapshot(group, replica, chunks);
  if (received.kind !== 'staged') return received;
  const result = await store.installStaged(received.staged);
  await store.dropStaged(group);
  return result;
}
