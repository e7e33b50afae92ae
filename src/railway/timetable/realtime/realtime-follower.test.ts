/** Tests the path from an encoded realtime feed to the calls that the cluster gets, on a virtual clock. */

import bindings, { type transit_realtime as rt } from 'gtfs-realtime-bindings';
import { beforeAll, describe, expect, it } from 'vitest';
import type { RunDetail } from '../../../client/index.js';
import { runPath } from '../../../rules/trains/run-path.js';
import {
  cancelled,
  changes,
  indexFeed,
  MINUTE,
  PARTS,
  Railway,
  START_MS,
  stopping,
  trip,
} from '../testing/realtime-railway.js';
import { decodeFeed } from './trip-updates.js';

const { FeedMessage } = bindings.transit_realtime;

beforeAll(indexFeed);

describe('delays from a realtime feed', () => {
  it.each<[string, rt.ITripUpdate, string | undefined]>([
    [
      'apply to later stops',
      stopping({ stopSequence: 5, departure: { delay: 659 }, arrival: { delay: 0 } }),
      '0/0 0/10 10/10 10/10',
    ],
    ['find a platform by stop_id', stopping({ stopId: 'D1', arrival: { delay: 120 } }), '0/0 2/2 2/2 2/2'],
    [
      'prefer an absolute time',
      stopping({ stopId: 'B', arrival: { delay: 60, time: START_MS / 1000 + 5.5 * 3600 } }),
      '0/0 0/0 0/0 30/30',
    ],
    [
      'end at a stop without data',
      trip(0, { delay: 300, stopTimeUpdate: [{ stopId: 'H', scheduleRelationship: 2 }] }),
      '5/5 5/5 0/0 0/0',
    ],
    ['find the run without a date', trip(0, { delay: 60 }, { startDate: null }), '1/1 1/1 1/1 1/1'],
    [
      'follow the stop_id if the sequence disagrees',
      stopping({ stopSequence: 5, stopId: 'H', arrival: { delay: 600 } }),
      '0/0 0/0 10/10 10/10',
    ],
    ['ignore an early train', trip(0, { delay: -300 }), undefined],
    ['ignore a delay of a day', trip(0, { delay: 86_400 }), undefined],
    ['ignore a duplicated trip', trip(0, { delay: 600 }, { scheduleRelationship: 6 }), undefined],
  ])('%s', async (_, update, delays) => {
    const railway = new Railway();
    await railway.poll([update]);
    expect(railway.delays).toBe(delays);
  });

  it('are sent only when they change, and stay while the feed says nothing', async () => {
    const railway = new Railway();
    for (const updates of [[trip(0, { delay: 600 })], [trip(0, { delay: 630 })], [], [trip(0)]])
      await railway.poll(updates);
    expect([railway.delays, railway.writes]).toEqual(['10/10 10/10 10/10 10/10', 1]);
    await railway.poll([stopping({ stopId: 'H', arrival: { delay: 0 } })]);
    expect(railway.delays).toBe('10/10 10/10 0/0 0/0');
  });

  it.each([
    ['with a later stop', [{ stopId: 'B', arrival: { delay: 5400 } }], '0/0 0/0 90/90 90/90'],
    ['alone', [], '0/0 0/90 90/90 90/90'],
  ])(
    'leave the stops that were passed alone, if the delay of the trip comes %s',
    async (_, stopTimeUpdate, delays) => {
      const railway = new Railway();
      railway.nowMs += 100 * MINUTE;
      await railway.poll([trip(0, { delay: 5400, stopTimeUpdate })]);
      expect(railway.delays).toBe(delays);
    },
  );

  it('run forwards, although the feed lets the train arrive before it leaves', async () => {
    const railway = new Railway();
    await railway.poll([
      stopping({ stopSequence: 1, departure: { delay: 3600 } }, { stopSequence: 5, arrival: { delay: 0 } }),
    ]);
    expect(railway.delays).toBe('60/60 40/38 0/0 0/0');
  });

  it('shorten a stored delay that a new prediction for a later stop contradicts', async () => {
    const railway = new Railway();
    await railway.poll([stopping({ stopSequence: 1, departure: { delay: 3600 } })]);
    await railway.poll([stopping({ stopSequence: 5, arrival: { delay: 600 } })]);
    expect(railway.delays).toBe('30/30 10/10 10/10 10/10');
  });

  it('count the stop updates that identify no stop', async () => {
    const round = await new Railway().poll([
      stopping({ stopSequence: 0, stopId: 'H' }, { stopSequence: 4 }, { stopId: 'X' }),
    ]);
    expect(round.ignoredStops).toBe(2);
  });

  it('do not count again what staff have added to the timetable', async () => {
    const railway = new Railway();
    const { run, stops } = railway.first;
    const later = stops.map((stop) => ({
      ...stop,
      arrivalS: stop.arrivalS + 600,
      departureS: stop.departureS + 600,
    }));
    await railway.tickets.amend({ run, baseVersion: 1, reason: 'works', stops: later });
    await railway.poll([trip(0, { delay: 900 })]);
    expect(railway.delays).toBe('5/5 5/5 5/5 5/5');
  });

  it('reach the other runs if one is unknown or not published', async () => {
    const railway = new Railway();
    railway.runs.delete([...railway.runs.keys()][1]!);
    const round = await railway.poll([0, 1, 99].map((at) => trip(at, { delay: 60 })));
    expect(round).toMatchObject({
      updates: 3,
      unmatched: 1,
      delays: 1,
      failed: [{ run: { train: 'ICE1' } }],
    });
  });
});

