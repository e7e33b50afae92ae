/** An order: what a purchase took, and what has become of each ticket. */

import { fail } from '../../env/invariant.js';
import type { pb } from '../../proto/index.js';
import { formatOrderReference } from '../../proto/order-reference.js';
import { CLOSING_MS } from './limits.js';
import { CLOSING, describeMoney, type Money, sumOf } from './money.js';
import { describeNews, type News } from './order-news.js';
import type { RunPlan } from './run-plan.js';

/** Part of the row format. */
export const HELD = 1;
export const SOLD = 2;
export const EXPIRED = 3;
export const CANCELLED = 4;
export const REFUNDED = 5;
export type TicketStatus = typeof HELD | typeof SOLD | typeof EXPIRED | typeof CANCELLED | typeof REFUNDED;

export const TICKET_WORDS: Readonly<Record<TicketStatus, string>> = {
  [HELD]: 'held',
  [SOLD]: 'sold',
  [EXPIRED]: 'expired',
  [CANCELLED]: 'cancelled',
  [REFUNDED]: 'refunded',
};

export interface Order {
  readonly className: string;
  readonly fromStop: number;
  readonly toStop: number;
  createdMs: number;
  /** 0: bought outright. */
  deadlineMs: number;
  readonly passengers: readonly string[];
  readonly seats: readonly number[];
  /** All HELD; or all EXPIRED; or all CANCELLED; or each SOLD or REFUNDED. */
  readonly states: TicketStatus[];
  /** Undefined: it has no price, and nobody paid for it. */
  money: Money | undefined;
  /** Undefined: nobody is to be told of it. */
  news: News | undefined;
}

export const isLive = (state: TicketStatus): boolean => state === HELD || state === SOLD;

/** Of the whole order: sold while any ticket is. */
export function orderState(order: Order): TicketStatus {
  if (order.states.includes(SOLD)) return SOLD;
  return order.states[0] ?? fail('an order without tickets');
}

/** What was paid is what live tickets cost, what was kept, and what has to go back, or did. */
export function addsUp({ money, states }: Order): boolean {
  if (money === undefined) return true;
  const live = money.fares.filter((_, ticket) => states[ticket] === SOLD);
  const back = money.debts.filter(({ currency }) => currency === money.currency).map(({ amount }) => amount);
  return money.paid === sumOf(live) + money.kept + sumOf(back);
}

/** When the seats of a hold go back, unless something happens before: a payment that is open then has time to be closed, counted
 *  from the entry that came to it, since the group may have stood still while somebody paid. */
export function heldUntilMs({ deadlineMs, money }: Order): number {
  return money?.state === CLOSING ? money.lateMs + CLOSING_MS : deadlineMs;
}

/** A hold that was made later than now, since the group's time was set back: it lasts from now on as long as it was given.
 *  @returns whether it is such */
export function beginAnew(order: Order, nowMs: number): boolean {
  const { money, createdMs } = order;
  const closesAnew = money !== undefined && money.lateMs > nowMs;
  if (createdMs <= nowMs && !closesAnew) return false;
  if (createdMs > nowMs) {
    order.deadlineMs += nowMs - createdMs;
    order.createdMs = nowMs;
  }
  if (closesAnew) money.lateMs = nowMs;
  return true;
}

export function isTicketStatus(value: number): value is TicketStatus {
  return value >= HELD && value <= REFUNDED;
}

/** Asserts that no ticket comes back to life and no ending happens twice. */
export function moveTicket(order: Order, at: number, to: TicketStatus): void {
  const from = order.states[at];
  const allowed =
    (from === HELD && (to === SOLD || to === EXPIRED || to === CANCELLED)) ||
    (from === SOLD && to === REFUNDED);
  if (!allowed) fail(`a ticket cannot go from ${String(from)} to ${to}`);
  order.states[at] = to;
}

/** @param when as it is now, or as it was bought: the same order gives the same bytes on a repeated purchase. */
export function describeOrder(
  run: { readonly line: string; readonly train: string; readonly date: string },
  orderId: string,
  order: Order,
  plan: RunPlan,
  when: 'now' | 'bought',
): pb.Order.$Properties {
  const bought: TicketStatus = order.deadlineMs > 0 ? HELD : SOLD;
  const layout = plan.layouts.get(order.className) ?? fail('an order of a class the run does not have');
  const from = plan.stops[order.fromStop] ?? fail('an order from a stop the run does not have');
  const to = plan.stops[order.toStop] ?? fail('an order to a stop the run does not have');
  const { line, train, date } = run;
  const { money, news, passengers } = order;
  const { fromTimezone, toTimezone, boarding, alighting } = stopRulesOf(order, plan);
  const described: pb.Order.$Properties = {
    ref: { run: { line, train, date }, orderId },
    reference: formatOrderReference({ line, train, date, orderId }),
    state: TICKET_WORDS[when === 'now' ? orderState(order) : bought],
    class: order.className,
    fromStop: order.fromStop,
    toStop: order.toStop,
    fromStation: from.station,
    toStation: to.station,
    tickets: order.passengers.map((passengerId, at) => {
      const seat = order.seats[at]!;
      return {
        passengerId,
        coach: layout.coach[seat]!,
        seat: layout.label(seat),
        state: TICKET_WORDS[when === 'now' ? order.states[at]! : bought],
      };
    }),
    deadlineMs: order.deadlineMs,
    createdMs: order.createdMs,
    fromName: from.name,
    toName: to.name,
    departureMs: plan.departureMs(order.fromStop),
    arrivalMs: plan.arrivalMs(order.toStop),
    fromTimezone,
    toTimezone,
    boarding,
    alighting,
  };
  if (when === 'bought') return described;
  return {
    ...described,
    ...(money !== undefined && { money: describeMoney(money) }),
    ...(news !== undefined && describeNews(news, passengers)),
  };
}

/** What the plan says of the clocks and rules at both ends. No answer is recorded with it: replicas that do not know it keep
 *  the same rows. */
export function stopRulesOf(
  { fromStop, toStop }: { readonly fromStop: number; readonly toStop: number },
  { stops, timezone }: RunPlan,
): StopRules {
  const from = stops[fromStop] ?? fail('an order from a stop the run does not have');
  const to = stops[toStop] ?? fail('an order to a stop the run does not have');
  return {
    fromTimezone: from.timezone || timezone,
    toTimezone: to.timezone || timezone,
    boarding: from.boarding,
    alighting: to.alighting,
  };
}

type StopRules = Required<
  Pick<pb.Order.$Properties, 'fromTimezone' | 'toTimezone' | 'boarding' | 'alighting'>
>;

/** What the answer of a command is recorded with. */
export function recordedPart(order: pb.Order.$Properties): pb.Order.$Properties {
  const { fromTimezone, toTimezone, boarding, alighting, money, changes, told, untold, ...rest } = order;
  return rest;
}
