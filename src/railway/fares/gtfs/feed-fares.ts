/**
 * Prices journeys from the fare files of a GTFS feed. A journey has a price only if every fare that applies to it gives the same
 * amount. Journey planners show the cheapest one, but the cheapest may be a child's fare, and a shop must not guess.
 *
 * GTFS has no classes, so a price applies to every class.
 */
import { createHash, type Hash } from 'node:crypto';
import { formatAmount } from '../../../client/currency.js';
import { plural } from '../../../text/format.js';
import { type FeedSource, openFeed } from '../../timetable/feed-source.js';
import { TimetableError } from '../../timetable/finding.js';
import type { FareRules, Leg, LegTimes, NoPrice, Price, SoldFares, UnmatchedRow } from './fare-rules.js';
import { readFaresV1 } from './fares-v1.js';
import { readFaresV2 } from './fares-v2.js';
import { FeedJourneys, type Journey, type TrainLeg } from './feed-journeys.js';

export interface FeedFares {
  readonly version: 1 | 2;
  readonly currency: string;
  /** The parts of the feed's fares that are not used, one sentence each. */
  readonly leftOut: readonly string[];
  /** The rows with an id that the feed does not define. The journeys that they may mean have no fare. */
  readonly unmatchedRows: readonly UnmatchedRow[];
  /** The names of the stations at which the feed's trips call. */
  readonly stations: readonly string[];
  /** The hash of the files that were read, and of the choice of products. */
  readonly hash: string;
  /** Describes an instant by its time of day, by which a trip is found, and by its timeframes. */
  calendarAt(atMs: number): string;
  /** Returns one passenger's fare, or why the journey has none. The result is undefined for a journey of another timetable. */
  of(journey: Journey): Price | NoPrice | undefined;
}

/** A file whose name only resembles one of these is an error, because ignoring a misnamed fare file could change prices. */
const FARE_FILES = [
  'fare_attributes.txt',
  'fare_rules.txt',
  'fare_products.txt',
  'fare_leg_rules.txt',
  'stop_areas.txt',
  'route_networks.txt',
  'rider_categories.txt',
  'timeframes.txt',
];

/**
 * @param path A folder or a zip archive.
 * @returns undefined if the feed has no fares
 * @throws TimetableError if the feed or a fare file is malformed, or no price is usable
 */
export async function readFeedFares(path: string, sold: SoldFares = {}): Promise<FeedFares | undefined> {
  const hash = createHash('sha256').update(JSON.stringify([sold.fareProduct, sold.fareMedium]));
  using feed = hashing(await openFeed(path, sold.faresEncoding), hash);
  const misnamed = FARE_FILES.find((file) => feed.isMisnamed(file));
  if (misnamed !== undefined) throw new TimetableError(feed.missing(misnamed));
  const v2 = await readFaresV2(feed, sold);
  const rules = v2 ?? (await readFaresV1(feed));
  if (rules !== undefined && v2 === undefined && (sold.fareProduct ?? sold.fareMedium) !== undefined)
    throw new TimetableError(
      'a fare product or medium is named, but the feed has only GTFS-Fares v1, which has neither',
    );
  if (rules === undefined) return undefined;
  const fares = await faresOf(feed, rules, v2 === undefined ? 1 : 2);
  return { ...fares, hash: hash.digest('hex') };
}

const UNKNOWN_IDS_SHOWN_MAX = 10;

export function describeUnknownIds({ unmatchedRows }: FeedFares): string[] {
  const more = unmatchedRows.length - UNKNOWN_IDS_SHOWN_MAX;
  return [
    ...unmatchedRows
      .slice(0, UNKNOWN_IDS_SHOWN_MAX)
      .map(
        ({ at, why }) =>
          `${at}: ${why}, so the journeys that the row may mean have no fare: correct or remove it`,
      ),
    ...(more > 0 ? [`railkv fares check lists ${plural(more, 'more unknown id')}`] : []),
  ];
}

