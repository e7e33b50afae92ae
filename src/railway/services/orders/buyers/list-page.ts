/**
 * The stored form of a buyer's order list: JSON pages in the key-value store under `railkv/orders/BUYER/N`.
 *
 * A page must fit in a value of 64 KiB, however high the railway sets its daily limits. Among the events that count towards a
 * daily limit (cancelled or expired orders, and refunds without a fee), only the newest are therefore stored individually. Older
 * events are stored as a count per quarter of an hour. The daily totals stay exact, because midnight falls on a quarter of an
 * hour in every time zone.
 */

import { z } from 'zod';
import { field, parseJson } from '../../../../env/json.js';
import { serviceKey } from '../../../../rules/cluster/service-records.js';

export const PAGE_ORDERS = 50;
/** The maximum number of orders on page 0. Adding another one moves the older half to an archived page. */
export const NEWEST_ORDERS_MAX = 2 * PAGE_ORDERS;
/** How long a refund without a fee is remembered. Such refunds are limited per calendar day, so this must exceed any day's length. */
export const FREE_KEPT_MS = 48 * 3_600_000;

const SINGLE_EVENTS_MAX = 16;
/** The highest limit on unpaid orders that the rules accept. */
const OPEN_MAX = 1_000;
const QUARTER_MS = 15 * 60_000;
/** The stored word for the outcome `exempt`. */
const STORED_EXEMPT = 'bought';

/** Pairs of a quarter of an hour since the epoch and the number of events in it. */
const counts = z.array(z.tuple([z.int(), z.int().min(1).max(10_000)])).default([]);

const pageSchema = z.object({
  /** The number of pages that were ever archived. Like all fields but `orders`, it is used only on page 0. */
  full: z.int().min(0).default(0),
  /** The archived pages up to this number are deleted. Later ones may be deleted too. */
  deleted: z.int().min(0).default(0),
  orders: z.array(
    z.object({
      reference: z.string(),
      placedMs: z.number(),
      /**
       * The outcome of the order's seat hold, cached so that limit checks need not read the order again. `dropped` means cancelled
       * or expired. `exempt` means that the order counts towards no limit, for example because it was sold, was replaced by a
       * correction, or is paid through a linked order.
       */
      end: z
        .enum([STORED_EXEMPT, 'dropped'])
        .transform((end) => (end === STORED_EXEMPT ? 'exempt' : end))
        .optional(),
      /** When the order leaves the waitlist at the latest. */
      waitUntilMs: z.number().optional(),
    }),
  ),
  /** The positions of the archived orders that may still await payment. The buyer's first order has position 0. */
  open: z.array(z.int().min(0)).default([]),
  /** When each archived order that was cancelled or has expired was placed, for as long as it counts towards the daily limit. */
  droppedMs: z.array(z.number()).default([]),
  droppedCounts: counts,
  /** The buyer's recent refunds without a fee, oldest first. The reference is empty for a refund that was stored only as a count. */
  free: z.array(z.object({ reference: z.string(), atMs: z.number() })).default([]),
  freeCounts: counts,
});

export type PageContent = Readonly<Omit<z.output<typeof pageSchema>, 'droppedCounts' | 'freeCounts'>>;
export type ListedOrder = PageContent['orders'][number];
export type FreeRefund = PageContent['free'][number];

export const EMPTY_PAGE: PageContent = { full: 0, deleted: 0, orders: [], open: [], droppedMs: [], free: [] };

/**
 * The empty page 0 that an erasure leaves for a while. A write of a list has no request record, so a delayed duplicate of the first
 * one would find the key absent again, and recreate the list. The time makes each such page differ from an earlier one.
 */
export const encodeErasedPage = (erasedMs: number): string => JSON.stringify({ orders: [], erasedMs });

export const isErasedPage = (value: Uint8Array): boolean => field(parseJson(value), 'erasedMs') !== undefined;

/** Returns undefined if the value is not a valid page. */
export function decodePage(value: Uint8Array): PageContent | undefined {
  const parsed = pageSchema.safeParse(parseJson(value));
  if (!parsed.success) return undefined;
  const { droppedCounts, freeCounts, ...page } = parsed.data;
  return {
    ...page,
    droppedMs: [...timesOf(droppedCounts), ...page.droppedMs],
    free: [...timesOf(freeCounts).map((atMs) => ({ reference: '', atMs })), ...page.free],
  };
}

const toStored = (order: ListedOrder): object =>
  order.end === 'exempt' ? { ...order, end: STORED_EXEMPT } : order;

export const encodeArchivedPage = (orders: readonly ListedOrder[]): string =>
  JSON.stringify({ orders: orders.map(toStored) });

/** Encodes page 0. */
export function encodePage({ full, deleted, orders, open, droppedMs, free }: PageContent): string {
  const droppedCounts = countsOf(droppedMs.slice(0, -SINGLE_EVENTS_MAX));
  const freeCounts = countsOf(free.slice(0, -SINGLE_EVENTS_MAX).map(({ atMs }) => atMs));
  return JSON.stringify({
    full,
    orders: orders.map(toStored),
    open: open.slice(-OPEN_MAX),
    droppedMs: droppedMs.slice(-SINGLE_EVENTS_MAX),
    free: free.slice(-SINGLE_EVENTS_MAX),
    ...(deleted > 0 && { deleted }),
    ...(droppedCounts.length > 0 && { droppedCounts }),
    ...(freeCounts.length > 0 && { freeCounts }),
  });
}

function countsOf(timesMs: readonly number[]): [number, number][] {
  const byQuarter = Map.groupBy(timesMs, (atMs) => Math.floor(atMs / QUARTER_MS));
  return Array.from(byQuarter, ([quarter, { length }]) => [quarter, length]);
}

const timesOf = (pairs: readonly (readonly [number, number])[]): number[] =>
  pairs.flatMap(([quarter, count]) => Array<number>(count).fill(quarter * QUARTER_MS));

const PREFIX = serviceKey('orders/');

export const pageKey = (buyer: string, page: number): string => `${PREFIX}${buyer}/${page}`;

/** The key range of all lists. '0' is the character after '/'. */
export const ALL_PAGES = { from: PREFIX, to: `${PREFIX.slice(0, -1)}0` } as const;

/** The key range of one buyer's pages. It also has pages of other buyers, because a buyer's name may contain a slash. */
export const pagesAround = (buyer: string): { readonly from: string; readonly to: string } => ({
  from: `${PREFIX}${buyer}/0`,
  to: `${PREFIX}${buyer}/:`, // ':' is the character after '9'
});

/** Splits a key from the range `ALL_PAGES`. Returns undefined if it is not the key of a page. */
export function parsePageKey(key: string): { readonly buyer: string; readonly page: number } | undefined {
  const [, buyer, page] = /^(.+)\/(0|[1-9]\d*)$/.exec(key.slice(PREFIX.length)) ?? [];
  return buyer === undefined ? undefined : { buyer, page: Number(page) };
}
