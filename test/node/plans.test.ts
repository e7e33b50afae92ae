/** Plans that contradict themselves, and plans with stations that their line lacks, with the real SDK on a simulated cluster. */
import { beforeEach, expect, it } from 'vitest';
import type { NewRunPlan, StopTime, TicketsApi } from '../../src/client/index.js';
import type { Cluster } from '../sim/cluster.js';
import { LINE } from '../sim/sample-commands.js';
import { connect } from '../sim/split-world.js';
import { TimeDriver } from '../sim/time-driver.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;
let tickets: TicketsApi;
beforeEach(async () => {
  ({ cluster } = await trainOnSale());
  ({ tickets } = new TimeDriver(cluster.time).client(await connect(cluster, 'railway')));
});

const stop = (station: string, hour: number, more: Partial<StopTime> = {}): StopTime => ({
  station,
  name: `${station} Central`,
  arrivalS: 3_600 * hour,
  departureS: 3_600 * hour,
  ...more,
});

const planOn = (date: string, more: Partial<NewRunPlan> = {}): NewRunPlan => ({
  run: { line: LINE, train: 'E1', date },
  stops: [stop('VNP', 9), stop('AOH', 12)],
  coaches: [{ number: 1, class: 'second', rows: 1, letters: 'AB' }],
  timezone: 'Europe/Zurich',
  ...more,
});

const trainsBetween = async (from: string, to: string, date: string): Promise<string[]> =>
  (await tickets.search({ from, to, date, read: 'linearizable' })).offers.map(({ run }) => run.train);

it.each([
  ['2027-01-15', 'Europe/Zurich', '2027-01-15T09:00+01:00'],
  ['2027-03-28', 'Europe/Zurich', '2027-03-28T09:00+02:00'],
  ['2027-07-15', 'Europe/Zurich', '2027-07-15T09:00+02:00'],
  ['2027-10-31', 'Europe/Zurich', '2027-10-31T09:00+01:00'],
  ['2027-01-15', 'Pacific/Kiritimati', '2027-01-15T09:00+14:00'],
  ['2027-01-15', '', '2027-01-15T09:00Z'],
])('a train at 9:00 on %s in "%s" leaves at %s', async (date, timezone, departure) => {
  await tickets.publish(planOn(date, { timezone }));
  const { offers } = await tickets.search({ from: 'VNP', to: 'AOH', date, read: 'session' });
  expect(offers.map(({ departureMs }) => departureMs)).toEqual([Date.parse(departure)]);
});

const DATE = '2027-07-15';
const START_MS = Date.parse(`${DATE}T00:00+02:00`);

it.each<[string, string, Partial<NewRunPlan>]>([
  ['a day that starts a week early', 'day_start_ms', { dayStartMs: START_MS - 7 * 86_400_000 }],
  ['a start in seconds', 'day_start_ms', { dayStartMs: START_MS / 1_000 }],
  ["the winter's offset in summer", 'day_start_ms', { dayStartMs: START_MS + 3_600_000 }],
  ['another day, without a zone', 'day_start_ms', { timezone: '', dayStartMs: START_MS + 86_400_000 }],
  ['no possible journey', 'stops', { stops: [stop('VNP', 9), stop('AOH', 12, { alighting: 'none' })] }],
  ['a sale that opens after the departure', 'sale.opens_ms', { sale: { opensMs: START_MS + 36_000_000 } }],
  ['a sale that opens in seconds', 'sale.opens_ms', { sale: { opensMs: START_MS / 1_000 } }],
  [
    'a station in two zones',
    'stops[2].timezone',
    {
      stops: [
        stop('VNP', 9, { timezone: 'Asia/Tokyo' }),
        stop('AOH', 10),
        stop('VNP', 11, { timezone: 'UTC' }),
      ],
    },
  ],
])('a plan with %s is refused, and its correction is published', async (_, field, more) => {
  await expect(tickets.publish(planOn(DATE, more))).rejects.toMatchObject({
    reason: 'INVALID_REQUEST',
    metadata: { field },
  });
  await tickets.publish(planOn(DATE, { dayStartMs: START_MS }));
});

it('a plan without a zone may count from a local midnight', async () => {
  await tickets.publish(planOn(DATE, { timezone: '', dayStartMs: START_MS }));
  expect(await trainsBetween('VNP', 'AOH', DATE)).toEqual(['E1']);
});

it('an invalid date or zone is named, and not the start of the day that follows from it', async () => {
  await expect(tickets.publish(planOn('tomorrow'))).rejects.toThrow(/^run\.date/);
  await expect(tickets.publish(planOn(DATE, { timezone: 'Zurich' }))).rejects.toThrow(/^timezone/);
});

it('a cancellation whose time is in seconds is refused', async () => {
  const plan = planOn(DATE);
  await tickets.publish(plan);
  const request = { run: plan.run, reason: 'Storm', sinceMs: START_MS / 1_000 };
  await expect(tickets.cancelRun(request)).rejects.toThrow('not in seconds');
  await expect(tickets.suspendRun(request)).rejects.toThrow('not in seconds');
});

it('a search finds the new stations of a plan and of an amendment', async () => {
  const plan = planOn(DATE, { stops: [stop('VNP', 9), stop('LUZ', 12)] });
  await tickets.publish(plan);
  expect(await trainsBetween('VNP', 'LUZ Central', DATE)).toEqual(['E1']);
  await tickets.amend({
    run: plan.run,
    baseVersion: 1,
    reason: 'Fair',
    stops: [...plan.stops, stop('BEL', 13)],
  });
  expect(await trainsBetween('LUZ', 'BEL', DATE)).toEqual(['E1']);
});

it('a plan renames neither its line nor a station of another line', async () => {
  await tickets.registerLines([{ line: 'alps', name: 'Alps', stations: [{ code: 'LUZ', name: 'Luzern' }] }]);
  const names = async (): Promise<string[]> => (await tickets.lines()).map(({ name }) => name);
  const before = await names();
  await tickets.publish(planOn(DATE, { stops: [stop('VNP', 9), stop('LUZ', 12)] }));
  expect(await trainsBetween('VNP', 'Luzern', DATE)).toEqual(['E1']);
  expect(await names()).toEqual(before);
});

it('a refused plan registers neither a station nor a line', async () => {
  const stops = [stop('VNP', 9), stop('LUZ', 12)];
  await expect(tickets.publish(planOn(DATE, { stops, dayStartMs: 1 }))).rejects.toThrow('day_start_ms');
  const run = { line: 'jinghux', train: 'E1', date: DATE };
  await expect(tickets.publish(planOn(DATE, { stops, run }))).rejects.toMatchObject({
    reason: 'LINE_NOT_FOUND',
  });
  await expect(trainsBetween('VNP', 'LUZ', DATE)).rejects.toMatchObject({ reason: 'STATION_NOT_FOUND' });
});
