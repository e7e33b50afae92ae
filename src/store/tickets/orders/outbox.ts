/**
 * The outbox: which orders have pending tasks, such as a payment to close, a refund to issue or a notification to send. The tasks
 * are stored in each order's own row, and are counted in the indexes of its run and its line. `GroupOutbox` queues the orders for
 * the leader to dispatch.
 */

import { partitionPoint } from '../../../env/sorted.js';
import type { LogIndex } from '../../../raft/ids.js';
import type { BucketId, RowKey } from '../../state/bucket.js';
import type { CacheEntry, CacheOwner } from '../../state/row-cache.js';
import { isPending } from './link.js';
import { type Debt, needsOperator, REFUND_PENDING } from './money.js';
import type { Order } from './order.js';
import { awaitsReview } from './order.js';
import { isGivenUp } from './order-history.js';

/** The kinds of outbox task, one bit each. Their order is part of the row format. */
export const TASK_BITS = {
  /** An overdue payment has to be closed, a refund has to be issued, a link has to be settled, or an itinerary has to be reviewed. */
  money: 1,
  /** The buyer has to be notified. */
  messages: 2,
  /** A refund failed and needs an administrator. */
  failedMoney: 4,
  /** A notification was abandoned and needs an administrator. */
  untold: 8,
} as const;
export type OwedKind = keyof typeof TASK_BITS;
const BITS = Object.values(TASK_BITS);
/** The pending tasks of a set of orders. Both arrays are indexed by kind, in the order of `TASK_BITS`. */
export interface Tally {
  /** How many orders have a task of each kind. */
  readonly counts: readonly number[];
  /** The group's time at which the oldest task of each kind arose, or 0 if there is none. */
  readonly sinceMs: readonly number[];
}

export const NO_TASKS: Tally = { counts: [], sinceMs: [] };

const at = (numbers: readonly number[], kind: OwedKind): number =>
  numbers[BITS.indexOf(TASK_BITS[kind])] ?? 0;
export const countOf = ({ counts }: Tally, kind: OwedKind): number => at(counts, kind);
export const sinceMsOf = ({ sinceMs }: Pick<Tally, 'sinceMs'>, kind: OwedKind): number => at(sinceMs, kind);
export const hasTasks = ({ counts }: Tally): boolean => counts.some((count) => count > 0);

const isSame = (a: Tally, b: Tally): boolean =>
  BITS.every(
    (_, kind) =>
      (a.counts[kind] ?? 0) === (b.counts[kind] ?? 0) && (a.sinceMs[kind] ?? 0) === (b.sinceMs[kind] ?? 0),
  );

/** Lowers each time in `oldest` to the one in `others` if that is earlier. */
function keepOldest(oldest: number[], others: readonly number[]): void {
  for (const [kind, sinceMs] of others.entries())
    if (sinceMs !== 0 && (oldest[kind] === 0 || sinceMs < (oldest[kind] ?? 0))) oldest[kind] = sinceMs;
}

export function sumOf(tallies: Iterable<Tally>): Tally {
  const counts = BITS.map(() => 0);
  const sinceMs = BITS.map(() => 0);
  for (const tally of tallies) {
    for (const [kind, count] of tally.counts.entries()) counts[kind] = (counts[kind] ?? 0) + count;
    keepOldest(sinceMs, tally.sinceMs);
  }
  return { counts, sinceMs };
}

export function pendingTasksOf(order: Order): number {
  const { money, history, links } = order;
  let tasks = 0;
  if (money !== undefined) {
    if (money.lateMs > 0) tasks |= TASK_BITS.money;
    if (links?.some(isPending) || awaitsReview(order)) tasks |= TASK_BITS.money;
    for (const debt of money.debts) {
      if (debt.state === REFUND_PENDING) tasks |= TASK_BITS.money;
      if (needsOperator(debt)) tasks |= TASK_BITS.failedMoney;
    }
  }
  if (history !== undefined) {
    if (history.told < history.changes.length) tasks |= TASK_BITS.messages;
    if (history.untold.some(isGivenUp)) tasks |= TASK_BITS.untold;
  }
  return tasks;
}

