/**
 * A bidirectional gRPC stream that starts only once its channel is connected. If connecting fails, the writer therefore knows
 * that no message was sent. Only messages that are written after the stream has started may have reached the node.
 */
import {
  type Client,
  type ClientDuplexStream,
  type Metadata,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { fail } from '../../env/invariant.js';
import type { OutgoingStream } from '../client-transport.js';
import { CONNECT_MS, type Connection, isConnected } from './connection.js';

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
  #stopWaiting: (() => void) | undefined;

  constructor(
    connection: Connection,
    private readonly codec: Codec<Q, R>,
    private readonly metadata: Metadata,
    private readonly events: Events<R>,
  ) {
    // Connect asynchronously, because no event may fire before the caller has the stream.
    setImmediate(() => this.#connect(connection));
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
    this.#stopWaiting?.();
    this.#call?.cancel();
  }

  #connect(connection: Connection): void {
    if (this.#ended) return;
    this.#stopWaiting = connection.wait(CONNECT_MS, (channel) => {
      if (channel === undefined) this.#end(unavailable('no connection in time'));
      else if (isConnected(channel)) this.#begin(channel);
      else this.#end(unavailable('no connection'));
    });
  }

  #begin(channel: Client): void {
    const { path, requestSerialize, responseDeserialize } = this.codec;
    const call = channel.makeBidiStreamRequest<Q, R>(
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
