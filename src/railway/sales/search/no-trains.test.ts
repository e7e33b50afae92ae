import { describe, expect, it } from 'vitest';
import type { Station } from '../../../client/index.js';
import { explainNoTrains } from './no-trains.js';

const place = (fields: Partial<Station>) => ({
  stations: [{ code: 'A', name: 'A', ...fields }],
  lines: ['branch'],
  isCity: false,
  elsewhere: [],
});

const explain = (to: Partial<Station>, dates: string[] = []) =>
  explainNoTrains(
    {
      date: '2030-01-10',
      lines: ['branch'],
      places: { from: place({}), to: place(to) },
      departed: [],
      hasCancelled: false,
      datesOf: () => ({ dates, timezone: 'UTC' }),
      departuresOn: (date) => [{ departureMs: Date.parse(date) }],
    },
    Date.parse('2030-01-01'),
  );

describe('a search without trains', () => {
  const closed = { formerLines: ['branch'], closed: true };

  it('tells a closed station and a withdrawn line from a line that has no runs yet', async () => {
    expect(await explain(closed)).toEqual({ reason: 'not-served' });
    expect(await explain({ formerLines: ['branch'] })).toEqual({ reason: 'no-direct-train' });
    expect(await explain({})).toEqual({ reason: 'not-on-sale' });
  });

  it('finds a run that was published at a closed station', async () => {
    expect(await explain(closed, ['2030-01-12'])).toEqual({ reason: 'not-that-day', nextDate: '2030-01-12' });
  });
});
