import { readFileSync } from 'node:fs';
import iconv from 'iconv-lite';
import { describe, expect, it } from 'vitest';
import { type FareFile, readFares } from './fare-files.js';
import type { FareTrip } from './fares.js';

const file = (path: string, text: string | Buffer, encoding?: string): FareFile => ({
  path,
  encoding,
  async *read() {
    yield Buffer.from(text);
  },
});
const trip = (from: string, to: string, line = 'jinghu'): FareTrip => {
  const stop = (text: string) => {
    const [name = '', station = name] = text.split('=');
    return { station, name };
  };
  return { line, from: stop(from), to: stop(to) };
};

const PAIRS =
  'from,to,class,fare,currency\n北京南,上海虹桥,second,553.00,CNY\n北京南,上海虹桥,first,933.00,CNY\n';
const JOURNEY = trip('北京南=VNP', '上海虹桥=AOH');

const refusal = async (...texts: readonly string[]): Promise<string> => {
  const files = texts.map((text, at) => file(`fares${at || ''}.csv`, text));
  return readFares(files).then(
    () => 'none',
    (error: Error) => error.message,
  );
};

describe('fares between two stations', () => {
  const excel = PAIRS.replaceAll(',', ';').replaceAll('.', ',').replaceAll('\n', '\r\n');
  it.each<[string, string | Buffer]>([
    ['as they are', PAIRS],
    ['with a byte-order mark', `\ufeff${PAIRS}`],
    ['with semicolons and decimal commas', excel],
    ['in quotes', PAIRS.replace(/[^,\n]+/g, '"$&"')],
    ['in UTF-16', iconv.encode(PAIRS.replaceAll(',', '\t'), 'utf-16')],
    ['under a title, with columns in words', `Fares of 2026,,,,\n\n${PAIRS.replace('from,to', 'From,To')}`],
  ])('are read %s', async (_how, content) => {
    const fares = await readFares([file('fares.csv', content)]);
    expect([fares.currency, fares.of(JOURNEY, 'second'), fares.of(JOURNEY, 'first')]).toEqual([
      'CNY',
      55_300,
      93_300,
    ]);
  });

  it('are read in the given code page, and rejected if the encoding is ambiguous', async () => {
    const bytes = iconv.encode(PAIRS, 'gb18030');
    expect((await readFares([file('f', bytes, 'gb18030')])).of(JOURNEY, 'second')).toBe(55_300);
    await expect(readFares([file('f', bytes)])).rejects.toThrow(
      /^f:2: the text is not UTF-8.*save it as UTF-8/,
    );
  });

  it('apply in both directions, unless the reverse has its own fare', async () => {
    const back = trip('上海虹桥', '北京南');
    expect((await readFares([file('f', PAIRS)])).of(back, 'second')).toBe(55_300);
    const own = await readFares([file('f', `${PAIRS}上海虹桥,北京南,second,500,CNY\n`)]);
    expect([own.of(JOURNEY, 'second'), own.of(back, 'second')]).toEqual([55_300, 50_000]);
  });

  it('name stations by code or by name, and conflicts between the two are rejected', async () => {
    const codes = 'from,to,class,fare,currency\nVNP,AOH,second,600,CNY\n';
    expect((await readFares([file('f', codes)])).of(JOURNEY, 'second')).toBe(60_000);
    const both = await readFares([file('names.csv', PAIRS), file('codes.csv', codes)]);
    expect(() => both.of(JOURNEY, 'second')).toThrow(/at codes.csv:2 and at names.csv:2/);
  });

  it('may be those of one line', async () => {
    const fares = await readFares([
      file('f', PAIRS),
      file('g', 'line,from,to,class,fare,currency\nold,北京南,上海虹桥,second,309,CNY\n'),
    ]);
    expect(['jinghu', 'old'].map((line) => fares.of({ ...JOURNEY, line }, 'second'))).toEqual([
      55_300, 30_900,
    ]);
  });

  it('do not apply to other pairs and classes', async () => {
    const fares = await readFares([file('f', PAIRS)]);
    expect([fares.of(trip('北京南', '南京南'), 'second'), fares.of(JOURNEY, 'business')]).toEqual([
      undefined,
      undefined,
    ]);
  });
});

describe('fares by distance', () => {
  const RATES = 'class,from_km,per_km,rounded_to,currency\nsecond,500,0.414,0.5,CNY\nsecond,0,0.46,0.5,CNY\n';
  const PLACES = 'line,station,km\njinghu,北京南,0\njinghu,济南西,406\njinghu,徐州东,692\n';

  it('add up what each kilometre costs, and are rounded', async () => {
    const fares = await readFares([file('r', RATES), file('p', PLACES)]);
    const price = (from: string, to: string) => fares.of(trip(from, to), 'second');
    expect(price('北京南', '济南西')).toBe(18_700); // 186.76
    expect(price('徐州东', '北京南')).toBe(30_950); // 230 and 79.488
    expect(price('北京南', '上海')).toBeUndefined();
  });

  it('are overridden by a fixed fare for the pair', async () => {
    const named = 'from,to,class,fare,currency\n北京南,济南西,second,184.50,CNY\n';
    const fares = await readFares([file('r', RATES), file('p', PLACES), file('f', named)]);
    expect(fares.of(trip('济南西', '北京南'), 'second')).toBe(18_450);
  });
});

