/**
 * Backpressure between the listener's thread and the node's thread. The listener blocks while the node does not consume its
 * message batches. This bounds the queue between them. It also makes a hung node unresponsive to callers and health checks, so
 * that they fail over. If the listener kept sending rejections, they would keep retrying this node.
 */
import type { MessageBatch, Port } from './mailbox.js';

/** The total weight (approximate size in bytes) of all consumed batches, modulo 2^32, in memory that both threads share. */
export type Taken = Int32Array;

/** The maximum weight of unconsumed batches. A batch's weight approximates its size in bytes. */
const UNTAKEN_MAX = 32 * 2 ** 20;
/** The listener blocks once a batch has stayed unconsumed for between one and two times this long. */
const UNTAKEN_MS_MAX = 1_000;
/** The weight consumed in one turn of the event loop: about 2,000 purchases or 1,000 queries. */
const TURN_WEIGHT = 256 * 1_024;
const EMPTY: MessageBatch = { letters: [], bytes: new ArrayBuffer(0) };

const weightOf = ({ letters, bytes }: MessageBatch): number => 16 * (letters.length + 1) + bytes.byteLength;

export const nothingTaken = (): Taken => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/**
 * Wraps the port of the consuming thread. Node.js delivers up to a thousand messages before it checks timers or sockets, which
 * would delay heartbeats. Each turn of the event loop therefore consumes at most TURN_WEIGHT, and the rest stays queued.
 */
export function takenInTurns(port: Port, taken: Taken): Port {
  const queued: MessageBatch[] = [];
  let left = TURN_WEIGHT;
  const takeShare = (take: (parcel: MessageBatch) => void): void => {
    while (left > 0) {
      const parcel = queued.shift();
      if (parcel === undefined) return;
      if (left === TURN_WEIGHT)
        setImmediate(() => {
          left = TURN_WEIGHT;
          takeShare(take);
        });
      left -= weightOf(parcel);
      Atomics.add(taken, 0, weightOf(parcel));
      Atomics.notify(taken, 0);
      take(parcel);
    }
  };
  return {
    postMessage: (parcel) => port.postMessage(parcel),
    on: (event, take) =>
      port.on(event, (parcel) => {
        queued.push(parcel);
        takeShare(take);
      }),
  };
}

/** Wraps the port of the producing thread, so that the thread blocks when the consumer falls behind. */
export function withBackpressure(port: Port, taken: Taken): Port {
  let posted = 0;
  const waitUntilTaken = (weight: number): void => {
    for (let seen = Atomics.load(taken, 0); ((weight - seen) | 0) > 0; seen = Atomics.load(taken, 0))
      Atomics.wait(taken, 0, seen);
  };
  const postMessage = (parcel: MessageBatch): void => {
    port.postMessage(parcel);
    posted = (posted + weightOf(parcel)) | 0;
    waitUntilTaken(posted - UNTAKEN_MAX);
  };
  let due = 0;
  setInterval(() => {
    if (posted === due) postMessage(EMPTY);
    waitUntilTaken(due);
    due = posted;
  }, UNTAKEN_MS_MAX).unref();
  return { postMessage, on: (event, take) => port.on(event, take) };
}
