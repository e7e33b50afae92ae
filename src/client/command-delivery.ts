/** Brings commands to whoever leads their group, attempt after attempt with the same bytes, to a certain end. If a command may have
 *  been done and time runs short, GetOutcome asks what became of it, which also makes sure that it never happens later; only if
 *  that stays open too is the outcome UNKNOWN. */
import { fail } from '../env/invariant.js';
import { RailkvError } from '../proto/errors.js';
import type { pb } from '../proto/index.js';
import type { Attempt } from './client-transport.js';
import type { Route } from './cluster-types.js';
import { type Asked, Command } from './command.js';
import { type CommandAttempt, CommandStream } from './command-stream.js';
import type { ClientContext } from './context.js';
import { abortReason, type Deadline } from './deadline.js';
import { onAbort } from './on-abort.js';
import { callUntilAnswered, type Destination, type FailedAttempt } from './retrying.js';
import type { Router } from './router.js';
import type { Session } from './session.js';
import { refusalError, unknownError } from './unknown-outcome.js';

/** A leader that does not answer this long is taken for gone; the same bytes then go to whoever leads next. */
const ATTEMPT_MS = 3_000;
/** Kept of the deadline for asking what became of a command, as a share and at most. */
const SETTLE_SHARE = 0.2;
const SETTLE_MS_MAX = 2_000;

export type Answer = pb.Answer.$Properties;

/** Who hears how an attempt ended: one of the two, once. */
interface Ending {
  answered(answer: Answer): void;
  failed(error: Error): void;
}

export class CommandDelivery {
  readonly #streams = new Map<string, CommandStream>();

  constructor(
    readonly context: ClientContext,
    readonly router: Router,
    readonly session: Session,
  ) {}

  /** Until it is certain what became of the command, or the time is over. Nearly all commands of a sale end well with their first
   *  attempt, at a leader that is known: it costs one promise, since thousands wait at once, and all that each consists of is
   *  copied by the garbage collector meanwhile.
   *  @throws RailkvError UNKNOWN, or a failure that says it was not done */
  deliver(command: Command, deadline: Deadline): Promise<Answer> {
    const route = this.router.known(command.subject.key);
    const leader = route && this.context.leaders.worthAsking(route.group, NOBODY);
    if (route === undefined || leader === undefined || deadline.ended) return this.#carry(command, deadline);
    const timeoutMs = Math.min(ATTEMPT_MS, deadline.remainingMs - settleMsOf(deadline));
    const attempt = new CommandSent(this, command, route, leader, deadline.signal);
    return new Promise((resolve, reject) => {
      attempt.begin(timeoutMs, {
        answered: resolve,
        failed: (error) => {
          this.#carry(command, deadline, { error, destination: attempt }).then(resolve, reject);
        },
      });
    });
  }

