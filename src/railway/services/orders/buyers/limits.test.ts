import { describe, expect, it } from 'vitest';
import type { Order, OrderState } from '../../../../client/index.js';
import { RailkvError } from '../../../../proto/errors.js';
import { DEFAULT_RULES as DEFAULTS } from '../../../sales/rules/rules.js';
import type { Page } from './buyer-orders.js';
import { checkLimits } from './limits.js';

const DEFAULT_RULES = { ...DEFAULTS, timezone: 'Asia/Shanghai' };
const HOUR = 3_600_000;
/** 23:30 in Shanghai. */
const NOW = Date.UTC(2026, 11, 1, 15, 30);

/** Orders as they are now; `away` cannot be read. */
function check(
  states: readonly (OrderState | 'away' | 'gone')[],
  placedMs = NOW - HOUR,
  nowMs = NOW,
): Promise<Page> {
  const orders = states.map((_, at) => ({ reference: String(at), placedMs }));
  const page = { full: 0, deleted: 0, free: [], open: [], droppedMs: [], orders };
  return checkLimits(page, DEFAULT_RULES, nowMs, async (reference) => {
    const state = states[Number(reference)];
    if (state === 'away') throw new RailkvError('NO_LEADER', 'nobody leads');
    return state === 'gone' ? undefined : ({ reference, state, createdMs: placedMs } as Order);
  });
}

describe('a buyer', () => {
  it('may order more while every other order is bought, gone or cannot be read', async () => {
    const { orders } = await check(['sold', 'refunded', 'gone', 'away', 'expired', 'cancelled']);
    expect(orders.map(({ end }) => end)).toEqual([
      'exempt',
      'exempt',
      'exempt',
      undefined,
      'dropped',
      'dropped',
    ]);
  });

  it('has an unlisted correction counted in the place of the order that it corrects', async () => {
    const page = {
      full: 0,
      deleted: 0,
      free: [],
      open: [],
      droppedMs: [],
      orders: [{ reference: 'old', placedMs: NOW }],
    };
    const checkWith = (state: OrderState): Promise<Page> =>
      checkLimits(
        page,
        DEFAULT_RULES,
        NOW,
        async (reference) =>
          (reference === 'old'
            ? { reference, state: 'cancelled', correctedBy: 'new' }
            : { reference, state, createdMs: NOW }) as unknown as Order,
      );
    await expect(checkWith('held')).rejects.toMatchObject({
      metadata: { limit: 'unpaid', reference: 'new' },
    });
    expect((await checkWith('sold')).orders[0]?.end).toBe('exempt');
    expect((await checkWith('expired')).orders[0]?.end).toBe('dropped');
  });

  it('must pay an unpaid order first', async () => {
    await expect(check(['sold', 'held'])).rejects.toMatchObject({
      reason: 'ORDER_LIMIT',
      metadata: { reference: '1' },
    });
  });

  it('with three cancelled or expired orders must wait until midnight in the configured time zone', async () => {
    const three = ['expired', 'cancelled', 'expired'] as const;
    await expect(check(three)).rejects.toThrow('order again tomorrow');
    await expect(check(three, NOW - HOUR, NOW + HOUR)).resolves.toBeDefined();
  });
});

it('counts an order on the day on which it expired, and not on that of its purchase', async () => {
  const rules = { ...DEFAULT_RULES, droppedADay: 2 };
  const changes = [{ kind: 'expired', atMs: NOW + HOUR }];
  const read = async (reference: string) => ({ reference, state: 'expired', changes }) as unknown as Order;
  const pageOf = (...references: string[]): Page => {
    const orders = references.map((reference) => ({ reference, placedMs: NOW }));
    return { full: 0, deleted: 0, free: [], open: [], droppedMs: [], orders };
  };
  const first = await checkLimits(pageOf('a'), rules, NOW + 2 * HOUR, read);
  const both = { ...first, orders: [...first.orders, ...pageOf('b').orders] };
  await expect(checkLimits(both, rules, NOW + 24 * HOUR, read)).rejects.toThrow('2 orders were cancelled');
  const { orders } = await checkLimits(both, rules, NOW + 25 * HOUR, read);
  expect(orders.map(({ end }) => end)).toEqual(['dropped', 'dropped']);
});
