import { expect, it } from 'vitest';
import { decimalMarkOf, decimalNumber } from './decimal.js';

it.each([
  ['553', '553'],
  ['553.00', '553.00'],
  ['553,5', '553.5'],
  ['0,414', '0.414'],
  ['1,748.00', '1748.00'],
  ['1.748,00', '1748.00'],
  ['1\u202f748,50', '1748.50'],
  ['1 234 567', '1234567'],
  ['1,234,567', '1234567'],
  ['５５３．００', '553.00'],
  ['-5', '-5'],
  ['− 5,50', '-5.50'],
  ['+5', '5'],
  ['1,23,456.00', '123456.00'],
])('reads %s', (text, value) => {
  expect(decimalNumber(text)).toBe(value);
});

it.each([
  '',
  '-',
  '1,748',
  '1.748',
  '5.5.5',
  '1,23,45.00',
  '5,53E+02',
  '¥553',
  '(5.00)',
  'free',
  '.5',
  '5.',
  '45²',
  '553①',
  '5⒈',
  '1½',
])('rejects %j', (text) => {
  expect(decimalNumber(text)).toBeUndefined();
});

it('reads an ambiguous number with a known decimal mark, which changes no other number', () => {
  expect(['12.500', '12,500', '12,50'].map((text) => decimalNumber(text, '.'))).toEqual([
    '12.500',
    '12500',
    '12.50',
  ]);
});

it('finds the decimal mark of a column only if its unambiguous numbers agree', () => {
  const columns = [['1,748', '5.50'], ['0,414'], ['1.234.567'], ['1,748', '5'], ['5.50', '5,50']];
  expect(columns.map(decimalMarkOf)).toEqual(['.', ',', ',', undefined, undefined]);
});
