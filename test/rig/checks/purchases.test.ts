import { expect, it } from 'vitest';
import type { Entry } from '../history.js';
import { purchaseFaults } from './purchases.js';
import type { FoundOrder } from './replica-rows.js';

const SEEN = { reference: 'r', state: 'sold', seats: [{ passenger: 'p', coach: 1, seat: '1A' }] };
const BOUGHT = { kind: 'buy', id: 'a', caller: 'seller', outcome: 'ok', order: SEEN } as unknown as Entry;
const ended = (kind: Entry['kind'], outcome: string) =>
  ({ kind, id: 'a', caller: 'seller', outcome }) as Entry;
const stored = (state = 'sold', seat = 0) =>
  ({
    id: 'a',
    caller: 'seller',
    run: 'run',
    class: 'second',
    tickets: [{ passenger: 'p', seat, state }],
  }) as unknown as FoundOrder;

it.each<[string, Entry[], FoundOrder[]]>([
  ['', [BOUGHT], [stored()]],
  ['', [ended('buy', 'UNKNOWN')], [stored()]],
  ['', [BOUGHT, ended('refund', 'UNKNOWN')], [stored('refunded')]],
  ['LOST', [BOUGHT], []],
  ['MOVED', [BOUGHT], [stored('sold', 1)]],
  ['CHANGED', [BOUGHT, ended('refund', 'NO_LEADER')], [stored('refunded')]],
  ['TWICE', [BOUGHT], [stored(), stored()]],
  ['PHANTOM', [], [stored()]],
  ['SOLD ALL THE SAME', [ended('buy', 'SOLD_OUT')], [stored()]],
  ['SOLD ALL THE SAME', [ended('buy', 'UNKNOWN'), ended('settle', 'abandoned')], [stored()]],
])('the audit of purchases reports "%s" (%#)', (kind, history, orders) => {
  const plan = { coaches: [{ number: 1, class: 'second', rows: 1, letters: 'AB' }] };
  const runs = new Map([['run', { plan, orders, taken: new Map(), refused: new Set<string>() }]]);
  expect([...purchaseFaults(history, runs)].map((fault) => fault.split(':')[0]).join()).toBe(kind);
});
