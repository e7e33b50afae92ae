import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { TicketsApi } from '../../../client/index.js';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { silentLogger } from '../../../env/env.js';
import { folderWith } from '../../fares/testing/fare-fixtures.js';
import { TariffFiles } from './tariff-files.js';

const table = (fare: string): string => `from,to,class,fare,currency\nA,B,second,${fare},EUR\n`;

async function opened() {
  const folder = folderWith({ 'f.csv': table('5'), 'rules.yaml': 'unpaidOrders: 1\n' });
  const paths = { fares: folder, rules: join(folder, 'rules.yaml') };
  const files = await TariffFiles.open(paths, { clock: new VirtualClock(), log: silentLogger });
  const edit = async (name: string, text: string, polls = 2) => {
    writeFileSync(join(folder, name), text);
    for (let poll = 0; poll < polls; poll += 1) await files.reloadIfChanged();
    const { fares, rejected } = files.current;
    return { amount: fares.pairs[0]?.amount, rejected };
  };
  return edit;
}

it('keeps the previous fares and reports the cause until a wrong edit is corrected', async () => {
  const edit = await opened();
  expect(await edit('f.csv', table('five'))).toMatchObject({
    amount: 500,
    rejected: [{ kind: 'fares-rejected', cause: expect.stringContaining("f.csv:2: fare 'five'") as string }],
  });
  expect(await edit('f.csv', table('16'))).toEqual({ amount: 1_600, rejected: [] });
});

it("limits the package's sample fares to the trains of the sample timetable", async () => {
  const paths = { fares: 'examples/sample-fares', rules: undefined, isSample: true };
  const { fares } = (await TariffFiles.open(paths, { clock: new VirtualClock(), log: silentLogger })).current;
  expect([fares.trains?.has('jinghu/G1'), fares.trains?.has('jinghu/ICE1')]).toEqual([true, false]);
});

it('reloads the fares while the rules are invalid', async () => {
  const edit = await opened();
  await edit('rules.yaml', 'unpaidOrders: many\n');
  expect(await edit('f.csv', table('16'))).toMatchObject({
    amount: 1_600,
    rejected: [{ kind: 'rules-rejected' }],
  });
});

it('rejects an edit that adds an unknown station, until the timetable has it', async () => {
  const rowsOf = (...stations: string[]): string =>
    `transfers: [${stations.map((from) => `{ from: ${from}, time: 5m }`).join()}]\n`;
  const rules = join(folderWith({ 'rules.yaml': rowsOf('Gone') }), 'rules.yaml');
  const files = await TariffFiles.open(
    { fares: undefined, rules },
    { clock: new VirtualClock(), log: silentLogger },
  );
  const known = new Map([['zuerich', { code: 'ZUE', name: 'Zürich' }]]);
  const stations = (names: readonly string[]) =>
    Promise.resolve(names.map((asked) => ({ asked, station: known.get(asked) })));
  files.checkNamesWith({ stations } as unknown as TicketsApi);
  const poll = async (times: number) => {
    for (let at = 0; at < times; at += 1) await files.reloadIfChanged();
    return [files.current.rules.transfers.size, files.current.rejected?.map(({ cause }) => cause).join()];
  };
  writeFileSync(rules, rowsOf('Gone', 'zuerich', 'Bern'));
  expect(await poll(2)).toEqual([
    1,
    expect.stringMatching(/1 station that the timetable does not have: Bern$/),
  ]);
  known.set('Bern', { code: 'BRN', name: 'Bern' });
  expect(await poll(30)).toEqual([3, '']);
});

it('does not load a file that is still changing', async () => {
  const edit = await opened();
  expect([await edit('f.csv', table('16'), 1), await edit('f.csv', table('160'), 1)]).toMatchObject([
    { amount: 500 },
    { amount: 500 },
  ]);
});
