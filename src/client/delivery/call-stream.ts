/**
 * Multiplexes this client's unary calls to one address over a shared stream: Tickets.QueryStream for a node, or Calls.Stream for
 * a service process.
 */

import type { Clock } from '../../env/env.js';
import { abortReason, onAbort } from '../../env/on-abort.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { type Method, queryName, type TICKETS } from '../../proto/services.js';
import { errorFromFailure } from '../../proto/status-details.js';
import type {
  Attempt,
  CallMetadata,
  ClientTransport,
  OutgoingStream,
  StreamEvents,
} from '../client-transport.js';
import { type Numbered, type SharedRequest, SharedStream } from './shared-stream.js';

interface StreamedCall extends SharedRequest {
  /** The method's name on the stream, such as `Tickets/GetRun`. */
  readonly method: string;
  answered(response: Uint8Array): void;
}

export class CallStream extends SharedStream<StreamedCall, pb.QueryReply> {
  /** @param streamMethod The streaming method that carries the calls. */
  constructor(
    private readonly streamMethod: typeof TICKETS.queryStream,
    transport: ClientTransport,
    clock: Clock,
    address: string,
    metadata: () => CallMetadata,
  ) {
    super(transport, clock, address, metadata);
  }

  /**
   * @throws The same errors as `ClientTransport.unary`. NOT_IMPLEMENTED can also mean that the transport lacks the stream, in which
   *   case the call had no effect.
   */
  async call<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    request: Q,
    { timeoutMs, signal }: Attempt,
  ): Promise<DR> {
    if (signal?.aborted === true) throw abortReason(signal);
    const response = await new Promise<Uint8Array>((resolve, reject) => {
      const call: StreamedCall = {
        method: queryName(method),
        bytes: method.requestSerialize(request),
        expiresMs: this.clock.monotonicMs() + timeoutMs,
        answered: (bytes) => {
          stopListening();
          resolve(bytes);
        },
        failed: (error) => {
          stopListening();
          reject(error);
        },
      };
      const stopListening = onAbort(signal, () => {
        this.withdraw(call);
        reject(abortReason(signal));
      });
      this.submit(call);
    });
    return method.responseDeserialize(response as Buffer);
  }

  protected open(
    events: StreamEvents<readonly pb.QueryReply[]>,
  ): OutgoingStream<readonly Numbered<StreamedCall>[]> {
    return this.begin(
      this.streamMethod,
      events,
      (calls) => ({ queries: calls.map((call) => this.#encoded(call)) }),
      ({ replies }) => replies,
    );
  }

  #encoded({ sequence, request }: Numbered<StreamedCall>): pb.Query {
    const { method, bytes, expiresMs } = request;
    const timeoutMs = Math.max(1, Math.ceil(expiresMs - this.clock.monotonicMs()));
    return { sequence, method, request: bytes, timeoutMs };
  }

  protected deliverResponse(call: StreamedCall, { response, failure }: pb.QueryReply): void {
    if (failure) call.failed(errorFromFailure(failure));
    else call.answered(response);
  }

  /** Builds the error for a call that got no response, with the same error reason that a unary call would have. */
  protected unanswered(why: string, cause?: RailkvError): RailkvError {
    const reason = cause === undefined ? 'DEADLINE_EXCEEDED' : 'UNREACHABLE';
    return new RailkvError(reason, `the request was sent to ${this.address}, but ${why}`, cause && { cause });
  }
}
