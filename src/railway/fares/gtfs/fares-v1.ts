/**
 * Reads GTFS-Fares v1 (GTFS reference, fare_attributes.txt and fare_rules.txt). A rule applies if its route, origin zone and
 * destination zone match the journey, where an empty field matches anything. The rules of one fare that have a contains_id apply
 * together, if they name exactly the zones in which the train calls during the journey.
 */
import { plural } from '../../../text/format.js';
import type { FeedSource } from '../../timetable/feed-source.js';
import {
  conditionColumns,
  type FareRules,
  type Leg,
  type NoPrice,
  type Price,
  priceOf,
  RuleIndex,
  readFareFile,
  unmetCondition,
} from './fare-rules.js';

const RULE_COLUMNS = ['fare_id', 'route_id', 'origin_id', 'destination_id', 'contains_id'];

interface Fare {
  /** Empty if the fare is valid with every agency. */
  readonly agency: string;
  readonly price: Price | NoPrice;
}

interface Rule {
  readonly fare: string;
  readonly contains: string;
  readonly problem: NoPrice | undefined;
}

/** @returns undefined if the feed has no v1 fares */
export async function readFaresV1(feed: FeedSource): Promise<FareRules | undefined> {
  const fares = await readAttributes(feed);
  if (fares.size === 0) return undefined;
  const { index, ruled } = await readRules(feed);
  // A fare without rules is a flat fare for all journeys of its agency. But if the agency also has fares with rules, the fare
  // without rules could be the price of a travel pass, so it is not used.
  const agencies = new Set([...ruled].flatMap((id) => (fares.get(id) ?? []).map(({ agency }) => agency)));
  const unused: string[] = [];
  for (const [id, rows] of fares) {
    if (ruled.has(id)) continue;
    const isAlone = ({ agency }: Fare): boolean =>
      agency === '' ? ruled.size === 0 : !agencies.has(agency) && !agencies.has('');
    if (rows.every(isAlone)) index.add('', '', '', { fare: id, contains: '', problem: undefined });
    else unused.push(id);
  }
  const [zones, agencyOf] = [await readZones(feed), await readRouteAgencies(feed)];
  const zoneAt = ({ stops }: Leg, at: number): string => zones.get(stops[at] ?? '') ?? '';
  return {
    prices: [...fares.values()].flat().map(({ price }) => price),
    leftOut:
      unused.length === 0
        ? []
        : [`${plural(unused.length, 'fare')} that no row of fare_rules.txt names, such as ${unused[0]}`],
    match(leg) {
      const rules = index.find([leg.route, ''], [zoneAt(leg, leg.from), ''], [zoneAt(leg, leg.to), '']);
      const agency = agencyOf.get(leg.route) ?? '';
      return rules
        .filter((rule) => rule.contains === '' || containsExactly(rules, rule.fare, zonesOf(leg, zones)))
        .flatMap(({ fare, problem }) =>
          (fares.get(fare) ?? [{ agency: '', price: { why: `fare ${fare} is not in fare_attributes.txt` } }])
            .filter((each) => each.agency === '' || agency === '' || each.agency === agency)
            .map(({ price }) => problem ?? price),
        );
    },
  };
}

const zonesOf = ({ stops, from, to }: Leg, zones: ReadonlyMap<string, string>): ReadonlySet<string> =>
  new Set(stops.slice(from, to + 1).map((stop) => zones.get(stop) ?? ''));

function containsExactly(rules: readonly Rule[], fare: string, zones: ReadonlySet<string>): boolean {
  const named = new Set(
    rules.flatMap((rule) => (rule.fare === fare && rule.contains ? [rule.contains] : [])),
  );
  return named.size === zones.size && [...named].every((zone) => zones.has(zone));
}

/** Returns the rows of each fare_id. An id that is defined twice keeps both rows, so that different prices conflict. */
async function readAttributes(feed: FeedSource): Promise<ReadonlyMap<string, readonly Fare[]>> {
  const fares = new Map<string, Fare[]>();
  const required = ['fare_id', 'price', 'currency_type'];
  for await (const row of readFareFile(feed, 'fare_attributes.txt', { required }))
    fares.getOrInsert(row.get('fare_id'), []).push({
      agency: row.get('agency_id'),
      price: priceOf(row.get('price'), row.get('currency_type'), `fare_attributes.txt:${row.line}`),
    });
  return fares;
}

async function readRules(
  feed: FeedSource,
): Promise<{ readonly index: RuleIndex<Rule>; readonly ruled: ReadonlySet<string> }> {
  const index = new RuleIndex<Rule>();
  const ruled = new Set<string>();
  let conditions: readonly string[] = [];
  const onHeader = (columns: readonly string[]): void => {
    conditions = conditionColumns(columns, RULE_COLUMNS);
  };
  for await (const row of readFareFile(feed, 'fare_rules.txt', { required: ['fare_id'], onHeader })) {
    ruled.add(row.get('fare_id'));
    index.add(row.get('route_id'), row.get('origin_id'), row.get('destination_id'), {
      fare: row.get('fare_id'),
      contains: row.get('contains_id'),
      problem: unmetCondition(row, conditions, `fare_rules.txt:${row.line}`),
    });
  }
  return { index, ruled };
}

/** Returns the zone of each stop_id. A platform without a zone is in the zone of its station. */
async function readZones(feed: FeedSource): Promise<ReadonlyMap<string, string>> {
  const zones = new Map<string, string>();
  const parents = new Map<string, string>();
  for await (const row of readFareFile(feed, 'stops.txt', { required: ['stop_id'] })) {
    if (row.get('zone_id') === '') parents.set(row.get('stop_id'), row.get('parent_station'));
    else if (!zones.has(row.get('stop_id'))) zones.set(row.get('stop_id'), row.get('zone_id'));
  }
  for (const [stop, parent] of parents) zones.set(stop, zones.get(parent) ?? '');
  return zones;
}

async function readRouteAgencies(feed: FeedSource): Promise<ReadonlyMap<string, string>> {
  const agencies = new Map<string, string>();
  for await (const row of readFareFile(feed, 'routes.txt', { required: ['route_id'] }))
    agencies.set(row.get('route_id'), row.get('agency_id'));
  return agencies;
}
