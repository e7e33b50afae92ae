/** Decides how long the store keeps an order. */
import type { GroupRules } from '../group-rules.js';
import {
  ENDED_ORDER_KEPT_MS,
  GIVEN_UP_KEPT_MS,
  OLD_REFUNDED_ORDER_KEPT_MS,
  REFUNDED_ORDER_KEPT_MS,
} from '../limits.js';
import { PAID } from './money.js';
import { isLive, type Order, REFUNDED } from './order.js';
import { pendingTasksOf, TASK_BITS } from './outbox.js';

/** Returns how long an order stays after its latest change, or undefined if it stays until it changes again or is archived. */
export function orderKeptMs(order: Order, rules: GroupRules): number | undefined {
  const { states, money, links } = order;
  const tasks = pendingTasksOf(order);
  if (states.some(isLive) || (tasks & TASK_BITS.money) !== 0) return undefined;
  if (rules.keepsFailedRefunds && (tasks & TASK_BITS.failedMoney) !== 0) return undefined;
  const hasRefund = money !== undefined && money.debts.length > 0;
  // Reports and the reconciliation read the money from the orders.
  if (rules.keepsPaidOrders && (money?.state === PAID || hasRefund)) return undefined;
  // An application with its own payments must find the refunds that an amendment has made due, however late it looks.
  if (rules.keepsWithdrawnOrders && order.amended?.withdrawnVersion && states.includes(REFUNDED))
    return undefined;
  // Reports show the refunded part of an external amount.
  if (order.external !== undefined && states.includes(REFUNDED)) return undefined;
  if (tasks !== 0) return GIVEN_UP_KEPT_MS;
  const sharesPayment = links !== undefined && money?.state === PAID;
  if (!hasRefund && !sharesPayment) return ENDED_ORDER_KEPT_MS;
  return rules.keepsRefundsLonger ? REFUNDED_ORDER_KEPT_MS : OLD_REFUNDED_ORDER_KEPT_MS;
}
