/** Takes `railkv buy` and `railkv hold` through the waiting room of their train, if it has one. */
import { type PassStanding, type RailkvClient, RailkvError, type Room } from '../../client/index.js';
import type { Invocation } from '../invocation.js';
import { dateAndTime } from '../output/order.js';

/** The buyer's place in the queue is printed at most this often. */
const REPORT_MS = 5_000;

/**
 * Places an order. If it is rejected because the train has a waiting room, joins the room (unless the user supplied a pass),
 * waits for the buyer's turn, and places the order again.
 * @param place Places the order with the given pass, or without a pass if the argument is empty.
 */
export async function throughRoom<T>(
  client: RailkvClient,
  { pass: given = '', buyer }: { readonly pass?: string | undefined; readonly buyer?: string | undefined },
  invocation: Invocation,
  place: (pass: string) => Promise<T>,
): Promise<T> {
  let pass = given;
  try {
    return await place(pass);
  } catch (error) {
    const expected = given === '' ? 'PASS_REQUIRED' : 'NOT_YOUR_TURN';
    if (!(error instanceof RailkvError) || error.reason !== expected) throw error;
    if (given === '') {
      const { room = '' } = error.metadata;
      ({ pass } = await client.rooms.join(room, { ...invocation.call, ...(buyer && { buyer }) }));
      invocation.note(
        `joined waiting room ${room}; to keep your place in a later command, add --pass ${pass}\n`,
      );
    }
  }
  let reportedMs = Number.NEGATIVE_INFINITY;
  await client.rooms.waitForTurn(pass, {
    onProgress: (standing, room) => {
      if (invocation.terminal.now() - reportedMs < REPORT_MS) return;
      reportedMs = invocation.terminal.now();
      invocation.note(progressOf(standing, room, invocation.timezone));
    },
  });
  return await place(pass);
}

function progressOf(standing: PassStanding, { opensMs }: Room, timezone: string): string {
  if (standing.state === 'early') return `places are drawn at ${dateAndTime(timezone, opensMs)}\n`;
  if (standing.state !== 'waiting') return '';
  const { place, ahead, waitMs } = standing;
  const wait = waitMs === undefined ? 'admission is paused' : `about ${Math.ceil(waitMs / 1_000)} s to wait`;
  return `place ${place}, ${ahead} ahead of you: ${wait}\n`;
}
