/** Sends a scratch cluster the requests that the services would send for an order, so that a node rehearses them without service code. */
import type { RailkvClient } from '../../../client/index.js';
import type { Scratch } from './scratch.js';
import type { ScratchPurchase } from './scratch-trains.js';

const FARE = 1_000;
const CURRENCY = 'EUR';
const HOLD_MS = 600_000;
const TASK_CONCURRENCY = 64;
const READ = { read: 'linearizable' } as const;

export type Buy = (wanted: ScratchPurchase, buyer: string) => Promise<unknown>;

/** Consumes the outbox's notifications. @returns A function that places and pays one order. */
export function startPaidSale(scratch: Scratch, { kv, ledger, tickets }: RailkvClient): Buy {
  const subscription = ledger.subscribe(
    { kinds: ['messages'], concurrency: TASK_CONCURRENCY },
    async ({ buyer, order }) => {
      await kv.get(buyer, READ);
      await ledger.recordNotification(order.reference, { revision: order.changes?.length ?? 0 }, { buyer });
    },
  );
  scratch.onClose(() => subscription.stop());
  return async (wanted, buyer) => {
    const fares = wanted.passengers.map(() => FARE);
    const { reference } = await ledger.hold({ ...wanted, fares, currency: CURRENCY, holdMs: HOLD_MS, buyer });
    await kv.compareAndSet(buyer, { expected: null, value: reference });
    const payment = `payment-of-${buyer}`;
    await ledger.openPayment(reference, payment, { buyer });
    await tickets.order(reference, { ...READ, buyer });
    await ledger.paid(reference, { payment, amount: FARE * fares.length, currency: CURRENCY }, { buyer });
  };
}
