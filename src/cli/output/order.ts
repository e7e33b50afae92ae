/** Formats an order and its tickets as text and as JSON. */

import { formatAmount, type Order } from '../../client/index.js';
import { daysBetween } from '../../proto/dates.js';
import { formatElapsed } from '../../text/format.js';
import { shellWord } from '../../text/shell-word.js';
import { dateIn, isoIn, timeIn } from '../../text/time-zones.js';
import type { Colours } from './colour.js';
import { delayJson, describeDelay, describeSuspension, suspensionJson } from './delay.js';
import type { Json } from './json.js';
import { historyJson } from './order-history.js';
import { renderTable, right } from './table.js';

/**
 * Converts an order to JSON. Departure and arrival times are in the local time zone of their station.
 * @param standard The time zone to use if the node did not return one.
 */
export function orderJson(order: Order, standard: string): Json {
  const timezone = order.from.timezone ?? standard;
  return {
    reference: order.reference,
    orderId: order.orderId,
    state: order.state,
    line: order.run.line,
    train: order.run.train,
    date: order.run.date,
    class: order.class,
    from: { ...order.from },
    to: { ...order.to },
    departure: isoIn(timezone, order.departureMs),
    arrival: isoIn(order.to.timezone ?? timezone, order.arrivalMs),
    created: isoIn(timezone, order.createdMs),
    holdUntil: order.holdUntilMs === undefined ? null : isoIn(timezone, order.holdUntilMs),
    tickets: order.tickets.map((ticket) => ({
      passenger: ticket.passengerId,
      coach: ticket.coach,
      seat: ticket.seat,
      state: ticket.state,
      ...(ticket.kind !== undefined && { kind: ticket.kind }),
    })),
    ...(order.withdrawn !== undefined && { withdrawn: order.withdrawn }),
    ...(order.boughtTimes && {
      booked: {
        departure: isoIn(timezone, order.boughtTimes.departureMs),
        arrival: isoIn(order.to.timezone ?? timezone, order.boughtTimes.arrivalMs),
      },
    }),
    ...(order.delay && { delay: delayJson(order, order.delay, timezone) }),
    ...(order.suspension && { suspension: suspensionJson(order.suspension, timezone) }),
    ...historyJson(order, timezone),
  };
}

/** Formats the train, date, stations and times: `G1  2026-12-01  北京南 09:00 - 上海虹桥 13:48`. */
function journeyLine(order: Order, timezone: string): string {
  const departs = dateIn(order.from.timezone ?? timezone, order.departureMs);
  return [
    order.run.train,
    departs,
    `${order.from.name} ${timeIn(order.from.timezone ?? timezone, order.departureMs)} - ${order.to.name} ${timeOfDay(order.to.timezone ?? timezone, departs, order.arrivalMs)}`,
    order.class,
  ].join('  ');
}

/** Formats the time of day. If it falls on another day than `date`, the difference in days is appended: `00:25 +1`. */
export function timeOfDay(timezone: string, date: string, ms: number): string {
  const days = daysBetween(date, dateIn(timezone, ms));
  return days === 0 ? timeIn(timezone, ms) : `${timeIn(timezone, ms)} ${days > 0 ? '+' : ''}${days}`;
}

/** Formats a local date and time: `2026-12-01 08:00`. */
export const dateAndTime = (timezone: string, ms: number): string =>
  `${dateIn(timezone, ms)} ${timeIn(timezone, ms)}`;

/** Describes what amendments and delays of the run have done to the order, as pairs of a label and a text. */
function amendments(order: Order, standard: string): readonly (readonly [string, string])[] {
  const { withdrawn, boughtTimes, changes, state, money } = order;
  if (withdrawn !== undefined) return [['withdrawn by the railway', withdrawn]];
  const lines: [string, string][] = [];
  const isRefundable =
    state === 'sold' && money !== undefined && !order.tickets.some(({ checked }) => checked);
  if (order.suspension)
    lines.push([
      'suspended',
      `${describeSuspension(order.suspension)}${isRefundable ? '; refundable without a fee' : ''}`,
    ]);
  if (order.delay && (state === 'sold' || state === 'held'))
    lines.push(['delayed', describeDelay(order, order.delay, standard)]);
  if (boughtTimes !== undefined) {
    const [fromZone, toZone] = [order.from.timezone ?? standard, order.to.timezone ?? standard];
    const { departureMs, arrivalMs } = boughtTimes;
    const times = `${dateAndTime(fromZone, departureMs)} - ${timeOfDay(toZone, dateIn(fromZone, departureMs), arrivalMs)}`;
    const free = isRefundable ? '; refundable without a fee until departure' : '';
    lines.push(['retimed', `booked for ${times}${free}`]);
  }
  const reseated = changes?.findLast(({ kind }) => kind === 'reseated');
  if (reseated !== undefined) lines.push(['reseated', reseated.reason ?? '']);
  return lines;
}

