/**
 * The peer transport of simulated nodes. Frames and pulls cross the network as bytes. A handshake is instantaneous, because the
 * delay of frames already models its latency.
 */
import { sleep } from '../../src/env/sleep.js';
import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import type { Message } from '../../src/raft/message.js';
import { decodeMessage } from '../../src/server/host/replica/raft-codec.js';
import type {
  HelloRefusal,
  PeerAddress,
  PeerHandlers,
  PeerTransport,
} from '../../src/server/peer-transport.js';
import { FrameQueue } from '../../src/server/transport/frame-queue.js';
import { errorFromRefusal } from '../../src/server/transport/handshake.js';
import type { SimNetwork } from './network.js';
import type { SentFrame } from './replay.js';
import type { RunQueue } from './run-queue.js';
import type { NodeClock } from './virtual-clock.js';

/** The keepalive timeout: how long a call waits for an unresponsive peer before it fails. */
const KEEPALIVE_MS = 3_000;
/** The delay until the connections of a dead process are reset, if the network is intact. */
const RESET_MS = 5;
/** The range of delays until a node redials a dead peer and the connection is refused. */
const REFUSED_MS_MIN = 40;
const REFUSED_MS_MAX = 120;

interface RaftMessage {
  readonly group: number;
  readonly message: Message;
  readonly wire: pb.GroupMessage.$Properties;
}

export class SimTransport implements PeerTransport {
  #handlers: PeerHandlers | undefined;
  live = false;
  /** Peers that accepted our Hello, by the transport object that did: a restarted peer is greeted again. */
  readonly #greeted = new Map<string, SimTransport>();
  #peers: readonly PeerAddress[] = [];
  /** The send queues of the connections that are or were congested. */
  readonly #queues = new Map<string, FrameQueue>();
  readonly refusals: string[] = [];
  /** The incarnation of this process, as sent in its first Hello. */
  #incarnation: number | undefined;
  readonly #deathWatch = new Set<() => void>();
  /** Called just before the node starts to listen, when all its components exist and none has run yet. */
  onStart: (() => void) | undefined;
  /** Called before each frame is sent. It may kill the process. */
  beforeSend: (() => void) | undefined;

  constructor(
    private readonly network: SimNetwork,
    readonly nodeId: string,
    private readonly clock: NodeClock,
    /** The address at which this process listens for peers. */
    private readonly address: string,
  ) {}

  get runQueue(): RunQueue {
    return this.clock.runQueue;
  }

  start(handlers: PeerHandlers): Promise<void> {
    if (this.clock.dead) return new Promise(() => undefined);
    this.#handlers = handlers;
    this.live = true;
    this.network.attach(this);
    this.onStart?.();
    return Promise.resolve();
  }

  stop(): Promise<void> {
    this.kill();
    return Promise.resolve();
  }

