/** Tests how commands select a train, a date and a station, on a simulated cluster. */
import { beforeEach, expect, it } from 'vitest';
import type { Cluster } from '../../test/sim/cluster.js';
import { runOn } from '../../test/sim/site/cli.js';
import { connect } from '../../test/sim/split-world.js';
import { trainOnSale } from '../../test/sim/train-on-sale.js';
import { NodeClock } from '../../test/sim/virtual-clock.js';
import type { RailkvClient } from '../client/index.js';
import { EXIT } from '../proto/exit-codes.js';

const STATIONS = [
  { code: 'BOS', name: 'Boston' },
  { code: 'BBY', name: 'Boston' },
  { code: 'MTL', name: 'Montréal', also: ['蒙特利尔'] },
];
const DATES = ['2026-12-03', '2026-12-04'];
const CANCEL = 'run cancel --reason Works --yes';

let cluster: Cluster;
let tickets: RailkvClient['tickets'];

beforeEach(async () => {
  ({ cluster } = await trainOnSale({ nodes: 1, replicas: 1, ackQuorum: 1 }, 1, []));
  ({ tickets } = await connect(cluster, 'railway'));
  await cluster.finish(tickets.registerLines([{ line: 'coast', name: 'Coast', stations: STATIONS }]));
  for (const date of DATES)
    for (const [train, hour, labels] of [
      ['11', 24.5, {}],
      ['701', 23, {}],
      ['early', 8, { trainName: 'Coast' }],
      ['late', 10, { trainName: 'Coast' }],
    ] as const) {
      const stops = STATIONS.map(({ code: station, name }, at) => {
        const timeS = 3_600 * (hour + at);
        return { station, name, arrivalS: timeS, departureS: timeS, ...labels };
      });
      const coaches = [{ number: 1, class: 'second', rows: 1, letters: 'AB' }];
      const run = { line: 'coast', train, date };
      await cluster.finish(
        tickets.publish({ run, stops, coaches, timezone: 'UTC', dayStartMs: Date.parse(date) }),
      );
    }
});

const railkv = (line: string) => runOn(cluster, line);
const advised = (text: string): string => /^ +(--train .*?) {2}\(/m.exec(text)?.[1] ?? '';
const cancelled = (): Promise<boolean[]> =>
  cluster.finish(
    Promise.all(
      DATES.map(
        async (date) =>
          (await tickets.run({ line: 'coast', train: '11', date }, { read: 'linearizable' })).cancelled ===
          true,
      ),
    ),
  );

it('cancels no train that leaves on another day, and its advice cancels the train of the typed day', async () => {
  const refused = await railkv(`${CANCEL} --train 11 --date 2026-12-04`);
  expect(refused.code).toBe(EXIT.refused);
  expect(refused.err).toMatch(/leaves on another day: 2026-12-05 00:30.*OTHER_DAY/);
  expect(await cancelled()).toEqual([false, false]);
  const followed = await railkv(`${CANCEL} ${advised(refused.err)}`);
  expect(followed.out).toContain('cancelled 11 on 2026-12-03 (coast, first departure 2026-12-04 00:30)');
  expect(await cancelled()).toEqual([true, false]);
  await railkv(`${CANCEL} --train 11 --date 2026-12-04 --other-day`);
  expect(await cancelled()).toEqual([true, true]);
});

it('names the train that leaves on a day which is not its service date', async () => {
  const { code, err } = await railkv('passengers --train 11 --date 2026-12-05');
  expect([code, advised(err)]).toEqual([EXIT.refused, '--train 11 --date 2026-12-04 --line coast']);
});

it.each([
  'run cancel --reason Works --dry-run',
  'run delay --by 5m',
  'run block --name crew --seat 1-1A',
  'run resume',
  'sale close',
  'sale times --closes-before 5m',
  'passengers',
])('%s warns of a train that leaves on another day', async (command) => {
  const { code, out, err } = await railkv(`${command} --train 11 --date 2026-12-04`);
  expect(code).toBe(EXIT.ok);
  expect(err).toContain('leaves on another day: 2026-12-05 00:30');
  expect(advised(err)).toContain('--date 2026-12-03');
  if (command !== 'passengers') expect(out).toContain('first departure 2026-12-05 00:30');
});

/** Runs a command on the 4th, by default while train 701 of the 3rd is on its way. */
function atNight(line: string, flags = '--train 701 --date today', time = '00:30') {
  const clock = Object.assign(new NodeClock(cluster.time), {
    wallMs: () => Date.parse(`2026-12-04T${time}Z`),
  });
  return runOn(cluster, `${line} ${flags}`, { clock });
}

it.each([
  'run delay --by 5m',
  CANCEL,
  'run amend --shift 5m --base-version 1 --reason Works --yes',
  'run block --name crew --seat 1-1A',
  'sale close',
])('%s refuses to guess between the night train on its way and that of tonight', async (command) => {
  const { code, err } = await atNight(command);
  expect([code, advised(err)]).toEqual([EXIT.usage, '--train 701 --date 2026-12-03 --line coast']);
  expect(err).toMatch(/on its way\)\n +--train 701 --date 2026-12-04 /);
  const followed = await atNight(command, advised(err));
  expect([followed.code, followed.out]).toEqual([EXIT.ok, expect.stringContaining('701 on 2026-12-03')]);
});

