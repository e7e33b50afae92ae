/** Reads an order from the archives of releases 0.4 to 0.9. `older-amended-version.test.ts` has that of 0.3, the first release with archives. */
import { expect, it } from 'vitest';
import { OlderFixture, type Step, scriptOf } from './older-fixture.js';

it.each<[folder: string, ...entries: string[]]>([
  ['43056916/archived', 'archive'],
  ['610e2289/archived', 'archive'],
  ['ba68ff37/archived', 'archive'],
  ['a74bfaa5/archived', 'archive'],
  ['193552e1/archived', 'archive'],
  ['b520e9d8', '--strip-components=1', 'secure/archive'],
])('an order is read from the archive in written-by-%s', async (folder, ...entries) => {
  const old = await OlderFixture.unpack(folder, ...entries);
  const { archived } = scriptOf(folder) as { archived: readonly Step[] };
  expect(archived).toMatchObject([{ code: 0, json: { archived: [{ order: { state: 'sold' } }] } }]);
  await old.replay(archived);
});