  kill(): void {
    this.live = false;
    this.network.detach(this);
    if (!this.network.random.chance(this.network.silentDeaths)) this.network.tellOthers(this);
    for (const tell of this.#deathWatch) tell();
    this.#deathWatch.clear();
  }

  /** Handles a peer whose process exited while its machine stayed up, so that new connections to it are refused. */
  peerDied(peer: SimTransport): void {
    const { network, nodeId, clock } = this;
    if (this.#greeted.get(peer.nodeId) !== peer) return;
    clock.after(network.random.between(REFUSED_MS_MIN, REFUSED_MS_MAX), () => {
      const isOpen = !network.isCut(nodeId, peer.nodeId) && !network.isCut(peer.nodeId, nodeId);
      if (this.live && isOpen && network.reach(nodeId, peer.nodeId) === undefined)
        this.handlers.ended(peer.nodeId);
    });
  }

  /**
   * Calls `tell` when this process dies.
   * @returns a function that cancels the subscription
   */
  onDeath(tell: () => void): () => void {
    this.#deathWatch.add(tell);
    return () => this.#deathWatch.delete(tell);
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.#peers = peers;
  }

  /** Returns the process of a peer, if it is reachable at one of the addresses that this node has for it. */
  #find(node: string): SimTransport | undefined {
    const end = this.network.reach(this.nodeId, node);
    if (end === undefined || !this.network.checksPeers) return end;
    const peer = this.#peers.find(({ nodeId }) => nodeId === node);
    return peer?.address === end.address || peer?.alsoAt?.includes(end.address) ? end : undefined;
  }

  refuse(node: string, refusal: HelloRefusal): void {
    const end = this.network.reach(this.nodeId, node);
    if (end === undefined || !end.#greeted.delete(this.nodeId)) return;
    end.refusals.push(refusal.reason);
    end.clock.soon(() => end.handlers.refused(this.nodeId, refusal));
  }

  /** Records that the connection to a peer broke, so that the next frame is preceded by a new Hello. */
  forget(node: string): void {
    this.#greeted.delete(node);
  }

  get handlers(): PeerHandlers {
    if (this.#handlers === undefined) throw new Error(`node ${this.nodeId} is not started`);
    return this.#handlers;
  }

  send(node: string, frame: pb.PeerFrame.$Properties): boolean {
    if (!this.live) return false;
    this.beforeSend?.();
    if (!this.live) return false;
    const { network } = this;
    const end = this.#find(node);
    if (end === undefined || !this.#greet(node, end)) return false;
    const swallowed = network.swallows(this.nodeId, node);
    const messages = this.#messagesOf(frame, swallowed).filter(({ group }) => group !== network.mutedGroup);
    const sent =
      (swallowed === undefined && network.mutedGroup === undefined) || !frame.messages
        ? frame
        : { ...frame, messages: messages.map(({ wire }) => wire) };
    const queue = this.#queueTo(node, end);
    if (queue?.offer(new pb.PeerFrame(sent)) === false) return false;
    for (const { group, message } of messages) network.events?.sent(this.nodeId, node, group, message);
    network.framesSent += 1;
    network.messagesSent += messages.length;
    this.#incarnation ??= this.handlers.hello(node).incarnation ?? 0;
    if (queue === undefined) this.#transmit(node, pb.PeerFrame.encode(sent).finish(), messages);
    return true;
  }

  /** Returns the production send queue while the link is congested, and until the frames in it have left. */
  #queueTo(node: string, end: SimTransport): FrameQueue | undefined {
    const { network, clock } = this;
    const held = this.#queues.get(node);
    if (held !== undefined && held.queuedBytes > 0) return held;
    const direction = `${this.nodeId}>${node}`;
    const congestion = network.congested.get(direction);
    if (congestion === undefined) return undefined;
    const write = (bytes: Buffer, done: () => void): void => {
      clock.after(network.congested.get(direction)?.writeMs ?? 0, () => {
        if (this.live && network.reach(this.nodeId, node) === end) this.#transmit(node, bytes);
        done();
      });
    };
    const queue = new FrameQueue(write, congestion.queueBytesMax, () => clock.monotonicMs());
    this.#queues.set(node, queue);
    return queue;
  }

  /** @param messages the Raft messages of the frame, if they are decoded already */
  #transmit(node: string, bytes: Uint8Array, messages?: readonly RaftMessage[]): void {
    const { network, nodeId } = this;
    const incarnation = this.#incarnation ?? 0;
    network.deliver(nodeId, node, (at) => {
      const sent = { incarnation, frame: pb.PeerFrame.decode(bytes) };
      for (const old of network.replay?.before(at, nodeId, sent) ?? []) at.#receive(nodeId, old);
      at.#receive(nodeId, sent, messages);
    });
  }

  #receive(
    from: string,
    { incarnation, frame }: SentFrame,
    messages: readonly RaftMessage[] = this.#messagesOf(frame),
  ): void {
    if (this.clock.dead) return;
    for (const { group, message } of messages)
      this.network.events?.delivered(from, this.nodeId, group, message);
    this.handlers.frame(from, incarnation, new pb.PeerFrame(frame));
  }

  #messagesOf({ messages }: pb.PeerFrame.$Properties, swallowed?: Message['type']): RaftMessage[] {
    const found = (messages ?? []).map((wire) => ({
      group: wire.group ?? 0,
      message: decodeMessage(new pb.RaftMessage(wire.message ?? {})),
      wire,
    }));
    return swallowed === undefined ? found : found.filter(({ message }) => message.type !== swallowed);
  }

