/** All replicas of a group at one index, for audits. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RailkvClient, Route } from '../../../src/client/index.js';
import { lineRange } from '../../../src/rules/cluster/line-ranges.js';
import { overlaps } from '../../../src/rules/cluster/range-map.js';
import { type ReplicaRows, readReplica } from './replica-rows.js';

const TRIES = 60;

/** Reads all replicas of a group until all are at one index. @throws when that never happens. */
export async function readAtOneIndex(railkv: RailkvClient, route: Route): Promise<Map<string, ReplicaRows>> {
  const replicas = new Map<string, ReplicaRows>();
  let carriers = route.replicas;
  for (let attempt = 0; attempt < TRIES; attempt += 1) {
    const indexes = [...replicas.values()].map((rows) => rows.index);
    const newest = Math.max(0, ...indexes);
    for (const { nodeId } of carriers) {
      if (replicas.get(nodeId)?.index === newest && newest > 0) continue;
      const chunks = railkv.cluster.scanReplica(nodeId, route.group, { minIndex: newest, timeoutMs: 30_000 });
      const rows = await readReplica(chunks).catch(() => undefined);
      if (rows !== undefined) replicas.set(nodeId, rows);
    }
    const reached = new Set([...replicas.values()].map((rows) => rows.index));
    if (replicas.size === carriers.length && reached.size === 1) return replicas;
    await sleep(250);
    // Look up the replicas again, because they may have moved in the meantime.
    carriers =
      (await railkv.cluster.routes()).find(({ group }) => group === route.group)?.replicas ?? carriers;
    for (const node of replicas.keys())
      if (!carriers.some(({ nodeId }) => nodeId === node)) replicas.delete(node);
  }
  const seen = [...replicas].map(([node, rows]) => `${node} at ${rows.index}`).join(', ');
  throw new Error(`the replicas of group ${route.group} did not come to one index: ${seen}`);
}

/** Returns every group that holds keys of these railway lines. A line that has been split has several groups. */
export async function groupsOf(railkv: RailkvClient, lines: readonly string[]): Promise<readonly Route[]> {
  const routes = await railkv.cluster.routes({ lines });
  for (const line of lines)
    if (!routes.some(({ range }) => overlaps(range, lineRange(line))))
      throw new Error(`no group holds ${line}`);
  return routes;
}
