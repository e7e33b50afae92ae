import { describe, expect, it } from 'vitest';
import { pb } from '../../../src/proto/index.js';
import {
  KEY_RANGES_ENTRY_FORMAT,
  LEDGER_ENTRY_FORMAT,
  LEVEL_32_ENTRY_FORMAT,
} from '../../../src/proto/versions.js';
import { eventRow } from '../../../src/store/tickets/buckets.js';
import type { World } from '../world.js';
import { EventsComplete } from './events-complete.js';

const GROUP = 2;
const INDEX = 7;
const { EVENT_KIND_KEY_SET: KEY_SET } = pb.EventKind;

/**
 * Returns the violations reported for an entry that put the key `k`. `told` lists the keys in the entry's event row, and is
 * undefined if the entry wrote no row.
 */
function complaints(
  told: readonly string[] | undefined,
  refused = false,
  format = LEDGER_ENTRY_FORMAT,
  markedFormat = LEVEL_32_ENTRY_FORMAT - 1,
): string[] {
  const said: string[] = [];
  const row = told && pb.EventRow.encode({ events: told.map((key) => ({ kind: KEY_SET, key })) }).finish();
  const changes = row === undefined ? [] : [[eventRow(INDEX), row]];
  const replica = { state: { bucket: () => ({ changes: () => changes }) }, machine: { markedFormat } };
  const world = { node: () => ({ replica: () => replica }) } as unknown as World;
  const checker = new EventsComplete(
    { changes: [], amended: new Set() },
    () => world,
    (property, message) => said.push(`${property}: ${message}`),
  );
  const answer = refused ? { refusal: { reason: 'FLOOR' } } : {};
  const commands = [{ command: { kvPut: { key: 'k' } }, answer }];
  checker.entry({ node: 'n1', group: GROUP, index: INDEX, format, commands } as unknown as Parameters<
    EventsComplete['entry']
  >[0]);
  return said;
}

describe('EventsComplete', () => {
  it('accepts a row that lists exactly the changes', () => {
    expect(complaints(['k'])).toEqual([]);
    expect(complaints(undefined, true)).toEqual([]);
  });

  it('demands that an entry of a format without events writes no row', () => {
    expect(complaints(undefined, false, KEY_RANGES_ENTRY_FORMAT)).toEqual([]);
    expect(complaints(['k'], false, KEY_RANGES_ENTRY_FORMAT)).toEqual([
      expect.stringMatching(/wrote a row of events/),
    ]);
  });

  it('demands that no entry writes a row once its group uses the format of level 32', () => {
    expect(complaints(undefined, false, 1, LEVEL_32_ENTRY_FORMAT)).toEqual([]);
    expect(complaints(['k'], false, 1, LEVEL_32_ENTRY_FORMAT)).toEqual([
      expect.stringMatching(/wrote a row of events/),
    ]);
  });

  it('finds a change that has no event', () => {
    expect(complaints(undefined)).toEqual([expect.stringMatching(/^EventsComplete: .*lack \[KEY_SET k\]/)]);
  });

  it('finds an event without a change, and a duplicate event', () => {
    expect(complaints(['k', 'other'])).toEqual([expect.stringMatching(/have \[KEY_SET other\] too much/)]);
    expect(complaints(['k', 'k'])).toEqual([expect.stringMatching(/have \[KEY_SET k\] too much/)]);
    expect(complaints(['k'], true)).toEqual([expect.stringMatching(/have \[KEY_SET k\] too much/)]);
  });
});
