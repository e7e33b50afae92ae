/** Tests the names that readers get after an import: translations, and the codes of stations that share a name. */
import { expect, it } from 'vitest';
import { cityName } from '../../src/railway/sales/search/places.js';
import { lookUpNames } from '../../src/railway/sales/texts/names.js';
import { type Feed, planOf, RailwayInMemory } from './railway-in-memory.js';

const table = (...rows: string[]): string => `${rows.join('\n')}\n`;
const UNTRANSLATED: Feed = {
  trips: [],
  files: {
    'feed_info.txt': table('feed_lang', 'de'),
    'stops.txt': table(
      'stop_id,stop_name,stop_lat,stop_lon',
      'K,Köln Hbf,51,7',
      'S,Köln Süd,50.95,7',
      'M,München,48,11',
    ),
    'routes.txt': table('route_id,route_short_name,route_long_name', 'r,Rhein,Rheinstrecke', 's,,Südbahn'),
    'trips.txt': table(
      'route_id,service_id,trip_id,trip_short_name,trip_headsign',
      'r,daily,t1,1,Flughafen',
      's,daily,t2,2,München',
    ),
    'stop_times.txt': table(
      'trip_id,arrival_time,departure_time,stop_id,stop_sequence,stop_headsign',
      't1,8:00:00,8:00:00,K,1,',
      't1,8:10:00,8:10:00,S,2,Messe',
      't1,9:00:00,9:00:00,M,3,',
      't2,9:00:00,9:00:00,K,1,',
      't2,9:10:00,9:10:00,S,2,',
    ),
  },
};
const withTranslations = (...rows: string[]): Feed => ({
  ...UNTRANSLATED,
  files: { ...UNTRANSLATED.files, 'translations.txt': table(...rows) },
});
const CURRENT = withTranslations(
  'table_name,field_name,language,translation,record_id,record_sub_id,field_value',
  'stops,stop_name,nl,Keulen Centraal,K,,',
  'stops,stop_name,en,Cologne Central,K,,',
  'stops,stop_name,EN,Munich,,,München',
  'routes,route_long_name,en,Rhine railway,r,,',
  'routes,route_short_name,en,Rhine,r,,',
  'routes,route_long_name,en,Southern,,,Südbahn',
  'trips,trip_headsign,en,Any airport,,,Flughafen',
  'trips,trip_headsign,en,Airport,t1,,',
  'stop_times,stop_headsign,en,Fair,t1,02,',
  `stops,stop_name,en,${'too long '.repeat(40)},S,,`,
);
const OLDER = withTranslations(
  'trans_id,lang,translation',
  ...['Köln Hbf,en,Cologne Central', 'München,en,Munich', 'Rhein,en,Rhine', 'Südbahn,en,Southern'],
  ...['Flughafen,en,Airport', 'Messe,en,Fair'],
);

/** Describes every segment of every run. */
async function segments({ client, runs }: RailwayInMemory, language: string): Promise<string[]> {
  const journeys = [...runs.values()].flatMap(({ stops }) =>
    stops.slice(1).map((to, at) => ({ ...stops[at]!, from: stops[at]!, to })),
  );
  const described = journeys.map(async (journey) => {
    const { from, to, lineName, headsign } = (await lookUpNames(client.tickets, [journey], language)).journey(
      journey,
    );
    return [from.name, to.name, lineName, headsign].join(', ');
  });
  return await Promise.all(described);
}

it.each([
  ['current', CURRENT],
  ['older', OLDER],
])('translations in the %s format reach published runs without changing any', async (_, feed) => {
  const railway = new RailwayInMemory();
  await railway.import(UNTRANSLATED);
  const german = await segments(railway, 'de');
  expect(await railway.import(feed)).toMatchObject({
    published: 0,
    differing: [],
    cancelled: [],
    removed: [],
  });
  expect(await segments(railway, 'de')).toEqual(german);
  expect(await segments(railway, 'en')).toEqual([
    'Cologne Central, Köln Süd, Rhine, Airport',
    'Köln Süd, Munich, Rhine, Fair',
    'Cologne Central, Köln Süd, Southern, Munich',
  ]);
  expect(cityName(railway.catalogue.station('S')!, 'en')).toBe('Cologne');
});

it('warns once of each name that served stations share', async () => {
  const { findings } = await planOf({
    trips: [{ id: 't', number: '1', calls: 'A 480, B 490, C 500, D 600' }],
    stops: { A: 'Boston', B: 'Boston', C: 'BOSTON', D: 'Portland', E: 'Portland' },
  });
  expect(findings).toMatchObject([
    { code: 'SHARED_NAME', message: expect.stringContaining('Boston (A), Boston (B), BOSTON (C)') as string },
  ]);
});
