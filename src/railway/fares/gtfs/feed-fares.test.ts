import { describe, expect, it } from 'vitest';
import { type FeedFiles, planOf, writeFeed, writeZip } from '../../timetable/testing/feeds.js';
import { checkFeedFares } from './fare-coverage.js';
import type { SoldFares } from './fare-rules.js';
import { readFeedFares } from './feed-fares.js';

const rows = (...lines: string[]): string => `${lines.join('\n')}\n`;
const NAMES = { K: 'Köln Hbf', D: 'Düsseldorf Hbf', B: 'Berlin Hbf', H: 'Hannover Hbf' };
type Code = keyof typeof NAMES;

const ZONES = rows(
  'stop_id,stop_name,zone_id',
  'K,Köln Hbf,rhine',
  'D,Düsseldorf Hbf,rhine',
  'B,Berlin Hbf,east',
  'H,Hannover Hbf,middle',
);
const v1 = (attributes: string[], ...rules: string[]): FeedFiles => ({
  'stops.txt': ZONES,
  'fare_attributes.txt': rows('fare_id,price,currency_type,agency_id', ...attributes),
  'fare_rules.txt': rows('fare_id,route_id,origin_id,destination_id,contains_id', ...rules),
});
const v2 = (...rules: string[]): FeedFiles => ({
  'fare_products.txt': rows('fare_product_id,amount,currency', 'low,9.90,EUR', 'high,79,EUR'),
  'stop_areas.txt': rows('area_id,stop_id', 'rhine,K', 'rhine,D', 'east,B', 'middle,H'),
  'route_networks.txt': rows('network_id,route_id', 'fast,west', 'slow,north'),
  'fare_leg_rules.txt': rows(...rules),
});

const journey = (line: string, train: string, from: Code, to: Code) => ({
  line,
  train,
  from: { station: from, name: NAMES[from] },
  to: { station: to, name: NAMES[to] },
});
const JOURNEYS = [
  journey('west', 'ICE1', 'K', 'D'),
  journey('west', 'ICE1', 'K', 'B'),
  journey('north', 'ICE9', 'H', 'B'),
];

/** Returns the amount of each of `JOURNEYS`, or why it has none. */
async function prices(files: FeedFiles, sold: SoldFares = {}): Promise<unknown[]> {
  const fares = await readFeedFares(writeFeed(files), sold);
  return JOURNEYS.map((each) => fares?.of(each)).map(
    (fare) => fare && ('why' in fare ? fare.why : fare.amount),
  );
}
const NO_RULE = 'no fare rule of the feed applies';
const because = (text: string): unknown => expect.stringContaining(text);

