/**
 * Compares a published run with its plan (stops, times and coaches) in the timetable that is being imported. If they differ,
 * decides whether the timetable has changed or staff have amended the run.
 */
import {
  type Coach,
  planHash,
  type RunDetail,
  type RunPlan,
  type RunSummary,
  type StopTime,
} from '../../../client/index.js';

/**
 * The reason that passengers are given for the changes that an import makes. It also marks these changes: an amendment with any other
 * reason was made by staff. It is stored with the runs, so it must not be reworded.
 */
export const IMPORT_REASON = 'The railway has published a new timetable';

export const isAmendedByStaff = ({ amendments = [] }: RunDetail): boolean =>
  amendments.some(({ reason }) => reason !== IMPORT_REASON);

/** `overridden`: the run differs, but only because staff amended or cancelled it. */
export type Verdict = 'same' | 'overridden' | 'differs';

export function compareRun(summary: RunSummary, run: RunDetail, plan: RunPlan): Verdict {
  if (run.cancelled) return 'overridden';
  if (hashWithoutNames(run) === hashWithoutNames(plan)) return 'same';
  if (!isAmendedByStaff(run)) return 'differs';
  // Staff have amended the run, so check whether the timetable has also changed since. The cluster stores a hash only for the
  // first published plan and the current plan. If an import has amended the run too, the plan that the staff started from is
  // unknown. The timetable is then assumed to be unchanged.
  const wasImportedAgain = run.amendments?.some(({ reason }) => reason === IMPORT_REASON) === true;
  // The hash covers the stations' names, so the timetable's stops are given the names under which they were published.
  const stops = plan.stops.map((stop) => ({
    ...stop,
    name: run.stops.find(({ station }) => station === stop.station)?.name ?? stop.name,
  }));
  return wasImportedAgain || summary.publishedHash === planHash({ ...plan, stops })
    ? 'overridden'
    : 'differs';
}

/** A renamed station does not count as a difference, because its former name stays valid as an alias. */
const hashWithoutNames = (plan: RunPlan): string =>
  planHash({ ...plan, stops: plan.stops.map((stop) => ({ ...stop, name: '' })) });

export const isServed = ({ boarding, alighting }: StopTime): boolean =>
  boarding !== 'none' || alighting !== 'none';

export interface PlanDifference {
  /** Present if the stops differ. */
  readonly stops?: readonly StopTime[];
  readonly removeCoaches: readonly number[];
  readonly addCoaches: readonly Coach[];
  /** The differences in words, such as `drops Nanjing`. */
  readonly summary: string;
}

/** Returns the fields of the amendment that turns `from` into `to`. */
export function differenceOf(from: RunPlan, to: RunPlan): PlanDifference {
  const hashOfCoach = (coach: Coach): string => planHash({ ...to, stops: [], coaches: [coach] });
  const missingIn = (coaches: readonly Coach[], others: readonly Coach[]): Coach[] => {
    const known = new Set(others.map(hashOfCoach));
    return coaches.filter((coach) => !known.has(hashOfCoach(coach)));
  };
  const removeCoaches = missingIn(from.coaches, to.coaches).map(({ number }) => number);
  const addCoaches = missingIn(to.coaches, from.coaches);
  const added = addCoaches.map(({ number }) => number);
  const haveStopsChanged = hashWithoutNames({ ...to, stops: from.stops }) !== hashWithoutNames(to);
  const parts = [
    ...(haveStopsChanged ? describeStops(from.stops.filter(isServed), to.stops.filter(isServed)) : []),
    ...listed(
      'removes coach',
      removeCoaches.filter((number) => !added.includes(number)),
    ),
    ...listed(
      'swaps coach',
      removeCoaches.filter((number) => added.includes(number)),
    ),
    ...listed(
      'adds coach',
      added.filter((number) => !removeCoaches.includes(number)),
    ),
  ];
  return {
    ...(haveStopsChanged && { stops: to.stops }),
    removeCoaches,
    addCoaches,
    summary: parts.join('; '),
  };
}

function describeStops(from: readonly StopTime[], to: readonly StopTime[]): string[] {
  const namesMissingIn = (stops: readonly StopTime[], others: readonly StopTime[]): string[] =>
    stops.filter((stop) => !others.some(({ station }) => station === stop.station)).map(({ name }) => name);
  const retimed = to.filter((stop) => {
    const calls = from.filter(({ station }) => station === stop.station);
    return (
      calls.length > 0 &&
      !calls.some((call) => call.arrivalS === stop.arrivalS && call.departureS === stop.departureS)
    );
  });
  const parts = [
    ...listed('drops', namesMissingIn(from, to)),
    ...listed('adds', namesMissingIn(to, from)),
    ...listed(
      'retimes',
      retimed.map(({ name }) => name),
    ),
  ];
  return parts.length > 0 ? parts : ['changes the order or the rules of its stops'];
}

const NAMED_MAX = 3;

function listed(verb: string, names: readonly (string | number)[]): string[] {
  if (names.length === 0) return [];
  const more = names.length - NAMED_MAX;
  return [`${verb} ${names.slice(0, NAMED_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`];
}
