import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import iconv from 'iconv-lite';
import { expect, it } from 'vitest';
import { mergedXml, rowXml, workbookFiles, zipOf } from '../../text/testing/archives.js';
import { loadFares } from './fare-folder.js';
import { type Files, folderWith } from './testing/fare-fixtures.js';

const table = (to: string, fare = 5): string => `from,to,class,fare,currency\nA,${to},second,${fare},EUR\n`;
const load = (files: Files) => loadFares(folderWith({ 'fares.csv': table('B'), ...files }));

it('reads every table of a folder, whatever its extension or subfolder', async () => {
  const { pairs, notes } = await load({
    'MORE.CSV': table('C'),
    'unicode.txt': iconv.encode(table('D').replaceAll(',', '\t'), 'utf-16'),
    'north/fares.tsv': table('E').replaceAll(',', '\t'),
    export: table('F'),
  });
  expect([pairs.map(({ to }) => to).sort(), notes]).toEqual([['B', 'C', 'D', 'E', 'F'], []]);
});

it('reads every sheet of a workbook, and names the sheet and row of each fare', async () => {
  const { pairs, positions, notes } = await load({
    'book.xlsx': readFileSync('src/railway/fares/testing/fares.xlsx'),
  });
  expect(pairs.map(({ at, to, amount }) => [basename(at), to, amount])).toEqual([
    ['book.xlsx[Fares]:4', '8002', 30],
    ['book.xlsx[Fares]:4', '8002', 174_800],
    ['fares.csv:2', 'B', 500],
  ]);
  expect(positions.map(({ km }) => km)).toEqual([60, 100.125]);
  expect(notes[0]).toContain('book.xlsx[Notes]: skipped, because it has no fares');
});

/** Returns a workbook with one complete row, and one row whose last cell is a failed formula. */
function withFailedFormula(heading: string, value: string | number): Files {
  const failed = rowXml('A', 'D', 5, 'EUR').replace('</row>', '<c t="e"><f>X</f><v>#REF!</v></c></row>');
  const rows = [
    rowXml('from', 'to', 'second', 'currency', heading),
    rowXml('A', 'C', 5, 'EUR', value),
    failed,
  ];
  return { 'book.xlsx': zipOf(workbookFiles(rows.join(''))) };
}

it.each([
  ['first', 9],
  ['train', 'all'],
  ['line', 'north'],
])('does not take a failed formula in the column %s for an empty cell', async (heading, value) => {
  await expect(load(withFailedFormula(heading, value))).rejects.toThrow(
    `:3: column '${heading}' has the spreadsheet error #REF!`,
  );
});

it.each(['note', 'duration'])('ignores a failed formula in the column %s', async (heading) => {
  expect((await load(withFailedFormula(heading, 1))).pairs).toContainEqual(
    expect.objectContaining({ to: 'D', amount: 500 }),
  );
});

const workbook = (...xml: string[]): Files => ({
  'book.xlsx': zipOf(workbookFiles(xml.join(''), { workbook: '<calcPr fullCalcOnLoad="1"/>' })),
});

it('refuses a position whose formula a library has saved as 0', async () => {
  const sum = rowXml('B').replace('</row>', '<c><f>B2+250</f><v>0</v></c></row>');
  await expect(load(workbook(rowXml('station', 'km'), rowXml('A', 0), sum))).rejects.toThrow(
    ":3: column 'km' has a formula without a saved value: recalculate",
  );
});

it('applies a merged line or fare to all its cells, between a merged title and a merged footnote', async () => {
  const rows = [
    rowXml('Fares in EUR'),
    rowXml('line', 'from', 'to', 'second', 'first'),
    rowXml('express', 'A', 'B', 30, 45),
    rowXml('', '', 'C', 60),
    rowXml('Subject to change'),
  ];
  const { pairs } = await loadFares(
    folderWith(workbook(...rows, mergedXml('A1:E1', 'A3:A4', 'B3:B4', 'D4:E4', 'A5:E6'))),
  );
  expect(pairs.map(({ line, from, to, amount }) => `${line} ${from}-${to} ${amount}`)).toEqual([
    'express A-B 3000',
    'express A-B 4500',
    'express A-C 6000',
    'express A-C 6000',
  ]);
});

it('names a header of two rows', async () => {
  const rows = [
    rowXml('from', 'to', 'Fare (EUR)'),
    rowXml('', '', 'second', 'first'),
    rowXml('A', 'B', 5, 9),
  ];
  await expect(load(workbook(...rows, mergedXml('A1:A2', 'B1:B2', 'C1:D1')))).rejects.toThrow(
    ':2: this row continues or changes the header of line 1',
  );
});

it('suggests rounding a fare whose format may hide its decimal places', async () => {
  await expect(load(workbook(rowXml('from', 'to', 'fare (EUR)'), rowXml('A', 'B', 13.3515)))).rejects.toThrow(
    'ROUND',
  );
});

it('ignores hidden files and lock files without a note', async () => {
  const junk = Buffer.from([0, 5, 22, 7, 0xff]);
  const names = [
    '._fares.csv',
    '.DS_Store',
    '~$fares.xlsx',
    '.~lock.fares.csv#',
    'Thumbs.db',
    '.git/a.csv',
    '__MACOSX/a.csv',
  ];
  expect(await load(Object.fromEntries(names.map((name) => [name, junk])))).toMatchObject({
    pairs: [{ to: 'B' }],
    notes: [],
  });
});

it.each<[string, string | Buffer]>([
  ['fares.csv.bak', table('B', 4)],
  ['fares.csv~', table('B', 4)],
  ['fares.csv.2025', table('B', 4)],
  ['fares - Copy (2).csv', table('B', 4)],
  ['fares_old.csv', table('B', 4)],
  ['old/fares.csv', table('B', 4)],
  ['fares.ods', 'the source of fares.csv'],
  ['README.md', table('B', 4)],
  ['notes.txt', 'The columns are: from, to, class, fare\nAsk "Ann, room 12\n'],
  ['notes.csv', 'topic,who\nraise the fares,Ann\n'],
  ['logo.bin', Buffer.from([0x89, 0x50, 0, 1, 0xff, 0x81, 0x0a])],
])('skips %s and says so', async (name, content) => {
  const { pairs, notes } = await load({ [name]: content });
  expect(pairs).toMatchObject([{ amount: 500 }]);
  expect(notes).toEqual([expect.stringContaining(`${name.split('/')[0]}: skipped, because`)]);
});

it.each<[string, string | Buffer, string]>([
  ['summer.xls', 'x', 'summer.xls: this kind of workbook cannot be read'],
  ['broken.xlsx', Buffer.from('PK\x03\x04 and no more'), 'broken.xlsx: is not a readable .xlsx workbook'],
  ['tarifs.txt', 'de;vers;prix\nA;B;5\nA;C;6\n', 'tarifs.txt:1: no column from, to'],
  ['quoted.txt', `${table('C')}"A,D,second,5,EUR\n`, 'quoted.txt:3: a quote is not closed'],
  ['fares (1).csv', table('B', 6), 'a second, different fare'],
  ['export.csv', '', 'export.csv:1: the file is empty'],
])('rejects %s, because it may hold fares', async (name, content, message) => {
  await expect(load({ [name]: content })).rejects.toThrow(message);
});

it('rejects a folder without fares and a path that does not exist', async () => {
  await expect(loadFares(folderWith({ 'README.md': '' }))).rejects.toThrow('no fares are defined');
  await expect(loadFares('no-such-fares')).rejects.toThrow('no-such-fares: there is no such file');
});
