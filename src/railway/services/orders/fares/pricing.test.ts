import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../../client/testing/virtual-clock.js';
import { silentLogger } from '../../../../env/env.js';
import { RailkvError } from '../../../../proto/errors.js';
import type { FareTable } from '../../../fares/fare-table.js';
import { FakeTimetable } from '../../../fares/testing/fare-fixtures.js';
import { DEFAULT_RULES } from '../../../sales/rules/rules.js';
import { amountsOf } from './fare-quotes.js';
import { FareWatch } from './fare-watch.js';
import { LineSchedules } from './line-schedules.js';
import { Pricing } from './pricing.js';
import type { Plan } from './run-plans.js';

const TABLE: FareTable = {
  currency: 'EUR',
  pairs: [{ at: 'f.csv:2', line: '', from: 'Elm Quay', to: 'Fir Point', class: 'second', amount: 500 }],
  rates: [],
  positions: [],
  notes: [],
};
const SHORE = [
  { code: 'ELM', name: 'Elm Quay' },
  { code: 'FIR', name: 'Fir Point' },
];

const planOf = (line: string, ...codes: string[]): Plan =>
  ({ run: { line }, classes: ['second'], stops: codes.map((station) => ({ station })) }) as unknown as Plan;

const classesOf = async (): Promise<ReadonlySet<string>> => new Set(['second', 'first']);

describe('a fixed fare in a class that a run lacks', () => {
  const pairs = [{ at: 'f.csv:2', line: '', from: 'ASH', to: 'ELM', class: 'sleeper', amount: 900 }];
  const rates = [{ at: 'r.csv:2', class: 'second', bands: [{ fromKm: 0, perKm: 10 }], step: 1 }];
  const positions = ['ASH', 'ELM'].map((station, km) => ({ at: 'k.csv', line: '', station, km }));
  const table = { ...TABLE, pairs, rates, positions };
  const plan = planOf('lake', 'ASH', 'ELM');
  const priceWith = async (pricing: Pricing) => amountsOf(plan, await pricing.faresFor(table, plan), 0, 1);

  it('changes no price if another train has it, and concurrent orders read the line once', async () => {
    const read = vi.fn(async () => new Set(['sleeper']));
    const pricing = new Pricing(new FakeTimetable(), read);
    expect(await Promise.all([priceWith(pricing), priceWith(pricing)])).toEqual([[10], [10]]);
    expect(read).toHaveBeenCalledOnce();
  });

  it.each([
    ['no train has it', classesOf],
    ['the line cannot be read', () => Promise.reject(new RailkvError('LINE_NOT_FOUND', 'no such line'))],
  ])(
    'withholds the price from the first order on if %s, until a check finds the class',
    async (_why, read) => {
      const pricing = new Pricing(new FakeTimetable(), read);
      expect(await priceWith(pricing)).toEqual([undefined]);
      const { hash } = await pricing.refresh(table);
      pricing.setClasses(new Map([['lake', new Set(['second', 'sleeper'])]]));
      expect(await priceWith(pricing)).toEqual([10]);
      expect((await pricing.faresFor(table)).hash).not.toBe(hash);
    },
  );
});

it('concurrent orders share one lookup, and a newly imported line causes another', async () => {
  const timetable = new FakeTimetable();
  const pricing = new Pricing(timetable, classesOf);
  await Promise.all([1, 2, 3].map(() => pricing.faresFor(TABLE, planOf('lake', 'ASH', 'ELM'))));
  expect(timetable.lookups).toBe(1);
  timetable.stationsOf['shore'] = SHORE;
  const fares = await pricing.faresFor(TABLE, planOf('shore', 'ELM', 'FIR'));
  expect([timetable.lookups, fares.names.station('Fir Point').stations]).toEqual([2, [SHORE[1]]]);
});

it('a failed lookup fails its order, and the next order tries again', async () => {
  const timetable = new FakeTimetable();
  const failures = [new Error('no node responds')];
  const lines = () => (failures.length > 0 ? Promise.reject(failures.pop()) : timetable.lines());
  const pricing = new Pricing({ stations: timetable.stations, lines }, classesOf);
  await expect(pricing.faresFor(TABLE, planOf('lake', 'ELM'))).rejects.toThrow('no node responds');
  expect((await pricing.faresFor(TABLE, planOf('lake', 'ELM'))).table).toBe(TABLE);
});

function startWatch(isSample: boolean, dates = ['2030-01-01']) {
  const [tickets, clock] = [new FakeTimetable(), new VirtualClock()];
  const tariff = () => ({ fares: TABLE, rules: DEFAULT_RULES, isSample });
  const train = { train: 'T1', stops: [], timezone: 'UTC', dates };
  const schedules = new LineSchedules({
    timetable: async (line) => [
      { hash: '', schedules: [{ ...train, line, dayStartsMs: dates.map(Date.parse) }] },
    ],
  });
  const warn = vi.fn();
  const watch = new FareWatch({
    tickets,
    schedules,
    pricing: new Pricing(tickets, classesOf),
    tariff,
    clock,
    log: { ...silentLogger, warn },
  });
  watch.start();
  return { tickets, schedules, clock, watch, warn };
}

it('the periodic check reads one run of a schedule, and none while the timetable is unchanged', async () => {
  const dates = ['2030-01-01', '2030-01-02'];
  const { tickets, clock, watch } = startWatch(false, dates);
  const reads = vi.spyOn(tickets, 'run');
  await clock.advance(300_000);
  dates.push('2030-01-03');
  await clock.advance(300_000);
  expect(reads.mock.calls.map(([{ date }]) => date)).toEqual(['2030-01-02', '2030-01-03']);
  await watch.stop();
});

it('the periodic check reads a withdrawn line only hourly, until the line returns', async () => {
  const { tickets, schedules, clock, watch } = startWatch(false, []);
  const listed = await tickets.lines();
  const lines = vi.spyOn(tickets, 'lines');
  lines.mockResolvedValue(listed.map((each) => ({ ...each, withdrawn: true })));
  await clock.advance(5_000);
  const reads = vi.spyOn(schedules, 'read');
  await clock.advance(3_500_000);
  expect(reads).not.toHaveBeenCalled();
  await clock.advance(600_000);
  expect(reads).toHaveBeenCalledOnce();
  lines.mockResolvedValue(listed);
  await clock.advance(65_000);
  expect(reads.mock.calls.length).toBeGreaterThan(1);
  await watch.stop();
});

it.each([
  [false, ['fares-unmatched', 'fares-missing']],
  [true, ['fares-missing']],
])('the service reports mismatches until the timetable matches (sample: %s)', async (isSample, kinds) => {
  const { tickets, clock, watch } = startWatch(isSample);
  await clock.advance(5_000);
  expect(watch.faults().map(({ kind }) => kind)).toEqual(kinds);
  tickets.stationsOf['shore'] = SHORE;
  await clock.advance(5_000);
  expect(watch.faults()).toMatchObject([
    { kind: 'fares-missing', cause: expect.stringContaining('Fir Point in first on shore') as string },
  ]);
  await watch.stop();
  expect(clock.timers).toBe(0);
});
