import { describe, expect, it } from 'vitest';
import { FILE_LIMITS, statedLimit } from './file-limits.js';
import { UNCALCULATED } from './sheets.js';
import { type ArchivedFiles, mergedXml, rowXml, workbookFiles, zipOf } from './testing/archives.js';
import { workbookSheets } from './workbook.js';

async function rowsOf(...parts: Parameters<typeof workbookFiles>) {
  const [sheet] = await workbookSheets(zipOf(workbookFiles(...parts)));
  return sheet?.rows.map(({ line, cells }) => [line, ...cells]);
}

describe('a workbook', () => {
  it('gives only the cells with a value, whatever range it states', async () => {
    const last = '<row r="1048576"><c r="AMJ1048576" s="0"/></row>';
    const sheet = `<dimension ref="A1:AMJ1048576"/><sheetData>${rowXml('A', 5)}${last}</sheetData>`;
    expect(await rowsOf(sheet)).toEqual([[1, 'A', '5']]);
  });

  it('places cells by their addresses, with or without a namespace prefix', async () => {
    const sheet = `<x:row r="3"><x:c r="C3"><x:v>1</x:v></x:c></x:row>${rowXml('next')}`;
    expect(await rowsOf(sheet)).toEqual([
      [3, '', '', '1'],
      [4, 'next', '', ''],
    ]);
  });

  it('gives the text of each type of cell', async () => {
    const strings =
      '<si><r><t>Köln</t></r> <r><t xml:space="preserve"> Hbf</t></r><rPh><t>ケルン</t></rPh></si>';
    const cells = [
      '<c t="s"><v>0</v></c>',
      '<c t="str"><f>A1</f><v>a &amp; b_x000D_c</v></c>',
      '<c><f>0.1+0.2</f><v>0.30000000000000004</v></c>',
      '<c t="e"><v>#N/A</v></c>',
      '<c t="b"><v>1</v></c>',
      '<c t="d"><v>2027-01-02T10:00:00</v></c>',
      '<c><v>1.748</v></c>',
    ];
    expect(await rowsOf(`<row>${cells.join('')}</row>`, { strings })).toEqual([
      [1, 'Köln Hbf', 'a & b c', '0.3', '#N/A', 'true', '2027-01-02', '1.7480'],
    ]);
  });

  it.each([
    [14, '', '2027-01-01'],
    [164, '[$-804]yyyy&quot;年&quot;m&quot;月&quot;;@', '2027-01-01'],
    [164, 'mm:ss.00', '1113312:00'],
    [164, '000000', '046388'],
    [9, '', '4638800%'],
    [164, '0.0%', '4638800%'],
    [164, '0&quot;.&quot;00', '46388, which the format 0"."00 shows as another number'],
    [164, '#,##0,', '46388, which the format #,##0, shows as another number'],
    [164, '##\\,##\\,##0.00', '46388'],
    [164, '#,##0,--', '46388'],
    [164, '#,##0.00 &quot;DM&quot;;[Red]-0', '46388'],
    [164, 'General\\ \\k\\m', '46388'],
    [4, '', '46388'],
  ])('shows a number with format %i %s as %s', async (id, code, text) => {
    const format = code === '' ? '' : `<numFmts><numFmt numFmtId="${id}" formatCode="${code}"/></numFmts>`;
    const styles = `${format}<cellStyleXfs><xf numFmtId="22"/></cellStyleXfs><cellXfs><xf/><xf numFmtId="${id}"/></cellXfs>`;
    expect(await rowsOf('<row><c s="1"><v>46388</v></c></row>', { styles })).toEqual([[1, text]]);
  });

  it('reads an inline string once if its cell also has a value', async () => {
    expect(await rowsOf('<row><c t="inlineStr"><v>A</v><is><t>A</t></is></c></row>')).toEqual([[1, 'A']]);
  });

  it.each([
    ['<c s="1"><v>0.0625</v></c>', '1:30'],
    ['<c s="1"><v>1.08368055555556</v></c>', '26:00:30'],
    ['<c s="1" t="d"><v>01:34:00.000</v></c>', '1:34'],
    ['<c s="1" t="d"><v>1899-12-31T01:34:20</v></c>', '1:34:20'],
    ['<c s="1" t="d"><v>PT1H34M</v></c>', 'PT1H34M'],
  ])('shows the time %s as %s', async (cell, text) => {
    const styles = '<cellXfs><xf/><xf numFmtId="20"/></cellXfs>';
    expect(await rowsOf(`<row>${cell}</row>`, { styles })).toEqual([[1, text]]);
  });

  it('tells a formula that was never calculated from one whose result is empty or 0', async () => {
    const row = `<row><c t="str"><f>X</f><v></v></c><c><f>X</f><v>0</v></c><c><f>X</f><v/></c><c t="str"><f>X</f></c>
      <c><f>X</f><v>7</v></c><c><v>0</v></c><c/></row>`;
    expect(await rowsOf(row)).toEqual([[1, '', '0', UNCALCULATED, UNCALCULATED, '7', '0']]);
    expect(await rowsOf(row, { workbook: '<calcPr fullCalcOnLoad="1"/>' })).toEqual([
      [1, UNCALCULATED, UNCALCULATED, UNCALCULATED, UNCALCULATED, '7', '0'],
    ]);
  });

  it('gives every cell of a merged range its value, but keeps a title in one cell', async () => {
    const rows = [['Fares'], ['express', 5, 9], ['', 6], ['hidden', 7, 8], ['', 1, 2], ['hidden', 3, 4]];
    const sheet =
      rows.map((cells) => rowXml(...cells)).join('') + mergedXml('B3:C3', 'A1:C1', 'A2:A4', 'A5:A1048576');
    expect(await rowsOf(sheet)).toEqual([
      [1, 'Fares', '', ''],
      [2, 'express', '5', '9'],
      [3, 'express', '6', '6'],
      [4, 'express', '7', '8'],
      [5, '', '1', '2'],
      [6, '', '3', '4'],
    ]);
  });

  const plain = workbookFiles(rowXml('Köln'));
  const mapped = (change: (name: string, xml: string) => [string, string | Buffer]): ArchivedFiles =>
    Object.fromEntries(Object.entries(plain).map(([name, xml]) => change(name, String(xml))));
  const replacing = (old: string, by: string): ArchivedFiles =>
    mapped((name, xml) => [name.replaceAll(old, by), xml.replaceAll(old, by)]);

  it.each<[string, ArchivedFiles]>([
    ['parts outside xl/', replacing('xl/', '')],
    ['another name for its main part', replacing('workbook.xml', 'workbook2.xml')],
    ['addresses in lower case', replacing('<c ', '<c r="a1" ')],
    ['a sheet without content', replacing('</sheets>', '<sheet name="Module1" r:id=""/></sheets>')],
    [
      'a long list of cells',
      replacing('</row>', `</row><conditionalFormatting sqref="${'D2 '.repeat(50_000)}"/>`),
    ],
    ['XML in UTF-16LE', mapped((name, xml) => [name, Buffer.from(`\ufeff${xml}`, 'utf16le')])],
    ['XML in UTF-16BE', mapped((name, xml) => [name, Buffer.from(`\ufeff${xml}`, 'utf16le').swap16()])],
  ])('may have %s', async (_what, files) => {
    expect(await workbookSheets(zipOf(files))).toMatchObject([{ rows: [{ cells: ['Köln'] }] }]);
  });

  it('finds its parts in any case, and by relative paths', async () => {
    const files = workbookFiles('<row><c t="s"><v>0</v></c></row>', { strings: '<si><t>A</t></si>' });
    const list = 'xl/_rels/workbook.xml.rels';
    const packed = zipOf({
      ...files,
      [list]: String(files[list]).replace('sheet.xml', '../xl/Sheet.xml'),
      'xl/strings.xml': undefined,
      'xl/Strings.xml': files['xl/strings.xml'],
    });
    expect((await workbookSheets(packed))[0]?.rows).toEqual([{ line: 1, cells: ['A'] }]);
  });

  it('counts dates from 1904 if it says so', async () => {
    const parts = {
      styles: '<cellXfs><xf numFmtId="14"/></cellXfs>',
      workbook: '<workbookPr date1904="1"/>',
    };
    expect(await rowsOf(rowXml(1), parts)).toEqual([[1, '1904-01-02']]);
  });
});

