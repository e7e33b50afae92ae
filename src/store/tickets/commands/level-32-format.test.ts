/** Tests the rules that keep a paying buyer informed, and the money of an order in the books. */
import { describe, expect, it } from 'vitest';
import { LEVEL_32_ENTRY_FORMAT } from '../../../proto/versions.js';
import { DAY_MS } from '../../../rules/dates.js';
import { getOrder, missingOrder } from '../reads/reads.js';
import { follow, MINUTE, publish, purchase, RUN, report, T0 } from '../testing/commands.js';
import { Replica } from '../testing/replica.js';

/** A group in the sales mode `open`, with the paid order `paid` and the order `free` without a price. */
function sold(format: number): Replica {
  const replica = new Replica();
  replica.format = format;
  replica.one(T0, publish({}, { requestId: 'publish' }));
  replica.one(T0, purchase({ passengers: ['a'] }, { requestId: 'free' }));
  replica.one(T0, purchase({ passengers: ['b'], fares: [500], holdMs: MINUTE }, { requestId: 'paid' }));
  replica.one(T0, report('paid', { paid: { payment: 'p1', amount: 500, currency: 'CNY' } }));
  return replica;
}

/** A refund that keeps the whole fare. */
function refund(orderId: string) {
  const command = follow('refund', orderId, { requestId: `back-${orderId}` });
  return { ...command, refund: { ...command.refund, owed: 0 } };
}

function orderOf(replica: Replica, orderId: string) {
  const request = { order: { run: RUN, orderId } };
  replica.restart();
  replica.load(() => missingOrder(replica.machine, request));
  return getOrder(replica.machine, 'ann', request).order!;
}

describe.each([
  [LEVEL_32_ENTRY_FORMAT - 1, false],
  [LEVEL_32_ENTRY_FORMAT, true],
])('with entries of format %i', (format, isNew) => {
  it(`the notifications of a paid order are pending in the mode open: ${isNew}`, () => {
    const replica = sold(format);
    const { changes, told } = orderOf(replica, 'paid');
    expect(told! < changes!.length).toBe(isNew);
    expect(orderOf(replica, 'free').changes ?? []).toEqual([]);
  });

  it(`an order whose whole fare was kept stays until it is archived: ${isNew}`, () => {
    const replica = sold(format);
    for (const id of ['paid', 'free']) replica.one(T0, refund(id));
    replica.one(T0, report('paid', { told: { revision: 3 } }));
    expect(orderOf(replica, 'paid')).toMatchObject({ state: 'refunded', told: 3, money: { kept: 500 } });
    const laterMs = T0 + 400 * DAY_MS;
    for (const requestId of ['x', 'y'])
      replica.one(laterMs, follow('refund', 'none', { requestId, notAfterMs: laterMs }));
    expect(() => orderOf(replica, 'free')).toThrow(expect.objectContaining({ reason: 'ORDER_NOT_FOUND' }));
    if (isNew) expect(orderOf(replica, 'paid').money?.kept).toBe(500);
    else expect(() => orderOf(replica, 'paid')).toThrow();
  });

  it(`a later failure of a message replaces the stored one: ${isNew}`, () => {
    const replica = sold(format);
    replica.notes = true;
    replica.one(T0, refund('paid'));
    for (const failure of ['webhook: down; e-mail: full', 'e-mail: full'])
      replica.one(T0, report('paid', { told: { revision: 3, failure } }));
    expect(orderOf(replica, 'paid').untold?.at(-1)?.failure).toBe(
      isNew ? 'e-mail: full' : 'webhook: down; e-mail: full',
    );
  });
});
