/** Tests what entry format 11 changes, and that entries of format 10 have the same effect as before. */

import { describe, expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import { KEY_RANGES_ENTRY_FORMAT, TERMS_ENTRY_FORMAT } from '../../../proto/versions.js';
import { OLD_REFUNDED_ORDER_KEPT_MS, REFUND_TERMS_BYTES_MAX, REFUNDED_ORDER_KEPT_MS } from '../limits.js';
import { getOrder } from '../reads/reads.js';
import {
  flatFee,
  follow,
  MINUTE,
  type PurchaseOptions,
  publish,
  purchase,
  RUN,
  report,
  T0,
} from '../testing/commands.js';
import { entryWriter } from '../testing/released-entry.js';
import { encodeEntry, Replica } from '../testing/replica.js';
import { reasonOf } from '../testing/sale.js';
import { validateCommand } from './command.js';
import { decodeCommandEntry } from './command-entry.js';

const DEPARTURE_MS = T0 + 9 * 60 * MINUTE;
const DAY_HOLD = { holdMs: 24 * 60 * MINUTE };
const PRICED = { ...DAY_HOLD, fares: [100] };
const PAID = { paid: { payment: 'p1', amount: 100, currency: 'CNY' } };
const hold = (requestId: string, options: PurchaseOptions) =>
  new pb.Command(purchase(options, { requestId }));

class Group {
  readonly replica = new Replica();

  constructor(format: number, ...holds: pb.Command.$Properties[]) {
    this.replica.format = format;
    const commands = [publish({}, { requestId: 'publish' }), ...holds];
    const answers = this.replica.send(T0, ...commands.map((command) => ({ command })));
    expect(answers.map(reasonOf)).toEqual(commands.map(() => 'done'));
  }

  send(timeMs: number, command: pb.Command.$Properties): string {
    return reasonOf(this.replica.one(timeMs, { ...command, notAfterMs: timeMs + MINUTE }));
  }

  order(orderId: string): pb.Order.$Properties | null | undefined {
    this.replica.run();
    return getOrder(this.replica.machine, 'ann', { order: { run: RUN, orderId } }).order;
  }
}

describe('the refund terms of an order', () => {
  it('are those of its own purchase, also after a payment and a restart', () => {
    const terms = [flatFee(5), flatFee(20), null, flatFee(5)];
    const holds = terms.map((each, at) => hold(`o${at}`, { ...PRICED, ...(each && { refundTerms: each }) }));
    const group = new Group(TERMS_ENTRY_FORMAT, ...holds);
    group.send(T0, report('o1', PAID));
    group.replica.restart();
    expect(terms.map((_, at) => group.order(`o${at}`)?.money?.refundTerms)).toEqual(terms);
    expect(group.replica.machine.state.rules.keepsRefundsLonger).toBe(true);
  });

  it('reach neither the columns nor the rows of an entry of format 10', () => {
    const holds = [5, 20].map((fee) => hold(`o${fee}`, { ...PRICED, refundTerms: flatFee(fee) }));
    const sent = holds.map((command) => ({ command }));
    const { purchases } = pb.CommandEntry.decode(encodeEntry(T0, sent, { format: KEY_RANGES_ENTRY_FORMAT }));
    expect(purchases?.journeys?.map(({ refundTerms }) => refundTerms?.length)).toEqual([0]);
    const group = new Group(KEY_RANGES_ENTRY_FORMAT, ...holds);
    group.replica.restart();
    expect(group.order('o5')?.money?.refundTerms).toBeNull();
    expect(group.replica.machine.state.rules.keepsRefundsLonger).toBe(false);
  });

  it('are ignored in an enveloped command of format 10, even if they are invalid', () => {
    const entry = entryWriter(KEY_RANGES_ENTRY_FORMAT, 1);
    const bytes = pb.Command.encode(hold('o', { refundTerms: flatFee(5) })).finish();
    entry.add({ caller: 'ann', seller: '' }, bytes, false, undefined);
    const decoded = decodeCommandEntry(entry.encode({ timeMs: T0, latestMs: 0, nameDigest: false }));
    expect(decoded?.commands[0]?.command?.purchase?.refundTerms).toHaveLength(0);
  });

  it.each([
    ['without a price', { refundTerms: flatFee(5) }],
    ['if they are too long', { ...PRICED, refundTerms: new Uint8Array(REFUND_TERMS_BYTES_MAX + 1) }],
    ['if they cannot be decoded', { ...PRICED, refundTerms: Uint8Array.of(0x0a, 9) }],
  ])('are rejected %s', (_, options) => {
    expect(() => validateCommand(hold('o', options))).toThrow(/^refund_terms must be/);
  });
});

describe('a hold whose train has left', () => {
  it('cannot be confirmed from the instant of departure, but can be cancelled', () => {
    const later = { ...DAY_HOLD, from: 1 };
    const group = new Group(
      TERMS_ENTRY_FORMAT,
      hold('early', DAY_HOLD),
      hold('late', DAY_HOLD),
      hold('on', later),
    );
    expect(group.send(DEPARTURE_MS - 1, follow('confirm', 'early'))).toBe('done');
    expect(group.send(DEPARTURE_MS, follow('confirm', 'late'))).toBe('DEPARTED');
    expect(group.send(DEPARTURE_MS, follow('confirm', 'on'))).toBe('done');
    expect(['early', 'late', 'on'].map((id) => group.order(id)?.state)).toEqual(['sold', 'held', 'sold']);
    expect(group.send(DEPARTURE_MS, follow('cancel', 'late'))).toBe('done');
  });

  it('begins no payment, but accepts the money of a payment that had begun', () => {
    const opened = { openPayment: { payment: 'p1' } };
    const group = new Group(TERMS_ENTRY_FORMAT, hold('begun', PRICED), hold('due', PRICED));
    group.send(T0, report('begun', opened));
    expect(group.send(DEPARTURE_MS, report('due', opened))).toBe('DEPARTED');
    expect(group.order('due')?.money).toMatchObject({ state: 'due', payment: '' });
    expect(group.send(DEPARTURE_MS, report('begun', opened))).toBe('done');
    expect(group.send(DEPARTURE_MS, report('begun', PAID))).toBe('done');
    expect(group.order('begun')).toMatchObject({ state: 'sold', money: { state: 'paid', paid: 100 } });
  });

  it('is confirmed by an entry of format 10, as older replicas confirm it', () => {
    const group = new Group(KEY_RANGES_ENTRY_FORMAT, hold('o', DAY_HOLD));
    group.send(DEPARTURE_MS, follow('confirm', 'o'));
    expect(group.order('o')?.state).toBe('sold');
  });
});

describe('a train that is sold out and has left', () => {
  it('is not refused as sold out from memory, so that the log answers DEPARTED', () => {
    const { replica } = new Group(TERMS_ENTRY_FORMAT, hold('o', { class: 'business' }));
    const late = purchase({ class: 'business' }, { notAfterMs: DEPARTURE_MS + MINUTE });
    expect(reasonOf(replica.machine.refusalWithoutLog('ann', new pb.Command(late), DEPARTURE_MS - 1))).toBe(
      'SOLD_OUT',
    );
    expect(replica.machine.refusalWithoutLog('ann', new pb.Command(late), DEPARTURE_MS)).toBeUndefined();
  });
});

describe('an order with a refund', () => {
  it.each([
    [KEY_RANGES_ENTRY_FORMAT, OLD_REFUNDED_ORDER_KEPT_MS],
    [TERMS_ENTRY_FORMAT, REFUNDED_ORDER_KEPT_MS],
  ])('in a group of format %i is kept for %i ms, also if a timer entry ends it', (format, keptMs) => {
    const group = new Group(format, hold('o', { ...PRICED, holdMs: MINUTE }));
    group.send(T0, report('o', { paid: { ...PAID.paid, amount: 1 } }));
    group.send(T0, report('o', { moneyBack: { debt: 1, refund: 'r1' } }));
    group.replica.restart();
    group.replica.apply(group.replica.machine.expireEntry(T0 + MINUTE));
    const cancelAt = (timeMs: number): string => group.send(timeMs, follow('cancel', 'o'));
    expect(cancelAt(T0 + MINUTE + keptMs)).toBe('HOLD_EXPIRED');
    expect(cancelAt(T0 + MINUTE + keptMs + 1)).toBe('ORDER_NOT_FOUND');
  });
});
