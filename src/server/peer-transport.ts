/**
 * The interface through which a node reaches its peers. It carries frames, which may be lost, and bulk data, which the receiver
 * pulls. The gRPC adapter (`transport/`) and the simulated network (`test/sim/network.ts`) implement it.
 */
import type { pb } from '../proto/index.js';

/** The addresses at which the transport dials a node. */
export interface PeerAddress {
  readonly nodeId: string;
  /** host:port of its peer listener. */
  readonly address: string;
  /** Fallback addresses, tried in turn if the node does not respond at `address`. */
  readonly alsoAt?: readonly string[];
}

/** The reason why a handshake is rejected. It is sent back to the dialling node, and its message names the remedy. */
export interface HelloRefusal {
  readonly reason:
    | 'WRONG_CLUSTER'
    | 'OLD_COPY'
    | 'OTHER_COPY'
    | 'UNKNOWN_NODE'
    | 'PROTOCOL'
    | 'NODE_LOST'
    | 'RECOVERED_APART'
    | 'CERTIFICATE'
    | 'REMOVED'
    | 'HEARD_ELSEWHERE'
    | 'TOO_OLD';
  readonly message: string;
}

/** The host's callbacks. They all run on the event loop, and none of them throws because of a peer's mistake. */
export interface PeerHandlers {
  /** Builds this node's Hello, which is the first message on each stream that it opens and the response to a peer's Hello. */
  hello(toNode: string): pb.Hello.$Properties;
  /**
   * Validates a peer's Hello, in either direction, before any other message of the stream is trusted. Returns undefined to
   * accept.
   */
  checkHello(hello: pb.Hello): HelloRefusal | undefined;
  /** Reports that a peer rejected this node's Hello. */
  refused(byNode: string, refusal: HelloRefusal): void;
  /**
   * Reports that a peer's process has exited or was replaced: its connections closed, and its address refuses new ones. It is
   * never called for a machine that vanished silently or a process that is only slow. It may be called more than once for one
   * exit.
   */
  ended(node: string): void;
  /**
   * Delivers a frame from an accepted stream. Its `bytes` fields may be views of a shared buffer, so the host copies any that it
   * keeps.
   */
  frame(fromNode: string, incarnation: number, frame: pb.PeerFrame): void;
  pullSnapshot(request: pb.PullSnapshotRequest): AsyncIterable<pb.SnapshotChunk.$Properties>;
  pullPlacement(request: pb.PullPlacementRequest): Promise<pb.PlacementDelta.$Properties>;
}

export interface PeerTransport {
  /** Starts listening, and starts dialling the peers. */
  start(handlers: PeerHandlers): Promise<void>;
  stop(): Promise<void>;
  /** Sets the complete list of peers, without this node. It is called again whenever the list changes. */
  setPeers(peers: readonly PeerAddress[]): void;
  /** Closes the incoming stream from `node`, if there is one, and sends the reason to that node. */
  refuse(node: string, refusal: HelloRefusal): void;
  /**
   * Sends a frame. Frames may be lost, but arrive in order within one stream. If the peer's send queue is full, every frame
   * except a heartbeat is dropped.
   * @returns False if the frame was dropped, so that Raft can treat the peer as unreachable.
   */
  send(node: string, frame: pb.PeerFrame.$Properties): boolean;
  /**
   * Streams a snapshot from a peer. Ending the iteration cancels the pull.
   * @throws RailkvError UNREACHABLE, or the error with which the peer rejected the request.
   */
  pullSnapshot(node: string, request: pb.PullSnapshotRequest): AsyncIterable<pb.SnapshotChunk>;
  pullPlacement(node: string, request: pb.PullPlacementRequest): Promise<pb.PlacementDelta>;
}