/** When the order's oldest pending task of this kind arose. */
export function owedSinceMs({ money, history, links, reviewMs }: Order, kind: OwedKind): number {
  const changeMs = (revision: number | undefined): number => history?.changes[(revision ?? 0) - 1]?.atMs ?? 0;
  const debtMs = (counts: (debt: Debt) => boolean): number[] =>
    (money?.debts ?? []).filter(counts).map(({ atMs }) => atMs);
  switch (kind) {
    case 'money':
      return Math.min(
        reviewMs ?? Infinity,
        ...(money?.lateMs ? [money.lateMs] : []),
        ...debtMs(({ state }) => state === REFUND_PENDING),
        ...(links ?? []).filter(isPending).map(({ pendingMs }) => pendingMs),
      );
    case 'messages':
      return changeMs((history?.told ?? 0) + 1);
    case 'failedMoney':
      return Math.min(...debtMs(needsOperator));
    case 'untold':
      return changeMs(history?.untold[0]?.revision);
  }
}

const KINDS = Object.keys(TASK_BITS) as readonly OwedKind[];

/** Returns `NO_TASKS` itself if no order has a pending task. */
export function tallyOf(orders: readonly Order[]): Tally {
  const tallies: Tally[] = [];
  for (const order of orders) {
    const tasks = pendingTasksOf(order);
    if (tasks === 0) continue;
    tallies.push({
      counts: BITS.map((bit) => (tasks & bit ? 1 : 0)),
      sinceMs: KINDS.map((kind) => (tasks & TASK_BITS[kind] ? owedSinceMs(order, kind) : 0)),
    });
  }
  return tallies.length === 0 ? NO_TASKS : sumOf(tallies);
}

/** The kinds of task that are dispatched to the payment and notification services. The other kinds wait for an administrator. */
const DISPATCHED = TASK_BITS.money | TASK_BITS.messages;

export const hasDispatched = (tally: Tally): boolean =>
  countOf(tally, 'money') + countOf(tally, 'messages') > 0;

/** The estimated memory use of a queue and of each of its entries. */
const QUEUE_BYTES = 600;
const ENTRY_BYTES = 250;

/** An order with tasks for a service, as of its last change. */
export interface OutboxEntry {
  readonly run: BucketId;
  readonly key: RowKey;
  readonly tasks: number;
  /** A sequence number that increases across the whole group. */
  readonly number: number;
  /** A log index at or after the order's last change. */
  readonly index: LogIndex;
  /** True if this entry is obsolete: the order has no task for a service any more, or a newer entry has replaced this one. */
  isOver: boolean;
}

/** The queued orders of one run. A queue does not depend on whether its run is in memory. */
export interface RunQueue {
  readonly orders: Map<RowKey, OutboxEntry>;
  readonly cached: CacheEntry;
  /** False while the queue may still lack orders whose tasks arose before the queue was created. */
  isComplete: boolean;
  /** The key of the last row that `listOwed` scanned to fill this queue. Empty before the first scan. */
  listedTo: RowKey;
}

/**
 * The group's queue of orders with pending tasks. An order gets a new sequence number with each change, and the dispatcher asks
 * for the orders after the last number that it has seen. The queue is kept in memory, in one part for each run. After a restart,
 * or after a part was evicted from the cache, that part is incomplete. The dispatcher then refills it from the run's rows as
 * capacity allows.
 */
export class GroupOutbox {
  /** The position of the entry that is being applied, or was applied last. */
  index: LogIndex = 0;
  /**
   * The task counts of each run, as stored in its line's index. If a run has no queue, they include all its tasks for the payment
   * and notification services.
   */
  readonly runs = new Map<BucketId, Tally>();
  readonly queues = new Map<BucketId, RunQueue>();
  /** The runs that have tasks for a service, but no complete queue. It is usually empty, so dispatching visits no run. */
  readonly unlisted = new Set<BucketId>();
  #orders: OutboxEntry[] = [];
  #over = 0;
  #last = 0;

