/**
 * Makes a node's reads and bulk work give way to Raft and to sales, which do not wait here. Each class has a queue, and all classes
 * share one slice of each turn of the event loop. docs/overload.md is the manual.
 *
 * A slice does not see the time that a request uses after it has waited for the disk or the log, so each class also has a
 * limited number of places for requests in progress. The node's admission limit bounds the length of the queues.
 */
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { Work } from '../../proto/services.js';
import type { AdmissionLimits } from './admission.js';
import { CallerQueues } from './caller-queues.js';
import { Slices } from './slices.js';

/** A refusal counts as overload only after this wait, because an earlier one shows only a short deadline. */
const OVERLOAD_WAIT_MS = 100;

interface ClassPolicy {
  /** How many requests the class may begin in one round of all classes. */
  readonly weight: number;
  /** The most requests in progress, and the most while the node is selling. */
  readonly places: number;
  readonly placesInSale: number;
  /** If set, a request that has waited this long begins without a place, instead of being refused. */
  readonly delayMsMax?: number;
}

/** Highest first. The delays are shorter than the SDK's timeouts of an attempt. */
const CLASSES = {
  'settle-read': { weight: 32, places: 32, placesInSale: 32 },
  read: { weight: 32, places: 64, placesInSale: 32 },
  poll: { weight: 8, places: 16, placesInSale: 16 },
  query: { weight: 8, places: 64, placesInSale: 16 },
  bulk: { weight: 1, places: 64, placesInSale: 4, delayMsMax: 500 },
  publish: { weight: 1, places: Infinity, placesInSale: 2, delayMsMax: 1_500 },
} as const satisfies Partial<Record<Work, ClassPolicy>>;

export const isQueued = (work: string): work is Job['work'] => work in CLASSES;

/** A read is refused after this wait, unless `eventLoopDelay` is longer. */
const WAIT_MS_MAX = 1_000;
/** A request loses its place after this time, so that a group without a quorum cannot occupy all places. */
const OVERDUE_MS = 250;
/** The node counts as selling for this long after a command on an order. */
const SALE_MS = 2_000;
/** How often waiting and running requests are checked for their age. */
const CHECK_MS = 25;
/** A cached response takes a few microseconds and frees its place immediately, so one place serves many requests in a slice. */
const TASKS_PER_PLACE = 32;
const TASKS_PER_MS = 128;
/** A caller with more waiting reads than this should send no more for now. */
const BACKLOG_MAX = 256;

/** All refusals share one error, because capturing a stack trace costs more than the refusal. */
const BUSY = new RailkvError(
  'SERVER_BUSY',
  'this node is too busy to begin the read in time: wait, then retry',
  {
    retryAfterMs: 250,
  },
);

export interface Job {
  readonly work: keyof typeof CLASSES;
  readonly caller: string;
  /** Wall-clock milliseconds. After this time the job is refused instead of begun. */
  readonly deadlineMs: number;
  /** Set if the job may wait for other nodes. It then occupies no place, because a long round trip is not load. */
  readonly isRemote?: boolean;
}

interface Waiter {
  readonly job: Job;
  readonly sinceMs: number;
  readonly decide: (isAdmitted: boolean) => void;
}

interface Lane {
  readonly policy: ClassPolicy;
  readonly waiting: CallerQueues<Waiter>;
  /** The requests that have waited for `delayMsMax`, oldest first. */
  readonly due: Waiter[];
  /** When each job that occupies a place began. */
  readonly running: Map<Job, number>;
  /** The part of its weight that the class has not used in this round. */
  credit: number;
}

export class WorkScheduler {
  readonly #byClass: ReadonlyMap<string, Lane>;
  /** Highest first. */
  readonly #lanes: readonly Lane[];
  readonly #slices: Slices;
  /** The callbacks of `whenCaughtUp`, by caller. */
  readonly #held = new Map<string, (() => void)[]>();
  #soldMs = -Infinity;
  #isSelling = false;
  #isCheckDue = false;

