/** `railkv report`: a day's tickets, revenue, refunds and load factors, for each run and in total. */
import { type Command, Option } from 'commander';
import {
  formatAmount,
  type Load,
  type MoneyTotals,
  type ReportPeriod,
  type RunReport,
  type SalesReport,
} from '../../../client/index.js';
import { plural } from '../../../text/format.js';
import { dateIn } from '../../../text/time-zones.js';
import { type Cli, examples } from '../../cli.js';
import { checkDate } from '../../dates.js';
import type { Invocation } from '../../invocation.js';
import { clusterOptions, timezoneOption } from '../../options.js';
import { type CsvCell, csvOption, renderCsv } from '../../output/csv.js';
import type { Json } from '../../output/json.js';
import { renderFacts, renderTable, right } from '../../output/table.js';
import { dayOf, readRuns } from './reading-runs.js';

interface ReportValues {
  readonly date: string;
  readonly by: 'travel' | 'sale';
  readonly line?: string;
  readonly output: string;
}

const NOTES = `The report shows the orders as they are now, so a later refund changes it. Revenue is the fares of the sold tickets plus the fees that were kept from refunded ones. LOAD is the share of seats sold, weighted by running time, and PEAK is that share on the fullest segment. The table leaves out runs without tickets or money; JSON and CSV have them. Archived runs are not included. The command needs the role staff, operator or service.`;

export function addReport(parent: Command, cli: Cli): void {
  const command = parent
    .command('report')
    .helpGroup('Staff:')
    .description("Report a day's sales, refunds, revenue and load factors.")
    .option('--date <date>', 'the day', 'today')
    .addOption(
      new Option(
        '--by <day>',
        'travel: the trains that begin their journey that day; sale: the orders placed that day, which reads every run on sale',
      )
        .choices(['travel', 'sale'])
        .default('travel'),
    )
    .option('--line <line>', 'only this line');
  const lines = [
    'railkv report --date tomorrow',
    'railkv report --by sale --line jinghu',
    'railkv report --date 2026-12-01 -o csv > 2026-12-01.csv',
  ];
  csvOption(clusterOptions(timezoneOption(command)))
    .addHelpText('after', examples(lines, NOTES))
    .action((values: ReportValues) =>
      cli.run(command, 'reads', async (invocation) => {
        checkDate(values.date);
        const { by, line } = values;
        const client = await invocation.client();
        const { date, timezone } = await dayOf(client, values.date, line, invocation);
        const period = by === 'travel' ? { date } : placedOn(date, timezone);
        const report = await readRuns(line, invocation, (options) =>
          client.staff.report({ ...options, ...period }),
        );
        if (invocation.json) return { human: '', json: { date, by, timezone, ...reportJson(report) } };
        const heading = by === 'travel' ? `travel on ${date}` : `orders placed on ${date} (${timezone})`;
        return {
          human: values.output === 'csv' ? csvOf(report, invocation) : textOf(heading, report, invocation),
          ...(report.runs.length === 0 && {
            aside: `no run in the store has ${heading}; archived runs are not included\n`,
          }),
          json: undefined,
        };
      }),
    );
}

const QUARTER_HOUR_MS = 15 * 60_000;
const DAY_MS = 24 * 3_600_000;

/** The time from one local midnight to the next. It is found by search, because the offset of a time zone may change during the day. */
function placedOn(date: string, timezone: string): ReportPeriod {
  let placedFromMs = Date.parse(date) - DAY_MS;
  while (dateIn(timezone, placedFromMs) < date) placedFromMs += QUARTER_HOUR_MS;
  let placedUntilMs = placedFromMs;
  while (dateIn(timezone, placedUntilMs) === date) placedUntilMs += QUARTER_HOUR_MS;
  return { placedFromMs, placedUntilMs };
}

