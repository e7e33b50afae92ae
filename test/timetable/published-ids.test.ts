/** Tests that layout rules, --line and tables of opening times keep their meaning when the ids of a feed change. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { TimetableFollower } from '../../src/railway/timetable/follow/follower.js';
import { parseLayouts } from '../../src/railway/timetable/layout/layout-file.js';
import type { Tally } from '../../src/railway/timetable/publish/tally.js';
import { DEFAULTS, writeFeed } from '../../src/railway/timetable/testing/feeds.js';
import { type Feed, filesOf, RailwayInMemory } from './railway-in-memory.js';

interface Ids {
  readonly coast: string;
  readonly hill: string;
  readonly a: string;
  readonly b: string;
}

const FIRST: Ids = { coast: 'r1', hill: 'r2', a: 'A', b: 'B' };
const CHANGES: [string, Ids][] = [
  ['swapped', { coast: 'r2', hill: 'r1', a: 'B', b: 'A' }],
  ['new', { coast: 'x1', hill: 'x2', a: 'XA', b: 'XB' }],
];

const feedOf = ({ coast, hill, a, b }: Ids): Feed => ({
  trips: [
    { id: 't1', route: coast, number: '101', calls: `${a} 480, ${b} 500, C 520` },
    { id: 't2', route: hill, number: '201', calls: 'C 600, D 620, E 640' },
  ],
  routes: { [coast]: 'Coast', [hill]: 'Hill' },
  stops: { [a]: 'Alder', [b]: 'Birch' },
  files: { 'opens.csv': 'station,opens\nA,09:00\n' },
});

interface Settings {
  /** The condition of the rule for the layout with 9 rows. Other trains have 3 rows. */
  readonly rule?: string;
  readonly lines?: readonly string[];
  readonly hasOpeningTimes?: boolean;
}

async function follow(railway: RailwayInMemory, ids: Ids, days: number, settings: Settings): Promise<Tally> {
  const { rule = 'trains: [101]', lines, hasOpeningTimes } = settings;
  const path = writeFeed(filesOf(feedOf(ids)));
  const layout = parseLayouts(
    `layouts:
  long: { coaches: [{ coach: 1, class: second, rows: 9, letters: AB }] }
  short: { coaches: [{ coach: 1, class: second, rows: 3, letters: AB }] }
rules: [{ ${rule}, layout: long }, { layout: short }]`,
    'layout.yaml',
  );
  const follower = new TimetableFollower({
    client: async () => railway.client,
    source: (nowMs) => ({ path, from: DEFAULTS.from, days, layout, lines, nowMs }),
    values: { isWhole: true },
    sale: hasOpeningTimes ? { opensDays: 0, opensTable: join(path, 'opens.csv') } : {},
    clock: { nowMs: () => DEFAULTS.nowMs, wait: async () => undefined },
  });
  try {
    const { tally, warnings } = await follower.round();
    expect(warnings).toEqual([]);
    return tally;
  } finally {
    rmSync(path, { recursive: true });
  }
}

const rowsOf = ({ runs }: RailwayInMemory): string[] =>
  [...runs.values()].map(({ run, coaches }) => `${run.line} ${run.train}: ${coaches[0]?.rows}`);

describe.each(CHANGES)('after the ids of a feed are %s', (_, ids) => {
  async function twice(settings: Settings): Promise<RailwayInMemory> {
    const railway = new RailwayInMemory();
    await follow(railway, FIRST, 1, settings);
    expect(await follow(railway, ids, 2, settings)).toMatchObject({ differing: [], cancelled: [] });
    return railway;
  }

  it.each(['lines: [r1]', 'routes: [r1]'])('the layout rule %s applies to the same line', async (rule) => {
    expect(rowsOf(await twice({ rule }))).toEqual(['r1 101: 9', 'r2 201: 3', 'r1 101: 9', 'r2 201: 3']);
  });

  it('--line selects the same line', async () => {
    expect(rowsOf(await twice({ lines: ['r1'] }))).toEqual(['r1 101: 9', 'r1 101: 9']);
  });

  it('an opening time applies to the same station', async () => {
    const { runs } = await twice({ hasOpeningTimes: true });
    const [before, after] = [...runs.values()]
      .filter(({ run }) => run.train === '101')
      .map(({ sale, dayStartMs }) => [sale?.opensMs ?? []].flat().map((ms) => (ms - dayStartMs) / 3_600_000));
    expect([before, after]).toEqual([
      [9, 0, 0],
      [9, 0, 0],
    ]);
  });
});

it("a layout rule may use the feed's new id, if no published line has that id", async () => {
  const railway = new RailwayInMemory();
  await follow(railway, FIRST, 1, { rule: 'lines: [r1]' });
  await follow(railway, { ...FIRST, coast: 'x1' }, 2, { rule: 'lines: [x1]' });
  expect(rowsOf(railway).slice(2)).toEqual(['r1 101: 9', 'r2 201: 3']);
});
