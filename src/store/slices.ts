/** Long work done a slice a turn of the event loop, so that heartbeats and sales go on in between. */
import type { Clock } from '../env/env.js';
import type { Op } from './engine.js';

/** Of a large write, what is sealed or handed to the database in one turn: a millisecond or two. */
export const WRITE_SLICE = 512 * 1_024;
/** An operation costs about as much as copying so many bytes. */
const OP_BYTES = 512;

export const costOf = (op: Op): number => OP_BYTES + (op.type === 'put' ? op.value.length : 0);

/** Carries out all steps.
 *  @param steps each says what it cost  @param slice the cost after which others have their turn */
export async function inSlices(clock: Clock, steps: Iterable<number>, slice: number): Promise<void> {
  let left = slice;
  for (const cost of steps) {
    left -= cost;
    if (left > 0) continue;
    await new Promise<void>((resolve) => clock.soon(resolve));
    left = slice;
  }
}
