/**
 * The index of each buyer's orders, stored as JSON pages in the key-value store under `railkv/orders/BUYER/N`.
 *
 * New orders are appended to page 0. When it is full, its older half is archived as page 1, 2 and so on. Page 0 keeps a short note of
 * each archived order that still counts towards the buyer's limits. An order is added right after its seats are held, so every listed order did exist. Only the
 * order's row has its current state, and listings omit a reference whose row has been deleted.
 */
import { z } from 'zod';
import type { CallOptions, RailkvClient } from '../../client/index.js';
import { RailkvError } from '../../proto/errors.js';
import { SERVICE_KEYS } from '../../proto/keys.js';

export const PAGE_ORDERS = 50;
/** The number of compare-and-set attempts. A buyer whose concurrent orders exhaust them gets SERVER_BUSY. */
const TRIES = 10;
/** How long a refund without a fee is remembered. Such refunds are limited per calendar day, so this must exceed any day's length. */
const FREE_KEPT_MS = 48 * 3_600_000;

const pageSchema = z.object({
  /** The number of archived pages. It is used only on page 0. */
  full: z.int().min(0).default(0),
  orders: z.array(
    z.object({
      reference: z.string(),
      placedMs: z.number(),
      /**
       * The outcome of the order's seat hold, cached so that limit checks need not read the order again. `dropped` means cancelled
       * or expired.
       */
      end: z.enum(['bought', 'dropped']).optional(),
    }),
  ),
  /** The positions of the archived orders that may still await payment. The buyer's first order has position 0. */
  open: z.array(z.int().min(0)).default([]),
  /** When each archived order that was cancelled or has expired was placed, for as long as it counts towards the daily limit. */
  droppedMs: z.array(z.number()).default([]),
  /** The buyer's recent refunds without a fee. */
  free: z.array(z.object({ reference: z.string(), atMs: z.number() })).default([]),
});

type Content = z.output<typeof pageSchema>;
export type ListedOrder = Content['orders'][number];

interface StoredPage extends Readonly<Content> {
  /** The stored bytes, for compare-and-set. Absent if the key does not exist yet. */
  readonly value?: Uint8Array;
}

/** Page 0, in which the positions of open archived orders are replaced by the orders themselves. */
export interface Page extends Omit<StoredPage, 'open'> {
  readonly open: readonly (ListedOrder & { readonly position: number })[];
}

/** The orders that a buyer's limits and idempotency keys are checked against. */
export const ordersOf = ({ open, orders }: Page): readonly ListedOrder[] => [...open, ...orders];

/** One page of a listing, with the newest order first. */
export interface OrderListPage {
  readonly references: readonly string[];
  /** The `before` value for the next page, or 0 if this is the last page. */
  readonly next: number;
}

export class BuyerOrders {
  constructor(private readonly kv: Pick<RailkvClient['kv'], 'get' | 'put' | 'compareAndSet'>) {}

  async newest(buyer: string, call: CallOptions): Promise<Page> {
    const page = await this.#page(buyer, 0, call);
    if (page.open.length === 0) return { ...page, open: [] };
    const archives = [...new Set(page.open.map((position) => Math.floor(position / PAGE_ORDERS)))];
    const archived = await Promise.all(
      archives.map(async (at) => {
        const { orders } = await this.#page(buyer, at + 1, call);
        return orders.map((order, index) => ({ ...order, position: at * PAGE_ORDERS + index }));
      }),
    );
    const open = new Set(page.open);
    return { ...page, open: archived.flat().filter(({ position }) => open.has(position)) };
  }