function reportJson({ runs, totals, load }: SalesReport): Record<string, Json> {
  return {
    runs: runs.map(({ run, money, segments, load: own, ...counts }) => ({
      ...run,
      ...counts,
      money: money.map((each) => ({ ...each })),
      load: own === undefined ? null : { ...own },
      segments: segments.map((each) => ({ ...each })),
    })),
    totals: { ...totals, money: totals.money.map((each) => ({ ...each })) },
    load: load === undefined ? null : { ...load },
  };
}

const COUNTS = ['orders', 'sold', 'unpriced', 'held', 'refunded'] as const;
const AMOUNTS = ['paid', 'fares', 'fees', 'revenue', 'refunds', 'refundsPending', 'refundsFailed'] as const;

/** A run has one row for each currency. Only the first has its counts and load, so that the sum of a column is right. */
function csvOf({ runs }: SalesReport, { terminal }: Invocation): string {
  const rows = runs.flatMap((each) => {
    const { run, money, load } = each;
    return (money.length > 0 ? money : [undefined]).map((amounts, at): CsvCell[] => [
      run.line,
      run.train,
      { value: run.date },
      each.cancelled ? 'yes' : 'no',
      ...COUNTS.map((name) => (at === 0 ? each[name] : undefined)),
      ...[load?.factor, load?.peak].map((ratio) =>
        at === 0 && ratio !== undefined ? { value: ratio.toFixed(4) } : undefined,
      ),
      amounts?.currency,
      ...AMOUNTS.map((name) => amounts && { value: decimalOf(amounts[name], amounts.currency) }),
    ]);
  });
  const columns = ['line', 'train', 'date', 'cancelled', ...COUNTS, 'load', 'peak', 'currency', ...AMOUNTS];
  return renderCsv(columns, rows, terminal.outIsTty);
}

const decimalOf = (amount: number, currency: string): string =>
  formatAmount(amount, currency).slice(currency.length + 1);

function textOf(heading: string, report: SalesReport, { colours, terminal }: Invocation): string {
  const { runs, totals, load } = report;
  const cancelled = runs.filter((each) => each.cancelled).length;
  const facts: (readonly [string, string])[] = [
    ['runs', `${runs.length}${cancelled > 0 ? `, ${cancelled} cancelled` : ''}`],
    [
      'tickets',
      `${totals.sold} sold${totals.unpriced > 0 ? ` (${totals.unpriced} without a price)` : ''}, ${totals.refunded} refunded, ${totals.held} held; ${plural(totals.orders, 'order')}`,
    ],
    ...totals.money.flatMap(moneyFacts),
    ...(load === undefined
      ? []
      : [['load', `${percentOf(load, 'factor')}, fullest segment ${percentOf(load, 'peak')}`] as const]),
  ];
  const busy = runs.filter(({ sold, held, refunded, money }) => sold + held + refunded + money.length > 0);
  const numbers = [
    'SOLD',
    'REFUNDED',
    'HELD',
    'REVENUE',
    'REFUNDS',
    ...(load === undefined ? [] : ['LOAD', 'PEAK']),
  ];
  const columns = ['LINE', 'TRAIN', 'DATE', ...numbers.map(right)];
  const rows = busy.map((each) => rowOf(each).slice(0, columns.length));
  const table = busy.length === 0 ? '' : `${renderTable(columns, rows, colours)}\n`;
  return `${table}${colours.bold(heading)}\n${renderFacts(facts, colours, terminal.columns)}`;
}

function rowOf({ run, cancelled, sold, refunded, held, money, load }: RunReport): string[] {
  const amounts = (name: 'revenue' | 'refunds'): string =>
    money.map((each) => formatAmount(each[name], each.currency)).join(', ') || '-';
  return [
    run.line,
    cancelled ? `${run.train} (cancelled)` : run.train,
    run.date,
    ...[sold, refunded, held].map(String),
    amounts('revenue'),
    amounts('refunds'),
    percentOf(load, 'factor'),
    percentOf(load, 'peak'),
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
  ];
}

const percentOf = (load: Load | undefined, name: keyof Load): string =>
  load === undefined ? '-' : `${(100 * load[name]).toFixed(1)}%`;
