/** The stream on which this node sends frames to one other node: dialled again whenever it ends, greeted with a Hello, and
 *  open for frames once the other side has answered with its own. What cannot be sent is dropped: Raft sends again. */
import type { Client, ClientDuplexStream, ServiceError } from '@grpc/grpc-js';
import { Outbox } from '../../edge/grpc/outbox.js';
import type { Env, Timer } from '../../env/env.js';
import type { pb } from '../../proto/index.js';
import { PEER } from '../../proto/services.js';
import type { HelloRefusal, PeerAddress, PeerHandlers } from '../peer-transport.js';
import { refusalFromError } from './greeting.js';
import { peerClient, peerError } from './peer-channel.js';
import type { PeerTls } from './peer-tls.js';

export interface OutgoingLimits {
  /** Bytes waiting for the peer; beyond, frames with messages are dropped. */
  readonly peerQueue: number;
  readonly peerMessage: number;
}

/** Frames that wait are gathered into messages of about this: larger ones would hold up the event loop at both ends. */
const MERGE_BYTES = 256 * 1_024;
const REDIAL_MS_MIN = 10;
const REDIAL_MS_MAX = 1_000;
/** After a refusal: only an operator, or a restart over there, changes the answer. */
const REDIAL_REFUSED_MS = 3_000;
/** A connection without an answer for so long is given up for a new one: one begun while packets were lost repeats its first
 *  packet at doubling intervals, and would come back minutes after the network does. */
const GREETING_MS = 6_000;
/** After so many a node's log has said enough of one that is away. */
const CAUSES_MAX = 16;
/** A stream that takes nothing for so long is given up for a new one. */
const STALL_MS = 10_000;

type Stream = ClientDuplexStream<Buffer, pb.PeerFrame.$Properties>;

type State =
  | { readonly kind: 'waiting'; readonly timer: Timer | undefined }
  | { readonly kind: 'greeting'; readonly stream: Stream; readonly timer: Timer }
  | { readonly kind: 'open'; readonly stream: Stream; readonly outbox: Outbox }
  | { readonly kind: 'stopped' };

export class OutgoingStream {
  #client: Client;
  #newClient = false;
  /** Which of its addresses is dialled. */
  #turn = 0;
  /** Why it was not reached since it last was; each is said once. */
  readonly #causes = new Set<string>();
  #state: State = { kind: 'waiting', timer: undefined };
  #failures = 0;
  #droppedFrames = 0;
  /** Where it was last. */
  #foundAt: string | undefined;

  constructor(
    private peer: PeerAddress,
    private readonly handlers: PeerHandlers,
    private readonly env: Env,
    private readonly limits: OutgoingLimits,
    private readonly tls?: PeerTls,
    /** Nobody listens where it was. */
    private readonly gone: () => void = () => {},
  ) {
    this.#client = this.#connectAnew();
    this.#dial();
  }

