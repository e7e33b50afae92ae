/**
 * The schemas of the API's requests and responses. They validate requests, type the handlers, and are the source of the OpenAPI document.
 * A request may have no unknown field, so that a misspelling is an error. A response may gain fields in later versions.
 */
import { z } from 'zod';
import { PASSENGER_KIND } from '../../proto/passenger-choices.js';
import { SALE_STATES } from '../sales/types.js';
import { about, count, flag, list, name, named, text, time } from './fields.js';

export const EXAMPLE_OFFER_ID = 'amluZ2h1CkcxCjIwMjYtMTItMDIKMApWTlAKMwpBT0g';
export const EXAMPLE_ORDER_ID = 'amluZ2h1L0cxLzIwMjYtMTItMDIvZjgxZDRmYWU';
export const EXAMPLE_ROOM_ID = 'spring';
const EXAMPLE_PASS = 'spring.41.1873.K9fTq0xWm2ZrB7uD.c1VnS8pYh3LwE6aJ0tRgXQ';
const EXAMPLE_PASSENGER_ID = '123X~5d41402abc4b2a76';

const currency = text('The ISO 4217 code of the currency.', 'CNY');
const seatClass = text('The seat class.', 'second');
const roomId = text('The id of the waiting room.', EXAMPLE_ROOM_ID);
const passText = about(z.string().min(1).max(200), "The buyer's pass of the waiting room.", EXAMPLE_PASS);
const run = {
  line: text('The id of the railway line.', 'jinghu'),
  train: text('The train number.', 'G1'),
  date: text('The date on which the train leaves its first stop.', '2026-12-02'),
};

// --- stations and offers ---

export const stationsQuery = z.strictObject({
  q: name('A station code, or a name or its beginning, in any language of the timetable.', 'Beijing'),
});

export const stationList = named(
  'StationList',
  'The stations that match a text.',
  z.object({
    data: list(
      z.object({
        code: text('The unique code of the station.', 'VNP'),
        name: text('The name in the timetable.', '北京南'),
        otherNames: list(text('A name.', 'Beijing South'), 'Translations and other names.'),
      }),
      'The stations, best match first.',
    ),
  }),
);

export const offersQuery = z.strictObject({
  from: name('The code or name of the departure station, or the name of its city.', 'VNP'),
  to: name('The arrival station, given like `from`.', 'AOH'),
  date: about(z.iso.date('must be a date such as 2026-12-02'), 'The local date of departure.', '2026-12-02'),
});

const place = {
  station: text('The code of the station.', 'VNP'),
  name: text('The name of the station.', '北京南'),
};

export const journeyEnd = named(
  'JourneyEnd',
  'The stop at which a journey begins or ends.',
  z.object({
    ...place,
    time: time("The departure or arrival in the timetable, with the station's UTC offset."),
    expectedTime: time(
      'The expected time, if the train is late there.',
      '2026-12-02T09:20:00+08:00',
    ).optional(),
    onRequest: about(
      z.enum(['phone', 'driver']),
      'Present if the train stops only when the passenger phones the railway or asks the staff.',
      'phone',
    ).optional(),
  }),
);

const journey = {
  ...run,
  from: journeyEnd,
  to: journeyEnd.meta({
    examples: [{ station: 'AOH', name: '上海虹桥', time: '2026-12-02T13:28:00+08:00' }],
  }),
  delayReason: text('Why the train is late, if the railway has given a reason.', 'snow').optional(),
};

const classOffer = named(
  'ClassOffer',
  'The seats and prices of one class on a journey.',
  z.object({
    class: seatClass,
    seatsLeft: count('The number of seats that are free for the whole journey.', 412),
    price: count('The full fare of one passenger. Absent if the class cannot be ordered.', 55_300).optional(),
    reducedFares: list(
      z.object({
        kind: text('The kind of passenger.', 'child'),
        price: count('The fare of one such passenger.', 27_650),
      }),
      'The reduced fares that the railway offers.',
    ),
  }),
);

const offerFields = {
  id: text('The id of the offer. It stays valid until the stops of the train are changed.', EXAMPLE_OFFER_ID),
  ...journey,
  sale: z
    .object({
      state: about(z.enum(SALE_STATES), 'Orders are accepted in the state `open`.', 'open'),
      opensAt: time(
        'When the sale opens, if it has an opening time.',
        '2026-11-18T08:00:00+08:00',
      ).optional(),
      closesAt: time('When the sale closes, if it has sale times.', '2026-12-02T08:55:00+08:00').optional(),
    })
    .describe('Whether the journey is on sale.'),
  currency: currency.optional(),
  classes: list(classOffer, 'The classes of the train.'),
  room: z
    .object({ id: roomId, opensAt: time('When admission begins.', '2026-11-18T08:00:00+08:00') })
    .describe('Present if the train is sold in a waiting room. An order then needs a pass.')
    .optional(),
};

