/**
 * Pure functions that compare the orders' payments and refunds with the bank's ledger, to the cent, and the messages that buyers
 * received with the orders. They take rows, accounts and messages, and return the differences.
 */
import type { pb } from '../../../src/proto/index.js';
import { messageId } from '../../../src/railway/services/notifications/message.js';
import type { ProviderPayment } from '../../../src/railway/services/payments/provider.js';
import { CLOSING, OPEN, PAID, REFUND_DONE, REFUND_PENDING } from '../../../src/store/tickets/orders/money.js';
import { CHANGES, changeKind } from '../../../src/store/tickets/orders/order-history.js';
import type { Received } from '../cluster/received.js';
import { type Entry, hasFailed } from '../history.js';
import type { FoundOrder } from './replica-rows.js';

export interface MoneySums {
  orders: number;
  tickets: number;
  /** Payments minus refunds according to the orders, in the smallest unit of the currency. */
  kept: number;
  /** Payments minus refunds according to the bank. */
  atBank: number;
  fees: number;
  wentBack: number;
}

type Account = Omit<ProviderPayment, 'url'>;
type Debt = NonNullable<pb.MoneyRow.$Properties['debts']>[number];

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** Returns the differences between the orders and the bank's accounts, and adds the amounts to `sums`. */
export function auditMoney(
  orders: ReadonlyMap<string, FoundOrder>,
  accounts: readonly Account[],
  sums: MoneySums,
): string[] {
  const wrong: string[] = [];
  const byOrder = new Map<string, Account[]>();
  for (const account of accounts) {
    const { reference } = account.order;
    byOrder.set(reference, [...(byOrder.get(reference) ?? []), account]);
    if (!orders.has(reference) && account.paid !== undefined)
      wrong.push(`${account.id}: paid for ${reference}, and there is no such order`);
  }
  /** Payments minus refunds according to an order and to the orders that it has forwarded money to. */
  const balanceOf = (reference: string): number => {
    const { money, links } = orders.get(reference)?.row ?? {};
    const back = (money?.debts ?? []).filter(
      (debt) => debt.currency === money?.currency && debt.state === REFUND_DONE,
    );
    const forwarded = (links ?? []).map((link) => (link.amount ? balanceOf(link.reference ?? '') : 0));
    return (money?.paid ?? 0) - sum(back.map(amountOf)) + sum(forwarded);
  };
  for (const [reference, order] of orders) {
    const money = order.row.money ?? {};
    const { currency = '', fares = [], paid = 0, kept = 0, debts = [], state } = money;
    sums.orders += 1;
    const live = order.tickets.flatMap((ticket, at) => (ticket.state === 'sold' ? [fares?.[at] ?? 0] : []));
    sums.tickets += live.length;
    const own = (debts ?? []).filter((debt) => debt.currency === currency);
    const open = (debts ?? []).filter((debt) => debt.state !== REFUND_DONE);
    const isPrepaid = state === PAID && order.tickets[0]?.state === 'held';
    const explained = sum(isPrepaid ? (fares ?? []) : live) + (kept ?? 0) + sum(own.map(amountOf));
    if (explained !== (paid ?? 0))
      wrong.push(`${reference}: ${paid} were paid, and tickets, fees and debts are ${explained}`);
    for (const { state: how, amount } of open)
      wrong.push(
        `${reference}: ${amount} ${how === REFUND_PENDING ? 'are still owed' : 'could not be given back'}`,
      );
    if (state === OPEN || state === CLOSING) wrong.push(`${reference}: its payment is still open`);

    const back = sum(own.filter((debt) => debt.state === REFUND_DONE).map(amountOf));
    const here = (paid ?? 0) - back;
    const there = balances(byOrder.get(reference) ?? []);
    const expected = payerOf(order) === undefined ? balanceOf(reference) : 0;
    if (expected !== (there.get(currency ?? '') ?? 0))
      wrong.push(`${reference}: the order has ${expected}, and the bank ${there.get(currency ?? '') ?? 0}`);
    const owedIn = new Set(open.map((debt) => debt.currency));
    for (const [other, balance] of there)
      if (other !== currency && balance !== 0 && !owedIn.has(other))
        wrong.push(`${reference}: the bank has ${balance} ${other} that the order does not know of`);
    sums.kept += here;
    sums.atBank += there.get(currency ?? '') ?? 0;
    sums.fees += kept ?? 0;
    sums.wentBack += back;
  }
  return wrong;
}

