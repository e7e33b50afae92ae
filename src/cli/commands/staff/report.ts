/** `railkv report`: a day's tickets, revenue, refunds and load factors, or its cash book, for each run or seller and in total. */

import { type Command, Option } from '@commander-js/extra-typings';
import {
  type CashPeriod,
  type ExternalTotals,
  formatAmount,
  type MoneyTotals,
  type SalesReport,
  type SalesTotals,
} from '../../../client/index.js';
import { REPORT_DAYS_MAX } from '../../../client/staff/many-runs.js';
import { addDays, DAY_MS } from '../../../rules/dates.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { plural } from '../../../text/format.js';
import { dateIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { addExamples, type Cli } from '../../cli.js';
import { checkDate } from '../../dates.js';
import { findLineIfAny } from '../../find-line.js';
import type { Invocation, Result } from '../../invocation.js';
import {
  connectionOptions,
  csvOutputOption,
  type OptionsOf,
  parseCount,
  timezoneOption,
} from '../../options.js';
import { amountCell, type CsvCell, renderCsv } from '../../output/csv.js';
import type { Json } from '../../output/json.js';
import { renderFacts, renderTable, right } from '../../output/table.js';
import { cashCsv, cashJson, cashText, undatedWarning } from './cash-report.js';
import { classReport, percentOf, ratioCells } from './load-report.js';
import { dayOf, readRuns } from './reading-runs.js';

const LINES_NAMED_MAX = 5;

const NOTES = `A report by travel or sale shows the orders as they are now, so a later refund changes it. A report by cash shows the money that was received and refunded on the day. Revenue is the fares of the sold tickets plus the fees that were kept from refunded ones. Amounts that applications have recorded for their own payments are shown separately, as external: their revenue is the amounts of the sold tickets, and the kept fees are shown beside it. The report by cash leaves them out. LOAD is the share of seats sold, weighted by running time, and PEAK is that share on the fullest segment. Both count the empty places of whole compartments, and not unseated tickets. The table leaves out runs without tickets or money; JSON and CSV have them. With --per-class, SOLD, HELD, BLOCKED and FREE are the seats on the segment with the fewest free ones. A day with archived runs needs --archive or --no-archive. The command needs the role staff, operator or service. An agency may run it too, and gets only its own sales.

--by sale takes its date in the trains' time zone or --timezone. It omits load and peak. Each leg of an itinerary counts for
its own run, and the money of a changed ticket moves to the new run. The rows of --per-seller add up to the report's totals.
Refunds count for the seller of the order, and a changed ticket for the seller who changed it. A cash report also fails if an
archived run refunded money on that day or later. Of runs that were archived below cluster level 33, it knows only that their
last refund was 30 days earlier.`;

/**
 * @json `railkv report` - `{ date, days, by, timezone, runs: [{ line, train, date, cancelled, ...totals, load, segments, classes? }],
 * totals: { orders, sold, unpriced, unseated?, emptyPlaces?, held, refunded, money, savers?: [{ saver, currency, sold, revenue }],
 * external? }, sellers: [{ soldBy, ...totals }], load, archivedLines }`. `--by cash`: `{ date, days, by, timezone, runs: [{ line,
 * train, date, money }], money: [{ currency, received, refunded, net }], sellers: [{ soldBy, money }], undatedOrders, archivedLines }`
 */
export function addReport(parent: Command, cli: Cli) {
  const own = parent
    .command('report')
    .description("Report a day's sales, refunds, revenue and load factors.")
    .option('--date <date>', 'the day, or the first of several', 'today')
    .option('--days <count>', `the number of days, up to ${REPORT_DAYS_MAX}`, '1')
    .addOption(
      new Option(
        '--by <day>',
        'travel: the trains that begin their journey that day; sale: the orders placed that day, which reads every run on sale; cash: the payments and refunds of that day, which reads every run',
      )
        .choices(['travel', 'sale', 'cash'])
        .default('travel'),
    )
    .option('--line <line>', 'only this line')
    .option('--per-seller', 'give the table or the CSV a row for each seller, instead of each run')
    .addOption(
      new Option(
        '--per-class',
        'show the seats and the load of each class of every run, including the empty ones',
      ).conflicts('perSeller'),
    )
    .option('--archive <directory>', 'also count the retired runs in the files of railkv archive')
    .option('--no-archive', 'leave out the archived runs, even if the totals are then too low');
  const lines = [
    'railkv report --date tomorrow',
    'railkv report --date +1d --days 7 --per-class',
    'railkv report --by sale --line jinghu',
    'railkv report --by cash --per-seller',
    'railkv report --date 2026-12-01 --archive /srv/railkv-archive',
    'railkv report --date 2026-12-01 -o csv > 2026-12-01.csv',
  ];
  const command = csvOutputOption(connectionOptions(timezoneOption(own)));
  addExamples(command, lines, NOTES);
  command.action((values) => cli.run(command, 'reads', (invocation) => report(values, invocation)));
  return command;
}

async function report(values: OptionsOf<typeof addReport>, invocation: Invocation): Promise<Result> {
  checkDate(values.date);
  const { by, perSeller = false, perClass = false } = values;
  const days = parseCount(values.days, '--days', 1, REPORT_DAYS_MAX);
  if (perClass && by !== 'travel')
    throw new UsageError(`a report by ${by} has no loads`, 'leave out --by or --per-class');
  const isCsv = values.output === 'csv';
  const client = await invocation.client();
  const line = await findLineIfAny(values.line, invocation);
  const { date, timezone } = await dayOf(client, values.date, line, invocation);
  const lastDate = addDays(date, days - 1);
  const day = { fromMs: localDay(date, timezone).fromMs, untilMs: localDay(lastDate, timezone).untilMs };
  const when = days === 1 ? `on ${date}` : `from ${date} to ${lastDate}`;
  const { reports, lines: archived } =
    typeof values.archive !== 'string'
      ? { reports: client.staff, lines: new Set<string>() }
      : await (await import('../archive/archived-report.js')).openReports(invocation, values.archive, {
          by,
          line,
          date,
          lastDate,
          day,
        });
  const missing = (lines: readonly string[]): string[] => {
    if (values.archive === undefined && lines.length > 0)
      throw new CommandFailed(
        'RUN_RETIRED',
        `the report would leave out the archived runs of ${linesText(lines)}`,
        {
          next: 'pass their folder with --archive DIR, or accept incomplete totals with --no-archive',
        },
      );
    return lines.filter((each) => !archived.has(each));
  };
  if (by === 'cash') {
    const cash = await readRuns(line, invocation, (options) => reports.cashReport({ ...options, ...day }));
    const heading = `money moved ${when} (${timezone})`;
    return {
      human: isCsv ? cashCsv(cash, perSeller, invocation) : cashText(heading, cash, perSeller, invocation),
      aside: archivedWarning(missing(cash.archivedLines)) + undatedWarning(cash),
      json: { date, days, by, timezone, ...cashJson(cash), archivedLines: missing(cash.archivedLines) },
    };
  }
  const onlyLoads = perClass && values.output !== 'json';
  const period =
    by === 'travel'
      ? { date, days, perClass, onlyLoads }
      : { placedFromMs: day.fromMs, placedUntilMs: day.untilMs };
  const sales = await readRuns(line, invocation, (options) => reports.report({ ...options, ...period }));
  const heading =
    by === 'sale'
      ? `orders placed ${when} (${timezone})`
      : `runs of the service ${days === 1 ? `date ${date}` : `dates ${when}`}`;
  return {
    human: perClass
      ? classReport(sales, isCsv, invocation)
      : isCsv
        ? (perSeller ? sellersCsv : csvOf)(sales, invocation)
        : textOf(heading, sales, perSeller, invocation),
    aside:
      archivedWarning(missing(sales.archivedLines)) ||
      (sales.runs.length === 0 ? `no run has ${heading}\n` : ''),
    json: { date, days, by, timezone, ...reportJson(sales), archivedLines: missing(sales.archivedLines) },
  };
}

const linesText = (lines: readonly string[]): string =>
  lines.length > LINES_NAMED_MAX ? plural(lines.length, 'line') : lines.join(', ');

function archivedWarning(lines: readonly string[]): string {
  if (lines.length === 0) return '';
  return `warning: the report may be incomplete, because it leaves out the archived runs of ${linesText(lines)}: pass their folder with --archive DIR\n`;
}

const QUARTER_HOUR_MS = 15 * 60_000;

/** The time from one local midnight to the next. It is found by search, because the offset of a time zone may change during the day. */
function localDay(date: string, timezone: string): CashPeriod {
  let fromMs = Date.parse(date) - DAY_MS;
  while (dateIn(timezone, fromMs) < date) fromMs += QUARTER_HOUR_MS;
  let untilMs = fromMs;
  while (dateIn(timezone, untilMs) === date) untilMs += QUARTER_HOUR_MS;
  return { fromMs, untilMs };
}

function reportJson({ runs, totals, sellers, load }: SalesReport): Record<string, Json> {
  return {
    runs: runs.map(({ run, cancelled, segments, load: own, classes, ...rest }) => ({
      ...run,
      cancelled,
      ...totalsJson(rest),
      load: own === undefined ? null : { ...own },
      segments: segments.map((each) => ({ ...each })),
      ...(classes && {
        classes: classes.map((each) => ({ ...each, load: each.load ? { ...each.load } : null })),
      }),
    })),
    totals: totalsJson(totals),
    sellers: sellers.map(totalsJson),
    load: load === undefined ? null : { ...load },
  };
}

const totalsJson = ({ money, savers, external, ...counts }: SalesTotals): Record<string, Json> => ({
  ...counts,
  money: money.map((each) => ({ ...each })),
  ...(savers && { savers: savers.map((each) => ({ ...each })) }),
  ...(external && { external: external.map((each) => ({ ...each })) }),
});

const COUNTS = ['orders', 'sold', 'unpriced', 'held', 'refunded'] as const;
const AMOUNTS = [
  'paid',
  'fares',
  'fees',
  'revenue',
  'refunds',
  'refundsPending',
  'refundsFailed',
  'prepaid',
] as const;

const PLACE_COUNTS = ['unseated', 'emptyPlaces'] as const;
const placeCells = (totals: SalesTotals, row: number): CsvCell[] =>
  PLACE_COUNTS.map((name) => (row === 0 ? (totals[name] ?? 0) : undefined));

const EXTERNAL_COLUMNS = ['externalRevenue', 'externalRefunds'];

/** The cells of each currency: its code with the amounts of railkv's payments, and the external amounts. There is at least one row. */
function currencyCells({
  money,
  external = [],
}: SalesTotals): { own: CsvCell[]; other: CsvCell[]; fees: CsvCell }[] {
  const currencies = [...new Set([...money, ...external].map(({ currency }) => currency))];
  return (currencies.length > 0 ? currencies : [undefined]).map((currency) => {
    const own = money.find((each) => each.currency === currency);
    const other = external.find((each) => each.currency === currency);
    return {
      own: [currency, ...AMOUNTS.map((name) => own && amountCell(own[name], own.currency))],
      other: (['revenue', 'refunds'] as const).map(
        (name) => other && amountCell(other[name], other.currency),
      ),
      fees: other && amountCell(other.fees, other.currency),
    };
  });
}

/**
 * Formats the report as CSV, with one row for each run and currency. Only a run's first row has its ticket counts and load
 * factor, so that adding up a column does not count them twice.
 */
function csvOf({ runs }: SalesReport, { terminal }: Invocation): string {
  const rows = runs.flatMap((each) => {
    const { run, load } = each;
    return currencyCells(each).map(({ own, other, fees }, at): CsvCell[] => [
      run.line,
      run.train,
      { value: run.date },
      each.cancelled ? 'yes' : 'no',
      ...COUNTS.map((name) => (at === 0 ? each[name] : undefined)),
      ...ratioCells(at === 0 ? load : undefined),
      ...own,
      at === 0 ? each.waiting : undefined,
      ...other,
      ...placeCells(each, at),
      fees,
    ]);
  });
  const columns = [
    'line',
    'train',
    'date',
    'cancelled',
    ...COUNTS,
    'load',
    'peak',
    'currency',
    ...AMOUNTS,
    'waiting',
    ...EXTERNAL_COLUMNS,
    ...PLACE_COUNTS,
    'externalFees',
  ];
  return renderCsv(columns, rows, terminal.outIsTty);
}

/** Has one row for each seller and currency, and the ticket counts only in a seller's first row. */
function sellersCsv({ sellers }: SalesReport, { terminal }: Invocation): string {
  const counts = [...COUNTS, 'waiting'] as const;
  const rows = sellers.flatMap((each) =>
    currencyCells(each).map(({ own, other, fees }, at): CsvCell[] => [
      each.soldBy,
      ...counts.map((name) => (at === 0 ? each[name] : undefined)),
      ...own,
      ...other,
      ...placeCells(each, at),
      fees,
    ]),
  );
  return renderCsv(
    ['soldBy', ...counts, 'currency', ...AMOUNTS, ...EXTERNAL_COLUMNS, ...PLACE_COUNTS, 'externalFees'],
    rows,
    terminal.outIsTty,
  );
}

function textOf(
  heading: string,
  report: SalesReport,
  perSeller: boolean,
  { colours, terminal }: Invocation,
): string {
  const { runs, totals, load } = report;
  const cancelled = runs.filter((each) => each.cancelled).length;
  const facts: (readonly [string, string])[] = [
    ['runs', `${runs.length}${cancelled > 0 ? `, ${cancelled} cancelled` : ''}`],
    [
      'tickets',
      `${totals.sold} sold${totals.unpriced > 0 ? ` (${totals.unpriced} without a price)` : ''}, ${totals.refunded} refunded${totals.changed > 0 ? ` (${totals.changed} by a change)` : ''}, ${totals.held} held${totals.waiting > 0 ? `, ${totals.waiting} waiting` : ''}; ${plural(totals.orders, 'order')}`,
    ],
    ...(totals.unseated ? [['unseated', `${totals.unseated} of the sold tickets`] as const] : []),
    ...(totals.emptyPlaces ? [['empty places', `${totals.emptyPlaces} in whole compartments`] as const] : []),
    ...totals.money.flatMap(moneyFacts),
    ...(totals.savers ?? []).map(
      ({ saver, sold, revenue, currency }) =>
        [
          `fare ${saver}`,
          `${sold} of the sold tickets, ${formatAmount(revenue, currency)} of the revenue`,
        ] as const,
    ),
    ...(totals.external ?? []).map(
      ({ revenue, fees, refunds, currency }) =>
        [
          'external revenue',
          `${formatAmount(revenue, currency)}${fees > 0 ? ` in tickets and ${formatAmount(fees, currency)} in fees` : ''}, after refunds of ${formatAmount(refunds, currency)}`,
        ] as const,
    ),
    ...(load === undefined
      ? []
      : [['load', `${percentOf(load, 'factor')}, fullest segment ${percentOf(load, 'peak')}`] as const]),
  ];
  const [columns, rows] = perSeller ? sellerTable(report) : runTable(report);
  const table = rows.length === 0 ? '' : `${renderTable(columns, rows, colours)}\n`;
  return `${table}${colours.bold(heading)}\n${renderFacts(facts, colours, terminal.columns)}`;
}

type Table = [columns: Parameters<typeof renderTable>[0], rows: string[][]];

/** @param all The report's totals. The external columns are shown only if they have any. */
const figureNames = (all: SalesTotals): string[] => [
  'SOLD',
  'REFUNDED',
  'HELD',
  'REVENUE',
  'REFUNDS',
  ...(all.external ? ['EXTERNAL REVENUE', 'EXTERNAL FEES'] : []),
];

function figuresOf({ sold, refunded, held, money, external = [] }: SalesTotals, all: SalesTotals): string[] {
  const amounts = (totals: readonly ExternalTotals[], name: 'revenue' | 'fees' | 'refunds'): string =>
    totals.map((each) => formatAmount(each[name], each.currency)).join(', ') || '-';
  const own = [...[sold, refunded, held].map(String), amounts(money, 'revenue'), amounts(money, 'refunds')];
  return all.external ? [...own, amounts(external, 'revenue'), amounts(external, 'fees')] : own;
}

const sellerTable = ({ sellers, totals }: SalesReport): Table => [
  ['SOLD BY', ...[...figureNames(totals), 'NO PRICE'].map(right)],
  sellers.map((each) => [each.soldBy, ...figuresOf(each, totals), String(each.unpriced)]),
];

function runTable({ runs, totals, load }: SalesReport): Table {
  const busy = runs.filter(({ sold, held, refunded, money }) => sold + held + refunded + money.length > 0);
  const ratios = load === undefined ? [] : (['factor', 'peak'] as const);
  return [
    ['LINE', 'TRAIN', 'DATE', ...[...figureNames(totals), ...(load ? ['LOAD', 'PEAK'] : [])].map(right)],
    busy.map((each) => [
      each.run.line,
      each.cancelled ? `${each.run.train} (cancelled)` : each.run.train,
      each.run.date,
      ...figuresOf(each, totals),
      ...ratios.map((name) => percentOf(each.load, name)),
    ]),
  ];
}

function moneyFacts(money: MoneyTotals): (readonly [string, string])[] {
  const amount = (name: (typeof AMOUNTS)[number]): string => formatAmount(money[name], money.currency);
  return [
    ['paid', amount('paid')],
    [
      'refunds',
      `${amount('refunds')} (pending ${amount('refundsPending')}, failed ${amount('refundsFailed')})`,
    ],
    ['revenue', `${amount('revenue')} (fares ${amount('fares')}, fees ${amount('fees')})`],
    ...(money.prepaid > 0 ? [['prepaid', `${amount('prepaid')} (on waitlists)`] as const] : []),
  ];
}
