/** What every system is asked to do: the workloads, in the order in which they are measured. */
import { InvalidArgumentError } from 'commander';
import { whole } from '../markdown.js';

interface WorkOf<Kind extends string> {
  /** For `--works`, and in JSON. */
  readonly name: string;
  readonly title: string;
  readonly kind: Kind;
  /** The number of requests in flight. */
  readonly atOnce: number;
  /** The requests that arrive in a second, in an open loop. `atOnce` is then a limit. */
  readonly rate?: number;
  /** The metric by which the systems are compared. */
  readonly by: 'perSecond' | 'p50Ms';
  /** Its measurements last this many times `--seconds`, because a single request may take seconds. */
  readonly durationFactor?: number;
}

/**
 * Sells a seat on one leg of a train: the seat count is decremented and an order is written, and no seat may be sold twice. The
 * sale is acknowledged once a quorum has it on disk.
 */
export interface SaleWork extends WorkOf<'sale'> {
  /** The number of trains. With 1, all buyers compete for the same train. */
  readonly trains: number;
  /** The number of railway lines. By default each train has its own. */
  readonly lines?: number;
}

/** A passenger's search for direct trains on a national timetable, answered as JSON over HTTP. */
export type SearchWork = WorkOf<'search'>;

/** A sale by an application without an SDK, which makes one plain gRPC call for each purchase. */
export type PlainSaleWork = WorkOf<'plain-sale'>;

/** Queries one node for the trains between two stations. */
export interface QueryWork extends WorkOf<'query'> {
  readonly read: 'stale' | 'linearizable';
}

/** One train's plan and seats, over the SDK. */
export interface SdkQueryWork extends WorkOf<'sdk-query'> {
  readonly read: QueryWork['read'];
  readonly trains: number;
}

/** A purchase on a train that is sold out. */
export type SoldOutWork = WorkOf<'sold-out'>;

/** An order that is placed, paid and notified: at least three durable writes, one after the other. `store-paid` is
 * only the database's part of it. */
export interface PaidWork extends WorkOf<'paid' | 'store-paid'> {
  /** The number of trains, each on its own railway line. */
  readonly trains: number;
}

/** A paid order through the gateway, for a random journey of a national timetable. */
export type NationalOrderWork = WorkOf<'paid-national'>;

/** An order that the order service refuses because no seat is left. */
export type PaidSoldOutWork = WorkOf<'paid-sold-out'>;

/**
 * On plain keys: a transaction that compares and writes two keys, a write that ends when its watcher has received it, or
 * acquiring and releasing a lock that all workers want.
 */
export type KeyWork = WorkOf<'txn' | 'watch' | 'lock'>;

export const WATCHERS = 1_000;

export type Work =
  | KeyWork
  | SaleWork
  | SearchWork
  | PlainSaleWork
  | QueryWork
  | SdkQueryWork
  | SoldOutWork
  | PaidWork
  | NationalOrderWork
  | PaidSoldOutWork;

/** The number of railway lines that a workload sells from. */
export const linesIn = (work: Work): number =>
  (work.kind === 'sale' ? work.lines : undefined) ?? ('trains' in work ? work.trains : 1);

const STORE_PAID = { kind: 'store-paid', by: 'perSecond', atOnce: 1_000, durationFactor: 2 } as const;
const PAID = { kind: 'paid', by: 'perSecond', durationFactor: 4 } as const;

/** The number of trains in the response to a query. */
export const TRAINS_AN_ANSWER = 16;

const nationalSale = (lines: number, trainsPerLine: number): SaleWork => ({
  name: 'trains',
  title: `${whole(lines * trainsPerLine)} trains on ${whole(lines)} lines, 256 buyers at once`,
  kind: 'sale',
  trains: lines * trainsPerLine,
  lines,
  atOnce: 256,
  by: 'perSecond',
});

