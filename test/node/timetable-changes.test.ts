/** Tests importing and following a feed that changes, against whole nodes in the simulator. */

import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { followOptions } from '../../src/cli/commands/timetable/follow.js';
import { FakeTerminal, fakeClient, runWith } from '../../src/cli/testing/fakes.js';
import { type Amendment, RailkvError, type RunKey, type TicketsApi } from '../../src/client/index.js';
import { restoreRecords } from '../../src/client/kv/restore-records.js';
import { memoryKv } from '../../src/client/testing/memory-kv.js';
import { outdatedRunProblems } from '../../src/health/sales/outdated-runs.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { FLOOR_LEVEL, VERSIONS } from '../../src/proto/versions.js';
import { STABLE_FOR_MS } from '../../src/railway/timetable/amend/cancellation-limit.js';
import { applyChanges, previewChanges } from '../../src/railway/timetable/amend/run-changes.js';
import { type FollowOptions, TimetableFollower } from '../../src/railway/timetable/follow/follower.js';
import { releaseFollowers } from '../../src/railway/timetable/follow/restore-hold.js';
import { stopTimes, writeFeed } from '../../src/railway/timetable/testing/feeds.js';
import { DAY_MS } from '../../src/rules/dates.js';
import { SKIPPED_REASON } from '../../src/rules/trains/source-record.js';
import * as contradictions from '../../src/store/tickets/commands/validation/plan-contradictions.js';
import { Cluster } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';
import { selfDriving } from './self-driving.js';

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

/** Writes the daily trains ICE1 to ICE20. A train whose calls are empty is left out. */
function setTrains(changed: Readonly<Record<number, readonly string[]>> = {}): void {
  const numbers = Array.from({ length: TRAINS }, (_, at) => at + 1).filter((n) => changed[n]?.length !== 0);
  const trips = numbers.map((n) => `west,daily,t${n},ICE${n}\n`).join('');
  writeFileSync(join(feed, 'trips.txt'), `route_id,service_id,trip_id,trip_short_name\n${trips}`);
  // Each train is a second later than the one before, because trains with equal times are portions of one.
  const later = (call: string, n: number): string =>
    call.replaceAll(':00,', `:${String(n - 1).padStart(2, '0')},`);
  const calls = numbers.flatMap((n) => (changed[n] ?? CALLS).map((call) => `t${n},${later(call, n)}`));
  writeFileSync(join(feed, 'stop_times.txt'), stopTimes(...calls));
}