describe('a workbook is refused', () => {
  const longString = `<si><t>${'x'.repeat(30_000)}</t></si>`;

  it.each([
    ['a missing shared string', '<row><c t="s"><v>7</v></c></row>', 'invalid value 7'],
    ['two values for one cell', '<row><c r="B1"/><c r="B1"/></row>', 'cell B1 is out of place'],
    ['an unclosed element', '<row>', 'xl/sheet.xml: Unexpected close tag'],
    ['a merged range without an end', mergedXml('A1:'), 'the merged range A1:'],
    [
      'ranges that are merged many times',
      rowXml(...'x'.repeat(5_000)).repeat(2) + mergedXml(...Array<string>(2_001).fill('A1:XFD2')),
      statedLimit(FILE_LIMITS.fareCells),
    ],
    ['deep nesting', '<a>'.repeat(100), statedLimit(FILE_LIMITS.workbookDepth)],
    ['a long cell', rowXml(' '.repeat(200_000)), statedLimit(FILE_LIMITS.rowLength)],
    [
      'a value in the last column',
      `${rowXml(1).repeat(1_300)}<row><c r="XFD1301"><v>1</v></c></row>`,
      statedLimit(FILE_LIMITS.fareCells),
    ],
    [
      'one long string in many cells',
      '<row><c t="s"><v>0</v></c></row>'.repeat(2_400),
      statedLimit(FILE_LIMITS.fareText),
    ],
  ])('with %s', async (_what, sheet, message) => {
    await expect(rowsOf(sheet, { strings: longString })).rejects.toThrow(message);
  });

  it.each(['latin1', 'utf16le'] as const)('if its XML is in %s', async (encoding) => {
    const files = workbookFiles(rowXml('Köln'));
    const packed = zipOf({ ...files, 'xl/sheet.xml': Buffer.from(String(files['xl/sheet.xml']), encoding) });
    await expect(workbookSheets(packed)).rejects.toThrow('xl/sheet.xml is not UTF-8');
  });

  it.each([
    [2 ** 30, statedLimit(FILE_LIMITS.workbookBytes)],
    [10, 'too many bytes in the stream'],
  ])('if its archive lists a sheet with %i bytes', async (bytes, message) => {
    const packed = zipOf(workbookFiles(rowXml('A')), { 'xl/sheet.xml': bytes });
    await expect(workbookSheets(packed)).rejects.toThrow(message);
  });
});
