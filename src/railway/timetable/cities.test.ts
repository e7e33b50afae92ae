import { expect, it } from 'vitest';
import { Catalogue } from '../../rules/stations/station-catalogue.js';
import { planOf, stopTimes } from './testing/feeds.js';

/** One degree of latitude is 111 km. Trains begin or end at A, B, C and H, but none runs from A to B. */
const FEED = {
  'stops.txt': `stop_id,stop_name,stop_lat,stop_lon
A,武汉,30,114
B,汉口,30.15,114
C,孝感,30.3,114
D,花山,30.05,114
E,广宁,23,112
F,广宁寺,40,122
G,广宁北,23.3,112
H,广宁西,,
`,
  'trips.txt': 'route_id,service_id,trip_id\nwest,daily,1\nwest,daily,2\nwest,daily,3\nwest,daily,4\n',
  'stop_times.txt': stopTimes(
    ...['HB', 'AC', 'ADEFGH', 'CA'].flatMap((stops, trip) =>
      [...stops].map((stop, at) => `${trip + 1},1${at}:00:00,1${at}:00:00,${stop},${at}`),
    ),
  ),
};

async function imported(catalogue: Catalogue, files = {}): Promise<(text: string) => string> {
  for (const { line, name, stations } of (await planOf({ ...FEED, ...files })).lines)
    catalogue.enter(line, name, stations);
  return (text) =>
    catalogue
      .find(text, true)
      .map(({ station }) => station.code)
      .join('');
}

it.each([
  ['a nearby terminus, but neither its neighbour nor a halt', '武汉', 'AB'],
  ['the same by pinyin', 'wu han', 'AB'],
  ['the same by initials', 'wh', 'AB'],
  ['one station by its own name', '汉口站', 'B'],
  ['one station by its code', 'A', 'A'],
  ['namesakes that are near or have no position, but no distant one', '广宁', 'EGH'],
])('finds %s', async (_, text, codes) => {
  expect((await imported(new Catalogue()))(text)).toBe(codes);
});

it('replaces derived cities with those of cities.txt at the next import, and reports its bad rows', async () => {
  const catalogue = new Catalogue();
  await imported(catalogue);
  const files = { 'cities.txt': 'city_name,stop_id\n武汉,A\n武汉,D\n武汉,X\n孝感,A\n,B\n' };
  expect((await imported(catalogue, files))('武汉')).toBe('AD');
  const { findings } = await planOf({ ...FEED, ...files });
  expect(findings.filter(({ file }) => file === 'cities.txt').map(({ line }) => line)).toEqual([4, 5, 6]);
});

it.each([
  ['Jelenia Góra', 'Jelenia Góra-Cieplice', 'Jelenia Góra'],
  ['Bielsko-Biała Główna', 'Bielsko-Biała Lipnik', 'Bielsko-Biała'],
  ['Frankfurt (Main) Hbf', 'Frankfurt (Main) Süd', 'Frankfurt (Main)'],
  ['Paris Gare de Lyon', 'Paris Gare du Nord', 'Paris'],
  ['Torino Porta Nuova', 'Torino Porta Susa', 'Torino'],
  ['כפר סבא', 'כפר חבד', 'כפר סבא'],
  ['קריית חיים', 'קריית מוצקין', 'קריית חיים'],
  ['كفر الشيخ', 'كفر الدوار', 'كفر الشيخ'],
  ['Новый Петергоф', 'Новый Иерусалим', 'Новый Петергоф'],
  ['Άγιος Στέφανος', 'Άγιος Θωμάς', 'Άγιος Στέφανος'],
  ['Köln Süd', 'Köln Südstadt', 'Köln'],
])('puts %s, which is near %s, in %s', async (one, other, town) => {
  const { lines } = await planOf({
    ...FEED,
    'stops.txt': FEED['stops.txt'].replace('武汉', one).replace('花山', other),
  });
  expect(lines[0]!.stations.find(({ code }) => code === 'A')?.cityNames).toEqual([town]);
});

it.each([
  ['Tatranská Lomnica', 'Tatranská Polianka', 'D', false],
  ['Spišská Belá', 'Spišská Nová Ves', 'D', false],
  ['Banská Bystrica', 'Banská Bystrica mesto', 'D', true],
  ['Bratislava hl.st.', 'Bratislava-Petržalka', 'D', true],
  ['Buffalo (Depew)', 'Buffalo (Exchange)', 'D', true],
  ['New Haven - NHV', 'New Haven - STS', 'D', true],
  ['Manchester Piccadilly', 'Manchester Victoria', 'B', true],
])('decides whether %s and %s (%s) are one city: %s', async (one, other, code, isOneCity) => {
  const stops = FEED['stops.txt'].replace('武汉', one).replace(code === 'B' ? '汉口' : '花山', other);
  const { lines } = await planOf({ ...FEED, 'stops.txt': stops });
  const cityOf = (wanted: string) => lines[0]!.stations.find((each) => each.code === wanted)?.city;
  expect(cityOf('A') === cityOf(code)).toBe(isOneCity);
});

it.each([
  ['feed_lang', { 'feed_info.txt': 'feed_lang\nja\n' }],
  [
    'agency_lang',
    {
      'feed_info.txt': 'feed_lang\nmul\n',
      'agency.txt': 'agency_id,agency_name,agency_timezone,agency_lang\nA,JR,Asia/Tokyo,ja_JP\n',
    },
  ],
  ['a name in kana', { 'stops.txt': FEED['stops.txt'].replace('花山', 'はなやま') }],
])('neither spells nor joins names that are Japanese by %s', async (_, files) => {
  const find = await imported(new Catalogue(), files);
  expect(['武汉', 'wuhan'].map(find)).toEqual(['A', '']);
});
