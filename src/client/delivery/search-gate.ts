/**
 * Limits the searches that one client has in flight. A search reads many lines, so an overloaded node that refuses reads at random would
 * leave most searches incomplete. The excess searches wait here instead, and are refused before they have sent anything.
 *
 * A search may wait for most of its timeout, because a program may start thousands together. The queue is first in, first out until a
 * search has been refused, because serving the newest first would starve some workers of a pool that the cluster can serve.
 */
import { DelayLimit } from '../../edge/admission/delay-limit.js';
import type { Clock, Timer } from '../../env/env.js';
import { RailkvError, type Reason } from '../../proto/errors.js';
import { BACKOFF_CAP_MS } from '../retry/backoff.js';
import type { Deadline, Pacing, SearchPermit } from '../retry/deadline.js';
import type { NodeDirectory } from '../routing/node-directory.js';
import type { Backlog } from './backlog.js';
import { WaitingCalls } from './waiting-calls.js';

export const SEARCHES_FLOOR = 16;
const TARGET_MS = 200;
/** A search is refused once only this share of its timeout is left, or RESERVE_MS_MAX if that is less. */
const RESERVE_SHARE = 0.25;
const RESERVE_MS_MAX = 400;
/** The newest search is served first for this long after a refusal. A refused caller is asked to wait equally long. */
const FLOODED_MS = 1_000;
/** A search that has waited this long goes first even in a flood, so that a long timeout leads to success. */
const STARVED_MS = 5_000;
/** The errors that show a stalled line to a search whose timeout ends before it can become overdue. */
const OUTAGES: ReadonlySet<Reason> = new Set(['UNREACHABLE', 'NO_LEADER', 'DEADLINE_EXCEEDED']);

/** The searches of a burst slow down to the caller's rate limit. Each keeps its place while it waits, so its retry adds no load. */
const WAITED: Pacing = { coversRetry: ({ reason }) => reason === 'RATE_LIMITED' };

export class SearchGate {
  readonly #limit = new DelayLimit({ floor: SEARCHES_FLOOR, targetMs: TARGET_MS });
  readonly #waiting: WaitingCalls;
  /** The lines that made a search overdue or were unreachable, and have not responded since. */
  readonly #stalled = new Set<string>();
  #running = 0;
  #floodedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly clock: Clock,
    private readonly directory: Pick<NodeDirectory, 'areAllUnavailable'>,
    backlog: Backlog,
  ) {
    this.#waiting = new WaitingCalls(clock, backlog, () => this.#refusal());
  }

  /**
   * Runs `search` once it is admitted, and sets `deadline.permit` for its reads.
   * @throws RailkvError SERVER_BUSY or UNREACHABLE without having called `search`, or the error of `search`.
   */
  async run<T>(deadline: Deadline, search: () => Promise<T>): Promise<T> {
    if (this.#waiting.oldest === undefined && this.#hasCapacity()) this.#running += 1;
    else await this.#wait(deadline);
    const beganMs = this.clock.monotonicMs();
    const wasLight = this.#running <= SEARCHES_FLOOR;
    const permit = new Permit(this.clock, this.#stalled, this.#limit.overdueMs, () => this.#leave());
    deadline.permit = permit;
    try {
      const result = await search();
      const nowMs = this.clock.monotonicMs();
      if (permit.isMeasured) this.#limit.completed(beganMs, nowMs, wasLight, nowMs < this.#floodedUntilMs);
      return result;
    } finally {
      permit.release();
    }
  }

  /** Resolves once the search counts as running. */
  #wait(deadline: Deadline): Promise<void> {
    const reserveMs = Math.min(RESERVE_MS_MAX, RESERVE_SHARE * deadline.timeoutMs);
    const admitted = this.#waiting.add(deadline, deadline.atMs - reserveMs);
    deadline.pacing = WAITED;
    this.#dispatch();
    return admitted;
  }

  #refusal(): RailkvError {
    if (this.directory.areAllUnavailable())
      return new RailkvError('UNREACHABLE', 'no node responds: check the nodes and the network');
    this.#floodedUntilMs = this.clock.monotonicMs() + FLOODED_MS;
    return new RailkvError(
      'SERVER_BUSY',
      'this client starts more searches than the cluster answers in time: search less often, or pass a longer timeoutMs',
      { retryAfterMs: FLOODED_MS, metadata: { sent: 'false' } },
    );
  }

  #hasCapacity(): boolean {
    return this.#running < this.#limit.current(this.clock.monotonicMs());
  }

  #leave(): void {
    this.#running -= 1;
    this.#dispatch();
  }

  #dispatch(): void {
    const nowMs = this.clock.monotonicMs();
    while (this.#waiting.oldest !== undefined && this.#hasCapacity()) {
      const { atMs, timeoutMs } = this.#waiting.oldest;
      const isOldestNext = nowMs >= this.#floodedUntilMs || nowMs - (atMs - timeoutMs) >= STARVED_MS;
      if (this.#waiting.admitNext(isOldestNext ? 'oldest' : 'newest')) this.#running += 1;
    }
  }
}

/** A search's place within the limit. The search gives it up early if it is overdue, or waits only for lines that have stalled. */
class Permit implements SearchPermit {
  /** False if a read has failed, because the search's duration may then be that of its timeout. */
  isMeasured = true;
  /** The line of each read in progress. */
  readonly #pending: string[] = [];
  /** Undefined once the place is given up. */
  #overdue: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly stalled: Set<string>,
    private readonly overdueMs: number,
    private readonly leave: () => void,
  ) {
    this.#expireAfter(overdueMs);
  }

  watch(line: string, read: Promise<unknown>): void {
    this.#pending.push(line);
    // The check is deferred, because the search may be about to read other lines.
    if (this.stalled.has(line)) this.clock.soon(() => this.#releaseIfStalled());
    const ended = (hasResponded: boolean): void => {
      if (hasResponded) this.stalled.delete(line);
      else this.isMeasured = false;
      this.#pending.splice(this.#pending.indexOf(line), 1);
      this.#releaseIfStalled();
    };
    read.then(
      () => ended(true),
      (error: unknown) => {
        if (error instanceof RailkvError && OUTAGES.has(error.reason)) this.stalled.add(line);
        ended(false);
      },
    );
  }

  coversRetry(afterMs: number): boolean {
    if (this.#overdue === undefined) return false;
    // A busy line has not stalled, so its searches must keep their places.
    this.#expireAfter(afterMs + BACKOFF_CAP_MS + this.overdueMs);
    return true;
  }

  release(): void {
    if (this.#overdue === undefined) return;
    this.#overdue.cancel();
    this.#overdue = undefined;
    this.leave();
  }

  #releaseIfStalled(): void {
    if (this.#pending.length > 0 && this.#pending.every((line) => this.stalled.has(line))) this.release();
  }

  #expireAfter(delayMs: number): void {
    this.#overdue?.cancel();
    this.#overdue = this.clock.after(delayMs, () => {
      for (const line of this.#pending) this.stalled.add(line);
      this.release();
    });
  }
}
