/** The listener's thread stands still while the node's does not take its parcels. So what waits between them is bounded, and a node that
 *  hangs is silent to callers and health checks, who go elsewhere: refusals would keep them here. */
import type { Parcel, Port } from './mailbox.js';

/** The weight of all parcels that were taken, modulo 2^32, in memory that both threads have. */
export type Taken = Int32Array;

/** Weight is about bytes. */
const UNTAKEN_MAX = 32 * 2 ** 20;
/** A parcel may lie for so long, or up to twice that. */
const PATIENCE_MS = 1_000;
/** Some 2,000 purchases, or 1,000 queries. */
const TURN_WEIGHT = 256 * 1_024;
const EMPTY: Parcel = { letters: [], bytes: new ArrayBuffer(0) };

const weightOf = ({ letters, bytes }: Parcel): number => 16 * (letters.length + 1) + bytes.byteLength;

export const nothingTaken = (): Taken => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/** For the side that is waited for. Node hands out up to a thousand messages before it looks at a timer or a socket, while heartbeats
 *  are due: so each turn of the event loop takes its share, and the rest lies. */
export function takenInTurns(port: Port, taken: Taken): Port {
  const lying: Parcel[] = [];
  let left = TURN_WEIGHT;
  const takeShare = (take: (parcel: Parcel) => void): void => {
    while (left > 0) {
      const parcel = lying.shift();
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
        lying.push(parcel);
        takeShare(take);
      }),
  };
}

/** For the side that waits. */
export function withBackpressure(port: Port, taken: Taken): Port {
  let posted = 0;
  const waitUntilTaken = (weight: number): void => {
    for (let seen = Atomics.load(taken, 0); ((weight - seen) | 0) > 0; seen = Atomics.load(taken, 0))
      Atomics.wait(taken, 0, seen);
  };
  const postMessage = (parcel: Parcel): void => {
    port.postMessage(parcel);
    posted = (posted + weightOf(parcel)) | 0;
    waitUntilTaken(posted - UNTAKEN_MAX);
  };
  let due = 0;
  setInterval(() => {
    if (posted === due) postMessage(EMPTY);
    waitUntilTaken(due);
    due = posted;
  }, PATIENCE_MS).unref();
  return { postMessage, on: (event, take) => port.on(event, take) };
}
