/** Formats waiting rooms as text and JSON. A room has no queue figures if only its settings could be read. */

import type { Room, RoomSettings } from '../../../client/index.js';
import { remainingMsOf } from '../../../rules/orders/rooms.js';
import { runPath } from '../../../rules/trains/run-path.js';
import { formatElapsed } from '../../../text/format.js';
import { isoIn } from '../../../text/time-zones.js';
import type { Invocation } from '../../invocation.js';
import type { Json } from '../../output/json.js';
import { dateAndTime } from '../../output/order.js';
import { renderFacts, renderTable, right } from '../../output/table.js';

type Shown = Room | RoomSettings;

const queueOf = (room: Shown): Room | undefined => ('serving' in room ? room : undefined);

function stateOf({ paused, opensMs }: Shown, { terminal }: Invocation): string {
  if (paused) return 'paused';
  return terminal.now() < opensMs ? 'scheduled' : 'open';
}

function endOf(room: Shown, timezone: string): string {
  const remainingMs = remainingMsOf(room);
  return remainingMs === undefined
    ? dateAndTime(timezone, room.endsMs)
    : `after ${formatElapsed(remainingMs)} of further admission`;
}

export function roomJson(room: Shown, invocation: Invocation): Readonly<Record<string, Json>> {
  const { id, date, line = null, opensMs, endsMs, rateMax, sellers, addedRuns = [] } = room;
  const queue = queueOf(room);
  return {
    id,
    state: stateOf(room, invocation),
    date,
    line,
    addedRuns: addedRuns.map((run) => ({ ...run })),
    opens: isoIn(invocation.timezone, opensMs),
    ends: isoIn(invocation.timezone, endsMs),
    remainingMs: remainingMsOf(room) ?? null,
    rateMax,
    sellers,
    queue:
      queue === undefined
        ? null
        : {
            joined: queue.joined,
            drawn: queue.drawn,
            seed: queue.seed ?? null,
            serving: queue.serving,
            waiting: queue.waiting,
            rate: queue.rate,
          },
  };
}

export function roomFacts(room: Shown, invocation: Invocation): string {
  const { timezone, colours } = invocation;
  const facts: [string, string][] = [
    ['state', stateOf(room, invocation)],
    ['trains', `${room.date}, ${room.line === undefined ? 'all lines' : `line ${room.line}`}`],
    ['opens', `${dateAndTime(timezone, room.opensMs)} (${timezone})`],
    ['ends', endOf(room, timezone)],
    ['sellers', room.sellers.join(', ') || 'none'],
    ['highest rate', `${room.rateMax} buyers a second`],
  ];
  if (room.addedRuns) facts.push(['added runs', room.addedRuns.map(runPath).join(', ')]);
  const queue = queueOf(room);
  if (queue !== undefined) facts.push(['joined', String(queue.joined)]);
  if (queue?.seed !== undefined)
    facts.push(
      ['lottery', `${queue.drawn} early passes, seed ${queue.seed}`],
      ['admitted', `up to place ${Math.min(queue.serving, queue.joined)}`],
      ['waiting', String(queue.waiting)],
      ['rate', `${Math.round(queue.rate)} buyers a second`],
    );
  return renderFacts(facts, colours, undefined);
}

/** @param rooms Each with the invocation that has its time zone. */
export function roomsTable(
  rooms: readonly (readonly [Shown, Invocation])[],
  { colours }: Invocation,
): string {
  const hasSeveralZones = new Set(rooms.map(([, { timezone }]) => timezone)).size > 1;
  const rows = rooms.map(([room, invocation]) => {
    const { timezone } = invocation;
    const queue = queueOf(room);
    const figures = queue
      ? [queue.joined, queue.waiting, Math.round(queue.rate)].map(String)
      : ['-', '-', '-'];
    const times = [
      dateAndTime(timezone, room.opensMs),
      endOf(room, timezone),
      ...(hasSeveralZones ? [timezone] : []),
    ];
    return [room.id, stateOf(room, invocation), room.date, room.line ?? 'all', ...times, ...figures];
  });
  const columns = [
    'ROOM',
    'STATE',
    'DATE',
    'LINE',
    'OPENS',
    'ENDS',
    ...(hasSeveralZones ? ['ZONE'] : []),
    ...['JOINED', 'WAITING', 'RATE'].map(right),
  ];
  return renderTable(columns, rows, colours);
}
