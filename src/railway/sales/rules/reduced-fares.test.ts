import { describe, expect, it } from 'vitest';
import { fareOfKind } from './reduced-fares.js';
import { DEFAULT_RULES, readRules } from './rules.js';

const read = (kinds: string) => readRules(`reducedFares: ${kinds}`, 'rules.yaml').reducedFares;

describe('reduced fares', () => {
  it('are rounded to the smallest unit, and are 0 only if the rule says free', () => {
    const shares = read("{ child: 50%, senior: '1,5', infant: Free }");
    expect(['', 'child', 'infant'].map((kind) => fareOfKind(shares, kind, 1_001, 'EUR'))).toEqual([
      1_001, 501, 0,
    ]);
    expect(fareOfKind(shares, 'senior', 10, 'EUR')).toBe(1);
  });

  it('do not exist by default', () => {
    expect(() => fareOfKind(DEFAULT_RULES.reducedFares, 'constructor', 100, 'EUR')).toThrow(
      'it has no reduced fares',
    );
  });

  it.each([
    ['{ child: 0 }', 'or the word free'],
    ['{ child: 0.5 }', 'is below 1%'],
    ['{ child: 150 }', 'is more than 100'],
    ['{ child: }', 'is not a percentage'],
    ['{ Child: 50 }', 'is not a valid kind'],
    ['[child]', 'must list kinds'],
  ])('are refused if written as %s', (kinds, message) => {
    expect(() => read(kinds)).toThrow(message);
  });
});
