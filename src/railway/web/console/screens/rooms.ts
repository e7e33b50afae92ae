/** The console's screen of the waiting rooms: how many buyers wait, and how fast they are admitted. */
import { html } from 'hono/html';
import type { Room } from '../../../../client/index.js';
import type { StateWord } from '../../../../health/nodes/node-state.js';
import { remainingMsOf } from '../../../../rules/orders/rooms.js';
import { formatElapsed, formatRate } from '../../../../text/format.js';
import { shellWord } from '../../../../text/shell-word.js';
import type { RoomView } from '../lookups.js';
import type { Content, Page, Screen } from '../page.js';
import { bar, card, count, empty, figures, pill, whenRead } from '../parts/elements.js';
import { withCommands } from '../parts/problem-list.js';

export async function roomsScreen({ lookups, nowMs }: Page): Promise<Screen> {
  const reading = await lookups.rooms();
  const screen = {
    title: 'Waiting rooms',
    lead: 'A room admits buyers to a crowded sale: early arrivals by lot, and later ones in order.',
  };
  const none = () =>
    empty(withCommands('There is no waiting room. To create one: railkv room create --help'));
  if (!reading.value?.length) return { ...screen, body: card('Rooms', whenRead(reading, none), { reading }) };
  return {
    ...screen,
    body: reading.value.map((room) =>
      card(`Room ${room.settings.id}`, details(room, nowMs), { reading, aside: pill(stateOf(room)) }),
    ),
  };
}

function stateOf({ settings, queue }: RoomView): StateWord {
  if (queue === undefined) return { text: 'no order service responds', tone: 'bad' };
  if (settings.paused) return { text: 'paused', tone: 'warn' };
  return queue.seed === undefined
    ? { text: 'not open yet', tone: 'plain' }
    : { text: 'admitting', tone: 'good' };
}

function details({ settings, queue }: RoomView, nowMs: number): Content {
  const { id, date, line, addedRuns, opensMs, endsMs, paused } = settings;
  const opening =
    opensMs > nowMs
      ? `opens in ${formatElapsed(opensMs - nowMs)}`
      : `opened ${formatElapsed(nowMs - opensMs)} ago`;
  const remainingMs = remainingMsOf(settings);
  const end =
    remainingMs === undefined
      ? `in ${formatElapsed(Math.max(0, endsMs - nowMs))}`
      : `after ${formatElapsed(remainingMs)} of further admission`;
  const commands = [
    paused
      ? `To admit buyers again: railkv room resume ${shellWord(id)}`
      : `To stop admitting: railkv room pause ${shellWord(id)}`,
    `To sell without a queue: railkv room end ${shellWord(id)}`,
  ];
  return [
    html`<p class="note">Covers the runs of ${line ?? 'all lines'} on ${date}${addedRuns && `, and ${addedRuns.length} of other service dates`}. It ${opening}, and ends ${end}.</p>`,
    queue && progress(queue),
    html`<p class="note actions">${commands.map((text) => html`<span>${withCommands(text)}</span>`)}</p>`,
  ];
}

function progress({ seed, paused, joined, drawn, waiting, rate, rateMax }: Room): Content {
  const isAdmitting = seed !== undefined && !paused && rate > 0;
  return [
    figures([
      { label: 'Waiting', value: count(waiting) },
      { label: 'Admitted', value: count(joined - waiting), detail: `of ${count(joined)}` },
      { label: 'Drawn by lot', value: seed === undefined ? '-' : count(drawn) },
      {
        label: 'Admissions/s',
        value: isAdmitting ? formatRate(rate) : 0,
        detail: `of at most ${count(rateMax)}`,
      },
      {
        label: 'Wait of the last buyer',
        value: isAdmitting && waiting > 0 ? formatElapsed((1_000 * waiting) / rate) : '-',
      },
    ]),
    html`<div class="queue">${bar(joined, [['share', joined - waiting]])}</div>`,
  ];
}
