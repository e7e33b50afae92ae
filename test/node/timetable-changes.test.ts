/** Tests importing and following a feed that changes, against whole nodes in the simulator. */
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { followOptions } from '../../src/cli/commands/timetable/follow.js';
import { FakeTerminal, fakeClient, runWith } from '../../src/cli/testing/fakes.js';
import { RailkvError, type RunKey, type TicketsApi } from '../../src/client/index.js';
import { restoreRecords } from '../../src/client/kv/restore-records.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { memoryKv } from '../../src/railway/services/orders/testing/memory-kv.js';
import { STABLE_FOR_MS } from '../../src/railway/timetable/amend/cancellation-limit.js';
import { type FollowOptions, TimetableFollower } from '../../src/railway/timetable/follow/follower.js';
import { releaseFollowers } from '../../src/railway/timetable/follow/restore-hold.js';
import { stopTimes, writeFeed } from '../../src/railway/timetable/testing/feeds.js';
import { DAY_MS } from '../../src/rules/dates.js';
import { Cluster } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';

const DATE = '2026-12-03';
const TRAINS = 20;
const LAYOUT = 'examples/layouts/one-class.yaml';
const CALLS = ['08:00:00,08:00:00,K,1', '08:20:00,08:22:00,D,2', '12:00:00,12:00:00,B,3'];
const WITHOUT_D = [CALLS[0]!, CALLS[2]!];
const REORDERED = [CALLS[0]!, CALLS[2]!, '12:30:00,12:30:00,D,4'];
const LATE_AT_D = [CALLS[0]!, '08:30:00,08:32:00,D,2', CALLS[2]!];

let cluster: Cluster;
let tickets: TicketsApi;
let feed: string;
let nowMs: number;

/** Makes each call let simulated time pass by itself, because the code under test also waits for real files. */
function selfDriving(api: TicketsApi): TicketsApi {
  let last: Promise<unknown> = Promise.resolve();
  const drive = <T>(call: () => Promise<T>): Promise<T> => {
    const result = last.then(() => cluster.finish(call()));
    last = result.catch(() => undefined);
    return result;
  };
  const names = [
    'lines',
    'stations',
    'registerLines',
    'publish',
    'run',
    'buy',
    'setSale',
    'amend',
    'cancelRun',
    'previewAmend',
    'previewCancelRun',
  ] as const;
  const calls = names.map((name) => [
    name,
    (...args: unknown[]) => drive(() => Reflect.apply(api[name], api, args) as Promise<unknown>),
  ]);
  return {
    ...(Object.fromEntries(calls) as TicketsApi),
    async *runs(line, options) {
      yield* await drive(() => Array.fromAsync(api.runs(line, options)));
    },
  };
}

/** Writes the daily trains ICE1 to ICE20. A train whose calls are empty is left out. */
function setTrains(changed: Readonly<Record<number, readonly string[]>> = {}): void {
  const numbers = Array.from({ length: TRAINS }, (_, at) => at + 1).filter((n) => changed[n]?.length !== 0);
  const trips = numbers.map((n) => `west,daily,t${n},ICE${n}\n`).join('');
  writeFileSync(join(feed, 'trips.txt'), `route_id,service_id,trip_id,trip_short_name\n${trips}`);
  const calls = numbers.flatMap((n) => (changed[n] ?? CALLS).map((call) => `t${n},${call}`));
  writeFileSync(join(feed, 'stop_times.txt'), stopTimes(...calls));
}

beforeEach(async () => {
  cluster = await Cluster.start({ seed: 1 });
  tickets = selfDriving((await connect(cluster, 'railway')).tickets);
  feed = writeFeed({});
  nowMs = EPOCH_MS;
  setTrains();
});
afterEach(() => {
  rmSync(feed, { recursive: true });
});

const key = (n: number, date = DATE): RunKey => ({ line: 'west', train: `ICE${n}`, date });
const read = (n: number, date = DATE) => tickets.run(key(n, date), { read: 'linearizable' });
const buy = (n: number, to: string, date = DATE) =>
  tickets.buy({
    train: `ICE${n}`,
    date,
    from: 'K',
    to,
    class: 'second',
    passengers: [`to ${to}`],
  });

