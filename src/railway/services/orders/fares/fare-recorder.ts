/**
 * Keeps the cluster's record of which lines have fares up to date. The nodes read that record, so
 * that they do not sell a seat without its price.
 */
import type { CallOptions, Line, RailkvClient } from '../../../../client/index.js';
import { describe } from '../../../../env/describe.js';
import type { Env } from '../../../../env/env.js';
import { PeriodicTask } from '../../../../env/periodic-task.js';
import { RailkvError } from '../../../../proto/errors.js';
import { type FareTable, NO_FARES } from '../../../fares/fare-table.js';
import { coveredLines, linesInDoubt } from '../../../fares/resolve-fares.js';
import { TimetableNames } from '../../../fares/timetable-names.js';

export const POLL_MS = 5_000;
/**
 * Even if the fares and the lines are unchanged, they are matched again at this interval, because a line may have gained
 * stations.
 */
const RESOLVE_MS = 60_000;

type Tickets = Pick<RailkvClient['tickets'], 'lines' | 'stations' | 'recordFares'>;

export interface RecordedFares {
  /** Returns the fares in force, or undefined if they cannot be read. Every line is then assumed to have fares. */
  readonly table: () => FareTable | undefined;
  /** True for the sample fares, which cannot cover a line that is imported later. */
  readonly isSample: boolean;
}

export class FareRecorder {
  #last: { readonly table: FareTable; readonly lines: string; readonly atMs: number } | undefined;
  #failure = '';
  readonly #poller: PeriodicTask;

  constructor(
    private readonly tickets: Tickets,
    private readonly fares: RecordedFares,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {
    this.#poller = new PeriodicTask(env.clock, POLL_MS, () => this.record());
  }

  start(): void {
    this.#poller.start();
  }

  async stop(): Promise<void> {
    this.#poller.stop();
  }

  /** Updates the record if it is out of date. A failure is only logged, because the next poll tries again. */
  async record(call: CallOptions = {}): Promise<void> {
    try {
      await this.#record(call);
      this.#failure = '';
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (error.reason !== this.#failure)
        this.env.log.warn({ why: describe(error) }, 'recording the lines with fares failed');
      this.#failure = error.reason;
    }
  }

  async #record(call: CallOptions): Promise<void> {
    const table = this.fares.table();
    if (table === undefined) {
      const report = { withFares: [], withoutFares: [], othersAssumed: true };
      return await this.tickets.recordFares({ report }, call);
    }
    // The lines are listed first, so that a line that is registered during the lookup is not reported as having no fares.
    const lines = await this.tickets.lines(call);
    const last = this.#last;
    const seen = { table, lines: JSON.stringify(lines), atMs: this.env.clock.monotonicMs() };
    if (last?.table === table && last.lines === seen.lines && seen.atMs - last.atMs < RESOLVE_MS) return;
    const names = await TimetableNames.lookUp(table, this.tickets, call);
    const covered = coveredLines(table, names);
    const inDoubt = this.fares.isSample ? new Set<string>() : linesInDoubt(table, names);
    const isWrong = ({ line, fares, free }: Line): boolean =>
      covered.has(line)
        ? fares !== 'recorded'
        : !free && fares === (inDoubt.has(line) ? undefined : 'assumed');
    if (last === undefined || lines.some(isWrong)) {
      const withoutFares = lines
        .map(({ line }) => line)
        .filter((line) => !covered.has(line) && !inDoubt.has(line));
      const othersAssumed = !this.fares.isSample && table !== NO_FARES;
      const report = { withFares: [...covered], withoutFares, othersAssumed };
      await this.tickets.recordFares({ report }, call);
      // This write changes the list of lines. Forget the list that was read above, so that the record is written again if a later
      // poll reads that same list.
      this.#last = { ...seen, lines: '' };
    } else this.#last = seen;
  }
}
