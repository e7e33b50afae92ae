/** Tests the polls of `timetable follow --realtime`, from the files of both feeds to the printed line. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import bindings from 'gtfs-realtime-bindings';
import { expect, it } from 'vitest';
import type { DelayReport, RunKey } from '../../../client/index.js';
import { planOf, writeFeed } from '../../../railway/timetable/testing/feeds.js';
import type { Invocation } from '../../invocation.js';
import { each, fakeClient } from '../../testing/fakes.js';
import { followRealtime } from './follow-realtime.js';

/** The night train that started on 1 December is still on its way. */
const NOW_MS = Date.parse('2026-12-02T00:30Z');

/** Polls until something is printed. With `afterFirst`, it calls that with the static feed's folder, and polls until it prints again. */
async function poll(feedMs: number, afterFirst?: (path: string) => void) {
  const header = { gtfsRealtimeVersion: '2.0', timestamp: feedMs / 1000 };
  const entity = [{ id: '1', tripUpdate: { trip: { tripId: 't2', startDate: '20261201' }, delay: 1200 } }];
  const path = writeFeed({
    'updates.pb': bindings.transit_realtime.FeedMessage.encode({ header, entity }).finish(),
  });
  const runs = [...(await planOf({})).runs()];
  const reports: string[] = [];
  const tickets = {
    lines: async () => [],
    runs: () => each([]),
    run: ({ train, date }: RunKey) =>
      Promise.resolve(runs.find(({ run }) => run.train === train && run.date === date)),
    setDelays: ({ train, date }: RunKey, { stops }: DelayReport) =>
      reports.push(`${train} ${date} ${stops[1]?.arrivalS}`),
  };
  const stop = new AbortController();
  let printed = '';
  const out = (text: string): void => {
    if (printed === '' && afterFirst !== undefined) afterFirst(path);
    else stop.abort();
    printed += text;
  };
  const invocation = {
    json: false,
    terminal: { now: () => NOW_MS, out },
    client: () => Promise.resolve({ tickets, kv: fakeClient({}).kv }),
  };
  const source = (nowMs: number) => ({
    path,
    from: 'today',
    days: 15,
    layout: undefined,
    nowMs,
  });
  const options = { location: join(path, 'updates.pb'), source, everyMs: 0, pollMs: 0, signal: stop.signal };
  await followRealtime(options, invocation as unknown as Invocation);
  rmSync(path, { recursive: true });
  return { printed, reports };
}

it('delays a train that started before the sale window', async () => {
  const { printed, reports } = await poll(NOW_MS);
  expect(printed).toContain('realtime: 1 trip update, 0 without a run; 1 run with new delays');
  expect(reports).toEqual(['ICE3/ICE5 2026-12-01 1200']);
});

it('reports a stale feed, and changes nothing', async () => {
  const { printed, reports } = await poll(NOW_MS - 3_600_000);
  expect(printed).toContain('realtime: the realtime feed is ignored');
  expect(reports).toEqual([]);
});

it('continues with the last valid static feed while that feed is broken', async () => {
  const { printed } = await poll(NOW_MS, (path) => rmSync(join(path, 'trips.txt')));
  expect(printed).toContain('realtime: 1 trip update, 0 without a run; 0 runs with new delays');
});
