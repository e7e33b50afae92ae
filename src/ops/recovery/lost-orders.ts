/**
 * Saves the orders that a repair deletes. A recovery by a release before 0.9 could leave two groups that sell the same trains. The orders
 * that only the group that gives way has are then lost sales, and their buyers hold tickets for seats that may have a second owner.
 */

import { existsSync, readFileSync } from 'node:fs';
import type { RailkvClient } from '../../client/index.js';
import { inRange } from '../../proto/keys.js';
import { checkedChunks } from '../../store/snapshot/snapshot-file.js';
import { decodeRowKey, TABLE_ROWS } from '../../store/state/physical-key.js';
import { RunOrders, type StoredOrder } from '../../store/stored-orders.js';
import { CommandFailed } from '../../text/command-failed.js';
import { replaceFile } from '../local-cluster/replace-file.js';
import type { PlannedCut, RangeChanges } from './plan-types.js';
import { leaderAmong, type Survey, survivorsOf } from './survey.js';

export { summaryOf } from '../../store/stored-orders.js';

type Cluster = Pick<RailkvClient['cluster'], 'exportReplica'>;

/** Returns the orders in the keys that the groups give up, unless the owners of those keys have them too. */
export async function findLostOrders(
  cluster: Cluster,
  survey: Survey & { readonly addressOf: ReadonlyMap<string, string> },
  groups: readonly RangeChanges[],
): Promise<StoredOrder[]> {
  const survivors = survivorsOf(survey);
  const ordersIn = (group: number, cut: PlannedCut): AsyncIterable<StoredOrder> => {
    const list = survivors.get(group) ?? [];
    const best = leaderAmong(list) ?? list[0];
    if (best === undefined)
      throw new CommandFailed(
        'PLAN_STALE',
        `no node has a running replica of group ${group}, so no orders were saved or deleted`,
        { next: 'make a new plan: railkv recover plan' },
      );
    const node = survey.addressOf.get(best.node) ?? best.node;
    return ordersOf(
      group,
      cluster.exportReplica(node, group, { confirmed: best.replica.role === 'leader' }),
      cut,
    );
  };
  const lost = new Map<string, StoredOrder>();
  const keyOf = ({ buyer, order }: StoredOrder): string => JSON.stringify([buyer, order.reference]);
  for (const { group, cuts = [] } of groups)
    for (const cut of cuts.filter(({ owner, child }) => owner !== child)) {
      for await (const stored of ordersIn(group, cut)) lost.set(keyOf(stored), stored);
      if (!survivors.has(cut.owner)) continue; // A pending split has yet to create it.
      for await (const stored of ordersIn(cut.owner, cut)) {
        // A hold from before the split may have been paid on one side only.
        const payment = lost.get(keyOf(stored))?.payment;
        if (payment === '' || payment === stored.payment) lost.delete(keyOf(stored));
      }
    }
  return [...lost.values()];
}

async function* ordersOf(
  group: number,
  chunks: ReturnType<Cluster['exportReplica']>,
  cut: PlannedCut,
): AsyncGenerator<StoredOrder> {
  const [start, end] = [Buffer.from(cut.start, 'hex'), Buffer.from(cut.end, 'hex')];
  const runs = new RunOrders();
  for await (const { rows } of checkedChunks(group, chunks))
    for (const { key, value } of rows ?? []) {
      const at = key?.[0] === TABLE_ROWS ? decodeRowKey(key) : undefined;
      if (at && value && inRange(Buffer.from(at.bucket, 'latin1'), start, end)) yield* runs.add(at, value);
    }
  yield* runs.finish();
}

/** Adds the orders to a file, one in each line. The earlier lines stay, because a repeated repair cannot find what it has deleted. */
export function saveLostOrders(path: string, orders: readonly StoredOrder[]): void {
  const earlier = existsSync(path) ? readFileSync(path, 'utf8').split(/(?<=\n)/) : [];
  const lines = new Set([
    ...earlier,
    ...orders.map(({ order, ...rest }) => `${JSON.stringify({ ...order, ...rest })}\n`),
  ]);
  replaceFile(path, [...lines].join(''));
}
