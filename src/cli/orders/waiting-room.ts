/** Takes the commands that place orders through the waiting rooms of their trains. */

import { Option } from '@commander-js/extra-typings';
import type { PassStanding, RailkvClient, Room } from '../../client/index.js';
import { hasReason } from '../../railway/sales/public-error.js';
import { shownZone } from '../default-zone.js';
import type { Invocation } from '../invocation.js';
import { collect } from '../options.js';
import { withLocalTimes } from '../output/local-times.js';
import { dateAndTime } from '../output/order.js';

/** The buyer's place in the queue is printed at most this often. */
const REPORT_MS = 5_000;

export const passOption = () =>
  new Option(
    '--pass <pass>',
    "your pass for a train's waiting room; without it, the command joins the room and waits",
  ).argParser(collect);

/**
 * Places an order. If it is rejected because a train has a waiting room, joins the room (unless the user supplied passes),
 * waits for the buyer's turn, and places the order again. It waits at most once for each room.
 */
export async function throughRooms<T>(
  client: RailkvClient,
  {
    pass = [],
    buyer,
  }: { readonly pass?: readonly string[] | undefined; readonly buyer?: string | undefined },
  invocation: Invocation,
  place: (passes: readonly string[]) => Promise<T>,
): Promise<T> {
  const passes = pass.filter((each) => each !== '');
  const expected = passes.length === 0 ? 'PASS_REQUIRED' : 'NOT_YOUR_TURN';
  const waitedFor = new Set<string>();
  for (;;) {
    try {
      return await place(passes);
    } catch (error) {
      const room = hasReason(error, expected) ? (error.metadata['room'] ?? '') : undefined;
      if (room === undefined || waitedFor.has(room)) throw withLocalTimes(error, invocation.timezone);
      waitedFor.add(room);
      if (expected === 'PASS_REQUIRED') {
        const joined = await client.rooms.join(room, { ...invocation.call, ...(buyer && { buyer }) });
        passes.push(joined.pass);
        invocation.note(
          `joined waiting room ${room}; to keep your place in a later command, add --pass ${joined.pass}\n`,
        );
      }
    }
    for (const each of passes) await waitForTurn(client, each, invocation);
  }
}

async function waitForTurn(client: RailkvClient, pass: string, invocation: Invocation): Promise<void> {
  const timezone = (invocation.isZoneNamed ? undefined : await shownZone(client)) ?? invocation.timezone;
  let reportedMs = Number.NEGATIVE_INFINITY;
  await client.rooms.waitForTurn(pass, {
    onProgress: (standing, room) => {
      if (invocation.terminal.now() - reportedMs < REPORT_MS) return;
      reportedMs = invocation.terminal.now();
      invocation.note(progressOf(standing, room, timezone));
    },
  });
}

function progressOf(standing: PassStanding, { opensMs }: Room, timezone: string): string {
  if (standing.state === 'early') return `places are drawn at ${dateAndTime(timezone, opensMs)}\n`;
  if (standing.state !== 'waiting') return '';
  const { place, ahead, waitMs } = standing;
  const wait = waitMs === undefined ? 'admission is paused' : `about ${Math.ceil(waitMs / 1_000)} s to wait`;
  return `place ${place}, ${ahead} ahead of you: ${wait}\n`;
}