  #greet(node: string, end: SimTransport): boolean {
    if (this.#greeted.get(node) === end) return true;
    const refusal = end.handlers.checkHello(new pb.Hello(this.handlers.hello(node)));
    if (refusal !== undefined) {
      this.refusals.push(refusal.reason);
      this.clock.soon(() => this.handlers.refused(node, refusal));
      return false;
    }
    const answer = this.handlers.checkHello(new pb.Hello(end.handlers.hello(this.nodeId)));
    if (answer !== undefined) return false;
    this.#greeted.set(node, end);
    // The queued frames belonged to the previous connection.
    this.#queues.get(node)?.close();
    return true;
  }

  async *pullSnapshot(
    node: string,
    request: pb.PullSnapshotRequest.$Properties,
  ): AsyncIterable<pb.SnapshotChunk> {
    const { network, nodeId } = this;
    const end = await this.#dial(node);
    const chunks = end.handlers.pullSnapshot(new pb.PullSnapshotRequest(request))[Symbol.asyncIterator]();
    try {
      for (;;) {
        const next = await this.#unlessLost(node, end, async () => {
          const chunk = await chunks.next();
          const bytes = chunk.done === true ? undefined : pb.SnapshotChunk.encode(chunk.value).finish();
          await network.travel(node, nodeId, this.runQueue);
          return bytes;
        });
        if (next === undefined) return;
        yield pb.SnapshotChunk.decode(next);
      }
    } finally {
      if (end.live) chunks.return?.().catch(() => undefined);
    }
  }

  async pullPlacement(
    node: string,
    request: pb.PullPlacementRequest.$Properties,
  ): Promise<pb.PlacementDelta> {
    const end = await this.#dial(node);
    const bytes = await this.#unlessLost(node, end, async () => {
      const delta = await end.handlers.pullPlacement(new pb.PullPlacementRequest(request));
      const encoded = pb.PlacementDelta.encode(delta).finish();
      await this.network.travel(node, this.nodeId, this.runQueue);
      return encoded;
    });
    return pb.PlacementDelta.decode(bytes);
  }

  async #dial(node: string): Promise<SimTransport> {
    const end = this.#find(node);
    if (end === undefined || !this.live || this.network.isCut(node, this.nodeId)) {
      await sleep(this.clock, RESET_MS);
      throw unreachable(node);
    }
    const hello = this.network.checksPeers ? this.handlers.hello(node) : undefined;
    await this.#unlessLost(node, end, () => this.network.travel(this.nodeId, node, end.runQueue));
    if (!end.live) throw unreachable(node);
    const refusal = hello && end.handlers.checkHello(new pb.Hello(hello));
    if (refusal !== undefined) throw errorFromRefusal(refusal);
    return end;
  }

  /** A call fails when the other side dies, or when nothing comes back for so long that the connection is given up. */
  #unlessLost<Value>(node: string, end: SimTransport, call: () => Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      const lose = (): void => {
        unwatch();
        timer.cancel();
        reject(unreachable(node));
      };
      const unwatch = end.onDeath(() => this.clock.after(RESET_MS, lose));
      const timer = this.clock.after(KEEPALIVE_MS, lose);
      call().then(
        (value) => {
          unwatch();
          timer.cancel();
          resolve(value);
        },
        (error: unknown) => {
          unwatch();
          timer.cancel();
          reject(error instanceof Error ? error : new Error(String(error)));
        },
      );
    });
  }
}

const unreachable = (node: string): RailkvError =>
  new RailkvError('UNREACHABLE', `node ${node} does not answer`);
