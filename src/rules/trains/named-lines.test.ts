import { expect, it } from 'vitest';
import { classNamed, lineNamed } from './named-lines.js';

const LINES = [
  { line: 'coast', name: 'Côte Line' },
  { line: 'r1', name: 'coast' },
  { line: 'r2', name: 'Valley' },
  { line: 'r3', name: 'Valley' },
];

it.each([
  ['coast', 'coast'],
  ['R1', 'r1'],
  ['cote-line', 'coast'],
])('finds the line %s', (text, line) => {
  expect(lineNamed(LINES, text).line).toBe(line);
});

it.each([
  ['caost', 'the cluster has no line caost: it has coast, r1, r2, r3'],
  ['Valley', '2 lines are called Valley: name one of r2, r3'],
])('refuses the line %s', (text, message) => {
  expect(() => lineNamed(LINES, text)).toThrow(message);
});

it('finds a class in another case, unless that is ambiguous', () => {
  const classes = ['first', 'first', 'Flex', 'flex'].map((name) => ({ class: name }));
  const found = ['FIRST', 'Flex', 'FLEX', '1st'].map((text) => classNamed(classes, text));
  expect(found).toEqual(['first', 'Flex', 'FLEX', '1st']);
});
