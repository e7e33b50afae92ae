/**
 * Delivers messages to the successor of the process that they were meant for. A real frame ends with its connection, but a peer
 * may respond to the old process on a new connection. The last message of each kind is therefore delivered again after a restart,
 * just before the next one of its kind, which is when the receiver awaits such a message.
 */
import type { pb } from '../../src/proto/index.js';

type Frame = pb.PeerFrame.$Properties;

/** A frame, and the incarnation of the process that sent it. */
export interface SentFrame {
  readonly incarnation: number;
  readonly frame: Frame;
}

export class Replay {
  readonly #last = new Map<string, SentFrame & { readonly receiver: object }>();

  /** Records a frame that arrives at a process, and returns the frames of its predecessors that arrive first. */
  before(
    receiver: { readonly nodeId: string },
    from: string,
    { incarnation, frame }: SentFrame,
  ): SentFrame[] {
    return partsOf(frame).flatMap(([kind, part]) => {
      const key = `${from}>${receiver.nodeId} ${kind}`;
      const last = this.#last.get(key);
      this.#last.set(key, { incarnation, frame: part, receiver });
      return last === undefined || last.receiver === receiver ? [] : [last];
    });
  }
}

/** Divides a frame into its fields, and its Raft messages by group and type. */
function partsOf({ messages, ...fields }: Frame): (readonly [kind: string, part: Frame])[] {
  return [
    ...Object.entries(fields)
      .filter(([, value]) => !Array.isArray(value) || value.length > 0)
      .map(([name, value]) => [name, { [name]: value }] as const),
    ...(messages ?? []).map((each): [string, Frame] => [
      `${each.group} ${each.message?.type}`,
      { messages: [each] },
    ]),
  ];
}
