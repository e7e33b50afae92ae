import { describe, expect, it } from 'vitest';
import { page } from './page.js';
import type { Figures, Turn } from './run.js';
import { table } from './table.js';
import type { Work } from './works.js';

const turn = (perSecond: number, p50Ms: number, clientUs = 10): Turn => ({
  perSecond,
  p50Ms,
  p99Ms: p50Ms * 2,
  answered: perSecond,
  failures: {},
  shed: 0,
  serverUs: [40, 20, 20],
  clientUs: [clientUs],
});
const hot: Work = { name: 'hot', title: 'hot train', kind: 'sale', trains: 1, atOnce: 256, by: 'perSecond' };
const alone: Work = { ...hot, name: 'alone', title: 'one buyer alone', atOnce: 1, by: 'p50Ms' };
const figures: Figures = {
  systems: [{ name: 'railkv', version: '1.2.3', memoryMb: [201.4, 190, 188] }],
  skipped: ['Redis: redis-server not found: apt-get install redis-server'],
  works: [
    {
      work: hot,
      ways: [
        { name: 'railkv', turns: [turn(20_000, 9), turn(24_000, 8), turn(16_000, 10)] },
        { name: 'other <1>', turns: [turn(10_000, 20, 90), turn(8_000, 30), turn(10_000, 20)] },
      ],
    },
    {
      work: alone,
      ways: [
        { name: 'railkv', turns: [turn(300, 3)] },
        { name: 'other <1>', turns: [{ ...turn(500, 2), wrong: '7 sales were answered, and 6 made' }] },
      ],
    },
  ],
};

const cellsOf = (name: string): string[][] =>
  table(figures)
    .split('\n')
    .filter((line) => line.includes(`| ${name}`))
    .map((line) => line.split('|').map((cell) => cell.trim()));

describe('the table of a run', () => {
  it('has medians with their spread, and ratios of the workload’s main metric', () => {
    const [hotRow, aloneRow] = cellsOf('other');
    expect(hotRow?.slice(3, 7)).toEqual([
      '10,000 (8,000 to 10,000)',
      '20.0',
      '80 + 10',
      'x2.00 (1.60 to 3.00)',
    ]);
    expect(aloneRow?.[6]).toBe('x0.67');
  });

  it('shows the CPU of services between that of the servers and that of the load', () => {
    const ways = [{ name: 'railkv', turns: [{ ...turn(500, 9, 200), serviceUs: [300, 100] }] }];
    expect(table({ ...figures, works: [{ work: hot, ways }] })).toMatch(
      /\| railkv +\|.*\| 80 \+ 400 \+ 200 /,
    );
  });

  it('marks results that the load generator may have limited', () => {
    const [hotRow, aloneRow] = cellsOf('other');
    expect([hotRow?.[2], aloneRow?.[2]]).toEqual(['other <1> *', 'other <1>']);
    expect(table(figures)).toContain('* its load generator took most');
  });

  it('compares nothing with a system that did not answer in time', () => {
    const [work] = figures.works;
    const slow = { name: 'slow', turns: [turn(0, Number.NaN)] };
    const row = table({ ...figures, works: [{ ...work!, ways: [work!.ways[0]!, slow] }] });
    expect(row).toMatch(/\| slow +\| 0 +\| - +\| 80 \+ 10 +\| +\|/);
  });

  it('names skipped systems and meaningless results', () => {
    expect(table(figures)).toContain('left out: Redis: redis-server not found: apt-get install redis-server');
    expect(table(figures)).toContain('WRONG: one buyer alone: other <1>: 7 sales were answered, and 6 made');
  });
});

describe('the page of a run', () => {
  it('has a plot for each workload, and loads no external resources', () => {
    const html = page(figures, { cpu: 'a <fast> one', cores: 2, load: 0.5 });
    expect(html.match(/<svg /g)).toHaveLength(2);
    expect(html).toContain('other &lt;1>');
    expect(html).not.toMatch(/https?:|src=|href=|@import|url\(/);
  });
});
