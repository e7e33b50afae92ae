/** Tests what an import makes of a feed's stations, cities, transfers and branches. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { renderCounts } from '../../src/cli/commands/timetable/import-report.js';
import { outlineJson, renderOutline } from '../../src/cli/commands/timetable/outline.js';
import { Network } from '../../src/railway/sales/planner/network.js';
import { readRules } from '../../src/railway/sales/rules/rules.js';
import { transferMs } from '../../src/railway/sales/rules/transfer-rules.js';
import { withinLimit } from '../../src/railway/timetable/match/match-transfers.js';
import { addDays } from '../../src/rules/dates.js';
import { TRANSFER_BYTES_MAX, transferBytes } from '../../src/rules/stations/station-transfers.js';
import { type Feed, planOf, RailwayInMemory, type Trip } from './railway-in-memory.js';

const trip = (number: string, calls: string, route = 'main'): Trip => ({
  id: `t${number}`,
  number,
  calls,
  route,
});
const stops = (...rows: string[]) => ({
  'stops.txt': ['stop_id,stop_name,stop_lat,stop_lon,platform_code', ...rows].join('\n'),
});
const transfers = (...rows: string[]) => ({
  'transfers.txt': [
    'from_stop_id,to_stop_id,transfer_type,min_transfer_time,from_trip_id,to_trip_id,from_route_id,to_route_id',
    ...rows,
  ].join('\n'),
});
const UNCHANGED = { published: 0, differing: [], cancelled: [], ambiguous: [] };

/** The minutes needed from the end of one train to the start of another. */
function minutes(
  railway: RailwayInMemory,
  first: string,
  second: string,
  { rules = '{}', date = '2026-12-01' } = {},
): number | undefined {
  const legOf = (train: string) => {
    const { run, stops: calls } = [...railway.runs.values()].find(
      (each) => each.run.train === train && each.run.date === date,
    )!;
    const stationAt = (at: number) =>
      railway.catalogue
        .find(calls.at(at)!.station)
        .find(({ station }) => station.code === calls.at(at)!.station)!.station;
    return { run, from: stationAt(0), to: stationAt(-1) };
  };
  const ms = transferMs(readRules(rules, 'rules.yaml'), legOf(first), legOf(second));
  return ms && ms / 60_000;
}

async function imported(...given: Parameters<RailwayInMemory['import']>): Promise<RailwayInMemory> {
  const railway = new RailwayInMemory();
  await railway.import(...given);
  return railway;
}

const warningsOf = async (feed: Feed, code: string) =>
  outlineJson(await planOf(feed)).warnings.filter((each) => each.code === code);