function importFeed(flags: readonly string[] = [], answer?: string) {
  const terminal = Object.assign(new FakeTerminal(), {
    time: nowMs,
    inIsTty: answer !== undefined,
    answer: answer ?? '',
  });
  return runWith(
    ['timetable', 'import', feed, '--from', DATE, '--layout', LAYOUT, ...flags],
    { tickets, kv: memoryKv() },
    terminal,
  );
}
const importJson = async (...flags: string[]): Promise<unknown> =>
  JSON.parse((await importFeed([...flags, '-o', 'json'])).stdout);
const AMEND = ['--amend', '--yes'];

describe('timetable import', () => {
  it('finds a changed middle stop, shows its effects, asks, and applies it once', async () => {
    await importFeed();
    await buy(1, 'D');
    await buy(2, 'D');
    setTrains({ 1: LATE_AT_D, 2: WITHOUT_D });
    expect(await importJson()).toMatchObject({ otherPlan: [`west ICE1 ${DATE}`, `west ICE2 ${DATE}`] });
    const dry = await importFeed(['--amend', '--dry-run', '--days', '2']);
    expect(dry.stdout).toContain(`ICE1 ${DATE}: retimes Düsseldorf Hbf (1 passenger retimed)`);
    expect(dry.stdout).toContain(`ICE2 ${DATE}: drops Düsseldorf Hbf (1 passenger withdrawn)`);
    await expect(read(1, '2026-12-04')).rejects.toMatchObject({ reason: 'RUN_NOT_FOUND' });
    expect((await importFeed(['--amend'])).stderr).toContain('add --yes');
    expect((await importFeed(['--amend'], 'n')).code).toBe(EXIT.refused);
    expect((await read(2)).planVersion).toBe(1);
    expect((await importFeed(['--amend'], 'y')).code).toBe(EXIT.ok);
    expect(await importJson(...AMEND)).toMatchObject({ alreadyThere: TRAINS, amend: { changes: [] } });
    expect((await read(2)).stops[1]).toMatchObject({ station: 'D', boarding: 'none' });
  });

  it('follows a feed back to its first plan, and finds changed coaches', async () => {
    await importFeed();
    setTrains({ 1: WITHOUT_D });
    await importFeed(AMEND);
    setTrains();
    expect(await importJson(...AMEND)).toMatchObject({
      amend: { changes: [{ summary: 'adds Düsseldorf Hbf' }] },
    });
    const layout = join(feed, 'short.yaml');
    writeFileSync(
      layout,
      'layouts: { short: { coaches: [{ coach: 1, class: second, rows: 3, letters: AB }] } }\nrules: [{ layout: short }]\n',
    );
    expect((await importFeed([...AMEND, '--layout', layout])).stdout).toContain(
      'removes coach 2, 3, 4; swaps coach 1',
    );
    expect(await importJson('--layout', layout)).toMatchObject({ alreadyThere: TRAINS });
  });

  it('never undoes the work of staff, and reports it if the feed has changed that run too', async () => {
    await importFeed();
    setTrains({ 3: LATE_AT_D });
    await importFeed(AMEND);
    await tickets.amend({ run: key(1), baseVersion: 1, reason: 'Broken door', removeCoaches: [4] });
    await tickets.cancelRun({ run: key(2), reason: 'Strike' });
    await tickets.amend({ run: key(3), baseVersion: 2, reason: 'Broken door', removeCoaches: [4] });
    const overridden = [1, 2, 3].map((n) => `west ICE${n} ${DATE}`);
    expect(await importJson(...AMEND)).toMatchObject({ overridden, amend: { changes: [], skipped: [] } });
    setTrains({ 1: LATE_AT_D, 3: LATE_AT_D });
    const ran = await importFeed(AMEND);
    expect([ran.code, ran.stdout]).toEqual([EXIT.refused, expect.stringContaining('amend it by hand')]);
    expect((await read(1)).planVersion).toBe(2);
  });

  it('reports no conflict with the work of staff if the feed has only renamed a station', async () => {
    await importFeed();
    await tickets.amend({ run: key(1), baseVersion: 1, reason: 'Broken door', removeCoaches: [4] });
    const stops = join(feed, 'stops.txt');
    writeFileSync(stops, readFileSync(stops, 'utf8').replace('Düsseldorf Hbf', 'Rheinufer'));
    expect(await importJson(...AMEND)).toMatchObject({
      overridden: [`west ICE1 ${DATE}`],
      amend: { changes: [], skipped: [] },
    });
  });

  it('adds a stop to a run with a ticket', async () => {
    await importFeed();
    await buy(1, 'B');
    setTrains({ 1: [CALLS[0]!, '09:00:00,09:00:00,H,2', CALLS[2]!] });
    await importFeed(AMEND);
    expect((await read(1)).inventory[0]?.sold).toEqual([1, 1, 1]);
    expect(await importJson(...AMEND)).toMatchObject({ amend: { changes: [], skipped: [] } });
  });

  it('skips a departed run and a change that the store refuses', async () => {
    await importFeed();
    await buy(1, 'B');
    setTrains({ 1: REORDERED });
    expect((await importFeed(AMEND)).stdout).toContain('INVALID_AMENDMENT');
    nowMs += 3 * DAY_MS;
    expect((await importFeed(AMEND)).stdout).toContain('it has departed');
  });

  it('cancels up to 5 % of a day with --yes, and more only with their exact number', async () => {
    await importFeed();
    await buy(1, 'B');
    await buy(3, 'D');
    await tickets.setSale(key(1), false);
    setTrains({ 1: [] });
    expect((await importFeed(AMEND)).code).toBe(EXIT.ok);
    expect((await read(1)).cancelled).toBe(true);
    setTrains({ 1: [], 2: [] });
    expect((await importFeed(AMEND)).stderr).toContain(`2 of 20 on ${DATE}`);
    setTrains({ 1: [], 2: [], 3: WITHOUT_D });
    expect((await importFeed([...AMEND, '--confirm-cancel', '1'])).stderr).toContain('--confirm-cancel 2');
    expect((await importFeed(AMEND, 'n')).code).toBe(EXIT.refused);
    expect((await read(2)).cancelled).toBeUndefined();
    expect((await importFeed([...AMEND, '--confirm-cancel', '2'])).code).toBe(EXIT.ok);
    expect((await read(2)).cancelled).toBe(true);
  });

  it('counts runs that an earlier import shortened, or that were cancelled although the feed has them', async () => {
    await importFeed();
    await buy(1, 'D');
    await buy(2, 'D');
    setTrains({ 1: WITHOUT_D });
    expect((await importFeed(AMEND)).code).toBe(EXIT.ok);
    setTrains({ 1: WITHOUT_D, 2: WITHOUT_D });
    expect((await importFeed(AMEND)).stderr).toContain(`2 of 20 on ${DATE}`);
    await tickets.cancelRun({ run: key(3), reason: 'reported by a realtime feed' });
    expect((await importFeed(AMEND)).stderr).toContain(`3 of 20 on ${DATE}`);
    expect((await read(2)).planVersion).toBe(1);
  });
});

