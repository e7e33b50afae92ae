import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { DEFAULT_RULES, readRules, timeToPayMs } from './rules.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

const refusal = (text: string): string => {
  try {
    readRules(text, 'rules.yaml');
  } catch (error) {
    return (error as Error).message;
  }
  return 'none';
};

describe('rules', () => {
  it('default to the values in the example file', () => {
    const example = readRules(readFileSync('examples/order-rules.yaml', 'utf8'), 'order-rules.yaml');
    expect(example).toEqual(DEFAULT_RULES);
    for (const nothing of ['# nothing yet\n', '{}']) expect(readRules(nothing, 'r')).toEqual(example);
  });

  it('reject an empty file, such as an editor leaves while saving', () => {
    expect(refusal('')).toBe(
      'rules.yaml:1:1: the file is empty: see examples/order-rules.yaml for an example',
    );
  });

  it('change what a file names, and nothing else', () => {
    expect(readRules('unpaidOrders: 4\n', 'r')).toEqual({ ...DEFAULT_RULES, unpaidOrders: 4 });
  });

  it('shorten the hold close to departure, and never extend it beyond departure', () => {
    const times = [48 * HOUR, 2 * HOUR, 2 * HOUR - 1, 7 * MINUTE].map((left) =>
      timeToPayMs(DEFAULT_RULES, left),
    );
    expect(times).toEqual([30 * MINUTE, 30 * MINUTE, 10 * MINUTE, 7 * MINUTE]);
  });

  it.each([
    ['unpaidOrder: 1', 'rules.yaml:1:1: unknown key "unpaidOrder" in the file'],
    ['\npassengersAnOrder: 6', 'rules.yaml:2:20: passengersAnOrder: is more than 5'],
    ['timezone: Peking', 'rules.yaml:1:11: timezone: is not a valid time zone'],
    ['refundFee: [{ before: 0m, percent: 120 }]', 'percent: is more than 100'],
    ['refundFee: [{ before: 1d, percent: 5 }]', 'refundFee: does not cover the time just before departure'],
    ['refundFee: [{ before: 0m, percent: 5 }, { before: 1d, percent: 5 }]', 'refundFee: is not in order'],
    ['timeToPay: [{ before: 0m, time: 48h }]', 'time: must be between 1m and 1d'],
    ['freeRefund: { afterPaying: soon, before: 4h, aDay: 1 }', 'is not a valid duration'],
    ['unpaidOrders: [', 'rules.yaml:1'],
  ])('refuse %j with the place and the cause', (text, message) => {
    expect(refusal(text)).toContain(message);
  });
});
