/**
 * Summarises the outbox (pending payments, refunds and notifications) for `railkv status` and `railkv doctor`. It reports a
 * problem if no service processes the outbox, or if a task needs manual action.
 */

import type { OwedFigures } from '../client/index.js';
import { formatElapsed, plural } from '../text/format.js';
import { shellWord } from '../text/shell-word.js';
import type { ClusterView } from './cluster-view.js';
import type { Problem } from './problem.js';

/** Returns a command that starts the services with a sandbox bank. It works for any cluster without further configuration. */
export const tryServices = (clusterId: string): string =>
  `railkv services --cluster-id ${shellWord(clusterId)} --sandbox`;

/** A task that waits this long with no service connected is a problem, because a running service picks it up within seconds. */
const UNATTENDED_MS = 60_000;
/** A payment or refund that is pending for this long is a problem, because payment providers finish them within minutes. */
const MONEY_LATE_MS = 15 * 60_000;

/** Adds up the outbox statistics. Each node reports those of the groups that it leads. */
export function outboxStatsOf({ nodes }: ClusterView): OwedFigures {
  const reports = nodes.flatMap(({ status }) => status?.owed ?? []);
  const sum = (count: (owed: OwedFigures) => number): number =>
    reports.reduce((total, owed) => total + count(owed), 0);
  const most = (figure: (owed: OwedFigures) => number): number => Math.max(0, ...reports.map(figure));
  return {
    money: sum(({ money }) => money),
    messages: sum(({ messages }) => messages),
    failedMoney: sum(({ failedMoney }) => failedMoney),
    untold: sum(({ untold }) => untold),
    moneyWaitsMs: most(({ moneyWaitsMs }) => moneyWaitsMs),
    messagesWaitMs: most(({ messagesWaitMs }) => messagesWaitMs),
    followers: most(({ followers }) => followers),
  };
}

/** Describes the pending tasks, or returns an empty string if there are none. */
export function describeOutbox({
  money,
  messages,
  untold,
  moneyWaitsMs,
  messagesWaitMs,
}: OwedFigures): string {
  const waiting = [
    messages === 0
      ? ''
      : `${plural(messages, 'order')} with pending notifications (the oldest for ${formatElapsed(messagesWaitMs)}: railkv messages)`,
    money === 0
      ? ''
      : `${plural(money, 'order')} with a pending payment or refund (the oldest for ${formatElapsed(moneyWaitsMs)}: railkv payments)`,
    untold === 0 ? '' : `${plural(untold, 'order')} with an undeliverable notification: railkv messages`,
  ];
  return waiting.map((each) => (each === '' ? '' : `${each}\n`)).join('');
}

export function orderProblems(view: ClusterView): Problem[] {
  const owed = outboxStatsOf(view);
  const { sales, services, clusterId } = view.cluster;
  const orders = `start the services with a test bank: ${tryServices(clusterId)}; for production, see docs/operations.md#services`;
  const problem = (kind: Problem['kind'], message: string, next: string): Problem => ({
    kind,
    subject: 'orders',
    message,
    next,
  });
  const found: Problem[] = [];
  if (sales === 'paid' && services.length === 0)
    found.push(
      problem(
        'no-order-service',
        'the sales mode is paid, but no order service is connected to this cluster, so buyers cannot order',
        orders,
      ),
    );
  const waitsMs = Math.max(owed.moneyWaitsMs, owed.messagesWaitMs);
  const owing = owed.money + owed.messages;
  if (owed.followers === 0 && waitsMs > UNATTENDED_MS)
    found.push(
      problem(
        'orders-unattended',
        `${plural(owing, 'order')} ${owing === 1 ? 'has' : 'have'} pending payments, refunds or notifications, the oldest for ${formatElapsed(waitsMs)}, and no service is processing them`,
        owed.money > 0
          ? orders
          : `start the notification service: railkv services --cluster-id ${shellWord(clusterId)} --only notifications${sales === 'told' ? '; to turn notifications off for future orders: railkv sales open' : ''}`,
      ),
    );
  else if (owed.moneyWaitsMs > MONEY_LATE_MS)
    found.push(
      problem(
        'money-late',
        `payments or refunds of ${plural(owed.money, 'order')} are still pending, the oldest for ${formatElapsed(owed.moneyWaitsMs)}`,
        "check the provider's responses: railkv payments, and the log of railkv services",
      ),
    );
  if (owed.failedMoney > 0)
    found.push(
      problem(
        'money-failed',
        `the refund of ${plural(owed.failedMoney, 'order')} failed`,
        'find the cause, then retry: railkv payments --failed',
      ),
    );
  return found;
}
