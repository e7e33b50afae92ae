import { describe, expect, it } from 'vitest';
import type { pb } from '../../../proto/index.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../../proto/versions.js';
import { requestRow } from '../buckets.js';
import { ENDED_ORDER_KEPT_MS, ENTRY_EXPIRES_MAX } from '../limits.js';
import {
  amend,
  check,
  follow,
  getOutcome,
  LARGE_TRAIN,
  MINUTE,
  publish,
  purchase,
  report,
  seal,
  T0,
} from '../testing/commands.js';
import { reasonOf } from '../testing/model-answers.js';
import { answerBytes, Replica } from '../testing/replica.js';

const external = { reference: 'booking-7', amount: 2_450, currency: 'EUR' };
const HOLD = purchase({ holdMs: MINUTE, passengers: ['a'] }, { requestId: 'o' });
const at = (timeMs: number, command: pb.Command.$Properties) => ({
  ...command,
  notAfterMs: timeMs + 10 * MINUTE,
});
const withPurchase = (command: pb.Command.$Properties, more: pb.Purchase.$Properties) => ({
  ...command,
  purchase: { ...command.purchase, ...more },
});

function onSale(change: pb.Publish.$Properties = {}): Replica {
  const replica = new Replica();
  replica.one(T0, publish(change));
  return replica;
}

describe('a replay', () => {
  it.each<[string, pb.Command.$Properties, object]>([
    ['cancelled', follow('cancel', 'o'), { state: 'cancelled' }],
    ['confirmed', follow('confirm', 'o'), { state: 'sold' }],
    ['corrected', withPurchase(purchase({ holdMs: MINUTE }), { corrects: 'o' }), { state: 'cancelled' }],
    [
      'reseated',
      amend({ removeCoaches: [2], addCoaches: [{ number: 3, class: 'second', rows: 1, letters: 'A' }] }),
      { state: 'held', tickets: [{ coach: 3 }] },
    ],
  ])(
    'of a hold that was %s has the present order beside the bytes of the first answer',
    (_, event, present) => {
      const replica = onSale();
      const first = replica.one(T0, HOLD);
      expect(reasonOf(replica.one(T0, event))).toBe('done');
      for (const again of [replica.one(T0, HOLD), replica.one(T0, getOutcome('o')).asked!]) {
        expect(again.present).toMatchObject(present);
        expect(answerBytes(again)).toBe(answerBytes(first));
      }
    },
  );

  it('expires a hold that is overdue behind more holds than one entry expires', () => {
    const replica = onSale({ coaches: LARGE_TRAIN });
    const earlier = Array.from({ length: ENTRY_EXPIRES_MAX + 1 }, () => ({
      command: purchase({ holdMs: 1_000 }),
    }));
    replica.send(T0, ...earlier, { command: HOLD });
    expect(replica.one(T0 + MINUTE, HOLD).present?.state).toBe('expired');
  });

  it('of a confirmation whose order was refunded and deleted shows no valid ticket', () => {
    const replica = onSale();
    const confirm = follow('confirm', 'o');
    for (const command of [HOLD, confirm, follow('refund', 'o')]) replica.one(T0, command);
    let again: pb.Answer.$Properties = {};
    // Each replay keeps the record of the confirmation for ten more minutes.
    for (let timeMs = T0; timeMs < T0 + ENDED_ORDER_KEPT_MS + 30 * MINUTE; timeMs += 9 * MINUTE)
      again = replica.one(timeMs, at(timeMs, confirm));
    expect(replica.run().requests.get(requestRow('ann', 'o'))).toBeUndefined();
    expect(again.present).toMatchObject({ state: 'refunded', tickets: [{ state: 'refunded' }] });
  });

  it('of a refund keeps its own tickets and amount', () => {
    const replica = onSale();
    replica.one(
      T0,
      purchase({ holdMs: MINUTE, passengers: ['a', 'b'], fares: [60, 40] }, { requestId: 'o' }),
    );
    replica.one(T0, report('o', { paid: { payment: 'p', amount: 100, currency: 'CNY' } }));
    const refund = (owed: number, passengers: string[]): pb.Command.$Properties => {
      const command = follow('refund', 'o', {}, passengers);
      return { ...command, refund: { ...command.refund, owed } };
    };
    const first = refund(35, ['b']);
    for (const command of [first, refund(60, [])]) replica.one(T0, command);
    expect(replica.one(T0, first)).toMatchObject({
      refundedTickets: [1],
      refundedAmount: 35,
      present: { state: 'refunded' },
    });
  });

  it("of a check shows the buyer's order, which its outcome does not take for a deleted one", () => {
    const replica = onSale();
    replica.one(T0, purchase({}, { requestId: 'o' }));
    const checked = check({ buyer: 'ann', orderId: 'o', createdMs: T0 }, { requestId: 'c' });
    replica.one(T0, checked, 'conductor');
    expect(replica.one(T0, checked, 'conductor').present?.state).toBe('sold');
    expect(replica.one(T0, getOutcome('c'), 'conductor').asked?.present).toBeFalsy();
  });

  it('has no present order in a group below the level', () => {
    const replica = new Replica();
    replica.format = LEVEL_32_ENTRY_FORMAT - 1;
    for (const command of [publish(), HOLD]) replica.one(T0, command);
    expect(replica.one(T0, HOLD).present).toBeFalsy();
  });
});

