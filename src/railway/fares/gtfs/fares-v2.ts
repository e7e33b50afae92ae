/**
 * Reads the part of GTFS-Fares v2 that prices one leg for the default rider category (GTFS reference, fare_leg_rules.txt).
 *
 * The meaning of an empty network or area depends on the file. With a rule_priority column, it matches anything, and the rules with
 * the highest priority apply. Without that column, it matches only networks or areas that no rule names in the same column.
 * An empty timeframe always matches. A rule whose timeframe does not hold is ignored.
 *
 * A rule with an unknown id may be meant for any id. It leaves a journey without a fare, unless the journey has a rule that it could not replace.
 */
import { plural } from '../../../text/format.js';
import { columnName } from '../../../text/table-form.js';
import { wholeNumber } from '../../../text/whole-number.js';
import type { FeedSource } from '../../timetable/feed-source.js';
import { type Groups, readAreas, readNetworks } from './fare-groups.js';
import { type Products, readProducts } from './fare-products.js';
import {
  conditionColumns,
  type FareRules,
  type NoPrice,
  type Price,
  RuleIndex,
  readFareFile,
  type SoldFares,
  UnknownIds,
  unmetCondition,
} from './fare-rules.js';
import { readTimeframes, type Timeframes } from './timeframes.js';

const KEYS = ['network_id', 'from_area_id', 'to_area_id'] as const;
const TIMEFRAMES = ['from_timeframe_group_id', 'to_timeframe_group_id'] as const;
const RULE_COLUMNS = [...KEYS, ...TIMEFRAMES, 'leg_group_id', 'fare_product_id', 'rule_priority'];
/** The files with rules for journeys of several legs. These rules never apply, because an order is for one train. */
const TRANSFER_FILES = ['fare_transfer_rules.txt', 'fare_leg_join_rules.txt'];

/** Stands for the id of a rule that may be meant for any network or area. No id has this character. */
const ANY = '\0';

interface Rule {
  readonly ids: ByKey<string>;
  readonly priority: number;
  /** The timeframe groups of the departure and the arrival. An empty one always holds. */
  readonly during: readonly string[];
  readonly prices: readonly (Price | NoPrice)[];
}

/** A value, or a list of values, for each of `KEYS`. */
type ByKey<T> = readonly [network: T, from: T, to: T];

/** @returns undefined if the feed has no v2 leg rules */
export async function readFaresV2(feed: FeedSource, sold: SoldFares): Promise<FareRules | undefined> {
  if (!feed.has('fare_leg_rules.txt')) return undefined;
  const unknown = new UnknownIds();
  const { products, forOthers } = await readProducts(feed, sold, unknown);
  const timeframes = await readTimeframes(feed);
  const [areas, networks] = [await readAreas(feed, unknown), await readNetworks(feed, unknown)];
  const find = await readLegRules(
    feed,
    { products, timeframes, groups: [networks, areas, areas], unknown },
    sold,
  );
  if (find === undefined) return undefined;
  const [strayStops, strayRoutes] = [areas.doubtsOfMembers(), networks.doubtsOfMembers()];
  return {
    prices: [...products].flatMap(([id, prices]) => (sold.fareProduct?.includes(id) === false ? [] : prices)),
    unmatchedRows: unknown.list(),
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
      const [origin = '', destination = ''] = [stops[from], stops[to]];
      const stray = strayRoutes.get(route) ?? strayStops.get(origin) ?? strayStops.get(destination);
      if (stray !== undefined) return [stray];
      const ends = [
        { stop: origin, atMs: departureMs },
        { stop: destination, atMs: arrivalMs },
      ];
      const holds = ({ during }: Rule): boolean =>
        ends.every(
          ({ stop, atMs }, end) =>
            !during[end] || atMs === undefined || timeframes.includes(during[end], stop, atMs),
        );
      return find([networks.of(route), areas.of(origin), areas.of(destination)], holds).flatMap(
        ({ during, prices }) =>
          ends.some(({ atMs }, end) => during[end] && atMs === undefined) ? [NO_TIME] : prices,
      );
    },
  };
}

const NO_TIME: NoPrice = { why: 'the fare depends on a timeframe, and the time of the journey is unknown' };

/** Returns the rules that apply to a journey with these networks and areas. */
type FindRules = (journey: ByKey<readonly string[]>, holds: (rule: Rule) => boolean) => readonly Rule[];

interface Definitions {
  readonly products: Products;
  readonly timeframes: Timeframes;
  readonly groups: ByKey<Groups>;
  readonly unknown: UnknownIds;
}