describe('GTFS-Fares v1', () => {
  it('prices by zones in the direction of the rule only', async () => {
    const files = v1(['a,9.90,EUR', 'b,79,EUR'], 'a,,rhine,rhine', 'b,,rhine,east', 'b,,east,middle');
    expect(await prices(files)).toEqual([990, 7_900, NO_RULE]);
  });

  it('prices by route, and by the zones that a journey passes', async () => {
    const fares = ['a,5,EUR', 'b,50,EUR', 'c,20,EUR'];
    const files = v1(fares, 'a,,,,rhine', 'b,west,,,rhine', 'b,west,,,east', 'c,north');
    expect(await prices(files)).toEqual([500, 5_000, 2_000]);
  });

  it('uses a fare without rules as the flat fare of its agency', async () => {
    expect(await prices(v1(['a,5,EUR,A', 'b,7,EUR,other']))).toEqual([500, 500, 500]);
  });

  it('leaves out a fare without rules beside fares with rules', async () => {
    const files = v1(['pass,5,EUR', 'b,50,EUR'], 'b,north');
    expect(await prices(files)).toEqual([NO_RULE, NO_RULE, 5_000]);
    expect((await readFeedFares(writeFeed(files)))?.leftOut).toEqual([because('such as pass')]);
  });

  it('gives no price where two fares differ, and names both', async () => {
    const [, fare] = await prices(v1(['adult,50,EUR', 'child,25,EUR'], 'adult,west', 'child,west'));
    expect(fare).toBe(
      'two fares apply, EUR 50.00 (fare_attributes.txt:2) and EUR 25.00 (fare_attributes.txt:3)',
    );
  });

  it.each([
    ['0.00,EUR', 'only a positive amount'],
    ['-0.50,EUR', 'only a positive amount'],
    ['1.250,EUR', 'ambiguous'],
    ['5.5,JPY', 'too many decimal places'],
    ['5,Euro', 'not an ISO 4217 currency'],
    ['5,CHF', 'the price is in CHF'],
  ])('does not let a general fare replace the unusable price %s', async (price, why) => {
    const files = v1(['all,9,EUR', `odd,${price}`], 'all', 'odd,north');
    expect(await prices(files)).toEqual([900, 900, because(why)]);
  });

  it('reads three decimal places in a currency that has them', async () => {
    expect(await prices(v1(['a,1.250,KWD']))).toEqual([1_250, 1_250, 1_250]);
  });

  it('takes the zone of the platform at which the train calls', async () => {
    const files = v1(['a,5,EUR'], 'a,,inner,rhine');
    const stops = rows(
      'stop_id,stop_name,zone_id,parent_station',
      'KS,Köln Hbf,outer,',
      'K,Platform 1,inner,KS',
      'DS,Düsseldorf Hbf,rhine,',
      'D,Platform 2,,DS',
    );
    const fares = await readFeedFares(writeFeed({ ...files, 'stops.txt': stops }));
    const [from, to] = [
      { station: 'KS', name: NAMES.K },
      { station: 'DS', name: NAMES.D },
    ];
    expect(fares?.of({ line: 'west', train: 'ICE1', from, to })).toMatchObject({ amount: 500 });
  });
});

describe('GTFS-Fares v2', () => {
  it('lets an empty field stand only for values that no rule names', async () => {
    const files = v2('from_area_id,to_area_id,fare_product_id', 'rhine,rhine,low', ',,high');
    expect(await prices(files)).toEqual([990, NO_RULE, 7_900]);
  });

  it('lets an empty field match anything if rules have priorities', async () => {
    const header = 'network_id,to_area_id,fare_product_id,rule_priority';
    expect(await prices(v2(header, ',,high,', 'fast,rhine,low,1'))).toEqual([990, 7_900, 7_900]);
  });

  it('charges the default rider category, and takes precedence over v1', async () => {
    const files = {
      ...v1(['a,1,EUR']),
      ...v2('network_id,fare_product_id', 'fast,single'),
      'rider_categories.txt': rows('rider_category_id,is_default_fare_category', 'adult,1', 'child,0'),
      'fare_products.txt': rows(
        'fare_product_id,rider_category_id,amount,currency',
        'single,child,10,EUR',
        'single,adult,20,EUR',
      ),
    };
    expect(await prices(files)).toEqual([2_000, 2_000, NO_RULE]);
    const { leftOut } = (await readFeedFares(writeZip(files))) ?? {};
    expect(leftOut).toEqual([because('1 price of rider categories'), because('v2 fares take precedence')]);
  });

  it.each([
    ['from_timeframe_group_id', '"7" is not in timeframes.txt'],
    ['max_distance', 'depend on max_distance'],
  ])('gives no price that depends on an unknown %s', async (column, why) => {
    const files = v2(`network_id,${column},fare_product_id`, 'fast,,low', 'slow,,low', 'slow,7,high');
    expect(await prices(files)).toEqual([990, 990, because(why)]);
  });

  const MEDIA = {
    ...v2('network_id,fare_product_id,rule_priority', ',single,', 'slow,month,1'),
    'fare_products.txt': rows(
      'fare_product_id,fare_media_id,amount,currency',
      'single,,12,EUR',
      'single,card,11,EUR',
      'month,paper,180,EUR',
    ),
  };

  it.each<[SoldFares, unknown, unknown]>([
    [{}, because('two fares apply'), 18_000],
    [{ fareMedium: 'card' }, 1_100, NO_RULE],
    [{ fareProduct: ['single'], fareMedium: 'paper' }, 1_200, 1_200],
    [{ fareProduct: ['month'] }, NO_RULE, 18_000],
  ])('charges only the fares that the railway sells: %j', async (sold, fast, slow) => {
    expect(await prices(MEDIA, sold)).toEqual([fast, fast, slow]);
  });

  it('refuses to sell a product or a medium that the feed lacks', async () => {
    await expect(prices(MEDIA, { fareProduct: ['day'] })).rejects.toThrow(
      '"day": use one such as single, month',
    );
    await expect(prices(MEDIA, { fareMedium: 'app' })).rejects.toThrow('no fare_media_id "app"');
    await expect(prices(v1(['a,1,EUR']), { fareMedium: 'app' })).rejects.toThrow('only GTFS-Fares v1');
  });
});