beforeEach(async () => {
  cluster = await Cluster.start({ seed: 1 });
  tickets = selfDriving(cluster, (await connect(cluster, 'railway')).tickets);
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

function importFeed(flags: readonly string[] = [], answer?: string, level = FLOOR_LEVEL) {
  const terminal = Object.assign(new FakeTerminal(), {
    time: nowMs,
    inIsTty: answer !== undefined,
    answer: answer ?? '',
  });
  return runWith(
    [
      'timetable',
      'import',
      feed,
      '--from',
      DATE,
      ...(flags.includes('--layout') ? [] : ['--layout', LAYOUT]),
      ...flags,
    ],
    { tickets, kv: memoryKv(), cluster: { level: async () => level } },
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

  it("publishes a layout's blocks, keeps them through an amendment, and adds those of a new coach", async () => {
    const layout = join(feed, 'night.yaml');
    const importLayout = (first: string, more: string, blocks: string, level = VERSIONS.level) => {
      const coaches = `{ coach: 1, class: second, plan: [11 12], tags: { wheelchair: [11] } }, { coach: 1, class: first, plan: [${first}] }${more}`;
      writeFileSync(
        layout,
        `layouts: { night: { coaches: [${coaches}], blocks: [{ name: wheelchair, access: request, tags: wheelchair }${blocks}] } }\nrules: [{ layout: night }]\n`,
      );
      return importFeed([...AMEND, '--layout', layout], undefined, level);
    };
    const blocks = async () => (await read(1)).blocks?.map(({ name, seats }) => `${name} ${seats}`).sort();
    expect((await importLayout('21', '', '', FLOOR_LEVEL)).stderr).toContain('nothing was published');
    expect(await tickets.lines()).toEqual([]);
    await importLayout('21', '', '');
    expect(await blocks()).toEqual(['wheelchair 1-11']);
    const cabins = ', { coach: 2, class: sleeper, compartments: [11 12] }';
    const { stdout, stderr } = await importLayout(
      '21 22',
      cabins,
      ', { name: women, access: request, coaches: 2 }',
    );
    expect(stdout, stderr).toContain('swaps coach 1; adds coach 2; adds block women');
    expect((await read(1)).coaches).toHaveLength(3);
    expect(await blocks()).toEqual(['wheelchair 1-11', 'women 2-11,2-12']);
    expect((await importLayout('21 22', cabins, '')).stdout).toContain(`${TRAINS} already there`);
  });

  it('never undoes the work of staff, also if the feed changes another part of that run', async () => {
    await importFeed();
    setTrains({ 3: LATE_AT_D });
    await importFeed(AMEND);
    await tickets.amend({ run: key(1), baseVersion: 1, reason: 'Broken door', removeCoaches: [4] });
    await tickets.cancelRun({ run: key(2), reason: 'Strike' });
    await tickets.amend({ run: key(3), baseVersion: 2, reason: 'Broken door', removeCoaches: [4] });
    const overridden = [1, 2, 3].map((n) => `west ICE${n} ${DATE}`);
    expect(await importJson(...AMEND)).toMatchObject({ overridden, amend: { changes: [], skipped: [] } });
    setTrains({ 1: LATE_AT_D, 3: LATE_AT_D });
    expect((await importFeed(AMEND)).code).toBe(EXIT.ok);
    expect(await read(1)).toMatchObject({ planVersion: 3, coaches: { length: 3 } });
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
    writeFileSync(opensTable, 'Station;Opens\nDüsseldorf Hbf;9:30\n');
    await follower({ opensAt: '08:00', opensTable, closesBefore: '5m' }).round();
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

describe('a run that contradicts its feed', () => {
  const outcomeOf = (n: number, to = 'B') =>
    buy(n, to).then(
      ({ state }) => state,
      ({ reason }: RailkvError) => reason,
    );
  const byStaff = async (n: number, change: Partial<Amendment>) =>
    tickets.amend({ run: key(n), baseVersion: (await read(n)).planVersion, reason: 'Defect', ...change });
  const shifted = async (n: number, byS: number) => ({
    stops: (await read(n)).stops.map((stop, at) =>
      at === 1 ? { ...stop, arrivalS: stop.arrivalS + byS, departureS: stop.departureS + byS } : stop,
    ),
  });
  const addCoach = async (n: number) =>
    byStaff(n, { addCoaches: [{ ...(await read(n)).coaches[0]!, number: 77 }] });
  const problems = async () =>
    outdatedRunProblems(
      await Array.fromAsync(tickets.runs('west', { outdated: true, read: 'linearizable' })),
      nowMs,
      true,
    );
  const resolve = (n: number, keep: string) =>
    runWith(['run', 'resolve', '--line', 'west', '--train', `ICE${n}`, '--date', DATE, '--keep', keep], {
      tickets,
    });
  const follower = (amends = false) =>
    new TimetableFollower({
      ...followOptions(feed, { days: '3', every: '1h', layout: LAYOUT }),
      amends,
      settleMs: 0,
      client: async () => fakeClient({ tickets, kv: memoryKv() }),
      clock: { nowMs: () => nowMs, wait: async () => undefined },
    });
  beforeEach(() => importFeed());

  it('is not sent to an import once it is under way, and its advice puts it on sale again', async () => {
    nowMs = (await read(1)).dayStartMs + 8.1 * 3_600_000;
    setTrains({ 1: LATE_AT_D });
    expect((await importFeed(AMEND)).stdout).toContain('it has departed');
    const [problem] = await problems();
    expect(problem?.next).toMatch(/^to sell a train as it is: .* --train ICE1 .* --keep run; .*run amend/);
    expect((await resolve(1, 'run')).code).toBe(EXIT.ok);
    expect(await problems()).toEqual([]);
  });

  it('is off sale without --amend, in searches and after a restart, until the feed takes the change back', async () => {
    await tickets.setSale(key(2), false);
    setTrains({ 1: [], 2: LATE_AT_D, 3: LATE_AT_D });
    expect((await importFeed(['--dry-run', '--cluster', 'n1:7200'])).code).toBe(EXIT.refused);
    expect(await outcomeOf(1, 'D')).toBe('sold');
    expect((await importFeed()).code).toBe(EXIT.refused);
    await cluster.run(60_000);
    for (const node of cluster.live()) node.kill();
    await Promise.all(cluster.nodes.map((node) => cluster.finish(node.start())));
    expect([await outcomeOf(1), await outcomeOf(3), await outcomeOf(4)]).toEqual([
      'SALE_CLOSED',
      'SALE_CLOSED',
      'sold',
    ]);
    const { offers } = await tickets.search({ from: 'K', to: 'B', date: DATE, read: 'linearizable' });
    expect(
      offers
        .filter(({ open }) => !open)
        .map(({ run }) => run.train)
        .sort(),
    ).toEqual(['ICE1', 'ICE2', 'ICE3']);
    expect(await read(1)).toMatchObject({ planVersion: 1, sourceChange: 'missing' });
    await expect(buy(1, 'B')).rejects.toMatchObject({ metadata: { cause: 'timetable' } });
    expect(await problems()).toMatchObject([
      { kind: 'runs-off-sale', message: expect.stringContaining('3 trains') },
    ]);
    setTrains();
    expect((await importFeed()).code).toBe(EXIT.ok);
    expect([await outcomeOf(1), await outcomeOf(2), await outcomeOf(3)]).toEqual([
      'sold',
      'SALE_CLOSED',
      'sold',
    ]);
    expect(await problems()).toEqual([]);
  });

  it('confirms no hold while the feed has dropped it, and names every way out in status', async () => {
    const hold = (n: number) =>
      tickets.hold({
        train: `ICE${n}`,
        date: DATE,
        from: 'K',
        to: 'B',
        class: 'second',
        passengers: ['p'],
        holdMs: 600_000,
      });
    const [dropped, retimed] = [await hold(1), await hold(2)];
    await byStaff(3, await shifted(3, 60));
    setTrains({ 1: [], 2: LATE_AT_D, 3: LATE_AT_D });
    await importFeed();
    await expect(tickets.confirm(dropped.reference)).rejects.toMatchObject({
      metadata: { cause: 'timetable' },
    });
    expect(await tickets.confirm(retimed.reference)).toMatchObject({ state: 'sold' });
    expect((await problems())[0]?.next).toMatch(
      /import FEED .*--amend.* ICE3 .*--keep run.*--keep timetable/,
    );
    setTrains();
    await importFeed();
    expect(await tickets.confirm(dropped.reference)).toMatchObject({ state: 'sold' });
  });

  it('takes each new timetable, and keeps the coach that staff have added in between', async () => {
    setTrains({ 1: LATE_AT_D });
    await importFeed(AMEND);
    await addCoach(1);
    expect((await importFeed()).code).toBe(EXIT.ok);
    setTrains();
    expect((await importFeed(AMEND)).code).toBe(EXIT.ok);
    const { stops, coaches, open } = await read(1);
    expect([stops[1]?.departureS, coaches.at(-1)?.number, open]).toEqual([30_120, 77, true]);
  });

  it('ends a conflict when staff agree with the feed, or a person chooses either side', async () => {
    for (const n of [1, 2, 3]) await byStaff(n, await shifted(n, 60));
    setTrains({ 1: LATE_AT_D, 2: LATE_AT_D, 3: LATE_AT_D });
    expect((await importFeed(AMEND)).code).toBe(EXIT.refused);
    expect(await outcomeOf(1)).toBe('SALE_CLOSED');
    expect((await problems())[0]?.next).toContain('--keep timetable');
    await byStaff(1, await shifted(1, 540));
    await resolve(2, 'run');
    await resolve(3, 'timetable');
    expect([await outcomeOf(1), await outcomeOf(2), await outcomeOf(3)]).toEqual([
      'sold',
      'sold',
      'SALE_CLOSED',
    ]);
    expect((await importFeed(AMEND)).code).toBe(EXIT.ok);
    expect([(await read(2)).stops[1]?.departureS, (await read(3)).stops[1]?.departureS]).toEqual([
      30_181, 30_722,
    ]);
    setTrains({ 1: LATE_AT_D, 2: WITHOUT_D, 3: LATE_AT_D });
    expect(await importJson(...AMEND)).toMatchObject({ conflicts: [key(2)] });
  });

  it('sells a dropped train that a person keeps, and --amend does not cancel it', async () => {
    setTrains({ 1: [] });
    await importFeed();
    await resolve(1, 'run');
    expect((await importFeed(AMEND)).code).toBe(EXIT.ok);
    expect(await outcomeOf(1)).toBe('sold');
  });

  it('does not count a stop that a realtime feed has dropped as a change by staff', async () => {
    await byStaff(1, { stops: (await read(1)).stops.toSpliced(1, 1), reason: SKIPPED_REASON });
    expect(await importJson(...AMEND)).toMatchObject({ offSale: [], amend: { changes: [] } });
    setTrains({ 1: LATE_AT_D });
    expect(await importJson(...AMEND)).toMatchObject({
      conflicts: [],
      amend: { changes: [{ run: key(1) }] },
    });
  });

  it('stays on sale if it has another source or none, or if the feed lacks most trains', async () => {
    const plan = await read(1);
    for (const [n, source] of [
      [31, 'night'],
      [32, ''],
    ] as const)
      await tickets.publish({
        ...plan,
        run: key(n),
        source,
        dayStartMs: plan.dayStartMs,
        stops: plan.stops.map((stop) => ({
          ...stop,
          arrivalS: stop.arrivalS + 600 * n,
          departureS: stop.departureS + 600 * n,
        })),
      });
    expect(await importJson()).toMatchObject({ offSale: [], withoutSource: [key(32)] });
    setTrains({ ...Object.fromEntries(Array.from({ length: 11 }, (_, at) => [at + 1, []])), 12: LATE_AT_D });
    const { code, stdout } = await importFeed();
    expect([code, stdout]).toEqual([EXIT.refused, expect.stringContaining('12 runs left on sale')]);
    for (const n of [1, 12, 31, 32]) expect(await outcomeOf(n)).toBe('sold');
  });

  it('gets only its harmless changes from a follower without --amend', async () => {
    await buy(1, 'D');
    await buy(2, 'D');
    await buy(3, 'B');
    setTrains({ 1: LATE_AT_D, 2: WITHOUT_D, 3: WITHOUT_D, 4: [] });
    const following = follower();
    const states = async () =>
      Promise.all([1, 2, 3, 4].map(async (n) => (await read(n)).sourceChange ?? (await read(n)).planVersion));
    await following.round();
    expect(await states()).toEqual(['changed', 'changed', 'changed', 'missing']);
    nowMs += STABLE_FOR_MS;
    await following.round();
    expect(await states()).toEqual([2, 'changed', 2, 'missing']);
  });

  it('refuses a previewed change if the run has been on sale since', async () => {
    setTrains({ 1: WITHOUT_D });
    const previewed = await previewChanges(fakeClient({ tickets }), (await follower().round()).tally, nowMs);
    setTrains();
    await importFeed();
    await buy(1, 'D');
    setTrains({ 1: WITHOUT_D });
    await importFeed();
    const { skipped } = await applyChanges(fakeClient({ tickets }), previewed.changes, nowMs, async () => {});
    expect(skipped).toMatchObject([{ run: key(1), why: expect.stringContaining('PLAN_CHANGED') }]);
  });

  it('takes new labels without an amendment, also after a change by staff', async () => {
    await addCoach(2);
    const trips = readFileSync(join(feed, 'trips.txt'), 'utf8').trim().split('\n');
    writeFileSync(
      join(feed, 'trips.txt'),
      trips.map((row, at) => `${row},${at === 0 ? 'trip_headsign' : 'Airport'}\n`).join(''),
    );
    expect(await importJson()).toMatchObject({ alreadyThere: TRAINS - 1, offSale: [] });
    expect([(await read(1)).planVersion, (await read(2)).planVersion]).toEqual([1, 2]);
    for (const n of [1, 2]) expect(await buy(n, 'B')).toMatchObject({ headsign: 'Airport' });
  });

  it('keeps its local times when the rules of its zone change', async () => {
    const { dayStartMs } = await read(1);
    const order = await buy(1, 'B');
    // No leader accepts a wrong start of the day, so the test moves it behind the leader's check.
    const check = vi.spyOn(contradictions, 'planContradiction').mockReturnValue(undefined);
    await tickets.reportSource({
      run: key(1),
      source: 'timetable',
      adopt: false,
      plan: { ...(await read(1)), dayStartMs: dayStartMs - 3_600_000 },
    });
    check.mockRestore();
    expect(await problems()).toMatchObject([
      { kind: 'runs-shifted', message: expect.stringContaining('60 minutes too early') },
    ]);
    expect((await importFeed()).code).toBe(EXIT.ok);
    expect(await read(1)).toMatchObject({ dayStartMs, planVersion: 1, open: true });
    expect([order.state, await problems()]).toEqual(['sold', []]);
    await expect(
      tickets.reportSource({
        run: key(1),
        source: 'timetable',
        adopt: false,
        plan: { ...(await read(1)), dayStartMs: dayStartMs + 3_600_000 },
      }),
    ).rejects.toThrow('different time zone data');
  });
});
