import { join } from 'node:path';
import iconv from 'iconv-lite';
import { describe, expect, it } from 'vitest';
import { formatAmount } from '../../client/currency.js';
import { splitAmount } from './currency-signs.js';
import { loadFares } from './fare-folder.js';
import { folderWith } from './testing/fare-fixtures.js';

const HEADER = 'from,to,class,fare,currency\n';
const PLACES = 'station,km\nA,0\n';

/** Returns the fares of a file, or the error, without the temporary folder. */
async function read(content: string | Buffer, faresEncoding?: string): Promise<string> {
  const folder = folderWith({ 'f.csv': content });
  return await loadFares(join(folder, 'f.csv'), { faresEncoding }).then(
    ({ pairs, currency }) =>
      pairs
        .map(
          ({ from, to, class: name, amount }) =>
            `${from}-${to} ${name} ${amount === undefined ? 'not sold' : formatAmount(amount, currency)}`,
        )
        .join('; '),
    (error: Error) => error.message.replaceAll(`${folder}/`, ''),
  );
}

describe('a row that begins with #', () => {
  const readWith = (row: string) => read(`${HEADER}${row}\nA,B,second,5,EUR\n`);

  it.each(['# A,C,second,9,EUR', '#winter'])('is a comment if it is %s', async (row) => {
    expect(await readWith(row)).toBe('A-B second EUR 5.00');
  });

  it.each(['#REF!', '#N/A', '#NAME?', '#BEZUG!', '#NV', '#¡REF!', 'Err:502'])(
    'is refused if it has the error %s',
    async (error) => {
      expect(await readWith(`${error},C,second,9,EUR`)).toContain(
        `f.csv:2: column 'from' has the spreadsheet error ${error}`,
      );
    },
  );

  it('is refused if it may be either', async () => {
    expect(await readWith('#Ashby,C,second,9,EUR')).toContain('put a space after the #');
  });
});

it('a column of errors is not taken for a class without fares', async () => {
  expect(await read('from,to,second (EUR),first\nA,B,5,#N/A\n')).toContain(
    "column 'first' has the spreadsheet error",
  );
});

