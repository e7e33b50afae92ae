/**
 * Reads the part of GTFS-Fares v2 that prices one leg for the default rider category (GTFS reference, fare_leg_rules.txt).
 *
 * The meaning of an empty network or area depends on the file. With a rule_priority column, it matches anything, and the rules with
 * the highest priority apply. Without that column, it matches only networks or areas that no rule names in the same column.
 */
import { plural } from '../../text/format.js';
import { columnName } from '../../text/table-form.js';
import { wholeNumber } from '../../text/whole-number.js';
import type { FeedSource } from '../feed-source.js';
import {
  conditionColumns,
  entryOf,
  type FareRules,
  type NoPrice,
  type Price,
  priceOf,
  RuleIndex,
  readFareFile,
  unmetCondition,
} from './fare-rules.js';

const KEYS = ['network_id', 'from_area_id', 'to_area_id'] as const;
const RULE_COLUMNS = [...KEYS, 'leg_group_id', 'fare_product_id', 'rule_priority'];
/** The files with rules for journeys of several legs. These rules never apply, because an order is for one train. */
const TRANSFER_FILES = ['fare_transfer_rules.txt', 'fare_leg_join_rules.txt'];

interface Rule {
  readonly priority: number;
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
export async function readFaresV2(feed: FeedSource): Promise<FareRules | undefined> {
  if (!feed.has('fare_leg_rules.txt')) return undefined;
  const { products, forOthers } = await readProducts(feed);
  const find = await readLegRules(feed, products);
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
    match: ({ route, stops, from, to }) =>
      find([[networks.get(route) ?? ''], areasAt(stops[from]), areasAt(stops[to])]).flatMap(
        ({ prices }) => prices,
      ),
  };
}

/** @returns the function that finds the rules for a journey's network and areas, or undefined if there are no rules */
async function readLegRules(
  feed: FeedSource,
  products: Products,
): Promise<((journey: ByKey<readonly string[]>) => readonly Rule[]) | undefined> {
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
    const problem =
      priority === undefined
        ? { why: `${at}: rule_priority is not a whole number` }
        : unmetCondition(row, header.conditions, at);
    for (const [key, column] of KEYS.entries()) named[key]?.add(row.get(column));
    index.add(row.get(KEYS[0]), row.get(KEYS[1]), row.get(KEYS[2]), {
      priority: priority ?? Number.POSITIVE_INFINITY,
      prices: problem === undefined || prices.length === 0 ? prices : [problem],
    });
  }
  if (named[0].size === 0) return undefined;
  if (header.hasPriorities)
    return ([networks, froms, tos]) => {
      const rules = index.find([...networks, ''], [...froms, ''], [...tos, '']);
      const highest = Math.max(...rules.map(({ priority }) => priority));
      return rules.filter(({ priority }) => priority === highest);
    };
  return (journey) => {
    const exact = index.find(...journey);
    const orEmpty = (key: 0 | 1 | 2): string[] => journey[key].map((id) => (named[key].has(id) ? id : ''));
    return exact.length > 0 ? exact : index.find(orEmpty(0), orEmpty(1), orEmpty(2));
  };
}

async function readProducts(feed: FeedSource): Promise<{ products: Products; forOthers: number }> {
  const defaults = new Set(['']);
  for await (const row of readFareFile(feed, 'rider_categories.txt', { required: ['rider_category_id'] }))
    if (row.get('is_default_fare_category') === '1') defaults.add(row.get('rider_category_id'));
  const products = new Map<string, (Price | NoPrice)[]>();
  let forOthers = 0;
  const required = ['fare_product_id', 'amount', 'currency'];
  for await (const row of readFareFile(feed, 'fare_products.txt', { required })) {
    const prices = entryOf(products, row.get('fare_product_id'), (): (Price | NoPrice)[] => []);
    if (defaults.has(row.get('rider_category_id')))
      prices.push(priceOf(row.get('amount'), row.get('currency'), `fare_products.txt:${row.line}`));
    else forOthers += 1;
  }
  return { products, forOthers };
}

/** Returns the areas of each stop_id. A platform that has no areas of its own is in the areas of its station. */
async function readAreas(feed: FeedSource): Promise<ReadonlyMap<string, readonly string[]>> {
  const areas = new Map<string, string[]>();
  for await (const row of readFareFile(feed, 'stop_areas.txt', { required: ['area_id', 'stop_id'] }))
    entryOf(areas, row.get('stop_id'), (): string[] => []).push(row.get('area_id'));
  for await (const row of readFareFile(feed, 'stops.txt', { required: ['stop_id'] })) {
    const inherited = areas.get(row.get('parent_station'));
    if (inherited !== undefined) entryOf(areas, row.get('stop_id'), () => inherited);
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