/** @returns undefined if there are no rules */
async function readLegRules(
  feed: FeedSource,
  { products, timeframes, groups, unknown }: Definitions,
  { fareProduct }: SoldFares,
): Promise<FindRules | undefined> {
  const index = new RuleIndex<Rule>();
  const doubts = new Doubts();
  const named: ByKey<Set<string>> = [new Set(), new Set(), new Set()];
  const timed = new Set<Rule>();
  const namedTimeframes = new Set<string>();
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
    const prices = products.get(product) ?? [
      unknown.add(at, 'fare_product_id', product, 'fare_products.txt'),
    ];
    const during = TIMEFRAMES.map((column) => row.get(column));
    const lacking = during.find((group) => group !== '' && !timeframes.has(group));
    const problem =
      priority === undefined
        ? { why: `${at}: rule_priority is not a whole number` }
        : lacking === undefined
          ? unmetCondition(row, header.conditions, at)
          : unknown.add(at, 'timeframe_group_id', lacking, 'timeframes.txt');
    const ids = byKey((key) => row.get(KEYS[key]));
    const doubtful = byKey((key) => groups[key].doubtOfGroup(ids[key], at));
    byKey((key) => named[key].add(ids[key]));
    for (const group of during) namedTimeframes.add(group);
    if (fareProduct?.includes(product) === false && products.has(product)) continue;
    const rule = {
      ids,
      priority: priority ?? Number.POSITIVE_INFINITY,
      during: lacking === undefined ? during : [],
      prices: problem === undefined || prices.length === 0 ? prices : [problem],
    };
    index.add(...ids, rule);
    if (rule.during.some((group) => group !== '')) timed.add(rule);
    const doubt = doubtful.find((each) => each !== undefined);
    if (doubt !== undefined)
      doubts.add(
        byKey((key) => (doubtful[key] ? ANY : ids[key])),
        rule,
        doubt,
      );
  }
  if (named[0].size === 0) return undefined;
  for (const { group, meant, at } of timeframes.misspelt(namedTimeframes)) {
    const doubt = unknown.add(at, 'timeframe_group_id', group, `fare_leg_rules.txt, which has "${meant}"`);
    for (const rule of timed)
      if (rule.during.includes(meant))
        doubts.add(
          rule.ids,
          { ...rule, during: rule.during.map((each) => (each === meant ? group : each)) },
          doubt,
        );
  }
  const find = header.hasPriorities ? byPriority(index) : byExactness(index, named);
  return (journey, holds) => {
    const rules = find(journey, holds);
    const doubt = doubts
      .find(journey)
      .find((each) => holds(each) && !rules.some((rule) => withstands(rule, each)));
    return doubt === undefined ? rules : [doubt];
  };
}

const byKey = <T>(of: (key: 0 | 1 | 2) => T): ByKey<T> => [of(0), of(1), of(2)];

const byPriority =
  (index: RuleIndex<Rule>): FindRules =>
  (journey, holds) => {
    const rules = index.find(...byKey((key) => [...journey[key], ''])).filter(holds);
    const highest = rules.reduce((max, { priority }) => Math.max(max, priority), Number.NEGATIVE_INFINITY);
    return rules.filter(({ priority }) => priority === highest);
  };

const byExactness =
  (index: RuleIndex<Rule>, named: ByKey<ReadonlySet<string>>): FindRules =>
  (journey, holds) => {
    const exact = index.find(...journey).filter(holds);
    if (exact.length > 0) return exact;
    return index
      .find(...byKey((key) => journey[key].map((id) => (named[key].has(id) ? id : ''))))
      .filter(holds);
  };

/** Whether a rule has a higher priority than a doubtful one, or the same priority and at least as many conditions. */
const withstands = (rule: Rule, doubt: Rule): boolean =>
  rule.priority > doubt.priority ||
  (rule.priority === doubt.priority &&
    doubt.ids.every((id, key) => id === '' || rule.ids[key] !== '') &&
    doubt.during.every((group, end) => group === '' || Boolean(rule.during[end])));

/** The rules as they may have been meant. Equal ones are kept once, so that a lost file does not make every search visit all rules. */
class Doubts {
  readonly #index = new RuleIndex<Rule>();
  readonly #added = new Set<string>();

  add(ids: ByKey<string>, { priority, during }: Rule, why: NoPrice): void {
    const key = JSON.stringify([ids, priority, during]);
    if (!this.#added.has(key)) this.#index.add(...ids, { ids, priority, during, prices: [why] });
    this.#added.add(key);
  }

  find(journey: ByKey<readonly string[]>): readonly Rule[] {
    return this.#added.size === 0 ? [] : this.#index.find(...byKey((key) => [...journey[key], '', ANY]));
  }
}
