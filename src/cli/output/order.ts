/** Formats an order and its tickets as text and as JSON. */

import { formatAmount, type Order, type Ticket } from '../../client/index.js';
import {
  countTickets,
  statusOf,
  type TicketStatus,
  ticketStatusOf,
} from '../../railway/sales/booking/status.js';
import { crossesTimeZones, type OrderView } from '../../railway/sales/order-view.js';
import { daysBetween } from '../../rules/dates.js';
import { payerLink } from '../../rules/orders/order-links.js';
import { DIRECT } from '../../rules/orders/sellers.js';
import { labelsOf } from '../../rules/trains/stop-labels.js';
import { escapeControls } from '../../text/escape.js';
import { formatElapsed } from '../../text/format.js';
import { shellWord } from '../../text/shell-word.js';
import { dateIn, isoIn, timeIn } from '../../text/time-zones.js';
import type { Colours } from './colour.js';
import { delayJson, describeDelay, describeSuspension, suspensionJson } from './delay.js';
import type { Json } from './json.js';
import { historyJson } from './order-history.js';
import { renderTable, right } from './table.js';

/** Converts an order to JSON. Departure and arrival times are in the local time zone of their station. */
export function orderJson(view: OrderView): Json {
  const { order, fromZone, toZone } = view;
  return {
    reference: order.reference,
    orderId: order.orderId,
    state: order.state,
    status: view.status,
    line: order.run.line,
    train: order.run.train,
    date: order.run.date,
    ...labelsOf(order),
    class: order.class,
    from: { ...order.from },
    to: { ...order.to },
    departure: isoIn(fromZone, order.departureMs),
    arrival: isoIn(toZone, order.arrivalMs),
    created: isoIn(fromZone, order.createdMs),
    holdUntil: order.holdUntilMs === undefined ? null : isoIn(fromZone, order.holdUntilMs),
    tickets: order.tickets.map((ticket) => ({
      passenger: ticket.passengerId,
      coach: ticket.coach,
      seat: ticket.seat,
      state: ticket.state,
      ...(ticket.unseated && { unseated: true }),
      ...(ticket.tags && { tags: ticket.tags }),
      ...(ticket.compartment !== undefined && { compartment: ticket.compartment }),
      ...(ticket.kind !== undefined && { kind: ticket.kind }),
      ...(ticket.replacedBy !== undefined && { replacedBy: ticket.replacedBy }),
      ...(ticket.external && { external: { ...ticket.external } }),
      ...(ticket.checked && { checked: { at: isoIn(fromZone, ticket.checked.atMs), by: ticket.checked.by } }),
    })),
    ...(order.saver !== undefined && { saver: order.saver }),
    ...(order.block !== undefined && { block: order.block }),
    ...(order.wholeCompartment && { wholeCompartment: true }),
    ...(order.emptyPlaces && { emptyPlaces: order.emptyPlaces }),
    ...(order.soldBy !== undefined && { soldBy: order.soldBy }),
    ...(order.external && { external: { ...order.external } }),
    ...(order.limit !== undefined && { limit: order.limit }),
    ...(order.replaces !== undefined && { replaces: order.replaces }),
    ...(order.correctedBy !== undefined && { correctedBy: order.correctedBy }),
    ...(order.withdrawn !== undefined && { withdrawn: order.withdrawn }),
    ...(order.boughtTimes && {
      booked: {
        departure: isoIn(fromZone, order.boughtTimes.departureMs),
        arrival: isoIn(toZone, order.boughtTimes.arrivalMs),
      },
    }),
    ...(order.delay && { delay: delayJson(order, order.delay, fromZone) }),
    ...(order.suspension && { suspension: suspensionJson(order.suspension, fromZone) }),
    ...(order.waiting && {
      waiting: {
        until: isoIn(fromZone, order.waiting.untilMs),
        place: order.waiting.place ?? null,
        ...(order.waiting.closed && { closed: true }),
      },
    }),
    ...(order.waivers && {
      waivers: order.waivers.map(({ passengerId, brokenAt }) => ({ passenger: passengerId, brokenAt })),
    }),
    ...(view.confirming && { confirming: true }),
    ...(order.links && {
      links: view.links.map(({ reference, relation, amount, pending, passengers }) => ({
        reference,
        relation,
        forwarded: amount,
        pending,
        passengers: passengers ?? null,
      })),
    }),
    ...historyJson(view),
  };
}