describe('transfers', () => {
  const trips = [
    trip('1', 'A 480, J 540'),
    trip('2', 'J 546, B 600', 'hill'),
    trip('3', 'J 600, B 660', 'hill'),
    trip('4', 'J 600, C 660'),
    trip('5', 'K 600, C 670'),
  ];
  const feed = {
    trips,
    files: transfers('J,J,2,2700,,,,', 'J,J,3,,,,main,hill', 'J,J,1,,t1,t2,,', 'J,K,2,600,,,,'),
  };

  it.each(['route', 'train:1'])('apply the most specific row, with lines by %s', async (lineBy) => {
    const railway = await imported(feed, { lineBy });
    expect([...'2345'].map((train) => minutes(railway, '1', train))).toEqual([0, undefined, 45, 10]);
  });

  it('yield to the rules file, in which a name may have another case and other spaces', async () => {
    const railway = await imported(feed);
    const rules = 'transfers: [{ from: STOP\u00a0 j, time: 7m }]';
    expect([...'2345'].map((train) => minutes(railway, '1', train, { rules }))).toEqual([7, 7, 7, 10]);
  });

  it('between trains are replaced only on the imported dates, and not by a supplement', async () => {
    const railway = await imported(feed, { days: 2 });
    await railway.import({ trips, files: transfers() }, { isWhole: false });
    expect(minutes(railway, '1', '4')).toBe(45);
    await railway.import({ trips, files: transfers() });
    expect([minutes(railway, '1', '2'), minutes(railway, '1', '2', { date: '2026-12-02' })]).toEqual([20, 0]);
  });

  it('are reported if they are ignored, as are unused files', async () => {
    const files = {
      ...transfers('J,X,3,,,,,', 'J,J,2,,,,,', 'J,J,9,,,,,', 'J,J,1,,t9,,,', 'J,J,3,,,,x,', 'J,J,0,,,,,'),
      'pathways.txt': 'pathway_id\n',
    };
    expect((await warningsOf({ trips, files }, 'IGNORED_TRANSFER')).map(({ line }) => line)).toEqual([
      2, 3, 4, 5, 6, 0,
    ]);
    expect(renderOutline(await planOf({ trips, files }))).toContain('ignored files: pathways.txt');
  });

  const text = feed.files['transfers.txt'];

  it.each([
    ['semicolons', text.replaceAll(',', ';')],
    ['tabs', text.replaceAll(',', '\t')],
    ['a title', `Transfers,,,\n${text}`],
    ['grouped digits', text.replace('2700', '"2,700"')],
    ['a duration', text.replace('2700', '00:45:00')],
  ])('are read from a file with %s', async (_, saved) => {
    const railway = await imported({ trips, files: { 'transfers.txt': saved } });
    expect([...'2345'].map((train) => minutes(railway, '1', train))).toEqual([0, undefined, 45, 10]);
  });

  it.each([
    ['no column transfer_type', { 'transfers.txt': 'J,J,3,' }],
    ['no column min_transfer_time', { 'transfers.txt': text.replace('min_transfer_time', 'time') }],
    ['no column to_stop_id', { 'transfers.txt': text.replace('to_stop_id', 'to') }],
    ['"45:00" is not a number', transfers('J,J,2,45:00')],
    ['"no" is not a number', transfers('J,J,no')],
    [
      'has 5 fields',
      { 'transfers.txt': 'from_stop_id,to_stop_id,transfer_type,min_transfer_time\nJ,J,2,2,700' },
    ],
    ['has no transfers.txt', { 'transfers (1).txt': text }],
  ])('refuse the feed: %s', async (message, files) => {
    await expect(planOf({ trips, files })).rejects.toThrow(message);
  });

  it('are listed when they are removed, and stay after a dry run or a file without a valid row', async () => {
    const railway = await imported(feed);
    await railway.import({ trips, files: transfers('X,X,3') });
    const { removed } = await railway.import({ trips, files: transfers() }, { isDryRun: true });
    expect(removed).toHaveLength(4);
    const tally = await railway.import({ trips, files: transfers() });
    expect(tally.removed).toEqual(removed);
    expect(renderCounts(tally)).toContain(
      'transfer of 0 s from J (main 1) to J (hill 2) on 1 date from 2026-12-01',
    );
  });

  it('to a train of the next date stay if the feed ends before it', async () => {
    const night = {
      trips: [trip('1', 'A 1300, J 1430'), trip('2', 'J 30, B 90')],
      files: transfers('J,J,3,,t1,t2'),
    };
    const railway = await imported(night, { days: 2 });
    const files = {
      ...night.files,
      'calendar.txt': undefined,
      'calendar_dates.txt': 'service_id,date,exception_type\ndaily,20261201,1',
    };
    await railway.import({ ...night, files });
    expect(minutes(railway, '1', '2')).toBeUndefined();
  });

  it('keep their prohibitions if a station has too many', () => {
    const forbidden = { to: 'J', arriving: [], departing: [], days: [], rank: 0 };
    const kept = withinLimit([
      ...Array.from({ length: 9_000 }, (_, day) => ({ ...forbidden, neededS: 0, days: [day] })),
      forbidden,
    ]);
    expect(kept.at(-1)).toBe(forbidden);
    expect(transferBytes(kept)).toBeLessThanOrEqual(TRANSFER_BYTES_MAX);
  });
});

describe('nearby stops with one name', () => {
  const trips = [trip('1', 'A 480, J1 540'), trip('2', 'J2 570, F 600'), trip('3', 'J2 700, A 760, J1 800')];
  const files = stops('A,Alder,50,8,', 'J1,Junction,51,8,1', 'J2,Junction,51.002,8,2', 'F,Junction,52,8,');

  it('are the platforms of one station', async () => {
    const railway = await imported({
      trips,
      routes: { main: 'RE1' },
      files: { ...files, ...transfers('J2,J1,3,,,,,') },
    });
    expect(railway.on()).toEqual(['main 1: A J1', 'main 2: J1 F', 'main 3: J1 A J1']);
    expect([...railway.runs.values()][1]?.stops[0]).toMatchObject({ platform: '2', lineName: 'RE1' });
    expect(minutes(railway, '1', '2')).toBe(20);
  });

  it('keep a run in which they had hidden that the train turns back', async () => {
    const turning = [trip('1', 'J1 480, A 540'), { ...trip('1', 'A 550, J2 600'), id: 'back' }];
    const railway = await imported({ trips: turning, stops: { A: 'Alder', J1: 'Junction', J2: 'Junction' } });
    expect(await railway.import({ trips: turning, files }, { days: 2 })).toMatchObject({
      ...UNCHANGED,
      alreadyThere: 1,
      published: 2,
    });
    expect(railway.on()).toEqual(['main 1: J1 A J2']);
  });

  it('keep their codes and runs if they are published as separate stations', async () => {
    const railway = await imported({
      trips,
      stops: { A: 'Alder', J1: 'Junction', J2: 'Junction', F: 'Junction' },
    });
    expect(await railway.import({ trips, files })).toMatchObject(UNCHANGED);
    expect(minutes(railway, '1', '2')).toBe(20);
    expect(
      await railway.import({ trips, files: { ...files, ...transfers('J1,J2,2,120,,,,') } }),
    ).toMatchObject(UNCHANGED);
    expect(minutes(railway, '1', '2')).toBe(2);
    for (const code of ['J1', 'J2'])
      expect(
        railway.catalogue
          .find(code)
          .map(({ station }) => station.code)
          .sort(),
      ).toEqual(['J1', 'J2']);
  });
});

