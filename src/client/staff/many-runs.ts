/**
 * The staff's calls that span many runs: the sales report and the search for a passenger. Both read run by run, because totals or an
 * index across runs would have to be written by every sale.
 */
import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { RailkvError } from '../../proto/errors.js';
import type { TicketsApi } from '../api.js';
import type { ReadCallOptions } from '../call-options.js';
import type { Order, RunSummary } from '../types/ticket-types.js';
import type { ManyRunsOptions, ReportPeriod, RunReport, SalesReport } from './report-types.js';
import { loadOf, SalesTally, segmentsOf } from './sales-tally.js';
import type { ListedOrder, StaffApi } from './staff-api.js';

/**
 * How many runs or lines are read concurrently. The limit is low, because the nodes must load each run from disk while they serve sales.
 */
const CONCURRENCY = 8;

export class ManyRuns {
  constructor(
    private readonly tickets: Pick<TicketsApi, 'lines' | 'runs' | 'run'>,
    private readonly staff: Pick<StaffApi, 'orders'>,
  ) {}

  async find(passenger: string, date: string, options: ManyRunsOptions): Promise<ListedOrder[]> {
    const found: ListedOrder[] = [];
    await eachRun(await this.#runs(date, options), options, async ({ run }) => {
      for await (const order of this.staff.orders(run, { ...readOf(options), passenger })) found.push(order);
    });
    return found.sort((a, b) => a.departureMs - b.departureMs || compareText(a.reference, b.reference));
  }

  async report(request: ReportPeriod & ManyRunsOptions): Promise<SalesReport> {
    const { date, mayHaveOrders, includes } = selectionOf(request);
    const read = readOf(request);
    const all = new SalesTally();
    const runs: RunReport[] = [];
    const summaries = (await this.#runs(date, request)).filter(mayHaveOrders);
    await eachRun(summaries, request, async ({ run, cancelled = false }) => {
      const tally = new SalesTally();
      let isListed = date !== undefined;
      for await (const order of this.staff.orders(run, read)) {
        if (!includes(order)) continue;
        isListed = true;
        tally.add(order);
        all.add(order);
      }
      const segments = date === undefined ? [] : segmentsOf(await this.tickets.run(run, read));
      if (isListed) runs.push({ run, cancelled, ...tally.totals, segments, ...loadOf(segments) });
    });
    runs.sort(
      ({ run: a }, { run: b }) =>
        compareText(a.line, b.line) || compareText(a.train, b.train) || compareText(a.date, b.date),
    );
    return { runs, totals: all.totals, ...loadOf(runs.flatMap(({ segments }) => segments)) };
  }

  /** @param date undefined for the runs of all dates */
  async #runs(date: string | undefined, options: ManyRunsOptions): Promise<RunSummary[]> {
    // ListRuns would read an empty date as all dates.
    if (date === '') throw new RailkvError('INVALID_REQUEST', 'the date is empty: write it as YYYY-MM-DD');
    const read = readOf(options);
    const { line } = options;
    const lines = line === undefined ? (await this.tickets.lines(read)).map((each) => each.line) : [line];
    const runs: RunSummary[] = [];
    await inParallel(lines, CONCURRENCY, async (each) => {
      for await (const run of this.tickets.runs(each, { ...read, ...(date && { date }) })) runs.push(run);
    });
    return runs;
  }
}

interface Selection {
  readonly date: string | undefined;
  readonly mayHaveOrders: (run: RunSummary) => boolean;
  readonly includes: (order: Order) => boolean;
}

function selectionOf(period: ReportPeriod): Selection {
  if ('date' in period) return { date: period.date || '', mayHaveOrders: () => true, includes: () => true };
  const { placedFromMs, placedUntilMs } = period;
  if (!(placedFromMs < placedUntilMs))
    throw new RailkvError(
      'INVALID_REQUEST',
      'a report needs either a travel date (date), or a period of sale in which placedFromMs is earlier than placedUntilMs',
    );
  return {
    date: undefined,
    // Nothing is sold after a run has arrived. An amended run may have had a later arrival time when it was sold.
    mayHaveOrders: ({ arrivalMs, planVersion }) => arrivalMs >= placedFromMs || planVersion !== undefined,
    includes: ({ createdMs }) => createdMs >= placedFromMs && createdMs < placedUntilMs,
  };
}

function readOf({ timeoutMs, signal, read = 'linearizable' }: ManyRunsOptions): ReadCallOptions {
  return { read, ...(timeoutMs !== undefined && { timeoutMs }), ...(signal && { signal }) };
}

async function eachRun(
  runs: readonly RunSummary[],
  { onProgress }: ManyRunsOptions,
  read: (run: RunSummary) => Promise<void>,
): Promise<void> {
  let done = 0;
  onProgress?.(done, runs.length);
  await inParallel(runs, CONCURRENCY, async (run) => {
    await read(run);
    done += 1;
    onProgress?.(done, runs.length);
  });
}
