/**
 * Reads the part of GTFS-Fares v2 that prices one leg for the default rider category (GTFS reference, fare_leg_rules.txt).
 *
 * The meaning of an empty network or area depends on the file. With a rule_priority column, it matches anything, and the rules with
 * the highest priority apply. Without that column, it matches only networks or areas that no rule names in the same column.
 * An empty timeframe always matches. A rule whose timeframe does not hold is ignored.
 */
import { plural } from '../../../text/format.js';
import { columnName } from '../../../text/table-form.js';
import { wholeNumber } from '../../../text/whole-number.js';
import type { FeedSource } from '../../timetable/feed-source.js';
import { TimetableError } from '../../timetable/finding.js';
import {
  conditionColumns,
  type FareRules,
  type NoPrice,
  type Price,
  priceOf,
  RuleIndex,
  readFareFile,
  type SoldFares,
  unmetCondition,
} from './fare-rules.js';
import { readTimeframes, type Timeframes } from './timeframes.js';

const KEYS = ['network_id', 'from_area_id', 'to_area_id'] as const;
const TIMEFRAMES = ['from_timeframe_group_id', 'to_timeframe_group_id'] as const;
const RULE_COLUMNS = [...KEYS, ...TIMEFRAMES, 'leg_group_id', 'fare_product_id', 'rule_priority'];
/** The files with rules for journeys of several legs. These rules never apply, because an order is for one train. */
const TRANSFER_FILES = ['fare_transfer_rules.txt', 'fare_leg_join_rules.txt'];

interface Rule {
  readonly priority: number;
  /** The timeframe groups of the departure and the arrival. An empty one always holds. */
  readonly during: readonly string[];
  readonly prices: readonly (Price | NoPrice)[];
}

/**
 * The prices of each fare_product_id for the default rider category. The list is empty for a product that only other riders can
 * buy.
 */
type Products = ReadonlyMap<string, readonly (Price | NoPrice)[]>;

/** A value, or a list of values, for each of `KEYS`. */
type ByKey<T> = readonly [network: T, from: T, to: T];

/** @returns undefined if the feed has no v2 leg rules */
export async function readFaresV2(feed: FeedSource, sold: SoldFares): Promise<FareRules | undefined> {
  if (!feed.has('fare_leg_rules.txt')) return undefined;
  const { products, forOthers } = await readProducts(feed, sold);
  const timeframes = await readTimeframes(feed);
  const find = await readLegRules(feed, products, timeframes, sold);
  if (find === undefined) return undefined;
  const [areas, networks] = [await readAreas(feed), await readNetworks(feed)];
  const areasAt = (stop = ''): readonly string[] => areas.get(stop) ?? [''];
  return {
    prices: [...products.values()].flat(),
    leftOut: [
      ...(forOthers === 0
        ? []
        : [
            `${plural(forOthers, 'price')} of rider categories that are not the default (rider_categories.txt)`,
          ]),
      ...TRANSFER_FILES.filter((file) => feed.has(file)).map(
        (file) => `${file}, because an order is for one train`,
      ),
      ...(feed.has('fare_attributes.txt') ? ['fare_attributes.txt, because v2 fares take precedence'] : []),
    ],
    calendarAt: (atMs) => timeframes.calendarAt(atMs),
    match({ route, stops, from, to }, { departureMs, arrivalMs }) {
      const ends = [
        { stop: stops[from] ?? '', atMs: departureMs },
        { stop: stops[to] ?? '', atMs: arrivalMs },
      ];
      const holds = ({ during }: Rule): boolean =>
        ends.every(
          ({ stop, atMs }, end) =>
            !during[end] || atMs === undefined || timeframes.includes(during[end], stop, atMs),
        );
      return find([[networks.get(route) ?? ''], areasAt(stops[from]), areasAt(stops[to])], holds).flatMap(
        ({ during, prices }) =>
          ends.some(({ atMs }, end) => during[end] && atMs === undefined) ? [NO_TIME] : prices,
      );
    },
  };
}

const NO_TIME: NoPrice = { why: 'the fare depends on a timeframe, and the time of the journey is unknown' };

/** @returns the function that finds the rules for a journey's network and areas, or undefined if there are no rules */
async function readLegRules(
  feed: FeedSource,
  products: Products,
  timeframes: Timeframes,
  { fareProduct }: SoldFares,
): Promise<
  ((journey: ByKey<readonly string[]>, holds: (rule: Rule) => boolean) => readonly Rule[]) | undefined
