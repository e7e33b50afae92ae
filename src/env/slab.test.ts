import { expect, it } from 'vitest';
import { Slab } from './slab.js';

it('contains the items that were added and not removed', () => {
  const places = new Slab<{ readonly name: string }>();
  const [a, b, c] = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];
  const placeOfA = places.add(a);
  const placeOfB = places.add(b);
  places.remove(placeOfA, a);
  expect([...places]).toEqual([b]);
  const placeOfC = places.add(c);
  places.remove(placeOfA, a); // C has it now
  expect(new Set(places)).toEqual(new Set([b, c]));
  expect(places.size).toBe(2);
  for (const item of places) places.remove(item === b ? placeOfB : placeOfC, item);
  expect(places.size).toBe(0);
});
