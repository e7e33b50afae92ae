/** Finds out whether a group has been recovered since the last search for orphans. Such a group may have lost one end of a link. */
import { z } from 'zod';
import type { RailkvClient } from '../../../client/index.js';
import { StoredRecords } from '../../../client/kv/stored-records.js';
import { serviceKey } from '../../../proto/service-records.js';

/** The lost nodes never respond. */
const STATUS_TIMEOUT_MS = 2_000;

/** @returns a function that records the completed search, or undefined if none is needed */
export async function unsearchedRecovery({
  cluster,
  kv,
}: Pick<RailkvClient, 'cluster' | 'kv'>): Promise<(() => Promise<void>) | undefined> {
  const { clusterId, nodes } = await cluster.describe();
  const statuses = await Promise.allSettled(
    nodes.map(({ nodeId }) => cluster.nodeStatus(nodeId, { timeoutMs: STATUS_TIMEOUT_MS })),
  );
  const epoch = Math.max(
    0,
    ...statuses.map((each) => (each.status === 'fulfilled' ? each.value.recoveryEpoch : 0)),
  );
  const searched = new StoredRecords(kv, serviceKey('recoveries/'), z.number());
  return epoch > ((await searched.get(clusterId)) ?? 0) ? () => searched.put(clusterId, epoch) : undefined;
}