describe('cities', () => {
  const trips = [trip('1', 'A 480, B 540'), trip('2', 'C 700, D 800')];
  const files = stops('A,Bayport,49.9,8,', 'B,Oak,50,8,', 'C,Oak Heath,50.089,8,', 'D,Oak Vale,50.3,8,');
  const rules = 'cityTransfer: 10m';

  it('are guessed only from names within 20 km, and a change then takes time for its distance', async () => {
    expect(outlineJson(await planOf({ trips, files })).cities).toEqual([
      { name: 'Oak', listed: false, stations: ['Oak', 'Oak Heath'] },
    ]);
    expect(minutes(await imported({ trips, files }), '1', '2', { rules })).toBe(60);
  });

  it.each([
    ['Mt Alder', 'Mt Birch', []],
    ['GLEN', 'GLEN ROCK', []],
    ['Sports Arena', 'Sports Complex', []],
    ['Club Alder', 'Club Birch', []],
    ['Lac Bleu', 'Lac Vert', []],
    ['Rivière Bleue', 'Rivière Verte', []],
    ['青葉台', '若松港', []],
    ['青葉台', '青葉台東', ['青葉台']],
    ['Mt Vernon East', 'Mt Vernon West', ['Mt Vernon']],
    ['Köln Hbf', 'Köln Süd', ['Köln']],
    ['Paris Est', 'Paris Gare du Nord', ['Paris']],
    ['London Euston', 'London Bridge', ['London']],
  ])('of %s and %s are %j', async (one, other, names) => {
    const plan = await planOf({
      trips: trips.slice(0, 1),
      files: stops(`A,${one},50,8`, `B,${other},50.05,8`),
    });
    expect(outlineJson(plan).cities.map(({ name }) => name)).toEqual(names);
  });

  it('lose a terminus once a train ends at both, and do not regain it on other dates', async () => {
    const chinese = stops('A,武汉,30,114,', 'B,汉口,30.1,114,', 'C,信阳,32,114,');
    const apart = [trip('1', 'A 480, C 540'), trip('2', 'C 600, A 660'), trip('3', 'B 700, C 800')];
    const railway = new RailwayInMemory();
    const cityAfter = async (all: Trip[], from: string): Promise<string | undefined> => {
      await railway.import({ trips: all, files: chinese }, { from });
      return railway.catalogue.station('B')?.city;
    };
    expect(await cityAfter(apart, '2026-12-01')).toBe('A');
    expect(await cityAfter([...apart, trip('4', 'A 900, B 920')], '2026-12-02')).toBe('B');
    expect(await cityAfter(apart, '2026-12-03')).toBe('B');
  });

  it('bear the whole name of a station with two levels', async () => {
    const levels = stops('A,Frank Marsh Upper Level,50,8', 'B,Frank Marsh Lower Level,50,8');
    expect(outlineJson(await planOf({ trips: trips.slice(0, 1), files: levels })).cities).toMatchObject([
      { name: 'Frank Marsh' },
    ]);
  });

  it('are not needed for a change within 400 m', () => {
    const stations = [49.999, 50.002, 50.006].map((latitude, at) => ({
      code: `${at}`,
      name: `${at}`,
      coordinates: { latitude, longitude: 8 },
    }));
    const network = new Network({ schedules: [], stations }, readRules('{}', 'rules.yaml'));
    expect(network.transfers[1]).toEqual([
      { to: 1, neededS: 1_200 },
      { to: 0, neededS: 1_200 },
    ]);
  });

  it('stay after a supplement, and are listed when they are removed', async () => {
    const railway = await imported({ trips, files: { ...files, 'cities.txt': 'city_name,stop_id\nElm,B' } });
    await railway.import({ trips, files }, { isWhole: false });
    expect((await railway.import({ trips, files })).removed).toEqual(['Oak in the listed city Elm']);
  });

  it('are trusted if they are listed, whatever the case and the spaces', async () => {
    const feed = {
      trips,
      files: { ...files, 'cities.txt': 'city_name,stop_id\nOld Oak,B\nold\u00a0Oak,C\n' },
    };
    expect(renderOutline(await planOf(feed))).toContain('listed city Old Oak: Oak, Oak Heath');
    expect(minutes(await imported(feed), '1', '2', { rules })).toBe(10);
  });
});

