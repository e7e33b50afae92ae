/** A command: what is wanted, with the identity and the latest time that make it safe to send again. */
import { RailkvError } from '../proto/errors.js';
import { pb } from '../proto/index.js';
import { reportOf } from '../proto/order-reports.js';
import { CALLER_SHAPE } from '../proto/principal.js';
import type { BuyerOption, CommandOptions } from './call-options.js';
import type { HoldOptions } from './ledger-api.js';
import type { ClientEnv } from './options.js';
import { makeOrderId, makeTimedId } from './request-id.js';
import type { Subject } from './unknown-outcome.js';

/** How much later than its deadline a command may still be executed: what the clocks of client and leader may differ. */
const CLOCK_SLACK_MS = 60_000;
/** The server takes no more than 15 minutes, by its own clock. */
export const NOT_AFTER_MS_MAX = 14 * 60_000;

const REQUEST_ID = /^[\x21-\x7e]{1,64}$/;

export type CommandBody = Omit<pb.Command.$Properties, 'requestId' | 'notAfterMs' | '$unknowns'>;

type Identity = Pick<CommandOptions & BuyerOption & HoldOptions, 'requestId' | 'buyer' | 'soleAttempt'>;

/** What it takes to ask what became of a command. */
export interface Asked {
  readonly subject: Subject;
  readonly requestId: string;
  /** Wall clock. */
  readonly notAfterMs: number;
  /** Whose order it is; empty: the caller's own. */
  readonly buyer: string;
}

export class Command implements Asked {
  /** Some attempt was sent and not answered: from here on, no failure says that the command was not done. */
  maybeDone = false;

  private constructor(
    readonly subject: Subject,
    readonly requestId: string,
    readonly notAfterMs: number,
    readonly buyer: string,
    /** Encoded once: every attempt sends these bytes. */
    readonly bytes: Uint8Array,
    /** The application may have sent this id before. */
    readonly repeated: boolean,
    /** An earlier attempt of the application with this id may still arrive, so a refusal must be recorded in the log. */
    readonly needsRecord: boolean,
  ) {}

  /** @param timeoutMs of the call  @throws RailkvError INVALID_REQUEST */
  static of(
    env: ClientEnv,
    subject: Subject,
    body: CommandBody,
    { requestId: given, buyer = '', soleAttempt = false }: Identity,
    timeoutMs: number,
    notAfterMsMin = 0,
  ): Command {
    if (given !== undefined && !REQUEST_ID.test(given)) throw notPrintable('requestId');
    if (buyer !== '' && !CALLER_SHAPE.test(buyer)) throw notPrintable('buyer');
    const lifeMs = Math.min(timeoutMs + CLOCK_SLACK_MS, NOT_AFTER_MS_MAX);
    const notAfterMs = Math.max(Math.round(env.clock.wallMs() + lifeMs), notAfterMsMin);
    const made = (): string =>
      body.purchase ? makeOrderId(env.random) : makeTimedId(env.random, notAfterMs);
    const requestId = reportOf(body) ? '' : (given ?? made());
    const bytes = pb.Command.encode({ requestId, notAfterMs, ...body }).finish();
    const repeated = given !== undefined;
    return new Command(subject, requestId, notAfterMs, buyer, bytes, repeated, repeated && !soleAttempt);
  }

  /** Nobody keeps what became of it: it is said again until somebody answers. */
  get isStatement(): boolean {
    return this.requestId === '';
  }

  /** The same wish with another identity, which may run until later. */
  renewed(env: ClientEnv, timeoutMs: number, notAfterMsMin: number): Command {
    const { requestId: _id, notAfterMs: _time, ...body } = pb.Command.decode(this.bytes);
    return Command.of(env, this.subject, body, { buyer: this.buyer }, timeoutMs, notAfterMsMin);
  }
}

const notPrintable = (what: string): RailkvError =>
  new RailkvError('INVALID_REQUEST', `${what} must be 1 to 64 printable ASCII characters, without blanks`);
