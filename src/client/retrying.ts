/** One call over many attempts. Every decision comes from the table of reasons (src/proto/errors.ts): fail, go elsewhere at
 *  once, or wait first. Within one round no address is tried twice; a wait begins the next round. */
import { ERRORS, RailkvError } from '../proto/errors.js';
import { Backoff } from './backoff.js';
import type { Attempt } from './client-transport.js';
import type { ClientContext } from './context.js';
import type { Deadline } from './deadline.js';

/** Where one attempt goes. */
export interface Destination<R> {
  readonly address: string;
  /** @throws RailkvError; anything else ends the call */
  send(attempt: Attempt): Promise<R>;
  /** Takes what an error says of routes and leaders, or what others say of them because of it. What it throws ends the call.
   *  @returns whether the picture changed, so that somebody is worth asking at once */
  learn(error: RailkvError): boolean | Promise<boolean>;
}

export interface CallPlan<R> {
  /** An attempt at a node that does not answer is given up after this, ms; the next one there after twice as long. */
  readonly attemptTimeoutMs: number;
  /** Where to next; prefers an address not `tried` in this round. */
  choose(tried: ReadonlySet<string>): Promise<Destination<R>>;
}

/** An attempt that was made before others were thought of. */
export interface FailedAttempt {
  readonly error: unknown;
  readonly destination: Pick<Destination<unknown>, 'address' | 'learn'>;
}

const RESOURCE_EXHAUSTED = 8;
const PATIENCE_MAX = 4;

/** @param first the attempt that failed already
 *  @throws RailkvError the last attempt's, when the deadline, the retry budget or the table ends the call */
export async function callUntilAnswered<R>(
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
      const timeoutMs = plan.attemptTimeoutMs * rounds.patienceWith(destination.address);
      const answer = await destination.send(deadline.attempt(context.metadata, timeoutMs));
      context.directory.markWell(destination.address);
      return answer;
    } catch (error) {
      await rounds.failed({ error, destination });
    }
  }
}

/** What was not learned by the end of the call changes nothing. */
async function inTime(deadline: Deadline, changed: boolean | Promise<boolean>): Promise<boolean> {
  return typeof changed === 'boolean' ? changed : await deadline.wait(changed).catch(() => false);
}

/** An attempt that took too long says that this node does not answer. */
function attemptError(error: RailkvError, address: string): RailkvError {
  if (error.reason !== 'DEADLINE_EXCEEDED') return error;
  return new RailkvError('UNREACHABLE', `${address} did not answer in time`, { cause: error });
}

/** Rounds of attempts, with waits between them. */
class Rounds {
  readonly #tried = new Set<string>();
  /** Of those who did not answer in time: they may only be slow, and would be too late again. */
  #patience: Map<string, number> | undefined;
  #backoff: Backoff | undefined;
  #last: RailkvError | undefined;
  #waitFirst = false;

  constructor(
    private readonly context: ClientContext,
    private readonly deadline: Deadline,
  ) {}

  patienceWith(address: string): number {
    return this.#patience?.get(address) ?? 1;
  }

  /** The next destination, after a wait when one is due. */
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

  /** @throws the error, when the table says that trying again is no use */
  async failed({ error: thrown, destination }: FailedAttempt): Promise<void> {
    const { address } = destination;
    if (!(thrown instanceof RailkvError)) throw thrown;
    if (thrown.reason === 'DEADLINE_EXCEEDED') {
      this.#patience ??= new Map();
      this.#patience.set(address, Math.min(PATIENCE_MAX, 2 * this.patienceWith(address)));
    }
    const error = attemptError(thrown, address);
    if (error.reason === 'UNREACHABLE') this.context.directory.markAway(address);
    // Also where the call is over: the next one would ask the same node in vain.
    const changed = await inTime(this.deadline, destination.learn(error));
    this.#note(this.deadline.remainingMs > 1 ? error : thrown, address, changed);
  }

  /** @throws RailkvError `error` when the table says that trying again is no use */
  #note(error: RailkvError, address: string, changed: boolean): void {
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

  /** @throws RailkvError the last one, when the wait would outlast the deadline or add to an overload */
  async #wait(): Promise<void> {
    const last = this.#last ?? this.deadline.exceeded();
    const affordable = this.context.budget.take();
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

/** Whether asking again may help. A question's own time may be over while the call that needs the answer still has some. */
export function mayPass(error: unknown, deadline: Deadline): error is RailkvError {
  if (!(error instanceof RailkvError)) return false;
  return error.retry !== 'never' || (error.reason === 'DEADLINE_EXCEEDED' && deadline.remainingMs > 0);
}
