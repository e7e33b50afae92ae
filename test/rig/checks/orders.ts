/**
 * The audit of paid orders. It compares every row of every replica with the bank's ledger, the buyers' history and the messages that
 * they received. It does not trust the services' own reports.
 */
import { join } from 'node:path';
import { formatOrderReference } from '../../../src/client/index.js';
import { readLedgerFile } from '../../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { accountsIn } from '../../../src/railway/services/payments/testing/fakes/fake-provider.js';
import { readReceived } from '../cluster/received.js';
import { ordersIn } from '../history.js';
import type { Stage } from '../stage.js';
import {
  auditLinks,
  auditMessages,
  auditMoney,
  auditSeen,
  type MessageCounts,
  type MoneySums,
} from './money-audit.js';
import type { FoundOrder } from './replica-rows.js';
import { auditReplicas } from './replicas.js';

export interface AuditOptions {
  /** True if the buyers have no contact details, so that they receive no messages. */
  readonly withoutMessages?: boolean;
  /** True to compare the sales report and the cash report with the bank. */
  readonly withReports?: boolean;
  /** The references of orders that were archived. Their payments have no order in the store. */
  readonly archived?: readonly string[];
}

const yuan = (fen: number): string => `CNY ${(fen / 100).toFixed(2)}`;

export async function auditOrders(
  stage: Stage,
  { withoutMessages, withReports, archived = [] }: AuditOptions = {},
): Promise<void> {
  const { railkv, directory, receiving, options } = stage.cluster;
  const bank = join(directory, 'bank');
  const before = stage.failures.length;
  const wrong: string[] = [];
  const orders = new Map<string, FoundOrder>();
  for (const run of (await auditReplicas(stage)).values()) {
    const { line, train, date } = run.plan?.run ?? {};
    const key = { line: line ?? '', train: train ?? '', date: date ?? '' };
    for (const order of run.orders) orders.set(formatOrderReference({ ...key, orderId: order.id }), order);
  }
  const { waiting, givenUp } = await railkv.ledger.listOutbox({ timeoutMs: 30_000 });
  const call = { timeoutMs: 120_000, read: 'linearizable' } as const;
  const [fromMs, untilMs] = [Date.now() - 86_400_000, Date.now() + 60_000];
  const reports = withReports && {
    sales: (await railkv.staff.report({ ...call, placedFromMs: fromMs, placedUntilMs: untilMs })).totals,
    cash: await railkv.staff.cashReport({ ...call, fromMs, untilMs }),
  };
  if (waiting + givenUp > 0)
    wrong.push(`${waiting} orders still owe something, ${givenUp} wait for a person`);

  const sums: MoneySums = { orders: 0, tickets: 0, kept: 0, atBank: 0, fees: 0, wentBack: 0 };
  const counts: MessageCounts = { messages: 0, again: 0 };
  const accounts =
    (options.provider ?? 'sandbox') !== 'sandbox'
      ? accountsIn(bank).rows
      : (await readLedgerFile(bank)).accounts;
  const live = [...accounts.values()].filter(({ order }) => !archived.includes(order.reference));
  wrong.push(...auditMoney(orders, live, sums));
  if (!withoutMessages) wrong.push(...auditMessages(orders, readReceived(receiving.ledger), counts));
  const ends = new Map<string, number>();
  wrong.push(...auditSeen(orders, ordersIn(stage.history), ends));
  stage.say(
    `audit: passengers ended with ${[...ends].map(([state, times]) => `${times} ${state}`).join(', ')}`,
  );
  stage.say(
    `audit: ${sums.orders} orders, ${sums.tickets} tickets sold; ${accounts.size} payments at the bank`,
  );
  stage.say(
    `audit: the orders have ${yuan(sums.kept)} (fees ${yuan(sums.fees)}), the bank ${yuan(sums.atBank)}; ${yuan(sums.wentBack)} went back`,
  );
  const bookings = new Map<string, number>();
  wrong.push(...auditLinks(orders, bookings));
  if (bookings.size > 0)
    stage.say(
      `audit: ${[...bookings]
        .sort()
        .map(([kind, times]) => `${times} ${kind}`)
        .join(', ')}`,
    );
  if (reports) {
    const revenue = reports.sales.money.find(({ currency }) => currency === 'CNY')?.revenue ?? 0;
    const net = reports.cash.money.find(({ currency }) => currency === 'CNY')?.net ?? 0;
    stage.say(
      `audit: the sales report has ${reports.sales.sold} tickets and ${yuan(revenue)}, the cash report ${yuan(net)}`,
    );
    if (revenue !== sums.atBank || net !== sums.atBank || reports.sales.sold !== sums.tickets)
      wrong.push('the reports differ from the bank or the orders');
  }
  if (!withoutMessages)
    stage.say(
      `audit: ${counts.messages} messages received; ${counts.again} of them came again, under the same id`,
    );
  if (!live.some(({ paid }) => paid)) wrong.push('nothing was paid, so the audit proves nothing');
  stage.report(wrong);
  if (stage.failures.length === before)
    stage.say('audit: nothing sold without money, nothing paid without a ticket or a refund, nothing owed');
}
