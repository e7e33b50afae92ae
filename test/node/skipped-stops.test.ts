/** Tests a realtime follower without --amend against whole nodes, while its feed skips a stop. */
import { expect, it } from 'vitest';
import { RealtimeFollower } from '../../src/railway/timetable/realtime/realtime-follower.js';
import { TripIndex } from '../../src/railway/timetable/realtime/run-states.js';
import type { Tickets } from '../../src/railway/timetable/realtime/run-updates.js';
import type { TripUpdate } from '../../src/railway/timetable/realtime/trip-updates.js';
import { planOf, stopTimes } from '../../src/railway/timetable/testing/feeds.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';
import { simGateway } from '../web/sim-gateway.js';

const RUN = { line: 'west', train: 'ICE1', date: '2026-12-02' };

async function followed() {
  const { tickets } = (await simGateway()).railway;
  const files = {
    'trips.txt': 'route_id,service_id,trip_id,trip_short_name,trip_headsign\nwest,daily,t1,ICE1,Berlin\n',
    'stop_times.txt': stopTimes(
      't1,8:00:00,8:00:00,K,1',
      't1,8:20:00,8:22:00,D,2',
      't1,12:00:00,12:00:00,B,3',
    ),
  };
  const plan = await planOf(files, { days: 2 });
  await tickets.registerLines(plan.lines.map(({ line, name, stations }) => ({ line, name, stations })));
  for (const run of plan.runs()) await tickets.publish(run);
  let nowMs = EPOCH_MS;
  const follower = new RealtimeFollower({ wallMs: () => nowMs, monotonicMs: () => nowMs }, false);
  const index = new TripIndex(plan);
  const calls: Tickets = {
    run: (...args) => tickets.run(...args),
    runs: (...args) => tickets.runs(...args),
    setDelays: (...args) => tickets.setDelays(...args),
    skipStops: (...args) => tickets.skipStops(...args),
    previewAmend: (...args) => tickets.previewAmend(...args),
    amend: (...args) => tickets.amend(...args),
    cancelRun: (...args) => tickets.cancelRun(...args),
    suspendRun: (...args) => tickets.suspendRun(...args),
    resumeRun: (...args) => tickets.resumeRun(...args),
  };
  const stops = [{ stopId: 'D', status: 'skipped' }];
  const trips = [
    {
      tripId: 't1',
      startDate: '20261202',
      startTime: '',
      status: 'scheduled',
      stops,
    } as unknown as TripUpdate,
  ];
  /** Polls until the waiting time is over, and returns the last round. */
  const wait = async () => {
    for (; nowMs < EPOCH_MS + 30 * 60_000; nowMs += 5 * 60_000)
      await follower.apply({ atMs: nowMs, trips }, index, calls);
    return await follower.apply({ atMs: nowMs, trips }, index, calls);
  };
  const buy = (to: string) =>
    tickets.buy({ ...RUN, from: 'K', to, class: 'second', passengers: [`to ${to}`] });
  return { tickets, calls, wait, buy, read: () => tickets.run(RUN, { read: 'linearizable' }) };
}

it('drops a stop at which no order ends', async () => {
  const { wait, buy, read } = await followed();
  await buy('B');
  expect(await wait()).toMatchObject({ applied: [{ change: 'stops dropped' }], failed: [] });
  const { stops, skippedStops, open } = await read();
  expect([stops[1]?.alighting, skippedStops, open]).toEqual(['none', undefined, true]);
});

it('only stops the sale at a stop at which an order ends', async () => {
  const { wait, buy, read } = await followed();
  await buy('D');
  expect(await wait()).toMatchObject({ applied: [], heldDays: [{ runs: [RUN] }] });
  expect(await read()).toMatchObject({ planVersion: 1, skippedStops: [1] });
  await buy('B');
});

it('ends no order that was placed after the preview', async () => {
  const { tickets, calls, wait, buy, read } = await followed();
  calls.amend = async (amendment) => {
    await tickets.resumeRun(RUN, { lift: true });
    await buy('D');
    return await tickets.amend(amendment);
  };
  expect(await wait()).toMatchObject({ applied: [], failed: [{ run: RUN }] });
  expect((await read()).planVersion).toBe(1);
});
