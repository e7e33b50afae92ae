/** The arithmetic of a cash report. Only an order's change history has the times at which its money was received and refunded. */
import { compareText } from '../../env/sorted.js';
import { currencyOfChange } from '../currency.js';
import type { OrderChange, RefundRecord } from '../types/money-types.js';
import type { Order } from '../types/ticket-types.js';
import type { CashPeriod, CashTotals } from './report-types.js';

interface Movement {
  readonly atMs: number;
  readonly currency: string;
  readonly received: number;
  /** Negative if a refund that had been sent came back. */
  readonly refunded: number;
}

export class CashTally {
  /** The number of orders with money that their history does not account for. */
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
  return changes.flatMap((change) => {
    const { kind, atMs, amount = 0 } = change;
    const received = kind === 'sold' || kind === 'owed back' ? amount : 0;
    const refunded = kind === 'money back' ? amount : reversed.has(change) ? -amount : 0;
    if (received === 0 && refunded === 0) return [];
    return [{ atMs, currency: currencyOfChange(change, order), received, refunded }];
  });
}

/**
 * Returns the failures of refunds that had been sent before, because only those move money. A change does not name its refund record,
 * so refunds are matched by amount: if an amount was sent more often than it is paid out now, the difference came back.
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

/** False if changes were not recorded, as in the sales mode `open` or after the history has reached its limit. */
function accountFor(movements: readonly Movement[], { money }: Order): boolean {
  if (money === undefined) return true;
  // `money.paid` omits a payment in another currency. Such a payment has a refund record of the same amount.
  const foreign = money.debts.filter(({ currency = money.currency }) => currency !== money.currency);
  const paidOut = money.debts.filter(({ state }) => state === 'back');
  return (
    total(movements, 'received') === money.paid + total(foreign, 'amount') &&
    total(movements, 'refunded') === total(paidOut, 'amount')
  );
}

const total = <Field extends string>(items: readonly Record<Field, number>[], field: Field): number =>
  items.reduce((sum, item) => sum + item[field], 0);
