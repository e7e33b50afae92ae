import { describe, expect, it } from 'vitest';
import { Catalogue } from './station-catalogue.js';
import { ALTERNATIVE_NAMES_MAX } from './station-names.js';

function chinese(): Catalogue {
  const catalogue = new Catalogue();
  catalogue.enter('jinghu', '京沪高速', [
    { code: 'VNP', name: '北京南' },
    { code: 'NKH', name: '南京南' },
    { code: 'AOH', name: '上海虹桥' },
  ]);
  catalogue.enter('huning', '沪宁城际', [
    { code: 'NJH', name: '南京' },
    { code: 'AOH', name: '上海虹桥' },
  ]);
  return catalogue;
}

describe('the catalogue', () => {
  it('finds every line that calls at a station, by code or by name', () => {
    const catalogue = chinese();
    const station = { code: 'AOH', name: '上海虹桥' };
    const expected = [{ station, lines: ['huning', 'jinghu'], wider: false }];
    expect(catalogue.find('AOH')).toEqual(expected);
    expect(catalogue.find('上海虹桥')).toEqual(expected);
    expect(catalogue.find('nowhere')).toEqual([]);
  });

  it('is exact: a name that others begin with finds only its own station', () => {
    expect(
      chinese()
        .find('南京')
        .map((found) => found.station.code),
    ).toEqual(['NJH']);
  });

  it('finds a name in either Unicode form', () => {
    const catalogue = new Catalogue();
    catalogue.enter('x', '', [{ code: 'KK', name: 'K\u00f6ln Hbf' }]);
    expect(catalogue.find('Ko\u0308ln Hbf')).toHaveLength(1);
  });

  describe('with user-typed station names', () => {
    const catalogue = new Catalogue();
    catalogue.enter('x', '', [
      { code: 'KK', name: 'Köln Hbf', also: ['Cologne Central', '8000207'] },
      { code: 'KKM', name: 'Köln Messe/Deutz' },
      { code: 'KKR', name: 'Kölner Ring' },
      { code: 'H1', name: 'Halle' },
      { code: 'H2', name: 'HALLE' },
      { code: '8000207', name: 'Old Köln' },
    ]);
    const codes = (asked: string, wider = false): string[] =>
      catalogue.find(asked, wider).map((found) => found.station.code);

    it('ignores case and accents, unless names differ only in those', () => {
      for (const asked of ['köln hbf', 'KOLN HBF', 'Koeln Hbf', 'Ｋöln-Hbf'])
        expect(codes(asked)).toEqual(['KK']);
      expect(codes('kk')).toEqual(['KK']);
      expect(codes('Halle')).toEqual(['H1']);
      expect(codes('halle')).toEqual(['H1', 'H2']);
    });

    it('finds stations by alias, together with a station that has the alias as its code', () => {
      expect(codes('cologne central')).toEqual(['KK']);
      expect(codes('8000207')).toEqual(['8000207', 'KK']);
    });

    it('returns and marks all stations of a city in a prefix search', () => {
      expect(codes('Köln')).toEqual([]);
      expect(codes('koln', true)).toEqual(['KK', 'KKM']);
      expect(codes('Cologne', true)).toEqual(['KK']);
      expect(codes('KK', true)).toEqual(['KK']);
      expect(catalogue.find('Halle', true).map(({ wider }) => wider)).toEqual([false, true]);
    });

    it('keeps aliases across later entries, up to the limit', () => {
      const many = Array.from({ length: 2 * ALTERNATIVE_NAMES_MAX }, (_, at) => `name ${at}`);
      expect(catalogue.enter('x', '', [{ code: 'KK', name: 'Köln Hbf' }]).stations).toEqual([]);
      expect(catalogue.enter('x', '', [{ code: 'KK', name: '', also: many }]).stations).toEqual(['KK']);
      expect(catalogue.station('KK')?.also).toHaveLength(ALTERNATIVE_NAMES_MAX);
      expect(codes('Cologne Central')).toEqual(['KK']);
    });
  });

  it('finds a station under both its old and its new code', () => {
    const catalogue = new Catalogue();
    catalogue.enter('north', 'North', [{ code: 'ULM', name: 'Ulm', also: ['7', '8'] }]);
    catalogue.enter('north', 'North', [{ code: '7', name: 'Ulm' }]);
    catalogue.enter('north', 'North', [{ code: '8', name: 'Bonn' }]);
    const codes = (asked: string) => catalogue.find(asked).map(({ station }) => station.code);
    expect(codes('ULM')).toEqual(['7', 'ULM']);
    expect(codes('7')).toEqual(['7', 'ULM']);
  });

  it('gives every station that bears a name', () => {
    const catalogue = new Catalogue();
    catalogue.enter('x', '', [
      { code: 'B', name: 'Neustadt' },
      { code: 'A', name: 'Neustadt' },
    ]);
    expect(catalogue.find('Neustadt').map((found) => found.station.code)).toEqual(['A', 'B']);
  });

  it('suggests names that contain the input before names with a similar spelling', () => {
    const catalogue = new Catalogue();
    const stations = ['Köln Hbf', 'Köln Messe/Deutz', 'Kölleda', 'Ulm Hbf'];
    catalogue.enter(
      'x',
      '',
      stations.map((name, at) => ({ code: `S${at}`, name })),
    );
    expect(catalogue.near('köln').map((station) => station.name)).toEqual(['Köln Hbf', 'Köln Messe/Deutz']);
    expect(catalogue.near('Koln Hbf').map((station) => station.name)).toEqual(['Köln Hbf']);
    expect(
      chinese()
        .near('北京')
        .map((station) => station.code),
    ).toEqual(['VNP']);
    expect(catalogue.near('Kolm').map((station) => station.name)).toEqual(['Köln Hbf', 'Köln Messe/Deutz']);
    expect(catalogue.near('Paris')).toEqual([]);
  });

  it.each([
    ['Paris Nord', 'Paris Gare du Nord'],
    ['nord par', 'Paris Gare du Nord'],
    ['St Malo', 'Saint-Malo'],
    ['Mount Vernon', 'Mt Vernon East'],
  ])('suggests a station for the words of %s', (text, name) => {
    const catalogue = new Catalogue();
    const names = ['Paris Gare de Lyon', 'Paris Gare du Nord', 'Saint-Malo', 'Mt Kisco', 'Mt Vernon East'];
    catalogue.enter(
      'x',
      '',
      names.map((each, at) => ({ code: `X${at}`, name: each })),
    );
    expect(catalogue.suggest(text, 5).map((station) => station.name)).toEqual([name]);
  });

  it('finds one of the stations that share a name by that name with its code', () => {
    const catalogue = new Catalogue();
    catalogue.enter('east', '', [
      { code: 'BOS', name: 'Boston', also: ['波士顿'] },
      { code: 'BBY', name: 'Boston' },
      { code: 'FF', name: 'Frankfurt (Main)' },
      { code: 'Main', name: 'Mainz' },
    ]);
    const codes = (text: string, wider: boolean): string =>
      catalogue
        .find(text, wider)
        .map(({ station }) => station.code)
        .join();
    const typed = [
      'Boston (BOS)',
      'boston(bby)',
      '波士顿（BOS）',
      'Frankfurt (Main)',
      'Frankfurt (Main) (FF)',
      'Mainz (BOS)',
    ];
    for (const wider of [false, true])
      expect(typed.map((text) => codes(text, wider))).toEqual(['BOS', 'BBY', 'BOS', 'FF', 'FF', '']);
    expect(catalogue.suggest('Boston (BBY)', 5).map(({ code }) => code)).toEqual(['BBY']);
  });

  it('follows a station that is renamed, and says which rows changed', () => {
    const catalogue = chinese();
    expect(catalogue.enter('jinghu', '京沪高速', [{ code: 'NKH', name: '南京南' }])).toEqual({
      line: false,
      stations: [],
    });
    expect(catalogue.enter('jinghu', '京沪高速', [{ code: 'NKH', name: '南京新' }])).toEqual({
      line: false,
      stations: ['NKH'],
    });
    expect(catalogue.find('南京南')).toEqual([]);
    expect(catalogue.find('南京新')).toHaveLength(1);
  });

  it('keeps the existing names when given empty ones', () => {
    const catalogue = chinese();
    catalogue.enter('jinghu', '', [{ code: 'NKH', name: '' }]);
    expect(catalogue.line('jinghu')?.name).toBe('京沪高速');
    expect(catalogue.find('南京南')).toHaveLength(1);
  });
});