  /**
   * Adds an order to the buyer's list, unless it is already listed.
   * @param page Page 0 as the caller has read it.
   * @param again Rereads page 0 after a lost compare-and-set. If it throws, the error is passed on.
   * @throws RailkvError SERVER_BUSY
   */
  async add(
    buyer: string,
    page: Page,
    order: ListedOrder,
    again: () => Promise<Page>,
    call: CallOptions,
  ): Promise<void> {
    await this.#change(
      buyer,
      page,
      async (present) => {
        if (ordersOf(present).some(({ reference }) => reference === order.reference)) return undefined;
        const orders = [...present.orders, order];
        if (orders.length <= 2 * PAGE_ORDERS) return { ...present, orders };
        const full = present.full + 1;
        const older = orders.splice(0, PAGE_ORDERS);
        await this.kv.put(keyOf(buyer, full), JSON.stringify({ orders: older }), call);
        const placed = older.map((each, at) => ({ ...each, position: present.full * PAGE_ORDERS + at }));
        const open = [...present.open, ...placed.filter(({ end }) => end === undefined)];
        const dropped = older.filter(({ end }) => end === 'dropped').map(({ placedMs }) => placedMs);
        return { ...present, full, orders, open, droppedMs: [...present.droppedMs, ...dropped] };
      },
      again,
      call,
    );
  }

  /** Records that an order is being refunded without a fee. `page` and `again` are as in `add`. */
  async addFree(
    buyer: string,
    page: Page,
    free: Content['free'][number],
    again: () => Promise<Page>,
    call: CallOptions,
  ): Promise<void> {
    const isKept = ({ reference, atMs }: Content['free'][number]): boolean =>
      reference !== free.reference && free.atMs - atMs < FREE_KEPT_MS;
    const noted = async (present: Page): Promise<Page> => ({
      ...present,
      free: [...present.free.filter(isKept), free],
    });
    await this.#change(buyer, page, noted, again, call);
  }

  /**
   * Lists up to `limit` order references, newest first.
   * @param before Only orders before this position are listed, where the oldest order has position 1. Pass 0 to start at the
   *   newest.
   */
  async list(buyer: string, before: number, limit: number, call: CallOptions): Promise<OrderListPage> {
    const newest = await this.#page(buyer, 0, call);
    const count = newest.full * PAGE_ORDERS + newest.orders.length;
    const end = before === 0 ? count : Math.min(before - 1, count);
    const start = Math.max(0, end - limit);
    const found: ListedOrder[] = [];
    const take = (first: number, orders: readonly ListedOrder[]): void => {
      found.push(...orders.slice(Math.max(0, start - first), Math.max(0, end - first)));
    };
    for (let at = Math.floor(start / PAGE_ORDERS); at < newest.full && at * PAGE_ORDERS < end; at += 1)
      take(at * PAGE_ORDERS, (await this.#page(buyer, at + 1, call)).orders);
    take(newest.full * PAGE_ORDERS, newest.orders);
    const references = found.map(({ reference }) => reference);
    return { references: references.reverse(), next: start === 0 ? 0 : start + 1 };
  }

  async #change(
    buyer: string,
    page: Page,
    change: (page: Page) => Promise<Page | undefined>,
    again: () => Promise<Page>,
    call: CallOptions,
  ): Promise<void> {
    let present = page;
    for (let tries = 0; tries < TRIES; tries += 1) {
      const changed = await change(present);
      if (changed === undefined) return;
      const value = encoded(changed);
      const expected = present.value ?? null;
      if ((await this.kv.compareAndSet(keyOf(buyer, 0), { expected, value }, call)).swapped) return;
      present = await again();
    }
    throw new RailkvError('SERVER_BUSY', `buyer ${buyer} has too many concurrent order requests: try again`);
  }

  async #page(buyer: string, page: number, call: CallOptions): Promise<StoredPage> {
    const key = keyOf(buyer, page);
    const found = await this.kv.get(key, { ...call, read: 'linearizable' });
    if (found === undefined) return { full: 0, orders: [], open: [], droppedMs: [], free: [] };
    const parsed = pageSchema.safeParse(json(found.value));
    if (parsed.success) return { ...parsed.data, value: found.value };
    throw new RailkvError(
      'INTERNAL',
      `the key ${key} does not hold a valid order list: another program has overwritten it`,
    );
  }
}

const keyOf = (buyer: string, page: number): string => `${SERVICE_KEYS.from}orders/${buyer}/${page}`;

const encoded = ({ full, orders, open, droppedMs, free }: Page): string =>
  JSON.stringify({ full, orders, open: open.map(({ position }) => position), droppedMs, free });

function json(value: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(value));
  } catch {
    return undefined;
  }
}