describe('a skipped stop, or a cancellation that is applied early', () => {
  it('is applied once, after 30 minutes', async () => {
    const railway = new Railway(true);
    const updates = [stopping({ stopSequence: 5, scheduleRelationship: 1 }), cancelled(1)];
    expect(await railway.repeat(30, updates)).toMatchObject({ waiting: 2, applied: [] });
    expect(
      (await railway.poll(updates)).applied.map(({ run, change }) => `${run.train} ${change}`).sort(),
    ).toEqual(['ICE0 stops dropped', 'ICE1 cancelled']);
    expect(railway.first.stops[1]).toMatchObject({ boarding: 'none', alighting: 'none' });
    await railway.repeat(5, updates);
    expect(railway.writes).toBe(4);
  });

  it.each<[string, (railway: Railway) => Promise<unknown>]>([
    ['is empty once', (railway) => railway.poll([])],
    ['takes it back once', (railway) => railway.poll([trip(0)])],
    ['contradicts itself once', (railway) => railway.poll([trip(0), cancelled(0)])],
    ['is stale for a while', (railway) => railway.repeat(6, [cancelled(0)], START_MS)],
    ['is ahead for a while', (railway) => railway.repeat(6, [cancelled(0)], railway.nowMs + 60 * MINUTE)],
  ])('waits again if the feed %s', async (_, interrupt) => {
    const railway = new Railway(true);
    await railway.repeat(30, [cancelled(0)]);
    await interrupt(railway);
    await railway.repeat(30, [cancelled(0)]);
    expect(railway.cancelled).toBe(0);
    await railway.poll([cancelled(0)]);
    expect(railway.first.cancelled).toBe(true);
  });

  it('is never applied from a feed that has frozen', async () => {
    const railway = new Railway(true);
    await railway.repeat(29, [cancelled(0)]);
    expect(await railway.repeat(60, [cancelled(0)], railway.nowMs)).toMatch(/timestamp is .* old/);
    expect(railway.cancelled).toBe(0);
  });

  it("waits for a person above 5 % of the day's runs, also across a restart", async () => {
    const railway = new Railway(true);
    const held = { heldDays: [{ date: '2026-12-01', lost: 3, published: 40 }] };
    expect(await railway.repeat(40, [0, 1, 2].map(cancelled))).toMatchObject(held);
    expect(railway.cancelled).toBe(0);
    await railway.poll([...[0, 1].map(cancelled), trip(2)]);
    railway.follower = railway.start();
    expect(await railway.repeat(40, [cancelled(2)])).toMatchObject(held);
    expect(railway.cancelled).toBe(2);
  });

  it('is only reported unless amendments are allowed', async () => {
    const railway = new Railway(true);
    railway.follower = railway.start(false);
    expect(await railway.repeat(40, [cancelled(0)])).toMatchObject({
      heldDays: [{ runs: [{ train: 'ICE0' }] }],
    });
    expect(railway.cancelled).toBe(0);
  });

  it('keeps the cancelled run suspended while it waits', async () => {
    const railway = new Railway(true);
    expect(changes(await railway.poll([cancelled(0)]))).toEqual(['suspended']);
  });
});

