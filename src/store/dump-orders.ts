/** Lists the orders in a data directory, one in each line, so that two directories can be compared with `diff`. */
import { PLACEMENT_GROUP } from '../proto/keys.js';
import type { GroupId } from '../raft/ids.js';
import { formatOrderReference } from '../rules/orders/order-reference.js';
import { type DumpedRow, dumpLog, dumpState } from './dump.js';
import type { Disk } from './engine.js';
import { RunOrders, type StoredOrder, summaryOf } from './stored-orders.js';
import { decodeCommandEntry } from './tickets/commands/command-entry.js';

/** Corrupt rows are passed on, because they may hide orders. */
export async function* dumpOrders(disk: Disk, group?: GroupId): AsyncGenerator<DumpedRow, void> {
  const applied = new Map<GroupId | undefined, number>();
  const runs = new RunOrders();
  for await (const dumped of dumpState(disk, group)) {
    if (dumped.table === 'meta') applied.set(dumped.group, dumped.index ?? 0);
    if (!dumped.whole) yield dumped;
    else if (dumped.at !== undefined) yield* runs.add(dumped.at, dumped.bytes).map(dumpedOrder);
  }
  yield* runs.finish().map(dumpedOrder);
  // A replica stores its commit index lazily, so even an acknowledged sale may be only in its log.
  for await (const dumped of dumpLog(disk, group)) {
    if (!dumped.whole) yield dumped;
    else if (dumped.group !== PLACEMENT_GROUP && (dumped.index ?? 0) > (applied.get(dumped.group) ?? 0))
      yield* purchasesOf(dumped);
  }
}

function* purchasesOf(entry: DumpedRow): Generator<DumpedRow> {
  for (const { caller, command } of decodeCommandEntry(entry.bytes)?.commands ?? []) {
    if (!command?.purchase) continue;
    const { run, fromStop, toStop } = command.purchase;
    const names = { line: run?.line ?? '', train: run?.train ?? '', date: run?.date ?? '' };
    const key = formatOrderReference({ ...names, orderId: command.requestId });
    const value = `buyer ${JSON.stringify(caller)}, stops ${fromStop} to ${toStop}, not applied, so its outcome is unknown`;
    yield { ...entry, table: 'order', key, value, bytes: new Uint8Array(0) };
  }
}

function dumpedOrder(stored: StoredOrder): DumpedRow {
  const key = stored.order.reference;
  const value = summaryOf(stored);
  return {
    database: 'state',
    table: 'order',
    group: undefined,
    key,
    value,
    whole: true,
    bytes: new Uint8Array(0),
  };
}