  /** @param refresh brings the task counts of a run in `runs` up to date */
  constructor(
    private readonly cache: CacheOwner,
    private readonly refresh: (run: BucketId) => void,
  ) {}

  /** True if no order has a task for a service, whether it is queued or only on disk. */
  get isEmpty(): boolean {
    return this.#over === this.#orders.length && this.unlisted.size === 0;
  }

  /** Sets the task counts of a run. @returns whether they changed */
  setRun(run: BucketId, tally: Tally): boolean {
    if (!hasDispatched(tally)) this.drop(run);
    if (isSame(tally, this.runs.get(run) ?? NO_TASKS)) return false;
    if (hasTasks(tally)) this.runs.set(run, tally);
    else this.runs.delete(run);
    this.#updateUnlisted(run);
    return true;
  }

  /** Records that the run's queue has all its orders with tasks for a service. */
  markComplete(run: BucketId): void {
    this.queueOf(run).isComplete = true;
    this.unlisted.delete(run);
  }

  #updateUnlisted(run: BucketId): void {
    if (hasDispatched(this.runs.get(run) ?? NO_TASKS) && this.queues.get(run)?.isComplete !== true)
      this.unlisted.add(run);
    else this.unlisted.delete(run);
  }

  /** Requeues a changed order, or dequeues it if it has no task for a service. @param tasks the bit mask from `pendingTasksOf` */
  changed(run: BucketId, key: RowKey, tasks: number): void {
    const isQueued = (tasks & DISPATCHED) !== 0;
    if (!isQueued && !this.queues.has(run)) return;
    const { orders } = this.queueOf(run);
    const known = orders.get(key);
    if (known !== undefined) this.#end(known);
    orders.delete(key);
    if (!isQueued) return;
    this.#last += 1;
    const entry: OutboxEntry = { run, key, tasks, number: this.#last, index: this.index, isOver: false };
    orders.set(key, entry);
    this.#orders.push(entry);
  }

  queueOf(run: BucketId): RunQueue {
    let queue = this.queues.get(run);
    if (queue === undefined) {
      const orders = new Map<RowKey, OutboxEntry>();
      const weigh = (): number => QUEUE_BYTES + ENTRY_BYTES * orders.size;
      const cached = this.cache.add({ weigh, evict: () => this.#evict(run) }, 'outbox');
      queue = {
        orders,
        cached,
        isComplete: !hasDispatched(this.runs.get(run) ?? NO_TASKS),
        listedTo: '',
      };
      this.queues.set(run, queue);
    }
    queue.cached.use();
    return queue;
  }

  #evict(run: BucketId): boolean {
    this.refresh(run);
    this.drop(run);
    return true;
  }

  /** Drops the queue of a run. The run's task counts in `runs` must be up to date. */
  drop(run: BucketId): void {
    const queue = this.queues.get(run);
    if (queue === undefined) return;
    for (const entry of queue.orders.values()) this.#end(entry);
    queue.cached.remove();
    this.queues.delete(run);
    this.#updateUnlisted(run);
  }

  #end(entry: OutboxEntry): void {
    entry.isOver = true;
    this.#over += 1;
    if (2 * this.#over <= this.#orders.length) return;
    this.#orders = this.#orders.filter(({ isOver }) => !isOver);
    this.#over = 0;
  }

  /** Yields the queued orders that have a task of this kind and a sequence number above `number`, in ascending order. */
  *after(number: number, kind: OwedKind): Generator<OutboxEntry> {
    const orders = this.#orders;
    for (let at = partitionPoint(orders, (each) => each.number <= number); at < orders.length; at += 1) {
      const entry = orders[at]!;
      if (!entry.isOver && (entry.tasks & TASK_BITS[kind]) !== 0) yield entry;
    }
  }
}
