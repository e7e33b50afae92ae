/** The send queue of the frames for one peer. It decides which frames are dropped when it is full, and which may be merged. */
import { SendBuffer } from '../../edge/grpc/send-buffer.js';
import type { pb } from '../../proto/index.js';
import { PEER } from '../../proto/services.js';

/** Queued frames are merged into messages of about this size. Larger messages would block the event loop at both ends. */
const MERGE_BYTES = 256 * 1_024;

export class FrameQueue extends SendBuffer {
  /** @param bytesMax Beyond this many queued bytes, frames that contain Raft messages are dropped. */
  constructor(
    write: (message: Buffer, done: () => void) => void,
    private readonly bytesMax: number,
    nowMs: () => number,
    gather?: (write: () => void) => void,
  ) {
    super(write, MERGE_BYTES, nowMs, undefined, gather);
  }

  /**
   * Queues a frame. A heartbeat or a node report is not merged with earlier frames, because two of them would decode as one, with
   * the older one's flags and list items. The receiver would also date earlier Raft messages by a later heartbeat (freshness.ts).
   * @returns False if the frame was dropped.
   */
  offer(frame: pb.PeerFrame): boolean {
    const bytes = PEER.exchange.requestSerialize(frame);
    if (this.queuedBytes + bytes.length > this.bytesMax && frame.messages.length > 0) return false;
    this.push(bytes, Boolean(frame.heartbeat ?? frame.nodeReport));
    return true;
  }
}