const payerOf = ({ row }: FoundOrder): pb.OrderLink.$Properties | undefined =>
  row.links?.find(({ role, share }) => role === 'secondary' && share);

const wasSold = (order: FoundOrder | undefined): boolean =>
  order?.tickets.some(({ state }) => state === 'sold' || state === 'refunded') === true;

/**
 * Checks that all legs of an itinerary were sold or none, that at most one choice was sold, that a change left one ticket, and that each
 * order received the amount that was forwarded to it.
 * @param counts Is updated with the number of bookings of each kind.
 */
export function auditLinks(orders: ReadonlyMap<string, FoundOrder>, counts: Map<string, number>): string[] {
  const wrong: string[] = [];
  const count = (kind: string): unknown => counts.set(kind, (counts.get(kind) ?? 0) + 1);
  for (const [reference, order] of orders) {
    const links = order.row.links ?? [];
    const [first] = links;
    const other = orders.get(first?.reference ?? '');
    const placedWith = links.filter(({ kind, role }) => kind !== 'change' && role === 'primary');
    const sold = [order, ...placedWith.map((link) => orders.get(link.reference ?? ''))].filter(wasSold);
    if (links.some(({ pendingMs }) => pendingMs)) wrong.push(`${reference}: a link is still pending`);
    if (payerOf(order) !== undefined) {
      const sent = other?.row.links?.find((link) => link.reference === reference)?.amount ?? 0;
      const received = (order.row.money?.paid ?? 0) + sum(links.map(({ amount }) => amount ?? 0));
      if (sent !== received) wrong.push(`${reference}: received ${received}, and ${sent} were forwarded`);
    } else if (order.row.waitUntilMs) {
      if (sold.length > 1) wrong.push(`${reference}: ${sold.length} of its choices were sold`);
      if (sold[0] !== undefined)
        count(sold[0].row.wasQueued ? 'waiters served from the queue' : 'waiters served immediately');
      else if (order.row.money?.state === PAID) count('waiters refunded');
    } else if (first?.kind === 'leg' && sold.length > 0) {
      if (sold.length <= placedWith.length)
        wrong.push(`${reference}: only ${sold.length} of its legs were sold`);
      count(links.some(({ returning }) => returning) ? 'return trips' : 'itineraries');
    }
    if (first?.kind !== 'change' || first.role !== 'secondary' || !wasSold(order)) continue;
    count(first.share ? 'changes without a payment' : 'changes with a payment');
    if (
      other?.tickets.some(
        ({ passenger, state }) => state === 'sold' && order.row.passengers?.includes(passenger),
      )
    )
      wrong.push(`${reference}: the ticket that it replaces is still valid`);
  }
  return wrong;
}

const amountOf = ({ amount }: Debt): number => amount ?? 0;

/** Returns payments minus refunds, by currency. */
function balances(accounts: readonly Account[]): Map<string, number> {
  const found = new Map<string, number>();
  for (const { paid, refunds } of accounts) {
    if (paid === undefined) continue;
    const back = sum(refunds.filter(({ state }) => state === 'made').map(({ amount }) => amount));
    found.set(paid.currency, (found.get(paid.currency) ?? 0) + paid.amount - back);
  }
  return found;
}

export interface MessageCounts {
  messages: number;
  /** The number of duplicate messages, which arrived again under the same id. */
  again: number;
}

