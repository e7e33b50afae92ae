/**
 * Finds witnesses: published runs, of any date, that look like a train of the feed. They show which published line a route is, and
 * which published station a stop is, even if ids and names have changed and the feed's dates are not published yet.
 */
import type { RunSummary } from '../../../client/index.js';
import { compareText } from '../../../env/sorted.js';
import { foldName } from '../../../rules/stations/station-names.js';
import { numbersOf } from '../../../rules/trains/train-names.js';
import { dayStartMs } from '../../../rules/zone-offsets.js';
import { groupBy } from '../group-by.js';
import { weekday } from '../service-day.js';
import type { PlannedRun, TimetablePlan } from '../timetable-plan.js';
import { COMPARED_DATES } from './published.js';
import { publishedNumbers } from './similarity.js';

export interface Witness {
  readonly planned: PlannedRun;
  readonly summary: RunSummary;
  /** True if the two have the same departure, arrival and number of stops. */
  readonly hasSameTimes: boolean;
  readonly hasSameNumber: boolean;
  /** How many of the two termini have the same name. */
  readonly sameTermini: number;
}

export interface Witnesses {
  readonly all: readonly Witness[];
  /** One run of each published train, whether it is a witness or not. */
  readonly trains: readonly RunSummary[];
}

/** Selects the runs of other dates that are most like the feed's: those of each line's last week, on the same weekdays if there are any. */
export function comparableRuns(runs: readonly RunSummary[], dates: readonly string[]): RunSummary[] {
  const weekdays = new Set(dates.map(weekday));
  return [...groupBy(runs, ({ run }) => [run.line]).values()].flatMap((ofLine) => {
    const lastWeek = [...new Set(ofLine.map(({ run }) => run.date))].sort(compareText).slice(-COMPARED_DATES);
    const alike = lastWeek.filter((date) => weekdays.has(weekday(date)));
    return ofLine.filter(({ run }) => (alike.length > 0 ? alike : lastWeek).includes(run.date));
  });
}

/** Each train counts once, on however many dates it runs. */
export function findWitnesses(plan: TimetablePlan, published: readonly RunSummary[]): Witnesses {
  if (published.length === 0) return { all: [], trains: [] };
  const fold = cached(foldName);
  const startMs = cached((date) => dayStartMs(date, plan.timezone));
  const timesOf = ({ run: { date }, departureMs, arrivalMs, stops }: RunSummary): string =>
    `${(departureMs - startMs(date)) / 1_000} ${(arrivalMs - startMs(date)) / 1_000} ${stops}`;
  const distinct = new Map(
    published.map((each) => [`${each.run.line}\n${timesOf(each)}\n${each.run.train}`, each]),
  );
  const trains = [...distinct.values()];
  const byTimes = groupBy(trains, (each) => [timesOf(each)]);
  const byNumber = groupBy(trains, ({ run, fromName, toName }) =>
    publishedNumbers(run.train).map((number) => `${number}\n${fold(fromName)}\n${fold(toName)}`),
  );
  const seen = new Set<string>();
  const all: Witness[] = [];
  for (const { planned: whole, part, number } of plan.trips())
    for (const planned of part === undefined ? [whole] : [whole, part.alone]) {
      const [first, last] = [planned.stops[0], planned.stops.at(-1)];
      const times = `${first?.departureS} ${last?.arrivalS} ${planned.stops.length}`;
      const key = `${planned.run.line}\n${times}\n${planned.run.train}`;
      if (seen.has(key)) continue;
      seen.add(key);
      const [from, to, numbers] = [fold(first?.name ?? ''), fold(last?.name ?? ''), numbersOf(number)];
      const timed = new Set(byTimes.get(times));
      const numbered =
        timed.size > 0 ? [] : numbers.flatMap((each) => byNumber.get(`${each}\n${from}\n${to}`) ?? []);
      for (const summary of new Set([...timed, ...numbered]))
        all.push({
          planned,
          summary,
          hasSameTimes: timed.has(summary),
          hasSameNumber: publishedNumbers(summary.run.train).some((each) => numbers.includes(each)),
          sameTermini: Number(fold(summary.fromName) === from) + Number(fold(summary.toName) === to),
        });
    }
  return { all, trains };
}

function cached<T>(compute: (key: string) => T): (key: string) => T {
  const known = new Map<string, T>();
  return (key) => known.getOrInsertComputed(key, compute);
}
