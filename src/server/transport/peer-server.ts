/**
 * The listener for other nodes. It has its own port and limits, separate from the client listener, and serves only the Peer
 * service. A call is trusted only after its Hello has been accepted.
 */
import type { ServerDuplexStream, ServerWritableStream } from '@grpc/grpc-js';
import { failureOf } from '../../edge/failure.js';
import { grpcStatus } from '../../edge/grpc/call-status.js';
import { widenWindow } from '../../edge/grpc/http2-stream.js';
import { GrpcListener } from '../../edge/grpc/listener.js';
import { asBytes, decodeRequest, writeAll } from '../../edge/grpc/method-handlers.js';
import type { Env } from '../../env/env.js';
import type { pb } from '../../proto/index.js';
import { PEER } from '../../proto/services.js';
import { splitDelta } from '../../shard/placement-parts.js';
import type { HelloRefusal, PeerHandlers } from '../peer-transport.js';
import { errorFromRefusal, helloOf, protocolError } from './handshake.js';
import { PEER_KEEPALIVE, WINDOW_BYTES } from './peer-channel.js';
import { checkShown, type PeerTls, peerTlsPolicy } from './peer-tls.js';

export const PEER_CONNECTIONS_MAX = 1_024; // each peer opens two
const STREAMS_MAX = 256;
const IDLE_MS = 24 * 3_600_000; // effectively unlimited, because the dialling side closes idle connections
const SILENT_MS = 10_000;
/**
 * How long connections stay open after a CA is removed from the trusted set. They are closed immediately, so that each peer
 * redials and its certificate is checked again.
 */
const DISTRUSTED_MS = 0;

type Exchange = ServerDuplexStream<Buffer, Buffer>;

interface Accepted {
  readonly nodeId: string;
  readonly incarnation: number;
}

export class PeerServer {
  readonly #listener: GrpcListener;
  /** The newest stream from each node. An older stream is closed, because frames of the two would otherwise interleave. */
  readonly #streams = new Map<string, Exchange>();

  constructor(
    private readonly handlers: PeerHandlers,
    private readonly env: Env,
    messageBytesMax: number,
    private readonly tls?: PeerTls,
    connectionsMax = PEER_CONNECTIONS_MAX,
  ) {
    this.#listener = new GrpcListener(
      {
        connections: connectionsMax,
        streams: STREAMS_MAX,
        messageBytes: messageBytesMax,
        idleMs: IDLE_MS,
        silentMs: SILENT_MS,
        distrustedMs: DISTRUSTED_MS,
      },
      {
        env,
        next: 'check that no client uses the peer address, or raise the limit of open files',
      },
      PEER_KEEPALIVE,
      tls &&
        peerTlsPolicy(tls, (from, why) =>
          env.log.warn({ from, why }, 'refused a connection to the peer listener'),
        ),
    );
    this.#listener.addService(
      {
        exchange: asBytes(PEER.exchange),
        pullSnapshot: asBytes(PEER.pullSnapshot),
        pullPlacementParts: asBytes(PEER.pullPlacementParts),
      },
      {
        exchange: (call: Exchange) => this.#exchange(call),
        pullSnapshot: (call: ServerWritableStream<Buffer, Buffer>) => void this.#pullSnapshot(call),
        pullPlacementParts: (call: ServerWritableStream<Buffer, Buffer>) =>
          void this.#pullPlacementParts(call),
      },
    );
  }

  /**
   * @returns The bound address.
   * @throws ListenError
   */
  listen(address: string): Promise<string> {
    return this.#listener.listen(address, 'peers');
  }

  /** Closes without draining, because Raft tolerates lost frames. */
  close(): Promise<void> {
    return this.#listener.close(0);
  }

  /** Whether a node has a stream open to this one. */
  hasStreamFrom(nodeId: string): boolean {
    return this.#streams.has(nodeId);
  }

  /** Closes the stream of a node that was accepted earlier and is now rejected. */
  refuse(nodeId: string, refusal: HelloRefusal): void {
    const call = this.#streams.get(nodeId);
    if (call === undefined) return;
    this.#streams.delete(nodeId);
    this.#fail(call, errorFromRefusal(refusal), PEER.exchange.path);
  }

  #exchange(call: Exchange): void {
    let from: Accepted | undefined;
    let ended = false;
    call.on('data', (bytes: Buffer) => {
      if (ended) return;
      let frame: pb.PeerFrame | undefined;
      try {
        frame = decodeRequest(PEER.exchange.requestDeserialize, bytes);
        if (from === undefined) {
          from = this.#accept(call, frame);
          return;
        }
      } catch (error) {
        ended = true;
        this.#fail(call, error, PEER.exchange.path);
        return;
      }
      // This is outside the try block, because an exception from the host is a broken invariant and must not be sent to the peer.
      this.handlers.frame(from.nodeId, from.incarnation, frame);
    });
    const gone = (): void => {
      ended = true;
      if (from && this.#streams.get(from.nodeId) === call) this.#streams.delete(from.nodeId);
    };
    call.on('cancelled', gone);
    call.on('close', gone);
    call.on('end', () => call.end());
  }

  /** @throws RailkvError PEER_REFUSED */
  #accept(call: Exchange, frame: pb.PeerFrame): Accepted {
    const { hello } = frame;
    if (!hello?.nodeId) throw protocolError('the first frame of a stream has to be a Hello');
    this.#checkHello(call, hello);
    widenWindow(call, WINDOW_BYTES);
    this.#streams.get(hello.nodeId)?.end();
    this.#streams.set(hello.nodeId, call);
    call.write(PEER.exchange.responseSerialize({ hello: this.handlers.hello(hello.nodeId) }));
    return { nodeId: hello.nodeId, incarnation: hello.incarnation };
  }

  async #pullSnapshot(call: ServerWritableStream<Buffer, Buffer>): Promise<void> {
    const method = PEER.pullSnapshot;
    try {
      this.#checkHello(call, helloOf(call.metadata));
      const request = decodeRequest(method.requestDeserialize, call.request);
      await writeAll(call, this.handlers.pullSnapshot(request), method.responseSerialize);
      call.end();
    } catch (error) {
      this.#fail(call, error, method.path);
    }
  }

  async #pullPlacementParts(call: ServerWritableStream<Buffer, Buffer>): Promise<void> {
    const method = PEER.pullPlacementParts;
    try {
      this.#checkHello(call, helloOf(call.metadata));
      const request = decodeRequest(method.requestDeserialize, call.request);
      const parts = splitDelta(await this.handlers.pullPlacement(request));
      await writeAll(call, parts, method.responseSerialize);
      call.end();
    } catch (error) {
      this.#fail(call, error, method.path);
    }
  }

  /** @throws RailkvError PEER_REFUSED */
  #checkHello(call: { getPeer(): string }, hello: pb.Hello): void {
    const foreign = this.tls && checkShown(this.#listener.certificateOf(call.getPeer()), hello.nodeId);
    const refusal = foreign ?? this.handlers.checkHello(hello);
    if (refusal) throw errorFromRefusal(refusal);
  }

  #fail(call: { emit(event: string, error: unknown): boolean }, error: unknown, path: string): void {
    call.emit('error', grpcStatus(failureOf(error, this.env.log, { path })));
  }
}
