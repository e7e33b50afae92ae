import { expect, it } from 'vitest';
import { bookingCode, parseBookingCode } from './booking-code.js';

it('derives the codes that issued tickets carry', () => {
  expect(['order-1', 'order-2', '订单'].map(bookingCode)).toEqual(['MT2NV1', 'MRP25P', '0PYT54']);
});

it.each(['A01B1C', 'a01-b1c', ' AOI BLC ', 'Ａ０１Ｂ１Ｃ'])('reads %j as the code A01B1C', (typed) => {
  expect(parseBookingCode(typed)).toBe('A01B1C');
});

it.each(['', 'A01B1', 'A01B1CD', 'A01B1U', 'A01/1C'])('does not read %j as a code', (typed) => {
  expect(parseBookingCode(typed)).toBeUndefined();
});
