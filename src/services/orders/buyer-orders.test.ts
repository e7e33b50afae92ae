import { beforeEach, expect, it } from 'vitest';
import type { KvPair, KvValue, Order, OrderState } from '../../client/index.js';
import { BuyerOrders, type Page } from './buyer-orders.js';
import { checkLimits } from './limits.js';
import { DEFAULT_RULES, type Rules } from './rules.js';

const AS_OF = { group: 1, index: 1, ageMs: 0, nodeId: 'n1' };
const POSITION = { group: 1, index: 1 };
const bytes = (value: string | Uint8Array): Uint8Array =>
  typeof value === 'string' ? new TextEncoder().encode(value) : value;

let keys: Map<string, Uint8Array>;
let list: BuyerOrders;
beforeEach(() => {
  keys = new Map<KvPair['key'], Uint8Array>();
  list = new BuyerOrders({
    get: (key): Promise<KvValue | undefined> => {
      const value = keys.get(key);
      return Promise.resolve(value && { value, asOf: AS_OF });
    },
    put: (key, value) => {
      keys.set(key, bytes(value));
      return Promise.resolve({ position: POSITION });
    },
    compareAndSet: (key, { expected, value }) => {
      const swapped = Buffer.from(keys.get(key) ?? '').equals(bytes(expected ?? ''));
      if (swapped) keys.set(key, bytes(value));
      return Promise.resolve({ position: POSITION, swapped });
    },
  });
});

const newest = (): Promise<Page> => list.newest('alice', {});
const add = async (number: number, page?: Page): Promise<void> =>
  list.add('alice', page ?? (await newest()), { reference: `o${number}`, placedMs: number }, newest, {});

it('archives fifty orders at a time, keeps the newest on page 0, and lists newest first', async () => {
  for (let number = 1; number <= 170; number += 1) await add(number);
  expect([...keys.keys()].sort()).toEqual([
    'railkv/orders/alice/0',
    'railkv/orders/alice/1',
    'railkv/orders/alice/2',
  ]);
  expect((await newest()).orders).toHaveLength(70);
  const seen: string[] = [];
  let before = 0;
  do {
    const { references, next } = await list.list('alice', before, 35, {});
    seen.push(...references);
    before = next;
  } while (before !== 0);
  expect(seen).toEqual(Array.from({ length: 170 }, (_, at) => `o${170 - at}`));
});

it('loses none when two are added to the same page, and adds none twice', async () => {
  const page = await newest();
  await Promise.all([add(1, page), add(2, page), add(2, page)]);
  expect((await newest()).orders.map(({ reference }) => reference)).toEqual(['o1', 'o2']);
});

it('is empty for a buyer without orders, and reports a key with an invalid value', async () => {
  expect(await list.list('alice', 0, 20, {})).toEqual({ references: [], next: 0 });
  keys.set('railkv/orders/alice/0', bytes('hello'));
  await expect(newest()).rejects.toThrow('the key railkv/orders/alice/0 does not hold a valid order list');
});

/** Adds orders until the limits refuse one, and returns how many were added. */
async function addUpToLimit(
  first: number,
  limits: Partial<Rules>,
  stateOf: (number: number) => OrderState,
): Promise<number> {
  const read = async (reference: string) => ({ state: stateOf(Number(reference.slice(1))) }) as Order;
  for (let added = 0; added < 400; added += 1) {
    const rules = { ...DEFAULT_RULES, ...limits };
    const page = await checkLimits(await newest(), rules, 1_000, read).catch(() => undefined);
    if (page === undefined) return added;
    await add(first + added, page);
  }
  return Number.POSITIVE_INFINITY;
}

it('counts unpaid orders that have been archived, until they are paid', async () => {
  expect(await addUpToLimit(0, { unpaidOrders: 130 }, () => 'held')).toBe(130);
  await add(3);
  expect((await list.list('alice', 0, 1, {})).references).toEqual(['o129']);
  expect(await addUpToLimit(130, { unpaidOrders: 130 }, (number) => (number < 7 ? 'sold' : 'held'))).toBe(7);
});

it('counts cancelled orders that later purchases have pushed into the archive', async () => {
  expect(
    await addUpToLimit(0, { droppedADay: 3 }, (number) => (number % 120 === 0 ? 'cancelled' : 'sold')),
  ).toBe(241);
  const tomorrow = await checkLimits(await newest(), DEFAULT_RULES, 86_400_000, async () => undefined);
  expect(tomorrow.droppedMs).toEqual([]);
});
