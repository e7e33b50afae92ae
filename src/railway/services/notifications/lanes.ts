/**
 * Limits concurrent deliveries per receiver (a webhook or mail server), so that a slow or unreachable receiver does not delay the
 * others. Each receiver has a lane, which consists of a concurrency limit and a queue of waiting deliveries.
 *
 * All queues share one total capacity. A queue may grow only while it is shorter than the capacity that is still free, so one
 * receiver cannot use all of it. A delivery that does not fit is skipped, and is retried when a node redelivers its order.
 */
import type { Clock } from '../../../env/env.js';

const LANE_CONCURRENCY = 32;
/** The total number of queued deliveries over all lanes. */
const WAITING_MAX = 10_000;
const WAIT_MS_MAX = 10_000;

/** A lane's concurrency limit. It is read each time that a slot may be assigned, because a channel can change it at any time. */
interface LaneLimit {
  readonly concurrency?: number | undefined;
}

type Waiter = (isItsTurn: boolean) => void;

interface Lane {
  readonly limit: LaneLimit;
  trying: number;
  /** In order of arrival. */
  readonly waiting: Set<Waiter>;
}

export class Lanes {
  readonly #lanes = new Map<string, Lane>();
  #waiting = 0;
  #closed = false;

  constructor(private readonly clock: Clock) {}

  /**
   * Runs `work` when the receiver's lane has a free slot. Returns undefined, without running it, if the queue is full or the wait
   * times out.
   */
  async run<T>(receiver: string, limit: LaneLimit, work: () => Promise<T>): Promise<T | undefined> {
    const lane = this.#lanes.getOrInsertComputed(receiver, () => ({ limit, trying: 0, waiting: new Set() }));
    if (!(await this.#turn(lane))) return undefined;
    try {
      return await work();
    } finally {
      this.#leave(receiver, lane);
    }
  }

  /** Cancels all queued work and rejects new work. Work that is already running continues. */
  close(): void {
    this.#closed = true;
    for (const { waiting } of this.#lanes.values()) for (const waiter of [...waiting]) waiter(false);
  }

  async #turn(lane: Lane): Promise<boolean> {
    if (this.#closed) return false;
    if (hasSlot(lane)) {
      lane.trying += 1;
      return true;
    }
    if (lane.waiting.size >= WAITING_MAX - this.#waiting) return false;
    this.#waiting += 1;
    return await new Promise((resolve) => {
      const waiter: Waiter = (isItsTurn) => {
        timer.cancel();
        lane.waiting.delete(waiter);
        this.#waiting -= 1;
        resolve(isItsTurn);
      };
      const timer = this.clock.after(WAIT_MS_MAX, () => waiter(false));
      lane.waiting.add(waiter);
    });
  }

  /** Releases one slot of the lane, and starts waiting deliveries while the lane has free slots. */
  #leave(receiver: string, lane: Lane): void {
    lane.trying -= 1;
    for (const next of lane.waiting) {
      if (!hasSlot(lane)) break;
      lane.trying += 1;
      next(true);
    }
    if (lane.trying === 0) this.#lanes.delete(receiver);
  }
}

const hasSlot = ({ trying, limit }: Lane): boolean => trying < (limit.concurrency ?? LANE_CONCURRENCY);
