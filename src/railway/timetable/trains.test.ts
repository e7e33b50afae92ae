/** Tests how trains are identified and named in the feeds that railways publish. */
import { describe, expect, it } from 'vitest';
import { GOOD_FEED, namesOf, planOf, stopTimes } from './testing/feeds.js';

const DAY = { days: 1 } as const;
const trips = (columns: string, ...rows: string[]): string =>
  [`route_id,service_id,trip_id${columns}`, ...rows, ''].join('\n');

/** A train an hour from `from` o'clock on, Köln - Düsseldorf - Berlin. */
const hourly = (from: number, ...ids: string[]): string =>
  stopTimes(
    ...ids.flatMap((id, at) => [
      `${id},${from + at}:00:00,${from + at}:00:00,K,1`,
      `${id},${from + at}:20:00,${from + at}:22:00,D,2`,
      `${id},${from + at + 4}:00:00,${from + at + 4}:00:00,B,3`,
    ]),
  );

describe('a train is called', () => {
  const called = async (columns: string, row: string, route = '', numberBy?: string) => {
    const plan = await planOf(
      {
        'trips.txt': trips(columns, `west,daily,a1${row}`),
        'routes.txt': `route_id,route_short_name,route_long_name\nwest,${route}\n`,
        'stop_times.txt': hourly(8, 'a1'),
      },
      { ...DAY, numberBy },
    );
    const [run] = plan.runs();
    return [run?.run.train, [...plan.findingCounts.keys()].join()];
  };

  it.each([
    ['trip_short_name, whatever it looks like', ',trip_short_name', ',Night Star', '', 'Night Star'],
    ['trip_headsign that is a number', ',trip_headsign', ',8471', '', '8471'],
    ['trip_headsign that is a number with its kind', ',trip_headsign', ',TGV 8471', '', 'TGV 8471'],
    ['the route that is named after it', ',trip_headsign', ',Berlin Hbf', ',ICE 1003', 'ICE 1003'],
    ['the route, by its short name first', '', '', 'IC 77,Rheinland', 'IC 77'],
  ])('by %s', async (_what, columns, row, route, expected) => {
    expect(await called(columns, row, route)).toEqual([expected, '']);
  });

  it('by its trip_id, with a warning, if nothing looks like a number', async () => {
    const route = 'Rheinland,Köln-Berlin';
    expect(await called(',trip_headsign', ',Terminal 2', route)).toEqual(['a1', 'NO_TRAIN_NUMBER']);
  });

  it.each(['1.00E+05', '03-Dec', '3-Dec', 'Dec-03'])(
    'by nothing that a table tool made of its number: %s is refused',
    async (number) => {
      const plan = await planOf({ 'trips.txt': trips(',trip_short_name', `west,daily,t1,${number}`) }, DAY);
      expect(plan.refused).toMatchObject([{ reason: 'BAD_NAME', count: 1 }]);
    },
  );

  it.each(['Exp-12', 'Reg-21', '12-Exp', 'Sat-01', '45-Mar', 'MAR-12', 'Dec-3', '1E05'])(
    'by a name that only resembles that: %s',
    async (name) => {
      expect(await called(',trip_short_name', `,${name}`)).toEqual([name, '']);
    },
  );

  it('by the --number-by column of trips.txt or routes.txt, with the usual fallback where that is empty', async () => {
    expect(await called(',trip_short_name,number', ',x,Star 7', '', 'number')).toEqual(['Star 7', '']);
    expect(await called(',trip_short_name', ',x', 'Star,', 'route_short_name')).toEqual(['Star', '']);
    await expect(called(',trip_short_name,number', ',x,', '', 'number')).rejects.toThrow(
      /--number-by number: neither/,
    );
    await expect(called(',trip_short_name', ',x', '', 'colour')).rejects.toThrow(
      /neither trips.txt nor routes/,
    );
  });
});