export const offer = named('Offer', 'A train between two of its stops.', z.object(offerFields));

export const offerList = named(
  'OfferList',
  'The trains between two stations on one day.',
  z.object({
    data: list(offer, 'The trains, in order of departure.'),
    cancelled: list(
      z.object({
        ...run,
        departure: time('When the train would have left.'),
        reason: text('The reason that the railway has given.', 'snow'),
      }),
      'The cancelled trains that would have served the journey.',
    ).meta({ examples: [[]] }),
    unanswered: list(run.line, 'The lines that did not respond in time, whose trains are missing.').meta({
      examples: [[]],
    }),
    pricesMissing: flag('True if prices are missing because the order service did not respond.', false),
    ageMs: count('How old the seat counts were when the gateway read them, in milliseconds.', 40),
  }),
);

export const offerDetail = named(
  'OfferDetail',
  'An offer with the stops of its train.',
  z.object({
    ...offerFields,
    amendmentReason: text(
      'Why the stops or coaches were last changed, if they were.',
      'track work',
    ).optional(),
    stops: list(
      z.object({
        ...place,
        arrival: time('The arrival in the timetable.'),
        departure: time('The departure in the timetable.'),
        delaySeconds: count('How late the train leaves, or reaches its last stop.', 0),
        onJourney: flag('True from the boarding stop to the alighting stop.', true),
      }),
      'All stops of the train, in order of travel.',
    ),
  }),
);

export const seatMap = named(
  'SeatMap',
  'The coaches of a train, with the seats that are free for one journey.',
  z.object({
    coaches: list(
      z.object({
        number: count('The number of the coach.', 3),
        class: seatClass,
        rows: count('The number of rows, which are numbered from 1.', 18),
        letters: text('The seat letters of a row.', 'ABCDF'),
        windows: text('The letters of the window seats.', 'AF'),
        aisles: text('The letters of the aisle seats.', 'CD'),
        missing: list(text('A row and letter.', '1A'), 'The seats that do not exist.'),
        free: list(text('A seat.', '3-12A'), "The free seats. Pass one as a passenger's `seat`."),
      }),
      'The coaches, sorted by number.',
    ),
  }),
);

// --- orders ---

const passengerRequest = z
  .strictObject({
    document: name(
      "The number of the passenger's identity document. Only a pseudonym is stored.",
      'E1234123X',
    ).optional(),
    id: name('A pseudonym of your own, instead of `document`.', 'customer-42').optional(),
    kind: about(
      z.string().regex(PASSENGER_KIND),
      'The kind of passenger, for a reduced fare.',
      'child',
    ).optional(),
    seat: name('A seat from the seat map. Either all passengers name one or none does.', '3-12A').optional(),
    preference: about(
      z.enum(['window', 'aisle']),
      'A preference, which is not guaranteed.',
      'window',
    ).optional(),
  })
  .refine(
    ({ document, id }) => (document === undefined) !== (id === undefined),
    'needs either document or id',
  );

export const orderRequest = named(
  'OrderRequest',
  'A request to hold seats until they are paid.',
  z.strictObject({
    offer: about(z.string().max(1_024 * 2), 'The id of an offer.', EXAMPLE_OFFER_ID),
    class: name('The seat class.', 'second'),
    passengers: z
      .array(passengerRequest)
      .min(1)
      .max(5)
      .meta({
        description: 'Either all passengers get a seat or none does.',
        examples: [[{ document: 'E1234123X' }]],
      }),
    price: count('The total price that the buyer was shown. The order is refused if it differs.', 55_300),
    pass: passText.optional(),
  }),
);

const ORDER_STATES = ['held', 'sold', 'expired', 'cancelled', 'refunded'] as const;
const passengerId = text('The id of the passenger.', EXAMPLE_PASSENGER_ID);

const ticket = named(
  'Ticket',
  "One passenger's seat in an order.",
  z.object({
    passenger: passengerId,
    state: about(z.enum(ORDER_STATES), "It differs from the order's state after a partial refund.", 'held'),
    seat: text('The coach, row and letter.', '3-12A'),
    kind: text('The kind of passenger. Absent for the full fare.', 'child').optional(),
    price: count('The fare of this ticket.', 55_300),
    barcode: text(
      'The signed text for the QR code of a sold ticket. Only `GET /orders/{id}` returns it.',
      'RK1.CgQ4kL2w',
    ).optional(),
    checkedAt: time('When staff first checked the ticket.').optional(),
  }),
);