  constructor(
    private readonly clock: Clock,
    private readonly limits: Pick<AdmissionLimits, 'eventLoopDelay' | 'inFlightMax'>,
    private readonly onRefused: (work: Work) => void = () => {},
  ) {
    this.#byClass = new Map(Object.entries(CLASSES).map(([name, policy]) => [name, this.#newLane(policy)]));
    this.#lanes = [...this.#byClass.values()];
    this.#slices = new Slices(clock, {
      tasksPerMs: TASKS_PER_MS,
      ready: () => this.#lanes.reduce((sum, lane) => sum + this.#ready(lane), 0),
      startNext: (nowMs) => this.#startNext(nowMs),
    });
  }

  /** Records that a command on an order has arrived. */
  noteSale(): void {
    this.#soldMs = this.clock.monotonicMs();
    this.#isSelling = true;
  }

  /**
   * Runs `work` when it is the job's turn.
   * @param job Each call needs its own object.
   * @throws RailkvError SERVER_BUSY without having called `work`, or the error of `work`.
   */
  async run<T>(job: Job, work: () => Promise<T>): Promise<T> {
    const lane = this.#byClass.get(job.work)!;
    const isAdmitted = await new Promise<boolean>((decide) => {
      const sinceMs = this.clock.monotonicMs();
      lane.waiting.add(job.caller, { job, sinceMs, decide }, sinceMs);
      this.#wake();
    });
    if (!isAdmitted) throw BUSY;
    try {
      return await work();
    } finally {
      if (lane.running.delete(job)) this.#slices.wake();
    }
  }

  /**
   * Calls `done` once few of the caller's reads are waiting, so that a burst can wait in its connection. Congestion ends the wait too,
   * because only requests that have arrived can be served newest first, or refused.
   */
  whenCaughtUp(caller: string, done: () => void): void {
    this.#held.set(caller, [...(this.#held.get(caller) ?? []), done]);
    this.#release(caller, this.clock.monotonicMs());
  }

  #release(caller: string, nowMs: number): void {
    const held = this.#held.get(caller);
    if (held === undefined) return;
    for (const { waiting, policy } of this.#lanes) {
      const queue = policy.delayMsMax === undefined ? waiting.of(caller) : undefined;
      if (queue !== undefined && queue.length > BACKLOG_MAX && !queue.isCongested(nowMs)) return;
    }
    this.#held.delete(caller);
    for (const done of held) done();
  }

  /** Congestion begins late, because serving the newest first would starve the begun searches of a caller that limits itself. */
  #newLane(policy: ClassPolicy): Lane {
    const waitingMax = this.limits.inFlightMax;
    const waitMsMax = policy.delayMsMax ?? Math.max(WAIT_MS_MAX, this.limits.eventLoopDelay);
    const due: Waiter[] = [];
    const waiting =
      policy.delayMsMax === undefined
        ? new CallerQueues({ waitingMax, waitMsMax, congestedMs: waitMsMax / 2 }, this.#refuse)
        : new CallerQueues<Waiter>({ waitingMax, waitMsMax, congestedMs: Infinity }, (each) =>
            due.push(each),
          );
    return { policy, waiting, due, running: new Map(), credit: policy.weight };
  }

  readonly #refuse = ({ job, sinceMs, decide }: Waiter): void => {
    // A very short deadline is no sign of overload.
    if (this.clock.monotonicMs() - sinceMs > OVERLOAD_WAIT_MS) this.onRefused(job.work);
    decide(false);
  };

  #ready({ policy, waiting, due, running }: Lane): number {
    const free = (this.#isSelling ? policy.placesInSale : policy.places) - running.size;
    return due.length + Math.min(waiting.length, Math.max(0, free) * TASKS_PER_PLACE);
  }

  /** Weighted round robin: the highest class with credit goes first, and a round ends when no class that is ready has any. */
  #nextLane(): Lane | undefined {
    for (const lane of this.#lanes) if (lane.credit > 0 && this.#ready(lane) > 0) return lane;
    for (const lane of this.#lanes) lane.credit = lane.policy.weight;
    return this.#lanes.find((lane) => this.#ready(lane) > 0);
  }

  #startNext(nowMs: number): void {
    const lane = this.#nextLane();
    const waiter = lane?.due.shift() ?? lane?.waiting.take(nowMs);
    if (lane === undefined || waiter === undefined) return;
    const { job } = waiter;
    this.#release(job.caller, nowMs);
    if (job.deadlineMs <= this.clock.wallMs()) {
      this.#refuse(waiter);
      return;
    }
    lane.credit -= 1;
    if (job.isRemote !== true) lane.running.set(job, nowMs);
    waiter.decide(true);
  }

  #wake(): void {
    this.#slices.wake();
    if (this.#isCheckDue) return;
    this.#isCheckDue = true;
    this.clock.after(CHECK_MS, () => this.#check());
  }

  #check(): void {
    const nowMs = this.clock.monotonicMs();
    this.#isCheckDue = false;
    this.#isSelling = nowMs - this.#soldMs < SALE_MS;
    for (const { waiting, running } of this.#lanes) {
      waiting.expire(nowMs);
      for (const [job, beganMs] of running) if (nowMs - beganMs > OVERDUE_MS) running.delete(job);
    }
    for (const caller of this.#held.keys()) this.#release(caller, nowMs);
    if (this.#lanes.some(({ waiting, due }) => waiting.length + due.length > 0)) this.#wake();
  }
}
