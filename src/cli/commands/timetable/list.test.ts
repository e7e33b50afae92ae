import { describe, expect, it } from 'vitest';
import { lineKey, prefixEnd, trainKey } from '../../../proto/keys.js';
import { each, runWith } from '../../testing/fakes.js';
import { sampleRoute } from '../../testing/samples.js';

const route = (group: number, start: Uint8Array, end: Uint8Array) => ({
  ...sampleRoute(group),
  range: { start, end },
});

describe('railkv timetable list', () => {
  it('shows times relative to the date of origin, also for a train that leaves after midnight', async () => {
    const departureMs = Date.parse('2026-12-24T23:10:00Z');
    const run = {
      run: { line: 'north', train: '7', date: '2026-12-24' },
      fromName: 'Ulm',
      toName: 'Bonn',
      departureMs,
      arrivalMs: departureMs + 3_600_000,
      stops: 2,
      fromTimezone: 'Europe/Berlin',
      toTimezone: 'Europe/London',
    };
    const { stdout } = await runWith(['timetable', 'list', 'north'], {
      tickets: { runs: () => each([run]) },
    });
    expect(stdout).toMatch(/7 +2026-12-24 +Ulm +00:10 \+1 +Bonn +00:10 \+1 +1:00/);
  });

  it('names every group of a line that was split, in key order', async () => {
    const start = lineKey('huning');
    const cut = trainKey('huning', 'G7010');
    const apis = {
      tickets: { lines: () => Promise.resolve([{ line: 'huning', name: 'Huning', group: 2 }]) },
      cluster: {
        routes: () => Promise.resolve([route(5, cut, prefixEnd(start)), route(2, start, cut)]),
      },
    };
    const { stdout } = await runWith(['timetable', 'list'], apis);
    expect(stdout).toMatch(/^LINE +NAME +GROUPS\nhuning +Huning +2 5\n/);
    const listed = await runWith(['timetable', 'list', '-o', 'json'], apis);
    expect(JSON.parse(listed.stdout)).toMatchObject({
      lines: [{ line: 'huning', group: 2, groups: [2, 5] }],
    });
  });
});
