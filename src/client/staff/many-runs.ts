/**
 * The staff's calls that span many runs: the reports and the search for a passenger. They read run by run, because totals or an
 * index across runs would have to be written by every sale. The listing of a line marks the runs without orders, which need no call.
 */

import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { RailkvError } from '../../proto/errors.js';
import { addDays, DAY_MS, isCalendarDate } from '../../rules/dates.js';
import type { ClusterCalls } from '../admin/cluster.js';
import type { ReadCallOptions } from '../call-options.js';
import type { RunReads } from '../tickets/run-reads.js';
import type { Order, RunKey, RunSummary } from '../types/ticket-types.js';
import { archivedLines, linesWithArchivedRefunds } from './archived-lines.js';
import { CashTally } from './cash-tally.js';
import { CONCURRENCY, findPassenger, type RunSearcher } from './passenger-search.js';
import type {
  CashPeriod,
  CashReport,
  ManyRunsOptions,
  ReportPeriod,
  RunReport,
  SalesReport,
  SalesTotals,
} from './report-types.js';
import { classLoadsOf, loadOf, SalesTally, segmentsOf } from './sales-tally.js';
import type { ListedOrder } from './staff-api.js';

export const REPORT_DAYS_MAX = 366;
const LAST_DATE_MS = Date.parse('9999-12-31');

export class ManyRuns {
  constructor(
    private readonly tickets: Pick<RunReads, 'lines' | 'runs' | 'run'>,
    private readonly staff: {
      orders(run: RunKey, options: ReadCallOptions): AsyncIterable<ListedOrder>;
    },
    private readonly cluster: Pick<ClusterCalls, 'routes'>,
  ) {}

  async find(
    searcher: RunSearcher,
    passenger: string,
    date: string,
    options: ManyRunsOptions,
  ): Promise<ListedOrder[]> {
    const summaries = await this.#runs(await this.#lines(options), date, options);
    const runs = summaries.flatMap(({ run, empty }) => (empty ? [] : run));
    const { onProgress } = options;
    const found = await findPassenger(searcher, runs, passenger, {
      ...readOf(options),
      ...(onProgress && { onProgress }),
    });
    return found.sort((a, b) => a.departureMs - b.departureMs || compareText(a.reference, b.reference));
  }

  async report(request: ReportPeriod & ManyRunsOptions): Promise<SalesReport> {
    const { dates, isByTravel, perClass, onlyLoads, firstDate, mayHaveOrders, includes } =
      selectionOf(request);
    const read = readOf(request);
    const all = new SalesTally();
    const sellers = new SellerTallies(() => new SalesTally());
    const runs: RunReport[] = [];
    const lines = await this.#lines(request);
    const summaries: RunSummary[] = [];
    for (const date of dates)
      for (const run of await this.#runs(lines, date, request, isByTravel && !perClass ? 'describe' : 'mark'))
        summaries.push(run);
    await eachRun(summaries.filter(mayHaveOrders), request, async (summary) => {
      const { run, cancelled = false } = summary;
      // The two reads are concurrent, so that they share a message and a ReadIndex round.
      const [listed, seats] = await Promise.all([
        onlyLoads ? [] : this.#orders(summary, read),
        isByTravel ? this.#seats(summary, perClass, read) : { segments: [] },
      ]);
      const orders = listed.filter(includes);
      if (!isByTravel && orders.length === 0) return;
      const tally = new SalesTally();
      for (const order of orders) for (const each of [tally, all, sellers]) each.add(order);
      runs.push({ run, cancelled, ...tally.totals, ...seats, ...loadOf(seats.segments) });
    });
    return {
      runs: runs.sort(byRun),
      totals: all.totals,
      sellers: sellers.sorted.map(([soldBy, { totals }]) => ({ soldBy, ...totals })).filter(isBusy),
      ...loadOf(runs.flatMap(({ segments }) => segments)),
      archivedLines: await archivedLines(
        { tickets: this.tickets, cluster: this.cluster },
        lines,
        firstDate,
        read,
      ),
    };
  }

  async cashReport(request: CashPeriod & ManyRunsOptions): Promise<CashReport> {
    if (!(request.fromMs < request.untilMs))
      throw new RailkvError('INVALID_REQUEST', 'a cash report needs a fromMs before untilMs');
    const read = readOf(request);
    const all = new CashTally(request);
    const sellers = new SellerTallies(() => new CashTally(request));
    const runs: CashReport['runs'][number][] = [];
    const lines = await this.#lines(request);
    // Runs that arrived long ago are read too, because staff can refund their tickets.
    await eachRun(await this.#runs(lines, undefined, request), request, async (summary) => {
      const tally = new CashTally(request);
      for (const order of await this.#orders(summary, read))
        for (const each of [tally, all, sellers]) each.add(order);
      const { money } = tally;
      if (money.length > 0) runs.push({ run: summary.run, money });
    });
    const reader = { tickets: this.tickets, cluster: this.cluster };
    const archived = await Promise.all([
      archivedLines(reader, lines, firstDateOnSale(request.fromMs), read),
      linesWithArchivedRefunds(reader, lines, request.fromMs, read),
    ]);
    return {
      runs: runs.sort(byRun),
      money: all.money,
      sellers: sellers.sorted.flatMap(([soldBy, { money }]) => (money.length > 0 ? [{ soldBy, money }] : [])),
      undatedOrders: all.undated,
      archivedLines: [...new Set(archived.flat())].sort(compareText),
    };
  }

  /**
   * Reads all orders of a run before any is counted. A run that is retired during the read is then left out entirely, not half
   * counted.
   */
  async #orders({ run, empty }: RunSummary, read: ReadCallOptions): Promise<Order[]> {
    return empty ? [] : await Array.fromAsync(this.staff.orders(run, read));
  }