describe('an unknown id in GTFS-Fares v2', () => {
  const feed = (rule: string, changed: FeedFiles = {}): FeedFiles => ({
    ...v2('network_id,from_area_id,to_area_id,fare_product_id,rule_priority', ',,,low,0', rule),
    'areas.txt': rows('area_id', 'rhine', 'east', 'middle', 'empty'),
    'networks.txt': rows('network_id', 'fast', 'slow'),
    ...changed,
  });
  const RULE = 'fast,rhine,east,high,1';
  const stopAreas = (...more: string[]): FeedFiles => ({
    'stop_areas.txt': rows('area_id,stop_id', ...more, 'rhine,D', 'east,B', 'middle,H'),
  });
  const products = (column: string, id: string): FeedFiles => ({
    'fare_products.txt': rows(
      `fare_product_id,amount,currency,${column}`,
      'low,9.90,EUR,',
      `high,79,EUR,${id}`,
      'high,70,EUR,',
      'pass,1,EUR,card',
    ),
    'rider_categories.txt': rows('rider_category_id,is_default_fare_category', 'adult,1', 'card,0'),
    'fare_media.txt': rows('fare_media_id', 'card'),
  });

  it.each<[string, FeedFiles, (number | undefined)[], SoldFares?]>([
    [
      'fare_leg_rules.txt:3: area_id "Rhine" is not in areas.txt',
      feed('fast,Rhine,east,high,1'),
      [990, undefined, 990],
    ],
    [
      'fare_leg_rules.txt:3: area_id "Rhine" is not in stop_areas.txt',
      feed('fast,Rhine,east,high,0', { 'areas.txt': undefined }),
      [990, undefined, 990],
    ],
    [
      'fare_leg_rules.txt:3: network_id "Fast" is not in networks.txt',
      feed('Fast,rhine,east,high,1'),
      [990, undefined, 990],
    ],
    [
      'stop_areas.txt:2: stop_id "k" is not in stops.txt',
      feed(RULE, stopAreas('rhine,k')),
      [990, undefined, 990],
    ],
    [
      'stop_areas.txt:2: area_id "Rhine" is not in areas.txt',
      feed(RULE, stopAreas('Rhine,K')),
      [undefined, undefined, 990],
    ],
    [
      'route_networks.txt:2: route_id "West" is not in routes.txt',
      feed(RULE, { 'route_networks.txt': rows('network_id,route_id', 'fast,West') }),
      [990, undefined, 990],
    ],
    [
      'fare_leg_rules.txt:3: area_id "rhine" is not in stop_areas.txt, which has no rows',
      feed('fast,rhine,,high,1', { 'stop_areas.txt': 'area_id,stop_id' }),
      [undefined, undefined, 990],
    ],
    [
      'fare_leg_rules.txt:3: fare_product_id "High" is not in fare_products.txt',
      feed('fast,rhine,east,High,1'),
      [990, undefined, 990],
      { fareProduct: ['low', 'high'] },
    ],
    [
      'fare_products.txt:3: rider_category_id "Adult" is not in rider_categories.txt',
      feed(RULE, products('rider_category_id', 'Adult')),
      [990, undefined, 990],
    ],
    [
      'fare_products.txt:3: fare_media_id "Card" is not in fare_media.txt',
      feed(RULE, products('fare_media_id', 'Card')),
      [990, undefined, 990],
      { fareMedium: 'card' },
    ],
  ])('is named, and its journeys have no fare: %s', async (message, files, amounts, sold = {}) => {
    expect(await prices(files, sold)).toEqual(amounts.map((amount) => amount ?? message));
    const fares = await readFeedFares(writeFeed(files), sold);
    expect(fares?.unmatchedRows.map(({ at, why }) => `${at}: ${why}`)).toEqual([message]);
  });

  it('leaves a journey its fare if the row could not replace the rule that gives it', async () => {
    expect(await prices(feed(RULE, stopAreas('rhine,K', 'rhine,closed')))).toEqual([990, 7_900, 990]);
    const matrix = v2(
      'from_area_id,to_area_id,fare_product_id',
      'rhine,east,high',
      'Middle,east,low',
      ',,low',
    );
    expect(await prices(matrix)).toEqual([NO_RULE, 7_900, because('"Middle"')]);
  });

  it('is not an area without stops, or one on which a rule and its stops agree', async () => {
    for (const files of [
      feed('fast,empty,east,high,1'),
      feed(RULE, { 'areas.txt': rows('area_id', 'middle') }),
    ])
      expect((await readFeedFares(writeFeed(files)))?.unmatchedRows).toEqual([]);
  });
});

