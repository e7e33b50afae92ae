import { describe, expect, it } from 'vitest';
import type { DelayReport, RunDetail } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { each, FakeTerminal, runWith } from '../../testing/fakes.js';

const RUN = { line: 'west', train: 'ICE1', date: '2026-12-01' };
const stops = ['Köln', 'Essen', 'Berlin'].map((name, at) => ({
  station: name.slice(0, 1),
  name,
  arrivalS: 3600 * (8 + at),
  departureS: 3600 * (8 + at),
}));

/** Runs the command on a train that is 5 minutes late because of snow. */
const delay = (...flags: string[]) => delayOf(Date.parse(RUN.date), flags);

async function delayOf(dayStartMs: number, flags: readonly string[], failure?: RailkvError) {
  const reports: DelayReport[] = [];
  const delays = { stops: stops.map(() => ({ arrivalS: 300, departureS: 300 })), reason: 'snow', asOfMs: 1 };
  const tickets = {
    runs: () => each([{ run: RUN, fromName: '', toName: '', departureMs: 0, arrivalMs: 0, stops: 3 }]),
    run: () =>
      Promise.resolve({
        run: RUN,
        stops,
        dayStartMs,
        timezone: 'UTC',
        delays,
      } as unknown as RunDetail),
    setDelays: (_: unknown, report: DelayReport) =>
      failure ? Promise.reject(failure) : Promise.resolve(reports.push(report)).then(() => ({})),
  };
  const named = ['--train', RUN.train, '--date', RUN.date, '--line', RUN.line];
  const ran = await runWith(['run', 'delay', ...named, ...flags], { tickets });
  return { ...ran, reports, minutes: reports[0]?.stops.map(({ departureS }) => departureS / 60) };
}

describe('run delay', () => {
  it('advises no --request-id after an unknown outcome, because it has no such option', async () => {
    const unknown = new RailkvError('UNKNOWN', 'no response', { metadata: { requestId: 'r1' } });
    const { code, stderr } = await delayOf(Date.parse(RUN.date), ['--by', '25m'], unknown);
    expect([code, stderr]).toEqual([EXIT.unknown, expect.not.stringContaining('--request-id')]);
  });

  it('delays the whole train, and prints the expected times', async () => {
    const { minutes, reports, stdout } = await delay('--by', '25m', '--reason', 'ice');
    expect([minutes, reports[0]?.reason]).toEqual([[25, 25, 25], 'ice']);
    expect(stdout).toMatch(/Essen +09:00 +09:25 +\+25 min/);
  });

  it('keeps the reason and the delay of earlier stops, in whatever order the stations are given', async () => {
    const { minutes, reports } = await delay('--by', 'Berlin=0', '--by', 'E=1h');
    expect([minutes, reports[0]?.reason]).toEqual([[5, 60, 0], 'snow']);
  });

  it.each([
    ['90m', [5, 90, 90], 300, 'does not apply to the times at Köln, Essen'],
    ['Köln=90m', [90, 90, 90], 5_400, 'was due to have passed Köln, Essen'],
  ])(
    'delays a journey that has ended only if its station is named: --by %s',
    async (by, expected, arrivalS, warning) => {
      const { minutes, reports, stderr } = await delayOf(new FakeTerminal().now() - 9.5 * 3_600_000, [
        '--by',
        by,
      ]);
      expect([minutes, reports[0]?.stops[1]?.arrivalS]).toEqual([expected, arrivalS]);
      expect(stderr).toContain(warning);
    },
  );

  it('refuses a delay with which the train would arrive before it leaves', async () => {
    const { code, reports, stderr } = await delay('--by', '480m', '--by', 'Berlin=10m');
    expect([code, reports]).toEqual([EXIT.usage, []]);
    expect(stderr).toContain('the train would arrive at Berlin before it leaves Essen');
  });

  it.each([['25'], ['-5m'], ['25h'], ['Bonn=5m'], ['5m', 'K=6m']])('rejects --by %s', async (...values) => {
    const { code, reports } = await delay(...values.map((value) => `--by=${value}`));
    expect([code, reports]).toEqual([EXIT.usage, []]);
  });
});
