/**
 * Limits the calls of one kind that a client has in progress, so that a burst proceeds at the speed of the cluster. If all calls of a
 * burst began together, their attempts would time out behind each other, and each would add retries.
 *
 * The excess calls wait here, in one lane for each destination. A lane may always use its share of the limit, so a group that has
 * stalled cannot stop the others.
 */
import { DelayLimit, type DelayPolicy } from '../../edge/admission/delay-limit.js';
import type { Clock } from '../../env/env.js';
import type { RailkvError, Reason } from '../../proto/errors.js';
import type { Deadline, Pacing } from '../retry/deadline.js';
import { type Backlog, notSent } from './backlog.js';
import { WaitingCalls } from './waiting-calls.js';

/** This many calls never wait. The limit rises above it while calls take at most `targetMs` longer than two round trips. */
export const CALLS_FLOOR = 512;
export const LANE_FLOOR = 16;
/** A burst counts as over this long after a call has last entered or left a lane. */
const BURST_TAIL_MS = 2_000;

export interface QueuePolicy extends DelayPolicy {
  /** A call gives up once only this share of its timeout is left, or `reserveMsMax` if that is less, because it could hardly finish. */
  readonly reserveShare: number;
  readonly reserveMsMax: number;
  /** The refusals after which a call of a burst tries again, however little of the retry budget is left. */
  readonly slowsFor: readonly Reason[];
  /** Builds the error of the calls that give up. */
  readonly lateError: () => RailkvError;
  /** Whether the queue is congested. By default it is during a burst. */
  readonly isFlooded?: () => boolean;
  /** Chooses the waiting call that begins next. By default it is the oldest. */
  readonly next?: (oldest: Deadline) => 'oldest' | 'newest';
  /** Lets a call that begins give up its place before it ends, by calling `leave` once. */
  readonly placeOf?: (deadline: Deadline, overdueMs: number, leave: () => void) => Place;
}

export interface Place {
  /** Whether the duration of the call shows the speed of the cluster. */
  readonly isMeasured: boolean;
  /** Called when the call has ended. */
  release(): void;
}

/** The policy of all calls but searches. */
export const callPolicy = (slowsFor: readonly Reason[]): QueuePolicy => ({
  floor: CALLS_FLOOR,
  targetMs: 50,
  reserveShare: 0.1,
  reserveMsMax: 1_000,
  slowsFor,
  lateError: () =>
    notSent(
      'too little of its timeout was left after the earlier calls of this client: start fewer calls together, or pass a longer timeoutMs',
    ),
});

export interface QueuedCall<T> {
  readonly deadline: Deadline;
  /** Sends the call. It must not throw synchronously. */
  readonly begin: () => Promise<T>;
  /** The size of the encoded request, if the call keeps it while it waits. */
  readonly bytes?: number;
  /** The last part of the timeout, in which the call can no longer be sent. */
  readonly reservedMs?: number;
}

/** A lane exists while it has a call in progress. */
interface Lane {
  readonly name: number | string;
  running: number;
  waiting: WaitingCalls | undefined;
}

export class CallQueue implements Pacing {
  readonly #limit: DelayLimit;
  readonly #lanes = new Map<number | string, Lane>();
  #running = 0;
  #burstUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly clock: Clock,
    private readonly backlog: Backlog,
    private readonly policy: QueuePolicy,
  ) {
    this.#limit = new DelayLimit(policy);
  }

  /** Such a retry adds no load, because the call keeps its place, which the next call would otherwise take. */
  coversRetry({ reason }: RailkvError): boolean {
    return this.clock.monotonicMs() < this.#burstUntilMs && this.policy.slowsFor.includes(reason);
  }

  /**
   * Begins the call when it is its turn.
   * @param name The destination, such as the number of a group.
   * @throws RailkvError SERVER_BUSY, the `lateError`, SHUTTING_DOWN or the reason of the call's signal, without having begun it.
   */
  run<T>(name: number | string, call: QueuedCall<T>): Promise<T> {
    const lane = this.#lanes.get(name) ?? this.#addLane(name);
    if (lane.waiting?.oldest === undefined && this.#hasCapacity(lane)) {
      this.#enter(lane);
      return this.#begin(lane, call);
    }
    const { deadline, bytes, reservedMs = 0 } = call;
    const reserveMs =
      reservedMs + Math.min(this.policy.reserveMsMax, this.policy.reserveShare * deadline.timeoutMs);
    this.#burstUntilMs = this.clock.monotonicMs() + BURST_TAIL_MS;
    lane.waiting ??= new WaitingCalls(this.clock, this.backlog, this.policy.lateError);
    return lane.waiting.add(deadline, deadline.atMs - reserveMs, bytes).then(() => this.#begin(lane, call));
  }

  #addLane(name: number | string): Lane {
    const lane = { name, running: 0, waiting: undefined };
    this.#lanes.set(name, lane);
    return lane;
  }

  #enter(lane: Lane): void {
    lane.running += 1;
    this.#running += 1;
  }

  #hasCapacity({ running }: Lane): boolean {
    if (this.#running < this.policy.floor || running < LANE_FLOOR) return true;
    const limit = this.#limit.current(this.clock.monotonicMs());
    return this.#running < limit || running < limit / this.#lanes.size;
  }

  #begin<T>(lane: Lane, { deadline, begin }: QueuedCall<T>): Promise<T> {
    deadline.pacing = this;
    const beganMs = this.clock.monotonicMs();
    const place = this.policy.placeOf?.(deadline, this.#limit.overdueMs, () => this.#leave(lane));
    const end = (): void => (place === undefined ? this.#leave(lane) : place.release());
    const result = begin();
    const wasLight = this.#running <= this.policy.floor;
    result.then(() => {
      const nowMs = this.clock.monotonicMs();
      const isFlooded = this.policy.isFlooded?.() ?? nowMs < this.#burstUntilMs;
      if (place?.isMeasured !== false) this.#limit.completed(beganMs, nowMs, wasLight, isFlooded);
      this.#limit.current(nowMs); // This discards the old completions, also while no call waits.
      end();
    }, end);
    return result;
  }

  #leave(lane: Lane): void {
    lane.running -= 1;
    this.#running -= 1;
    while (lane.waiting?.oldest !== undefined && this.#hasCapacity(lane)) {
      this.#burstUntilMs = this.clock.monotonicMs() + BURST_TAIL_MS;
      if (lane.waiting.admitNext(this.policy.next?.(lane.waiting.oldest) ?? 'oldest')) this.#enter(lane);
    }
    if (lane.running === 0) this.#lanes.delete(lane.name);
  }
}