export const order = named(
  'Order',
  'Seats on one train, with their payment and refunds.',
  z.object({
    id: text('The id of the order.', EXAMPLE_ORDER_ID),
    reference: text("The order's name for the railway's staff.", 'jinghu/G1/2026-12-02/f81d4fae'),
    state: about(
      z.enum(ORDER_STATES),
      'A `held` order becomes `sold`, `expired` or `cancelled`. A `sold` order can become `refunded`.',
      'held',
    ),
    ...journey,
    class: seatClass,
    tickets: list(ticket, 'One ticket for each passenger.'),
    price: count('The total price when the order was placed.', 55_300),
    paidAmount: count('The amount that has been received.', 0),
    currency: text('The ISO 4217 code of the currency. Absent for a free order.', 'CNY').optional(),
    createdAt: time('When the order was placed.', '2026-11-20T14:02:11+08:00'),
    payBy: time('The payment deadline, while the order can be paid.', '2026-11-20T14:32:11+08:00').optional(),
    refunds: list(
      z.object({
        amount: count('The amount of the refund.', 52_535),
        currency,
        state: about(
          z.enum(['pending', 'completed', 'failed']),
          "A `failed` refund needs the railway's staff.",
          'completed',
        ),
      }),
      'The money that is returned to the buyer.',
    ).meta({ examples: [[]] }),
    withdrawalReason: text(
      'Present if the railway ended the order, for example by cancelling the train.',
      'snow',
    ).optional(),
    originalTimes: z
      .object({
        departure: time('The departure when the order was bought.'),
        arrival: time('The arrival then.'),
      })
      .describe('Present if the railway has changed the times since the order was bought.')
      .optional(),
  }),
);

export const ordersQuery = z.strictObject({
  limit: about(z.coerce.number().int().min(1).max(100), 'The page size, by default 20.', 20).optional(),
  cursor: name('The value of `next` from the previous page.', '21').optional(),
});

export const orderPage = named(
  'OrderPage',
  "One page of the buyer's orders.",
  z.object({
    data: list(order, 'The orders, newest first. Archived orders are left out, so a page may be short.'),
    next: text('The cursor of the next page. Absent on the last page.', '21').optional(),
    unanswered: list(text('An id.', EXAMPLE_ORDER_ID), "This page's orders that cannot be read now.").meta({
      examples: [[]],
    }),
  }),
);

export const paymentRequest = named(
  'PaymentRequest',
  'The options of a payment.',
  z.strictObject({
    returnUrl: about(
      z.url({ protocol: /^https?$/, error: 'must be an http or https URL' }).max(1_000),
      'The page to which the provider leads the buyer back. The first request decides it. Only a seller may name another site.',
      'https://agency.example/thanks',
    ).optional(),
  }),
);

export const payment = named(
  'Payment',
  'A payment at the payment provider.',
  z.object({
    url: text('The page on which the buyer pays.', 'https://bank.example/pay/p_7hq2'),
    amount: count('The amount to pay.', 55_300),
    currency,
    state: text('`open`, `pending` (the bank is deciding), `paid` or `closed`.', 'open'),
  }),
);

const passengerIds = z.array(name('The id of a passenger.', EXAMPLE_PASSENGER_ID)).min(1).max(5);

export const refundQuoteQuery = z.strictObject({
  passenger: passengerIds
    .describe(
      'The id of a passenger whose ticket is refunded. It can be repeated. The default is all sold tickets.',
    )
    .optional(),
});

export const refundQuote = named(
  'RefundQuote',
  'What a refund would yield now.',
  z.object({
    paidAmount: count('The amount that was paid for these tickets.', 55_300),
    fee: count('The cancellation fee.', 2_765),
    refundAmount: count('The amount that is returned: `paidAmount` minus `fee`.', 52_535),
    currency: text('The ISO 4217 code of the currency. Absent for a free order.', 'CNY').optional(),
    feePercent: about(z.number().min(0), 'The fee as a percentage of the fares.', 5).optional(),
    waiver: about(
      z.enum(['delayed', 'retimed', 'just-paid']),
      'Why no fee is charged: the train is late, its times were changed, or the order was paid a moment ago.',
      'delayed',
    ).optional(),
    explanation: text('The rule that sets the fee, in English.', 'less 5 %'),
    validUntil: time('When the quote expires, in UTC.', '2026-11-30T01:00:00+00:00').optional(),
  }),
);

