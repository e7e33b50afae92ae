/** Keeps the schedules of the lines whose runs are priced. They never expire, because the id of a schedule is a hash of its content. */

import type {
  CallOptions,
  RailkvClient,
  RunKey,
  TimetablePage,
  TrainSchedule,
} from '../../../../client/index.js';
import { partitionPoint } from '../../../../env/sorted.js';

export interface DatedSchedule {
  readonly schedule: TrainSchedule;
  readonly dayStartMs: number;
}

export class LineSchedules {
  readonly #lines = new Map<
    string,
    { readonly pages: readonly TimetablePage[]; readonly schedules: ReadonlyMap<string, TrainSchedule> }
  >();

  constructor(private readonly source: Pick<RailkvClient['itineraries'], 'timetable'>) {}

  /** @returns undefined unless the last read of the line listed the run with this schedule */
  find({ line, train, date }: RunKey, id: string): DatedSchedule | undefined {
    const schedule = this.#lines.get(line)?.schedules.get(`${id} ${train}`);
    const dayStartMs = schedule?.dayStartsMs[positionOf(date, schedule.dates)];
    return schedule === undefined || dayStartMs === undefined ? undefined : { schedule, dayStartMs };
  }

  /**
   * Returns the line's schedules. Only the pages that have changed are transferred.
   * @throws RailkvError if the line does not exist or does not respond
   */
  async read(line: string, call: CallOptions): Promise<readonly TrainSchedule[]> {
    const pages = await this.source.timetable(line, { ...call, known: this.#lines.get(line)?.pages ?? [] });
    const all = pages.flatMap(({ schedules }) => schedules);
    if (all.length === 0) this.#lines.delete(line);
    else
      this.#lines.set(line, {
        pages,
        schedules: new Map(all.map((each) => [`${each.id} ${each.train}`, each])),
      });
    return all;
  }
}

/** Finds a date among sorted dates by binary search. Returns -1 if it is absent. */
function positionOf(date: string, dates: readonly string[]): number {
  const at = partitionPoint(dates, (each) => each < date);
  return dates[at] === date ? at : -1;
}
