/** Tests that realtime updates reach the published run when the feed's ids have changed, and when a train has several trips. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { fakeClient } from '../../src/cli/testing/fakes.js';
import type { TicketsApi } from '../../src/client/index.js';
import { matchFeed } from '../../src/railway/timetable/match/match-feed.js';
import { RealtimePoller } from '../../src/railway/timetable/realtime/realtime-poller.js';
import { TripIndex } from '../../src/railway/timetable/realtime/run-states.js';
import type { TripUpdate } from '../../src/railway/timetable/realtime/trip-updates.js';
import { writeFeed } from '../../src/railway/timetable/testing/feeds.js';
import { type Feed, filesOf, planOf, RailwayInMemory } from './railway-in-memory.js';

const NOW_MS = Date.parse('2026-12-01T06:00:00+01:00');
const update = (tripId: string, more: Partial<TripUpdate> = {}): TripUpdate =>
  ({ tripId, startDate: '20261201', startTime: '', status: 'scheduled', stops: [], ...more }) as TripUpdate;
const lateFrom = (stopId: string, delayS: number): Partial<TripUpdate> => ({
  stops: [{ stopId, status: 'served', departure: { delayS } }] as unknown as TripUpdate['stops'],
});
const CANCELLED = { status: 'cancelled' } as const;

it('applies a delay to the published run as soon as the static feed has given its ids to others', async () => {
  const feedOf = (early: string, late: string, a: string, b: string): Feed => ({
    trips: [
      { id: early, route: a, calls: `${a} 480, ${b} 500, C 520` },
      { id: late, route: a, calls: `${a} 600, ${b} 620, C 640` },
    ],
    stops: { [a]: 'Stop A', [b]: 'Stop B' },
  });
  const railway = new RailwayInMemory();
  await railway.import(feedOf('t1', 't2', 'A', 'B'));
  const path = writeFeed(filesOf(feedOf('t1', 't2', 'A', 'B')));
  const sent: string[] = [];
  const setDelays: TicketsApi['setDelays'] = async ({ line, train }, { stops = [] }) => {
    sent.push(`${line} ${train}: ${stops.map(({ departureS }) => departureS).join(' ')}`);
    return {};
  };
  const poller = new RealtimePoller(
    { everyMs: 3_600_000, source: (nowMs) => ({ path, from: 'today', days: 1, layout: undefined, nowMs }) },
    { wallMs: () => NOW_MS, monotonicMs: () => 0 },
    async () => fakeClient({ tickets: { ...railway.client.tickets, setDelays } }),
  );
  const poll = () => poller.poll(() => ({ atMs: NOW_MS, trips: [update('t1', lateFrom('B', 300))] }));
  await poll();
  for (const [name, text] of Object.entries(filesOf(feedOf('t2', 't1', 'B', 'A'))))
    writeFileSync(join(path, name), `${text}\n`);
  await poll();
  // The early train's trip now has another id, and calls at X instead of B.
  const rerouted = {
    trips: [{ id: 't1', route: 'A', calls: 'B 480, X 505, C 520' }],
    stops: { B: 'Stop A', A: 'Stop B' },
  };
  for (const [name, text] of Object.entries(filesOf(rerouted)))
    writeFileSync(join(path, name), `${text}\n\n`);
  await poll();
  rmSync(path, { recursive: true });
  expect(sent).toEqual(['A t1: 0 300 300', 'A t2: 300 300 300', 'A t1: 300 300 300']);
});

describe('the updates of a through train', () => {
  const trips = [
    { id: 'n', number: '829', calls: 'A 480, B 500' },
    { id: 's', number: '829', calls: 'B 505, C 520' },
  ];
  const NONE = undefined;

  it.each<[string, TripUpdate[], object]>([
    [
      'pass a delay on to the next trip',
      [update('n', lateFrom('A', 60))],
      { delaysS: [60, 60, 60, 60, 60, 60] },
    ],
    [
      'delay only the later trip',
      [update('s', lateFrom('B', 120))],
      { delaysS: [NONE, NONE, 120, 120, 120, 120] },
    ],
    [
      'combine',
      [update('s', lateFrom('B', 120)), update('n', lateFrom('A', 60))],
      { delaysS: [60, 60, 60, 120, 120, 120], updates: 2 },
    ],
    [
      'skip the stops of one cancelled trip',
      [update('s', CANCELLED)],
      { cancelled: false, mayBeCancelled: true, skipped: [2] },
    ],
    [
      'cancel the run if all trips are cancelled',
      [update('n', CANCELLED), update('s', CANCELLED)],
      { cancelled: true },
    ],
  ])('%s', async (_what, updates, expected) => {
    const { timetable } = await matchFeed(new RailwayInMemory().client.tickets, await planOf({ trips }), {});
    expect([...new TripIndex(timetable).statesOf(updates, NOW_MS).values()]).toMatchObject([expected]);
  });
});