describe('a skipped stop', () => {
  const skipping = (at: number) =>
    trip(at, { stopTimeUpdate: [{ stopSequence: 5, scheduleRelationship: 1 }] });
  const withoutAmend = (fields: Partial<Railway> = {}): Railway => {
    const railway = Object.assign(new Railway(), fields);
    railway.follower = railway.start(false);
    return railway;
  };

  it('is off sale immediately, and until the feed takes it back, also after a restart', async () => {
    const railway = withoutAmend();
    expect(changes(await railway.poll([skipping(0)]))).toEqual(['stops off sale']);
    await railway.poll([skipping(0)]);
    await railway.poll([]);
    expect([railway.first.skippedStops, railway.writes]).toEqual([[1], 1]);
    railway.follower = railway.start(false);
    expect(changes(await railway.poll([trip(0)]))).toEqual(['stops on sale']);
    expect(railway.first.skippedStops).toBeUndefined();
  });

  it('stays off sale while the feed omits its trip of a through train', async () => {
    const railway = withoutAmend();
    expect(changes(await railway.poll([trip(50), cancelled(52)]))).toEqual(['stops off sale']);
    expect(changes(await railway.poll([trip(50)]))).toEqual([]);
    expect(changes(await railway.poll([trip(52)]))).toEqual(['stops on sale']);
  });

  it('is dropped after 30 minutes without --amend and above the limit, on the condition that no order ends', async () => {
    const railway = withoutAmend({ orders: 0 });
    const updates = [0, 1, 2].map(skipping);
    expect(await railway.repeat(30, updates)).toMatchObject({ waiting: 3 });
    expect(changes(await railway.poll(updates))).toEqual(updates.map(() => 'stops dropped'));
    expect(railway.sourceRevision).toBe(3);
  });

  it.each<[string, Partial<Railway>, number]>([
    ['an order would end', {}, 1],
    ['the cluster is below level 33', { orders: 0, isAtLevel33: false }, 0],
  ])('is dropped only with --amend if %s', async (_, fields, writes) => {
    const railway = withoutAmend(fields);
    expect(await railway.repeat(40, [skipping(0)])).toMatchObject({ heldDays: [{ lost: 1 }], failed: [] });
    expect(railway.writes).toBe(writes);
    railway.follower = railway.start();
    await railway.repeat(31, [skipping(0)]);
    expect([railway.first.stops[1]?.boarding, railway.sourceRevision]).toEqual(['none', undefined]);
  });

  it('is not dropped after a restore, or once a person has lifted it', async () => {
    const held = withoutAmend({ orders: 0, isHeld: true });
    expect(await held.repeat(40, [skipping(0)])).toMatchObject({ heldByRestore: [held.first.run] });
    const lifted = new Railway();
    lifted.runs.set(runPath(lifted.first.run), { ...lifted.first, liftedStops: [1] });
    await lifted.repeat(40, [skipping(0)]);
    expect([held.writes, lifted.writes]).toEqual([1, 0]);
  });
});

