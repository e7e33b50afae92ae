import { expect, it } from 'vitest';
import type { Caller } from '../../../proto/principal.js';
import { ORDERS, PAYMENTS } from '../../../proto/services.js';
import { SETTLEMENTS_BURST, SettlementLimit } from './settlement-limit.js';

const ALICE: Caller = { id: 'alice', role: 'buyer' };

it.each([ORDERS.cancel, ORDERS.refund, PAYMENTS.begin, PAYMENTS.look])(
  "limits one buyer's calls of $path until the stated time, and no other call",
  (method) => {
    let nowMs = 0;
    const limit = new SettlementLimit({ monotonicMs: () => nowMs });
    for (let call = 0; call < SETTLEMENTS_BURST; call++) limit.admit(method, ALICE);
    expect(() => limit.admit(method, ALICE)).toThrow(
      expect.objectContaining({ reason: 'RATE_LIMITED', retryAfterMs: 50 }),
    );
    limit.admit(ORDERS.place, ALICE);
    limit.admit(method, { id: 'bob', role: 'buyer' });
    for (let call = 0; call <= SETTLEMENTS_BURST; call++) limit.admit(method, { id: 'web', role: 'shop' });
    nowMs += 50;
    limit.admit(method, ALICE);
  },
);

it('limits a confined agency over all its customers, and no trusted one', async () => {
  const limit = new SettlementLimit({ monotonicMs: () => 0 }, async () => ({
    sales: 'paid',
    trustedAgencies: ['south'],
  }));
  const flood = (id: string) => {
    for (let call = 0; call < 200; call++) limit.admit(ORDERS.cancel, { id, role: 'agency' });
  };
  flood('south');
  await Promise.resolve();
  flood('south');
  expect(() => flood('north')).toThrow(expect.objectContaining({ reason: 'RATE_LIMITED' }));
});
