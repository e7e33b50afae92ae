import { describe, expect, it } from 'vitest';
import { chart, report } from './report.js';
import type { RunFigures } from './run.js';

/** One sample a second, from the number of requests answered in each second. */
function samples(rates: readonly number[]) {
  let answered = 0;
  return rates.map((rate, at) => {
    answered += rate;
    return { seconds: at + 1, answered, memoryMb: [200, 300, 250] };
  });
}

function run(title: string, quarters: readonly number[], problems: readonly string[] = []): RunFigures {
  const counts = { requests: 400, answered: 400, failures: {}, isFinished: quarters.length === 4 };
  const costs = { p50Ms: 20, p99Ms: 90, serverUs: 100 };
  return {
    title,
    cache: '32MiB',
    phases: [{ name: 'orders', ...counts, ...costs, quarters, samples: samples([200, 200]) }],
    nodes: [{ id: 'n1', memoryMb: 300, peakResidentMb: 410, diskMb: 1_200 }],
    restartMs: 2_340,
    problems,
  };
}

describe('the report of a sustained run', () => {
  it('draws a collapse of the rate in at most 20 rows', () => {
    const rows = chart(samples([...Array(50).fill(12_000), ...Array(50).fill(300)])).split('\n');
    const bars = rows.slice(1).map((row) => row.replaceAll(/[^#]/g, '').length);
    expect(bars).toEqual([...Array(10).fill(40), ...Array(10).fill(1)]);
    expect(rows.at(-1)?.trim().split(/ +/)).toEqual(['100', '615,000', '300', '300', '#']);
  });

  it('compares the last quarter with the best one and with the first run', () => {
    const text = report([run('large', [900, 1_000, 1_000, 800]), run('small', [800, 500, 400, 200])]);
    expect(text).toMatch(/\| small +\| orders +\| 800; 500; 400; 200 +\| x0\.25 +\| x0\.25 /);
    expect(text).toMatch(/\| large +\| 300 +\| 410 +\| 1,200 +\| 2\.3 /);
    expect(text).toContain('No request failed');
  });

  it('gives no ratio for a run that did not finish, and names its problems', () => {
    const text = report([run('slow', [800, 20], ['7 orders failed: UNKNOWN'])]);
    expect(text).toMatch(/\| 800; 20 +\| - /);
    expect(text).toContain('FAILED: slow: 7 orders failed: UNKNOWN');
    expect(text).not.toContain('No request failed');
  });
});
