import { describe, expect, it } from 'vitest';
import { checkHistory, type Entry } from './history.js';

type Step = Partial<Entry>;
const put = (value: string): Step => ({ op: 'put', value });
const get = (read: string | null): Step => ({ op: 'get', read });
const cas = (expected: string, value: string, result = {}): Step => ({
  op: 'cas',
  expected,
  value,
  ...result,
});
const remove = (found: boolean): Step => ({ op: 'delete', found });
const open = (step: Step): Step => ({ ...step, outcome: 'unknown', returnNs: null });

/** Checks steps that run one after another on one key, unless they have their own times or key. */
function verdicts(steps: readonly Step[]): string[] {
  const history = steps.map(
    (step, at) => ({ key: 'k', outcome: 'ok', callNs: 10 * at, returnNs: 10 * at + 5, ...step }) as Entry,
  );
  return [...checkHistory(history).values()];
}

describe('the check of a history', () => {
  it.each<[string, Step[]]>([
    [
      'every kind of operation',
      [put('a'), cas('a', 'b', { read: 'a', swapped: true }), get('b'), remove(true), get(null)],
    ],
    ['an old value during a write', [{ ...put('a'), returnNs: 99 }, get(null), get('a')]],
    ['an open write that runs late', [open(put('a')), put('b'), get('b'), get('a')]],
    ['an open write that never runs', [open(put('a')), get(null)]],
    ['an open write that only a deletion shows', [open(put('a')), remove(true)]],
    ['an open write that only an open cas shows', [open(put('a')), open(cas('a', 'b')), get('b')]],
  ])('accepts %s', (_, steps) => {
    expect(verdicts(steps)).toEqual(['linearizable']);
  });

  it.each<[string, Step[]]>([
    ['a stale read', [put('a'), put('b'), get('a')]],
    ['a read that goes back during a write', [{ ...put('a'), returnNs: 99 }, get('a'), get(null)]],
    ['a failed write that ran', [{ ...put('a'), outcome: 'failed' }, get('a')]],
    ['an open write that runs twice', [open(put('a')), get('a'), put('b'), get('a')]],
    ['an open write that runs before its call', [get('a'), open(put('a'))]],
    ['a swap without a match', [put('a'), cas('x', 'b', { read: 'a', swapped: true })]],
    ['a cas that reads a stale value', [put('a'), cas('x', 'b', { read: null, swapped: false })]],
    ['a deletion that misses its key', [put('a'), remove(false)]],
  ])('rejects %s', (_, steps) => {
    expect(verdicts(steps)).toEqual(['notLinearizable']);
  });

  it('judges each key alone', () => {
    expect(verdicts([put('a'), { ...get('a'), key: 'other' }])).toEqual(['linearizable', 'notLinearizable']);
  });
});
