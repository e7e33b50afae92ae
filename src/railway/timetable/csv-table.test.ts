import iconv from 'iconv-lite';
import { describe, expect, it } from 'vitest';
import { readOpeningTimes, saleSchedule } from './publish/sale-rules.js';
import { GOOD_FEED, planOf, writeFeed } from './testing/feeds.js';

type Rewrite = (text: string) => string | Buffer;

const separated =
  (separator: string): Rewrite =>
  (text) =>
    text.replaceAll(',', separator);
const header =
  (change: (names: string) => string): Rewrite =>
  (text) =>
    text.replace(/^.*/, change);
/** A table with an empty cell at the end of each row, as spreadsheets save what was once a column. */
const widened: Rewrite = (text) => text.replace(/$/gm, ',').replace(/,$/, '');

const FORMS: readonly (readonly [string, Rewrite])[] = [
  ['semicolons', separated(';')],
  ['tabs', separated('\t')],
  ['bars', separated('|')],
  ['every field in quotes', (text) => text.replace(/[^,\n]+/g, '"$&"')],
  ['blanks after separators', separated(', ')],
  ['a header in capitals', header((names) => names.toUpperCase())],
  [
    'a header in words',
    header((names) => names.replace(/_/g, ' ').replace(/\b[a-z]/g, (a) => a.toUpperCase())),
  ],
  [
    'a header in camel case',
    header((names) => names.replace(/_([a-z])/g, (_all, a: string) => a.toUpperCase())),
  ],
  ['a header without anything between its words', header((names) => names.replace(/_/g, ''))],
  ['signs that nobody sees', (text) => text.replace(/[^,\n]+/g, '$&\u200b')],
  ['formulas that keep zeros', (text) => text.replace(/[^,\n]+/g, '"=""$&"""')],
  ['a title and an empty row above', (text) => `Timetable 2026,,\n,,\n${text}`],
  ['remarks above', (text) => `# "Timetable" of 2026; exported\n\n${text}`],
  ['the separator named above', (text) => `sep=;\n${text.replaceAll(',', ';')}`],
  ['blank rows', (text) => text.replace('\n', '\n,,,\n  \n').concat(',,,\n,,,\n')],
  ['an empty column at the end', widened],
  ['ends of lines of Windows', (text) => text.replaceAll('\n', '\r\n')],
  ['ends of lines of old Macs', (text) => text.replaceAll('\n', '\r')],
  ['UTF-16', (text) => iconv.encode(text, 'utf-16')],
  ['UTF-16 with tabs', (text) => iconv.encode(text.replaceAll(',', '\t'), 'utf-16')],
  ['accents apart from their letters', (text) => text.normalize('NFD')],
  ['spelled-out dates and numbers', (text) => text.replace(/\b(2026)(\d\d)(\d\d)\b/g, '$1-$2-$3')],
  ['numbers with a decimal point', (text) => text.replace(/,(\d+)(?=,|$)/gm, ',$1.0')],
  ['short times', (text) => text.replace(/(\d\d?:\d\d):00/g, '$1')],
];

describe('each file of a feed', () => {
  it.each(FORMS)('is read the same with %s', async (_what, rewrite) => {
    const good = await planOf({});
    for (const [file, text] of Object.entries(GOOD_FEED)) {
      const plan = await planOf({ [file]: rewrite(String(text)) });
      expect([...plan.runs()], file).toEqual([...good.runs()]);
      expect(plan.findings, file).toEqual([]);
    }
  });
});

describe('a table', () => {
  it('counts lines from the top of the file, including those above the header', async () => {
    const stops = `Stations\n\n${GOOD_FEED['stops.txt']}K,Köln\n`;
    expect((await planOf({ 'stops.txt': stops })).findings).toMatchObject([
      { code: 'DUPLICATE_ID', line: 8 },
    ]);
  });

  it('without a required column is rejected, showing the closest header', async () => {
    const stops = 'Stations\nstop_id;name\nK;Köln\n';
    await expect(planOf({ 'stops.txt': stops })).rejects.toThrow(
      'stops.txt:2: MISSING_COLUMN: no column stop_name; the columns are stop_id, name',
    );
  });

  it('warns about an unquoted value that contains the separator', async () => {
    const stops = `${GOOD_FEED['stops.txt']}X,Halle, Saale\n`;
    expect((await planOf({ 'stops.txt': stops })).findings).toMatchObject([{ code: 'BAD_CSV', line: 6 }]);
  });

  it('is refused where two columns of one name differ', async () => {
    for (const name of ['stop_name', 'Stop Name']) {
      const stops = `stop_id,${name},${name}\nK,Köln,Köln\nD,Düsseldorf,Duisburg\n`;
      await expect(planOf({ 'stops.txt': stops })).rejects.toThrow(
        `stops.txt:3: BAD_CSV: column ${name} appears twice, with "Düsseldorf" and "Duisburg": keep one`,
      );
    }
  });

  it.each([
    ['nobody reads', 'comment', 'comment'],
    ['are not both called as GTFS has it', 'stop_code', 'Stop Code'],
  ])('may have two columns of one name that %s', async (_what, one, other) => {
    const stops = `stop_id,stop_name,${one},${other}\nK,Köln,1,2\nD,Düsseldorf,3,4\nB,Berlin,5,6\nH,Hannover,7,8\n`;
    const plan = await planOf({ 'stops.txt': stops });
    expect([plan.runCount, plan.findings]).toEqual([(await planOf({})).runCount, []]);
  });

  it('may have line breaks, tabs and fixed-width padding in its cells', async () => {
    const stops = String(GOOD_FEED['stops.txt']).replace('Köln Hbf', '"Köln\n\tHbf\0\0"');
    expect([...(await planOf({ 'stops.txt': stops })).runs()][0]?.stops[0]?.name).toBe('Köln Hbf');
  });

  it('of translations may have its header in any spelling', async () => {
    const withHeader = (header: string) =>
      planOf({ 'translations.txt': `${header}\nstops,stop_name,en,Cologne,K\n` });
    for (const header of [
      'TABLE_NAME,FIELD_NAME,LANGUAGE,TRANSLATION,RECORD_ID',
      'Table Name,Field Name,language,translation,Record Id',
    ])
      expect(JSON.stringify((await withHeader(header)).lines)).toContain('Cologne');
  });

  it('of opening times finds a station whose name has a no-break space', async () => {
    const table = await readOpeningTimes(
      `${writeFeed({ 'opens.csv': 'station,opens\nKöln\u00a0Hbf,08:30\n' })}/opens.csv`,
    );
    const { warnings } = await saleSchedule({ opens: { daysAhead: 14, timeS: 0, table } }, await planOf({}));
    expect(warnings).toEqual([]);
  });

  it('is read in the code page that is named', async () => {
    const stops = iconv.encode(String(GOOD_FEED['stops.txt']).replace('Köln Hbf', 'Genève'), 'windows-1252');
    const named = { encoding: 'windows-1252' };
    await expect(planOf({ 'stops.txt': stops }, named)).rejects.toThrow(
      'routes.txt:2: NOT_UTF8: the file is UTF-8',
    );
    const routes = iconv.encode(String(GOOD_FEED['routes.txt']), 'windows-1252');
    const plan = await planOf({ 'stops.txt': stops, 'routes.txt': routes }, named);
    expect([...plan.runs()][0]?.stops[0]?.name).toBe('Genève');
  });
});