it('shows the train that is on its way, and names the other', async () => {
  const { out } = await atNight('timetable show 701 -o json', '--date today');
  expect(JSON.parse(out)).toMatchObject({ date: '2026-12-03', otherRuns: [{ date: '2026-12-04' }] });
});

it('calls a service date by that name, because a train at 24:30 does not travel on it', async () => {
  const { err } = await atNight('passengers', '--train 11 --date today', '01:00');
  expect(err).toContain('0 tickets on the run of the service date 2026-12-03');
  expect(err).toContain('another train 11 has the service date 2026-12-04');
  expect((await railkv('report --date 2026-12-03')).out).toContain('runs of the service date 2026-12-03');
});

it('counts a train as running before it leaves, after it was due, and while it is late', async () => {
  const codeAt = async (time: string, train = '701'): Promise<number> =>
    (await atNight('sale open', `--train ${train} --date today`, time)).code;
  expect([await codeAt('00:15', '11'), await codeAt('02:30'), await codeAt('05:00')]).toEqual([
    EXIT.usage,
    EXIT.usage,
    EXIT.ok,
  ]);
  await railkv('run delay --by 5h --train 701 --date 2026-12-03');
  expect(await codeAt('05:00')).toBe(EXIT.usage);
});

it('takes the train on its way if no train has the service date of today', async () => {
  const clock = Object.assign(new NodeClock(cluster.time), { wallMs: () => Date.parse('2026-12-05T00:30Z') });
  expect((await runOn(cluster, 'run delay --by 5m --train 701 --date today', { clock })).out).toContain(
    '701 on 2026-12-04',
  );
});

