import { expect, it } from 'vitest';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { silentLogger } from '../../../env/env.js';
import type { FareTable } from '../../fares/fare-table.js';
import { FakeTimetable } from '../../fares/testing/fare-fixtures.js';
import { DEFAULT_RULES } from '../../sales/rules/rules.js';
import { FareWatch } from './fare-watch.js';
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
  ({ run: { line }, stops: codes.map((station) => ({ station })) }) as unknown as Plan;

it('concurrent orders share one lookup, and a newly imported line causes another', async () => {
  const timetable = new FakeTimetable();
  const pricing = new Pricing(timetable);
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
  const pricing = new Pricing({ stations: timetable.stations, lines });
  await expect(pricing.faresFor(TABLE, planOf('lake', 'ELM'))).rejects.toThrow('no node responds');
  expect((await pricing.faresFor(TABLE, planOf('lake', 'ELM'))).table).toBe(TABLE);
});

it.each([
  [false, ['fares-unmatched', 'fares-missing']],
  [true, ['fares-missing']],
])('the service reports mismatches until the timetable matches (sample: %s)', async (isSample, kinds) => {
  const [tickets, clock] = [new FakeTimetable(), new VirtualClock()];
  const tariff = () => ({ fares: TABLE, rules: DEFAULT_RULES, isSample });
  const watch = new FareWatch({ tickets, pricing: new Pricing(tickets), tariff, clock, log: silentLogger });
  watch.start();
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
