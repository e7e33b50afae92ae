/**
 * Implements PeerTransport over gRPC. It has one listener for all peers and one outgoing stream of frames per peer. Snapshots and
 * placement data are pulled over a second connection.
 */
import { type Client, connectivityState } from '@grpc/grpc-js';
import { someCaRemoved } from '../../edge/grpc/authorities.js';
import type { Env } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import type { HelloRefusal, PeerAddress, PeerHandlers, PeerTransport } from '../peer-transport.js';
import { OutgoingStream } from './outgoing-stream.js';
import { peerClient } from './peer-channel.js';
import { PeerServer } from './peer-server.js';
import type { PeerTls } from './peer-tls.js';
import { pullPlacement, pullSnapshot } from './pulls.js';

export interface GrpcPeerTransportParts {
  readonly env: Env;
  /** host:port to listen on. */
  readonly address: string;
  readonly limits: { readonly peerMessage: number; readonly peerQueue: number };
  /** The most connections that the peer listener accepts, if the default is too many. */
  readonly connectionsMax?: number;
  /** Undefined for plaintext. */
  readonly tls?: PeerTls | undefined;
}

export interface PeerStats {
  readonly peer: string;
  readonly connected: boolean;
  readonly queuedBytes: number;
  readonly dropped: number;
}

interface Running {
  readonly handlers: PeerHandlers;
  readonly server: PeerServer;
}

export class GrpcPeerTransport implements PeerTransport {
  #running: Running | undefined;
  #wanted: readonly PeerAddress[] = [];
  readonly #streams = new Map<string, OutgoingStream>();
  readonly #pullClients = new Map<string, { readonly client: Client; readonly address: string }>();
  /** Aborts the snapshot pulls in progress when a CA is removed from the trusted set. */
  #distrusted = new AbortController();
  #boundAddress: string | undefined;

  constructor(private readonly parts: GrpcPeerTransportParts) {
    const source = parts.tls?.source;
    if (source === undefined) return;
    let { ca } = source.current;
    source.onChange(() => {
      const distrust = someCaRemoved(ca, source.current.ca);
      ca = source.current.ca;
      this.#takeNewCredentials(distrust);
    });
  }

  /** The bound address, or undefined before the transport has started. */
  get address(): string | undefined {
    return this.#boundAddress;
  }

  /** @throws ListenError */
  async start(handlers: PeerHandlers): Promise<void> {
    const { env, limits, tls, connectionsMax } = this.parts;
    const server = new PeerServer(handlers, env, limits.peerMessage, tls, connectionsMax);
    this.#boundAddress = await server.listen(this.parts.address);
    this.#running = { handlers, server };
    this.setPeers(this.#wanted);
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    for (const stream of this.#streams.values()) stream.stop();
    for (const { client } of this.#pullClients.values()) client.close();
    this.#streams.clear();
    this.#pullClients.clear();
    await running?.server.close();
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.#wanted = peers;
    const running = this.#running;
    if (!running) return;
    const { handlers, server } = running;
    const known = new Map(peers.map((peer) => [peer.nodeId, peer]));
    for (const [nodeId, stream] of this.#streams) {
      const peer = known.get(nodeId);
      if (peer !== undefined && stream.follow(peer)) continue;
      stream.stop();
      this.#streams.delete(nodeId);
      this.#pullClients.get(nodeId)?.client.close();
      this.#pullClients.delete(nodeId);
    }
    for (const peer of peers) {
      if (this.#streams.has(peer.nodeId)) continue;
      this.#streams.set(
        peer.nodeId,
        new OutgoingStream(peer, handlers, this.parts.env, this.parts.limits, this.parts.tls, () => {
          // A peer that still has a stream open to this node is alive, even if a firewall refuses connections to it.
          if (!server.hasStreamFrom(peer.nodeId)) handlers.ended(peer.nodeId);
        }),
      );
    }
  }

  refuse(node: string, refusal: HelloRefusal): void {
    this.#running?.server.refuse(node, refusal);
  }

  send(node: string, frame: pb.PeerFrame): boolean {
    return this.#streams.get(node)?.send(frame) ?? false;
  }

  async *pullSnapshot(node: string, request: pb.PullSnapshotRequest): AsyncIterable<pb.SnapshotChunk> {
    const { client, hello } = this.#puller(node);
    try {
      yield* pullSnapshot(client, hello, request, this.parts.env.clock, this.#distrusted.signal);
    } finally {
      this.#dropUnlessConnected(node, client);
    }
  }

  async pullPlacement(node: string, request: pb.PullPlacementRequest): Promise<pb.PlacementDelta> {
    const { client, hello } = this.#puller(node);
    try {
      return await pullPlacement(client, hello, request, this.parts.env.clock);
    } finally {
      this.#dropUnlessConnected(node, client);
    }
  }

  /**
   * Makes the next pull open a new connection if this one ended without any. TCP retransmits with exponential backoff, so a
   * connection attempt that began during an outage could otherwise block pulls for a minute after it.
   */
  #dropUnlessConnected(node: string, client: Client): void {
    if (this.#pullClients.get(node)?.client !== client) return;
    if (client.getChannel().getConnectivityState(false) === connectivityState.READY) return;
    client.close();
    this.#pullClients.delete(node);
  }

  stats(): PeerStats[] {
    return [...this.#streams].map(([peer, stream]) => ({
      peer,
      connected: stream.isOpen,
      queuedBytes: stream.queuedBytes,
      dropped: stream.dropped,
    }));
  }

  /** Switches to reloaded credentials. A pull in progress keeps its connection, unless a CA was removed (`distrust`). */
  #takeNewCredentials(distrust: boolean): void {
    for (const stream of this.#streams.values()) stream.takeNewCredentials(distrust);
    if (distrust) {
      this.#distrusted.abort();
      this.#distrusted = new AbortController();
    }
    for (const { client } of this.#pullClients.values()) client.close();
    this.#pullClients.clear();
  }

  #puller(node: string): { client: Client; hello: pb.Hello.$Properties } {
    const stream = this.#streams.get(node);
    const running = this.#running;
    if (!stream || !running)
      throw new RailkvError('UNREACHABLE', `node ${node} is not a known peer of this node`);
    const { address } = stream;
    let held = this.#pullClients.get(node);
    if (held?.address !== address) {
      held?.client.close();
      const peer = { nodeId: node, address };
      held = { address, client: peerClient(peer, 'pulls', this.parts.limits.peerMessage, this.parts.tls) };
      this.#pullClients.set(node, held);
    }
    return { client: held.client, hello: running.handlers.hello(node) };
  }
}
