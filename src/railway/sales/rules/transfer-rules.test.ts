import { expect, it } from 'vitest';
import { MINUTE_MS } from '../../../rules/dates.js';
import { DEFAULT_RULES, readRules } from './rules.js';
import { connectionFault, type TimedLeg, type TransferStation, transferMs } from './transfer-rules.js';

const run = { line: 'main', train: 'G1', date: '2026-12-01' };
const SOUTH = { code: 'NKH', name: '南京南', also: ['Nanjing South'], city: '南京' };
const CENTRAL = { code: 'NJH', name: '南京', city: '南京' };
const FAR = { code: 'TMK', name: '泰安' };
const NAMESAKE = { code: 'XXX', name: '泰安' };

it.each([
  ['{}', SOUTH, SOUTH, 20],
  ['{}', SOUTH, CENTRAL, 90],
  ['{}', FAR, NAMESAKE, undefined],
  ['cityTransfer: off', SOUTH, CENTRAL, undefined],
  ['transfers: [{ from: Nanjing South, time: 15 min }]', SOUTH, SOUTH, 15],
  ['transfers: [{ from: NKH, time: off }]', SOUTH, SOUTH, undefined],
  ['transfers: [{ from: 泰安, time: 5m }]', FAR, NAMESAKE, undefined],
  ['transfers: [{ from: TMK, to: NKH, time: 1h }]', SOUTH, FAR, 60],
  ['transfers: [{ from: TMK, to: NKH, time: 1h }, { from: NKH, to: TMK, time: 2h }]', SOUTH, FAR, 120],
])('applies the rules %s to a change (%#)', (text, from, to, minutes) => {
  expect(transferMs(readRules(text, 'rules.yaml'), { run, to: from }, { run, from: to })).toBe(
    minutes && minutes * MINUTE_MS,
  );
});

it.each([
  ['minTransfer: 20', 'write a number and its unit'],
  ['cityTransfer: 0', 'between 1m and 12h'],
  ['longestJourney: 5d', 'between 1h and 4d'],
  ['transfers: transfers.txt', 'must be a list of rows'],
  ['transfers: [{ from: NKH }]', 'is missing'],
  ['transfers: [{ from: 0071, time: 5m }]', 'in quotes'],
  ['transfers: [{ from: NKH, time: 5m }, { from: NKH, to: NKH, time: 9m }]', 'repeats the transfer'],
])('rejects %s', (text, message) => {
  expect(() => readRules(text, 'rules.yaml')).toThrow(message);
});

it('names the reason why two legs do not connect', () => {
  const first: TimedLeg = { run, from: FAR, to: SOUTH, departureMs: 0, arrivalMs: 60 * MINUTE_MS };
  const kindOf = (from: TransferStation, departs: number, arrives = 600, before = first) =>
    connectionFault(DEFAULT_RULES, [
      before,
      { run, from, to: NAMESAKE, departureMs: departs * MINUTE_MS, arrivalMs: arrives * MINUTE_MS },
    ])?.kind;
  expect(kindOf(SOUTH, 80, 36 * 60)).toBeUndefined();
  expect(kindOf(SOUTH, 80, 36 * 60 + 1)).toBe('too-long');
  expect(kindOf(SOUTH, 79)).toBe('too-short');
  expect(kindOf(SOUTH, 80, 600, { ...first, delay: { departureS: 0, arrivalS: 60 } })).toBe('too-short');
  expect(kindOf(SOUTH, 59)).toBe('overlap');
  expect(kindOf(FAR, 300)).toBe('no-transfer');
});
