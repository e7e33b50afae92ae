/**
 * Dispatches one group's outbox tasks of one kind (payments or notifications) to consumers, at least once.
 *
 * A task is first dispatched when the order's last change is durable on the ack quorum. If it were dispatched earlier, a buyer
 * could be notified of a sale that the loss of a disk then undoes. The task is dispatched again, every minute or two, until a
 * service records its result in the order. A consumer's acknowledgement therefore only ends a delivery, and never removes the
 * task.
 *
 * The pending tasks are part of the replicated state. This class keeps only cursors and the tasks in flight, in memory, so a new
 * leader simply starts from the beginning. It takes tasks from three sources, by priority: tasks that must be redelivered after
 * an earlier delivery, new tasks, and a periodic retry pass over all older tasks.
 *
 * A notification service marks a message as failed if it does not know the message's kind. A task with a newer kind of message
 * therefore goes only to a service whose version knows that kind. If no such service is subscribed, the task stays pending for a
 * later retry pass.
 */
import type { Clock } from '../../../env/env.js';
import type { LogIndex } from '../../../raft/ids.js';
import { usesLinks } from '../../../rules/orders/order-links.js';
import type { BucketId, RowKey } from '../../../store/state/bucket.js';
import {
  listOwed,
  type OwedOrder,
  owedOrder,
  owedOrders,
  runsToList,
} from '../../../store/tickets/reads/outbox-reads.js';
import type { TicketMachine } from '../../../store/tickets/ticket-machine.js';
import type { TicketReplica } from '../commands/proposals.js';
import { haltIfUnreadable } from '../replica/unreadable.js';
import type { Consumer, Consumers, Kind } from './consumers.js';

/** The time that a consumer has to acknowledge a task, and the interval between retry passes. */
export const REDELIVERY_MS = 60_000;
/** The delay before redelivery after a stream breaks, because the consumer may reconnect and still be working on the task. */
const LOST_MS = 1_000;
/** The most tasks that a group dispatches before other groups get their turn. */
const TASKS_PER_TURN = 64;
/**
 * The most train runs whose pending tasks are loaded from disk at a time. The number is small so that loading does not delay
 * sales.
 */
const LISTED_RUNS_MAX = 2;

const WIRE: Readonly<Record<Kind, number>> = { money: 1, messages: 2 };

/** Why a call of `advance` ended: no task is due, the consumers have no credit ('no room'), or other groups get their turn. */
export type TurnResult = 'nothing to do' | 'no room' | 'turn over';

interface Delivery {
  readonly run: BucketId;
  readonly key: RowKey;
  readonly consumer: Consumer;
  readonly revoke: () => void;
  /** When the task is revoked unless it has been acknowledged, on the monotonic clock. */
  untilMs: number;
  /** True if the order changed after it was dispatched. */
  hasChanged: boolean;
}

interface Returned {
  readonly run: BucketId;
  readonly key: RowKey;
  readonly tried?: Consumer;
}

export class GroupDispatcher {
  #machine: TicketMachine | undefined;
  /**
   * The cursor for new tasks. Each new or changed task gets the next sequence number, and every pending task up to this number has
   * been dispatched at least once.
   */
  #cursor = 0;
  /** The value of `#cursor` when the last retry pass began. The next pass stops there, so it skips recently dispatched tasks. */
  #cursorAtLastPass = 0;
  #pass: { at: number; readonly until: number } | undefined;
  #nextPassMs: number;
  readonly #inFlight = new Map<string, Delivery>();
  #returned: Returned[] = [];
  #isListing = false;
  /** When `#list` began to load each train run's pending tasks from disk, oldest first. */
  readonly #listedMs = new Map<BucketId, number>();

  constructor(
    readonly kind: Kind,
    readonly replica: TicketReplica,
    private readonly consumers: Consumers,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    /** Asks the owner to call `advance`, because there may be more tasks to dispatch. */
    private readonly schedule: (handOut: GroupDispatcher) => void,
  ) {
    this.#nextPassMs = clock.monotonicMs() + REDELIVERY_MS;
  }

  /** Dispatches tasks until none is due, the consumers have no credit, or the turn is over. */
  advance(): TurnResult {
    try {
      return this.#advance();
    } catch (error) {
      if (!haltIfUnreadable(this.replica, error)) throw error;
      return 'nothing to do';
    }
  }