describe('a timeframe', () => {
  const peak = (column: string, timeframe = 'peak,07:00:00,09:00:00,work'): FeedFiles => ({
    ...v2(`${column}_timeframe_group_id,fare_product_id,rule_priority`, ',low,', 'peak,high,1'),
    'timeframes.txt': rows('timeframe_group_id,start_time,end_time,service_id', timeframe),
    'calendar.txt': rows(
      'service_id,monday,tuesday,wednesday,thursday,friday,saturday,sunday,start_date,end_date',
      'work,1,1,1,1,1,0,0,20260101,20261231',
    ),
    'calendar_dates.txt': rows('service_id,date,exception_type', 'work,20261225,2', 'work,20261206,1'),
  });

  it.each([
    ['from', '2026-12-01T06:59+01:00', 990],
    ['from', '2026-12-01T07:00+01:00', 7_900],
    ['from', '2026-12-01T09:00+01:00', 990],
    ['from', '2026-07-01T07:00+02:00', 7_900],
    ['from', '2026-12-05T08:00+01:00', 990],
    ['from', '2026-12-06T08:00+01:00', 7_900],
    ['from', '2026-12-25T08:00+01:00', 990],
    ['from', '2027-01-04T08:00+01:00', 990],
    ['to', '2026-12-01T06:30+01:00', 7_900],
    ['to', '2026-12-01T08:30+01:00', 990],
  ])('of the end "%s" prices an hour of travel from %s at %d', async (column, time, amount) => {
    const fares = await readFeedFares(writeFeed(peak(column)));
    const { from, to, ...run } = journey('west', 'ICE1', 'K', 'D');
    const departureMs = Date.parse(time);
    const timed = {
      ...run,
      from: { ...from, departureMs },
      to: { ...to, arrivalMs: departureMs + 3_600_000 },
    };
    expect(fares?.of(timed)).toMatchObject({ amount });
  });

  it.each([
    ['Peek', because('timeframes.txt:3: timeframe_group_id "Peek" is not in fare_leg_rules.txt')],
    ['evening', 990],
  ])(
    'in the unused group %s withholds a price only if its id resembles a used one',
    async (group, expected) => {
      const fares = await readFeedFares(
        writeFeed(peak('from', `peak,07:00:00,09:00:00,work\n${group},16:00:00,18:00:00,work`)),
      );
      const { from, ...rest } = journey('west', 'ICE1', 'K', 'D');
      const [noon, evening] = ['12', '17'].map((hour) =>
        fares?.of({ ...rest, from: { ...from, departureMs: Date.parse(`2026-12-01T${hour}:00+01:00`) } }),
      );
      expect(noon).toMatchObject({ amount: 990 });
      expect(evening && ('why' in evening ? evening.why : evening.amount)).toEqual(expected);
    },
  );

  it('gives no price to a journey without times', async () => {
    expect(await prices(peak('from'))).toContainEqual(because('the time of the journey is unknown'));
  });

  it.each([
    ['peak,22:00:00,02:00:00,work', 'timeframes.txt:2: BAD_VALUE: start_time and end_time'],
    ['peak,,,wrok', 'service "wrok" is in neither'],
  ])('written as %s makes the fares unusable', async (row, message) => {
    await expect(prices(peak('from', row))).rejects.toThrow(message);
  });
});