  #connectAnew(): Client {
    const { nodeId } = this.peer;
    return peerClient({ nodeId, address: this.address }, 'frames', this.limits.peerMessage, this.tls);
  }

  /** Where it is, or is being looked for. */
  get address(): string {
    const { address, alsoAt = [] } = this.peer;
    return [address, ...alsoAt][this.#turn] ?? address;
  }

  /** The node may be found elsewhere from now on. @returns false when this stream looks for it, or has it, where it is not */
  follow(peer: PeerAddress): boolean {
    const addresses = [peer.address, ...(peer.alsoAt ?? [])];
    if (addresses.join(' ') === [this.peer.address, ...(this.peer.alsoAt ?? [])].join(' ')) return true;
    const at = addresses.indexOf(this.address);
    if (!this.isOpen || at < 0) return false;
    this.peer = peer;
    this.#turn = at;
    return true;
  }

  /** Nobody of that name answered where it was dialled. */
  #lookElsewhere(): void {
    const count = 1 + (this.peer.alsoAt ?? []).length;
    if (count === 1) return;
    this.#turn = (this.#turn + 1) % count;
    this.#newClient = true;
  }

  /** The next connection uses what the certificate files hold now. @param distrust the present one ends: whoever is at its other
   *  end may be of an authority that was taken out */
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

  /** Frames not sent because the stream was down or its queue full. */
  get dropped(): number {
    return this.#droppedFrames;
  }

  send(frame: pb.PeerFrame.$Properties): boolean {
    if (this.#state.kind === 'open') {
      const { outbox } = this.#state;
      if (outbox.stalledMs > STALL_MS) this.#state.stream.cancel();
      else {
        const bytes = PEER.exchange.requestSerialize(frame);
        const fits = outbox.queuedBytes + bytes.length <= this.limits.peerQueue;
        if (fits || (frame.messages?.length ?? 0) === 0) {
          outbox.push(bytes);
          return true;
        }
      }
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
      this.#client = this.#connectAnew();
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
    stream.on('data', (frame: pb.PeerFrame.$Properties) => this.#receive(stream, frame));
    stream.on('error', (error: ServiceError) => this.#lost(stream, error));
    stream.on('end', () => this.#lost(stream, undefined));
    stream.write(exchange.requestSerialize({ hello: this.handlers.hello(this.peer.nodeId) }));
  }

  #unanswered(stream: Stream): void {
    if (this.#state.kind !== 'greeting' || this.#state.stream !== stream) return;
    this.#tellOnce(`no answer within ${GREETING_MS} ms`);
    this.#newClient = true;
    this.#lookElsewhere();
    this.#redialLater();
    stream.cancel();
  }

  /** The other side says only one thing on this stream: its Hello. */
  #receive(stream: Stream, frame: pb.PeerFrame.$Properties): void {
    if (this.#state.kind !== 'greeting' || this.#state.stream !== stream || !frame.hello) return;
    this.#state.timer.cancel();
    const refusal = this.#isSomeoneElse(frame.hello) ?? this.handlers.checkHello(frame.hello);
    if (refusal) {
      // Who was only asked who it is stays unknown until placement names it.
      const level = refusal.reason === 'UNKNOWN_NODE' ? 'debug' : 'warn';
      this.env.log[level]({ peer: this.peer.nodeId, ...refusal }, 'a peer is not who it should be');
      stream.cancel();
      this.#lookElsewhere();
      this.#redial(REDIAL_REFUSED_MS);
      return;
    }
    const outbox = new Outbox(
      (message, done) => stream.write(message, done),
      MERGE_BYTES,
      this.env.clock.monotonicMs,
    );
    this.#failures = 0;
    this.#foundAt = this.address;
    this.#causes.clear();
    this.#state = { kind: 'open', stream, outbox };
    this.env.log.info({ peer: this.peer.nodeId }, 'connected to a peer');
  }

  /** With TLS the certificate has said who it is already, and the Hello must not say otherwise. */
  #isSomeoneElse(hello: pb.Hello.$Properties): HelloRefusal | undefined {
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
    if (state.kind === 'greeting') this.#lookElsewhere();
    if (state.kind === 'greeting' && error) this.#tellOnce(error.details);
    if (isGone) this.gone();
    const refusal = error && refusalFromError(peerError(error));
    if (refusal) {
      this.#redial(REDIAL_REFUSED_MS);
      this.handlers.refused(this.peer.nodeId, refusal);
      return;
    }
    this.#redialLater();
  }

  #tellOnce(cause: string): void {
    if (this.#causes.has(cause) || this.#causes.size >= CAUSES_MAX) return;
    this.#causes.add(cause);
    this.env.log.info({ peer: this.peer.nodeId, cause }, 'cannot reach a peer');
  }

  /** The later, the more often it failed. */
  #redialLater(): void {
    this.#redial(Math.min(REDIAL_MS_MAX, REDIAL_MS_MIN * 2 ** this.#failures));
    this.#failures += 1;
  }

  #redial(delayMs: number): void {
    const jittered = delayMs * (0.75 + this.env.random.next() / 2);
    this.#state = { kind: 'waiting', timer: this.env.clock.after(jittered, () => this.#dial()) };
  }
}

/** By the system over there, which does so only while nobody listens: one that is slow still has its connections taken. grpc-js
 *  tells the cause in words only. */
const isRefused = (error: ServiceError | undefined): boolean =>
  error?.details.includes('ECONNREFUSED') === true;
