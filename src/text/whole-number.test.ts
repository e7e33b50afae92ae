import { expect, it } from 'vitest';
import { wholeNumber } from './whole-number.js';

it.each([
  ['12', 12],
  ['12.0', 12],
  ['12,00', 12],
  ['1.2E+01', 12],
  ['１２', 12],
  ['1 200', 1_200],
  ['1,200,000', 1_200_000],
  ['20270101.000', 20_270_101],
])('a whole number is read as a spreadsheet writes it: %s', (text, value) => {
  expect(wholeNumber(text)).toBe(value);
});

it.each(['', '-1', '1.5', '1,000', '1.000', '1.2E+02', 'x', '9999999999999999'])(
  'a text that is no whole number, was rounded or may be two numbers is none: %s',
  (text) => {
    expect(wholeNumber(text)).toBeUndefined();
  },
);