describe('trains of one number on a day', () => {
  it('are all on sale, told apart by trip_id, and only where they have to be', async () => {
    const plan = await planOf({
      'trips.txt': trips(
        ',trip_short_name',
        'west,daily,a1,Star',
        'west,working,a2,Star',
        'west,daily,a3,Sun',
      ),
      'stop_times.txt': hourly(8, 'a1', 'a2', 'a3'),
    });
    expect(plan.refused).toEqual([]);
    expect(namesOf(plan).filter((name) => name.endsWith('12-04'))).toEqual([
      'west Star/a1 2026-12-04',
      'west Star/a2 2026-12-04',
      'west Sun 2026-12-04',
    ]);
    expect(namesOf(plan)).toContain('west Star 2026-12-05');
  });

  it('share one of two numbers: each is found by it', async () => {
    const plan = await planOf(
      {
        'trips.txt': trips(
          ',trip_short_name',
          'west,daily,a1,C1/C4',
          'west,daily,a2,C4',
          'west,daily,a3,C5/',
        ),
        'stop_times.txt': hourly(8, 'a1', 'a2', 'a3'),
      },
      DAY,
    );
    expect([...plan.runs()].map(({ run }) => run.train)).toEqual(['C1/C4', 'C4/a2', 'C5/']);
  });

  it('may go both ways and meet', async () => {
    const plan = await planOf(
      {
        'trips.txt': trips(',trip_short_name', 'west,daily,a1,Star', 'west,daily,a2,Star'),
        'stop_times.txt': stopTimes(
          'a1,8:00:00,8:00:00,K,1',
          'a1,9:00:00,9:05:00,D,2',
          'a1,10:00:00,10:00:00,B,3',
          'a2,8:00:00,8:00:00,B,1',
          'a2,9:00:00,9:05:00,D,2',
          'a2,10:00:00,10:00:00,K,3',
        ),
      },
      DAY,
    );
    expect(plan.runCount).toBe(2);
  });

  it('get the departure time as a suffix if trip_id is too long or has a slash', async () => {
    const long = 'x'.repeat(64);
    const plan = await planOf(
      {
        'trips.txt': trips(',trip_short_name', `west,daily,${long},Star`, 'west,daily,a/2,Star'),
        'stop_times.txt': hourly(8, long, 'a/2'),
      },
      DAY,
    );
    expect([...plan.runs()].map(({ run }) => run.train)).toEqual(['Star/08:00', 'Star/09:00']);
  });
});

describe('a trip of another transport mode', () => {
  const files = {
    'routes.txt': 'route_id,route_type\nwest,2\nnorth,3\neast,1\nsouth,109\n',
    'trips.txt': trips(
      ',trip_short_name',
      'west,daily,a1,1',
      'north,daily,a2,2',
      'east,daily,a3,3',
      'south,daily,a4,4',
    ),
    'stop_times.txt': hourly(8, 'a1', 'a2', 'a3', 'a4'),
  };

  it('is left out and counted by its kind', async () => {
    const plan = await planOf(files);
    expect(plan.lines.map(({ line }) => line)).toEqual(['south', 'west']);
    expect(plan.refused).toMatchObject([
      { reason: 'BUS', count: 7, examples: [{ trip: 'a2', fileLine: 3 }] },
      { reason: 'METRO', count: 7 },
    ]);
  });

  it('is taken where it is asked for', async () => {
    const plan = await planOf(files, { ...DAY, modes: ['rail', 'bus'] });
    expect(plan.lines.map(({ line }) => line)).toEqual(['north', 'south', 'west']);
  });
});

