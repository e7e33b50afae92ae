/**
 * Limits the searches that one client has in flight. A search reads many lines, so an overloaded node that refuses reads at random would
 * leave most searches incomplete. The excess searches wait here instead, and are refused before they have sent anything.
 *
 * A search may wait for most of its timeout, because a program may start thousands together. The queue is first in, first out until a
 * search has been refused, because serving the newest first would starve some workers of a pool that the cluster can serve.
 */
import type { Clock, Timer } from '../../env/env.js';
import { RailkvError, type Reason } from '../../proto/errors.js';
import { BACKOFF_CAP_MS } from '../retry/backoff.js';
import type { SearchPermit } from '../retry/deadline.js';
import type { NodeDirectory } from '../routing/node-directory.js';
import type { Backlog } from './backlog.js';
import { CallQueue, type Place } from './call-queue.js';

export const SEARCHES_FLOOR = 16;
/** The newest search is served first for this long after a refusal. A refused caller is asked to wait equally long. */
const FLOODED_MS = 1_000;
/** A search that has waited this long goes first even in a flood, so that a long timeout leads to success. */
const STARVED_MS = 5_000;
/** The errors that show a stalled line to a search whose timeout ends before it can become overdue. */
const OUTAGES: ReadonlySet<Reason> = new Set(['UNREACHABLE', 'NO_LEADER', 'DEADLINE_EXCEEDED']);

/** Returns a queue that sets `deadline.permit` for the reads of each search. All searches use one lane. */
export function searchQueue(
  clock: Clock,
  directory: Pick<NodeDirectory, 'areAllUnavailable'>,
  backlog: Backlog,
): CallQueue {
  /** The lines that made a search overdue or were unreachable, and have not responded since. */
  const stalled = new Set<string>();
  let floodedUntilMs = Number.NEGATIVE_INFINITY;
  const isFlooded = (): boolean => clock.monotonicMs() < floodedUntilMs;
  return new CallQueue(clock, backlog, {
    floor: SEARCHES_FLOOR,
    targetMs: 200,
    reserveShare: 0.25,
    reserveMsMax: 400,
    slowsFor: ['RATE_LIMITED'],
    isFlooded,
    next: ({ atMs, timeoutMs }) =>
      isFlooded() && clock.monotonicMs() - (atMs - timeoutMs) < STARVED_MS ? 'newest' : 'oldest',
    placeOf(deadline, overdueMs, leave) {
      const permit = new Permit(clock, stalled, overdueMs, leave);
      deadline.permit = permit;
      return permit;
    },
    lateError() {
      if (directory.areAllUnavailable())
        return new RailkvError('UNREACHABLE', 'no node responds: check the nodes and the network');
      floodedUntilMs = clock.monotonicMs() + FLOODED_MS;
      return new RailkvError(
        'SERVER_BUSY',
        'this client starts more searches than the cluster answers in time: search less often, or pass a longer timeoutMs',
        { retryAfterMs: FLOODED_MS, metadata: { sent: 'false' } },
      );
    },
  });
}

/** A search's place within the limit. The search gives it up early if it is overdue, or waits only for lines that have stalled. */
class Permit implements SearchPermit, Place {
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
