/** Splits long work into slices, one for each turn of the event loop, so that heartbeats and sales continue in between. */
import type { Clock } from '../env/env.js';
import type { Op } from './engine.js';

/** How many bytes of a large write are checksummed or passed to the database in one turn of the event loop. That takes 1 to 2 ms. */
export const WRITE_SLICE = 512 * 1_024;
/** The fixed cost of one database operation, expressed as the number of bytes that could be copied in the same time. */
const OP_BYTES = 512;

export const costOf = (op: Op): number => OP_BYTES + (op.type === 'put' ? op.value.length : 0);

/**
 * Runs all steps.
 * @param steps yields the cost of each step
 * @param slice the total cost after which it yields to the event loop
 * @param sliceMs returns the time after which it yields, even if the cost is not reached
 */
export async function inSlices(
  clock: Clock,
  steps: Iterable<number>,
  slice: number,
  sliceMs?: () => number,
): Promise<void> {
  let left = slice;
  let beganMs = clock.monotonicMs();
  for (const cost of steps) {
    left -= cost;
    if (left > 0 && (sliceMs === undefined || clock.monotonicMs() - beganMs < sliceMs())) continue;
    await new Promise<void>((resolve) => clock.soon(resolve));
    left = slice;
    beganMs = clock.monotonicMs();
  }
}