it('asks since when a train has not run, once it is due to have left', async () => {
  const run = { line: 'coast', train: 'first', date: '2026-12-01' };
  const stops = STATIONS.map(({ code: station, name }, at) => {
    const timeS = [120, 180, 3_600][at]!;
    return { station, name, arrivalS: timeS, departureS: timeS };
  });
  const coaches = [{ number: 1, class: 'second', rows: 1, letters: 'A' }];
  await cluster.finish(tickets.publish({ run, stops, coaches, timezone: 'UTC' }));
  const offer = { run, from: { station: 'BOS', stop: 0 }, to: { station: 'BBY', stop: 1 } };
  const { reference } = await cluster.finish(tickets.buy({ offer, class: 'second', passengers: ['p'] }));
  await cluster.run(240_000);
  const flags = '--train first --date today --reason Storm --yes';
  for (const command of ['run cancel', 'run amend --drop BBY']) {
    const { code, err } = await railkv(`${command} ${flags}`);
    expect([code, err]).toEqual([EXIT.refused, expect.stringContaining('--since start')]);
  }
  for (const call of [tickets.cancelRun, tickets.suspendRun])
    await expect(
      cluster.finish(call.call(tickets, { run, reason: 'Storm' }) as Promise<unknown>),
    ).rejects.toMatchObject({
      reason: 'INVALID_AMENDMENT',
      metadata: { field: 'since_ms' },
    });
  const stateAfter = async (since: string): Promise<string> => {
    expect((await railkv(`run cancel ${flags} --since ${since}`)).code).toBe(EXIT.ok);
    return (await cluster.finish(tickets.order(reference))).state;
  };
  expect([await stateAfter('now'), await stateAfter('start')]).toEqual(['sold', 'refunded']);
});

it('names a night train on the day of its arrival, also in JSON and if no train has that service date', async () => {
  expect(
    JSON.parse((await atNight('sale close -o json', '--train 701 --date 2026-12-04')).out).otherRuns,
  ).toEqual([
    {
      line: 'coast',
      train: '701',
      date: '2026-12-03',
      departure: '2026-12-03T23:00:00+00:00',
      onItsWay: true,
    },
  ]);
  const { code, err } = await railkv('run delay --by 5m --train 701 --date 2026-12-05');
  expect([code, advised(err)]).toEqual([EXIT.refused, '--train 701 --date 2026-12-04 --line coast']);
  expect((await railkv('sale close --train 701 --date 2026-12-03')).err).toBe('');
});

it('reports the first departure before and after an amendment, and another day in JSON', async () => {
  const { out, err } = await railkv(
    'run amend --train early --date 2026-12-04 --shift 30m --base-version 1 --reason Works --yes',
  );
  expect(err).toContain('amend Coast (early) on 2026-12-04 (coast, first departure 2026-12-04 08:00)');
  expect(out).toContain('first departure 2026-12-04 08:30');
  expect(JSON.parse((await railkv('sale close --train 11 --date 2026-12-04 -o json')).out)).toMatchObject({
    departure: '2026-12-05T00:30:00+00:00',
    otherDay: expect.stringContaining('2026-12-05'),
  });
});

it('lists the trains that share a display name, and changes none of them', async () => {
  const { code, err } = await railkv('sale close --train coast --date 2026-12-04');
  expect(code).toBe(EXIT.usage);
  expect(err).toMatch(/--train early .*08:00.*\n.*--train late .*10:00/);
  expect((await railkv(`sale close ${advised(err)}`)).out).toContain('Coast (early)');
});

it('lists the trains that a name with a time may mean', async () => {
  const { code, err } = await railkv('sale close --train coast_09:00 --date 2026-12-04');
  expect(code).toBe(EXIT.usage);
  expect(err).toMatch(/--train early .*\n.*--train late /);
});

it('finds a stop by any name of its station, and does not choose between stations that share one', async () => {
  const delay = (station: string) => railkv(`run delay --train early --date 2026-12-04 --by ${station}=5m`);
  for (const station of ['montreal', '蒙特利尔', 'Boston_(BBY)'])
    expect((await delay(station)).code).toBe(EXIT.ok);
  expect((await delay('Boston')).err).toContain('@0 (BOS, 08:00) or @1 (BBY, 09:00)');
  const buy = (from: string) =>
    railkv(
      `buy --train Coast --departs 09:00 --date 2026-12-04 --from ${from} --to MTL --class second --passenger p`,
    );
  expect((await buy('Boston_(BBY)')).code).toBe(EXIT.ok);
  const both = await railkv(
    'buy --train late --date 2026-12-04 --from Boston --to MTL --class second --passenger p',
  );
  expect([both.code, both.err]).toEqual([EXIT.usage, expect.stringMatching(/--from BOS.*--from BBY/)]);
});
