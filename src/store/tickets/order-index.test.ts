import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OrderIndex, type OrderPlace, textHash } from './order-index.js';
import { sameHash } from './testing/same-hash.js';

const TWINS = sameHash();
const OTHERS = Array.from({ length: 60 }, (_, n) => `旅客 ${n}`);

describe('an index of orders', () => {
  it('finds what a Map finds, however texts come and go', () => {
    const text = fc.oneof(fc.constantFrom(...TWINS), { arbitrary: fc.constantFrom(...OTHERS), weight: 5 });
    const place = fc.oneof({ arbitrary: fc.nat(), weight: 8 }, fc.constantFrom('a row', 2 ** 31, 0));
    const property = fc.property(fc.array(fc.tuple(text, place), { minLength: 100 }), (steps) => {
      const index = new OrderIndex();
      const model = new Map<string, OrderPlace>();
      for (const [name, at] of steps) {
        if (model.delete(name)) index.delete(name);
        else {
          index.add(name, at);
          model.set(name, at);
        }
        const certain = [...OTHERS, ...TWINS.filter((twin) => model.has(twin))];
        expect(certain.filter((each) => index.candidate(each) !== model.get(each))).toEqual([]);
      }
    });
    fc.assert(property, { seed: 1, numRuns: 100 });
  });

  it('finds texts that were chosen to crowd around the end of its table', () => {
    const names: string[] = [];
    for (let n = 0; names.length < 600; n += 1)
      if (((textHash(`n${n}`) + 8) & 1023) < 16) names.push(`n${n}`);
    const index = new OrderIndex();
    for (const [at, name] of names.entries()) index.add(name, at);
    for (const [at, name] of names.entries()) if (at % 3 === 0) index.delete(name);
    const expected = names.map((_, at) => (at % 3 === 0 ? undefined : at));
    expect(names.map((name) => index.candidate(name))).toEqual(expected);
  });

  it('offers the order of another text with the same hash: who asks has to look', () => {
    const index = new OrderIndex();
    index.add(TWINS[0], 7);
    expect(index.candidate(TWINS[1])).toBe(7);
  });
});