  /** @param first the attempt that failed already */
  async #carry(command: Command, deadline: Deadline, first?: FailedAttempt): Promise<Answer> {
    try {
      const sendUntil = command.isStatement ? deadline : deadline.lessBy(settleMsOf(deadline));
      const answer = await this.#send(command, sendUntil, first);
      if (!command.maybeDone || answer.refusal?.reason !== 'REQUEST_EXPIRED') return answer;
      // The attempt that came too late says nothing about the one before it.
    } catch (error) {
      if (!command.maybeDone) throw error;
      if (command.isStatement || deadline.ended || !(error instanceof RailkvError))
        throw unknownError(command, error);
    }
    let settled: Answer;
    try {
      settled = await this.settle(command, deadline);
    } catch (error) {
      throw unknownError(command, error);
    }
    if (settled.refusal?.reason === 'REQUEST_EXPIRED') throw unknownError(command, undefined);
    return { ...settled, repeated: true }; // it is the answer that the id was given before
  }

  /** Asks what became of a command. @returns the answer that its id has */
  async settle({ subject, requestId, notAfterMs, buyer }: Asked, deadline: Deadline): Promise<Answer> {
    const getOutcome = { ...subject.outcomeOf, askedRequestId: requestId, askedNotAfterMs: notAfterMs };
    const { env } = this.context;
    const question = Command.of(env, subject, { getOutcome }, { buyer }, deadline.timeoutMs);
    const { asked, refusal } = await this.#send(question, deadline);
    if (asked) return asked;
    // A question that was itself refused leaves the matter open.
    throw refusalError(refusal ?? { reason: 'INTERNAL', message: 'no outcome came' }, question.requestId);
  }

  close(): void {
    for (const stream of this.#streams.values()) stream.close();
    this.#streams.clear();
  }

  streamTo(address: string): CommandStream {
    const known = this.#streams.get(address);
    if (known !== undefined) return known;
    const { transport, env } = this.context;
    const stream = new CommandStream(transport, env.clock, address, () => this.context.metadata);
    this.#streams.set(address, stream);
    return stream;
  }

  #send(command: Command, deadline: Deadline, first?: FailedAttempt): Promise<Answer> {
    const { key } = command.subject;
    const { directory, leaders } = this.context;
    const to = (route: Route, address: string) =>
      new CommandSent(this, command, route, address, deadline.signal);
    return callUntilAnswered(
      this.context,
      deadline,
      {
        attemptTimeoutMs: ATTEMPT_MS,
        choose: async (tried) => {
          const route = await this.router.routeFor(key, deadline);
          const leader = leaders.worthAsking(route.group, tried);
          if (leader !== undefined) return to(route, leader);
          const located = await this.router.located(key, deadline);
          const address =
            leaders.worthAsking(located.route.group, tried) ?? directory.pick(located.addresses, tried);
          if (address === undefined) fail('whoever is located has an address');
          return to(located.route, address);
        },
      },
      first,
    );
  }
}

/** One attempt at a command, over the stream to one node. */
class CommandSent implements Destination<Answer>, CommandAttempt {
  expiresMs = 0;
  #ending: Ending | undefined;
  #stopHearing: (() => void) | undefined;

  constructor(
    private readonly delivery: CommandDelivery,
    private readonly command: Command,
    private readonly route: Route,
    readonly address: string,
    private readonly signal: AbortSignal | undefined,
  ) {}

  get bytes(): Uint8Array {
    return this.command.bytes;
  }

  get routed(): pb.Routed.$Properties {
    const { group, epoch } = this.route;
    const { maybeDone, needsRecord, buyer } = this.command;
    return { group, epoch, maybeDone: maybeDone || needsRecord, buyer };
  }

  send({ timeoutMs }: Attempt): Promise<Answer> {
    return new Promise((answered, failed) => this.begin(timeoutMs, { answered, failed }));
  }

  begin(timeoutMs: number, ending: Ending): void {
    this.#ending = ending;
    this.expiresMs = this.delivery.context.env.clock.monotonicMs() + Math.max(1, timeoutMs);
    const stream = this.delivery.streamTo(this.address);
    if (this.signal !== undefined) this.#stopHearing = onAbort(this.signal, () => this.#abort(stream));
    stream.submit(this);
  }

  answered(answer: Answer): void {
    const { context, session } = this.delivery;
    this.#stopHearing?.();
    session.saw(answer.position?.group ?? this.route.group, answer.position?.index ?? 0);
    context.directory.markWell(this.address);
    context.leaders.answered(this.route, this.address);
    this.#ending?.answered(answer);
  }

  failed(error: Error): void {
    this.#stopHearing?.();
    this.#ending?.failed(error);
  }

  learn(error: RailkvError): boolean | Promise<boolean> {
    if (error.retry === 'same-id') this.command.maybeDone = true;
    return this.delivery.router.learn(error, this.route, this.address);
  }

  #abort(stream: CommandStream): void {
    const reason = abortReason(this.signal);
    const notWritten = stream.withdraw(this);
    this.failed(
      notWritten ? reason : new RailkvError('UNKNOWN', 'aborted after it was sent', { cause: reason }),
    );
  }
}

const NOBODY: ReadonlySet<string> = new Set();

const settleMsOf = ({ timeoutMs }: Deadline): number => Math.min(SETTLE_MS_MAX, timeoutMs * SETTLE_SHARE);
