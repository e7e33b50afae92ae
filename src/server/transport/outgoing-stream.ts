/**
 * The stream on which this node sends frames to one peer. It is redialled whenever it ends, and carries frames only after both
 * sides have exchanged a Hello. Frames that cannot be sent are dropped, because Raft retransmits.
 */

import type { Client, ClientDuplexStream, ServiceError } from '@grpc/grpc-js';
import { backoffMs } from '../../env/backoff.js';
import type { Env, Timer } from '../../env/env.js';
import type { pb } from '../../proto/index.js';
import { PEER } from '../../proto/services.js';
import type { HelloRefusal, PeerAddress, PeerHandlers } from '../peer-transport.js';
import { FrameQueue } from './frame-queue.js';
import { refusalFromError } from './handshake.js';
import { peerClient, peerError } from './peer-channel.js';
import type { PeerTls } from './peer-tls.js';

export interface OutgoingLimits {
  /** The maximum number of bytes queued for the peer. Beyond it, frames that contain Raft messages are dropped. */
  readonly peerQueue: number;
  readonly peerMessage: number;
}

const REDIAL_MS_MIN = 10;
const REDIAL_MS_MAX = 1_000;
/**
 * The delay before redialling after a rejected handshake. It is long, because the result usually changes only after an
 * administrator has intervened or the peer has restarted.
 */
const REDIAL_REFUSED_MS = 3_000;
/**
 * The handshake timeout, after which a new connection is opened. TCP retransmits with exponential backoff, so a connection opened
 * during packet loss could otherwise recover minutes after the network does.
 */
const GREETING_MS = 6_000;
/** The maximum number of distinct connection errors that are logged while a peer is unreachable. */
const CAUSES_MAX = 16;
/** A stream that accepts no data for this long is replaced. */
const STALL_MS = 10_000;

/**
 * Runs a write once all promise callbacks have run, because those produce the forwarded calls and results one by one. It delays no
 * frame, because HTTP/2 writes to the socket even later.
 */
const afterMicrotasks = (write: () => void): void => queueMicrotask(() => process.nextTick(write));

type Stream = ClientDuplexStream<Buffer, pb.PeerFrame>;

type State =
  | { readonly kind: 'waiting'; readonly timer: Timer | undefined }
  | { readonly kind: 'greeting'; readonly stream: Stream; readonly timer: Timer }
  | { readonly kind: 'open'; readonly stream: Stream; readonly outbox: FrameQueue }
  | { readonly kind: 'stopped' };

export class OutgoingStream {
  #client: Client;
  #newClient = false;
  /** The index of the peer address that is being dialled. */
  #turn = 0;
  /** The connection errors that were logged since the last successful connection. Each is logged once. */
  readonly #causes = new Set<string>();
  #state: State = { kind: 'waiting', timer: undefined };
  #failures = 0;
  #droppedFrames = 0;
  /** The address of the last successful connection. */
  #foundAt: string | undefined;

  constructor(
    private peer: PeerAddress,
    private readonly handlers: PeerHandlers,
    private readonly env: Env,
    private readonly limits: OutgoingLimits,
    private readonly tls?: PeerTls,
    /** Called when the address at which the peer was last reached refuses connections. */
    private readonly gone: () => void = () => {},
  ) {
    this.#client = this.#createClient();
    this.#dial();
  }

