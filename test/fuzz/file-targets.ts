/** The readers of the files that users write: tables, fares, workbooks, YAML files, message templates and feeds. */
import { cpSync, createReadStream, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import iconv from 'iconv-lite';
import { parseClusterConfig } from '../../src/ops/config/cluster-config.js';
import { loadFares } from '../../src/railway/fares/fare-folder.js';
import { readFeedFares } from '../../src/railway/fares/gtfs/feed-fares.js';
import { readRules } from '../../src/railway/sales/rules/rules.js';
import { readTemplates } from '../../src/railway/services/main/template-files.js';
import { readLayouts } from '../../src/railway/timetable/layout/layout-file.js';
import { sharedSeatsOf } from '../../src/railway/timetable/match/portions.js';
import { readTimetable } from '../../src/railway/timetable/read-timetable.js';
import { decodeFeed, loadBindings } from '../../src/railway/timetable/realtime/trip-updates.js';
import { DEFAULTS, GOOD_FEED } from '../../src/railway/timetable/testing/feeds.js';
import { InputError } from '../../src/text/file-error.js';
import { readTable, TableError } from '../../src/text/table.js';
import { zipOf } from '../../src/text/testing/archives.js';
import { readTextFile } from '../../src/text/text-file.js';
import { ZipArchive } from '../../src/text/zip-archive.js';
import { projectRoot } from '../cluster/project-root.js';
import { type Sample, sample, type TargetFactory } from './target.js';

const shipped = (path: string): Buffer => readFileSync(join(projectRoot, path));
const isRefusal = (error: unknown): boolean => error instanceof InputError;

/** A sample whose input is written to a file. The file gets its valid content back, because other samples may read it too. */
function fileSample(
  path: string,
  content: string | Uint8Array,
  read: (path: string) => unknown,
  name = '',
): Sample {
  writeFileSync(path, content);
  return sample(name || path.slice(dirname(path).length + 1), content, async (input) => {
    writeFileSync(path, input);
    try {
      await read(path);
    } finally {
      writeFileSync(path, content);
    }
  });
}

const tables: TargetFactory = (folder) => {
  const stops = shipped('examples/sample-feed/stops.txt').toString();
  const forms = {
    'commas.txt': stops,
    'titled.txt': `Stations\r\n\r\n${stops.replaceAll(',', ';').replaceAll('\n', '\r\n')}"a\r\nb";"=""007"""\r\n`,
    'utf-16.txt': iconv.encode(stops.replaceAll(',', '\t'), 'utf-16'),
  };
  async function read(path: string): Promise<void> {
    const required = ['stop_id', 'stop_name'];
    for await (const row of readTable(
      { path, read: () => createReadStream(path) },
      { required, onOverlong() {} },
    ))
      for (const column of required) row.get(column);
  }
  return {
    samples: Object.entries(forms).map(([name, content]) => fileSample(join(folder, name), content, read)),
    isRefusal: (error) => error instanceof TableError,
  };
};

const fares: TargetFactory = (folder) => {
  const byClass =
    'Fares from 2027\nfrom;to;first;second;note\nX;Y;€ 1.748,00;12,50 €;a\nY;Z;-;9,00;\n# a comment\n';
  const samples = readdirSync(join(projectRoot, 'examples/sample-fares')).map((name) =>
    fileSample(join(folder, name), shipped(`examples/sample-fares/${name}`), () => loadFares(folder)),
  );
  // A hidden file is read only if it is named.
  return { samples: [...samples, fileSample(join(folder, '.classes.csv'), byClass, loadFares)], isRefusal };
};

/** Each part is mutated and packed again, because the archive's checksums stop nearly every change of the packed bytes. */
const workbooks: TargetFactory = async (folder) => {
  const packed = shipped('src/railway/fares/testing/fares.xlsx');
  const archive = await ZipArchive.open(packed);
  const parts: Record<string, Buffer> = {};
  for (const [name, entry] of archive.entries)
    if (/^(_rels|xl)\/(?!theme)/.test(name)) parts[name] = await buffer(archive.read(entry));
  const whole = fileSample(join(folder, 'fares.xlsx'), packed, loadFares);
  const samples = Object.entries(parts).map(([name, content]) =>
    sample(name, content, (input) => whole.parse(zipOf({ ...parts, [name]: input }))),
  );
  return { samples: [whole, ...samples], isRefusal };
};

const layouts: TargetFactory = (folder) => ({
  samples: readdirSync(join(projectRoot, 'examples/layouts')).map((name) =>
    fileSample(join(folder, name), shipped(`examples/layouts/${name}`), (path) => {
      const read = readLayouts(path);
      return readTimetable(join(projectRoot, 'examples/sample-feed'), {
        ...DEFAULTS,
        days: 1,
        layouts: read,
      });
    }),
  ),
  isRefusal,
});

const settings: TargetFactory = (folder) => {
  const withoutComments = (path: string): string =>
    shipped(path)
      .toString()
      .replace(/^ *#.*\n/gm, '');
  const manual = shipped('docs/deploy.md').toString();
  const sections = /^(?:services|web|brand|backup|limits):.*\n(?: .*\n)*/gm;
  const cluster = withoutComments('cluster.yaml');
  const readCluster = (path: string): unknown => parseClusterConfig(readTextFile(path), path);
  const messages = join(folder, 'messages');
  cpSync(join(projectRoot, 'examples/messages'), messages, { recursive: true });
  return {
    samples: [
      fileSample(join(folder, 'cluster.yaml'), cluster, readCluster),
      fileSample(
        join(folder, 'deployed.yaml'),
        cluster + (manual.match(sections) ?? []).join(''),
        readCluster,
      ),
      fileSample(join(folder, 'rules.yaml'), withoutComments('examples/order-rules.yaml'), (path) =>
        readRules(readTextFile(path), path),
      ),
      fileSample(join(messages, 'en/sold.txt'), shipped('examples/messages/en/sold.txt'), () =>
        readTemplates(messages),
      ),
    ],
    isRefusal,
  };
};

const OPTIONAL_TABLES = {
  'frequencies.txt': 'trip_id,start_time,end_time,headway_secs,exact_times\nt3,10:00:00,12:00:00,3600,1\n',
  'transfers.txt':
    'from_stop_id,to_stop_id,from_trip_id,to_trip_id,transfer_type,min_transfer_time\nB,B,,,2,300\nK,D,,,2,900\nB,B,t1,t2,1,\n',
  'translations.txt': 'table_name,field_name,language,translation,record_id\nstops,stop_name,en,Cologne,K\n',
  'feed_info.txt': 'feed_publisher_name,feed_lang,feed_start_date,feed_end_date\nBahn,de,20261201,20261231\n',
  'cities.txt': 'city_name,stop_id\nRhein,K\nRhein,D\n',
};

const FARE_TABLES = [
  {
    'fare_attributes.txt': 'fare_id,price,currency_type,agency_id\nlow,9.90,EUR,A\nhigh,79,EUR,A\n',
    'fare_rules.txt': 'fare_id,route_id,origin_id,destination_id,contains_id\nlow,north,,,\nhigh,west,,,\n',
  },
  {
    'fare_products.txt': 'fare_product_id,amount,currency\nlow,9.90,EUR\nhigh,79,EUR\n',
    'stop_areas.txt': 'area_id,stop_id\nrhine,K\nrhine,D\neast,B\n',
    'route_networks.txt': 'network_id,route_id\nfast,west\nslow,north\n',
    'timeframes.txt': 'timeframe_group_id,start_time,end_time,service_id\npeak,07:00:00,09:00:00,daily\n',
    'fare_leg_rules.txt':
      'network_id,from_area_id,to_area_id,from_timeframe_group_id,fare_product_id\nfast,rhine,east,peak,high\nslow,,,,low\n',
  },
];

const feeds: TargetFactory = (folder) => {
  const tables = { ...GOOD_FEED, ...OPTIONAL_TABLES } as Record<string, string>;
  const read = async (path: string): Promise<unknown> => sharedSeatsOf(await readTimetable(path, DEFAULTS));
  const samples = Object.entries(tables).map(([name, content]) =>
    fileSample(join(folder, name), content, () => read(folder)),
  );
  return { samples: [...samples, fileSample(join(folder, 'feed.zip'), zipOf(tables), read)], isRefusal };
};

const feedFares: TargetFactory = (folder) => {
  const journey = {
    line: 'west',
    train: 'ICE1',
    from: { station: 'K', name: 'Köln Hbf' },
    to: { station: 'B', name: 'Berlin Hbf' },
  };
  const path = join(folder, 'feed.zip');
  const samples = FARE_TABLES.flatMap((own) =>
    Object.entries(own).map(([name, content]) =>
      sample(name, content, async (input) => {
        writeFileSync(path, zipOf({ ...GOOD_FEED, ...own, [name]: input }));
        return (await readFeedFares(path))?.of(journey);
      }),
    ),
  );
  return { samples, isRefusal };
};

const realtime: TargetFactory = () => {
  const stopTimeUpdate = [
    { stopSequence: 5, arrival: { delay: 60 } },
    { stopId: 'B', departure: { time: 1_796_000_000 }, scheduleRelationship: 1 },
  ];
  const trip = { tripId: 't1', startDate: '20261201', startTime: '08:00:00' };
  const message = loadBindings().FeedMessage.encode({
    header: { gtfsRealtimeVersion: '2.0', timestamp: 1_796_000_000 },
    entity: [{ id: '1', tripUpdate: { trip, delay: 30, stopTimeUpdate } }],
  });
  return { samples: [sample('trip updates', message.finish(), decodeFeed)], isRefusal };
};

export const FILE_TARGETS = {
  tables,
  fares,
  workbooks,
  layouts,
  settings,
  feeds,
  'feed-fares': feedFares,
  realtime,
};
