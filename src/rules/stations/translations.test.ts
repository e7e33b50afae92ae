import { describe, expect, it } from 'vitest';
import { Catalogue } from './station-catalogue.js';
import type { Station } from './stations.js';
import { nameIn, TRANSLATIONS_MAX, type Translation } from './translations.js';

function station(
  code: string,
  name: string,
  names: Record<string, string> = {},
  more: Partial<Station> = {},
): Station {
  const translations = Object.entries(names).map(([language, text]) => ({ language, text }));
  return { code, name, also: Object.values(names), translations, ...more };
}

function catalogueOf(...stations: Station[]): Catalogue {
  const catalogue = new Catalogue();
  for (const each of stations) catalogue.enter('line', '', [each]);
  return catalogue;
}

it.each([
  ['el', 'Αθήνα', { de: 'Athen', en: 'Athens' }, 'en', 'Athens'],
  ['el', 'Αθήνα', { en: 'Athens', de: 'Athen' }, 'de-AT', 'Athen'],
  ['el', 'Αθήνα', { de: 'Athen', en: 'Athens' }, 'fr', 'Athens'],
  ['el', 'Αθήνα', { de: 'Athen', 'el-Latn': 'Athina' }, 'en', 'Athina'],
  ['el', 'Αθήνα', { de: 'Athen' }, 'en', 'Αθήνα'],
  ['fr', 'Bruxelles-Midi', { nl: 'Brussel-Zuid', 'en-GB': 'Brussels South' }, 'en', 'Brussels South'],
  ['fr', 'Bruxelles-Midi', { en: 'Brussels South' }, 'de', 'Bruxelles-Midi'],
  ['ja', '渋谷', { 'zh-TW': '澀谷', 'zh-Hans': '涩谷' }, 'zh', '涩谷'],
  ['ja', '渋谷', { 'zh-TW': '澀谷' }, 'zh', '澀谷'],
  ['zh', '广州', { 'zh-TW': '廣州', 'zh-Latn': 'Guangzhou' }, 'zh', '广州'],
  ['ko', '서울', { ja: 'ソウル駅' }, 'zh', '서울'],
  ['en', 'Oak', { 'not-a-tag-at-all-1': 'Eiche' }, 'de', 'Oak'],
])('shows the %s name %s with %j to a reader of %s as %s', (language, name, names, reader, shown) => {
  expect(nameIn(station('X', name, names, { language }), reader)).toBe(shown);
});

describe('the translations of a station', () => {
  const sign = (of: string): Translation => ({ language: 'en', text: `to ${of}`, of });

  it('are replaced one by one, and a registration without news changes no row', () => {
    const catalogue = catalogueOf(
      station('K', 'Köln', { en: 'Colon', it: 'Colonia' }),
      station('K', 'Köln', { en: 'Cologne' }),
    );
    expect(['en', 'it'].map((language) => nameIn(catalogue.station('K')!, language))).toEqual([
      'Cologne',
      'Colonia',
    ]);
    for (const again of [{ code: 'K', name: 'Köln' }, station('K', 'Köln', { it: 'Colonia' })])
      expect(catalogue.enter('line', '', [again]).stations).toEqual([]);
  });

  it('end with its name, unlike those of its signs', () => {
    const translations = [{ language: 'en', text: 'Cologne' }, sign('Ulm')];
    const catalogue = catalogueOf({ code: 'K', name: 'Köln', translations }, { code: 'K', name: 'Köln Dom' });
    expect(catalogue.station('K')?.translations).toEqual([sign('Ulm')]);
  });

  it('are limited at the cost of signs', () => {
    const translations = Array.from({ length: TRANSLATIONS_MAX }, (_, at) => sign(`${at}`));
    const held = catalogueOf(station('K', 'Köln', { en: 'Cologne' }), {
      code: 'K',
      name: 'Köln',
      translations,
    }).station('K')!;
    expect([held.translations?.length, nameIn(held, 'en')]).toEqual([TRANSLATIONS_MAX, 'Cologne']);
  });
});

describe('a lookup', () => {
  const at = (latitude: number): Partial<Station> => ({ coordinates: { latitude, longitude: 8 } });
  const sharedAtA = (catalogue: Catalogue): unknown =>
    catalogue.findAll(['A'], false)[0]?.station?.sharedNames;

  it.each([
    ['the same name', station('A', 'Boston'), station('B', 'Boston'), ['Boston']],
    ['another accent', station('A', 'Sète'), station('B', 'SETE'), ['Sète']],
    [
      'the same translation',
      station('A', '苏州', { en: 'Suzhou' }),
      station('B', '宿州', { en: 'Suzhou' }),
      ['Suzhou'],
    ],
    [
      'the name only in another language',
      station('A', 'Mons'),
      station('B', 'Bergen', { fr: 'Bergen NH', nl: 'Mons X' }),
      undefined,
    ],
    ['the name only as an alias', station('A', 'Oak'), station('B', 'Elm', {}, { also: ['Oak'] }), undefined],
    [
      'the same name and place',
      station('A', 'Oak', {}, at(50)),
      station('B', 'Oak', {}, at(50.001)),
      undefined,
    ],
    ['its former code', station('A', 'Oak'), station('B', 'Oak', {}, { also: ['A'] }), undefined],
  ])('reports the shared names of a station if another has %s', (_, one, other, shared) => {
    const catalogue = catalogueOf(one);
    expect(sharedAtA(catalogue)).toBeUndefined();
    catalogue.enter('other', '', [other]);
    expect(sharedAtA(catalogue)).toEqual(shared);
    expect(catalogue.station('A')).not.toHaveProperty('sharedNames');
  });

  it('in a copy that lacks the namesake reports what the cluster did', () => {
    const copy = new Catalogue();
    copy.enterStation({ code: 'A', name: 'Boston', sharedNames: ['Boston'] }, ['line']);
    expect(sharedAtA(copy)).toEqual(['Boston']);
  });
});