  #createClient(): Client {
    const { nodeId } = this.peer;
    return peerClient({ nodeId, address: this.address }, 'frames', this.limits.peerMessage, this.tls);
  }

  /** The address that is connected or being dialled. */
  get address(): string {
    const { address, alsoAt = [] } = this.peer;
    return [address, ...alsoAt][this.#turn] ?? address;
  }

  /**
   * Updates the peer's addresses.
   * @returns False if the caller must replace this stream, because the addresses have changed and the stream is not connected to
   *   any of them.
   */
  follow(peer: PeerAddress): boolean {
    const addresses = [peer.address, ...(peer.alsoAt ?? [])];
    if (addresses.join(' ') === [this.peer.address, ...(this.peer.alsoAt ?? [])].join(' ')) return true;
    const at = addresses.indexOf(this.address);
    if (!this.isOpen || at < 0) return false;
    this.peer = peer;
    this.#turn = at;
    return true;
  }

  /** Moves on to the peer's next address, after the peer did not respond at the current one. */
  #tryNextAddress(): void {
    const count = 1 + (this.peer.alsoAt ?? []).length;
    if (count === 1) return;
    this.#turn = (this.#turn + 1) % count;
    this.#newClient = true;
  }

  /**
   * Makes the next connection use the reloaded credentials.
   * @param distrust Also closes the current connection, because the peer's certificate may come from a CA that was removed.
   */
  takeNewCredentials(distrust: boolean): void {
    this.#newClient = true;
    const state = this.#state;
    if (distrust && (state.kind === 'open' || state.kind === 'greeting')) state.stream.cancel();
  }

  get isOpen(): boolean {
    return this.#state.kind === 'open';
  }

  get queuedBytes(): number {
    return this.#state.kind === 'open' ? this.#state.outbox.queuedBytes : 0;
  }

  /** The number of frames dropped because the stream was down or its queue was full. */
  get dropped(): number {
    return this.#droppedFrames;
  }

  send(frame: pb.PeerFrame): boolean {
    if (this.#state.kind === 'open') {
      const { outbox } = this.#state;
      if (outbox.stalledMs > STALL_MS) this.#state.stream.cancel();
      else if (outbox.offer(frame)) return true;
    }
    this.#droppedFrames += 1;
    return false;
  }

  stop(): void {
    const state = this.#state;
    this.#state = { kind: 'stopped' };
    if (state.kind === 'waiting' || state.kind === 'greeting') state.timer?.cancel();
    if (state.kind === 'open') state.outbox.close();
    if (state.kind === 'open' || state.kind === 'greeting') state.stream.cancel();
    this.#client.close();
  }

  #dial(): void {
    if (this.#state.kind !== 'waiting') return;
    if (this.#newClient) {
      this.#client.close();
      this.#client = this.#createClient();
      this.#newClient = false;
    }
    const { exchange } = PEER;
    const stream: Stream = this.#client.makeBidiStreamRequest(
      exchange.path,
      (bytes: Buffer) => bytes,
      exchange.responseDeserialize,
    );
    const timer = this.env.clock.after(GREETING_MS, () => this.#unanswered(stream));
    this.#state = { kind: 'greeting', stream, timer };
    stream.on('data', (frame: pb.PeerFrame) => this.#receive(stream, frame));
    stream.on('error', (error: ServiceError) => this.#lost(stream, error));
    stream.on('end', () => this.#lost(stream, undefined));
    stream.write(exchange.requestSerialize({ hello: this.handlers.hello(this.peer.nodeId) }));
  }

  #unanswered(stream: Stream): void {
    if (this.#state.kind !== 'greeting' || this.#state.stream !== stream) return;
    this.#logOnce(`no answer within ${GREETING_MS} ms`);
    this.#newClient = true;
    this.#tryNextAddress();
    this.#redialLater();
    stream.cancel();
  }

  /** Handles the peer's Hello, which is the only message that the peer sends on this stream. */
  #receive(stream: Stream, frame: pb.PeerFrame): void {
    if (this.#state.kind !== 'greeting' || this.#state.stream !== stream || !frame.hello) return;
    this.#state.timer.cancel();
    const refusal = this.#isSomeoneElse(frame.hello) ?? this.handlers.checkHello(frame.hello);
    if (refusal) {
      // UNKNOWN_NODE is logged only at debug level, because it is normal for a newly dialled node until the placement data lists it.
      const level = refusal.reason === 'UNKNOWN_NODE' ? 'debug' : 'warn';
      this.env.log[level]({ peer: this.peer.nodeId, ...refusal }, 'rejected the handshake of a peer');
      stream.cancel();
      this.#tryNextAddress();
      this.#redial(REDIAL_REFUSED_MS);
      return;
    }
    const outbox = new FrameQueue(
      (message, done) => stream.write(message, done),
      this.limits.peerQueue,
      this.env.clock.monotonicMs,
      afterMicrotasks,
    );
    this.#failures = 0;
    this.#foundAt = this.address;
    this.#causes.clear();
    this.#state = { kind: 'open', stream, outbox };
    this.env.log.info({ peer: this.peer.nodeId }, 'connected to a peer');
  }

  /**
   * Checks that the Hello names the dialled node. With TLS, the certificate was already checked, and the Hello must agree with
   * it.
   */
  #isSomeoneElse(hello: pb.Hello): HelloRefusal | undefined {
    if (hello.nodeId === this.peer.nodeId) return undefined;
    const message = `node ${hello.nodeId} answers at ${this.address}, where ${this.peer.nodeId} was dialled: check the peer addresses`;
    return { reason: 'UNKNOWN_NODE', message };
  }

  #lost(stream: Stream, error: ServiceError | undefined): void {
    const state = this.#state;
    if ((state.kind !== 'greeting' && state.kind !== 'open') || state.stream !== stream) return;
    if (state.kind === 'open') {
      state.outbox.close();
      this.env.log.info({ peer: this.peer.nodeId, cause: error?.details }, 'lost a peer');
    }
    if (state.kind === 'greeting') state.timer.cancel();
    const isGone = state.kind === 'greeting' && this.address === this.#foundAt && isRefused(error);
    if (state.kind === 'greeting') this.#tryNextAddress();
    if (state.kind === 'greeting' && error) this.#logOnce(error.details);
    if (isGone) this.gone();
    const refusal = error && refusalFromError(peerError(error));
    if (refusal) {
      this.#redial(REDIAL_REFUSED_MS);
      this.handlers.refused(this.peer.nodeId, refusal);
      return;
    }
    this.#redialLater();
  }

  #logOnce(cause: string): void {
    if (this.#causes.has(cause) || this.#causes.size >= CAUSES_MAX) return;
    this.#causes.add(cause);
    this.env.log.info({ peer: this.peer.nodeId, cause }, 'cannot reach a peer');
  }

  /** Redials with exponential backoff. */
  #redialLater(): void {
    this.#redial(backoffMs(REDIAL_MS_MIN, REDIAL_MS_MAX, this.#failures));
    this.#failures += 1;
  }

  #redial(delayMs: number): void {
    const jittered = delayMs * (0.75 + this.env.random.next() / 2);
    this.#state = { kind: 'waiting', timer: this.env.clock.after(jittered, () => this.#dial()) };
  }
}

/**
 * Whether the peer's operating system refused the connection. It does so only if no process listens on the port, so a slow peer
 * is never mistaken for a dead one. grpc-js reports the cause only as text.
 */
const isRefused = (error: ServiceError | undefined): boolean =>
  error?.details.includes('ECONNREFUSED') === true;
