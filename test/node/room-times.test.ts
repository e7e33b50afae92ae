/** Tests the commands that change the times and the runs of a waiting room, and their warnings, on whole nodes. */

import { expect, it } from 'vitest';
import type { RunKey } from '../../src/client/index.js';
import { roomNameProblems } from '../../src/health/sales/room-names.js';
import { askStatus } from '../../src/health/status.js';
import { pb } from '../../src/proto/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { VERSIONS } from '../../src/proto/versions.js';
import { daysBetween } from '../../src/rules/dates.js';
import type { Cluster } from '../sim/cluster.js';
import { OrderServices } from '../sim/order-services.js';
import { publishLater } from '../sim/sample-commands.js';
import { runOn } from '../sim/site/cli.js';
import { runOf } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const CREATE = 'room create spring --date 2026-12-02';
const caller = { id: 'ann', role: 'buyer' } as const;

let cluster: Cluster;
let group: number;
let shop: OrderServices;

async function start(): Promise<void> {
  ({ cluster, group } = await trainOnSale({}, 1));
  shop = await OrderServices.start(cluster);
  await cluster.finish(shop.railkv.operations.setSettings({ sales: salesToWire('paid') }));
}

async function railkv(line: string, answer?: string): Promise<string> {
  const { out, err } = await runOn(cluster, line, { clock: shop.clock, ...(answer && { answer }) });
  await cluster.run(1_000);
  return out + err;
}

const settings = async () => (await cluster.finish(shop.railkv.rooms.settings())).rooms[0]!;

const notes = async () =>
  (await cluster.finish(askStatus(shop.railkv, {}))).problems
    .map(({ kind }) => kind)
    .filter((kind) => kind.startsWith('room-'));

/** Publishes a run of an earlier service date that leaves at the same time as G1, on 2026-12-02. */
async function publishRun(train: string, date: string) {
  const run = { ...runOf('G1'), train, date };
  await cluster.execute(
    group,
    publishLater(cluster.time.nowMs, run, daysBetween(date, '2026-12-02') * 86_400),
  );
  await cluster.run(1_000);
  return run;
}

/** Cuts the power of all nodes, and starts them with the newest version. */
async function restart(): Promise<void> {
  for (const node of cluster.nodes) {
    node.kill();
    node.install(VERSIONS);
  }
  await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
  await cluster.until(
    () => cluster.live().every((node) => node.running.core.view.level === VERSIONS.level),
    'the level is the newest',
  );
}

it('keeps a pass through a postponement, an extension, a restart and a pause beyond the end', async () => {
  await start();
  await railkv(`${CREATE} --opens +30s --for 10s`);
  const pass =
    (await cluster.finish(shop.rooms.join(caller, new pb.JoinRoomRequest({ room: 'spring' })))).pass ?? '';
  expect(await railkv('room postpone spring --opens +40s')).toContain('postponed waiting room');
  await railkv('room extend spring --by 10s', 'y');
  expect(await railkv('room pause spring')).toContain('after 20.0 s of further admission');
  await restart();
  shop = await OrderServices.start(cluster, shop);
  shop.rooms.start();
  await cluster.run(70_000);
  await expect(cluster.finish(shop.place('a', { caller, pass }))).rejects.toMatchObject({
    reason: 'NOT_YOUR_TURN',
  });
  await railkv('room resume spring');
  await cluster.run(3_000);
  expect(await cluster.finish(shop.place('a', { caller, pass }))).toMatchObject({ order: { state: 'held' } });
  expect(shop.rooms.covers({ run: runOf('G1'), departureDay: '2026-12-02' })).toBe(true);
  await cluster.run(20_000);
  expect(shop.rooms.covers({ run: runOf('G1'), departureDay: '2026-12-02' })).toBe(false);
});

it('extends a room once, however often a script repeats the command that the refusal of --by advises', async () => {
  await start();
  await railkv(`${CREATE} --opens 2026-12-01_12:00 --for 1h`);
  const before = await settings();
  expect(await railkv('room extend spring --by 1h')).toContain("--until '2026-12-01 14:00'");
  expect(await settings()).toEqual(before);
  for (let turn = 0; turn < 2; turn += 1) await railkv('room extend spring --until 2026-12-01_14:00');
  expect((await settings())?.endsMs).toBe(Date.parse('2026-12-01T14:00+08:00'));
});

it('refuses a room for an empty line, which would cover all lines', async () => {
  await start();
  const room = { id: 'spring', date: '2026-12-02', line: '', opensMs: 2e12, endsMs: 2e12 + 60_000 };
  await expect(cluster.finish(shop.railkv.rooms.create(room))).rejects.toThrow('line is empty');
});