describe('a change of platform', () => {
  const skipped = { stopSequence: 5, stopId: 'D1', scheduleRelationship: 1 };
  it.each<[string, rt.TripUpdate.IStopTimeUpdate[]]>([
    ['comes first', [{ stopSequence: 5, stopId: 'D' }, skipped]],
    ['is not in the static feed', [skipped, { stopSequence: 5, stopId: 'D9' }]],
    ['has no usable identifier', [skipped, { stopId: 'D9' }]],
    ['has no data', [skipped, { stopId: 'D', scheduleRelationship: 2 }]],
  ])('drops no stop if the new platform %s', async (_, updates) => {
    const railway = new Railway();
    expect(await railway.repeat(40, [stopping(...updates)])).toMatchObject({ waiting: 0 });
    expect(railway.writes).toBe(0);
  });
});

describe('a cancellation', () => {
  const DEPARTURE_MS = START_MS + 60 * MINUTE;
  const CONFIRMED_MS = START_MS + 330 * MINUTE;

  it('suspends the run, and the run resumes when the feed takes it back, also after a restart', async () => {
    const railway = new Railway();
    expect(changes(await railway.poll([cancelled(0)]))).toEqual(['suspended']);
    await railway.repeat(60, [cancelled(0)]);
    railway.follower = railway.start();
    expect(changes(await railway.poll([trip(0)]))).toEqual(['resumed']);
    railway.nowMs = CONFIRMED_MS;
    await railway.poll([]);
    expect([railway.first.cancelled, railway.writes]).toEqual([undefined, 2]);
  });

  const ARRIVAL_MS = CONFIRMED_MS - 30 * MINUTE;

  it.each<[string, (railway: Railway) => unknown]>([
    ['the follower was stopped', (railway) => Object.assign(railway, { follower: railway.start() })],
    ['the feed was unreachable', () => {}],
    ['the trip vanished from the feed', (railway) => railway.repeat(320, [])],
  ])('is left to a person if %s before the arrival', async (_, interrupt) => {
    const railway = new Railway();
    await railway.repeat(2, [cancelled(0)]);
    await interrupt(railway);
    railway.nowMs = CONFIRMED_MS + 60 * MINUTE;
    expect(await railway.poll([])).toMatchObject({ applied: [], undecided: [railway.first.run] });
    expect(changes(await railway.poll([cancelled(0)]))).toEqual(['cancelled']);
  });

  it('is not confirmed by a single snapshot after the arrival', async () => {
    const railway = new Railway();
    railway.nowMs = CONFIRMED_MS;
    await railway.repeat(2, [cancelled(0)]);
    expect(await railway.repeat(40, [])).toMatchObject({ undecided: [railway.first.run] });
    expect(railway.first.cancelled).toBeUndefined();
  });

  it.each<[string, rt.ITripUpdate[], boolean]>([
    ['omits it', [], false],
    ['shows it as running', [trip(0)], false],
    ['cancels it', [cancelled(0)], false],
    ['cancels it, with --cancel-early', [cancelled(0)], true],
  ])("leaves a person's suspension alone if the feed %s", async (_, updates, cancelsEarly) => {
    const railway = new Railway(cancelsEarly);
    await railway.tickets.suspendRun({ run: railway.first.run, reason: 'Storm warning' });
    railway.nowMs = ARRIVAL_MS - 10 * MINUTE;
    await railway.repeat(60, updates);
    expect([railway.first.suspension?.reason, railway.writes]).toEqual(['Storm warning', 1]);
  });

  it('is confirmed 30 minutes after the arrival if the feed listed it until then, also after a restart', async () => {
    const railway = new Railway();
    railway.nowMs += 100 * MINUTE;
    await railway.poll([cancelled(0)]);
    railway.follower = railway.start();
    railway.nowMs = ARRIVAL_MS - MINUTE;
    await railway.poll([cancelled(0)]);
    railway.nowMs = CONFIRMED_MS - MINUTE;
    expect(await railway.poll([])).toMatchObject({ waiting: 1, applied: [] });
    expect([changes(await railway.poll([])), railway.sinceMs]).toEqual([['cancelled'], DEPARTURE_MS - 1]);
  });

  it('is not confirmed after a restore until an operator releases the follower', async () => {
    const railway = new Railway();
    railway.isHeld = true;
    expect(changes(await railway.poll([cancelled(0)]))).toEqual(['suspended']);
    railway.nowMs = CONFIRMED_MS;
    expect(await railway.poll([cancelled(0)])).toMatchObject({
      applied: [],
      heldByRestore: [railway.first.run],
    });
    railway.isHeld = false;
    expect(changes(await railway.poll([]))).toEqual(['cancelled']);
  });

  it('spares the journeys that had ended when the feed last showed the train running', async () => {
    const railway = new Railway();
    await railway.repeat(100, [trip(0, { delay: 0 })]);
    railway.follower = railway.start();
    await railway.poll([cancelled(0)]);
    expect([railway.first.suspension?.sinceMs, railway.writes]).toEqual([DEPARTURE_MS + 20 * MINUTE, 2]);
  });

  it('must last for 30 minutes if it is first reported after the arrival', async () => {
    const railway = new Railway();
    railway.nowMs = CONFIRMED_MS;
    await railway.repeat(30, [cancelled(0)]);
    expect(railway.first.cancelled).toBeUndefined();
    expect(changes(await railway.poll([]))).toEqual(['cancelled']);
  });

  it('does nothing once a person has lifted it', async () => {
    const railway = new Railway();
    railway.runs.set(runPath(railway.first.run), { ...railway.first, suspensionLifted: true });
    railway.nowMs = CONFIRMED_MS;
    await railway.repeat(40, [cancelled(0)]);
    expect(railway.writes).toBe(0);
    await railway.poll([trip(0)]);
    expect(changes(await railway.poll([cancelled(0)]))).toEqual(['suspended']);
  });

  it.each([
    ['without --amend', false, [0]],
    ["above 5 % of the day's runs", true, [0, 1, 2, 3]],
  ])('suspends the run, and refunds no passenger, %s', async (_, amends, trips) => {
    const railway = new Railway();
    railway.follower = railway.start(amends);
    expect(changes(await railway.poll(trips.map(cancelled)))).toEqual(trips.map(() => 'suspended'));
    railway.nowMs = CONFIRMED_MS;
    expect(await railway.poll(trips.map(cancelled))).toMatchObject({
      heldDays: [{ lost: trips.length }],
      applied: [],
    });
    expect(changes(await railway.poll([trip(0)]))).toEqual(['resumed']);
  });
});