/** Returns the differences between the orders and the received messages, and adds the messages to `counts`. */
export function auditMessages(
  orders: ReadonlyMap<string, FoundOrder>,
  received: readonly Received[],
  counts: MessageCounts,
): string[] {
  const wrong: string[] = [];
  const byId = new Map<string, Received[]>();
  for (const message of received) {
    if (message.forged) wrong.push(`${message.id}: its signature was not right`);
    byId.set(message.id, [...(byId.get(message.id) ?? []), message]);
  }
  for (const [reference, order] of orders) {
    const { row, caller } = order;
    const changes = row.changes ?? [];
    if ((row.told ?? 0) < changes.length && changes.slice(row.told ?? 0).some(tells))
      wrong.push(`${reference}: its buyer is still to be told of revision ${(row.told ?? 0) + 1}`);
    for (const [at, change] of changes.entries()) {
      if (!tells(change)) continue;
      const id = messageId(reference, at + 1, caller, change.atMs ?? 0);
      const [first, ...more] = byId.get(id) ?? [];
      byId.delete(id);
      if (first === undefined) {
        if (isSale(change) && isConfirmedWithFirstLeg(order, orders, received)) continue;
        wrong.push(`${id}: nobody received that it was ${changeKind(change.kind ?? 0)?.word}`);
        continue;
      }
      counts.messages += 1;
      counts.again += more.length;
      for (const each of [first, ...more])
        if (each.by === 'webhook' && (each.amount ?? 0) !== (change.amount ?? 0))
          wrong.push(`${id}: said ${each.amount}, and the order says ${change.amount}`);
    }
  }
  for (const id of byId.keys()) wrong.push(`${id}: was received, and no order says so`);
  return wrong;
}

/**
 * Whether the buyer received one e-mail for the whole itinerary that covers this leg. Its subject must name the leg's train, unless the
 * leg's tickets had ended before the e-mail arrived.
 */
function isConfirmedWithFirstLeg(
  { row, run, tickets }: FoundOrder,
  orders: ReadonlyMap<string, FoundOrder>,
  received: readonly Received[],
): boolean {
  const reference =
    row.links?.find(({ kind, role }) => kind === 'leg' && role === 'secondary')?.reference ?? '';
  const first = orders.get(reference);
  if (first === undefined) return false;
  const changes = first.row.changes ?? [];
  const at = changes.findIndex(isSale);
  const saleId = messageId(reference, at + 1, first.caller, changes[at]?.atMs ?? 0);
  const [, train = ''] = run.split('/');
  const own = row.changes ?? [];
  const ending = tickets.some(({ state }) => state === 'sold') ? undefined : own[own.findIndex(isSale) + 1];
  const endedMs = ending?.atMs ?? Number.POSITIVE_INFINITY;
  return received.some(
    ({ id, subject, atMs }) =>
      id === saleId && subject !== undefined && (subject.split(/[ ,]/).includes(train) || endedMs <= atMs),
  );
}

const isSale = ({ kind }: pb.ChangeRow.$Properties): boolean => kind === CHANGES.sold.number;

const tells = ({ kind }: pb.ChangeRow.$Properties): boolean => changeKind(kind ?? 0)?.notifies === true;

/**
 * Checks that every passenger who was shown tickets still has them or has refunded them.
 * @param ends Is updated with the number of passengers in each final state.
 */
export function auditSeen(
  orders: ReadonlyMap<string, FoundOrder>,
  seen: readonly Entry[],
  ends: Map<string, number>,
): string[] {
  return seen.flatMap((entry) => {
    const { reference = '', state = 'nothing' } = entry.order ?? {};
    const end = hasFailed(entry) ? `${state}, then ${entry.outcome}` : state;
    ends.set(end, (ends.get(end) ?? 0) + 1);
    // The gateway shows an id instead of the reference.
    if ((end !== 'sold' && end !== 'refunded') || entry.via === 'gateway') return [];
    const lost = orders
      .get(reference)
      ?.tickets.every((each) => each.state !== 'sold' && each.state !== 'refunded');
    return lost === false ? [] : [`${reference}: its passenger saw that it was ${state}`];
  });
}