it('refuses a room for a misspelt line, and accepts a line in another case', async () => {
  await start();
  const flags = `${CREATE} --opens 2026-12-01_12:00 --line`;
  expect(await railkv(`${flags} jingu`)).toContain('no line jingu: it has jinghu');
  const opensMs = Math.round(shop.clock.wallMs());
  const room = { id: 'spring', date: '2026-12-02', opensMs, endsMs: opensMs + 600_000 };
  const create = (line: string) => cluster.finish(shop.railkv.rooms.create({ ...room, line }));
  await expect(create('jingu')).rejects.toMatchObject({ reason: 'LINE_NOT_FOUND' });
  expect(await settings()).toBeUndefined();
  expect(await create('JingHu')).toMatchObject({ line: 'jinghu' });
  expect(await railkv(`${flags} JINGHU --replace --yes`)).toContain('created waiting room');
});

it('adds only trains that run on some date, and reports a run that is not published', async () => {
  await start();
  await railkv(`${CREATE} --opens 2026-12-01_12:00`);
  const cover = (line: string, train: string, hasKeys = false) =>
    cluster.finish(shop.railkv.rooms.cover('spring', [{ line, train, date: '2026-11-01' }], { hasKeys }));
  await expect(cover('jinghu', 'G99')).rejects.toMatchObject({ reason: 'RUN_NOT_FOUND' });
  await expect(cover('jingu', 'G1', true)).rejects.toMatchObject({ reason: 'LINE_NOT_FOUND' });
  expect(await cover('JINGHU', 'g1')).toMatchObject({ addedRuns: [{ line: 'jinghu', train: 'G1' }] });
  const { problems } = await cluster.finish(askStatus(shop.railkv, {}));
  expect(problems.map(({ message }) => message).join()).toContain(
    '1 unpublished run, such as jinghu/G1/2026-11-01',
  );
});

it('reports a room whose line is not in the timetable', async () => {
  await start();
  await railkv(`${CREATE} --opens 2026-12-01_12:00 --line jinghu`);
  const comparison = { lines: [], nowMs: shop.clock.wallMs(), call: {} };
  expect(await roomNameProblems(shop.railkv, await settings(), [], comparison)).toMatchObject([
    { kind: 'room-unmatched' },
  ]);
});

it('warns while a room misses the opening at a stop where passengers board', async () => {
  await start();
  const opensMs = [1, 1, 4, 9].map((hours) => Math.round(shop.clock.wallMs()) + hours * 3_600_000);
  await cluster.finish(shop.railkv.tickets.setSaleTimes(runOf('G1'), { opensMs }));
  await cluster.run(1_000);
  expect(await railkv(`${CREATE} --opens +1h --timezone Europe/Berlin`)).toMatch(
    /warning: .* ends at .*Europe\/Berlin.*G1 from NKH opens at .*Asia\/Shanghai.*no queue/,
  );
  expect(await notes()).toEqual(['room-misses-opening']);
  expect(await railkv('room extend spring --until +5h')).not.toContain('warning');
  expect(await notes()).toEqual([]);
  expect(await railkv('room postpone spring --opens +2h')).toContain('the room delays that sale');
});

it('asks before a room is postponed past a departure, warns a script, and notes it until the advice is followed', async () => {
  await start();
  await railkv(`${CREATE} --opens +1h`);
  const before = await settings();
  const late = 'room postpone spring --opens 2026-12-09_10:00';
  expect(await railkv(late, 'n')).toContain('NOT_CONFIRMED');
  expect(await settings()).toEqual(before);
  expect(await railkv('room postpone spring --opens +2h', 'n')).toContain('postponed waiting room');
  const warning =
    /warning: .* opens at 2026-12-09 10:00 .*1 run cannot be sold before leaving: G1 from VNP at 2026-12-02/;
  expect(await railkv(late)).toMatch(warning);
  const printed = await railkv(`${late} --yes`, 'n');
  expect(printed).toMatch(warning);
  expect(await notes()).toEqual(['room-after-departure']);
  const advised = /railkv (room create spring --replace)/.exec(printed)![1]!;
  expect(await railkv(`${advised} --date 2026-12-02 --opens +1h --yes`)).not.toContain('warning');
  expect(await notes()).toEqual([]);
});