/** Formats the train, date, stations and times: `G1  2026-12-01  北京南 09:00 - 上海虹桥 13:48`. */
function journeyLine(view: OrderView): string {
  const { order, fromZone, toZone } = view;
  const departs = dateIn(fromZone, order.departureMs);
  return [
    order.run.train,
    departs,
    `${order.from.name} ${timeIn(fromZone, order.departureMs)} - ${order.to.name} ${timeOfDay(toZone, departs, order.arrivalMs)}${crossesTimeZones(view) ? ' (local times)' : ''}`,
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
function amendments({
  order,
  fromZone,
  toZone,
  freeRefund,
}: OrderView): readonly (readonly [string, string])[] {
  const { withdrawn, boughtTimes, changes, state } = order;
  if (withdrawn !== undefined) return [['withdrawn by the railway', withdrawn]];
  const lines: [string, string][] = [];
  const add = (label: 'suspended' | 'delayed' | 'retimed', text: string): void => {
    const free = `; refundable without a fee${freeRefund?.untilMs ? ' until departure' : ''}`;
    lines.push([label, freeRefund?.waiver === label ? text + free : text]);
  };
  if (order.suspension) add('suspended', describeSuspension(order.suspension));
  if (order.delay && (state === 'sold' || state === 'held'))
    add('delayed', describeDelay(order, order.delay, fromZone));
  if (boughtTimes !== undefined) {
    const { departureMs, arrivalMs } = boughtTimes;
    const arrival = timeOfDay(toZone, dateIn(fromZone, departureMs), arrivalMs);
    add('retimed', `booked for ${dateAndTime(fromZone, departureMs)} - ${arrival}`);
  }
  if (freeRefund?.waiver === 'connection')
    lines.push(['connection broken', 'refundable without a fee until departure']);
  const reseated = changes?.findLast(({ kind }) => kind === 'reseated');
  if (reseated !== undefined) lines.push(['reseated', reseated.reason ?? '']);
  if (order.tickets.some(({ unseated }) => unseated))
    lines.push([
      'unseated',
      'the ticket stays valid, gets the next free seat, and can be refunded or changed without a fee',
    ]);
  return lines;
}

const RELATION_LABELS = {
  leg: 'other leg',
  choice: 'other choice',
  replaces: 'changed from',
  'replaced-by': 'changed to',
} as const;

/** Describes the order's seller, its links and its place on the waitlist, as pairs of a label and a text. The orders of a booking are printed anyway. */
function linkLines({ order, links, booking, fromZone }: OrderView): readonly (readonly [string, string])[] {
  const { waiting, reference, correctedBy, soldBy } = order;
  const lines = links
    .filter(({ kind }) => kind === 'change' || booking === undefined)
    .map((link): [string, string] => [
      RELATION_LABELS[link.relation],
      `${link.reference}${link.passengers ? ` for ${link.passengers.join(', ')}` : ''}`,
    ]);
  if (soldBy !== undefined && soldBy !== DIRECT) lines.push(['sold by', soldBy]);
  lines.push(...ownSaleLines(order));
  if (correctedBy !== undefined) lines.push(['corrected by', correctedBy]);
  if (waiting)
    lines.push([
      'waitlist',
      `${waiting.closed ? 'only for the other choices, ' : ''}${waiting.place ? `place ${waiting.place}, ` : ''}until ${dateAndTime(fromZone, waiting.untilMs)}`,
    ]);
  if (booking?.broken?.free.includes(reference))
    lines.push(['broken connection', 'this leg can be refunded or changed without a fee']);
  return lines;
}

/** Describes what an application with its own payments has recorded, as pairs of a label and a text. */
function ownSaleLines({ external, limit, replaces, tickets }: Order): [string, string][] {
  const lines: [string, string][] = [];
  if (limit !== undefined) lines.push(['limit', limit]);
  if (replaces !== undefined) lines.push([RELATION_LABELS.replaces, replaces]);
  for (const { passengerId, replacedBy } of tickets)
    if (replacedBy) lines.push([RELATION_LABELS['replaced-by'], `${replacedBy} for ${passengerId}`]);
  if (external === undefined) return lines;
  lines.push(['external', `${external.reference}, ${formatAmount(external.amount, external.currency)}`]);
  for (const { passengerId, state, external: own } of tickets) {
    if (own === undefined || (state !== 'refunded' && !external.amounts)) continue;
    const parts = (['amount', 'fee', 'carried', 'refund'] as const)
      .filter((part) => part === 'amount' || own[part] > 0)
      .map((part) => `${part} ${formatAmount(own[part], external.currency)}`);
    lines.push([`external for ${passengerId}`, parts.join(', ')]);
  }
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

/** Describes what the signs show, such as `RE1 to Aachen, from platform 4`. It is empty if the timetable has no labels. */
export function signsOf({
  trainName,
  lineName,
  headsign,
  from,
  to,
}: Pick<Order, 'trainName' | 'lineName' | 'headsign' | 'from' | 'to'>): string {
  return [
    [trainName, lineName !== trainName && lineName, headsign && `to ${headsign}`].filter(Boolean).join(' '),
    from.platform && `from platform ${from.platform}`,
    to.platform && `arrives at platform ${to.platform}`,
  ]
    .filter(Boolean)
    .join(', ');
}

/** Describes a ticket's place, such as `compartment 2, lower`. It is empty for an ordinary seat. */
export const placeOf = ({
  compartment,
  tags = [],
  unseated,
}: Pick<Ticket, 'compartment' | 'tags' | 'unseated'>): string =>
  [unseated && 'unseated', compartment && `compartment ${compartment}`, ...tags].filter(Boolean).join(', ');

function seatingLines({
  saver,
  block,
  wholeCompartment,
  emptyPlaces = [],
}: Order): (readonly [string, string])[] {
  const empty = emptyPlaces.length > 0 ? `, with the empty places ${emptyPlaces.join(', ')}` : '';
  return [
    ...(saver === undefined ? [] : [['saver fare', saver] as const]),
    ...(block === undefined ? [] : [['block', block] as const]),
    ...(wholeCompartment ? [['whole compartment', `for this party alone${empty}`] as const] : []),
  ];
}

export function renderOrder(view: OrderView, colours: Colours): string {
  const { order } = view;
  const hasPlaces = order.tickets.some((ticket) => placeOf(ticket) !== '');
  const tickets = renderTable(
    ['PASSENGER', right('COACH'), right('SEAT'), 'STATE', ...(hasPlaces ? ['PLACE'] : [])],
    order.tickets.map((ticket) => [
      ticket.kind === undefined ? ticket.passengerId : `${ticket.passengerId} (${ticket.kind})`,
      ticket.seat ? String(ticket.coach) : '-',
      colours.bold(ticket.seat || '-'),
      order.waiting ? colours.yellow('waiting') : stateText(ticketStatusOf(order, ticket), colours),
      ...(hasPlaces ? [placeOf(ticket)] : []),
    ]),
    colours,
  );
  return [
    `${stateLine(view, colours)}  ${journeyLine(view)}\n`,
    tickets.replace(/^/gm, '  ').replace(/ +$/, ''),
    ...[...seatingLines(order), ...amendments(view), ...linkLines(view)].map(
      ([label, text]) => `${colours.yellow(`${label}:`)} ${text}\n`,
    ),
    signsOf(order) && `service: ${signsOf(order)}\n`,
    ...onRequest(order).map((what) => `${colours.yellow('on request:')} ${what}\n`),
    ...refundLines(view).map((what) => `refund: ${what}\n`),
    `order ${colours.bold(order.reference)}\n`,
  ].join('');
}

/** Returns the order's state for a table cell. If its tickets differ, each status has a count: `1 sold, 2 refunded`. */
export function stateOf(order: Order, colours: Colours): string {
  const status = statusOf(order);
  if (status === 'held' && order.money !== undefined) return colours.yellow('to pay');
  const counts = [
    [order.tickets.filter(({ state }) => state === 'sold').length, 'sold'],
    [countTickets(order, 'changed'), 'changed'],
    [countTickets(order, 'refunded'), 'refunded'],
  ] as const;
  const present = counts.filter(([count]) => count > 0);
  if (present.length > 1)
    return present.map(([count, each]) => `${count} ${stateText(each, colours)}`).join(', ');
  return stateText(order.state, colours).replace(order.state, status);
}

/** Whether a held order is prepaid, or is paid through another order. */
const needsNoPayment = (order: Order): boolean =>
  order.money?.state === 'paid' || payerLink(order) !== undefined;

/** Returns the order's state with the amount that is due or was paid. */
function stateLine({ order, price: total, fromZone, confirming }: OrderView, colours: Colours): string {
  const { state, money, holdUntilMs } = order;
  if (money === undefined) return state === 'held' ? stateText(state, colours) : stateOf(order, colours);
  const price = formatAmount(total, money.currency);
  if (state === 'held' && confirming) return `${colours.yellow('confirming')}  ${price}`;
  if (state !== 'held' || needsNoPayment(order)) return `${stateOf(order, colours)}  ${price}`;
  if (money.state === 'closing')
    return `${colours.yellow('closing')}  ${price}, sold if the bank confirms the payment`;
  const until = holdUntilMs === undefined ? '' : ` by ${timeIn(fromZone, holdUntilMs)}`;
  return `${colours.yellow('to pay')}  ${price}${until}`;
}

const REFUND_STATES = { owed: 'pending', back: 'sent', failed: 'not sent yet' } as const;

function refundLines({ refunds }: OrderView): readonly string[] {
  return refunds.map(({ amount, currency, state, failure, note }) => {
    const [what, why] =
      state === 'failed' && note !== undefined
        ? ['settled by the railway', note]
        : [REFUND_STATES[state], failure];
    return `${formatAmount(amount, currency)} ${what}${why === undefined ? '' : `: ${escapeControls(why)}`}`;
  });
}

function stateText(state: TicketStatus, colours: Colours): string {
  switch (state) {
    case 'sold':
      return colours.green(state);
    case 'checked':
      return colours.green('sold, checked');
    case 'held':
      return colours.yellow(state);
    case 'expired':
    case 'cancelled':
    case 'changed':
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
  { order, fromZone, confirming }: OrderView,
  nowMs: number,
  buyer: string | undefined,
  noPrice = false,
): string | undefined {
  const which = `${shellWord(order.reference)}${buyer === undefined ? '' : ` --buyer ${shellWord(buyer)}`}`;
  if (confirming) return `railkv order ${which}`;
  switch (order.state) {
    case 'sold':
      return countTickets(order, 'sold') > 0 ? `railkv refund ${which}` : undefined;
    case 'held': {
      if (order.money?.state === 'closing') return undefined;
      if (needsNoPayment(order)) return `railkv order ${which}\nrailkv cancel ${which}`;
      const until =
        order.holdUntilMs === undefined
          ? ''
          : `until ${timeIn(fromZone, order.holdUntilMs)} (${formatElapsed(Math.max(0, order.holdUntilMs - nowMs))} left)\n`;
      const confirm = noPrice ? 'confirm --no-price' : 'confirm';
      return `${until}railkv ${order.money === undefined ? confirm : 'pay'} ${which}\nrailkv cancel ${which}`;
    }
    case 'expired':
    case 'cancelled':
    case 'refunded':
      return undefined;
  }
}