describe('a name that is typed in another usual way', () => {
  const catalogue = new Catalogue();
  catalogue.enter('x', '', [
    { code: 'KGX', name: "London King's Cross" },
    { code: 'SAA', name: 'St Albans' },
    { code: 'J1', name: "St John's" },
    { code: 'J2', name: 'St Johns' },
    { code: 'TYO', name: '東京', also: ['とうきょう'] },
    { code: 'GAL', name: 'ガーラ湯沢' },
    { code: 'SEL', name: '서울' },
    { code: 'ASW', name: 'أسوان' },
    { code: 'ALX', name: 'الاسكندريه' },
  ]);

  it.each([
    ['Kings Cross', 'KGX'],
    ['london kings', 'KGX'],
    ['St Alban’s', 'SAA'],
    ['トウキョウ', 'TYO'],
    ['ﾄｳｷｮｳ', 'TYO'],
    ['がーら', 'GAL'],
    ['東京駅', 'TYO'],
    ['서울역', 'SEL'],
    ['اسوان', 'ASW'],
    ['الإِسكندرية', 'ALX'],
  ])('%s finds and suggests %s', (text, code) => {
    expect(catalogue.find(text, true).map(({ station }) => station.code)).toEqual([code]);
    expect(catalogue.suggest(text, 1)).toMatchObject([{ code }]);
  });

  it('still tells two stations apart by an apostrophe', () => {
    expect(catalogue.find('st johns')).toMatchObject([{ station: { code: 'J2' } }]);
    expect(catalogue.find('st john’s')).toMatchObject([{ station: { code: 'J1' } }]);
  });
});
