/** The example values and the fields that several schemas of the API share. */
import { z } from 'zod';
import { about, flag, text } from './fields.js';

export const EXAMPLE_OFFER_ID = 'amluZ2h1CkcxCjIwMjYtMTItMDIKMApWTlAKMwpBT0g';
export const EXAMPLE_ORDER_ID = 'amluZ2h1L0cxLzIwMjYtMTItMDIvZjgxZDRmYWU';
export const EXAMPLE_ROOM_ID = 'spring';
const EXAMPLE_PASS = 'spring.41.1873.K9fTq0xWm2ZrB7uD.c1VnS8pYh3LwE6aJ0tRgXQ';
export const EXAMPLE_PASSENGER_ID = '123X~5d41402abc4b2a76';

export const currency = text('The ISO 4217 code of the currency.', 'CNY');
export const seatClass = text('The seat class.', 'second');
export const roomId = text('The id of the waiting room.', EXAMPLE_ROOM_ID);
export const passText = about(
  z.string().min(1).max(200),
  "The buyer's pass of the waiting room.",
  EXAMPLE_PASS,
);
export const run = {
  line: text('The id of the railway line.', 'jinghu'),
  train: text('The train number.', 'G1'),
  date: text('The date on which the train leaves its first stop.', '2026-12-02'),
};

export const replayed = (description: string) => flag(description, true).optional();