  async #seats(
    { run, empty }: RunSummary,
    perClass: boolean,
    read: ReadCallOptions,
  ): Promise<Pick<RunReport, 'segments' | 'classes'>> {
    if (empty && !perClass)
      return {
        segments: segmentsOf({ stops: empty.stops, inventory: [{ published: empty.seats, sold: [] }] }),
      };
    const detail = await this.tickets.run(run, read);
    return { segments: segmentsOf(detail), ...(perClass && { classes: classLoadsOf(detail) }) };
  }

  async #lines(options: ManyRunsOptions): Promise<string[]> {
    if (options.line !== undefined) return [options.line];
    return (await this.tickets.lines(readOf(options))).map(({ line }) => line);
  }

  /** @param date undefined for the runs of all dates */
  async #runs(
    lines: readonly string[],
    date: string | undefined,
    options: ManyRunsOptions,
    empty: 'mark' | 'describe' = 'mark',
  ): Promise<RunSummary[]> {
    // ListRuns would read an empty date as all dates.
    if (date === '') throw new RailkvError('INVALID_REQUEST', 'the date is empty: write it as YYYY-MM-DD');
    const read = readOf(options);
    const runs: RunSummary[] = [];
    await inParallel(lines, CONCURRENCY, async (line) => {
      for await (const run of this.tickets.runs(line, { ...read, empty, ...(date && { date }) }))
        runs.push(run);
    });
    return runs;
  }
}

/** Keeps one tally for each seller. */
class SellerTallies<Tally extends { add(order: Order): void }> {
  readonly #tallies = new Map<string, Tally>();

  constructor(private readonly create: () => Tally) {}

  add(order: Order): void {
    const { soldBy = 'unknown' } = order;
    const tally = this.#tallies.getOrInsertComputed(soldBy, () => this.create());
    tally.add(order);
  }

  get sorted(): [string, Tally][] {
    return [...this.#tallies].sort(([a], [b]) => compareText(a, b));
  }
}

const isBusy = ({ sold, held, waiting, refunded, money }: SalesTotals): boolean =>
  sold + held + waiting + refunded + money.length > 0;

const byRun = ({ run: a }: { run: RunKey }, { run: b }: { run: RunKey }): number =>
  compareText(a.line, b.line) || compareText(a.train, b.train) || compareText(a.date, b.date);

/** The earliest date whose runs are on sale at a time. It allows a day for time zones and overnight trains. */
const firstDateOnSale = (atMs: number): string =>
  new Date(Math.min(Math.max(0, atMs - DAY_MS), LAST_DATE_MS)).toISOString().slice(0, 10);

interface Selection {
  /** The dates whose runs are listed. `undefined` stands for all dates. */
  readonly dates: readonly (string | undefined)[];
  readonly isByTravel: boolean;
  readonly perClass: boolean;
  readonly onlyLoads: boolean;
  /** The earliest date of a run that may have selected orders. */
  readonly firstDate: string;
  readonly mayHaveOrders: (run: RunSummary) => boolean;
  readonly includes: (order: Order) => boolean;
}

function selectionOf(period: ReportPeriod): Selection {
  if ('date' in period) {
    const { date, days = 1, perClass = false, onlyLoads = false } = period;
    if (!Number.isInteger(days) || days < 1 || days > REPORT_DAYS_MAX)
      throw new RailkvError('INVALID_REQUEST', `days must be a whole number from 1 to ${REPORT_DAYS_MAX}`);
    const dates =
      days === 1 || !isCalendarDate(date)
        ? [date || '']
        : Array.from({ length: days }, (_, day) => addDays(date, day));
    return {
      dates,
      isByTravel: true,
      perClass,
      onlyLoads,
      firstDate: date,
      mayHaveOrders: () => true,
      includes: () => true,
    };
  }
  const { placedFromMs, placedUntilMs } = period;
  if (!(placedFromMs < placedUntilMs))
    throw new RailkvError(
      'INVALID_REQUEST',
      'a report needs either a travel date (date), or a period of sale in which placedFromMs is earlier than placedUntilMs',
    );
  return {
    dates: [undefined],
    isByTravel: false,
    perClass: false,
    onlyLoads: false,
    firstDate: firstDateOnSale(placedFromMs),
    // No order is placed after a run has arrived, so a run that arrived before the period can be skipped. An amended run is
    // always read, because its arrival time may have been later when its orders were placed.
    mayHaveOrders: ({ arrivalMs, planVersion }) => arrivalMs >= placedFromMs || planVersion !== undefined,
    includes: ({ createdMs }) => createdMs >= placedFromMs && createdMs < placedUntilMs,
  };
}

function readOf({ timeoutMs, signal, read = 'linearizable' }: ManyRunsOptions): ReadCallOptions {
  return { read, ...(timeoutMs !== undefined && { timeoutMs }), ...(signal && { signal }) };
}

/** Skips a run that is retired after it was listed, so that a report can run beside `railkv archive`. */
async function eachRun(
  runs: readonly RunSummary[],
  { onProgress }: ManyRunsOptions,
  read: (run: RunSummary) => Promise<void>,
): Promise<void> {
  let done = 0;
  onProgress?.(done, runs.length);
  await inParallel(runs, CONCURRENCY, async (run) => {
    await read(run).catch((error: unknown) => {
      if (!(error instanceof RailkvError && error.reason === 'RUN_RETIRED')) throw error;
    });
    done += 1;
    onProgress?.(done, runs.length);
  });
}