describe('the fares of a feed', () => {
  const BY_ROUTE = v1(['a,5,EUR', 'b,7,EUR'], 'a,west', 'b,north');

  it.each([{}, { lineBy: 'agency' }, { lineBy: 'train:4' }, { railway: 'db' }, { numberBy: 'service_id' }])(
    'price every journey of an import with %j',
    async (options) => {
      const coverage = await checkFeedFares(writeFeed(BY_ROUTE), await planOf(BY_ROUTE, options));
      expect(coverage).toMatchObject({ kind: 'usable', fares: { currency: 'EUR' }, journeys: 5, priced: 5 });
    },
  );

  it('do not price another railway that uses the same ids', async () => {
    const fares = await readFeedFares(writeFeed(BY_ROUTE));
    const from = { station: 'K', name: 'Kyoto' };
    expect(fares?.of({ ...journey('west', 'ICE1', 'K', 'B'), from })).toBeUndefined();
    expect(fares?.of(journey('other', 'FLX1', 'K', 'B'))).toBeUndefined();
  });

  it('are absent if the fare files are missing or have no rows', async () => {
    expect(await readFeedFares(writeFeed({}))).toBeUndefined();
    expect(await readFeedFares(writeFeed(v1([])))).toBeUndefined();
  });

  it.each([
    [{ 'fare_attributes.txt': rows('fare_id,currency_type,price', 'a,EUR,12,50') }, 'fare_attributes.txt:2'],
    [{ ...v1(['a,5,EUR']), 'fare_rules.txt': undefined, 'fare_rules (1).txt': 'x' }, 'fare_rules (1).txt'],
    [v1(['a,0,EUR']), 'no fare of the feed has a usable price'],
  ])('are unusable if a file could be misread (%#)', async (files, why) => {
    const coverage = await checkFeedFares(writeFeed(files), await planOf({}));
    expect(coverage).toEqual({ kind: 'unusable', why: because(why) });
  });
});

describe('the identity of fares', () => {
  const files = {
    ...v2('from_timeframe_group_id,fare_product_id,rule_priority', ',low,', 'peak,high,1'),
    'timeframes.txt': rows('timeframe_group_id,service_id', 'peak,fair'),
    'calendar_dates.txt': rows('service_id,date,exception_type', 'fair,20261203,1'),
  };

  it('depends on the content and the products sold, and not on the path', async () => {
    const hashOf = async (each: FeedFiles, sold: SoldFares = {}) =>
      (await readFeedFares(writeFeed(each), sold))?.hash;
    const hash = await hashOf(files);
    expect(await hashOf(files)).toBe(hash);
    expect(await hashOf(files, { fareProduct: ['low'] })).not.toBe(hash);
    const moved = rows('service_id,date,exception_type', 'fair,20261204,1');
    expect(await hashOf({ ...files, 'calendar_dates.txt': moved })).not.toBe(hash);
  });

  it('distinguishes two dates only if their timeframes or UTC offsets differ', async () => {
    const fares = await readFeedFares(writeFeed(files));
    const [first, ...others] = ['12-01', '12-02', '12-03', '07-01'].map((day) =>
      fares?.calendarAt(Date.parse(`2026-${day}T12:00Z`)),
    );
    expect(others.map((each) => each === first)).toEqual([true, false, false]);
  });
});
