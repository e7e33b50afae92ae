import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunPlan } from '../../../client/index.js';
import { dayStartMs } from '../../../rules/zone-offsets.js';
import { writeFeed } from '../testing/feeds.js';
import { readOpeningTimes, saleSchedule } from './sale-rules.js';

const timezone = 'Europe/Berlin';
const stations = [
  { code: 'K', name: 'Köln' },
  { code: 'L', name: 'London' },
];
const PLAN = { stations };
const NIGHT_TRAIN: RunPlan = {
  run: { line: 'west', train: 'N1', date: '2027-03-30' },
  stops: [
    { station: 'K', name: 'Köln', arrivalS: 79_200, departureS: 79_200 },
    { station: 'L', name: 'London', arrivalS: 108_000, departureS: 108_000, timezone: 'Europe/London' },
  ],
  coaches: [],
  dayStartMs: dayStartMs('2027-03-30', timezone),
  timezone,
};

describe('sale rules', () => {
  it.each([
    ['America/New_York', '2027-03-14', '03:30-04:00'],
    ['Europe/Berlin', '2027-03-28', '03:30+02:00'],
    ['Europe/Berlin', '2027-10-31', '02:30+02:00'],
    ['CST', '2027-03-14', '03:30-05:00'],
  ])('open at 02:30 in %s on %s, when the clocks change, at %s', async (zone, date, expected) => {
    const { saleOf } = await saleSchedule({ opens: { daysAhead: 0, timeS: 9_000 } }, PLAN);
    const stops = [NIGHT_TRAIN.stops[0]!];
    const sale = saleOf?.({ ...NIGHT_TRAIN, stops, timezone: zone, dayStartMs: dayStartMs(date, zone) });
    expect([sale?.opensMs].flat()).toEqual([Date.parse(`${date}T${expected}`)]);
  });

  it("count from each stop's local date, in its time zone, across a clock change", async () => {
    const { saleOf } = await saleSchedule({ opens: { daysAhead: 2, timeS: 3_600 } }, PLAN);
    expect(saleOf?.(NIGHT_TRAIN)).toEqual({
      opensMs: [Date.parse('2027-03-28T01:00+01:00'), Date.parse('2027-03-29T01:00+01:00')],
    });
  });

  it('find the stations of a table in any case, and without their accents', async () => {
    const table = [
      { station: 'koln', timeS: 3_600 },
      { station: 'LONDON', timeS: 7_200 },
    ];
    const { saleOf } = await saleSchedule({ opens: { daysAhead: 0, timeS: 0, table } }, PLAN);
    expect(saleOf?.(NIGHT_TRAIN).opensMs).toEqual([
      Date.parse('2027-03-30T01:00+02:00'),
      Date.parse('2027-03-31T02:00+01:00'),
    ]);
  });

  it('open a station with a new name no earlier than a stored row that has lost its station', async () => {
    const table = [{ station: 'Londres', timeS: 7_200 }];
    const before = ['Köln', 'Londres'];
    const schedule = await saleSchedule({ opens: { daysAhead: 0, timeS: 0, table } }, PLAN, { before });
    expect(schedule).toMatchObject({ warnings: [expect.stringContaining('"Londres"')], stations: before });
    expect(schedule.saleOf?.(NIGHT_TRAIN).opensMs).toEqual([
      Date.parse('2027-03-30T00:00+02:00'),
      Date.parse('2027-03-31T02:00+01:00'),
    ]);
  });

  it('give no sale times if they restrict nothing, because an older cluster would refuse them', async () => {
    expect((await saleSchedule({ closesBeforeS: 0 }, PLAN)).saleOf).toBeUndefined();
  });

  it.each([
    ['station,opens\nK,25:00\n', ':2: "25:00" is not a time of day'],
    ['station,opens\nK,8:00\nKöln,9:00\n', ':3: Köln already has another opening time'],
    ['station,opens\nKöln,8:00\nLodnon,9:00\n', ':3: the feed has no station "Lodnon"'],
    ['station,time\nK,8:00\n', 'no column opens'],
    [undefined, 'cannot read'],
  ])('refuse the table %j', async (text, message) => {
    const path = join(writeFeed({ 'opens.csv': text }), 'opens.csv');
    const schedule = readOpeningTimes(path).then((table) =>
      saleSchedule({ opens: { daysAhead: 2, timeS: 0, table } }, PLAN),
    );
    await expect(schedule).rejects.toThrow(message);
  });
});