it('warns of an end after a departure, and of an opening after the date of runs that are not published yet', async () => {
  await start();
  await railkv(`${CREATE} --opens +1h`);
  expect(await railkv('room extend spring --until 2026-12-09_10:00')).toContain(
    'buyers need a pass until the departure of 1 run: G1',
  );
  expect(await notes()).toEqual(['room-after-departure']);
  expect(await railkv('room create later --date 2026-12-05 --opens 2026-12-06_08:00')).toContain(
    'after its date 2026-12-05',
  );
});

it('shows the times of a refusal in the given time zone', async () => {
  await start();
  await railkv(`${CREATE} --opens 2026-12-01_23:00 --for 90s`);
  expect(await railkv('room extend spring --until +1m --timezone Europe/Berlin')).toContain(
    'lasts until 2026-12-01 16:01:30 (Europe/Berlin)',
  );
  expect(await railkv('room postpone spring --opens +1m')).toContain(
    'opens at 2026-12-01 23:00 (Asia/Shanghai)',
  );
});

it('adds the runs of its day that have another service date when it is created, and later ones on request', async () => {
  await start();
  const runs = [await publishRun('N1', '2026-12-01')];
  expect(await railkv('room create eve --date 2026-12-01 --opens +1h')).toMatch(
    /also covers 1 run .* leaving on another day: N1/,
  );
  const create = `${CREATE} --opens 2026-12-01_23:00`;
  for (const printed of [await railkv(create), await railkv(create)]) {
    expect(printed).toContain('/N1/2026-12-01');
    expect(printed).not.toContain('warning');
  }
  expect(await notes()).toEqual([]);
  runs.push(await publishRun('W1', '2026-11-30'));
  expect(await railkv('room cover spring')).toContain('added 1 run');
  await restart();
  await cluster.run(5_000);
  expect(await railkv('room cover spring')).toContain('nothing to do');
  expect(await notes()).toEqual([]);
  shop = await OrderServices.start(cluster, shop);
  await cluster.finish(shop.rooms.refresh());
  for (const run of runs) {
    const offer = { run, from: { stop: 0, station: 'VNP' }, to: { stop: 3, station: 'AOH' } };
    await expect(
      cluster.finish(shop.railkv.tickets.buy({ offer, class: 'second', passengers: ['P1'], noPrice: true })),
    ).rejects.toMatchObject({ metadata: { room: 'spring' } });
    expect(shop.rooms.covers({ run, departureDay: run.date })).toBe(true);
  }
});

const buyAtCounter = (run: RunKey) => {
  const offer = { run, from: { stop: 0, station: 'VNP' }, to: { stop: 3, station: 'AOH' } };
  return cluster.finish(
    shop.railkv.tickets.buy({ offer, class: 'second', passengers: ['P1'], noPrice: true }),
  );
};

it('covers a run that leaves on its date without listing it, also at a node that has not loaded the run', async () => {
  await start();
  await railkv(`${CREATE} --opens +1h`);
  const run = await publishRun('N1', '2026-12-01');
  expect((await settings()).addedRuns).toBeUndefined();
  await cluster.finish(shop.rooms.refresh());
  await expect(cluster.finish(shop.place('late', { run, fromStop: 1 }))).rejects.toMatchObject({
    reason: 'PASS_REQUIRED',
    metadata: { room: 'spring' },
  });
  await cluster.run(60_000); // A checkpoint follows, so the restart loads no run.
  await restart();
  await cluster.run(5_000);
  await expect(buyAtCounter(run)).rejects.toMatchObject({ metadata: { room: 'spring' } });
});

it('is replaced in one step, and is ended before its opening only with --sell-now', async () => {
  await start();
  await railkv(`${CREATE} --opens +2h`);
  const before = await settings();
  expect(await railkv(`${CREATE} --opens +1h`)).toContain('--replace');
  expect(await railkv('room end spring --yes')).toMatch(
    /would sell its trains now.*\n.*repeat the railkv room create command .* --replace.*--sell-now/,
  );
  const replace = `${CREATE} --opens 2026-12-01_23:00 --replace --yes`;
  await railkv(replace);
  const after = await settings();
  expect(after.opensMs).toBe(Date.parse('2026-12-01T23:00+08:00'));
  expect(after.serial).toBeGreaterThan(before.serial);
  await railkv(replace);
  expect(await settings()).toEqual(after);
  await expect(buyAtCounter(runOf('G1'))).rejects.toMatchObject({ metadata: { room: 'spring' } });
  await railkv('room end spring --sell-now --yes');
  expect((await buyAtCounter(runOf('G1'))).state).toBe('sold');
});
