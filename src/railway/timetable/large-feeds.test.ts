import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { FILE_LIMITS, statedLimit } from '../../text/file-limits.js';
import { CallIndex } from './call-index.js';
import { sharedSeatsOf } from './match/portions.js';
import { readTimetable } from './read-timetable.js';
import { timeOf } from './run-names.js';
import { DEFAULTS, planOf, stopTimes, writeFeed } from './testing/feeds.js';

describe('many trains with one number and one block', () => {
  /** The trips are five minutes apart, and alternate in direction. */
  function shuttle(count: number, ...more: (readonly [id: string, from: string, to: string, atS: number])[]) {
    const trips = [
      ...Array.from({ length: count }, (_, at) => [`x${at}`, 'KD'[at % 2], 'DK'[at % 2], 300 * at] as const),
      ...more,
    ];
    const call = (id: string, atS: number, stop = '', sequence = 1): string =>
      `${id},${timeOf(atS)}:00,${timeOf(atS)}:00,${stop},${sequence}`;
    const header = 'route_id,service_id,trip_id,trip_short_name,block_id';
    return planOf(
      {
        'trips.txt': [header, ...trips.map(([id]) => `west,daily,${id},S1,b`)].join('\n'),
        'stop_times.txt': stopTimes(
          ...trips.flatMap(([id, from, to, atS]) => [call(id, atS, from), call(id, atS + 240, to, 2)]),
        ),
      },
      { days: 1 },
    );
  }

  it('are compared only with the trains around their own time', async () => {
    const within = vi.spyOn(CallIndex.prototype, 'within');
    const comparisons = async (count: number): Promise<number> => {
      within.mockClear();
      sharedSeatsOf(await shuttle(count));
      return within.mock.results.reduce((sum, { value }) => sum + (value as unknown[]).length, 0);
    };
    const few = await comparisons(100);
    expect(few).toBeGreaterThan(100);
    expect(await comparisons(1_000)).toBeLessThan(12 * few);
  });

  it('still show a duplicate, a portion and a through train', async () => {
    const plan = await shuttle(
      100,
      ['twin', 'K', 'D', 3_000],
      ['portion', 'K', 'D', 6_060],
      ['on', 'K', 'B', 33_300],
    );
    expect(plan.refused).toMatchObject([{ reason: 'NUMBER_TAKEN', count: 1 }]);
    expect(sharedSeatsOf(plan).map(({ run }) => run.train)).toEqual(['S1/portion']);
    expect([...plan.trips()].filter(({ part }) => part !== undefined).map(({ id }) => id)).toEqual([
      'x99',
      'on',
    ]);
  });
});

describe('a feed is refused', () => {
  it('with a table that is too large, before it is read', async () => {
    const feed = writeFeed({});
    truncateSync(join(feed, 'stop_times.txt'), FILE_LIMITS.feedBytes.max + 1);
    await expect(readTimetable(feed, DEFAULTS)).rejects.toThrow(statedLimit(FILE_LIMITS.feedBytes));
  });

  it('with frequencies that define too many trains', async () => {
    const header = 'trip_id,start_time,end_time,headway_secs,exact_times\n';
    await expect(
      planOf({ 'frequencies.txt': header + 't3,00:00:00,24:00:00,60,1\n'.repeat(200) }),
    ).rejects.toThrow(`frequencies.txt:140: BAD_VALUE: ${statedLimit(FILE_LIMITS.repeatedTrains)}`);
  });
});
