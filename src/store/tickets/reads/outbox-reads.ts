/**
 * Reads of the outbox, for the leader that dispatches it.
 *
 *    let after = 0; // from 0 again with every new machine: after a start, a split or a snapshot
 *    for (const owed of owedOrders(machine, 'messages', after, 100)) { after = owed.number; ... }
 *
 * This loop is cheap when nothing is new, and returns only queued orders. `runsToList` returns the runs with unqueued orders, and
 * `listOwed` queues those orders. Dispatch an order only once the log entry of its last change (`index`) can be acknowledged to the buyer.
 */
import { compareText } from '../../../env/sorted.js';
import type { pb } from '../../../proto/index.js';
import type { BucketId } from '../../state/bucket.js';
import {
  countOf,
  hasDispatched,
  type OutboxEntry,
  type OwedKind,
  owedSinceMs,
  pendingTasksOf,
  sinceMsOf,
  sumOf,
  TASK_BITS,
  type Tally,
} from '../orders/outbox.js';
import { isOrder, type OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import type { TicketMachine } from '../ticket-machine.js';

/** The most rows that one call of `listOwed` reads. Reading them takes about ten milliseconds. */
const LISTED_ROWS_MAX = 128;

/** A pending task of an order. */
export interface OwedTask {
  readonly buyer: string;
  /** Since when the oldest task of the kind is pending, by the group's time. */
  readonly sinceMs: number;
  /** The order as it is now. */
  readonly order: pb.Order.$Properties;
}

export type OwedOrder = OwedTask & Pick<OutboxEntry, 'number' | 'index' | 'run' | 'key'>;

/** Every run with pending tasks, once the indexes of the group's lines are loaded. */
export function runsWithTasks({ state }: TicketMachine): ReadonlyMap<BucketId, Tally> {
  state.runs.updateOutboxCounts();
  return state.outbox.runs;
}

export const owedTally = (machine: TicketMachine): Tally => sumOf(runsWithTasks(machine).values());

/** Yields the runs that may have unqueued tasks of this kind. `isBegun` is true if `listOwed` has already scanned part of the run. */
export function* runsToList(
  { state }: TicketMachine,
  kind: OwedKind,
): Generator<{ run: BucketId; isBegun: boolean }> {
  const { unlisted, runs, queues } = state.outbox;
  for (const run of unlisted)
    if (countOf(runs.get(run)!, kind) > 0) yield { run, isBegun: !!queues.get(run)?.listedTo };
}

/** Queues the next orders of a run that have tasks for a service. It does nothing if the run has to be loaded first. */
export function listOwed({ state }: TicketMachine, bucket: BucketId): void {
  const requests = state.runs.open(bucket, 'orders')?.requests;
  if (requests === undefined) return;
  const queue = state.outbox.queueOf(bucket);
  const rows = requests
    .rowsWith(({ tasks }) => hasDispatched(tasks))
    .filter(({ key }) => key > queue.listedTo);
  rows.sort((a, b) => compareText(a.key, b.key));
  for (const row of rows.slice(0, LISTED_ROWS_MAX)) {
    for (const { key, outcome } of requests.ordersOf(row))
      if (!queue.orders.has(key)) state.outbox.changed(bucket, key, pendingTasksOf(outcome.order));
    queue.listedTo = row.key;
  }
  if (rows.length <= LISTED_ROWS_MAX) state.outbox.markComplete(bucket);
}

/**
 * Returns the `max` oldest tasks of a kind in an open run, among those that arose at or after `fromMs`.
 *
 * The run's index has only the time of each row's oldest task. A row whose oldest task is before `fromMs` may also hold later
 * tasks, so every such row is read. Of the other rows, only the `max` oldest are read.
 */
export function owedOfRun(run: Run, kind: OwedKind, max: number, fromMs = 0): readonly OwedTask[] {
  const rows = run.requests
    .rowsWith(({ tasks }) => countOf(tasks, kind) > 0)
    .sort((a, b) => sinceMsOf(a.summary.tasks, kind) - sinceMsOf(b.summary.tasks, kind));
  const earlier = rows.filter(({ summary }) => sinceMsOf(summary.tasks, kind) < fromMs).length;
  return rows
    .slice(0, earlier + max)
    .flatMap((row) => run.requests.ordersOf(row))
    .filter(({ outcome }) => (pendingTasksOf(outcome.order) & TASK_BITS[kind]) !== 0)
    .filter(({ outcome }) => owedSinceMs(outcome.order, kind) >= fromMs)
    .sort((a, b) => owedSinceMs(a.outcome.order, kind) - owedSinceMs(b.outcome.order, kind))
    .slice(0, max)
    .map((record) => taskOf(run, kind, record));
}

/** The queued orders with a task of this kind whose sequence number is higher than `after`, in ascending order. */
export function owedOrders(
  machine: TicketMachine,
  kind: OwedKind,
  after: number,
  max: number,
): readonly OwedOrder[] {
  const found: OwedOrder[] = [];
  for (const entry of machine.state.outbox.after(after, kind)) {
    const owed = describe(machine, kind, entry);
    if (owed !== undefined && found.push(owed) >= max) break;
  }
  return found;
}

/** Undefined if the order has no task of the kind, or is not queued. */
export function owedOrder(
  machine: TicketMachine,
  kind: OwedKind,
  { run, key }: Pick<OwedOrder, 'run' | 'key'>,
): OwedOrder | undefined {
  const entry = machine.state.outbox.queues.get(run)?.orders.get(key);
  return entry !== undefined && (entry.tasks & TASK_BITS[kind]) !== 0
    ? describe(machine, kind, entry)
    : undefined;
}

function describe({ state }: TicketMachine, kind: OwedKind, entry: OutboxEntry): OwedOrder | undefined {
  const { run: bucket, key, number, index } = entry;
  const run = state.runs.open(bucket, 'orders');
  if (run === undefined) {
    // The index of the run has become invalid. Without its queue, the run is loaded and listed again.
    state.outbox.drop(bucket);
    return undefined;
  }
  const record = run.requests.get(key);
  // The record may be gone, because an ended order is eventually deleted even if its notification is still pending.
  return isOrder(record) ? { number, index, run: bucket, key, ...taskOf(run, kind, record) } : undefined;
}

function taskOf(run: Run, kind: OwedKind, record: OrderRecord): OwedTask {
  return {
    buyer: record.caller,
    sinceMs: owedSinceMs(record.outcome.order, kind),
    order: run.describe(record),
  };
}
