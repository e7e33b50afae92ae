/**
 * The retry loop of a call. The error table (src/proto/errors.ts) decides whether a failed attempt ends the call, is retried
 * immediately at another node, or is retried after a backoff. Attempts are grouped into rounds: a round tries no address twice,
 * and each backoff starts a new round.
 */
import { ERRORS, RailkvError } from '../../proto/errors.js';
import type { Attempt } from '../client-transport.js';
import type { ClientContext } from '../context.js';
import { Backoff } from './backoff.js';
import type { Deadline } from './deadline.js';

/** The target of one attempt. */
export interface Destination<R> {
  readonly address: string;
  /** @throws RailkvError, which may be retried. Any other error ends the call. */
  send(attempt: Attempt): Promise<R>;
  /**
   * Updates routes and leaders from the error, which may involve querying other nodes. If it throws, the call ends.
   * @returns True if the routing information changed, so that an immediate retry is worthwhile.
   */
  learn(error: RailkvError): boolean | Promise<boolean>;
}

export interface CallPlan<R> {
  /**
   * The timeout of the first attempt at a node, in milliseconds. It doubles for that node after each timeout, up to four times
   * this value.
   */
  readonly attemptTimeoutMs: number;
  /** Chooses the next destination, preferring an address that was not `tried` in this round. */
  choose(tried: ReadonlySet<string>): Promise<Destination<R>>;
}

/** A failed attempt, which may have been made on a fast path before the retry loop started. */
export interface FailedAttempt {
  readonly error: unknown;
  readonly destination: Pick<Destination<unknown>, 'address' | 'learn'>;
}

const RESOURCE_EXHAUSTED = 8;
const TIMEOUT_FACTOR_MAX = 4;
const ATTEMPT_MS_MIN = 2_000;

/**
 * Retries a call until it succeeds.
 * @param first An attempt that has already failed.
 * @throws RailkvError The last attempt's error, if it is not retryable or the deadline or retry budget runs out.
 */
export async function callWithRetries<R>(
  context: ClientContext,
  deadline: Deadline,
  plan: CallPlan<R>,
  first?: FailedAttempt,
): Promise<R> {
  const rounds = new Rounds(context, deadline);
  if (first !== undefined) await rounds.failed(first);
  for (;;) {
    const destination = await rounds.begin(plan);
    try {
      const timeoutMs = plan.attemptTimeoutMs * rounds.timeoutFactor(destination.address);
      const answer = await destination.send(deadline.attempt(context.metadata, timeoutMs));
      context.directory.markAvailable(destination.address);
      return answer;
    } catch (error) {
      await rounds.failed({ error, destination });
    }
  }
}

/**
 * Waits for `Destination.learn` to report whether the routing information changed. If the result does not arrive before the deadline,
 * the routing counts as unchanged.
 */
async function changedBeforeDeadline(
  deadline: Deadline,
  changed: boolean | Promise<boolean>,
): Promise<boolean> {
  return typeof changed === 'boolean' ? changed : await deadline.wait(changed).catch(() => false);
}

/**
 * Converts the timeout of one attempt to the retryable error UNREACHABLE. Such a timeout shows only that this node does not
 * respond, and the call as a whole may still have time to try another node.
 */
function attemptError(error: RailkvError, address: string): RailkvError {
  if (error.reason !== 'DEADLINE_EXCEEDED') return error;
  return new RailkvError('UNREACHABLE', `${address} did not respond in time`, { cause: error });
}

/** Returns true if the address did not respond. A command that was already sent then fails with UNKNOWN, which has that cause. */
const showsUnreachable = ({ reason, cause }: RailkvError): boolean =>
  reason === 'UNREACHABLE' ||
  (reason === 'UNKNOWN' && cause instanceof RailkvError && cause.reason === 'UNREACHABLE');

/**
 * Limits the timeout of a first attempt to half of its call, so that a node that has vanished leaves time for another. Only a call of
 * at most ATTEMPT_MS_MIN may be used up by one attempt, because shorter attempts would fail at nodes that are merely slow.
 */