> {
  const index = new RuleIndex<Rule>();
  const named: ByKey<Set<string>> = [new Set(), new Set(), new Set()];
  const header = { conditions: [] as readonly string[], hasPriorities: false };
  const onHeader = (columns: readonly string[]): void => {
    header.conditions = conditionColumns(columns, RULE_COLUMNS);
    header.hasPriorities = columns.map(columnName).includes(columnName('rule_priority'));
  };
  const required = ['fare_product_id'];
  for await (const row of readFareFile(feed, 'fare_leg_rules.txt', { required, onHeader })) {
    const at = `fare_leg_rules.txt:${row.line}`;
    const product = row.get('fare_product_id');
    const priority = wholeNumber(row.get('rule_priority') || '0');
    const prices = products.get(product) ?? [{ why: `${at}: ${product} is not in fare_products.txt` }];
    const during = TIMEFRAMES.map((column) => row.get(column));
    const unknown = during.find((group) => group !== '' && !timeframes.has(group));
    const problem =
      priority === undefined
        ? { why: `${at}: rule_priority is not a whole number` }
        : unknown === undefined
          ? unmetCondition(row, header.conditions, at)
          : { why: `${at}: ${unknown} is not in timeframes.txt` };
    for (const [key, column] of KEYS.entries()) named[key]?.add(row.get(column));
    if (fareProduct?.includes(product) === false) continue;
    index.add(row.get(KEYS[0]), row.get(KEYS[1]), row.get(KEYS[2]), {
      priority: priority ?? Number.POSITIVE_INFINITY,
      during: unknown === undefined ? during : [],
      prices: problem === undefined || prices.length === 0 ? prices : [problem],
    });
  }
  if (named[0].size === 0) return undefined;
  if (header.hasPriorities)
    return ([networks, froms, tos], holds) => {
      const rules = index.find([...networks, ''], [...froms, ''], [...tos, '']).filter(holds);
      const highest = rules.reduce((max, { priority }) => Math.max(max, priority), Number.NEGATIVE_INFINITY);
      return rules.filter(({ priority }) => priority === highest);
    };
  return (journey, holds) => {
    const exact = index.find(...journey).filter(holds);
    const orEmpty = (key: 0 | 1 | 2): string[] => journey[key].map((id) => (named[key].has(id) ? id : ''));
    return exact.length > 0 ? exact : index.find(orEmpty(0), orEmpty(1), orEmpty(2)).filter(holds);
  };
}

/** @throws TimetableError if the feed lacks a product or a medium that is sold */
async function readProducts(
  feed: FeedSource,
  { fareProduct, fareMedium }: SoldFares,
): Promise<{ products: Products; forOthers: number }> {
  const defaults = new Set(['']);
  for await (const row of readFareFile(feed, 'rider_categories.txt', { required: ['rider_category_id'] }))
    if (row.get('is_default_fare_category') === '1') defaults.add(row.get('rider_category_id'));
  const offers = new Map<string, MediumPrice[]>();
  const media = new Set<string>();
  let forOthers = 0;
  const required = ['fare_product_id', 'amount', 'currency'];
  for await (const row of readFareFile(feed, 'fare_products.txt', { required })) {
    const prices = offers.getOrInsert(row.get('fare_product_id'), []);
    const medium = row.get('fare_media_id');
    if (medium !== '') media.add(medium);
    if (defaults.has(row.get('rider_category_id')))
      prices.push({
        medium,
        price: priceOf(row.get('amount'), row.get('currency'), `fare_products.txt:${row.line}`),
      });
    else forOthers += 1;
  }
  for (const id of fareProduct ?? []) checkListed('fare_product_id', id, [...offers.keys()]);
  if (fareMedium !== undefined) checkListed('fare_media_id', fareMedium, [...media]);
  const sold = [...offers].filter(([id]) => fareProduct?.includes(id) ?? true);
  return { products: new Map(sold.map(([id, prices]) => [id, pricesFor(fareMedium, prices)])), forOthers };
}

interface MediumPrice {
  readonly medium: string;
  readonly price: Price | NoPrice;
}

/** A price without a medium applies unless the product has a price for the medium that is sold. */
function pricesFor(sold: string | undefined, prices: readonly MediumPrice[]): (Price | NoPrice)[] {
  const wanted = prices.some(({ medium }) => medium === sold) ? sold : '';
  return prices.filter(({ medium }) => sold === undefined || medium === wanted).map(({ price }) => price);
}

const IDS_SHOWN_MAX = 10;

function checkListed(column: string, id: string, ids: readonly string[]): void {
  if (ids.includes(id)) return;
  const others = ids.length === 0 ? '' : `: use one such as ${ids.slice(0, IDS_SHOWN_MAX).join(', ')}`;
  throw new TimetableError(`fare_products.txt has no ${column} "${id}"${others}`);
}

/** Returns the areas of each stop_id. A platform that has no areas of its own is in the areas of its station. */
async function readAreas(feed: FeedSource): Promise<ReadonlyMap<string, readonly string[]>> {
  const areas = new Map<string, string[]>();
  for await (const row of readFareFile(feed, 'stop_areas.txt', { required: ['area_id', 'stop_id'] }))
    areas.getOrInsert(row.get('stop_id'), []).push(row.get('area_id'));
  for await (const row of readFareFile(feed, 'stops.txt', { required: ['stop_id'] })) {
    const inherited = areas.get(row.get('parent_station'));
    if (inherited !== undefined) areas.getOrInsert(row.get('stop_id'), inherited);
  }
  return areas;
}

/** Returns the network of each route_id, which either of two files may give. */
async function readNetworks(feed: FeedSource): Promise<ReadonlyMap<string, string>> {
  const networks = new Map<string, string>();
  for (const file of ['routes.txt', 'route_networks.txt'])
    for await (const row of readFareFile(feed, file, { required: ['route_id'] }))
      networks.set(row.get('route_id'), row.get('network_id'));
  return networks;
}
