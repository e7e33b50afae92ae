import { expect, it } from 'vitest';
import { nameMatcher } from './name-matcher.js';

const match = nameMatcher(['Münster', 'Munster', 'Birch Hill', 'Zürich', 'R', 'S+', '北京南'], (name) => [
  name,
]);

it.each([
  ['Munster', ['Munster']],
  ['Münster'.normalize('NFD'), ['Münster']],
  ['MUNSTER', ['Münster', 'Munster']],
  ['BIRCH\u00a0HILL', ['Birch Hill']],
  ['birch-hill', ['Birch Hill']],
  ['zuerich', ['Zürich']],
  ['s+', ['S+']],
  ['北京南', ['北京南']],
  ['R+', []],
  ['Birch', []],
  ['', []],
])('matches "%s" with %j', (text, found) => {
  expect(match(text)).toEqual(found);
});

it('returns an item once, although several of its names match', () => {
  expect(nameMatcher([['KOLN', 'Köln']], (names) => names)('koln')).toHaveLength(1);
});