function follower(
  flags: Partial<Parameters<typeof followOptions>[1]> = {},
  more: Partial<FollowOptions> = {},
) {
  return new TimetableFollower({
    ...followOptions(feed, { days: '2', every: '1h', layout: LAYOUT, ...flags }),
    client: async () => fakeClient({ tickets, kv: memoryKv() }),
    clock: { nowMs: () => nowMs, wait: async () => undefined },
    ...more,
  });
}

describe('timetable follow', () => {
  it('publishes each new date once, also with two followers', async () => {
    const rounds = await Promise.all([follower().round(), follower().round()]);
    expect(rounds.map(({ tally }) => [tally.published + tally.alreadyThere, tally.refused.size])).toEqual([
      [3 * TRAINS, 0],
      [3 * TRAINS, 0],
    ]);
    nowMs += DAY_MS;
    expect((await follower().round()).tally).toMatchObject({ published: TRAINS, alreadyThere: 2 * TRAINS });
  });

  it("publishes a date a day before its sale opens, with each station's opening time", async () => {
    const opensTable = join(feed, 'opens.tsv');
    writeFileSync(opensTable, 'Station;Opens\nDüsseldorf Hbf;9:30\nAtlantis;10:00\n');
    const { warnings } = await follower({ opensAt: '08:00', opensTable, closesBefore: '5m' }).round();
    expect(warnings).toEqual([expect.stringContaining('Atlantis')]);
    const opensMs = ['08:00', '09:30', '08:00'].map((time) => Date.parse(`2026-12-02T${time}+01:00`));
    expect((await read(1, '2026-12-04')).sale).toEqual({ opensMs, closesBeforeS: 300 });
    await expect(buy(1, 'B', '2026-12-04')).rejects.toMatchObject({ reason: 'NOT_YET_ON_SALE' });
  });

  it('cancels nothing for a feed that flaps or is cut off, and applies a change that lasts', async () => {
    const following = follower({ amend: true });
    const next = async (changed: Parameters<typeof setTrains>[0]) => {
      setTrains(changed);
      nowMs += STABLE_FOR_MS;
      return (await following.round()).amending;
    };
    for (const changed of [{}, { 1: [] }, {}, { 1: [] }, {}])
      expect((await next(changed))?.changes).toEqual([]);
    await next({ 19: [], 20: [] });
    expect(await next({ 19: [], 20: [] })).toMatchObject({ changes: [], heldDays: { length: 3 } });
    expect(await next({ 1: [] })).toMatchObject({ changes: [], waiting: 3 });
    expect(await next({ 1: [] })).toMatchObject({ changes: { length: 3 }, waiting: 0 });
    expect((await read(1)).cancelled).toBe(true);
  });

  it('cancels nothing after a restore until it is released', async () => {
    const kv = memoryKv();
    await restoreRecords(kv).put('new', {
      from: 'old',
      savedMs: 0,
      restoredMs: 0,
      addresses: [],
      holdsFollower: true,
    });
    const following = follower({ amend: true }, { client: async () => fakeClient({ tickets, kv }) });
    expect((await following.round()).warnings).toEqual([expect.stringContaining('railkv timetable release')]);
    setTrains({ 1: [] });
    for (const isReleased of [false, true]) {
      if (isReleased) await releaseFollowers(kv);
      await following.round();
      nowMs += STABLE_FOR_MS;
      await following.round();
      expect((await read(1)).cancelled === true).toBe(isReleased);
    }
  });

  it('survives a missing feed, one that is being written, and an unreachable cluster', async () => {
    const stop = new AbortController();
    const events: string[] = [];
    renameSync(feed, `${feed}.away`);
    const wait = async (): Promise<void> => {
      if (events.length === 1) setTrains({ 20: [] });
    };
    const client = async () => {
      if (events.length === 2) throw new RailkvError('UNREACHABLE', 'no node responds');
      return fakeClient({ tickets });
    };
    const settle = { nowMs: () => nowMs, wait: (ms: number) => (ms < 10_000 ? wait() : Promise.resolve()) };
    await follower({}, { client, clock: settle }).run({
      everyMs: 30_000,
      signal: stop.signal,
      onFailure(error, retryInMs) {
        if (events.push(`${retryInMs} ${String(error)}`) === 1) renameSync(`${feed}.away`, feed);
      },
      onRound({ tally }) {
        events.push(`published ${tally.published}`);
        stop.abort();
      },
    });
    expect(events).toEqual([
      expect.stringMatching(/^10000 .*there is no folder/),
      expect.stringMatching(/^20000 .*is being written/),
      expect.stringMatching(/^30000 .*no node responds/),
      'published 57',
    ]);
  });
});