/** Adds each file that is read to its end to `hash`. A partial read is left out, because its length depends on timing. */
const hashing = (feed: FeedSource, hash: Hash): FeedSource => ({
  ...feed,
  async *read(file) {
    const content = createHash('sha256');
    for await (const chunk of feed.read(file)) {
      content.update(chunk);
      yield chunk;
    }
    hash.update(file).update(content.digest());
  },
});

async function faresOf(feed: FeedSource, rules: FareRules, version: 1 | 2): Promise<Omit<FeedFares, 'hash'>> {
  const prices = rules.prices.filter((price) => 'amount' in price);
  const currency = commonestCurrency(prices);
  if (currency === undefined) {
    const [first] = rules.prices.filter((price) => 'why' in price);
    const why = first?.why ?? 'fare_products.txt has no price for the default rider category';
    throw new TimetableError(`no fare of the feed has a usable price: ${why}`);
  }
  const foreign = prices.filter((price) => price.currency !== currency).length;
  const journeys = await FeedJourneys.read(feed);
  return {
    version,
    currency,
    unmatchedRows: rules.unmatchedRows ?? [],
    stations: journeys.stationNames(),
    leftOut: [
      ...rules.leftOut,
      ...(foreign === 0 ? [] : [`${plural(foreign, 'price')} in other currencies than ${currency}`]),
    ],
    calendarAt: (atMs) => `${journeys.timeOfDay(atMs)} ${rules.calendarAt?.(atMs) ?? ''}`,
    of(journey) {
      const legs = journeys.legsOf(journey);
      if (legs.length === 0) return undefined;
      const times = { departureMs: journey.from.departureMs, arrivalMs: journey.to.arrivalMs };
      return agreedPrice(
        legs.map((leg) => priceOfLeg(rules, leg, times, currency)),
        currency,
      );
    },
  };
}

const NO_RULE: NoPrice = { why: 'no fare rule of the feed applies' };

/** A journey across several trips of a through train costs the one fare that covers it on all their routes, or else the sum of their fares. */
function priceOfLeg(rules: FareRules, leg: TrainLeg, times: LegTimes, currency: string): Price | NoPrice {
  const priceOf = (each: Leg, at: LegTimes): Price | NoPrice => agreedPrice(rules.match(each, at), currency);
  const { sections = [] } = leg;
  const whole = priceOf(leg, times);
  const isSame = (other: Price | NoPrice): boolean =>
    'at' in whole ? 'at' in other && other.at === whole.at : whole !== NO_RULE;
  if (sections.every(({ route }) => isSame(priceOf({ ...leg, route }, times)))) return whole;
  const prices: Price[] = [];
  for (const section of sections) {
    const price = priceOf(section, {
      departureMs: section.from === leg.from ? times.departureMs : undefined,
      arrivalMs: section.to === leg.to ? times.arrivalMs : undefined,
    });
    if ('why' in price) return price;
    prices.push(price);
  }
  const amount = prices.reduce((sum, price) => sum + price.amount, 0);
  return { amount, currency, at: prices.map(({ at }) => at).join(' + ') };
}

function agreedPrice(found: readonly (Price | NoPrice)[], currency: string): Price | NoPrice {
  let agreed: Price | undefined;
  for (const price of found) {
    if ('why' in price) return price;
    if (price.currency !== currency)
      return {
        why: `${price.at}: the price is in ${price.currency}, and the other fares are in ${currency}`,
      };
    if (agreed !== undefined && agreed.amount !== price.amount)
      return { why: `two fares apply, ${describe(agreed)} and ${describe(price)}` };
    agreed ??= price;
  }
  return agreed ?? NO_RULE;
}

const describe = ({ amount, currency, at }: Price): string => `${formatAmount(amount, currency)} (${at})`;

/**
 * Returns the currency that most prices use, because the order service charges in only one currency. A tie goes to the currency
 * that the feed lists first.
 */
function commonestCurrency(prices: readonly Price[]): string | undefined {
  const byCurrency = Map.groupBy(prices, ({ currency }) => currency);
  return [...byCurrency].sort(([, a], [, b]) => b.length - a.length)[0]?.[0];
}
