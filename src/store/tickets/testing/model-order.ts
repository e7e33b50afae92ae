/** An order in the reference model, and the predictions that depend on nothing else. */
import type { pb } from '../../../proto/index.js';

/** The payments of one order. Any amount that is neither the fare of a live ticket nor a fee must be refunded. */
export interface ModelMoney {
  readonly fares: readonly number[];
  state: string;
  payment: string;
  closesAt: number;
  readonly received: Map<string, number>;
  kept: number;
  /** Whether the result of a refund was reported. The model does not track which refund it was. */
  hasRefundResult?: boolean;
  readonly terms: Uint8Array | null;
}

export interface ModelOrder {
  readonly caller: string;
  readonly id: string;
  readonly class: string;
  readonly from: number;
  readonly to: number;
  readonly createdMs: number;
  deadline: number;
  readonly tickets: { readonly passenger: string; seat: string; state: string; isChecked?: boolean }[];
  /** The latest time at which one of its tickets ended. */
  endedAt: number;
  readonly money: ModelMoney;
  /** The departure and arrival time that its buyer was last given. */
  times: readonly number[];
  timedVersion: number;
  /** The order changes that amendments, delays and suspensions caused while the order had a history. */
  readonly news: string[];
  /** The number of notification thresholds that the buyer need not be notified of again. */
  delayStep: number;
  /** The expected departure and arrival that the buyer was last given. Empty until a message states a delay. */
  announced: readonly number[];
}

export const isLive = ({ state }: { readonly state: string }): boolean =>
  state === 'held' || state === 'sold';

export const isSold = ({ tickets }: ModelOrder): boolean => tickets.some(({ state }) => state === 'sold');

const ENDED_ORDER_KEPT = 24 * 3_600_000;

export const maySweep = ({ tickets, endedAt }: ModelOrder, now: number): boolean =>
  !tickets.some(isLive) && now > endedAt + ENDED_ORDER_KEPT;

export const sum = (amounts: Iterable<number>): number =>
  [...amounts].reduce((total, each) => total + each, 0);

/** The total of all refunds, whether pending or done. */
export const owedBack = ({ money, tickets }: ModelOrder): number =>
  sum(money.received.values()) -
  money.kept -
  sum(money.fares.filter((_, at) => tickets[at]?.state === 'sold'));

export function predictEnd(order: ModelOrder): string {
  const states = order.tickets.map(({ state }) => state);
  if (states.includes('sold')) return 'NOT_A_HOLD';
  if (states[0] === 'expired') return 'HOLD_EXPIRED';
  if (states[0] === 'cancelled') return 'ALREADY_CANCELLED';
  return states[0] === 'refunded' ? 'ALREADY_REFUNDED' : 'done';
}

export function givenBack(
  { tickets }: ModelOrder,
  { passengerIds }: pb.Refund.$Properties,
): ModelOrder['tickets'] {
  const named = passengerIds ?? [];
  return tickets.filter(
    ({ passenger, state }) => state === 'sold' && (named.length === 0 || named.includes(passenger)),
  );
}

export const paidFor = (order: ModelOrder, refund: pb.Refund.$Properties): number =>
  sum(givenBack(order, refund).map((ticket) => order.money.fares[order.tickets.indexOf(ticket)] ?? 0));

export function predictRefund(order: ModelOrder, refund: pb.Refund.$Properties): string {
  const named = refund.passengerIds ?? [];
  const states = order.tickets.map(({ state }) => state);
  if (!states.includes('sold')) return states[0] === 'refunded' ? 'ALREADY_REFUNDED' : 'NOT_SOLD';
  for (const passenger of named) {
    const ticket = order.tickets.find((one) => one.passenger === passenger);
    if (ticket === undefined) return 'INVALID_REQUEST';
    if (ticket.state !== 'sold') return 'ALREADY_REFUNDED';
  }
  if (!refund.evenIfChecked && givenBack(order, refund).some(({ isChecked }) => isChecked))
    return 'ALREADY_CHECKED';
  const { owed } = refund;
  if ((owed ?? 0) > paidFor(order, refund)) return 'REFUND_TOO_HIGH';
  if (order.money.fares.length > 0 && typeof owed !== 'number') return 'QUOTE_REQUIRED';
  return 'done';
}

/** Finds the order that a command with a request id refers to. The buyer is the caller, except that a ticket check names the buyer. */
export function orderOf(
  orders: readonly ModelOrder[],
  caller: string,
  command: pb.Command.$Properties,
): ModelOrder | undefined {
  const { checked } = command;
  const report = command.openPayment ?? command.paid ?? command.unpaid ?? command.moneyBack ?? command.told;
  const orderId = (
    checked ?? (command.confirm ?? command.extendHold ?? command.cancel ?? command.refund ?? report)?.order
  )?.orderId;
  return orders.find(({ caller: owner, id }) => owner === (checked?.buyer ?? caller) && id === orderId);
}

export const predictCheck = ({ createdMs, tickets }: ModelOrder, check: pb.Checked.$Properties): string =>
  createdMs === check.createdMs && (check.ticket ?? 0) < tickets.length ? 'done' : 'ORDER_NOT_FOUND';

/** Records a ticket check. Returns true if it is the first check of a sold ticket. */
export function noteCheck({ tickets }: ModelOrder, check: pb.Checked.$Properties): boolean {
  const ticket = tickets[check.ticket ?? 0];
  if (ticket?.state !== 'sold' || ticket.isChecked) return false;
  ticket.isChecked = true;
  return true;
}