describe('the forms in which feeds cancel a trip', () => {
  const SKIPS_ALL = stopping(
    ...[1, 5, 7, 9].map((stopSequence) => ({ stopSequence, scheduleRelationship: 1 })),
  );
  const cancelledWith = (descriptor: rt.ITripDescriptor) =>
    trip(0, {}, { scheduleRelationship: 3, ...descriptor });

  it.each<[string, rt.ITripUpdate[], boolean]>([
    ['the same update twice', [cancelled(0), cancelled(0)], true],
    ['every stop skipped', [SKIPS_ALL], true],
    ['the start time of the trip', [cancelledWith({ startTime: '08:01:00' })], true],
    ['the start time of another train', [cancelledWith({ startTime: '09:00:00' })], false],
    ['no date', [cancelledWith({ startDate: null })], true],
  ])('%s', async (_, updates, isSuspended) => {
    const railway = new Railway();
    await railway.repeat(40, updates);
    expect([railway.first.suspension !== undefined, railway.writes]).toEqual([
      isSuspended,
      Number(isSuspended),
    ]);
  });

  it('an update without a date does not cancel a train that arrived hours ago', async () => {
    const railway = new Railway();
    railway.nowMs += 8 * 60 * MINUTE;
    await railway.repeat(40, [cancelledWith({ startDate: null })]);
    expect(railway.writes).toBe(0);
  });

  it.each<[string, rt.ITripUpdate[]]>([
    ['two updates that differ in their delays', [trip(0, { delay: 60 }), trip(0, { delay: 120 })]],
    ['a replacement of its stop times', [trip(0, { delay: 600 }, { scheduleRelationship: 5 })]],
  ])('%s take a cancellation back', async (_, updates) => {
    const railway = new Railway();
    await railway.poll([cancelled(0)]);
    await railway.poll(updates);
    expect([railway.first.suspension, railway.delays]).toEqual([undefined, undefined]);
  });
});