  #advance(): TurnResult {
    const { replica, kind, consumers } = this;
    if (!replica.isCurrentLeader || replica.divergence !== undefined) {
      this.end();
      return 'nothing to do';
    }
    // During a split, the rows that move to the new group may already be gone. The split replaces the state machine, and dispatching
    // then restarts with the remaining tasks.
    if (replica.machine.splitOrdered !== undefined) return 'nothing to do';
    if (this.#machine !== replica.machine) this.#reset(replica.machine);
    const { answerable } = replica.raft;
    for (let left = TASKS_PER_TURN; left > 0; left -= 1) {
      if (!consumers.hasCredit(kind)) return 'no room';
      if (this.#dispatchReturned(answerable)) continue;
      if (this.#dispatchNew(answerable) === 'nothing to do') {
        this.#list();
        const rest = this.#retry(answerable);
        return rest === 'nothing to do' && this.#returned.length > 0 ? 'no room' : rest;
      }
    }
    return 'turn over';
  }

  /** Revokes the tasks that timed out and schedules retries. Called about once a second. */
  sweep(): void {
    const nowMs = this.clock.monotonicMs();
    for (const [name, { run, key, consumer, untilMs, revoke }] of this.#inFlight) {
      if (untilMs > nowMs) continue;
      revoke();
      this.#inFlight.delete(name);
      this.#returned.push({ run, key, tried: consumer });
    }
    if (this.#returned.length > 0 || nowMs >= this.#nextPassMs || this.#pass !== undefined)
      this.schedule(this);
  }

  /** Revokes all tasks in flight, because this node has lost the leadership or is discarding this dispatcher. */
  end(): void {
    for (const { revoke } of this.#inFlight.values()) revoke();
    this.#inFlight.clear();
    this.#returned = [];
    this.#machine = undefined;
  }

  #reset(machine: TicketMachine): void {
    this.#machine = machine;
    // A state machine that was opened after a restart, a snapshot or a split may not have applied a command yet. Its stored tasks
    // can come from any entry up to the applied one, so they must wait until that entry is on the ack quorum.
    machine.state.outbox.index = this.replica.applied.index;
    this.#cursor = 0;
    this.#cursorAtLastPass = 0;
    this.#pass = undefined;
    this.#listedMs.clear();
  }

  /**
   * Redelivers one task whose delivery has timed out, was interrupted, or carried an outdated order. A task that timed out goes
   * to a different consumer if there is one. It is skipped while that consumer has no credit, so that it does not block the other
   * tasks.
   * @returns false if no task could be handled
   */
  #dispatchReturned(answerable: LogIndex): boolean {
    for (const [at, returned] of this.#returned.entries()) {
      const owed = this.#machine && owedOrder(this.#machine, this.kind, returned);
      // A task that is not due is dropped from this list. Either it is complete, or its order has changed and it will be
      // dispatched as a new task.
      const isDue = owed !== undefined && owed.index <= answerable;
      if (isDue && !this.#dispatch(owed, returned.tried)) continue;
      this.#returned.splice(at, 1);
      return true;
    }
    return false;
  }

  #dispatchNew(answerable: LogIndex): 'handled' | 'nothing to do' {
    for (;;) {
      const owed = this.#next(this.#cursor);
      if (owed === undefined || owed.index > answerable) return 'nothing to do';
      this.#cursor = owed.number;
      const given = this.#inFlight.get(orderKey(owed));
      if (given === undefined) {
        this.#dispatch(owed);
        return 'handled';
      }
      given.hasChanged = true;
    }
  }

  /** Continues the retry pass over tasks that are still pending after a delivery. It leaves half of the credit for new tasks. */
  #retry(answerable: LogIndex): TurnResult {
    const nowMs = this.clock.monotonicMs();
    if (this.#pass === undefined) {
      if (nowMs < this.#nextPassMs) return 'nothing to do';
      this.#nextPassMs = nowMs + REDELIVERY_MS;
      this.#pass = { at: 0, until: this.#cursorAtLastPass };
      this.#cursorAtLastPass = this.#cursor;
    }
    const pass = this.#pass;
    for (let left = TASKS_PER_TURN; left > 0; left -= 1) {
      const owed = this.#next(pass.at);
      if (owed === undefined || owed.number > pass.until) {
        this.#pass = undefined;
        return 'nothing to do';
      }
      if (!this.consumers.hasRetryCredit(this.kind)) return 'no room';
      pass.at = owed.number;
      if (owed.index <= answerable && !this.#inFlight.has(orderKey(owed))) this.#dispatch(owed);
    }
    return 'turn over';
  }

  #next(after: number): OwedOrder | undefined {
    return this.#machine && owedOrders(this.#machine, this.kind, after, 1)[0];
  }

  /** @returns false if no eligible consumer has credit */
  #dispatch(owed: OwedOrder, tried?: Consumer): boolean {
    const name = orderKey(owed);
    // Linked orders share a payment, whose refunds must not reach the provider concurrently.
    const subject = (this.kind === 'money' && usesLinks(owed.order) && owed.order.money?.payment) || name;
    const consumer = this.consumers.choose(this.kind, subject, tried);
    if (consumer === undefined) return false;
    const { run, key, buyer, order, sinceMs } = owed;
    const again = tried !== undefined || sinceMs <= this.consumers.lastDisconnectMs;
    const revoke = consumer.dispatch(
      { kind: WIRE[this.kind], buyer, order, sinceMs, again },
      { done: () => this.#done(name), lost: (orderly) => this.#lost(name, orderly) },
    );
    const untilMs = this.clock.monotonicMs() + REDELIVERY_MS;
    this.#inFlight.set(name, { run, key, consumer, revoke, untilMs, hasChanged: false });
    return true;
  }

  /**
   * Handles an acknowledgement. If the order changed during the delivery, it is dispatched again immediately, because the
   * consumer saw only the old state. Otherwise a task that is still pending waits for a retry pass.
   */
  #done(name: string): void {
    const given = this.#inFlight.get(name);
    this.#inFlight.delete(name);
    if (given?.hasChanged !== true) return;
    this.#returned.push({ run: given.run, key: given.key });
    this.schedule(this);
  }

