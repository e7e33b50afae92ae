/** Batches the Raft messages of all local replicas into one frame for each peer in each turn of the event loop. */
import type { pb } from '../../../proto/index.js';
import type { Message } from '../../../raft/message.js';
import type { PeerTransport } from '../../peer-transport.js';
import type { HostedReplica } from './hosted-replica.js';
import { encodeMessage, messageBytes } from './raft-codec.js';

type Sender = Pick<HostedReplica, 'group' | 'closed'> & {
  readonly raft: Pick<HostedReplica['raft'], 'reportUnreachable' | 'commit' | 'appliedIndex'>;
};

interface Frame {
  readonly node: string;
  messages: pb.GroupMessage[];
  /** The sender of each message. */
  senders: Sender[];
  bytes: number;
}

export class OutgoingFrames {
  readonly #frames = new Map<string, Frame>();

  constructor(
    private readonly peers: Pick<PeerTransport, 'send'>,
    private readonly frameBytesMax: number,
  ) {}

  add(sender: Sender, node: string, message: Message): void {
    let frame = this.#frames.get(node);
    if (frame === undefined) {
      frame = { node, messages: [], senders: [], bytes: 0 };
      this.#frames.set(node, frame);
    }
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

  /** Called at the end of a turn. */
  send(): void {
    for (const frame of this.#frames.values()) this.#send(frame);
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
