/** Reads the prices of GTFS-Fares v2 for the default rider category and the medium that is sold (GTFS reference, fare_products.txt). */
import type { FeedSource } from '../../timetable/feed-source.js';
import { TimetableError } from '../../timetable/finding.js';
import {
  type NoPrice,
  type Price,
  priceOf,
  readFareFile,
  type SoldFares,
  type UnknownIds,
} from './fare-rules.js';

/**
 * The prices of each fare_product_id for the default rider category. The list is empty for a product that only other riders can
 * buy.
 */
export type Products = ReadonlyMap<string, readonly (Price | NoPrice)[]>;

/** @throws TimetableError if the feed lacks a product or a medium that is sold */
export async function readProducts(
  feed: FeedSource,
  { fareProduct, fareMedium }: SoldFares,
  unknown: UnknownIds,
): Promise<{ products: Products; forOthers: number }> {
  const isDefault = new Map<string, boolean>();
  for await (const row of readFareFile(feed, 'rider_categories.txt', { required: ['rider_category_id'] }))
    isDefault.set(row.get('rider_category_id'), row.get('is_default_fare_category') === '1');
  const listedMedia = new Set<string>();
  if (fareMedium !== undefined)
    for await (const row of readFareFile(feed, 'fare_media.txt', { required: ['fare_media_id'] }))
      listedMedia.add(row.get('fare_media_id'));
  const offers = new Map<string, Offer>();
  const media = new Set<string>();
  let forOthers = 0;
  const required = ['fare_product_id', 'amount', 'currency'];
  for await (const row of readFareFile(feed, 'fare_products.txt', { required })) {
    const offer = offers.getOrInsert(row.get('fare_product_id'), { prices: [] });
    const [medium, rider, at] = [
      row.get('fare_media_id'),
      row.get('rider_category_id'),
      `fare_products.txt:${row.line}`,
    ];
    if (medium !== '') media.add(medium);
    if (rider === '' || isDefault.get(rider) === true) {
      offer.prices.push({ medium, rider, price: priceOf(row.get('amount'), row.get('currency'), at) });
      if (medium !== '' && medium !== fareMedium && listedMedia.size > 0 && !listedMedia.has(medium))
        offer.unknownMedium = unknown.add(at, 'fare_media_id', medium, 'fare_media.txt');
    } else if (isDefault.size > 0 && !isDefault.has(rider))
      offer.unknownRider = unknown.add(at, 'rider_category_id', rider, 'rider_categories.txt');
    else forOthers += 1;
  }
  for (const id of fareProduct ?? []) checkListed('fare_product_id', id, [...offers.keys()]);
  if (fareMedium !== undefined) checkListed('fare_media_id', fareMedium, [...media]);
  return {
    products: new Map([...offers].map(([id, offer]) => [id, pricesFor(fareMedium, offer)])),
    forOthers,
  };
}

interface Offer {
  readonly prices: { readonly medium: string; readonly rider: string; readonly price: Price | NoPrice }[];
  unknownMedium?: NoPrice;
  unknownRider?: NoPrice;
}

/**
 * A price without a medium applies unless the product has a price for the medium that is sold. A row with an unknown id may be
 * meant for that medium or for the default rider, unless another row names them.
 */
function pricesFor(
  sold: string | undefined,
  { prices, unknownMedium, unknownRider }: Offer,
): (Price | NoPrice)[] {
  const wanted = prices.some(({ medium }) => medium === sold) ? sold : '';
  if (unknownMedium !== undefined && wanted === '') return [unknownMedium];
  const found = prices.filter(({ medium }) => sold === undefined || medium === wanted);
  if (unknownRider !== undefined && found.every(({ rider }) => rider === '')) return [unknownRider];
  return found.map(({ price }) => price);
}

const IDS_SHOWN_MAX = 10;

function checkListed(column: string, id: string, ids: readonly string[]): void {
  if (ids.includes(id)) return;
  const others = ids.length === 0 ? '' : `: use one such as ${ids.slice(0, IDS_SHOWN_MAX).join(', ')}`;
  throw new TimetableError(`fare_products.txt has no ${column} "${id}"${others}`);
}
