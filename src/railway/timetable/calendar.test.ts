import { describe, expect, it } from 'vitest';
import { GOOD_FEED, namesOf, planOf } from './testing/feeds.js';

const exceptions = (...rows: string[]) => ({
  'calendar_dates.txt': ['service_id,date,exception_type', 'once,20261206,1', ...rows, ''].join('\n'),
});
const CHRISTMAS = { from: '2026-12-25', days: 1 };

describe('a cancelled day', () => {
  it.each([
    'working,2026-12-25,2',
    'working,25.12.2026,2',
    'working,12/25/2026,2',
    'working,20261225,2.0',
    'working,20261225.0,2',
  ])('takes its trains off sale however the row is written: %s', async (row) => {
    const plan = await planOf(exceptions(row), CHRISTMAS);
    expect(namesOf(plan)).toEqual(['west ICE3/ICE5 2026-12-25']);
    expect(plan.findings).toEqual([]);
  });

  it.each([
    [
      'working,11/12/2026,2',
      '"11/12/2026" may be 2026-12-11 or 2026-11-12, and no other date in the file resolves this',
    ],
    ['working,Christmas,2', '"Christmas" is not a valid date: write it as 20261201'],
    ['working,,2', '"" is not a valid date'],
    ['working,20261225,-', 'exception_type is "-", neither 1 (runs) nor 2 (does not run)'],
    [',20261225,2', 'no service_id'],
    ['Working,20261225,2', 'cancels service "Working", which never runs, but "working" does'],
  ])('that is not understood keeps the timetable from being published: %s', async (row, diagnostic) => {
    await expect(planOf(exceptions(row), CHRISTMAS)).rejects.toThrow(/^calendar_dates\.txt:3: /);
    await expect(planOf(exceptions(row), CHRISTMAS)).rejects.toThrow(diagnostic);
  });

  it.each(['working,20251225,-', ',20251225,2'])(
    'that is not understood costs nothing where that day is not imported: %s',
    async (row) => {
      const plan = await planOf(exceptions(row), CHRISTMAS);
      expect(plan.runCount).toBe(2);
      expect(plan.findings).toMatchObject([{ code: 'BAD_VALUE', file: 'calendar_dates.txt', line: 3 }]);
    },
  );

  it('of a service that never runs is not taken for a typo of another id with the same digits', async () => {
    const calendar = String(GOOD_FEED['calendar.txt']).replace('working', '11-1');
    const trips = String(GOOD_FEED['trips.txt']).replace('working', '11-1');
    const files = { 'calendar.txt': calendar, 'trips.txt': trips, ...exceptions('1-11,20261225,2') };
    expect((await planOf(files, CHRISTMAS)).runCount).toBe(2);
  });

  it('that is added elsewhere in the file keeps it from being published, in either order', async () => {
    const rows = ['working,20261225,2', 'working,2026-12-25,1'];
    for (const order of [rows, rows.toReversed()])
      await expect(planOf(exceptions(...order), CHRISTMAS)).rejects.toThrow(
        /service working is both added and cancelled on 2026-12-25, here and in line [34]/,
      );
  });

  it('is matched to a service whose id differs only in leading zeros', async () => {
    const feed = { ...GOOD_FEED, ...exceptions('7,20261225,2') };
    const files = Object.fromEntries(
      Object.entries(feed).map(([name, text]) => [name, String(text).replaceAll('working', '007')]),
    );
    await expect(planOf(files, CHRISTMAS)).rejects.toThrow(
      'cancels service "7", which never runs, but "007"',
    );
  });

  it("that is invalid is reported together with the file's other invalid rows", async () => {
    const rows = ['working,Christmas,2', 'daily,20261226,2', 'daily,Easter,2'];
    await expect(planOf(exceptions(...rows))).rejects.toThrow(
      /"Christmas" is not a valid date.*; see also line 5$/,
    );
  });
});

describe('a weekly service', () => {
  const weekly = (days: string, start: string, end: string) => ({
    'calendar.txt': `${String(GOOD_FEED['calendar.txt']).split('\n')[0]}\nworking,${days},${start},${end}\ndaily,1,1,1,1,1,1,1,20261201,20261231\n`,
  });

  it.each([
    ['1,1,1,1,1,0,0', '2026-12-01', '2026-12-31'],
    ['1,1,1,1,1,0,0', '01/12/2026', '31/12/2026'],
    ['1.0,1.0,1.0,1.0,1.0,0.0,0.0', '20261201', '20261231'],
    ['TRUE,TRUE,TRUE,TRUE,TRUE,FALSE,FALSE', '20261201', '20261231'],
    ['1,1,1,1,1,,', '20261201', '20261231'],
    ['yes,yes,yes,yes,yes,no,no', '20261201', '20261231'],
    ['Y,Y,Y,Y,Y,N,-', '20261201', '20261231'],
  ])('runs the same however it is written: %s from %s to %s', async (days, start, end) => {
    const plan = await planOf(weekly(days, start, end));
    expect(plan.findings).toEqual([]);
    expect(namesOf(plan)).toEqual(namesOf(await planOf({})));
  });

  it('does not run on a weekday that is empty, with a warning', async () => {
    const plan = await planOf(weekly('1,1,1,,1,0,0', '20261201', '20261231'));
    expect(plan.findings).toMatchObject([
      {
        severity: 'warning',
        file: 'calendar.txt',
        line: 2,
        message: 'thursday is empty and counts as 0',
      },
    ]);
    expect(namesOf(plan)).toEqual(
      namesOf(await planOf({})).filter((name) => name !== 'west ICE1 2026-12-03'),
    );
  });

  it('without an id is refused', async () => {
    const calendar = String(GOOD_FEED['calendar.txt']).replace('working', '');
    await expect(planOf({ 'calendar.txt': calendar })).rejects.toThrow(
      'calendar.txt:2: BAD_VALUE: no service_id',
    );
  });

  it.each([
    ['1,1,1,1,1,2,0', '20261201', '20261231', 'saturday is "2", neither 1 nor 0'],
    ['1,1,1,1,1,0,0', '01/12/2026', '01/01/2027', '"01/12/2026" may be 2026-12-01 or 2026-01-12'],
    ['1,1,1,1,1,0,0', '20261201', 'open', '"open" is not a valid date'],
  ])('that is not understood is refused: %s from %s to %s', async (days, start, end, diagnostic) => {
    await expect(planOf(weekly(days, start, end))).rejects.toThrow(
      `calendar.txt:2: BAD_VALUE: ${diagnostic}`,
    );
  });
});
