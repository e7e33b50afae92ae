/** Formats `railkv report --by cash`: the money that was received and refunded on one day. */
import { type CashReport, type CashTotals, formatAmount } from '../../../client/index.js';
import { plural } from '../../../text/format.js';
import type { Invocation } from '../../invocation.js';
import { amountCell, renderCsv } from '../../output/csv.js';
import type { Json } from '../../output/json.js';
import { renderFacts, renderTable, right } from '../../output/table.js';

const AMOUNTS = ['received', 'refunded', 'net'] as const;

export const cashJson = ({ runs, money, sellers, undatedOrders }: CashReport): Record<string, Json> => ({
  runs: runs.map((each) => ({ ...each.run, money: each.money.map((sums) => ({ ...sums })) })),
  money: money.map((sums) => ({ ...sums })),
  sellers: sellers.map(({ soldBy, money: own }) => ({ soldBy, money: own.map((sums) => ({ ...sums })) })),
  undatedOrders,
});

/** Returns one row for each currency of each seller or run. */
const rowsOf = ({ runs, sellers }: CashReport, perSeller: boolean) =>
  (perSeller
    ? sellers.map(({ soldBy, money }) => ({ labels: [soldBy], money }))
    : runs.map(({ run, money }) => ({ labels: [run.line, run.train, run.date], money }))
  ).flatMap(({ labels, money }) => money.map((sums) => ({ labels, sums })));

export function cashCsv(report: CashReport, perSeller: boolean, { terminal }: Invocation): string {
  const columns = perSeller ? ['soldBy'] : ['line', 'train', 'date'];
  const rows = rowsOf(report, perSeller).map(({ labels, sums }) => [
    ...labels.map((value, at) => (columns[at] === 'date' ? { value } : value)),
    sums.currency,
    ...AMOUNTS.map((name) => amountCell(sums[name], sums.currency)),
  ]);
  return renderCsv([...columns, 'currency', ...AMOUNTS], rows, terminal.outIsTty);
}

export function cashText(
  heading: string,
  report: CashReport,
  perSeller: boolean,
  { colours, terminal }: Invocation,
): string {
  const amount = (sums: CashTotals, name: (typeof AMOUNTS)[number]): string =>
    formatAmount(sums[name], sums.currency);
  const rows = rowsOf(report, perSeller).map(({ labels, sums }) => [
    ...labels,
    ...AMOUNTS.map((name) => amount(sums, name)),
  ]);
  const columns = [
    ...(perSeller ? ['SOLD BY'] : ['LINE', 'TRAIN', 'DATE']),
    ...AMOUNTS.map((name) => right(name.toUpperCase())),
  ];
  const table = rows.length === 0 ? '' : `${renderTable(columns, rows, colours)}\n`;
  const facts = AMOUNTS.map(
    (name) => [name, report.money.map((sums) => amount(sums, name)).join(', ') || '0'] as const,
  );
  return `${table}${colours.bold(heading)}\n${renderFacts(facts, colours, terminal.columns)}`;
}

export const undatedWarning = ({ undatedOrders }: CashReport): string =>
  undatedOrders === 0
    ? ''
    : `warning: the report may be incomplete, because no time was recorded for the money of ${plural(undatedOrders, 'order')}. Old releases recorded no times in the sales mode open\n`;
