/**
 * Admits one class of asynchronous work. A request begins if it fits into the class's `DelayLimit`, and otherwise waits in a
 * `WaitQueue`, which may refuse it. A request that has begun is never interrupted. docs/overload.md is the manual.
 *
 * Each request names a partition that can stall by itself, such as a rail line without a quorum. Two rules protect the other
 * partitions. The busiest partition has the limit to itself, and all others share it once more. An overdue request counts only against
 * its own partition, which matters when several have stalled.
 */
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import { DelayLimit, type DelayPolicy } from './delay-limit.js';
import { type QueueLimits, WaitQueue } from './wait-queue.js';

/** How often waiting requests are checked, in case no request arrives or ends. */
const CHECK_MS = 50;
/** A gate is behind while its oldest request has waited longer than this. */
const BEHIND_MS = 100;
/** A gate counts as flooded for this long after a refusal. */
const FLOODED_MS = 1_000;

/** All refusals share one error, because capturing a stack trace costs more than the refusal. */
export const BUSY = new RailkvError(
  'SERVER_BUSY',
  'more requests of this kind arrive than can be served: repeat the same request in a second',
  { retryAfterMs: 1_000 },
);

export interface GatePolicy extends DelayPolicy, QueueLimits {
  /** If set, the limits are fixed: `floor` requests run in each partition, and this many in all, even if they are overdue. */
  readonly runningMax?: number;
  /** The gates of higher classes. While one is behind, this class gets only its floor. */
  readonly yieldsTo?: readonly Gate[];
  /** Returns how much work of a higher class is in progress without a gate. It lowers the limit, down to the floor. */
  readonly backlog?: () => number;
  /** Whether an error is the normal result of this work. Other errors are not measured, because they may cost nothing or be timeouts. */
  readonly isResult?: (error: unknown) => boolean;
  /** Whether an error is a final decision that is not the normal result. See `DelayLimit.refused`. */
  readonly isRefusal?: (error: unknown) => boolean;
  readonly onRefused: () => void;
}

interface Partition {
  /** The requests that are waiting or running. */
  requests: number;
  running: number;
  /** The running requests that are not overdue. */
  timely: number;
}

interface Permit {
  readonly partition: Partition;
  readonly beganMs: number;
  readonly wasLight: boolean;
}

interface Waiter {
  readonly partition: Partition;
  readonly decide: (permit: Permit | undefined) => void;
}

export class Gate {
  readonly #limit: DelayLimit;
  readonly #queue: WaitQueue<Waiter>;
  readonly #partitions = new Map<string, Partition>();
  /** The running requests that are not overdue, oldest first. */
  readonly #timely = new Set<Permit>();
  #isCheckDue = false;
  #refusedMs = -Infinity;

  constructor(
    private readonly policy: GatePolicy,
    private readonly clock: Pick<Clock, 'monotonicMs' | 'after'>,
  ) {
    this.#limit = new DelayLimit(policy);
    this.#queue = new WaitQueue(policy, ({ decide }) => {
      this.#refused();
      decide(undefined);
    });
  }

  get isBehind(): boolean {
    return this.#queue.waitedMs(this.clock.monotonicMs()) > BEHIND_MS;
  }

  get isFlooded(): boolean {
    return this.clock.monotonicMs() - this.#refusedMs < FLOODED_MS;
  }

  waitingIn(key: string): number {
    const partition = this.#partitions.get(key);
    return partition ? partition.requests - partition.running : 0;
  }

  /**
   * Refuses a request of a flood if it could only displace one that is waiting. A caller asks before it does the work that precedes
   * `run`, such as authentication, because that work alone can use up the CPU.
   */
  refusesEarly(key: string): boolean {
    if (!this.isFlooded || !(this.isBehind || this.#queue.length >= this.policy.waitingMax)) return false;
    const limit = this.#currentLimit(this.clock.monotonicMs());
    if ((this.#partitions.get(key)?.running ?? 0) < limit && this.#hasCapacity(limit)) return false;
    this.#refused();
    return true;
  }

  /**
   * Runs `work` once it is admitted.
   * @param key The name of the request's partition.
   * @throws RailkvError SERVER_BUSY without having called `work`, or the error of `work`.
   */
  async run<T>(key: string, work: () => Promise<T>): Promise<T> {
    const partition = this.#partitions.get(key) ?? { requests: 0, running: 0, timely: 0 };
    this.#partitions.set(key, partition);
    partition.requests += 1;
    const permit = await new Promise<Permit | undefined>((decide) => {
      this.#queue.add({ partition, decide }, this.clock.monotonicMs());
      this.#dispatch();
    });
    let isMeasured = true;
    try {
      if (permit === undefined) throw BUSY;
      return await work();
    } catch (error) {
      isMeasured = this.policy.isResult?.(error) === true;
      if (permit && this.policy.isRefusal?.(error))
        this.#limit.refused(permit.beganMs, this.clock.monotonicMs());
      throw error;
    } finally {
      partition.requests -= 1;
      if (partition.requests === 0) this.#partitions.delete(key);
      if (permit !== undefined) this.#end(permit, isMeasured);
    }
  }

  #refused(): void {
    this.#refusedMs = this.clock.monotonicMs();
    this.policy.onRefused();
  }

  /** Begins as many waiting requests as the limit allows. */
  #dispatch(): void {
    const nowMs = this.clock.monotonicMs();
    this.#queue.expire(nowMs);
    if (this.#queue.length === 0) return;
    for (const permit of this.#timely) {
      if (this.policy.runningMax || nowMs - permit.beganMs <= this.#limit.overdueMs) break;
      this.#release(permit);
    }
    const limit = this.#currentLimit(nowMs);
    while (this.#queue.length > 0 && this.#hasCapacity(limit)) {
      const waiter = this.#queue.take(nowMs, ({ partition }) => partition.running < limit);
      if (waiter === undefined) break;
      waiter.decide(this.#begin(waiter.partition, nowMs, limit));
    }
    if (this.#queue.length === 0 || this.#isCheckDue) return;
    this.#isCheckDue = true;
    this.clock.after(CHECK_MS, () => {
      this.#isCheckDue = false;
      this.#dispatch();
    });
  }

  #currentLimit(nowMs: number): number {
    const { floor, yieldsTo, backlog, runningMax } = this.policy;
    const limit = this.#limit.current(nowMs) - (backlog?.() ?? 0);
    return runningMax || yieldsTo?.some(({ isBehind }) => isBehind) ? floor : Math.max(floor, limit);
  }

  /** Whether the partitions other than the busiest are below the limit together. */
  #hasCapacity(limit: number): boolean {
    if (this.policy.runningMax) return this.#timely.size < this.policy.runningMax;
    for (const { timely } of this.#partitions.values()) if (this.#timely.size - timely < limit) return true;
    return false;
  }

  #begin(partition: Partition, beganMs: number, limit: number): Permit {
    const permit = { partition, beganMs, wasLight: Math.min(this.#timely.size, limit) <= this.policy.floor };
    this.#timely.add(permit);
    partition.running += 1;
    partition.timely += 1;
    return permit;
  }

  /** Stops counting a request against the other partitions. */
  #release(permit: Permit): void {
    if (this.#timely.delete(permit)) permit.partition.timely -= 1;
  }

  #end(permit: Permit, isMeasured: boolean): void {
    this.#release(permit);
    permit.partition.running -= 1;
    if (isMeasured)
      this.#limit.completed(
        permit.beganMs,
        this.clock.monotonicMs(),
        permit.wasLight,
        this.isBehind || this.isFlooded,
      );
    this.#dispatch();
  }
}
