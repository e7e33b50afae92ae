/** Decodes the orders in a stream of rows, without a state machine. Only the orders of one run are in memory at a time. */
import { pb } from '../proto/index.js';
import { decodeKey, SPACE_LINES } from '../proto/keys.js';
import { isRecordRow, ROW_RUN } from './tickets/buckets.js';
import { describeOrder } from './tickets/orders/order.js';
import { decodeRecords } from './tickets/requests/record-row.js';
import { isOrder, type OrderRecord } from './tickets/requests/request-record.js';
import { RunPlan } from './tickets/run-plan.js';
import { decodeRunRow } from './tickets/runs/run-row.js';

export interface StoredOrder {
  readonly buyer: string;
  readonly order: pb.Order;
  /** The id of its payment at the provider, or '' if it has none. */
  readonly payment: string;
}

export function summaryOf({ buyer, order, payment }: StoredOrder): string {
  const tickets = order.tickets.map(
    ({ coach, seat, state }) => `${seat ? `${coach}-${seat}` : 'no seat'} ${state}`,
  );
  const paid = payment ? `, payment ${JSON.stringify(payment)}` : '';
  return `buyer ${JSON.stringify(buyer)}, stops ${order.fromStop} to ${order.toStop}, ${tickets.join(', ')}${paid}`;
}

export class RunOrders {
  #run: { readonly bucket: string; readonly records: OrderRecord[]; row?: Uint8Array } | undefined;

  /** Takes the rows in key order. @returns the orders of the previous run, if this row is the first of another */
  add({ bucket, row }: { readonly bucket: string; readonly row: string }, value: Uint8Array): StoredOrder[] {
    if (bucket.charCodeAt(0) !== SPACE_LINES) return [];
    const finished = this.#run?.bucket === bucket ? [] : this.finish();
    this.#run ??= { bucket, records: [] };
    if (row === ROW_RUN) this.#run.row = value.slice();
    else if (isRecordRow(row)) this.#run.records.push(...decodeRecords(row, value).records.filter(isOrder));
    return finished;
  }

  /** Returns the orders of the last run. */
  finish(): StoredOrder[] {
    const run = this.#run;
    this.#run = undefined;
    if (run?.row === undefined) return [];
    const { plan, amendments } = decodeRunRow(run.row);
    if (!plan) return []; // the run is archived, and its rows are being deleted
    const present = amendments.reduce((earlier: RunPlan, each) => earlier.amended(each), new RunPlan(plan));
    const [line = '', train = '', date = ''] = decodeKey(Buffer.from(run.bucket, 'latin1')).components;
    return run.records.map(({ caller, requestId, outcome }) => ({
      buyer: caller,
      order: new pb.Order(describeOrder({ line, train, date }, requestId, outcome.order, present, 'now')),
      payment: outcome.order.money?.payment ?? '',
    }));
  }
}
