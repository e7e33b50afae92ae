/** What a buyer does who buys at the nodes, without a payment. */
import { setTimeout as sleep } from 'node:timers/promises';
import { formatOrderReference } from '../../../src/client/index.js';
import type { Entry } from '../history.js';
import { type Buyer, nowMs, refusal, seenOf } from './buyer.js';
import type { Purchase } from './plan.js';

const HOLD_MS = 120_000;
const EXPIRING_HOLD_MS = 2_000;
const PAUSE_MS = { confirm: 200, cancel: 200, refund: 400 };
const NEXT = { 'hold-confirm': 'confirm', 'hold-cancel': 'cancel', 'buy-refund': 'refund' } as const;

/** @returns the entry of the purchase itself */
export async function purchase(buyer: Buyer, { journey, passengers, ending }: Purchase): Promise<Entry> {
  const { tickets } = buyer.counter.railkv;
  const { line } = journey.trip.run;
  const request = {
    offer: journey.trip,
    class: journey.class,
    passengers: buyer.passengers(passengers),
    requestId: buyer.id,
  };
  const isHold = ending.startsWith('hold');
  const holdMs = ending === 'hold-expire' ? EXPIRING_HOLD_MS : HOLD_MS;
  const first = await buyer.record(isHold ? 'hold' : 'buy', line, async (entry) => {
    entry.order = seenOf(
      await buyer.call(() => (isHold ? tickets.hold({ ...request, holdMs }) : tickets.buy(request))),
    );
  });
  if (first.order === undefined || ending === 'buy' || ending === 'hold-expire') return first;
  const { reference } = first.order;
  const kind = NEXT[ending];
  buyer.dueMs = nowMs() + PAUSE_MS[kind];
  await sleep(PAUSE_MS[kind]);
  await buyer.record(kind, line, async (entry) => {
    entry.order = seenOf(
      await buyer.call(() => tickets[kind](reference, { requestId: `${buyer.id}-${kind}` })),
    );
  });
  return first;
}

/** Looks up the result of a purchase whose outcome is unknown. */
export function settle(buyer: Buyer, { journey: { trip } }: Purchase): Promise<Entry> {
  const reference = formatOrderReference({ ...trip.run, orderId: buyer.id });
  return buyer.record('settle', trip.run.line, async (entry) => {
    const settlement = await buyer.counter.railkv.tickets
      .settle(reference, { timeoutMs: 60_000 })
      .catch(({ message }: Error) => Promise.reject(refusal('UNKNOWN', message)));
    if (settlement.outcome !== 'done') entry.outcome = settlement.outcome;
    else if (settlement.order !== undefined) entry.order = seenOf(settlement.order);
  });
}
