/** Tests the fields from which a client writes its own explanation of a refund fee. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import type { Order } from '../../../client/index.js';
import { readTemplates } from '../../services/main/template-files.js';
import { messagesOf } from '../../services/notifications/message.js';
import { orderOf } from '../../services/notifications/testing/fake-ledger.js';
import { type Quote, quoteRefund } from './refund-quote.js';
import { readRules, refundTermsOf } from './rules.js';

const HOUR = 3_600_000;
const DEPARTURE_MS = Date.parse('2026-12-01T09:00Z');
const FEES =
  'refundFee: [{ before: 48h, percent: 0 }, { before: 24h, percent: 7.5 }, { before: 0m, percent: 20 }]';
const TERMS = {
  ...refundTermsOf(readRules(FEES, 'rules.yaml')),
  free: { afterPayingMs: HOUR, beforeMs: 4 * HOUR, perDay: 1 },
};

function quoteAt(hoursLeft: number, changes: object = {}): Quote {
  const order = {
    state: 'sold',
    createdMs: 0,
    departureMs: DEPARTURE_MS,
    tickets: [{ passengerId: 'p', coach: 1, seat: '1A', state: 'sold' }],
    money: { currency: 'EUR', fares: [1_000] },
    ...changes,
  } as unknown as Order;
  return quoteRefund(order, [], TERMS, DEPARTURE_MS - hoursLeft * HOUR, true);
}

const fieldsOf = ({ feePercent, goodUntilMs, nextFeePercent, waiver }: Quote): unknown[] => [
  feePercent,
  (DEPARTURE_MS - goodUntilMs) / HOUR,
  nextFeePercent,
  waiver,
];

it('states the percentage, its deadline and the percentage after it', () => {
  expect(fieldsOf(quoteAt(72))).toEqual([0, 48, 7.5, undefined]);
  expect(fieldsOf(quoteAt(24))).toEqual([7.5, 24, 20, undefined]);
  expect(fieldsOf(quoteAt(1))).toEqual([20, 0, undefined, undefined]);
});

it('states the percentage that applies when a free refund ends, even if the fee rises meanwhile', () => {
  const quote = quoteAt(24.5, { createdMs: DEPARTURE_MS - 24.5 * HOUR });
  expect(fieldsOf(quote)).toEqual([0, 23.5, 20, 'just-paid']);
  expect(quote.rule).toContain('less 20 %');
});

it('states that the railway has retimed the train, or that it is late', () => {
  expect(fieldsOf(quoteAt(1, { boughtTimes: { departureMs: 0 } }))).toEqual([0, 0, undefined, 'retimed']);
  const delay = { departureS: 7_200, arrivalS: 7_200 };
  expect(fieldsOf(quoteAt(1, { delay }))).toEqual([0, -2, undefined, 'delayed']);
});

it('lets a passenger who still waits for a late train return the ticket', () => {
  const delay = { departureS: 1_800, arrivalS: 1_800 };
  expect(fieldsOf(quoteAt(-0.25, { delay }))).toEqual([20, -0.5, undefined, undefined]);
  expect(fieldsOf(quoteAt(-0.25, { delay, boughtTimes: { departureMs: 0 } }))).toEqual([
    0,
    -0.5,
    undefined,
    'retimed',
  ]);
  expect(() => quoteAt(-0.5, { delay, boughtTimes: { departureMs: 0 } })).toThrow('departed');
});

it.each([
  ['retimed', { boughtTimes: { departureMs: 1, arrivalMs: 2 } }, /without a fee/, [true, true, false]],
  [
    'suspended',
    { suspension: { reason: 'storm', atMs: 1, sinceMs: 1 } },
    /whole fare of/,
    [true, true, true],
  ],
  ['resumed', {}, /without a fee|whole fare/, [false, false, false]],
  ['delayed', {}, /without a fee|whole fare/, [false, false, false]],
] as const)(
  'grants the free refund exactly when the message %s promises it',
  (kind, fields, promise, expected) => {
    const templates = readTemplates(fileURLToPath(new URL('../../../../examples/messages', import.meta.url)));
    const money = { currency: 'EUR', fares: [1_000, 1_000], state: 'paid', paid: 2_000, debts: [] } as const;
    const delay = { departureS: 1_800, arrivalS: 1_800, asOfMs: 1 };
    const results = [-1, 0.25, 1].map((hoursLate) => {
      const atMs = DEPARTURE_MS + hoursLate * HOUR;
      const order = orderOf('o', [{ kind, atMs }], { money, delay, departureMs: DEPARTURE_MS, ...fields });
      const isPromised = promise.test(templates.render(messagesOf(order, 'ann')[0]!, 'en').text);
      try {
        return [isPromised, quoteRefund(order, [], TERMS, atMs, false).fee === 0];
      } catch {
        return [isPromised, false];
      }
    });
    expect(results).toEqual(expected.map((each) => [each, each]));
  },
);

it('refunds a train that has left early until its booked departure', () => {
  const bookedMs = quoteAt(1, { boughtTimes: { departureMs: 0 } }).goodUntilMs + 3_600_000;
  expect(quoteAt(-0.5, { boughtTimes: { departureMs: bookedMs } })).toMatchObject({
    fee: 0,
    goodUntilMs: bookedMs,
  });
});
