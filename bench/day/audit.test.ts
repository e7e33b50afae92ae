import { expect, it } from 'vitest';
import { audit, type Evidence } from './audit.js';
import type { Receipt } from './passengers.js';

const run = { line: 'a', train: 'G1', date: '2030-01-01' };
const receipt = (reference: string, from: number, to: number): Receipt => ({
  trip: { run, from: { station: `S${from}`, stop: from }, to: { station: `S${to}`, stop: to } },
  buyer: reference,
  reference,
  class: 'second',
  seat: '1-1A',
  price: 500,
});
const [a, b] = [receipt('a', 0, 2), receipt('b', 2, 3)];
const mapOf = (values: Record<string, number>): Map<string, number> => new Map(Object.entries(values));
const evidence: Evidence = { stored: [a, b], charged: mapOf({ a: 500, b: 500 }), taken: mapOf({ a: 1 }) };

it('accepts two sales of one seat only if their journeys do not overlap', () => {
  expect(audit([a, b], evidence)).toEqual([]);
  const stored = [a, receipt('b', 1, 3)];
  expect(audit(stored, { ...evidence, stored })).toContain('a: seat 1-1A has two owners');
});

it.each<[string, Partial<Evidence>]>([
  ['b: the stored order is missing', { stored: [a] }],
  ['differs from its receipt', { stored: [a, { ...b, seat: '1-1B' }] }],
  ['the bank has 1000', { charged: mapOf({ a: 1_000, b: 500 }) }],
  ['has no receipt', { charged: mapOf({ a: 500, b: 500, c: 1 }) }],
  ['a search shows 0', { taken: mapOf({ a: 0 }) }],
  ['a search shows NaN', { taken: mapOf({ a: Number.NaN }) }],
])('reports "%s"', (text, fault) => {
  expect(audit([a, b], { ...evidence, ...fault })).toEqual([expect.stringContaining(text)]);
});