/** Returns instructions for the passenger if either station is a request stop, where the train stops only if asked to. */
export function onRequest({ from, to }: Pick<Order, 'from' | 'to'>): readonly string[] {
  return [from, to].flatMap((stop, at) => {
    const what = at === 0 ? 'board' : 'alight';
    if (stop.onRequest === 'phone')
      return [`to ${what} at ${stop.name}, phone the railway before the journey`];
    return stop.onRequest === 'driver' ? [`to ${what} at ${stop.name}, tell the driver or the staff`] : [];
  });
}

export function renderOrder(order: Order, timezone: string, colours: Colours): string {
  const tickets = renderTable(
    ['PASSENGER', right('COACH'), right('SEAT'), 'STATE'],
    order.tickets.map((ticket) => [
      ticket.kind === undefined ? ticket.passengerId : `${ticket.passengerId} (${ticket.kind})`,
      String(ticket.coach),
      colours.bold(ticket.seat),
      stateText(ticket.state, colours),
    ]),
    colours,
  );
  return [
    `${standing(order, timezone, colours)}  ${journeyLine(order, timezone)}\n`,
    tickets.replace(/^/gm, '  ').replace(/ +$/, ''),
    ...amendments(order, timezone).map(([label, text]) => `${colours.yellow(`${label}:`)} ${text}\n`),
    ...onRequest(order).map((what) => `${colours.yellow('on request:')} ${what}\n`),
    ...debts(order).map((what) => `refund: ${what}\n`),
    `order ${colours.bold(order.reference)}\n`,
  ].join('');
}

/** Returns the order's state for a table cell. */
export function stateOf({ state, money }: Order, colours: Colours): string {
  return state === 'held' && money !== undefined ? colours.yellow('to pay') : stateText(state, colours);
}

/** Returns the order's state with the amount that is due or was paid. */
function standing(order: Order, standard: string, colours: Colours): string {
  const { state, money, holdUntilMs } = order;
  if (money === undefined) return stateText(state, colours);
  const price = formatAmount(priceOf(order), money.currency);
  if (state !== 'held') return `${stateText(state, colours)}  ${price}`;
  if (money.state === 'closing')
    return `${colours.yellow('closing')}  ${price}, sold if the bank confirms the payment`;
  const until =
    holdUntilMs === undefined ? '' : ` by ${timeIn(order.from.timezone ?? standard, holdUntilMs)}`;
  return `${colours.yellow('to pay')}  ${price}${until}`;
}

/** Returns the total price of all tickets. */
export const priceOf = ({ money }: Order): number =>
  (money?.fares ?? []).reduce((sum, fare) => sum + fare, 0);

const DEBTS = { owed: 'pending', back: 'sent', failed: 'not sent yet' } as const;

function debts({ money }: Order): readonly string[] {
  return (money?.debts ?? []).map(({ amount, currency = money?.currency ?? '', state, failure, note }) => {
    const [what, why] =
      state === 'failed' && note !== undefined ? ['settled by the railway', note] : [DEBTS[state], failure];
    return `${formatAmount(amount, currency)} ${what}${why === undefined ? '' : `: ${why}`}`;
  });
}

function stateText(state: Order['state'], colours: Colours): string {
  switch (state) {
    case 'sold':
      return colours.green(state);
    case 'held':
      return colours.yellow(state);
    case 'expired':
    case 'cancelled':
    case 'refunded':
      return colours.dim(state);
  }
}

/**
 * Suggests the commands that apply in the order's state, or returns undefined if none does.
 * @param buyer The value of --buyer, which the suggested commands must repeat.
 * @param noPrice True if the suggested confirmation needs --no-price.
 */
export function nextOfOrder(
  order: Order,
  standard: string,
  nowMs: number,
  buyer: string | undefined,
  noPrice = false,
): string | undefined {
  const timezone = order.from.timezone ?? standard;
  const which = `${shellWord(order.reference)}${buyer === undefined ? '' : ` --buyer ${shellWord(buyer)}`}`;
  switch (order.state) {
    case 'sold':
      return `railkv refund ${which}`;
    case 'held': {
      if (order.money?.state === 'closing') return undefined;
      const until =
        order.holdUntilMs === undefined
          ? ''
          : `until ${timeIn(timezone, order.holdUntilMs)} (${formatElapsed(Math.max(0, order.holdUntilMs - nowMs))} left)\n`;
      const confirm = noPrice ? 'confirm --no-price' : 'confirm';
      return `${until}railkv ${order.money === undefined ? confirm : 'pay'} ${which}\nrailkv cancel ${which}`;
    }
    case 'expired':
    case 'cancelled':
    case 'refunded':
      return undefined;
  }
}
