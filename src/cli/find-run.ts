/**
 * Finds a run (one train on one date) by its train and its service date, either on a given line or by searching every line. It never
 * chooses among several trains, and reports a train that leaves on another day than the typed date.
 */

import type { RailkvClient, RunKey, RunSummary } from '../client/index.js';
import { inParallel } from '../env/in-parallel.js';
import { compareText } from '../env/sorted.js';
import {
  departureDayOf,
  type FirstDeparture,
  leavesOnOtherDay,
  serviceDatesAround,
} from '../railway/sales/run-days.js';
import { matchingTrains, mayBeCalled, trainLabelOf } from '../rules/trains/train-names.js';
import { CommandFailed } from '../text/command-failed.js';
import { shellWord } from '../text/shell-word.js';
import { isoIn } from '../text/time-zones.js';
import { UsageError } from '../text/usage-error.js';
import { isArchivedDate, trainArchived } from './archived-date.js';
import type { Invocation } from './invocation.js';
import { onLocalDate } from './local-date.js';
import { dateAndTime } from './output/order.js';

const LINE_CONCURRENCY = 16;
const CHOICES_MAX = 20;

interface Asked {
  readonly train: string;
  /** The date as typed, because the meaning of `tomorrow` depends on the time zone of the train's first station. */
  readonly date: string;
  readonly line?: string | undefined;
  /** Whether --other-day was given. It is undefined for a command that has no such flag. */
  readonly otherDay?: boolean;
}

export interface FoundRun {
  readonly run: RunKey;
  /** Names the run and its first departure. */
  readonly title: string;
  /** The fields with which the JSON output of a command names the run. */
  readonly json: RunKey & {
    readonly departure: string;
    readonly trainName?: string;
    readonly otherDay?: string;
  };
  /** Present if the train leaves on another day than the typed date. `advice` selects the trains that leave on that date. */
  readonly otherDay?: { readonly fact: string; readonly advice: string };
}

const departureOf = ({ fromTimezone = 'UTC', departureMs }: FirstDeparture): string =>
  dateAndTime(fromTimezone, departureMs);

export function describeRun(first: FirstDeparture): FoundRun {
  const { run, trainName, fromTimezone = 'UTC', departureMs } = first;
  return {
    run,
    title: `${trainLabelOf(first)} on ${run.date} (${run.line}, first departure ${departureOf(first)})`,
    json: { ...run, ...(trainName && { trainName }), departure: isoIn(fromTimezone, departureMs) },
  };
}

/** Finds the run as `selectRun` does, and prints a warning if it leaves on another day. */
export async function findRun(client: RailkvClient, asked: Asked, invocation: Invocation): Promise<FoundRun> {
  const found = await selectRun(client, asked, invocation);
  warnOfOtherDay(found, invocation);
  return found;
}

export function warnOfOtherDay({ otherDay }: FoundRun, { note }: Invocation): void {
  if (otherDay) note(`warning: ${otherDay.fact}${otherDay.advice && `; ${otherDay.advice}`}\n`);
}

/**
 * @throws CommandFailed RUN_NOT_FOUND with the resolved `date` if no train matches, or RUN_RETIRED if the runs of the date are archived.
 * @throws UsageError if several trains match.
 */
export async function selectRun(
  client: RailkvClient,
  asked: Asked,
  invocation: Invocation,
): Promise<FoundRun> {
  const { train, line } = asked;
  const { call } = invocation;
  const lines = line === undefined ? (await client.tickets.lines(call)).map((each) => each.line) : [line];
  const ask = async (date: string): Promise<readonly RunSummary[]> => {
    const called: RunSummary[] = [];
    await inParallel(lines, LINE_CONCURRENCY, async (each) => {
      for await (const summary of client.tickets.runs(each, { ...call, date }))
        if (mayBeCalled(summary, train)) called.push(summary);
    });
    const best = matchingTrains(called, train);
    return best.length > 0 ? best : called; // The time in `Coast 08:00` may be that of any stop, so it excludes no train.
  };
  const { date, answer: meant } = await onLocalDate(asked.date, invocation, ask, ([first]) =>
    first === undefined ? undefined : (first.fromTimezone ?? invocation.timezone),
  );
  const [first] = meant;
  const isCertain =
    meant.length === 1 && first?.run.train === train && (asked.otherDay === true || !leavesOnOtherDay(first));
  const otherDates = isCertain ? [] : serviceDatesAround(date).filter((each) => each !== date);
  const others = (await Promise.all(otherDates.map(ask)))
    .flat()
    .filter((each) => leavesOnOtherDay(each) && departureDayOf(each) === date);
  const advice = others.length > 0 ? `for a train that leaves on ${date}, use${choices(others, asked)}` : '';
  if (first === undefined) {
    if (advice === '' && (await isArchivedDate(client, date, line, invocation)))
      throw trainArchived(train, date);
    throw new CommandFailed(
      'RUN_NOT_FOUND',
      `no train ${train} has the service date ${date}${line === undefined ? '' : ` on line ${line}`}`,
      { metadata: { date }, ...(advice !== '' && { next: advice }) },
    );
  }
  if (meant.length > 1 || (others.length > 0 && !leavesOnOtherDay(first))) {
    const all = [...meant, ...others];
    throw new UsageError(
      `${all.length} trains are called ${train} on ${date}`,
      `choose one:${choices(all, asked)}`,
    );
  }
  const found = describeRun(first);
  if (!leavesOnOtherDay(first)) return found;
  const fact = `train ${trainLabelOf(first)} of the service date ${date} leaves on another day: ${departureOf(first)}`;
  return {
    ...found,
    json: { ...found.json, otherDay: fact },
    otherDay: { fact, advice: advice || (isCertain ? '' : `no train ${train} leaves on ${date}`) },
  };
}

/** Lists the flags that select each run, one run on each line. */
function choices(runs: readonly RunSummary[], { otherDay }: Asked): string {
  const lines = runs
    .toSorted(
      (a, b) =>
        a.departureMs - b.departureMs ||
        compareText(a.run.line, b.run.line) ||
        compareText(a.run.train, b.run.train),
    )
    .slice(0, CHOICES_MAX)
    .map((each) => {
      const { train, date, line } = each.run;
      const flag = otherDay !== undefined && leavesOnOtherDay(each) ? ' --other-day' : '';
      return `--train ${shellWord(train)} --date ${date} --line ${shellWord(line)}${flag}  (${departureOf(each)} from ${each.fromName} to ${each.toName})`;
    });
  if (runs.length > CHOICES_MAX)
    lines.push(`and ${runs.length - CHOICES_MAX} more, which the command "timetable list" shows`);
  return lines.map((each) => `\n  ${each}`).join('');
}