describe('a file of fares is refused with line and cause', () => {
  const row = (text: string): string => `${PAIRS}${text}\n`;
  it.each([
    [
      'an unknown column',
      [PAIRS.replace('currency', 'currency,discount')],
      'fares.csv:1: column discount is unknown',
    ],
    [
      'two columns for one thing',
      ['from,to,class,fare,currency,Fare\nA,B,second,5,CNY,6\n'],
      'fares.csv:1: column Fare appears twice',
    ],
    ['a negative fare', [row('A,B,second,-5,CNY')], 'fares.csv:4: fare -5 is below 0'],
    ['a fare of nothing', [row('A,B,second,0.00,CNY')], 'fares.csv:4: fare is 0'],
    ['no fare', [row('A,B,second,,CNY')], 'fares.csv:4: fare is empty'],
    [
      'an ambiguous number',
      [row('A,B,second,"1,748",CNY')],
      "fares.csv:4: fare '1,748' is not a number, or is ambiguous",
    ],
    ['a fare finer than the currency', [row('A,B,second,5.005,CNY')], 'fares.csv:4: fare'],
    [
      'two fares for one pair',
      [row('北京南,上海虹桥,Second,554,CNY')],
      'fares.csv:4: duplicate fare from 北京南 to 上海虹桥 in Second: the first is at fares.csv:2',
    ],
    ['two fares in two files', [PAIRS, PAIRS], 'fares1.csv:2: duplicate fare'],
    ['a currency that does not exist', [row('A,B,second,5,CNX')], 'fares.csv:4: unknown currency CNX'],
    [
      'two currencies',
      [row('A,B,second,5,EUR')],
      'fares.csv:4: currency EUR differs from CNY at fares.csv:2',
    ],
    ['a journey to nowhere', [row('A,a,second,5,CNY')], 'fares.csv:4: from and to are the same station, A'],
    [
      'a separator without quotes',
      [row('A,B,second,5,00,CNY')],
      'fares.csv:4: the row has 6 fields, but the header has 5',
    ],
    ['another table', ['stop_id,stop_name\nA,B\n'], 'fares.csv:1: no column fare'],
    ['a missing column', ['from,to,fare,currency\nA,B,5,CNY\n'], 'fares.csv:1: no column class'],
    ['an empty file', [''], 'fares.csv:1: the file is empty'],
    [
      'a header alone, as a failed export leaves it',
      [PAIRS, 'station,km\n'],
      'fares1.csv: has a header but no rows: add rows or delete the file',
    ],
    ['no file', [], 'fares: no fares are defined'],
    ['kilometres without what they cost', ['station,km\nA,0\n'], 'fares.csv: no fares are defined'],
    ['a station at two places', ['station,km\nA,0\nA,7\n'], 'fares.csv:3: A is already listed at 0 km'],
    [
      'no price for the first kilometre',
      ['class,from_km,per_km,currency\nsecond,5,1,CNY\n', 'station,km\nA,0\n'],
      'fares.csv:2: class second has no price for the first kilometre',
    ],
  ])('%s', async (_what, texts, message) => {
    expect(await refusal(...texts)).toContain(message);
  });
});

it('the sample has a price for each pair of stations of its lines, and the published ones', async () => {
  const folder = 'examples/sample-fares';
  const fares = await readFares(
    ['fares.csv', 'rates.csv', 'kilometres.csv'].map((name) => file(name, readFileSync(`${folder}/${name}`))),
  );
  expect(['second', 'first', 'business'].map((each) => fares.of(JOURNEY, each))).toEqual([
    55_300, 93_300, 174_800,
  ]);
  const table = (name: string): string[][] =>
    readFileSync(`examples/sample-feed/${name}.txt`, 'utf8')
      .trim()
      .split('\n')
      .slice(1)
      .map((row) => row.split(','));
  const names = new Map(table('stops').map(([code = '', , name = '']) => [code, name]));
  const lines = new Map(table('trips').map(([line = '', , id = '']) => [id, line]));
  const calls = table('stop_times').map(([id = '', , , code = '']) => ({ line: lines.get(id) ?? '', code }));
  const unpriced = ['jinghu', 'huning'].flatMap((line) => {
    const codes = [...new Set(calls.filter((call) => call.line === line).map(({ code }) => code))];
    return codes.flatMap((a) =>
      codes.filter(
        (b) =>
          b !== a &&
          !fares.of(
            {
              line,
              from: { station: a, name: names.get(a) ?? '' },
              to: { station: b, name: names.get(b) ?? '' },
            },
            'second',
          ),
      ),
    );
  });
  expect(unpriced).toEqual([]);
});
