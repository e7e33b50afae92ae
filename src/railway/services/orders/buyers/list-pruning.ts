/**
 * The pass that keeps the buyers' order lists from growing: it drops the references to retired runs, and deletes the pages that become
 * empty. `railkv archive` runs it after it has retired runs.
 *
 * Every write is conditional on the value that was read, so an order that is placed meanwhile is never lost. A page that has changed
 * is left to the next pass. The pass can therefore be interrupted, repeated or run twice at the same time.
 */
import type { CallOptions, KvApi, RunKey, TicketsApi } from '../../../../client/index.js';
import { RailkvError } from '../../../../proto/errors.js';
import { parseOrderReference } from '../../../../rules/orders/order-reference.js';
import {
  ALL_PAGES,
  decodePage,
  encodePage,
  FREE_KEPT_MS,
  isErasedPage,
  type ListedOrder,
  NEWEST_ORDERS_MAX,
  type PageContent,
  pageKey,
  parsePageKey,
} from './list-page.js';

/** The number of pages that are pruned concurrently, so that their writes share log entries. */
const CONCURRENCY = 64;

export interface PruneOptions {
  /** Only runs with an earlier date (`YYYY-MM-DD`) are looked up. References to later runs are kept. */
  readonly before: string;
  readonly nowMs: number;
  /** Applies to each call to the cluster. */
  readonly call?: CallOptions;
  /** Called with the number of lists that have been read. */
  readonly onProgress?: (lists: number) => void;
}

export interface PrunedLists {
  /** The number of lists that were read. */
  lists: number;
  /** The number of references that were dropped. */
  dropped: number;
  /** The number of lists that were deleted because they had become empty. */
  deleted: number;
}

interface Client {
  readonly kv: Pick<KvApi, 'get' | 'scan' | 'compareAndSet' | 'compareAndDelete'>;
  readonly tickets: Pick<TicketsApi, 'run'>;
}

/**
 * @param client Needs the role `operator` or `service`.
 * @throws RailkvError if a page cannot be read or written. A run that cannot be read only keeps its references.
 */
export async function pruneBuyerLists(client: Client, options: PruneOptions): Promise<PrunedLists> {
  const pass = new Pass(client, options);
  const batch: { key: string; value: Uint8Array }[] = [];
  const flush = async (): Promise<void> => {
    await Promise.all(batch.splice(0).map(({ key, value }) => pass.prune(key, value)));
    options.onProgress?.(pass.result.lists);
  };
  for await (const pair of client.kv.scan({ ...options.call, ...ALL_PAGES, read: 'linearizable' }))
    if (batch.push(pair) === CONCURRENCY) await flush();
  await flush();
  return pass.result;
}

class Pass {
  readonly result: PrunedLists = { lists: 0, dropped: 0, deleted: 0 };
  readonly #retired = new Map<string, Promise<boolean>>();

  constructor(
    private readonly client: Client,
    private readonly options: PruneOptions,
  ) {}

  async prune(key: string, value: Uint8Array): Promise<void> {
    const at = parsePageKey(key);
    const page = decodePage(value);
    if (at === undefined || page === undefined || isErasedPage(value)) return;
    if (at.page === 0) await this.#pruneNewest(at.buyer, value, page);
    else await this.#pruneArchived(key, value, page);
  }

  /** An archived page is deleted whole or not at all, because page 0 refers to its orders by position. */
  async #pruneArchived(key: string, expected: Uint8Array, { orders }: PageContent): Promise<boolean> {
    if ((await this.#kept(orders)).length > 0) return false;
    const { swapped, value } = await this.client.kv.compareAndDelete(key, expected, this.options.call);
    if (swapped) this.result.dropped += orders.length;
    return value === undefined;
  }

  async #pruneNewest(buyer: string, expected: Uint8Array, page: PageContent): Promise<void> {
    const { call, nowMs } = this.options;
    this.result.lists += 1;
    let { deleted } = page;
    while (deleted < page.full && (await this.#isGone(pageKey(buyer, deleted + 1)))) deleted += 1;
    const kept = await this.#kept(page.orders);
    // Do not remove single orders from a full page. A service may be archiving its older half, and all services that archive it
    // must write the same orders.
    const orders = page.orders.length >= NEWEST_ORDERS_MAX && kept.length > 0 ? page.orders : kept;
    const free = page.free.filter(({ atMs }) => nowMs - atMs < FREE_KEPT_MS);
    const isEmpty = orders.length === 0 && free.length === 0 && deleted === page.full;
    if (!isEmpty && orders.length === page.orders.length && deleted === page.deleted) return;
    const { kv } = this.client;
    const key = pageKey(buyer, 0);
    const { swapped } = isEmpty
      ? await kv.compareAndDelete(key, expected, call)
      : await kv.compareAndSet(
          key,
          { expected, value: encodePage({ ...page, deleted, orders, free }) },
          call,
        );
    if (!swapped) return;
    this.result.dropped += page.orders.length - orders.length;
    if (isEmpty) this.result.deleted += 1;
  }

  /** Prunes an archived page, and returns true if it does not exist afterwards. */
  async #isGone(key: string): Promise<boolean> {
    const found = await this.client.kv.get(key, { ...this.options.call, read: 'linearizable' });
    if (found === undefined) return true;
    const page = decodePage(found.value);
    return page !== undefined && (await this.#pruneArchived(key, found.value, page));
  }

  async #kept(orders: readonly ListedOrder[]): Promise<ListedOrder[]> {
    const kept: ListedOrder[] = [];
    for (const order of orders) {
      const run = parseOrderReference(order.reference);
      if (run === undefined || run.date >= this.options.before || !(await this.#isRetired(run)))
        kept.push(order);
    }
    return kept;
  }

  #isRetired({ line, train, date }: RunKey): Promise<boolean> {
    const name = JSON.stringify([line, train, date]);
    const known =
      this.#retired.get(name) ??
      this.client.tickets.run({ line, train, date }, { ...this.options.call, read: 'linearizable' }).then(
        () => false,
        (error: unknown) => {
          if (error instanceof RailkvError) return error.reason === 'RUN_RETIRED';
          throw error;
        },
      );
    this.#retired.set(name, known);
    return known;
  }
}
