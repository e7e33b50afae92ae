/** Lists the orders in a data directory, one in each line, so that two directories can be compared with `diff`. */
import { decodeKey, PLACEMENT_GROUP, SPACE_LINES } from '../proto/keys.js';
import { formatOrderReference } from '../proto/order-reference.js';
import type { GroupId } from '../raft/ids.js';
import { type DumpedRow, dumpLog, dumpState } from './dump.js';
import type { Disk } from './engine.js';
import { isRecordRow, ROW_RUN } from './tickets/buckets.js';
import { decodeCommandEntry } from './tickets/commands/command-entry.js';
import { describeOrder } from './tickets/orders/order.js';
import { decodeRecords } from './tickets/requests/record-row.js';
import { isOrder, type OrderRecord } from './tickets/requests/request-record.js';
import { RunPlan } from './tickets/run-plan.js';
import { decodeRunRow } from './tickets/runs/run-row.js';

/** Corrupt rows are passed on, because they may hide orders. Only the orders of one run are in memory at a time. */
export async function* dumpOrders(disk: Disk, group?: GroupId): AsyncGenerator<DumpedRow, void> {
  const applied = new Map<GroupId | undefined, number>();
  let run: { readonly bucket: string; readonly orders: OrderRecord[]; row?: Uint8Array } | undefined;
  for await (const dumped of dumpState(disk, group)) {
    if (dumped.table === 'meta') applied.set(dumped.group, dumped.index ?? 0);
    if (!dumped.whole) yield dumped;
    if (!dumped.whole || dumped.at?.bucket.charCodeAt(0) !== SPACE_LINES) continue;
    const { bucket, row } = dumped.at;
    if (run?.bucket !== bucket) {
      if (run?.row) yield* ordersOf(run.bucket, run.row, run.orders);
      run = { bucket, orders: [] };
    }
    if (row === ROW_RUN) run.row = dumped.bytes.slice();
    else if (isRecordRow(row)) run.orders.push(...decodeRecords(row, dumped.bytes).records.filter(isOrder));
  }
  if (run?.row) yield* ordersOf(run.bucket, run.row, run.orders);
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
    const key = formatOrderReference({ ...names, orderId: command.requestId ?? '' });
    const value = `buyer ${JSON.stringify(caller)}, stops ${fromStop} to ${toStop}, not applied, so its outcome is unknown`;
    yield { ...entry, table: 'order', key, value, bytes: new Uint8Array(0) };
  }
}

function* ordersOf(
  bucket: string,
  runRow: Uint8Array,
  records: readonly OrderRecord[],
): Generator<DumpedRow> {
  const { plan, amendments } = decodeRunRow(runRow);
  if (!plan) return; // the run is archived, and its rows are being deleted
  const present = amendments.reduce((earlier: RunPlan, each) => earlier.amended(each), new RunPlan(plan));
  const [line = '', train = '', date = ''] = decodeKey(Buffer.from(bucket, 'latin1')).components;
  for (const { caller, requestId, outcome } of records) {
    const order = describeOrder({ line, train, date }, requestId, outcome.order, present, 'now');
    const tickets = (order.tickets ?? []).map(
      ({ coach, seat, state }) => `${seat ? `${coach}-${seat}` : 'no seat'} ${state}`,
    );
    const { money } = outcome.order;
    const paid = money?.payment ? `, payment ${JSON.stringify(money.payment)}` : '';
    yield {
      database: 'state',
      table: 'order',
      group: undefined,
      key: order.reference ?? '',
      value: `buyer ${JSON.stringify(caller)}, stops ${order.fromStop} to ${order.toStop}, ${tickets.join(', ')}${paid}`,
      whole: true,
      bytes: new Uint8Array(0),
    };
  }
}
