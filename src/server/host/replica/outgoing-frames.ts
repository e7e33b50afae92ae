/**
 * Batches the Raft messages of all local replicas into one frame for each peer in each turn of the event loop.
 *
 * An append without entries only carries the commit index, and no client's response waits for it. It is held back briefly,
 * because under load another append to the same replica soon follows. That append also carries the commit index, so the empty one
 * is dropped. This halves the number of messages per entry.
 */
import type { Clock, Timer } from '../../../env/env.js';
import type { pb } from '../../../proto/index.js';
import type { Message } from '../../../raft/message.js';
import type { PeerTransport } from '../../peer-transport.js';
import type { HostedReplica } from './hosted-replica.js';
import { encodeMessage, messageBytes } from './raft-codec.js';

/**
 * The longest time that a commit index is held back. The host extends it while the node pauses between two rounds of proposals
 * (proposal-rounds.ts).
 */
export const KEPT_MS = 5;

type Sender = Pick<HostedReplica, 'group' | 'closed'> & {
  readonly raft: Pick<HostedReplica['raft'], 'reportUnreachable' | 'commit' | 'appliedIndex'>;
};

interface Frame {
  readonly node: string;
  messages: pb.GroupMessage.$Properties[];
  /** The sender of each message. */
  senders: Sender[];
  bytes: number;
  readonly kept: Map<Sender, Message>;
}

export class OutgoingFrames {
  readonly #frames = new Map<string, Frame>();
  #timer: Timer | undefined;

  constructor(
    private readonly peers: Pick<PeerTransport, 'send'>,
    private readonly clock: Pick<Clock, 'after'>,
    private readonly frameBytesMax: number,
  ) {}

  add(sender: Sender, node: string, message: Message): void {
    let frame = this.#frames.get(node);
    if (frame === undefined) {
      frame = { node, messages: [], senders: [], bytes: 0, kept: new Map() };
      this.#frames.set(node, frame);
    }
    const isAppend = message.type === 'app';
    const kept = frame.kept.get(sender);
    if (kept !== undefined) {
      frame.kept.delete(sender);
      if (!isAppend || kept.to !== message.to) this.#put(frame, sender, kept);
    }
    if (isAppend && message.entries.length === 0) frame.kept.set(sender, message);
    else this.#put(frame, sender, message);
  }

  /** At the end of a turn: sends all messages except the empty appends, which follow within `keptMs`. */
  send(keptMs = KEPT_MS): void {
    let keeps = false;
    for (const frame of this.#frames.values()) {
      this.#send(frame);
      keeps ||= frame.kept.size > 0;
    }
    if (keeps) {
      this.#timer ??= this.clock.after(keptMs, () => this.sendAll());
      return;
    }
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /**
   * Sends all messages, including the empty appends that were held back. Call it before each heartbeat between nodes. Followers
   * assume that a message that arrives after such a heartbeat was also created after it, so they would mistake a held-back commit
   * index for a recent one.
   */
  sendAll(): void {
    for (const frame of this.#frames.values()) {
      for (const [sender, message] of frame.kept) if (!sender.closed) this.#put(frame, sender, message);
      frame.kept.clear();
    }
    this.send();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#frames.clear();
  }

  #put(frame: Frame, sender: Sender, message: Message): void {
    const { group, raft } = sender;
    frame.messages.push({
      group,
      message: encodeMessage(message),
      unapplied: raft.commit - raft.appliedIndex,
    });
    frame.senders.push(sender);
    frame.bytes += messageBytes(message);
    if (frame.bytes >= this.frameBytesMax) this.#send(frame);
  }

  #send(frame: Frame): void {
    const { node, messages, senders } = frame;
    if (messages.length === 0) return;
    frame.messages = [];
    frame.senders = [];
    frame.bytes = 0;
    if (this.peers.send(node, { messages })) return;
    for (const [at, { closed, raft }] of senders.entries())
      if (!closed) raft.reportUnreachable(messages[at]?.message?.to ?? 0);
  }
}