it.each([
  [['B 550, C 600'], []],
  [['X 550, C 600'], ['another station']],
  [['B 10, C 60'], ['next service date']],
  [
    ['B 550, C 600', 'B 555, D 600'],
    ['divides', 'divides'],
  ],
])('reports each in-seat transfer that it drops (%j)', async (onward, reasons) => {
  const next = onward.map((calls, at) => trip(`2${at}`, calls));
  const feed = {
    trips: [trip('1', 'A 480, B 540'), ...next],
    files: transfers(...next.map(({ id }) => `,,4,,t1,${id},,`)),
  };
  expect((await warningsOf(feed, 'DROPPED_LINK')).map(({ message }) => message)).toEqual(
    reasons.map((each) => expect.stringContaining(each)),
  );
});

it.each([
  ['2026-12-02', 'A 10, B 40', '2026-12-01', 'A 1450, B 1480'],
  ['2026-12-01', 'A 1450, B 1480', '2026-12-02', 'A 10, B 40'],
])(
  'recognises a train of %s on the neighbouring service date alone',
  async (from, calls, movedTo, movedCalls) => {
    const railway = await imported({ trips: [trip('1', calls)] }, { from });
    expect(await railway.import({ trips: [trip('1', movedCalls)] }, { from: movedTo })).toMatchObject(
      UNCHANGED,
    );
  },
);

it('stores the same as one whole import after further imports of random dates', async () => {
  const days = [0, 1, 2, 3, 4];
  const dateOf = (day: number): string => addDays('2026-12-01', day);
  const train = fc.record({
    start: fc.nat(2_000),
    end: fc.constantFrom(...'ABC'),
    on: fc.subarray(days, { minLength: 1 }),
  });
  const row = fc.tuple(
    fc.constantFrom('1,', '2,900', '3,'),
    fc.constantFrom('t0', 't2', 't4', ''),
    fc.constantFrom('t1', 't3', 't5', ''),
    fc.constantFrom('', 'main'),
  );
  const six = { minLength: 6, maxLength: 6 };
  await fc.assert(
    fc.property(
      fc.array(train, six),
      fc.array(row, six),
      fc.array(fc.tuple(fc.nat(4), fc.nat(4)), { minLength: 2, maxLength: 3 }),
      async (trains, rows, ranges) => {
        const feed = {
          trips: trains.map(({ start, end }, at) =>
            trip(
              `${at}`,
              at % 2 === 0 ? `${end} ${start}, J ${start + 60}` : `J ${start}, ${end} ${start + 60}`,
            ),
          ),
          files: {
            ...stops('A,武汉,30,114', 'B,汉口,30.1,114', 'C,花山,30.05,114', 'J,广宁,23,112'),
            ...transfers(...rows.map(([kind, from, to, route]) => `J,J,${kind},${from},${to},,${route}`)),
            'trips.txt': [
              'route_id,service_id,trip_id,trip_short_name',
              ...trains.map((_, at) => `main,${at === 0 ? 'daily' : at},t${at},${at}`),
            ].join('\n'),
            'calendar_dates.txt': [
              'service_id,date,exception_type',
              ...trains.flatMap(({ on }, at) => on.map((day) => `${at},${dateOf(day)},1`)),
            ].join('\n'),
          },
        };
        const railway = await imported(feed, { days: days.length });
        const state = () =>
          structuredClone([
            railway.runs,
            railway.keys,
            railway.catalogue.lines(),
            [...'ABCJ'].map((code) => railway.catalogue.station(code)),
          ]);
        const whole = state();
        for (const [one, other] of ranges) {
          const tally = await railway.import(feed, {
            from: dateOf(Math.min(one, other)),
            days: Math.abs(one - other) + 1,
          });
          expect(state()).toEqual(whole);
          expect(tally.removed).toEqual([]);
        }
      },
    ),
    { seed: 1, numRuns: 20, endOnFailure: true },
  );
}, 60_000);

it('stops at a feed in which every name and id has changed, but not at another railway', async () => {
  const railway = await imported({ trips: [trip('1', 'A 480, B 540')] });
  const renamed = { trips: [trip('7', 'X 480, Y 540', 'new')] };
  await expect(railway.import(renamed)).rejects.toThrow('Stop X has the trains of Stop A');
  expect(await railway.import(renamed, { isRenamed: true })).toMatchObject(UNCHANGED);
  expect(await railway.import({ trips: [trip('1', 'P 480, Q 545', 'other')] })).toMatchObject({
    published: 1,
  });
});