describe('frequencies', () => {
  const feed = (...rows: string[]) => ({
    ...GOOD_FEED,
    'trips.txt': trips(',trip_short_name', 'west,daily,a1,Star'),
    'stop_times.txt': hourly(6, 'a1'),
    'frequencies.txt': ['trip_id,start_time,end_time,headway_secs,exact_times', ...rows, ''].join('\n'),
  });

  it('with exact times are trains of their own', async () => {
    const plan = await planOf(feed('a1,08:00:00,10:00:00,3600,1', 'a1,10:00:00,10:30:30,1830,1'), DAY);
    expect(
      [...plan.runs()].map(({ run, stops }) => [run.train, stops.map((stop) => stop.departureS)]),
    ).toEqual([
      ['Star/08:00', [28_800, 30_120, 43_200]],
      ['Star/09:00', [32_400, 33_720, 46_800]],
      ['Star/10:00', [36_000, 37_320, 50_400]],
    ]);
  });

  it('without exact times are left out with the reason, and affect no other train', async () => {
    const plan = await planOf(feed('a1,08:00:00,09:00:00,3600,1', 'a1,10:00:00,12:00:00,600,0'), DAY);
    expect(plan.runCount).toBe(1);
    expect(plan.refused).toMatchObject([
      { reason: 'FREQUENCY_BASED', count: 1, examples: [{ file: 'frequencies.txt', fileLine: 3 }] },
    ]);
  });

  it.each([
    ['headway_secs "0"', 'a1,08:00:00,09:00:00,0,1'],
    ['"8 am"', 'a1,8 am,09:00:00,600,1'],
    ['the maximum is 1440', 'a1,00:00:00,24:00:00,30,1'],
    ['"01:00:00" is not after "22:00:00"', 'a1,22:00:00,01:00:00,600,1'],
  ])('that make no sense are refused, naming %s', async (what, row) => {
    const plan = await planOf(feed(row), DAY);
    expect(plan.refused).toMatchObject([{ reason: 'BAD_TIME', count: 1 }]);
    expect(plan.refused[0]?.examples[0]?.message).toContain(what);
  });
});

describe('a call', () => {
  const callsOf = async (...rows: string[]) => {
    const plan = await planOf(
      {
        'stops.txt':
          'stop_id,stop_name,parent_station\nK,Köln,\nD,Düsseldorf,\nD1,Gleis 1,D\nD2,Gleis 2,D\nB,Berlin,\n',
        'trips.txt': trips(',trip_short_name', 'west,daily,t1,Star'),
        'stop_times.txt': stopTimes(...rows),
      },
      DAY,
    );
    const [run] = plan.runs();
    return run?.stops.map((stop) => [stop.station, stop.arrivalS / 60, stop.departureS / 60]);
  };

  it('at two platforms of a station in a row is one', async () => {
    const ends = ['t1,8:00:00,8:00:00,K,1', 't1,10:00:00,10:00:00,B,9'];
    expect(await callsOf(...ends, 't1,9:00:00,9:05:00,D1,2', 't1,9:10:00,9:12:00,D2,3')).toEqual([
      ['K', 480, 480],
      ['D', 540, 552],
      ['B', 600, 600],
    ]);
    expect((await callsOf(...ends, 't1,9:00:00,9:05:00,D1,2', 't1,,,D2,3'))?.[1]).toEqual(['D', 540, 545]);
    expect((await callsOf(...ends, 't1,,,D1,2', 't1,9:10:00,9:12:00,D2,3'))?.[1]).toEqual(['D', 550, 552]);
  });

  it('allows boarding and alighting if either platform does', async () => {
    const plan = await planOf(
      {
        'stops.txt': 'stop_id,stop_name,parent_station\nK,Köln,\nD,D,\nD1,1,D\nD2,2,D\nB,Berlin,\n',
        'trips.txt': trips(',trip_short_name', 'west,daily,t1,Star'),
        'stop_times.txt': [
          'trip_id,arrival_time,departure_time,stop_id,stop_sequence,pickup_type,drop_off_type',
          't1,8:00:00,8:00:00,K,1,0,0',
          't1,9:00:00,9:00:00,D1,2,1,2',
          't1,9:10:00,9:10:00,D2,3,0,1',
          't1,10:00:00,10:00:00,B,4,0,0\n',
        ].join('\n'),
      },
      DAY,
    );
    const [, middle] = [...plan.runs()][0]?.stops ?? [];
    expect([middle?.boarding, middle?.alighting]).toEqual([undefined, 'phone']);
  });

  it('at a station that is visited again later is a separate call', async () => {
    expect(
      (
        await callsOf(
          't1,8:00:00,8:00:00,K,1',
          't1,9:00:00,9:00:00,D1,2',
          't1,10:00:00,10:00:00,K,3',
          't1,11:00:00,11:00:00,D2,4',
        )
      )?.map(([station]) => station),
    ).toEqual(['K', 'D', 'K', 'D']);
  });
});