  #lost(name: string, orderly: boolean): void {
    const given = this.#inFlight.get(name);
    if (given === undefined) return;
    if (!orderly) {
      given.untilMs = this.clock.monotonicMs() + LOST_MS;
      return;
    }
    this.#inFlight.delete(name);
    this.#returned.push({ run: given.run, key: given.key });
    this.schedule(this);
  }

  /**
   * Loads pending tasks that are only on disk, after a restart or because they were evicted from the cache. Every loaded task is
   * dispatched as if it were new, which may be a duplicate delivery. To limit duplicates, each train run's tasks are loaded from
   * the beginning at most once per `REDELIVERY_MS`.
   */
  #list(): void {
    const machine = this.#machine;
    if (this.#isListing || machine === undefined) return;
    const nowMs = this.clock.monotonicMs();
    for (const [run, ms] of this.#listedMs) {
      if (ms + REDELIVERY_MS > nowMs) break;
      this.#listedMs.delete(run);
    }
    const runs: BucketId[] = [];
    for (const { run, isBegun } of runsToList(machine, this.kind)) {
      if (!isBegun && this.#listedMs.has(run)) continue;
      if (!isBegun) this.#listedMs.set(run, nowMs);
      if (runs.push(run) === LISTED_RUNS_MAX) break;
    }
    if (runs.length > 0) void this.#listRuns(machine, runs);
  }

  async #listRuns(machine: TicketMachine, runs: readonly BucketId[]): Promise<void> {
    const { replica } = this;
    this.#isListing = true;
    try {
      await replica.load(machine.state.missingRuns(runs, 'orders'));
      if (machine === replica.machine && machine.splitOrdered === undefined)
        for (const run of runs) listOwed(machine, run);
      this.schedule(this);
    } catch (error) {
      // Any other error means that the replica has closed or was split, and dispatching restarts with its next state machine.
      haltIfUnreadable(replica, error);
    } finally {
      this.#isListing = false;
    }
  }
}

const orderKey = ({ run, key }: OwedOrder): string => `${run}\0${key}`;
