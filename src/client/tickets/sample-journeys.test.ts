import { expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import type { RunSummary } from '../types/ticket-types.js';
import { sampleJourneys } from './sample-journeys.js';

it('prefers a short line with many trains to long lines with few, although another line does not respond', async () => {
  const rural = Array.from({ length: 12 }, (_, at) => ({
    line: `rural${at}`,
    name: '',
    group: 2,
    stations: 60 + at,
  }));
  const lines = [...rural, { line: 'corridor', name: '', group: 2, stations: 10 }];
  const tickets: Parameters<typeof sampleJourneys>[0] = {
    lines: async () => lines,
    stations: async (names) =>
      names.map((name) => ({
        asked: name,
        station: { code: name, name },
        lines: [name.split(' ')[0]!],
        near: [],
      })),
    async *runs(line): AsyncGenerator<RunSummary> {
      if (line === 'rural11') throw new RailkvError('NO_LEADER', 'no leader');
      for (let train = line === 'corridor' ? 6 : 1; train > 0; train -= 1) {
        const run = { line, train: `${train}`, date: '2026-12-01' };
        yield {
          run,
          fromName: `${line} west`,
          toName: `${line} east`,
          departureMs: 1,
          arrivalMs: 2,
          stops: 2,
        };
      }
    },
  };
  expect(await sampleJourneys(tickets, 0, { limit: 1 })).toMatchObject([{ from: { name: 'corridor west' } }]);
});
