/** Tests the rule that makes a refund free while a train is late. */
import { describe, expect, it } from 'vitest';
import type { Order } from '../../../client/index.js';
import { decodeRefundTerms, encodeRefundTerms } from '../../../client/tickets/refund-terms.js';
import { quoteRefund } from './refund-quote.js';
import { readRules, refundTermsOf } from './rules.js';

const MINUTE = 60_000;
const DEPARTURE_MS = Date.parse('2026-12-01T09:00Z');

/** The fee for a fare of 1,000, under terms that have been stored with the order. */
function feeAt(minutesAfterDeparture: number, departure: number, arrival: number, rules = '{}'): number {
  const order = {
    state: 'sold',
    createdMs: 0,
    departureMs: DEPARTURE_MS,
    tickets: [{ passengerId: 'p', coach: 1, seat: '1A', state: 'sold' }],
    money: { currency: 'EUR', fares: [1_000] },
    delay: { departureS: 60 * departure, arrivalS: 60 * arrival, asOfMs: 1 },
  } as unknown as Order;
  const terms = decodeRefundTerms(encodeRefundTerms(refundTermsOf(readRules(rules, 'rules.yaml'))));
  return quoteRefund(order, [], terms, DEPARTURE_MS + minutesAfterDeparture * MINUTE, false).fee;
}

describe('the refund of a delayed journey', () => {
  it('is free from an hour of delay at either end', () => {
    expect([feeAt(-1, 59, 59), feeAt(-1, 60, 0), feeAt(-1, 0, 60)]).toEqual([200, 0, 0]);
  });

  it('is possible until the expected departure, with the usual fee if the delay is short', () => {
    expect(feeAt(69, 70, 70)).toBe(0);
    expect(() => feeAt(70, 70, 70)).toThrow('has departed');
    expect(() => feeAt(0, 0, 90)).toThrow('has departed');
    expect(feeAt(58, 59, 59)).toBe(200);
    expect(() => feeAt(59, 59, 59)).toThrow('has departed');
  });

  it('follows the rule freeRefundFromDelay', () => {
    expect(feeAt(-1, 20, 20, 'freeRefundFromDelay: 20m')).toBe(0);
    expect(feeAt(-1, 600, 600, 'freeRefundFromDelay: off')).toBe(200);
    expect(() => readRules('freeRefundFromDelay: 60', 'rules.yaml')).toThrow('not a valid duration');
  });
});
