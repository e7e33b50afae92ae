/** Decides which run a person means by a train and a date. The commands and the staff site decide with it. */
import type { RunSummary } from '../../client/index.js';
import { matchingTrains, mayBeCalled } from '../../rules/trains/train-names.js';
import { type Day, departureDayOf, isCurrent, isOnItsWay, leavesOnOtherDay } from './run-days.js';

export interface RunQuestion extends Day {
  /** An id, a number or a display name. */
  readonly train: string;
  /** True if the person has said "today", or has named no date. Otherwise the date is a service date. */
  readonly isToday: boolean;
  /** True if the run is only shown, so that a wrong choice does no harm. */
  readonly onlyReads: boolean;
  /** True if the person knows that the run may leave on another day than its service date. */
  readonly otherDay?: boolean;
}

export interface RunChoice {
  /** The run that is meant. It is empty if there is none, and has several runs if the person must choose. */
  readonly meant: readonly RunSummary[];
  /** The remaining runs of this name that belong to the day. */
  readonly others: readonly RunSummary[];
  /** The runs among `others` that leave on the date, and match the name as well as any run. */
  readonly leaving: readonly RunSummary[];
}

/** @param runs The runs of the day, as `runsOfDay` lists them. */
export function chooseRun(runs: readonly RunSummary[], question: RunQuestion): RunChoice {
  const { train, date, nowMs, isToday, onlyReads, otherDay } = question;
  const called = runs.filter((each) => mayBeCalled(each, train));
  const dated = bestOf(
    called.filter(({ run }) => run.date === date),
    train,
  );
  const undated = called.filter(({ run }) => run.date !== date);
  const rivals = bestOf([...dated, ...undated], train).filter(({ run }) => run.date !== date);
  const choice = (meant: readonly RunSummary[], leaving: readonly RunSummary[] = []): RunChoice => ({
    meant,
    others: [...dated, ...undated].filter((each) => !meant.includes(each)),
    leaving,
  });

  const current = isToday ? rivals.filter((each) => isCurrent(each, nowMs)) : [];
  if (current.length > 0 && (!onlyReads || dated.length === 0)) return choice([...current, ...dated]);
  const running = [...current, ...dated].filter((each) => isOnItsWay(each, nowMs));
  if (running.length === 1 && current.includes(running[0]!)) return choice(running);

  const [first] = dated;
  const isCertain =
    dated.length === 1 && first?.run.train === train && (otherDay === true || !leavesOnOtherDay(first));
  const leaving = isCertain ? [] : rivals.filter((each) => departureDayOf(each) === date);
  const isAmbiguous = dated.length > 1 || (first !== undefined && !leavesOnOtherDay(first));
  return isAmbiguous ? choice([...dated, ...leaving]) : choice(dated, leaving);
}

function bestOf(called: readonly RunSummary[], train: string): readonly RunSummary[] {
  const best = matchingTrains(called, train);
  return best.length > 0 ? best : called; // The time in `Coast 08:00` may be that of any stop, so it excludes no train.
}
