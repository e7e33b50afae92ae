/** The arithmetic of a cash report. Only an order's change history has the times at which its money was received and refunded. */
import { compareText } from '../../env/sorted.js';
import { forwarded, legShares, payerLink } from '../../rules/orders/order-links.js';
import { currencyOfChange } from '../currency.js';
import type { OrderChange, RefundRecord } from '../types/money-types.js';
import type { Order } from '../types/ticket-types.js';
import type { CashPeriod, CashTotals } from './report-types.js';

interface Movement {
  readonly atMs: number;
  readonly currency: string;
  readonly received: number;
  /** The amount refunded. It is negative if a refund was sent and failed afterwards, so that the money returned to the railway. */
  readonly refunded: number;
}

export class CashTally {
  /** The number of orders with a payment or refund that is missing from their change history, so that its time is unknown. */
  undated = 0;
  readonly #sums = new Map<string, { received: number; refunded: number }>();

  constructor(private readonly period: CashPeriod) {}

  add(order: Order): void {
    const { fromMs, untilMs } = this.period;
    if (order.createdMs >= untilMs) return;
    const movements = movementsOf(order);
    if (!accountFor(movements, order)) this.undated += 1;
    for (const { atMs, currency, received, refunded } of movements) {
      if (atMs < fromMs || atMs >= untilMs) continue;
      const sums = this.#sums.get(currency) ?? { received: 0, refunded: 0 };
      this.#sums.set(currency, { received: sums.received + received, refunded: sums.refunded + refunded });
    }
  }

  get money(): CashTotals[] {
    return [...this.#sums]
      .map(([currency, sums]) => ({ currency, ...sums, net: sums.received - sums.refunded }))
      .sort((a, b) => compareText(a.currency, b.currency));
  }
}

function movementsOf(order: Order): Movement[] {
  const { changes = [], money } = order;
  const reversed = reversalsOf(changes, money?.debts ?? []);
  const receipts = receiptsOf(order);
  return changes.flatMap((change) => {
    const { kind, atMs, amount = 0 } = change;
    const received = receipts.get(change) ?? 0;
    const refunded = kind === 'money back' ? amount : reversed.has(change) ? -amount : 0;
    if (received === 0 && refunded === 0) return [];
    return [{ atMs, currency: currencyOfChange(change, order), received, refunded }];
  });
}

/**
 * Returns the changes at which the provider received money, with the amounts. A payment counts once and in full, for the order that
 * the buyer paid, so that each day agrees with the provider's statement. Money that moves between linked orders is no receipt.
 */
function receiptsOf(order: Order): Map<OrderChange, number> {
  const { changes = [], links = [] } = order;
  if (payerLink(order)) return new Map();
  const surpluses = changes.filter(({ kind }) => kind === 'owed back');
  const receipts = new Map(surpluses.map((change) => [change, change.amount ?? 0]));
  for (const { lost } of links) {
    const returned = surpluses.findLast((change) => lost !== undefined && receipts.get(change) === lost);
    if (returned) receipts.delete(returned);
  }
  const payment = changes.find(({ kind }) => kind === 'waiting' || kind === 'sold');
  if (payment) receipts.set(payment, (payment.amount ?? 0) + legShares(order));
  return receipts;
}

/**
 * Returns the refund failures that reversed a refund which had already been sent. Other failures move no money. An entry in the
 * change history does not identify its refund record, so refunds are matched by amount. For example, if the history shows two
 * refunds of 100 as sent but only one refund record of 100 is paid out now, one refund was reversed.
 */
function reversalsOf(changes: readonly OrderChange[], records: readonly RefundRecord[]): Set<OrderChange> {
  const reversed = new Set<OrderChange>();
  for (const [at, change] of changes.entries()) {
    if (change.kind !== 'refund failed') continue;
    const isSame = ({ amount }: { readonly amount?: number }): boolean => amount === change.amount;
    const stillOut = (history: readonly OrderChange[]): number =>
      history.filter((each) => each.kind === 'money back' && isSame(each)).length -
      [...reversed].filter(isSame).length;
    const paidOut = records.filter((each) => each.state === 'back' && isSame(each)).length;
    if (stillOut(changes.slice(0, at)) > 0 && stillOut(changes) > paidOut) reversed.add(change);
  }
  return reversed;
}

/**
 * Returns true if the movements add up to the order's payments and refunds. They do not if some changes were not recorded, as in
 * the sales mode `open` or after the change history has reached its size limit.
 */
function accountFor(movements: readonly Movement[], order: Order): boolean {
  const { money } = order;
  if (money === undefined) return true;
  // `money.paid` omits a payment in another currency. Such a payment has a refund record of the same amount.
  const foreign = money.debts.filter(({ currency = money.currency }) => currency !== money.currency);
  const paidOut = money.debts.filter(({ state }) => state === 'back');
  const received = payerLink(order) ? 0 : money.paid + forwarded(order) + total(foreign, 'amount');
  return (
    total(movements, 'received') === received && total(movements, 'refunded') === total(paidOut, 'amount')
  );
}

const total = <Field extends string>(items: readonly Record<Field, number>[], field: Field): number =>
  items.reduce((sum, item) => sum + item[field], 0);
