/**
 * Bidirectional gRPC streams that carry batches of requests, and return the responses in any order.
 *
 * Both directions are bounded. The server stops reading a stream while it has too many unanswered requests or too many unsent
 * responses, and it resets a stream whose client reads no responses for too long. The contents of a batch are left to a
 * `TakeBatch` function.
 */
import type { ServerDuplexStream, StatusObject } from '@grpc/grpc-js';
import { RailkvError } from '../../proto/errors.js';
import { withNothingRead } from '../../proto/nothing-read.js';
import type { Caller } from '../../proto/principal.js';
import { failureFromError } from '../../proto/status-details.js';
import { failureOf } from '../failure.js';
import { grpcStatus } from './call-status.js';
import { resetStream, widenWindow } from './http2-stream.js';
import type { HandlerParts } from './method-handlers.js';
import { SendBuffer } from './send-buffer.js';

export interface StreamLimits {
  /** The maximum number of commands or queries in one message. */
  readonly batchCommands: number;
  /** The number of unanswered requests at which the server stops reading a stream. */
  readonly streamCommands: number;
  /** The bytes of unsent responses at which the server stops reading a stream. */
  readonly streamReplies: number;
  /** A stream is reset if its client reads no responses for this many milliseconds. */
  readonly streamStall: number;
}

/** Responses are merged into messages of about this size, well below the 4 MiB that gRPC clients accept by default. */
export const REPLY_BYTES = 512 * 1_024;

/** The HTTP/2 receive window. It lets a client send about 2,000 purchases per round trip, or per event loop turn if the node is busy. */
const WINDOW_BYTES = 256 * 1_024;

type Call = ServerDuplexStream<Buffer, Buffer>;

/** Handles one incoming message, and must reply exactly once to each request in it. If it throws, the stream ends with that error. */
export type TakeBatch = (bytes: Buffer) => void;

/** Accepts and tracks the open streams of one gRPC method. */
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

  /** Closes streams that have stalled or whose credentials have become invalid. It must be called periodically. */
  sweep(): void {
    for (const stream of this.#open) {
      stream.checkStall();
      stream.checkCaller();
    }
  }

  /** Stops reading new requests. Each stream ends once its pending requests have been answered. */
  drain(): void {
    this.#draining = true;
    for (const stream of this.#open) stream.drain();
  }
}

export class BatchStream {
  /** The client's address and port. */
  readonly from: string;
  /** Called exactly once when the stream ends, for any reason. */
  ended: () => void = () => {};
  readonly #outbox: SendBuffer;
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
    this.#outbox = new SendBuffer(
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

  /**
   * Registers the requests of one message as awaiting replies.
   * @throws RailkvError INVALID_REQUEST if the message has more requests than `batchCommands`.
   */
  expect(requests: number): void {
    const { batchCommands } = this.limits;
    if (requests > batchCommands)
      throw new RailkvError(
        'INVALID_REQUEST',
        `the batch has ${requests} requests, but at most ${batchCommands} fit into one message: split it`,
      );
    this.#unanswered += requests;
  }

  /**
   * Queues encoded response messages, in order.
   * @param answered The total number of requests that the messages answer.
   */
  reply(answered: number, messages: readonly Buffer[]): void {
    this.#unanswered -= answered;
    if (this.#ended) return;
    for (const message of messages) this.#outbox.push(message);
    this.#settle();
  }

  get unanswered(): number {
    return this.#unanswered;
  }

  /** Pauses the stream after the message that is being handled. Returns a function that resumes it. */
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
      `the stream was closed because the client read no responses for ${this.limits.streamStall} ms: retry with the same request ids`,
    );
    this.parts.log.warn(
      { caller: this.caller.id, bytes: this.#outbox.queuedBytes },
      'stream closed because the client stopped reading',
    );
    const { call } = this;
    this.#finish('SERVER_BUSY');
    resetStream(call, grpcStatus(failureFromError(error)));
  }

  /** Ends the stream if its credentials have expired or were revoked. Checking on each message alone would miss idle streams. */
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

  /** Resumes reading if the stream is below its limits again, and ends a closing stream once all responses are sent. */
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
        new RailkvError(
          'SHUTTING_DOWN',
          'this server is shutting down and has answered every request that it read: use another server',
        ),
      );
    }
  }

  /** Ends the stream with an error status. Responses that were already written are sent before the status. */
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
