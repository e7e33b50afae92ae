import { expect, it } from 'vitest';
import type { RunSummary } from '../../client/index.js';
import { railwayLanguage } from './railway-locale.js';

it.each([
  [{ name: '北京南' }, 'zh'],
  [{ name: '東京', language: 'ja' }, 'en'],
  [{ name: 'Köln Hbf', language: 'de' }, 'en'],
])('a railway with the station %j has the language %s', async (station, language) => {
  const read = railwayLanguage({
    lines: async () => [{ line: 'west', name: 'West', group: 1 }],
    async *runs() {
      yield { run: { line: 'west' }, fromName: station.name } as RunSummary;
    },
    stations: async () =>
      [{ asked: station.name, station: { code: 'A', ...station }, lines: ['west'] }] as never,
  });
  expect(await read()).toBe(language);
});
