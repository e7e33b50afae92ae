/**
 * A bidirectional gRPC stream that starts only once its channel is connected. If connecting fails, the writer therefore knows
 * that no message was sent. Only messages that are written after the stream has started may have reached the node.
 */
import {
  type Client,
  type ClientDuplexStream,
  connectivityState,
  type Metadata,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { fail } from '../../env/invariant.js';
import type { OutgoingStream } from '../client-transport.js';

/** Connecting takes a few milliseconds on a local network, so a host that takes this long is presumed dead. */
const CONNECT_MS = 2_000;

interface Codec<Q, R> {
  readonly path: string;
  requestSerialize(message: Q): Buffer;
  responseDeserialize(bytes: Buffer): R;
}

interface Events<R> {
  opened(): void;
  message(message: R): void;
  drained(): void;
  closed(error: Partial<ServiceError> | undefined): void;
}

export class BidiCall<Q, R> implements OutgoingStream<Q> {
  #call: ClientDuplexStream<Q, R> | undefined;
  #ended = false;

  constructor(
    private readonly channel: Client,
    private readonly codec: Codec<Q, R>,
    private readonly metadata: Metadata,
    private readonly events: Events<R>,
  ) {
    // Connect asynchronously, because no event may fire before the caller has the stream.
    setImmediate(() => this.#connect(Date.now() + CONNECT_MS));
  }

  write(message: Q): boolean {
    if (this.#call === undefined) fail('a message was written before the stream was open');
    return this.#call.write(message);
  }

  end(): void {
    this.#call?.end();
  }

  cancel(): void {
    this.#ended = true;
    this.#call?.cancel();
  }

  /** Waits for the connection. It does not use `waitForReady`, because that keeps waiting after a connection was refused. */
  #connect(deadline: number): void {
    if (this.#ended) return;
    const channel = this.channel.getChannel();
    const state = channel.getConnectivityState(true);
    switch (state) {
      case connectivityState.READY:
        this.#begin();
        return;
      case connectivityState.IDLE:
      case connectivityState.CONNECTING:
        channel.watchConnectivityState(state, deadline, (late) => {
          if (late === undefined) this.#connect(deadline);
          else this.#end(unavailable('no connection in time'));
        });
        return;
      case connectivityState.TRANSIENT_FAILURE:
      case connectivityState.SHUTDOWN:
        this.#end(unavailable('no connection'));
        return;
    }
  }

  #begin(): void {
    const { path, requestSerialize, responseDeserialize } = this.codec;
    const call = this.channel.makeBidiStreamRequest<Q, R>(
      path,
      requestSerialize,
      responseDeserialize,
      this.metadata,
    );
    this.#call = call;
    call.on('data', (message: R) => {
      if (!this.#ended) this.events.message(message);
    });
    call.on('drain', () => {
      if (!this.#ended) this.events.drained();
    });
    call.on('error', (error: ServiceError) => this.#end(error));
    call.on('end', () => this.#end(undefined));
    this.events.opened();
  }

  /** Reports the end only once, although grpc-js may signal it twice. */
  #end(error: Partial<ServiceError> | undefined): void {
    if (this.#ended) return;
    this.#ended = true;
    this.events.closed(error);
  }
}

function unavailable(details: string): Partial<ServiceError> {
  return Object.assign(new Error(details), { code: status.UNAVAILABLE, details });
}
