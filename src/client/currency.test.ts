import { expect, it } from 'vitest';
import { currencyDigits, formatAmount } from './currency.js';

it('writes amounts with the digits that their currency has', () => {
  expect(formatAmount(55_300, 'CNY')).toBe('CNY 553.00');
  expect(formatAmount(5, 'EUR')).toBe('EUR 0.05');
  expect(formatAmount(1_400, 'JPY')).toBe('JPY 1400');
  expect(formatAmount(1_234, 'KWD')).toBe('KWD 1.234');
  expect(formatAmount(-150, 'CNY')).toBe('CNY -1.50');
});

it('uses the decimal places of ISO 4217, not those of everyday use', () => {
  expect(['HUF', 'IQD', 'ALL'].map(currencyDigits)).toEqual([2, 3, 2]);
});

it('does not know non-currencies or withdrawn currencies', () => {
  expect(['DEM', 'ABC', 'cny', '', 'XXX', 'XAU', 'CNYY'].map(currencyDigits)).toEqual(
    Array(7).fill(undefined),
  );
});

it('knows the Caribbean guilder, and no unit of account', () => {
  expect(['XCG', 'XDR', 'XSU', 'XUA'].map(currencyDigits)).toEqual([2, undefined, undefined, undefined]);
});
