/** The schema of every error response. */
import { z } from 'zod';
import { about, count, list, named, text, time } from './fields.js';
import { order } from './orders.js';
import {
  currency,
  EXAMPLE_ORDER_ID,
  EXAMPLE_PASSENGER_ID,
  EXAMPLE_ROOM_ID,
  replayed,
} from './shared-fields.js';

export const problem = named(
  'Problem',
  'An error, in the format of RFC 9457. The fields after `retry` depend on the reason. An error that is due to the state of an order has that `order` as it is now.',
  z.object({
    type: text(
      'A link to the explanation of the reason.',
      'https://tickets.example/v1/docs#SOLD_OUT',
    ).optional(),
    title: text('A short summary, which is the same for every error of a reason.', 'Sold out'),
    status: count('The HTTP status code.', 409),
    detail: text(
      'The cause and the next step, in English. The wording may change.',
      'Too few seats are left.',
    ),
    reason: text('The stable name of the error, on which a program can branch.', 'SOLD_OUT'),
    retry: about(
      z.enum(['never', 'later', 'same-id']),
      '`never`: change the request. `later`: this attempt had no effect, so repeat it unchanged after `Retry-After`. `same-id`: it may have had an effect, so repeat it unchanged, with the same `Idempotency-Key`.',
      'never',
    ),
    errors: list(
      z.object({
        field: text('The field, query parameter or header.', 'passengers[0].seat'),
        detail: text('What is wrong with it.', 'is required'),
      }),
      'The invalid parts of the request.',
    ).optional(),
    orderId: text('The order that the error is about.', EXAMPLE_ORDER_ID).optional(),
    order: order.optional(),
    replayed: replayed(
      'Present if this is the refusal of an earlier request with the same `Idempotency-Key`.',
    ),
    price: count('The current total price.', 58_000).optional(),
    refundAmount: count('The current amount of the refund.', 49_770).optional(),
    amountDue: count('The current payment for the change.', 58_000).optional(),
    currency: currency.optional(),
    leg: count(
      'The index of the leg or choice that the error is about. Return legs follow the outward legs.',
      1,
    ).optional(),
    cause: text(
      'Why the trains do not connect: `overlap`, `too-short`, `no-transfer` or `too-long`.',
      'too-short',
    ).optional(),
    seat: text('The seat that the error is about.', '3-12A').optional(),
    passenger: text('The passenger that the error is about.', EXAMPLE_PASSENGER_ID).optional(),
    station: text('The station that was not found.', 'Bejing').optional(),
    opensAt: time('When the sale or the waiting room opens, in UTC.', '2026-11-18T00:00:00+00:00').optional(),
    limit: text('The limit that was reached: `unpaid`, `dropped`, `waiting` or `room`.', 'unpaid').optional(),
    room: text('The waiting room that the error is about.', EXAMPLE_ROOM_ID).optional(),
    place: count("The buyer's place in the waiting room.", 4_200).optional(),
    waitlistPosition: count(
      "The buyer's position among those who recently asked one service process for these seats. It promises no seat: use `POST /waitlist-orders` for that.",
      3,
    ).optional(),
    cancellationReason: text('Why the railway cancelled the train.', 'snow').optional(),
  }),
);
