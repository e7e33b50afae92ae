/** Tests that an import sells each seat once if a feed lists a train in several trips, or changes it beyond recognition. */
import { rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { renderTally } from '../../src/cli/commands/timetable/import-report.js';
import { renderFindings } from '../../src/cli/commands/timetable/round-report.js';
import { runWith } from '../../src/cli/testing/fakes.js';
import { findSharedSeats } from '../../src/health/doctor/shared-seats.js';
import { findAmbiguous, sharedSeatProblems } from '../../src/health/sales/ambiguous-trains.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { previewChanges } from '../../src/railway/timetable/amend/run-changes.js';
import { TimetableFollower } from '../../src/railway/timetable/follow/follower.js';
import { parseLayouts } from '../../src/railway/timetable/layout/layout-file.js';
import { describeRunKey } from '../../src/railway/timetable/publish/published-runs.js';
import type { Tally } from '../../src/railway/timetable/publish/tally.js';
import { DEFAULTS, writeFeed } from '../../src/railway/timetable/testing/feeds.js';
import { SHARED_SEATS_KEYS } from '../../src/rules/trains/ambiguous-trains.js';
import { filesOf, planOf, RailwayInMemory, type Trip } from './railway-in-memory.js';

const [FIRST, SECOND, THIRD] = ['2026-12-01', '2026-12-02', '2026-12-03'];
const trip = (id: string, calls: string, number = '101', more: Partial<Trip> = {}): Trip => ({
  id,
  calls,
  number,
  ...more,
});
const DIVIDING = [trip('d', 'A 480, B 540, C 600, D 660'), trip('e', 'A 480, B 540, C 600, E 670')];
const OWN_COACHES = parseLayouts(
  `layouts:
  front: { coaches: [{ coach: 1, class: second, rows: 3, letters: ABCD }] }
  rear: { coaches: [{ coach: 2, class: second, rows: 3, letters: ABCD }] }
rules: [{ trains: [101], stations: [Stop E], layout: rear }, { layout: front }]`,
  'layout.yaml',
);

async function railwayWith(trips: readonly Trip[], days = 1): Promise<RailwayInMemory> {
  const railway = new RailwayInMemory();
  await railway.import({ trips }, { days });
  return railway;
}

function folderOf(trips: readonly Trip[]): string {
  const path = writeFeed(filesOf({ trips }));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

describe('trips of one train', () => {
  it.each<[string, Trip[], string[], string]>([
    [
      'of which a later one covers the first',
      [trip('s', 'A 480, B 540'), trip('l', 'A 480, B 540, C 600')],
      ['main 101: A B C'],
      '',
    ],
    ['that divide', DIVIDING, ['main 101/d: A B C D', 'main 101/e: C E'], 'A B > E'],
    [
      'that merge after calling at one station at different times',
      [
        trip('n', 'E 720, F 900, H 1080, I 1140', 'NJ 2/77'),
        trip('w', 'F 780, G 840, H 1080, I 1140', 'IC 3/77'),
      ],
      ['main NJ 2/77: E F H I', 'main IC 3/77: F G H'],
      'G > I',
    ],
    [
      'that share their middle',
      [trip('x', 'A 400, B 420, C 440, D 460, E 480, F 500'), trip('y', 'P 400, B 420, C 440, Q 465, R 485')],
      ['main 101/x: A B C D E F', 'main 101/y: C Q R'],
      'P > B C Q R; B > Q R',
    ],
    [
      'that differ in a halt',
      [trip('x', 'A 400, B 420, D 460'), trip('y', 'A 400, C 440, D 460')],
      ['main 101/x: A B D'],
      'A > C; C > D',
    ],
    [
      'that differ by a minute',
      [trip('x', 'A 400, B 420'), trip('y', 'A 401, B 421')],
      ['main 101/x: A B'],
      '',
    ],
    [
      'without numbers',
      DIVIDING.map((each) => ({ ...each, number: '' })),
      ['main d: A B C D', 'main e: C E'],
      'A B > E',
    ],
    [
      'without numbers, of which one has every call of the other',
      [trip('s', 'B 485, C 490', ''), trip('l', 'A 480, B 485, C 490, D 495', '')],
      ['main l: A B C D'],
      '',
    ],
    [
      'with different numbers',
      DIVIDING.map((each) => ({ ...each, number: each.id })),
      ['main d: A B C D', 'main e: C E'],
      'A B > E',
    ],
    [
      'with different numbers and blocks that merge for a short way',
      [
        trip('d', 'D 400, A 480, B 485, C 490', '843', { block: 'd' }),
        trip('e', 'E 410, A 480, B 485, C 490', '853', { block: 'e' }),
      ],
      ['main 843: D A B C', 'main 853: E A'],
      'E > B C',
    ],
    [
      'with different numbers that share only their long middle',
      [trip('d', 'P 400, A 480, B 510, D 540', '843'), trip('e', 'Q 410, A 480, B 510, E 550', '853')],
      ['main 843: P A B D', 'main 853: Q A'],
      'Q > B E; A B > E',
    ],
    [
      'with different numbers that leave together and then differ by two minutes',
      [trip('d', 'A 480, B 500, C 520', '843'), trip('e', 'A 480, B 502, C 522', '853')],
      ['main 843: A B C'],
      '',
    ],
    [
      'in one block',
      DIVIDING.map((each) => ({ ...each, number: each.id, block: 'b' })),
      ['main d: A B C D', 'main e: C E'],
      'A B > E',
    ],
  ])('%s sell each section once', async (_, trips, runs, lost) => {
    const railway = new RailwayInMemory();
    const { shared } = await railway.import({ trips });
    expect(railway.on()).toEqual(runs);
    const rides = shared
      .flatMap((each) => each.lost)
      .map(({ from, to }) => `${from.join(' ')} > ${to.join(' ')}`);
    expect(rides.join('; ').replaceAll('Stop ', '')).toBe(lost);
    expect(await railway.import({ trips })).toMatchObject({
      published: 0,
      differing: [],
      cancelled: [],
      shared,
    });
  });

  it('sell a section once if they have different numbers and come from separate imports', async () => {
    const railway = await railwayWith([DIVIDING[0]!]);
    const extra = { trips: [{ ...DIVIDING[1]!, number: '853' }] };
    await railway.import(extra, { isWhole: false });
    expect(railway.on()).toEqual(['main 101: A B C D', 'main 853: C E']);
    expect(await railway.import(extra, { isWhole: false })).toMatchObject({ alreadyThere: 1, differing: [] });
  });

  it('sell a section once if they belong to different service dates, also in separate imports', async () => {
    const trips = [trip('d', 'A 1400, B 1450, C 1470, D 1490'), trip('e', 'B 10, C 30, E 55')];
    const railway = await railwayWith(trips);
    await railway.import({ trips }, { from: SECOND });
    expect(railway.on(SECOND)).toEqual(['main 101/d: A B C D', 'main 101/e: C E']);
  });

  it('leave a section to the run that has it on sale', async () => {
    const railway = await railwayWith([DIVIDING[0]!]);
    const tally = await railway.import({
      trips: [trip('e', 'A 480, B 540, C 600, E 670, F 700'), DIVIDING[0]!],
    });
    expect([railway.on(), tally.differing]).toEqual([['main 101: A B C D', 'main 101/e: C E F'], []]);
  });

  it('are all on sale once each has its own coaches', async () => {
    const railway = await railwayWith(DIVIDING);
    const tally = await railway.import({ trips: DIVIDING }, { layouts: OWN_COACHES });
    railway.amend(tally);
    expect([railway.on(), tally.shared, railway.keys.size]).toEqual([
      ['main 101/d: A B C D', 'main 101/e: A B C E'],
      [],
      0,
    ]);
  });

  it('go off sale, and are not amended, if the new plan would sell the seats of the other', async () => {
    const railway = new RailwayInMemory();
    await railway.import({ trips: DIVIDING }, { layouts: OWN_COACHES });
    const later = [trip('d', 'A 485, B 545, C 605, D 665'), trip('e', 'A 485, B 545, C 605, E 675')];
    expect(await railway.import({ trips: later })).toMatchObject({
      shared: [{ run: { train: '101/e' }, outcome: 'unchanged' }],
      offSale: [{ train: '101/d' }, { train: '101/e' }],
      differing: [{ run: { train: '101/d' } }],
    });
    railway.amend(await railway.import({ trips: later }, { layouts: OWN_COACHES }));
    expect(await railway.import({ trips: later }, { layouts: OWN_COACHES })).toMatchObject({
      alreadyThere: 2,
      offSale: [],
    });
  });

  it('are reported and left unchanged if an earlier version has published both', async () => {
    const railway = await railwayWith(DIVIDING);
    for (const plan of (await planOf({ trips: DIVIDING })).runs())
      railway.runs.set(describeRunKey(plan.run), plan);
    expect(await railway.import({ trips: DIVIDING })).toMatchObject({
      published: 0,
      differing: [],
      cancelled: [],
      shared: [{ outcome: 'sold-twice', from: 'Stop A', to: 'Stop C' }],
    });
    const examine = () => findSharedSeats(railway.client.tickets, ['main'], DEFAULTS.nowMs, {});
    expect((await examine()).findings).toMatchObject([
      {
        message: `main 101/d and main 101/e both sell the same coaches from Stop A to Stop C, on 1 date from ${FIRST}`,
      },
    ]);
    const separated = await railway.import({ trips: DIVIDING }, { layouts: OWN_COACHES });
    railway.amend(separated);
    expect([separated.shared, await examine()]).toEqual([[], { findings: [], doubts: [] }]);
  });

  it('are a doubt for the doctor if they have different numbers and the same stations and times', async () => {
    const railway = await railwayWith(DIVIDING);
    for (const plan of (await planOf({ trips: [{ ...DIVIDING[0]!, number: '901' }] })).runs())
      railway.runs.set(describeRunKey(plan.run), plan);
    expect(await findSharedSeats(railway.client.tickets, ['main'], DEFAULTS.nowMs, {})).toEqual({
      findings: [],
      doubts: [expect.stringContaining('main 101/d and main 901 both sell the same coaches')],
    });
  });

  it('extend the short trip that an earlier version has kept', async () => {
    const trips = [trip('s', 'A 480, B 540'), trip('l', 'A 480, B 540, C 600')];
    const railway = await railwayWith(trips.slice(0, 1));
    const tally = await railway.import({ trips });
    railway.amend(tally);
    expect([railway.on(), tally.cancelled]).toEqual([['main 101: A B C'], []]);
  });

  it('make the import publish the rest, name the lost rides and exit with 1', async () => {
    const railway = new RailwayInMemory();
    const path = folderOf([...DIVIDING, trip('o', 'D 800, A 900', '102')]);
    const args = [
      'timetable',
      'import',
      path,
      '--from',
      FIRST,
      '--layout',
      'examples/layouts/one-class.yaml',
    ];
    const named =
      'from Stop A to Stop C, and does not sell that section. Not on sale: from Stop A, Stop B to Stop E';
    expect((await runWith([...args, '--dry-run'], {})).stdout).toContain(named);
    const { code, stdout, stderr } = await runWith(args, {
      tickets: railway.client.tickets,
      kv: railway.client.kv,
    });
    expect([code, railway.runs.size]).toEqual([EXIT.refused, 3]);
    expect(stdout).toContain(named);
    expect(stderr).toContain('its own coach numbers');
  });

  it('do not stop a follower, which names the lost rides', async () => {
    const railway = new RailwayInMemory();
    const path = folderOf(DIVIDING);
    const round = await new TimetableFollower({
      client: async () => railway.client,
      source: () => ({ ...DEFAULTS, path, layout: DEFAULTS.layouts }),
      values: { isWhole: true },
      clock: { nowMs: () => DEFAULTS.nowMs, wait: async () => undefined },
    }).round();
    expect(round.tally.published).toBe(14);
    expect(
      sharedSeatProblems(await findAmbiguous(railway.client, DEFAULTS.nowMs, {}, SHARED_SEATS_KEYS)),
    ).toMatchObject([{ kind: 'shared-seats', message: expect.stringContaining('7 runs') }]);
    expect(renderFindings(round)).toMatch(
      /Not on sale: from Stop A, Stop B to Stop E[\s\S]*its own coach numbers/,
    );
  });
});

it('leads from a train without a layout to a file that fits it', async () => {
  const args = ['timetable', 'import', folderOf([DIVIDING[0]!]), '--from', FIRST];
  const [, file = ''] = /cp\s+(\/\S+)\s+seats\.yaml/.exec((await runWith(args, {})).stderr) ?? [];
  expect((await runWith([...args, '--dry-run', '--layout', file], {})).code).toBe(EXIT.ok);
});

describe('a decision', () => {
  it.each([true, false])('applies only on the date of the question (whole feed: %s)', async (isWhole) => {
    const railway = await railwayWith([trip('t', 'A 480, B 540')], 3);
    railway.cancel([{ line: 'main', train: '101', date: SECOND }]);
    const decisions = new Map([['901', undefined]]);
    const tally = await railway.import(
      { trips: [trip('t', 'A 480, B 540', '901')] },
      { days: 3, isWhole, decisions },
    );
    expect([tally.published, tally.cancelled]).toEqual([1, []]);
    expect(railway.on(SECOND)).toContain('main 901: A B');
  });

  it('does not move a train to another run without a question', async () => {
    const trips = [trip('t', 'A 480, B 540'), trip('u', 'A 600, B 660', '103')];
    const tally = await (await railwayWith(trips)).import(
      { trips },
      { decisions: new Map([['101', '103']]) },
    );
    expect(tally).toMatchObject({ alreadyThere: 2, differing: [], cancelled: [] });
  });
});

describe('a feed', () => {
  const REGULAR = [
    trip('t', 'A 480, B 540'),
    trip('u', 'A 600, B 660', '103'),
    trip('v', 'A 700, B 760', '105'),
  ];
  const EXTRA = { trips: [trip('x', 'A 1200, B 1260', '901')] };
  const cancelling = async (railway: RailwayInMemory, tally: Tally): Promise<string[]> => {
    const { changes, skipped } = await previewChanges(railway.client, tally, DEFAULTS.nowMs);
    return [...changes.map(({ run }) => run.train), ...skipped.map(({ run }) => `not ${run.train}`)];
  };

  it.each([
    ['--supplement', { isWhole: false }, ['105']],
    ['--source', { source: 'extra' }, ['105']],
    ['neither option', {}, ['105', 'not 901']],
  ])('cancels its own runs, but no extra train that was imported with %s', async (_, options, expected) => {
    const railway = await railwayWith(REGULAR);
    await railway.import(EXTRA, options);
    const tally = await railway.import({ trips: REGULAR.slice(0, 2) });
    expect(await cancelling(railway, tally)).toEqual(expected);
    expect(renderTally(tally)).toContain(`main 901 ${FIRST}`);
  });

  it('cancels a run without a source only once it adopts such runs', async () => {
    const railway = await railwayWith(REGULAR);
    for (const [name, { source, ...plan }] of railway.runs) railway.runs.set(name, plan);
    const shorter = { trips: REGULAR.slice(0, 2) };
    expect(await cancelling(railway, await railway.import(shorter))).toEqual(['not 105']);
    expect(await cancelling(railway, await railway.import(shorter, { adopts: true }))).toEqual(['105']);
  });

  it('does not amend an extra train into a new train of its own', async () => {
    const railway = await railwayWith(REGULAR);
    await railway.import(EXTRA, { isWhole: false });
    expect(await railway.import({ trips: [...REGULAR, trip('w', 'A 1205, B 1265', '107')] })).toMatchObject({
      differing: [],
      ambiguous: [{ candidates: [{ train: '901' }] }],
    });
  });

  it.each([
    ['another portion', 'A 480, B 540, E 670'],
    ['a longer section', 'A 480, B 540, C 600, D 660'],
    ['other times', 'A 540, B 600, C 660'],
  ])('does not amend the run of another complete feed that has its number and %s', async (_, calls) => {
    const railway = new RailwayInMemory();
    const common = trip('c', 'A 900, B 960', '103');
    await railway.import({ trips: [common, trip('t', 'A 480, B 540, C 600')] }, { source: 'one' });
    expect(await railway.import({ trips: [common, trip('t', calls)] }, { source: 'two' })).toMatchObject({
      published: 0,
      differing: [],
      ambiguous: [{ candidates: [{ train: '101' }] }],
    });
  });

  it('follows the decision about a train that another complete feed has published', async () => {
    const railway = new RailwayInMemory();
    const [first, second] = [{ trips: [DIVIDING[0]!] }, { trips: [DIVIDING[1]!] }];
    const decide = (name?: string): Promise<Tally> =>
      railway.import(second, { source: 'two', decisions: new Map([['101', name]]) });
    await railway.import(first, { source: 'one' });
    expect(await decide('101')).toMatchObject({ differing: [{ run: { train: '101' } }], ambiguous: [] });
    await decide();
    expect(railway.on().map((run) => run.split(': ')[1])).toEqual(['A B C D', 'C E']);
    const settled = { published: 0, differing: [], ambiguous: [], cancelled: [] };
    expect(await railway.import(first, { source: 'one' })).toMatchObject(settled);
    expect(await railway.import(second, { source: 'two' })).toMatchObject(settled);
  });
});

describe('a train whose times change', () => {
  it.each([
    ['the next service date', 'A 1435, B 1470', 'A 5, B 40', THIRD],
    ['the previous service date', 'A 5, B 40', 'A 1435, B 1470', FIRST],
  ])('together with its move to %s is ambiguous', async (_, before, after, from) => {
    const railway = new RailwayInMemory();
    await railway.import({ trips: [trip('t', before)] }, { from: SECOND });
    expect(await railway.import({ trips: [trip('t', after)] }, { from })).toMatchObject({
      published: 0,
      ambiguous: [{ candidates: [{ train: '101', date: SECOND }] }],
    });
  });

  it('across midnight keeps the run of its own departure once that is decided', async () => {
    const railway = await railwayWith([trip('t', 'A 1435, B 1470')], 2);
    const feed = { trips: [trip('t', 'A 5, B 40')] };
    const options = { from: SECOND, days: 2 };
    expect(await railway.import(feed, options)).toMatchObject({ published: 0, differing: [], cancelled: [] });
    railway.amend(await railway.import(feed, { ...options, decisions: new Map([['101', '101']]) }));
    expect([...railway.runs.values()].map(({ stops }) => stops[0]!.departureS / 60)).toEqual([1_445, 1_445]);
    expect(await railway.import(feed, options)).toMatchObject({
      alreadyThere: 2,
      ambiguous: [],
      cancelled: [],
    });
  });

  it('together with all its stations is ambiguous', async () => {
    const other = trip('u', 'C 600, D 660', '103');
    const railway = await railwayWith([trip('t', 'A 480, B 540'), other]);
    expect(await railway.import({ trips: [trip('t', 'X 485, Y 545'), other] })).toMatchObject({
      published: 0,
      cancelled: [],
      ambiguous: [{ candidates: [{ train: '101' }] }],
    });
  });

  it('is not confused with the last train of the day before that shares its name', async () => {
    const trips = [trip('early', 'A 10, B 40', 'Star'), trip('late', 'A 1390, B 1420', 'Star')];
    expect(await (await railwayWith(trips)).import({ trips }, { from: SECOND })).toMatchObject({
      published: 2,
    });
  });
});