export const attemptMsWithin = ({ timeoutMs }: Deadline, atMostMs: number): number =>
  Math.min(atMostMs, Math.max(ATTEMPT_MS_MIN, timeoutMs / 2));

/** Tracks the rounds of one call and the backoff between them. */
class Rounds {
  readonly #tried = new Set<string>();
  /**
   * For each address that timed out, the factor by which its next timeout is extended. A slow node would miss the same timeout
   * again.
   */
  #timeoutFactors: Map<string, number> | undefined;
  #backoff: Backoff | undefined;
  #last: RailkvError | undefined;
  #waitFirst = false;

  constructor(
    private readonly context: ClientContext,
    private readonly deadline: Deadline,
  ) {}

  timeoutFactor(address: string): number {
    return this.#timeoutFactors?.get(address) ?? 1;
  }

  /** Returns the next destination, after a backoff if one is due. */
  async begin<R>(plan: CallPlan<R>): Promise<Destination<R>> {
    this.deadline.throwIfEnded();
    for (;;) {
      if (this.#waitFirst) await this.#wait();
      const destination = await plan.choose(this.#tried);
      if (this.deadline.remainingMs <= 0) throw this.#last ?? this.deadline.exceeded();
      if (!this.#tried.has(destination.address)) return destination;
      this.#waitFirst = true;
    }
  }

  /** Records a failed attempt, and rethrows its error if it is not retryable. */
  async failed({ error: thrown, destination }: FailedAttempt): Promise<void> {
    const { address } = destination;
    if (!(thrown instanceof RailkvError)) throw thrown;
    if (thrown.reason === 'DEADLINE_EXCEEDED') {
      this.#timeoutFactors ??= new Map();
      this.#timeoutFactors.set(address, Math.min(TIMEOUT_FACTOR_MAX, 2 * this.timeoutFactor(address)));
    }
    const error = attemptError(thrown, address);
    if (showsUnreachable(error)) this.context.directory.markUnavailable(address);
    // Learn from the error even if this call is over, so that the next call does not try the same node in vain.
    const changed = await changedBeforeDeadline(this.deadline, destination.learn(error));
    this.#applyRetryPolicy(this.deadline.remainingMs > 1 ? error : thrown, address, changed);
  }

  /** @throws RailkvError `error`, if the error table says that it is not retryable. */
  #applyRetryPolicy(error: RailkvError, address: string, changed: boolean): void {
    this.#last = error;
    switch (error.retry) {
      case 'never':
        throw error;
      case 'elsewhere':
        if (changed) this.#tried.delete(address);
        else this.#tried.add(address);
        this.#waitFirst = false;
        return;
      case 'later':
      case 'same-id':
        this.#tried.add(address);
        this.#waitFirst = !changed;
        return;
    }
  }

  /**
   * Backs off before the next round.
   * @throws RailkvError The last error, if the delay would pass the deadline or a retry would add to an overload.
   */
  async #wait(): Promise<void> {
    const last = this.#last ?? this.deadline.exceeded();
    const { permit, pacing } = this.deadline;
    const isCovered =
      (last.reason === 'SERVER_BUSY' && permit?.coversRetry(last.retryAfterMs)) || pacing?.coversRetry(last);
    const affordable = isCovered || this.context.budget.take();
    if (!affordable && ERRORS[last.reason].grpc === RESOURCE_EXHAUSTED) throw last;
    this.#backoff ??= new Backoff(this.context.env.random);
    const waitMs = affordable
      ? this.#backoff.next(last.retryAfterMs)
      : this.#backoff.longest(last.retryAfterMs);
    if (waitMs >= this.deadline.remainingMs) throw last;
    await this.deadline.sleep(waitMs);
    this.#tried.clear();
    this.#waitFirst = false;
  }
}

/**
 * Returns true if the error may be transient. The timeout of a nested request, such as a route lookup, counts as transient while the
 * outer call's `deadline` has time left.
 */
export function isTransient(error: unknown, deadline: Deadline): error is RailkvError {
  if (!(error instanceof RailkvError)) return false;
  return error.retry !== 'never' || (error.reason === 'DEADLINE_EXCEEDED' && deadline.remainingMs > 0);
}
