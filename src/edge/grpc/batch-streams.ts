/** Streams of batches: requests in, answers out in any order. Bounded on both sides: while too much is unanswered or too many
 *  answers are untaken, a stream is read no further; a client that takes none of its answers for a while is cut. What a batch
 *  holds is for whoever takes it. */
import type { ServerDuplexStream, StatusObject } from '@grpc/grpc-js';
import { RailkvError } from '../../proto/errors.js';
import { withNothingRead } from '../../proto/nothing-read.js';
import type { Caller } from '../../proto/principal.js';
import { failureFromError } from '../../proto/status-details.js';
import { failureOf } from '../failure.js';
import { grpcStatus } from './call-status.js';
import { cutStream, widenWindow } from './http2-stream.js';
import type { HandlerParts } from './method-handlers.js';
import { Outbox } from './outbox.js';

export interface StreamLimits {
  /** Commands or queries in one message. */
  readonly batchCommands: number;
  /** Unanswered. */
  readonly streamCommands: number;
  /** Bytes of answers that are not taken. */
  readonly streamReplies: number;
  /** ms */
  readonly streamStall: number;
}

/** What one message of answers is gathered up to: well below the 4 MiB that gRPC clients accept by default. */
export const REPLY_BYTES = 512 * 1_024;

/** What a caller may have under way unread: some 2,000 purchases for each round trip, or turn of a busy node. */
const WINDOW_BYTES = 256 * 1_024;

type Call = ServerDuplexStream<Buffer, Buffer>;

/** Takes one message in, and answers each request in it once, through the stream. @throws what ends the stream */
export type TakeBatch = (bytes: Buffer) => void;

/** All streams of one method. */
export class BatchStreams {
  readonly #open = new Set<BatchStream>();
  #draining = false;

  constructor(
    private readonly path: string,
    private readonly parts: HandlerParts,
    private readonly limits: StreamLimits,
    private readonly taker: (stream: BatchStream) => TakeBatch,
  ) {}

  get count(): number {
    return this.#open.size;
  }