describe('a cancelled trip in the middle of a through train', () => {
  const through = ({ runs }: Railway): RunDetail =>
    [...runs.values()].find(({ run }) => run.train === 'IC1')!;

  it('suspends the run, and leaves the decision to a person, also after a restart', async () => {
    const railway = new Railway();
    await railway.repeat(40, [cancelled(51)]);
    railway.follower = railway.start();
    await railway.poll([trip(50), cancelled(51), trip(52)]);
    await railway.poll([trip(52)]);
    railway.nowMs += 600 * MINUTE;
    await railway.poll([]);
    expect(through(railway).suspension?.reason).toMatch(/from Düsseldorf to Hannover$/);
    expect(railway.writes).toBe(1);
    await railway.poll([trip(51)]);
    expect(through(railway).suspension).toBeUndefined();
  });

  it('ends in a cancellation if the feed cancels the other trips too', async () => {
    const railway = new Railway();
    await railway.poll([cancelled(51)]);
    await railway.poll(PARTS.map(cancelled));
    railway.nowMs += 600 * MINUTE;
    await railway.poll([cancelled(52)]);
    expect(through(railway).cancelled).toBe(true);
  });

  it('does not suspend a run that has lost the stops before it', async () => {
    const railway = new Railway();
    await railway.repeat(40, [cancelled(50), cancelled(51)]);
    await railway.poll([cancelled(51), trip(52)]);
    expect([through(railway).suspension, railway.writes]).toEqual([undefined, 2]);
  });
});

it.each([
  ['no bytes', new Uint8Array(), 'not a GTFS-Realtime'],
  [
    'a huge entity',
    FeedMessage.encode({
      header: { gtfsRealtimeVersion: '2.0' },
      entity: [{ id: 'x'.repeat(1 << 20) }],
    }).finish(),
    'an entity of a realtime feed may have at most 1 MiB',
  ],
  ['a web page', Buffer.from('<html>Sign in</html>'), 'not a GTFS-Realtime'],
  ['no timestamp', FeedMessage.encode({ header: { gtfsRealtimeVersion: '2.0' } }).finish(), 'no timestamp'],
  [
    'differences',
    FeedMessage.encode({ header: { gtfsRealtimeVersion: '2.0', incrementality: 1 } }).finish(),
    'DIFFERENTIAL',
  ],
])('a realtime feed with %s is rejected', (_, bytes, message) => {
  expect(() => decodeFeed(bytes)).toThrow(message);
});

describe('a disruption of a train that has already departed', () => {
  it.each([
    ['a cancellation from before the first departure', cancelled(0), START_MS + 60 * MINUTE - 1],
    [
      'a skipped stop from before the train was due there',
      stopping({ stopId: 'D1', scheduleRelationship: 1 }),
      START_MS + 80 * MINUTE - 1,
    ],
  ])('takes effect despite the waiting time: %s', async (_, update, sinceMs) => {
    const railway = new Railway(true);
    railway.nowMs += 90 * MINUTE;
    await railway.repeat(31, [update]);
    expect(railway.sinceMs).toBe(sinceMs);
  });
});
