/** The unary calls of this client to one address that share a stream: Tickets.QueryStream to a node, Calls.Stream to a process of
 *  services. */
import type { Clock } from '../env/env.js';
import { RailkvError } from '../proto/errors.js';
import type { pb } from '../proto/index.js';
import { type Method, queryName, type TICKETS } from '../proto/services.js';
import { errorFromFailure } from '../proto/status-details.js';
import type {
  Attempt,
  CallMetadata,
  ClientTransport,
  OutgoingStream,
  StreamEvents,
} from './client-transport.js';
import { abortReason } from './deadline.js';
import { onAbort } from './on-abort.js';
import { type Numbered, type SharedRequest, SharedStream } from './shared-stream.js';

interface StreamedCall extends SharedRequest {
  /** As the stream names it. */
  readonly method: string;
  answered(response: Uint8Array): void;
}

export class CallStream extends SharedStream<StreamedCall, pb.QueryReply.$Properties> {
  /** @param carrier the streaming method */
  constructor(
    private readonly carrier: typeof TICKETS.queryStream,
    transport: ClientTransport,
    clock: Clock,
    address: string,
    metadata: () => CallMetadata,
  ) {
    super(transport, clock, address, metadata);
  }

  /** @throws as `ClientTransport.unary`; NOT_IMPLEMENTED also if the server lacks the stream, in which case nothing was done */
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
          stopHearing();
          resolve(bytes);
        },
        failed: (error) => {
          stopHearing();
          reject(error);
        },
      };
      const stopHearing = onAbort(signal, () => {
        this.withdraw(call);
        reject(abortReason(signal));
      });
      this.submit(call);
    });
    return method.responseDeserialize(response as Buffer);
  }

  protected open(
    events: StreamEvents<readonly pb.QueryReply.$Properties[]>,
  ): OutgoingStream<readonly Numbered<StreamedCall>[]> {
    return this.begin(
      this.carrier,
      events,
      (calls) => ({ queries: calls.map((call) => this.#encoded(call)) }),
      ({ replies }) => replies,
    );
  }

  #encoded({ sequence, request }: Numbered<StreamedCall>): pb.Query.$Properties {
    const { method, bytes, expiresMs } = request;
    const timeoutMs = Math.max(1, Math.ceil(expiresMs - this.clock.monotonicMs()));
    return { sequence, method, request: bytes, timeoutMs };
  }

  protected tell(call: StreamedCall, { response, failure }: pb.QueryReply.$Properties): void {
    if (failure) call.failed(errorFromFailure(failure));
    else call.answered(response ?? NOTHING);
  }

  /** The same reasons as a unary call fails with. */
  protected unanswered(why: string, cause?: RailkvError): RailkvError {
    const reason = cause === undefined ? 'DEADLINE_EXCEEDED' : 'UNREACHABLE';
    return new RailkvError(reason, `${this.address} was asked, and ${why}`, cause && { cause });
  }
}

const NOTHING = new Uint8Array(0);