describe('a refusal', () => {
  it('stores neither passengers nor the external reference', () => {
    const replica = onSale();
    replica.one(T0, withPurchase(purchase({ passengers: ['Ada'] }, { requestId: 'o' }), { external }));
    expect(replica.one(T0, follow('confirm', 'o', { requestId: 'c' })).present).toMatchObject({ external });
    const outcome = replica.run().requests.get(requestRow('ann', 'c'))?.outcome;
    expect(outcome?.kind === 'answer' && Buffer.from(outcome.bytes).toString()).not.toMatch(/Ada|booking-7/);
  });

  it('by a sealed run carries the order', () => {
    const replica = onSale();
    replica.one(T0, purchase({}, { requestId: 'o' }));
    const laterMs = T0 + 100 * ENDED_ORDER_KEPT_MS;
    expect(reasonOf(replica.one(laterMs, at(laterMs, seal())))).toBe('done');
    const answer = replica.one(laterMs, at(laterMs, follow('refund', 'o')));
    expect([reasonOf(answer), answer.present?.state]).toEqual(['RUN_RETIRED', 'sold']);
  });
});

describe('an external amount', () => {
  it('survives a restart, is replaced by a confirmation, and keeps a refunded order stored', () => {
    const replica = onSale();
    expect(replica.one(T0, withPurchase(HOLD, { external })).order?.external).toEqual(external);
    replica.restart();
    expect(replica.one(T0, withPurchase(HOLD, { external })).present?.external).toEqual(external);
    const confirm = follow('confirm', 'o');
    const paid = { ...external, reference: 'payment-9' };
    replica.one(T0, { ...confirm, confirm: { ...confirm.confirm, external: paid } });
    expect(replica.one(T0, follow('refund', 'o')).order?.external).toEqual(paid);
    expect(replica.run().requests.get(requestRow('ann', 'o'))?.untilMs).toBe(0);
  });

  it.each<pb.Purchase.$Properties>([
    { external, fares: [100], currency: 'EUR' },
    { external: { ...external, reference: '' } },
    { external: { ...external, reference: 'x'.repeat(129) } },
    { external: { ...external, reference: 'two\nlines' } },
    { external: { ...external, amount: 10 ** 12 + 1 } },
    { external: { ...external, currency: 'eur' } },
  ])('is invalid in %j', (more) => {
    expect(reasonOf(onSale().one(T0, withPurchase(HOLD, more)))).toBe('INVALID_REQUEST');
  });
});
