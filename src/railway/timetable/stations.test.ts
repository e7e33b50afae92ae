import { describe, expect, it } from 'vitest';
import type { Station } from '../../client/index.js';
import { type FeedFiles, planOf } from './testing/feeds.js';

const table = (...lines: string[]): string => `${lines.join('\n')}\n`;

async function stationsOf(files: FeedFiles): Promise<readonly Station[]> {
  const { lines } = await planOf(files, { days: 1, lines: ['west'] });
  return lines[0]?.stations ?? [];
}
const codesOf = async (...stops: string[]): Promise<string[]> =>
  (await stationsOf({ 'stops.txt': table('stop_id,stop_code,stop_name', ...stops) })).map(({ code }) => code);

describe('the code of a station', () => {
  it('is its stop_code, whether or not others have one', async () => {
    const three = ['K,KK,Köln', 'D,KD,Düsseldorf', 'B,BL,Berlin'];
    expect(await codesOf(...three)).toEqual(['KK', 'KD', 'BL']);
    expect(await codesOf(...three, 'H,,Hannover')).toEqual(['KK', 'KD', 'BL']);
  });

  it('is its stop_id where another station could be meant by the stop_code', async () => {
    expect(await codesOf('K,KK,Köln', 'D,KK,Düsseldorf', 'B,K,Berlin')).toEqual(['K', 'D', 'B']);
  });
});

it('a stop_id shared by two stations rejects the trains that call there', async () => {
  const stops = table('stop_id,stop_name', 'K,Köln', 'D,Düsseldorf', 'D,Dresden', 'B,Berlin', 'H,Hannover');
  const plan = await planOf({ 'stops.txt': stops }, { days: 1 });
  expect(plan.refused).toMatchObject([{ reason: 'UNCLEAR_STOP', count: 1, examples: [{ trip: 't1' }] }]);
  expect(plan.refused[0]?.examples[0]?.message).toBe(
    'stop D is "Düsseldorf" in line 3 of stops.txt and "Dresden" in line 4',
  );
});

describe('a station is found by', () => {
  it('its other ids, its platforms and their names, not by its entrances', async () => {
    const stops = table(
      'stop_id,stop_code,stop_name,location_type,parent_station',
      'hbf,KK,Köln Hbf,1,',
      'K,,Köln Hbf Gleis 1,0,hbf',
      'door,,Breslauer Platz,2,hbf',
      'D,,Düsseldorf Hbf,0,',
      'B,,Berlin Hbf,0,',
    );
    expect((await stationsOf({ 'stops.txt': stops }))[0]).toEqual({
      code: 'KK',
      name: 'Köln Hbf',
      also: ['hbf', 'Köln Hbf Gleis 1', 'K'],
    });
  });

  it('the stop_code of its platforms, unless those of other stations have it too', async () => {
    const stops = table(
      'stop_id,stop_code,stop_name,location_type,parent_station',
      'hbf,,Köln Hbf,1,',
      'K,KK,Gleis 1,0,hbf',
      'K2,2,Gleis 2,0,hbf',
      'dus,,Düsseldorf Hbf,1,',
      'D,2,Gleis 2,0,dus',
      'B,,Berlin Hbf,0,',
    );
    const [koeln, duesseldorf] = await stationsOf({ 'stops.txt': stops });
    expect(koeln?.also).toEqual(['KK', 'Gleis 1', 'Gleis 2', 'K', 'K2']);
    expect(duesseldorf?.also).toEqual(['Gleis 2', 'D']);
  });

  it('its translations, keyed by id or by name, in the current and the older format', async () => {
    const today = table(
      'table_name,field_name,language,translation,record_id,field_value',
      'stops,stop_name,en,Cologne,K,',
      'stops,stop_name,fr,Berlin-Centrale,,Berlin Hbf',
      'stops,stop_desc,en,a big one,K,',
      'routes,route_long_name,en,Rhine,K,',
    );
    const names = (files: FeedFiles) => stationsOf(files).then((all) => all.map(({ also }) => also));
    expect(await names({ 'translations.txt': today })).toEqual([['Cologne'], undefined, ['Berlin-Centrale']]);
    const older = table('trans_id,lang,translation', 'Köln Hbf,it,Colonia');
    expect(await names({ 'translations.txt': older })).toEqual([['Colonia'], undefined, undefined]);
  });

  it('the translations of a table that is written as a file, and a warning for each kind of row that is left out', async () => {
    const files = {
      'translations.txt': table(
        'table_name,field_name,language,translation,record_id,field_value',
        'Stops,Stop_Name,en,Cologne,K,',
        'stops.txt,stop_name,it,Colonia,K,',
        'stops,stop_desc,en,a big one,K,',
        'stations,stop_name,en,Cologne,K,',
        'stops,name,en,Cologne,K,',
        'stops,stop_name,en,Cologne,,',
        'stops,stop_name,en,Nowhere,X,',
        'stops,stop_name,fr,Nulle part,Y,',
        'stops,stop_name,en,Nowhere,,Nirgends',
        'routes,route_long_name,en,Rhine,X,',
        'trips,trip_headsign,en,Cologne,X,',
        'stop_times,stop_headsign,en,Cologne,X,',
        `stops,stop_name,en,${'long'.repeat(99)},D,`,
      ),
    };
    expect((await stationsOf(files))[0]?.also).toEqual(['Cologne', 'Colonia']);
    const { findings } = await planOf(files);
    expect(findings.map(({ line }) => line).sort((a, b) => a - b)).toEqual([5, 6, 7, 8, 10, 11, 12, 13, 14]);
    expect(findings.find(({ line }) => line === 8)?.message).toMatch(/"X" .*stops.txt.* 1 similar row/);
  });

  it('its own name where the translations cannot be read', async () => {
    const plan = await planOf({ 'translations.txt': table('what,is,this', '1,2,3') });
    expect(plan.runCount).toBe(13);
    expect(plan.findings).toMatchObject([{ severity: 'warning', file: 'translations.txt' }]);
  });
});

it('ignores coordinates whose digits a spreadsheet has grouped', async () => {
  const stops = ['K,Köln,"50,943","6,959"', 'D,Düsseldorf,5.121.996,6.794.138', 'B,Berlin,52.525,'];
  const stations = await stationsOf({ 'stops.txt': table('stop_id,stop_name,stop_lat,stop_lon', ...stops) });
  expect(stations.map(({ coordinates }) => coordinates)).toEqual([
    { latitude: 50.943, longitude: 6.959 },
    undefined,
    undefined,
  ]);
});
