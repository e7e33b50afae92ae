/**
 * Backpressure between the listener's thread and the node's thread. The listener's thread blocks while the node's thread does not
 * consume its message batches, which bounds the queue between them. If the node's thread hangs, the listener therefore stops
 * answering calls and health checks, so that callers fail over to another node. If it sent rejections instead, they would keep
 * retrying this node.
 */
import type { MessageBatch, Port } from './mailbox.js';

/** The total weight (approximate size in bytes) of all consumed batches, modulo 2^32, in memory that both threads share. */
export type Taken = Int32Array;

/** The listener's thread blocks while the unconsumed batches exceed this total weight (approximate size in bytes). */
const UNTAKEN_MAX = 32 * 2 ** 20;
/**
 * The interval at which the listener's thread checks for unconsumed batches. It blocks if a batch from before the previous check
 * is still unconsumed, so that batch is between one and two intervals old.
 */
const UNTAKEN_MS_MAX = 1_000;
/**
 * The most that the node's thread consumes in one turn of the event loop, in approximate bytes: about 2,000 purchases or 1,000
 * queries.
 */
const TURN_WEIGHT = 256 * 1_024;
/** It also stops after it has spent this long on them, because some calls cost far more than their size suggests. */
const TURN_MS = 25;
const EMPTY: MessageBatch = { items: [], bytes: new ArrayBuffer(0) };

const weightOf = ({ items, bytes }: MessageBatch): number => 16 * (items.length + 1) + bytes.byteLength;

export const nothingTaken = (): Taken => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/**
 * Wraps the port of the consuming thread. Node.js delivers up to a thousand messages before it checks timers or sockets, which
 * would delay heartbeats. Each turn of the event loop therefore consumes at most TURN_WEIGHT, and the rest stays queued.
 */
export function takenInTurns(port: Port, taken: Taken): Port {
  const queued: MessageBatch[] = [];
  let left = TURN_WEIGHT;
  let spentMs = 0;
  const takeShare = (take: (batch: MessageBatch) => void): void => {
    while (left > 0 && spentMs < TURN_MS) {
      const batch = queued.shift();
      if (batch === undefined) return;
      if (left === TURN_WEIGHT)
        setImmediate(() => {
          left = TURN_WEIGHT;
          spentMs = 0;
          takeShare(take);
        });
      left -= weightOf(batch);
      Atomics.add(taken, 0, weightOf(batch));
      Atomics.notify(taken, 0);
      const beganMs = performance.now();
      take(batch);
      spentMs += performance.now() - beganMs;
    }
  };
  return {
    postMessage: (batch) => port.postMessage(batch),
    on: (event, take) =>
      port.on(event, (batch) => {
        queued.push(batch);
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
  const postMessage = (batch: MessageBatch): void => {
    port.postMessage(batch);
    posted = (posted + weightOf(batch)) | 0;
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