  readonly handler = (call: Call): void => {
    const { path, parts, limits } = this;
    const startedMs = parts.clock.monotonicMs();
    try {
      parts.checkOpen();
      const { caller } = parts.contexts.of(call);
      widenWindow(call, WINDOW_BYTES);
      const stream = new BatchStream(call, caller, path, parts, limits, this.taker, (reason) => {
        this.#open.delete(stream);
        parts.ended(path, reason, parts.clock.monotonicMs() - startedMs);
      });
      this.#open.add(stream);
      if (this.#draining) stream.drain();
    } catch (error) {
      const failure = failureOf(error, parts.log, { path });
      parts.ended(path, failure.reason ?? 'INTERNAL', 0);
      call.emit('error', grpcStatus(withNothingRead(failure)));
    }
  };

  /** Called at a steady pace. */
  sweep(): void {
    for (const stream of this.#open) {
      stream.checkStall();
      stream.checkCaller();
    }
  }

  /** Reads no more; each stream ends once what it has is answered. */
  drain(): void {
    this.#draining = true;
    for (const stream of this.#open) stream.drain();
  }
}

export class BatchStream {
  /** Address and port of the other side. */
  readonly from: string;
  /** Called once, however it ends. */
  ended: () => void = () => {};
  readonly #outbox: Outbox;
  readonly #take: TakeBatch;
  #unanswered = 0;
  #paused = false;
  #held = false;
  #halfClosed = false;
  #draining = false;
  #ended = false;

  constructor(
    private readonly call: Call,
    readonly caller: Caller,
    private readonly path: string,
    private readonly parts: HandlerParts,
    private readonly limits: StreamLimits,
    taker: (stream: BatchStream) => TakeBatch,
    private readonly onEnd: (reason: string) => void,
  ) {
    this.from = call.getPeer();
    this.#take = taker(this);
    this.#outbox = new Outbox(
      (message, done) => call.write(message, done),
      REPLY_BYTES,
      parts.clock.monotonicMs,
      () => this.#settle(),
    );
    call.on('data', (bytes: Buffer) => this.#receive(bytes));
    call.on('end', () => {
      this.#halfClosed = true;
      this.#settle();
    });
    call.on('cancelled', () => this.#finish('CANCELLED'));
    call.on('close', () => this.#finish('CANCELLED'));
  }

  /** So many requests will be answered. @throws RailkvError INVALID_REQUEST when they are too many for one message */
  expect(requests: number): void {
    const { batchCommands } = this.limits;
    if (requests > batchCommands)
      throw new RailkvError(
        'INVALID_REQUEST',
        `a batch of ${requests}: at most ${batchCommands} go into one message`,
      );
    this.#unanswered += requests;
  }

  /** So many were answered: an encoded message for each part, in order. */
  reply(answered: number, messages: readonly Buffer[]): void {
    this.#unanswered -= answered;
    if (this.#ended) return;
    for (const message of messages) this.#outbox.push(message);
    this.#settle();
  }

  get unanswered(): number {
    return this.#unanswered;
  }

  /** The message that is being taken is the last for now. @returns how to read on */
  hold(): () => void {
    this.#held = true;
    return () => {
      this.#held = false;
      this.#settle();
    };
  }

  checkStall(): void {
    if (this.#ended || this.#outbox.stalledMs < this.limits.streamStall) return;
    const error = new RailkvError(
      'SERVER_BUSY',
      `the client took none of its answers for ${this.limits.streamStall} ms: the stream is cut; ask again with the same request ids`,
    );
    this.parts.log.warn(
      { caller: this.caller.id, bytes: this.#outbox.queuedBytes },
      'cut a stream that is not read',
    );
    const { call } = this;
    this.#finish('SERVER_BUSY');
    cutStream(call, grpcStatus(failureFromError(error)));
  }

  /** One on which nothing is said shall not stay open either. */
  checkCaller(): void {
    if (this.#ended) return;
    try {
      this.parts.contexts.checkCurrent(this.call);
    } catch (error) {
      this.fail(error);
    }
  }

  drain(): void {
    this.#draining = true;
    this.call.pause();
    this.#settle();
  }

  #receive(bytes: Buffer): void {
    if (this.#ended || this.#draining) return;
    try {
      this.parts.contexts.checkCurrent(this.call);
      this.#take(bytes);
    } catch (error) {
      this.fail(error);
    }
    if (this.#isFull() && !this.#paused && !this.#ended) {
      this.#paused = true;
      this.call.pause();
    }
  }

  #isFull(): boolean {
    return (
      this.#held ||
      this.#unanswered >= this.limits.streamCommands ||
      this.#outbox.queuedBytes >= this.limits.streamReplies
    );
  }

  /** Reads on where there is room again, and ends when there is nothing left to do. */
  #settle(): void {
    if (this.#ended) return;
    if (this.#paused && !this.#draining && !this.#isFull()) {
      this.#paused = false;
      this.call.resume();
    }
    if (this.#unanswered > 0 || this.#outbox.queuedBytes > 0) return;
    if (this.#halfClosed) {
      this.#finish('OK');
      this.call.end();
    } else if (this.#draining) {
      this.fail(
        new RailkvError('SHUTTING_DOWN', 'this server stops: everything sent was answered; go on elsewhere'),
      );
    }
  }

  /** Answers already written still go out before the status. */
  fail(error: unknown): void {
    if (this.#ended) return;
    const failure = failureOf(error, this.parts.log, { path: this.path });
    const status: StatusObject = grpcStatus(failure);
    this.#finish(failure.reason ?? 'INTERNAL');
    this.call.emit('error', status);
  }

  #finish(reason: string): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#outbox.close();
    this.ended();
    this.onEnd(reason);
  }
}
