/**
 * The audit of orders, which runs as a separate process. It compares every row of every replica, the bank's ledger, and the
 * messages that buyers received. It does not trust the services' own reports. Exits with 1 on any difference.
 */
import { connect, formatOrderReference } from '../../../src/client/index.js';
import { readLedgerFile } from '../../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { accountsIn } from '../../../src/railway/services/payments/testing/fakes/fake-provider.js';
import { operatorTls } from '../operations/certificates.js';
import type { FoundOrder } from '../sale/replica-rows.js';
import { groupsOf, readAtOneIndex } from '../sale/replicas.js';
import { auditSeats } from '../sale/seat-audit.js';
import {
  auditLinks,
  auditMessages,
  auditMoney,
  auditSeen,
  type MessageCounts,
  type MoneySums,
} from './money-audit.js';
import { readReceived, readSeen } from './received.js';

export interface AuditOrders {
  readonly seeds: readonly string[];
  /** The directory that has the certificates of a secure cluster. */
  readonly secureIn?: string | undefined;
  readonly lines: readonly string[];
  /** Directory of the bank. */
  readonly bank: string;
  /** True if that directory belongs to the fake of a real provider, and not to the sandbox bank. */
  readonly isFake: boolean;
  readonly received: string;
  /** True if the buyers have no contact details, so that they receive no messages. */
  readonly withoutMessages?: boolean;
  /** The path of the file that records the last order state that each passenger saw. */
  readonly seen: string;
  /** True to compare the sales report and the cash report with the bank. */
  readonly withReports?: boolean;
  /** The references of orders that were archived. Their payments have no order in the store. */
  readonly archived?: readonly string[];
}

const yuan = (fen: number): string => `CNY ${(fen / 100).toFixed(2)}`;

async function audit({
  seeds,
  secureIn,
  lines,
  bank,
  isFake,
  received,
  withoutMessages,
  seen,
  withReports,
  archived = [],
}: AuditOrders): Promise<string[]> {
  const railkv = await connect({ seeds, caller: 'auditor', ...(secureIn && { tls: operatorTls(secureIn) }) });
  const wrong: string[] = [];
  const orders = new Map<string, FoundOrder>();
  const seats = { segments: 0, held: 0, sold: 0 };
  let copies = 0;
  for (const route of await groupsOf(railkv, lines)) {
    const replicas = [...(await readAtOneIndex(railkv, route))];
    copies += replicas.length;
    if (new Set(replicas.map(([, rows]) => rows.sha256)).size !== 1)
      wrong.push(`group ${route.group}: its replicas differ`);
    for (const [name, run] of replicas[0]?.[1].runs ?? []) {
      wrong.push(...auditSeats(name, run, seats));
      const { line = '', train = '', date = '' } = run.plan?.run ?? {};
      for (const order of run.orders)
        orders.set(
          formatOrderReference({ line: line ?? '', train: train ?? '', date: date ?? '', orderId: order.id }),
          order,
        );
    }
  }
  const { waiting, givenUp } = await railkv.ledger.owed({ timeoutMs: 30_000 });
  const call = { timeoutMs: 120_000, read: 'linearizable' } as const;
  const [fromMs, untilMs] = [Date.now() - 86_400_000, Date.now() + 60_000];
  const reports = withReports && {
    sales: (await railkv.staff.report({ ...call, placedFromMs: fromMs, placedUntilMs: untilMs })).totals,
    cash: await railkv.staff.cashReport({ ...call, fromMs, untilMs }),
  };
  await railkv.close();
  if (waiting + givenUp > 0)
    wrong.push(`${waiting} orders still owe something, ${givenUp} wait for a person`);

  const sums: MoneySums = { orders: 0, tickets: 0, kept: 0, atBank: 0, fees: 0, wentBack: 0 };
  const counts: MessageCounts = { messages: 0, again: 0 };
  const accounts = isFake ? accountsIn(bank).rows : (await readLedgerFile(bank)).accounts;
  const live = [...accounts.values()].filter(({ order }) => !archived.includes(order.reference));
  wrong.push(...auditMoney(orders, live, sums));
  if (!withoutMessages) wrong.push(...auditMessages(orders, readReceived(received), counts));
  const ends = new Map<string, number>();
  wrong.push(...auditSeen(orders, readSeen(seen), ends));
  console.log(
    `audit: passengers ended with ${[...ends].map(([state, times]) => `${times} ${state}`).join(', ')}`,
  );
  console.log(
    `audit: ${copies} replicas read row by row; ${sums.orders} orders, ${sums.tickets} tickets sold; ${accounts.size} payments at the bank`,
  );
  console.log(
    `audit: the orders have ${yuan(sums.kept)} (fees ${yuan(sums.fees)}), the bank ${yuan(sums.atBank)}; ${yuan(sums.wentBack)} went back`,
  );
  const bookings = new Map<string, number>();
  wrong.push(...auditLinks(orders, bookings));
  if (bookings.size > 0)
    console.log(
      `audit: ${[...bookings]
        .sort()
        .map(([kind, times]) => `${times} ${kind}`)
        .join(', ')}`,
    );
  if (reports) {
    const revenue = reports.sales.money.find(({ currency }) => currency === 'CNY')?.revenue ?? 0;
    const net = reports.cash.money.find(({ currency }) => currency === 'CNY')?.net ?? 0;
    console.log(
      `audit: the sales report has ${reports.sales.sold} tickets and ${yuan(revenue)}, the cash report ${yuan(net)}`,
    );
    if (revenue !== sums.atBank || net !== sums.atBank || reports.sales.sold !== sums.tickets)
      wrong.push('the reports differ from the bank or the orders');
  }
  if (!withoutMessages)
    console.log(
      `audit: ${counts.messages} messages received; ${counts.again} of them came again, under the same id`,
    );
  return wrong;
}

try {
  const wrong = await audit(JSON.parse(process.argv[2]!) as AuditOrders);
  for (const line of wrong.slice(0, 50)) console.log(`audit: WRONG: ${line}`);
  console.log(
    wrong.length === 0
      ? 'audit: nothing sold without money, nothing paid without a ticket or a refund, nothing owed'
      : `audit: ${wrong.length} differences`,
  );
  process.exitCode = wrong.length === 0 ? 0 : 1;
} catch (error) {
  console.log(
    `audit: could not be done: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
  );
  process.exitCode = 2;
}
