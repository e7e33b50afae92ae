/** The fields that message templates can use, formatted in the buyer's language and with times local to the station. */

import { formatAmount } from '../../../client/currency.js';
import { type OfferStop, parseOrderReference, type Ticket } from '../../../client/index.js';
import { expectedArrivalMs, expectedDepartureMs } from '../../../proto/expected-times.js';
import { WAIT_CLOSES_BEFORE_MS } from '../../../proto/order-links.js';
import { dateIn, timeIn } from '../../../text/time-zones.js';
import { owedChangeFees } from '../../sales/booking/change-fees.js';
import { changedFrom } from '../../sales/booking/links.js';
import { bookingCode } from '../../sales/booking-code.js';
import { promisedRefund } from '../../sales/rules/free-refund.js';
import { FORMAT_IN } from '../../sales/texts/format.js';
import type { Language } from '../contacts.js';
import { ticketsOf } from './event.js';
import { currencyOf, type LossMessage, type Message, successorOf } from './message.js';
import { confirmsSeats, isLive } from './up-to-date.js';

const CLASSES: Readonly<Record<Language, Readonly<Record<string, string>>>> = {
  zh: { second: '二等座', first: '一等座', business: '商务座' },
  en: { second: 'second class', first: 'first class', business: 'business class' },
};

const SEATS: Readonly<Record<Language, (coach: number, seat: string) => string>> = {
  zh: (coach, seat) => `${coach}车${seat}号`,
  en: (coach, seat) => `coach ${coach} seat ${seat}`,
};

const BETWEEN: Readonly<Record<Language, string>> = { zh: '，', en: ', ' };

/**
 * Returns true if the message should list this ticket. A message that confirms seats omits a ticket that has been refunded since,
 * because its seat may belong to another passenger by now.
 */
const isCurrent = (message: Message, ticket: Ticket): boolean => !confirmsSeats(message) || isLive(ticket);

const currentTickets = (message: Message) =>
  ticketsOf(message).filter((ticket) => isCurrent(message, ticket));

/** Names the run of an order, as in `G105 (2026-12-22)`. */
export function runOf(reference = ''): string {
  const run = parseOrderReference(reference);
  return run === undefined ? '' : `${run.train} (${run.date})`;
}

type Field = (message: Message, language: Language) => string;

/** A field is empty if it does not apply. A template line whose fields are all empty is omitted. */
export const FIELDS = {
  amount: (message) =>
    message.change.amount === undefined ? '' : formatAmount(message.change.amount, currencyOf(message)),
  arrival: ({ order: { to, arrivalMs } }) => timeAt(to, arrivalMs),
  booked: ({ order: { from, to, boughtTimes } }) =>
    boughtTimes === undefined
      ? ''
      : `${timeAt(from, boughtTimes.departureMs)} - ${timeAt(to, boughtTimes.arrivalMs)}`,
  booking_code: ({ order }) => bookingCode(order.orderId),
  buyer: ({ buyer }) => buyer,
  change_fee_train: (message) =>
    ticketsOf(message).some(({ passengerId }) => owedChangeFees(message.order).includes(passengerId))
      ? runOf(changedFrom(message.order)?.reference)
      : '',
  class: ({ order }, language) =>
    Object.hasOwn(CLASSES[language], order.class) ? (CLASSES[language][order.class] ?? '') : order.class,
  departure: ({ order: { from, departureMs } }) => timeAt(from, departureMs),
  expected_arrival: ({ order }) => timeAt(order.to, expectedArrivalMs(order)),
  expected_departure: ({ order }) => timeAt(order.from, expectedDepartureMs(order)),
  free_legs: ({ freeLegs = [] }, language) =>
    freeLegs
      .map(({ run, from, departureMs }) => `${run.train} ${timeAt(from, departureMs)}`)
      .join(BETWEEN[language]),
  free_until: ({ order, change }) => {
    const untilMs = promisedRefund(order, change.atMs)?.untilMs;
    return untilMs ? timeAt(order.from, untilMs) : '';
  },
  from: ({ order }) => order.from.name,
  missed_train: ({ order }) => runOf(order.waivers?.at(-1)?.brokenAt),
  line: ({ order }, language) => FORMAT_IN[language].sign(order),
  new_train: (message) => runOf(successorOf(message)),
  other_choices: ({ order: { links = [] }, remainingChoices }, language) =>
    (remainingChoices ?? links.flatMap(({ kind, reference }) => (kind === 'choice' ? reference : [])))
      .map(runOf)
      .join(BETWEEN[language]),
  passengers: (message, language) =>
    currentTickets(message)
      .map(({ passengerId }) => FORMAT_IN[language].passenger(passengerId))
      .join(BETWEEN[language]),
  platform: ({ order }) => order.from.platform ?? '',
  reason: ({ kind, change, order }) => {
    if (kind === 'suspended') return order.suspension?.reason ?? '';
    return (kind === 'delayed' ? order.delay?.reason : change.reason) ?? '';
  },
  reference: ({ order }) => order.reference,
  refundable: ({ order, change }) => {
    const amount = promisedRefund(order, change.atMs)?.amount;
    return amount === undefined ? '' : formatAmount(amount, order.money?.currency ?? '');
  },
  returned: (message, language) =>
    ticketsOf(message)
      .filter((ticket) => !isCurrent(message, ticket))
      .map(({ passengerId }) => FORMAT_IN[language].passenger(passengerId))
      .join(BETWEEN[language]),
  seats: (message, language) =>
    currentTickets(message)
      .filter(({ seat }) => seat !== '')
      .map(({ coach, seat }) => SEATS[language](coach, seat))
      .join(BETWEEN[language]),
  to: ({ order }) => order.to.name,
  train: ({ order }) => order.run.train,
  wait_closes: ({ order: { from, waiting, departureMs } }) =>
    waiting === undefined ? '' : timeAt(from, Math.min(waiting.untilMs, departureMs - WAIT_CLOSES_BEFORE_MS)),
  wait_until: ({ order: { from, waiting } }) => (waiting === undefined ? '' : timeAt(from, waiting.untilMs)),
} as const satisfies Readonly<Record<string, Field>>;

export type FieldName = keyof typeof FIELDS;

/** The fields of the message about a lost order. The other fields are empty. */
export const lossFields = ({
  amount,
  currency,
  buyer,
  reference,
}: LossMessage): Partial<Record<FieldName, string>> => ({
  amount: formatAmount(amount, currency),
  buyer,
  reference,
  train: parseOrderReference(reference)?.train ?? '',
});

export const isField = (name: string): name is FieldName => Object.hasOwn(FIELDS, name);

/** Formats a time in the station's time zone, as in `2026-12-22 09:00`. */
function timeAt({ timezone = 'UTC' }: OfferStop, ms: number): string {
  return `${dateIn(timezone, ms)} ${timeIn(timezone, ms)}`;
}