export const WORKS: readonly Work[] = [
  {
    name: 'hot-256',
    title: 'hot train, 256 buyers at once',
    kind: 'sale',
    trains: 1,
    atOnce: 256,
    by: 'perSecond',
  },
  {
    name: 'hot-1000',
    title: 'hot train, 1,000 buyers at once',
    kind: 'sale',
    trains: 1,
    atOnce: 1_000,
    by: 'perSecond',
  },
  {
    name: 'lines',
    title: '40 lines, 256 buyers at once',
    kind: 'sale',
    trains: 40,
    atOnce: 256,
    by: 'perSecond',
  },
  {
    name: 'lines-400',
    title: '400 lines, 256 buyers at once',
    kind: 'sale',
    trains: 400,
    atOnce: 256,
    by: 'perSecond',
  },
  nationalSale(400, 9),
  {
    name: 'search',
    title: 'random searches over HTTP, 64 at once',
    kind: 'search',
    atOnce: 64,
    by: 'perSecond',
  },
  {
    name: 'plain',
    title: 'hot train, plain gRPC calls, 256 at once',
    kind: 'plain-sale',
    atOnce: 256,
    by: 'perSecond',
  },
  {
    name: 'stale',
    title: `queries of ${TRAINS_AN_ANSWER} trains through one node, stale`,
    kind: 'query',
    read: 'stale',
    atOnce: 256,
    by: 'perSecond',
  },
  {
    name: 'linearizable',
    title: `queries of ${TRAINS_AN_ANSWER} trains through one node, linearizable`,
    kind: 'query',
    read: 'linearizable',
    atOnce: 256,
    by: 'perSecond',
  },
  {
    name: 'sdk-queries',
    title: 'queries over the SDK, 256 at once',
    kind: 'sdk-query',
    read: 'stale',
    trains: 1,
    atOnce: 256,
    by: 'perSecond',
  },
  {
    name: 'sold-out',
    title: 'a train that is sold out, 256 at once',
    kind: 'sold-out',
    atOnce: 256,
    by: 'perSecond',
  },
  { name: 'alone', title: 'one buyer alone', kind: 'sale', trains: 1, atOnce: 1, by: 'p50Ms' },
  { name: 'txn', title: 'transactions on two keys, 256 at once', kind: 'txn', atOnce: 256, by: 'perSecond' },
  {
    name: 'watch',
    title: 'from a write to its watcher, 1,000 watchers',
    kind: 'watch',
    atOnce: 1,
    by: 'p50Ms',
  },
  { name: 'lock', title: 'handovers of one lock, 8 workers', kind: 'lock', atOnce: 8, by: 'perSecond' },
  {
    ...STORE_PAID,
    name: 'store-paid',
    title: "the store's part of a paid order, hot train, 1,000 at once",
    trains: 1,
  },
  {
    ...STORE_PAID,
    name: 'store-paid-400',
    title: "the store's part of a paid order, 400 lines, 1,000 at once",
    trains: 400,
  },
  { ...PAID, name: 'paid-256', title: 'paid and notified, hot train, 256 at once', trains: 1, atOnce: 256 },
  {
    ...PAID,
    name: 'paid-1000',
    title: 'paid and notified, hot train, 1,000 at once',
    trains: 1,
    atOnce: 1_000,
  },
  { ...PAID, name: 'paid-lines', title: 'paid and notified, 40 lines, 256 at once', trains: 40, atOnce: 256 },
  {
    ...PAID,
    name: 'paid-lines-400',
    title: 'paid and notified, 400 lines, 256 at once',
    trains: 400,
    atOnce: 256,
  },
  {
    name: 'paid-sold-out',
    title: 'sold out, through the order service, 256 at once',
    kind: 'paid-sold-out',
    atOnce: 256,
    by: 'perSecond',
  },
];

/** Fits a workload to the options. `atOnce` applies to the workloads that have 256 requests in flight, and to the store's part of a paid order. */
export function sized(
  work: Work,
  { lines, trains, atOnce }: { readonly lines: number; readonly trains: number; readonly atOnce?: number },
): Work {
  const chosen = work.name === 'trains' ? nationalSale(lines, trains) : work;
  if (atOnce === undefined || (chosen.atOnce !== 256 && chosen.kind !== 'store-paid')) return chosen;
  return {
    ...chosen,
    atOnce,
    title: chosen.title.replace(/(256|1,000)(?=( buyers)? at once)/, whole(atOnce)),
  };
}

/** Returns a parser for an option whose value is a comma-separated subset of `names`. It keeps the order of the value. */
export const among =
  (names: readonly string[]) =>
  (text: string): readonly string[] =>
    text.split(',').map((asked) => {
      const name = names.find((each) => each.toLowerCase() === asked.trim().toLowerCase());
      if (name === undefined)
        throw new InvalidArgumentError(`There is no ${asked}, but ${names.join(', ')}.`);
      return name;
    });
