/** A fake store for notification tests. It holds orders with pending messages, and dispatches them as the nodes do. */

import type { LedgerApi } from '../../../../client/api.js';
import type { Order, OrderChange } from '../../../../client/index.js';
import type {
  NotificationResult,
  OutboxTask,
  SubscribeOptions,
  Subscription,
} from '../../../../client/ledger/ledger-api.js';
import type { Clock } from '../../../../env/env.js';
import { MESSAGE_KINDS } from '../message.js';

/** An order that still has pending messages is redelivered after this delay. */
const AGAIN_MS = 60_000;

export const RUN = { line: 'jinghu', train: 'G105', date: '2026-12-22' } as const;

/** Builds a sold order with the given order id and change history. */
export function orderOf(id: string, changes: readonly OrderChange[], more: Partial<Order> = {}): Order {
  const departureMs = Date.parse('2026-12-22T09:00:00+08:00');
  return {
    reference: `jinghu/G105/2026-12-22/${id}`,
    run: RUN,
    orderId: id,
    state: 'sold',
    class: 'second',
    from: { station: 'VNP', name: '北京南', stop: 0, timezone: 'Asia/Shanghai' },
    to: { station: 'AOH', name: '上海虹桥', stop: 5, timezone: 'Asia/Shanghai' },
    tickets: [
      { passengerId: 'P1', coach: 4, seat: '1A', state: 'sold' },
      { passengerId: 'P2', coach: 4, seat: '1B', state: 'sold' },
    ],
    createdMs: departureMs - 86_400_000,
    departureMs,
    arrivalMs: departureMs + 4.5 * 3_600_000,
    changes,
    told: 0,
    ...more,
  };
}

/** Shortens a message id to `REFERENCE#REVISION`. */
export const shortId = (id: string): string => id.split('/').slice(0, 4).join('/');

export class FakeLedger implements Pick<LedgerApi, 'subscribe' | 'recordNotification'> {
  readonly orders = new Map<string, { buyer: string; order: Order }>();
  /** Every call of `told`, with which a consumer reports the result of a notification, in order. */
  readonly said: [reference: string, result: NotificationResult][] = [];
  /** A hook that `told` awaits before it takes effect. */
  beforeTold: () => Promise<void> = async () => {};
  readonly #consumers = new Set<(owed: OutboxTask) => void>();

  constructor(private readonly clock: Clock) {}

  sell(buyer: string, order: Order): void {
    this.orders.set(order.reference, { buyer, order });
    const [consumer] = this.#consumers;
    consumer?.({ kind: 'messages', buyer, order, sinceMs: order.changes?.[0]?.atMs ?? 0 });
  }

  /**
   * Subscribes to the orders with pending messages. The latest subscriber receives all of them. An earlier subscriber that was
   * not stopped is treated as crashed.
   */
  subscribe(_: SubscribeOptions, take: (owed: OutboxTask) => Promise<void>): Subscription {
    const again = this.#consumers.size > 0;
    const underWay = new Set<Promise<void>>();
    const give = async (owed: OutboxTask): Promise<void> => {
      await take(owed).catch(() => {});
      this.clock.after(AGAIN_MS, () => {
        if (this.#consumers.has(consumer) && this.#owes(owed.order.reference)) consumer(this.#now(owed));
      });
    };
    const consumer = (owed: OutboxTask): void => {
      const giving = give(owed).finally(() => underWay.delete(giving));
      underWay.add(giving);
    };
    this.#consumers.clear();
    this.#consumers.add(consumer);
    for (const { buyer, order } of this.orders.values())
      if (this.#owes(order.reference)) consumer({ kind: 'messages', buyer, order, sinceMs: 0, again });
    return {
      stop: async () => {
        this.#consumers.delete(consumer);
        await Promise.all(underWay);
      },
    };
  }

  async recordNotification(reference: string, result: NotificationResult): Promise<Order> {
    await this.beforeTold();
    this.said.push([reference, result]);
    const known = this.orders.get(reference);
    if (known === undefined) throw new Error(`the test sold no ${reference}`);
    const { revision, failure = '' } = result;
    const { told = 0, changes = [], untold = [] } = known.order;
    const others = untold.filter((each) => each.revision !== revision);
    let now = Math.max(told, revision);
    while (now < changes.length && !MESSAGE_KINDS.some((kind) => kind === changes[now]?.kind)) now += 1;
    known.order = {
      ...known.order,
      told: now,
      untold: failure === '' ? others : [...others, { revision, failure }],
    };
    return known.order;
  }

  #owes(reference: string): boolean {
    const { told = 0, changes = [] } = this.orders.get(reference)?.order ?? {};
    return told < changes.length;
  }

  #now(owed: OutboxTask): OutboxTask {
    return { ...owed, order: this.orders.get(owed.order.reference)?.order ?? owed.order };
  }
}
