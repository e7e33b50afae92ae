/** Tests that trains, stations and lines keep their published identity when a feed changes. */

import { rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { renderTally, unpublishedAdvice } from '../../src/cli/commands/timetable/import-report.js';
import { runWith } from '../../src/cli/testing/fakes.js';
import {
  ambiguousProblems,
  findAmbiguous,
  unamendedProblems,
} from '../../src/health/sales/ambiguous-trains.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { recordUnamended } from '../../src/railway/timetable/amend/unamended-record.js';
import type { Tally } from '../../src/railway/timetable/publish/tally.js';
import { DEFAULTS, writeFeed } from '../../src/railway/timetable/testing/feeds.js';
import { UNAMENDED_KEYS } from '../../src/rules/trains/ambiguous-trains.js';
import { type Feed, filesOf, RailwayInMemory, type Trip } from './railway-in-memory.js';

const NEXT_WEEK = '2026-12-08';
const EARLY = 'A 480, B 500, C 520';
const LATE = 'A 600, B 620, C 640';
const trip = (id: string, calls: string, number = '', more: Partial<Trip> = {}): Trip => ({
  id,
  calls,
  number,
  ...more,
});
const NUMBERED = [trip('t1', EARLY, '101'), trip('t2', LATE, '103')];
const UNNUMBERED = [trip('t1', EARLY), trip('t2', LATE)];

async function railwayWith(feed: Feed | readonly Trip[]): Promise<RailwayInMemory> {
  const railway = new RailwayInMemory();
  await railway.import('trips' in feed ? feed : { trips: feed });
  return railway;
}

/** Summarises an import: the number of new runs, each changed run with its new departure, and the missing and ambiguous trains. */
const outcome = ({ published, differing, cancelled, ambiguous, refused }: Tally): string =>
  [
    ...(published > 0 ? [`${published} new`] : []),
    ...differing.map(({ run, plan }) => `${run.train} to ${plan.stops[0]!.departureS / 60}`),
    ...cancelled.map(({ train }) => `${train} missing`),
    ...ambiguous.map(({ run }) => `${run.train} ambiguous`),
    ...refused.keys(),
  ].join(', ');

describe('a train', () => {
  it.each<[string, readonly Trip[], readonly Trip[], string]>([
    ['with a new id', UNNUMBERED, [trip('u1', EARLY), trip('u2', LATE)], ''],
    ['with the id of another', UNNUMBERED, [trip('t2', EARLY), trip('t1', LATE)], ''],
    [
      'with the id of another and new times',
      UNNUMBERED,
      [trip('t2', 'A 482, B 502, C 522'), trip('t1', 'A 603, C 640')],
      't1 to 482, t2 to 603',
    ],
    [
      'with a new id and a further stop',
      UNNUMBERED,
      [trip('u1', 'A 480, B 500, X 510, C 522'), trip('u2', LATE)],
      't1 to 480',
    ],
    [
      'that keeps its id and moves by an hour',
      UNNUMBERED,
      [trip('t1', 'A 540, B 560, C 580'), trip('t2', LATE)],
      't1 to 540',
    ],
    [
      'with a new id that moves by an hour',
      UNNUMBERED,
      [trip('u1', 'A 540, B 560, C 580'), trip('u2', LATE)],
      'u1 ambiguous',
    ],
    ['that gets a number', UNNUMBERED, NUMBERED, ''],
    ['that is renumbered', NUMBERED, [trip('t1', EARLY, '201'), NUMBERED[1]!], ''],
    [
      'that is renumbered and retimed',
      NUMBERED,
      [trip('t1', 'A 485, B 505, C 525', '201'), NUMBERED[1]!],
      '101 to 485',
    ],
    ['that swaps numbers', NUMBERED, [trip('t1', EARLY, '103'), trip('t2', LATE, '101')], ''],
    [
      'that swaps numbers and is retimed',
      NUMBERED,
      [trip('t1', 'A 481, B 501, C 521', '103'), trip('t2', 'A 601, B 621, C 641', '101')],
      '101 to 481, 103 to 601',
    ],
    [
      'that keeps its number and moves by hours',
      NUMBERED,
      [trip('u1', 'A 900, B 920, C 940', '101'), NUMBERED[1]!],
      '101 to 900',
    ],
    [
      'that moves to another route',
      NUMBERED,
      [trip('t1', 'A 482, B 502, C 522', '101', { route: 'fast' }), NUMBERED[1]!],
      '101 to 482',
    ],
    [
      'whose number goes to a train elsewhere',
      NUMBERED,
      [trip('t1', 'C 900, X 920', '101'), NUMBERED[1]!],
      '1 new, 101 missing',
    ],
    [
      'that is replaced hours later',
      NUMBERED,
      [trip('t1', 'A 900, B 920, C 940', '201'), NUMBERED[1]!],
      '1 new, 101 missing',
    ],
    [
      'that moves while another takes nearly its times',
      NUMBERED,
      [trip('t1', 'A 540, B 560, C 580', '101'), trip('t3', 'A 483, B 503, C 523', '201'), NUMBERED[1]!],
      '201 ambiguous, 101 ambiguous',
    ],
    [
      'that is cut into two trains',
      NUMBERED,
      [trip('t1', 'A 480, B 500', '101'), trip('t3', 'B 500, C 520', '201'), NUMBERED[1]!],
      '101 ambiguous, 201 ambiguous',
    ],
    [
      'that has a new id and is rejected',
      UNNUMBERED,
      [trip('u1', 'A 480, B 470, C 520'), trip('u2', LATE)],
      '',
    ],
    [
      'that shares its name and times with the opposite train',
      [trip('t1', 'A 480, C 520', 'Star'), trip('t2', 'C 480, A 520', 'Star')],
      [trip('t2', 'A 480, C 520', 'Star'), trip('t1', 'C 480, A 520', 'Star')],
      '',
    ],
  ])('%s is never published twice', async (_what, before, after, expected) => {
    const railway = await railwayWith(before);
    const sorted = (text: string): string[] => text.split(', ').sort();
    expect(sorted(outcome(await railway.import({ trips: after })))).toEqual(sorted(expected));
  });

  it('that an earlier version published as 12.0 is train 12', async () => {
    const railway = await railwayWith([trip('t1', EARLY, '12')]);
    const plan = railway.runs.get('main 12 2026-12-01')!;
    railway.runs.clear();
    railway.runs.set('main 12.0 2026-12-01', { ...plan, run: { ...plan.run, train: '12.0' } });
    expect(outcome(await railway.import({ trips: [trip('t1', 'A 540, B 560, C 580', '12')] }))).toBe(
      '12.0 to 540',
    );
  });

  it('without a number is published once if a merged feed lists it twice', async () => {
    const railway = await railwayWith([...UNNUMBERED, trip('t1_merged', EARLY, '', { route: 'merged' })]);
    expect(railway.on()).toEqual(['main t1: A B C', 'main t2: A B C']);
  });

  it('that an earlier version published twice is not cancelled', async () => {
    const railway = await railwayWith(UNNUMBERED);
    const [first] = railway.runs.values();
    railway.runs.set('main twin 2026-12-01', { ...first!, run: { ...first!.run, train: 'twin' } });
    expect(outcome(await railway.import({ trips: [...UNNUMBERED, trip('twin', EARLY)] }))).toBe('');
  });

  it('keeps its number if a whole series moves by its interval', async () => {
    const series = (first: number) =>
      [0, 1, 2].map((at) => trip(`t${at}`, `A ${first + 10 * at}, B ${first + 10 * at + 30}`, `10${at}`));
    expect(outcome(await (await railwayWith(series(480))).import({ trips: series(490) }))).toBe(
      '100 to 490, 101 to 500, 102 to 510',
    );
  });

  it('is ambiguous if nothing shows that its line is the published one', async () => {
    const trips = [trip('u1', 'A 482, B 502, X 510, C 522', '', { route: 'r9' })];
    expect(outcome(await (await railwayWith(UNNUMBERED)).import({ trips }))).toBe('u1 ambiguous');
  });

  it('is reported if it stays on sale under its former number', async () => {
    const tally = await (await railwayWith(NUMBERED)).import({
      trips: [trip('t1', EARLY, '201'), NUMBERED[1]!],
    });
    expect(renderTally(tally)).toContain('main 101 2026-12-01 is 201');
  });

  it('that is new gets another name if a published run has its id', async () => {
    const railway = await railwayWith(UNNUMBERED);
    const trips = [trip('u1', EARLY), trip('u2', LATE), trip('t1', 'C 700, A 740')];
    expect(outcome(await railway.import({ trips }))).toBe('1 new');
    expect(railway.on()).toContain('main t1/11:40: C A');
    expect(outcome(await railway.import({ trips }))).toBe('');
  });

  it('that is cancelled is not sold again under a new id', async () => {
    const railway = await railwayWith(UNNUMBERED);
    railway.runs.set('main t1 2026-12-01', { ...railway.runs.get('main t1 2026-12-01')!, cancelled: true });
    expect(await railway.import({ trips: [trip('u1', EARLY), trip('u2', LATE)] })).toMatchObject({
      published: 0,
      overridden: ['main t1 2026-12-01'],
    });
  });

  it('is recognised when it moves to the previous service date', async () => {
    const railway = new RailwayInMemory();
    await railway.import({ trips: [trip('t1', 'A 10, B 40', '1')] }, { from: '2026-12-02' });
    const tally = await railway.import({ trips: [trip('t1', 'A 1450, B 1480', '1')] }, { days: 2 });
    expect([outcome(tally), tally.alreadyThere]).toEqual(['1 new', 1]);
  });

  it.each([
    ['previous', 'A 90, B 110', 'A 1530, B 1550'],
    ['next', 'A 1530, B 1550', 'A 90, B 110'],
  ])(
    'that moves to the %s service date is not cancelled at the edge of the imported dates',
    async (_, before, after) => {
      const railway = new RailwayInMemory();
      await railway.import({ trips: [trip('t1', before, '101')] }, { days: 3 });
      const moved = { trips: [trip('t1', after, '101')] };
      expect(outcome(await railway.import(moved, { days: 3 }))).toBe('1 new');
      for (const from of ['2026-12-01', '2026-12-03'])
        expect(await railway.import(moved, { from })).toMatchObject({ differing: [], cancelled: [] });
    },
  );

  it('is not cancelled when it moves to a line that is not selected', async () => {
    const railway = await railwayWith(NUMBERED);
    const trips = [{ ...NUMBERED[0]!, route: 'fast' }, NUMBERED[1]!];
    expect(outcome(await railway.import({ trips }, { lines: ['main'] }))).toBe('');
  });

  it('is added beside others of its name by a feed that only adds trains', async () => {
    const railway = await railwayWith([trip('t1', EARLY, 'Star'), trip('t2', LATE, 'Star')]);
    const extra = [trip('t3', 'A 900, B 920, C 940', 'Star'), trip('t4', 'A 485, B 505, C 525', 'Relief')];
    expect(outcome(await railway.import({ trips: extra }, { isWhole: false }))).toBe('2 new');
  });
});

describe('an ambiguous train', () => {
  const before = [trip('t1', EARLY), trip('t2', 'A 490, B 510, C 530')];
  const after = { trips: [trip('u1', 'A 485, B 505, C 525')] };
  const decide = (published: string | undefined) => ({ decisions: new Map([['u1', published]]) });

  it('is neither published nor a reason to cancel, and is recorded until it is decided', async () => {
    const railway = await railwayWith(before);
    const tally = await railway.import(after);
    expect(outcome(tally)).toBe('u1 ambiguous');
    expect(renderTally(tally)).toContain(
      'u1 (08:05 from Stop A on 2026-12-01) may be the published train t1',
    );
    expect(unpublishedAdvice(tally).next).toContain('--match TRAIN=PUBLISHED');
    const problems = async (nowMs: number) =>
      ambiguousProblems(await findAmbiguous(railway.client, nowMs, {}));
    expect(await problems(DEFAULTS.nowMs)).toMatchObject([
      { kind: 'ambiguous-trains', message: expect.stringContaining('u1 (08:05') },
    ]);
    expect(await problems(Date.parse(NEXT_WEEK))).toEqual([]);
    expect(outcome(await railway.import(after, decide('mistyped')))).toBe('u1 ambiguous');
    const decided = await railway.import(after, decide('t2'));
    expect(outcome(decided)).toBe('t2 to 485, t1 missing');
    railway.amend(decided);
    expect(outcome(await railway.import(after))).toBe('t1 missing');
    expect(railway.keys.size).toBe(0);
  });

  it('makes the import exit with 1 until --match names it', async () => {
    const { tickets, kv } = (await railwayWith(before)).client;
    const client = { tickets, kv };
    const path = writeFeed(filesOf(after));
    const args = [
      'timetable',
      'import',
      path,
      '--from',
      DEFAULTS.from,
      '--layout',
      'examples/layouts/one-class.yaml',
      '-o',
      'json',
    ];
    const held = await runWith(args, client);
    expect([held.code, JSON.parse(held.stdout)]).toMatchObject([
      EXIT.refused,
      { published: 0, ambiguous: [{ run: { train: 'u1' }, candidates: { length: 2 } }] },
    ]);
    expect((await runWith([...args, '--match', 'u9=t1'], client)).code).toBe(EXIT.usage);
    expect(JSON.parse((await runWith([...args, '--match', 'u1=new'], client)).stdout)).toMatchObject({
      published: 1,
      ambiguous: [],
    });
    rmSync(path, { recursive: true });
  });

  it('is published once it is declared new', async () => {
    const railway = await railwayWith(before);
    expect(outcome(await railway.import(after, decide(undefined)))).toBe('1 new, t1 missing, t2 missing');
    expect(outcome(await railway.import(after))).toBe('t1 missing, t2 missing');
  });
});

describe('a station', () => {
  const via = (a: string, b: string, c: string): Trip[] => [
    trip('u1', `${a} 480, ${b} 500, ${c} 520`, '', { route: 'r9' }),
    trip('u2', `${a} 600, ${b} 620, ${c} 640`, '', { route: 'r9' }),
  ];
  const PARENTS =
    'stop_id,stop_name,parent_station,stop_code\npA,Stop A,,AAA\nA,1,pA,\nB,Stop B,,BBB\nC,Stop C,,\n';

  it.each<[string, Feed]>([
    ['a new id', { trips: via('x', 'y', 'z'), stops: { x: 'Stop A', y: 'Stop B', z: 'Stop C' } }],
    ['the id of another', { trips: via('B', 'C', 'A'), stops: { B: 'Stop A', C: 'Stop B', A: 'Stop C' } }],
    ['a new name', { trips: via('A', 'B', 'C'), stops: { C: 'University' } }],
    [
      'a new name and the id of another',
      { trips: via('B', 'C', 'A'), stops: { B: 'Stop A', C: 'Stop B', A: 'University' } },
    ],
    ['a parent or a stop_code', { trips: via('A', 'B', 'C'), files: { 'stops.txt': PARENTS } }],
  ])('with %s keeps its code, on published and on new dates', async (_what, feed) => {
    for (const dates of [
      ['2026-12-01', NEXT_WEEK],
      [NEXT_WEEK, '2026-12-01'],
    ]) {
      const railway = await railwayWith(UNNUMBERED);
      for (const from of dates)
        expect(outcome(await railway.import(feed, { from }))).toBe(from === NEXT_WEEK ? '2 new' : '');
      expect(railway.on(NEXT_WEEK)).toEqual(['main u1: A B C', 'main u2: A B C']);
      for (const code of 'ABC')
        for (const text of [code, `Stop ${code}`])
          expect(railway.catalogue.find(text).map(({ station }) => station.code)).toEqual([code]);
    }
  });

  it('is told from another of the same name by the times of its trains', async () => {
    const railway = await railwayWith({ trips: UNNUMBERED, stops: { A: 'Newtown', C: 'Newtown' } });
    expect(
      outcome(await railway.import({ trips: via('C', 'B', 'A'), stops: { A: 'Newtown', C: 'Newtown' } })),
    ).toBe('');
  });

  it('that is new does not take over the published station whose id it has', async () => {
    const railway = await railwayWith(UNNUMBERED);
    const feed = {
      trips: [...via('x', 'y', 'z'), trip('u3', 'z 700, A 720', '', { route: 'r9' })],
      stops: { x: 'Stop A', y: 'Stop B', z: 'Stop C', A: 'Airport' },
    };
    for (const expected of ['1 new', '']) expect(outcome(await railway.import(feed))).toBe(expected);
    expect(railway.on()).toContain('main u3: C A~2');
  });

  it('to which trains are diverted is not the station that they leave out', async () => {
    const railway = await railwayWith(UNNUMBERED);
    await railway.import({ trips: via('A', 'B', 'X'), stops: { C: 'Stop C' } });
    expect(railway.catalogue.station('C')?.name).toBe('Stop C');
  });

  it('that an earlier version published under two codes is one station', async () => {
    const railway = await railwayWith(UNNUMBERED);
    railway.catalogue.enter('main', '', [{ code: 'AAA', name: 'Stop A', also: ['A'] }]);
    expect(outcome(await railway.import({ trips: UNNUMBERED, files: { 'stops.txt': PARENTS } }))).toBe('');
  });
});

describe('another railway', () => {
  const island = {
    trips: [trip('t1', 'A 700, B 710', '1')],
    stops: { A: 'Pier', B: 'Lighthouse' },
    routes: { main: 'Island Ring' },
  };

  it('with the same ids is rejected, unless it has a prefix or is declared renamed', async () => {
    const railway = await railwayWith(NUMBERED);
    await expect(railway.import(island)).rejects.toMatchObject({
      reason: 'OTHER_RAILWAY',
      message: expect.stringMatching(
        /station A is Stop A in the cluster and Pier in the feed.*line main is main in the cluster and Island Ring/,
      ),
      details: {
        next: expect.stringContaining('--railway KEY'),
        metadata: { stations: 'A, B', lines: 'main' },
      },
    });
    expect(outcome(await (await railwayWith(NUMBERED)).import(island, { railway: 'isle' }))).toBe('1 new');
    await railway.import(island, { isRenamed: true });
    expect(railway.catalogue.station('A')).toEqual({ code: 'A', name: 'Pier', also: ['Stop A'] });
  });

  it('is rejected for its line id alone', async () => {
    const coast = { trips: [trip('t1', 'X 700, Y 710', '1')] };
    await expect((await railwayWith(NUMBERED)).import(coast)).rejects.toMatchObject({
      details: { metadata: { stations: '', lines: 'main' } },
    });
  });

  it('keeps its line and its trains, although both list a through train', async () => {
    const railway = await railwayWith([...NUMBERED, trip('t3', 'A 700, C 740', '105')]);
    const trips = [trip('h1', EARLY, '101'), trip('h2', 'A 900, B 920', '103')].map((each) => ({
      ...each,
      route: 'harbour',
    }));
    expect(outcome(await railway.import({ trips }))).toBe('1 new');
    expect(railway.on()).toContain('harbour 103: A B');
  });
});

describe('a through train', () => {
  const north = trip('n', 'A 480, B 500', '829', { route: 'north' });
  const south = trip('s', 'B 505, C 520, D 540', '829', { route: 'south' });
  const transfer = (type: number) => ({
    'transfers.txt': `from_trip_id,to_trip_id,transfer_type\nn,s,${type}\n`,
  });
  const inBlock = (...trips: Trip[]): Trip[] => trips.map((each) => ({ ...each, block: 'b1' }));
  const PARTS = ['north 829: A B', 'south 829: B C D'];
  const overlapping = [
    { ...north, calls: 'A 480, B 500, C 520' },
    { ...south, calls: 'B 500, C 520, D 540' },
  ];

  it.each<[string, Feed, string[]]>([
    ['one number', { trips: [north, south] }, ['north 829: A B C D']],
    ['overlapping trips', { trips: overlapping }, ['north 829: A B C D']],
    ['three trips', { trips: [south, trip('w', 'D 541, E 560', '829'), north] }, ['north 829: A B C D E']],
    [
      'an in-seat transfer',
      { trips: [north, { ...south, number: '830' }], files: transfer(4) },
      ['north 829/830: A B C D'],
    ],
    ['a forbidden in-seat transfer', { trips: inBlock(north, south), files: transfer(5) }, PARTS],
    ['two blocks', { trips: [...inBlock(north), { ...south, block: 'b2' }] }, PARTS],
    [
      'another service in its block',
      { trips: inBlock(north, { ...south, number: '830' }) },
      ['north 829: A B', 'south 830: B C D'],
    ],
    [
      'a return trip',
      { trips: inBlock(north, { ...south, calls: 'B 505, A 525' }), files: transfer(4) },
      ['north 829: A B', 'south 829: B A'],
    ],
    [
      'a name that other trains have',
      { trips: [north, south, trip('x', 'A 900, B 920', '829')] },
      [...PARTS, 'main 829: A B'],
    ],
  ])('is recognised or not with %s', async (_what, feed, expected) => {
    const railway = await railwayWith(feed);
    expect(railway.on()).toEqual(expected);
    expect(outcome(await railway.import(feed))).toBe('');
  });

  it('stays in parts on the dates that are on sale in parts', async () => {
    const railway = await railwayWith({ trips: [north, south], files: transfer(5) });
    const tally = await railway.import({ trips: [north, south] }, { days: 2 });
    expect([outcome(tally), tally.alreadyThere]).toEqual(['1 new', 2]);
    expect([railway.on(), railway.on('2026-12-02')]).toEqual([PARTS, ['north 829: A B C D']]);
    const later = { ...south, calls: 'B 507, C 522, D 542' };
    expect(outcome(await railway.import({ trips: [north, later] }, { days: 2 }))).toBe(
      '829 to 507, 829 to 480',
    );
  });

  it('sells only the rest of a second part that overlaps the one on sale', async () => {
    const railway = await railwayWith(overlapping.slice(0, 1));
    expect(await railway.import({ trips: overlapping })).toMatchObject({
      published: 1,
      shared: [{ outcome: 'shortened', lost: [{ from: ['Stop B'], to: ['Stop D'] }] }],
    });
  });
});

it('reports a run that could not be amended, until an import of its date skips nothing', async () => {
  const trips = [trip('t1', EARLY)];
  const railway = await railwayWith(trips);
  const tally = await railway.import({ trips });
  const { run } = [...tally.days.values()].flat()[0]!;
  const problemsAfter = async (...reasons: string[]) => {
    await recordUnamended(
      railway.client,
      tally,
      { changes: [], skipped: reasons.map((why) => ({ run, why })) },
      DEFAULTS.nowMs,
    );
    return unamendedProblems(await findAmbiguous(railway.client, DEFAULTS.nowMs, {}, UNAMENDED_KEYS));
  };
  expect(await problemsAfter('reordered')).toMatchObject([
    { kind: 'runs-unamended', message: expect.stringContaining('reordered') },
  ]);
  expect(await problemsAfter()).toEqual([]);
});
