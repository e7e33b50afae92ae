import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { EXIT } from '../../../proto/exit-codes.js';
import { FakeTimetable, folderWith } from '../../../railway/fares/testing/fare-fixtures.js';
import { runWith } from '../../testing/fakes.js';

const fares = (row: string): string =>
  folderWith({ 'f.csv': `from,to,second,first\n${row}\n`, 'f.csv.bak': '' });
const check = (...args: string[]) => runWith(['fares', 'check', ...args], { tickets: new FakeTimetable() });

describe('railkv fares check', () => {
  it('passes fares that match, and lists skipped files and lines without fares', async () => {
    const { code, stdout } = await check(fares('Ashby,Elm Quay,€5,€9'));
    expect(code).toBe(EXIT.ok);
    expect(stdout).toContain('f.csv.bak: skipped, because it is a backup');
    expect(stdout).toContain(
      'lines without any fare (1):\n  hill\nok: checked 2 journeys on 1 line with fares',
    );
  });

  it('lists unmatched rows and journeys without a fare, up to the limit', async () => {
    const folder = fares('Elm Quay,Ashby Road,€5,€9');
    const { code, stdout } = await check(folder, '--limit', '1');
    expect(code).toBe(EXIT.attention);
    expect(stdout).toContain("f.csv:2: no station is called 'Ashby Road' (similar: Ashby)");
    expect(stdout).toContain('  Ashby to Elm Quay in second on lake\n  and 1 more');
    expect(JSON.parse((await check('--fares', folder, '-o', 'json')).stdout)).toMatchObject({
      ok: false,
      unmatchedRows: [{ at: join(folder, 'f.csv:2') }],
      unpriced: [{ class: 'second', kind: 'missing' }, { class: 'first' }],
    });
  });

  it('rejects an invalid file before it connects', async () => {
    const { code, stderr, connectedWith } = await check(fares('Ashby,Elm Quay,€5,€1.250'));
    expect([code, connectedWith]).toEqual([EXIT.usage, undefined]);
    expect(stderr).toContain("f.csv:2: first '€1.250' is ambiguous");
  });
});

it('railkv fares show prints the fares as they are read', async () => {
  const folder = fares('Ashby,Elm Quay,"5,5 €",-');
  expect((await runWith(['fares', 'show', folder])).stdout).toMatch(/second +EUR 5\.50\n.*first +not sold/);
  const { stdout } = await runWith(['fares', 'show', folder, '-o', 'json']);
  expect(JSON.parse(stdout)).toMatchObject({ currency: 'EUR', pairs: [{ amount: 550 }, { amount: null }] });
});
