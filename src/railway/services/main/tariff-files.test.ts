import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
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

it('does not load a file that is still changing', async () => {
  const edit = await opened();
  expect([await edit('f.csv', table('16'), 1), await edit('f.csv', table('160'), 1)]).toMatchObject([
    { amount: 500 },
    { amount: 500 },
  ]);
});