describe('a fare', () => {
  it.each([
    ['¥553.00', 'CNY', 'CNY 553.00'],
    ['553元', '人民币', 'CNY 553.00'],
    ['RMB 553', '', 'CNY 553.00'],
    ['"12,50 €"', '', 'EUR 12.50'],
    ['12 euros', 'eur', 'EUR 12.00'],
    ['£7.20', '', 'GBP 7.20'],
    ['$7.20', 'CAD', 'CAD 7.20'],
    ['Rs.120', 'INR', 'INR 120.00'],
    ['Fr. 12.–', '', 'CHF 12.00'],
    ["1'204.50", 'CHF', 'CHF 1204.50'],
    ['"1,748.00"', 'EUR', 'EUR 1748.00'],
    ['"1,748"', 'EUR', 'EUR 1748.00'],
    ['"1,200"', 'INR', 'INR 1200.00'],
    ['"14,720円"', '', 'JPY 14720'],
    ['"14,000"', 'JPY', 'JPY 14000'],
    ['500.000', 'VND', 'VND 500000'],
    ['12.500', 'KWD', 'KWD 12.500'],

    ['"1,012.500"', 'KWD', 'KWD 1012.500'],
    ['8.990E+01', 'EUR', 'EUR 89.90'],
    ['-', 'EUR', 'not sold'],
  ])('written as %s in the currency %j is %s', async (fare, currency, expected) => {
    expect(await read(`${HEADER}A,B,second,${fare},${currency}\n`)).toBe(`A-B second ${expected}`);
  });

  it.each([
    [
      '12.500',
      'EUR',
      "fare '12.500' is ambiguous, because '.' may mark thousands or decimals: write 12500 or 12.5000",
    ],
    ['"1,250"', 'EUR', 'is ambiguous'],
    ['12.345', 'EUR', 'is ambiguous'],
    ['500.000', 'JPY', 'is ambiguous'],
    ['"12,500"', 'KWD', 'is ambiguous'],
    ['5.0051', 'EUR', 'has too many decimal places: EUR has 2'],
    ['-5', 'EUR', 'is below 0'],
    ['-€5', 'EUR', 'is below 0'],
    ['(5.00)', 'EUR', 'is not a number'],
    ['1.75E+03', 'EUR', 'is not a number'],
    ['$.50', 'USD', 'is not a number'],
    ['USD.50', 'USD', 'is not a number'],
    ['£ .75', 'GBP', 'is not a number'],
    ['553①', 'CNY', 'is not a number'],
    ['€45²', 'EUR', 'is not a number'],
    ['5k', 'EUR', 'is not a number'],
    ['5-7', 'EUR', 'is not a number'],
    ['0.00', 'EUR', 'is 0'],
    ['', 'EUR', 'fare is empty'],
    ['$5', 'EUR', 'currency $ differs from EUR'],
    ['¥500', '', '¥ may be CNY or JPY'],
    ['5', 'CNX', 'unknown currency CNX'],
  ])('written as %s in the currency %j is rejected', async (fare, currency, cause) => {
    const message = await read(`${HEADER}A,B,second,${fare},${currency}\n`);
    expect(message).toMatch(/^f\.csv:2: /);
    expect(message).toContain(cause);
  });

  it('with an ambiguous separator is read like the other numbers of its table', async () => {
    expect(await read('from;to;class;fare (TND)\nA;B;first;12,500\n')).toContain('TND 12.500');
    expect(await read('from;to;class;fare (€)\nA;B;second;9,50\nA;B;first;1.250\n')).toContain(
      'first EUR 1250.00',
    );
    expect(await read(`${HEADER}A,B,second,9.50,EUR\nA,B,first,12.500,EUR\n`)).toContain('first EUR 12.50');
  });
});

describe('a table is read', () => {
  const plain = `${HEADER}A,B,second,5.00,EUR\nA,B,first,9.00,EUR\n`;
  it.each<[string, string | Buffer]>([
    ['with a byte order mark', `\ufeff${plain}`],
    [
      'with semicolons, decimal commas and CRLF',
      plain.replaceAll(',', ';').replaceAll('.', ',').replaceAll('\n', '\r\n'),
    ],
    ['in quotes', plain.replace(/[^,\n]+/g, '"$&"')],
    ['in UTF-16 with tabs', iconv.encode(plain.replaceAll(',', '\t'), 'utf-16')],
    ['with a title and a footnote', `Fares of 2026,,,,\n\n${plain}\nAll fares include tax\n`],
    ['with its rows and its header twice', plain + plain],
    ['with a row from a station to itself', `${plain}A,A,second,0,EUR\n`],
    [
      'with extra columns',
      'No.,Origin,Destination,Class,Price,km,Currency,Note\n1,A,B,second,5,120,EUR,"a, b"\n2,A,B,first,9,120,EUR,\n',
    ],
    [
      'with a partly filled column of numbers',
      'from,to,class,fare (€),miles\nA,B,second,5,3\nA,B,first,9,\n',
    ],
    [
      'with conditions that every ticket meets',
      'from,to,class,fare (€),Train,Passenger type,valid_to,Updated\nA,B,second,5,all,Adult,,2026-01-05\nA,B,first,9,*,adult,,2026-01-05\n',
    ],
    ['with a column for each class', 'from,to,km,second (EUR),first fare (EUR),sleeper\nA,B,120,5,9,\n'],
    ['with the currency in its title', 'Fares in EUR\nfrom,to,second,first\nA,B,5,9\n'],
  ])('%s', async (_how, content) => {
    expect(await read(content)).toBe('A-B second EUR 5.00; A-B first EUR 9.00');
  });

  it.each(['utf-8', 'gbk'])('with Chinese headings in %s', async (encoding) => {
    const table = '出发站,到达站,二等座票价(元),一等座票价(元),备注\n济南西,泰安,24.5,--,\n';
    expect(await read(iconv.encode(table, encoding), encoding)).toBe(
      '济南西-泰安 二等座 CNY 24.50; 济南西-泰安 一等座 not sold',
    );
  });

  it('in a code page only if that is named', async () => {
    const bytes = iconv.encode(`${HEADER}서울,부산,second,5,KRW\n`, 'euc-kr');
    expect(await read(bytes)).toContain('f.csv:2: the text is not UTF-8');
    expect(await read(bytes, 'euc-kr')).toContain('서울-부산');
  });

  it('with three decimals in distances and rates, and with thousands in distances', async () => {
    const rates = 'class,per_km,currency\nfirst,1.170,EUR\n';
    const fine = await loadFares(folderWith({ 'r.csv': rates, 'k.csv': `${PLACES}B,59.512\n` }));
    expect([fine.rates[0]?.bands[0]?.perKm, fine.positions[1]?.km]).toEqual([117, 59.512]);
    const far = await loadFares(folderWith({ 'r.csv': rates, 'k.csv': `${PLACES}B,60 km\nC,"1,302"\n` }));
    expect(far.positions.map(({ km }) => km)).toEqual([0, 60, 1302]);
  });

  it('with a note for each column that is ignored and for an inferred currency', async () => {
    const { notes } = await loadFares(
      folderWith({ 'f.csv': 'from,to,class,fare,miles\n济南,泰安,second,24.00,12\n' }),
    );
    expect(notes).toEqual([
      expect.stringContaining('taken to be CNY'),
      expect.stringContaining("f.csv:1: column 'miles' is ignored"),
    ]);
  });
});