export const refundRequest = named(
  'RefundRequest',
  'A request to cancel sold tickets.',
  z.strictObject({
    refundAmount: count('The amount of the quote. The request is refused if it differs.', 52_535),
    passengers: passengerIds
      .describe('The passengers of the quote. The default is all sold tickets.')
      .optional(),
  }),
);

// --- waiting rooms ---

export const room = named(
  'Room',
  'A waiting room, which admits buyers to a crowded sale in a fair order.',
  z.object({
    id: roomId,
    date: text('The room covers the trains that leave their first stop on this date.', '2026-12-02'),
    line: text('Present if the room covers only this line.', 'jinghu').optional(),
    state: about(
      z.enum(['early', 'open', 'paused']),
      'Buyers who join a room that is `early` get their places by lot.',
      'open',
    ),
    opensAt: time('When the lots are drawn and admission begins, in UTC.', '2026-11-18T00:00:00+00:00'),
    endsAt: time('From when the trains are sold without a pass, in UTC.', '2026-11-18T02:00:00+00:00'),
    serving: count('Buyers with a place up to this one may order. It never falls.', 1_200),
    waiting: count('The number of places that are not admitted yet.', 18_800),
    rate: about(z.number().min(0), 'The number of buyers that are admitted in a second.', 100),
    seed: text('The seed of the lottery, with which a place can be checked.', '9f2c41d07be3a865').optional(),
    drawn: count('The number of passes that took part in the lottery.', 15_000),
  }),
);

export const standingQuery = z.strictObject({ pass: passText });

export const standing = named(
  'Standing',
  'A pass, and where it stands in the queue.',
  z.object({
    pass: passText,
    state: about(
      z.enum(['early', 'waiting', 'admitted']),
      'The buyer may order in the state `admitted`.',
      'waiting',
    ),
    place: count("The buyer's place, from 1. Absent until the room opens.", 4_200).optional(),
    waitSeconds: count('The estimated wait. Absent while the room is early or paused.', 30).optional(),
    pollSeconds: count('When to ask again. Absent once the buyer is admitted.', 8).optional(),
  }),
);

// --- contact ---

export const contactRequest = named(
  'ContactRequest',
  'A change of the contact details. An omitted field keeps its value.',
  z.strictObject({
    email: about(
      z.string().min(1).max(254).nullable(),
      'The e-mail address, or null to remove it.',
      'alice@example.com',
    ).optional(),
    webhook: about(
      z.string().min(1).nullable(),
      'An https URL, or null to remove it.',
      'https://agency.example/hook',
    ).optional(),
    language: name('The language of e-mails: `zh` or `en`.', 'en').optional(),
  }),
);

export const contact = named(
  'Contact',
  "Where the buyer's notifications are sent.",
  z.object({
    email: text('The e-mail address.', 'alice@example.com').optional(),
    webhook: text('The URL that receives notifications.', 'https://agency.example/hook').optional(),
    webhookSecret: text(
      'The secret that signs webhooks. It is returned only once, when it is made.',
      'whsec_MfKQ',
    ).optional(),
    webhookDisabledAt: time('When the webhook responded with 410. Set it again to enable it.').optional(),
    language: text('The language of e-mails.', 'en').optional(),
  }),
);

// --- errors ---

export const problem = named(
  'Problem',
  'An error, in the format of RFC 9457. The fields after `retry` depend on the reason.',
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
      '`never`: change the request. `later`: it had no effect, so repeat it after `Retry-After`. `same-id`: it may have had an effect, so repeat it unchanged, with the same `Idempotency-Key`.',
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
    price: count('The current total price.', 58_000).optional(),
    refundAmount: count('The current amount of the refund.', 49_770).optional(),
    currency: currency.optional(),
    seat: text('The seat that the error is about.', '3-12A').optional(),
    passenger: text('The passenger that the error is about.', EXAMPLE_PASSENGER_ID).optional(),
    station: text('The station that was not found.', 'Bejing').optional(),
    opensAt: time('When the sale or the waiting room opens, in UTC.', '2026-11-18T00:00:00+00:00').optional(),
    limit: text('The limit that was reached: `unpaid`, `dropped` or `room`.', 'unpaid').optional(),
    room: text('The waiting room that the error is about.', EXAMPLE_ROOM_ID).optional(),
    place: count("The buyer's place in the waiting room.", 4_200).optional(),
    waitlistPosition: count(
      "The buyer's position among those who wait for returned seats. To keep it, order again after `Retry-After` with a new key.",
      3,
    ).optional(),
    cancellationReason: text('Why the railway cancelled the train.', 'snow').optional(),
  }),
);
