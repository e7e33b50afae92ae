/** An encoded command, with the request id and expiry time that make it safe to retry. */

import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { REQUEST_ID } from '../../proto/order-limits.js';
import { reportOf } from '../../proto/order-reports.js';
import { CALLER_SHAPE } from '../../proto/principal.js';
import type { BuyerOption, CommandOptions, HoldOptions, NoPriceOption } from '../call-options.js';
import type { ClientEnv } from '../options.js';
import { makeOrderId, makeTimedId } from './request-id.js';
import type { Subject } from './unknown-outcome.js';

/** How long after its deadline a command may still run. This allows for clock skew between the client and the leader. */
const CLOCK_SLACK_MS = 60_000;
/** The server accepts an expiry at most 15 minutes ahead of its own clock. */
export const NOT_AFTER_MS_MAX = 14 * 60_000;

export type CommandBody = Omit<pb.Command.$Properties, 'requestId' | 'notAfterMs' | '$unknowns'>;

type Identity = Pick<
  CommandOptions & BuyerOption & HoldOptions,
  'requestId' | 'buyer' | 'soleAttempt' | 'room'
> &
  NoPriceOption & {
    readonly auditReason?: string;
    readonly auditSeller?: string;
    readonly soldBy?: string;
    readonly lostTicket?: boolean;
  };

/** The fields that GetOutcome needs to identify a command. */
export interface CommandIdentity {
  readonly subject: Subject;
  readonly requestId: string;
  /** When the command expires, in milliseconds since the epoch. */
  readonly notAfterMs: number;
  /** The buyer who owns the order, or an empty string for the caller itself. */
  readonly buyer: string;
}

export class Command implements CommandIdentity {
  /** True once an attempt was sent and got no response. From then on, no failure proves that the command did not run. */
  maybeDone = false;

  private constructor(
    readonly subject: Subject,
    readonly requestId: string,
    readonly notAfterMs: number,
    readonly buyer: string,
    /** The command is encoded once, so that every attempt sends identical bytes. */
    readonly bytes: Uint8Array,
    /** True if the application supplied the request id, and may therefore have sent it before. */
    readonly repeated: boolean,
    /**
     * True if an earlier attempt with this id may still arrive. The leader must then write a rejection to the Raft log, so that the
     * earlier attempt cannot succeed afterwards. The result of an id that the caller chose is then kept for 24 hours.
     */
    readonly needsRecord: boolean,
    /** Extra facts that the caller sends with the command, for the node's audit log or its waiting room check. Usually undefined. */
    readonly declared:
      | Required<Pick<Identity, 'noPrice' | 'auditReason' | 'auditSeller' | 'soldBy' | 'room' | 'lostTicket'>>
      | undefined,
  ) {}

  /**
   * @param timeoutMs The timeout of the call, from which the command's expiry is derived.
   * @throws RailkvError INVALID_REQUEST.
   */
  static of(
    env: ClientEnv,
    subject: Subject,
    body: CommandBody,
    {
      requestId: given,
      buyer = '',
      soleAttempt = false,
      noPrice = false,
      auditReason = '',
      auditSeller = '',
      soldBy = '',
      room = 0,
      lostTicket = false,
    }: Identity,
    timeoutMs: number,
    notAfterMsMin = 0,
  ): Command {
    if (given !== undefined && !REQUEST_ID.test(given)) throw notPrintable('requestId');
    if (buyer !== '' && !CALLER_SHAPE.test(buyer)) throw notPrintable('buyer');
    const validForMs = Math.min(timeoutMs + CLOCK_SLACK_MS, NOT_AFTER_MS_MAX);
    const notAfterMs = Math.max(Math.round(env.clock.wallMs() + validForMs), notAfterMsMin);
    const generateId = (): string => (body.purchase ? makeOrderId : makeTimedId)(env.random, notAfterMs);
    const requestId = reportOf(body) ? '' : (given ?? generateId());
    const bytes = pb.Command.encode({ requestId, notAfterMs, ...body }).finish();
    const repeated = given !== undefined;
    return new Command(
      subject,
      requestId,
      notAfterMs,
      buyer,
      bytes,
      repeated,
      repeated && !soleAttempt,
      noPrice || auditReason !== '' || auditSeller !== '' || soldBy !== '' || room > 0
        ? { noPrice, auditReason, auditSeller, soldBy, room, lostTicket }
        : undefined,
    );
  }

  /**
   * True for the idempotent payment and notification commands. They have no request id and no stored result, so they are simply
   * retried until a response arrives.
   */
  get isIdempotent(): boolean {
    return this.requestId === '';
  }

  /** Returns the same command with a new request id and a later expiry. */
  renewed(env: ClientEnv, timeoutMs: number, notAfterMsMin: number): Command {
    const { requestId: _id, notAfterMs: _time, ...body } = pb.Command.decode(this.bytes);
    const { subject, buyer, declared } = this;
    return Command.of(env, subject, body, { buyer, ...declared }, timeoutMs, notAfterMsMin);
  }
}

const notPrintable = (what: string): RailkvError =>
  new RailkvError('INVALID_REQUEST', `${what} must be 1 to 64 printable ASCII characters, without spaces`);
