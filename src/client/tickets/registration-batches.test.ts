import { expect, test } from 'vitest';
import { registrationBatches } from './registration-batches.js';

const stations = (count: number) =>
  Array.from({ length: count }, (_, at) => ({
    code: `S${at}`,
    name: 'x'.repeat(200),
    also: [`Other ${at}`],
  }));

test('a line with more stations than a message takes comes in parts, each station once', () => {
  const all = stations(1_000);
  const batches = [...registrationBatches([{ line: 'a', name: 'A', stations: all }])];
  expect(batches.length).toBeGreaterThan(1);
  expect(batches.every((batch) => batch.every(({ line, name }) => line === 'a' && name === 'A'))).toBe(true);
  const sent = batches.flatMap((batch) => batch.flatMap((entry) => entry.stations));
  expect(sent).toEqual(all);
});

test('alternative names of a station are sent only once, with its first line', () => {
  const [batch] = registrationBatches(
    ['a', 'b'].map((line) => ({ line, name: line, stations: stations(1) })),
  );
  expect(batch?.map((entry) => entry.stations[0]?.also)).toEqual([['Other 0'], undefined]);
});
