import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { quoteChange } from './change-quote.js';

const amount = fc.integer({ min: 1, max: 200_000 });
const percent = fc.integer({ min: 0, max: 1_000 }).map((tenths) => tenths / 10);

it('splits the old fares into whole amounts for the new fares, the fee and the refund', async () => {
  await fc.assert(
    fc.property(amount, amount, percent, percent, (paid, price, feePercent, changeFee) => {
      const { fee, back, toPay } = quoteChange({ paid, currency: 'CNY', feePercent }, price, changeFee);
      expect([fee, back].every((each) => Number.isInteger(each) && each >= 0)).toBe(true);
      expect(fee + back + (toPay === 0 ? price : 0)).toBe(paid);
    }),
  );
});

it('needs a payment for an equal fare only if a change fee applies', () => {
  const old = { paid: 10_000, currency: 'CNY', feePercent: 0 };
  expect(quoteChange(old, 10_000, 5)).toMatchObject({ toPay: 10_000, back: 9_500 });
  expect(quoteChange({ ...old, waiver: 'delayed' }, 10_000, 5)).toMatchObject({ toPay: 0, back: 0 });
});