describe('a table is rejected with its line and cause', () => {
  const first = `${HEADER}A,B,second,5,EUR\n`;
  it.each([
    [
      'two fares for one journey',
      `${first}A,B,Second,6,EUR\n`,
      'f.csv:3: a second, different fare from A to B in Second: the first is at f.csv:2',
    ],
    ['two currencies', `${first}A,C,second,5,CHF\n`, 'f.csv:3: currency CHF differs from EUR at f.csv:2'],
    ['no currency', 'from,to,second\nA,B,5\n', 'f.csv:1: the currency is not stated'],
    [
      'two columns of fares',
      'from,to,class,fare,currency,Price\nA,B,second,5,EUR,6\n',
      'f.csv:2: column fare appears twice',
    ],
    [
      'fares in an unknown unit',
      'from,to,class,fare (cents),currency\nA,B,second,500,EUR\n',
      'f.csv:1: no column fare',
    ],
    ['a title that names a smaller unit', `Fares in cents\n${first}`, "f.csv:1: the title says 'in cents'"],
    [
      'a class whose only fare has a footnote',
      'from,to,second (EUR),first\nA,B,5,9*\n',
      "f.csv:2: first '9*' is not a number",
    ],
    ['a matrix', ',A,B\nA,,5\nB,5,\n', 'need the columns from, to, class, fare, currency'],
    [
      'too many fields',
      `${first}A,C,second,5,00,EUR\n`,
      'f.csv:3: the row has 6 fields, but the header has 5',
    ],
    [
      'a comma that spills into an unnamed column',
      'from,to,class,currency,fare,\nA,B,first,EUR,2,310.00\n',
      "f.csv:2: '2,310.00' may be one number",
    ],
    [
      'a comma that spills into the line',
      'from,to,class,currency,fare,line\nA,B,first,EUR,2,310\nA,C,first,EUR,9\n',
      "f.csv:2: '2,310' may be one number",
    ],
    [
      'a comma that spills into the remarks',
      'from,to,class,currency,fare,note\nA,B,first,EUR,12,50\n',
      "f.csv:2: '12,50' may be one number",
    ],
    [
      'a comma that spills into another class',
      'from,to,first (EUR),second\nA,B,1,050\n',
      "f.csv:2: '1,050' may be one number",
    ],
    [
      'a stray quote that hides rows',
      `${HEADER}"A,B,second,5,EUR\nA,C,second,6,EUR\nA",D,second,7,EUR\n`,
      'f.csv:2: a quote opens a value',
    ],
    [
      'a fault after a cell of two lines',
      'from,to,class,fare,currency,note\r\nA,B,second,5,EUR,"a\r\nb"\r\n\r\nA,C,second,y,EUR\r\n',
      'f.csv:5: fare',
    ],
    [
      'a second table below the first',
      `from,to,fare\nA,C,7\n\n${first}`,
      'f.csv:1: this row begins a table, and line 4 begins another',
    ],
    ['an empty file', '', 'f.csv:1: the file is empty'],
    ['a header alone', HEADER, 'f.csv: has a header but no rows'],
    ['positions without rates', PLACES, 'f.csv: no fares are defined'],
  ])('%s', async (_what, content, message) => {
    expect(await read(content)).toContain(message);
  });

  it('a second column of fares, until it is renamed to note', async () => {
    const withColumn = (name: string) => read(`from,to,class,fare (€),${name}\nA,B,second,5.00,3\n`);
    expect(await withColumn('child')).toContain('rename it to note');
    expect(await withColumn('note')).toBe('A-B second EUR 5.00');
  });

  it.each([
    ['valid_from', '2027-01-01'],
    ['Valid until', '31.12.2025'],
    ['Effective date', '20270101'],
    ['train', 'G101'],
    ['Train No.', '12951'],
    ['车次', 'G101'],
    ['Passenger type', 'pensioner'],
    ['票种', '残军'],
    ['days', 'Mo-Fr'],
    ['via', 'C'],
    ['Discount', '50%'],
    ['Kind', 'Child'],
    ['Product', 'off-peak return'],
    ['Zuggattung', 'ICE'],
    ['Jours', 'samedi'],
  ])('a fare that depends on the column %s', async (heading, value) => {
    const cause = `f.csv:3: column '${heading}' has '${value}'`;
    expect(
      await read(`from,to,class,fare (€),${heading}\nA,B,second,5.00,\nA,C,second,6.00,${value}\n`),
    ).toContain(cause);
    expect(await read(`from,to,${heading},second (€)\nA,B,,5.00\nA,C,${value},6.00\n`)).toContain(cause);
  });

  it.each([
    [
      'a rate with a minimum fare',
      'class,per_km,currency,Minimum fare\nsecond,1,EUR,3.50\n',
      PLACES,
      "r.csv:2: column 'Minimum fare' has '3.50'",
    ],
    [
      'a station at two positions',
      'class,per_km,currency\nsecond,1,EUR\n',
      `${PLACES}A,7\n`,
      'k.csv:3: A is already listed at 0 km',
    ],
    [
      'no price for the first kilometre',
      'class,from_km,per_km,currency\nsecond,5,1,EUR\n',
      PLACES,
      'r.csv:2: class second has no price',
    ],
    [
      'a distance with two readings',
      'class,per_km,currency\nsecond,1,EUR\n',
      `${PLACES}B,60\nC,1.302\n`,
      "k.csv:4: km '1.302' is ambiguous",
    ],
    [
      'a rate for one line',
      'line,class,per_km,currency\nhill,second,1,EUR\n',
      PLACES,
      'r.csv:2: a price per kilometre applies to every line',
    ],
  ])('%s', async (_what, rates, places, message) => {
    await expect(loadFares(folderWith({ 'r.csv': rates, 'k.csv': places }))).rejects.toThrow(message);
  });
});

it.each([' ', '1', '1 ', '-', '.'])('gives up on a cell with 100,000 times %j', (part) => {
  const text = `${part.repeat(100_000)}x1x1`;
  expect(splitAmount(text).signs).toEqual([]);
});
