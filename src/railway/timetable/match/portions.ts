/**
 * Decides which portion of a train sells a section that several portions have, because they would otherwise sell each seat twice.
 * A run keeps what it has on sale. The rest goes to the trip with the most stops, and then to the first in the feed.
 *
 * A portion that loses a section keeps all its stops, with boarding and alighting forbidden outside its own section. Later imports and
 * realtime updates therefore still recognise it, and an amendment can open those stops.
 */
import {
  planHash,
  type RunDetail,
  type RunKey,
  type RunPlan,
  type RunSummary,
  type StopTime,
} from '../../../client/index.js';
import { addDays } from '../../../rules/dates.js';
import {
  genericNames,
  isSameStation,
  limitedTo,
  SAME_TIME_S,
  type Section,
  sharedSection,
  soldSection,
  trainNumbers,
} from '../../../rules/trains/shared-seats.js';
import { CallIndex, type CallRange, type TimedCall } from '../call-index.js';
import { partsOf, recordOf } from '../comparison.js';
import { groupBy } from '../group-by.js';
import type { PlannedRun, TimetablePlan } from '../timetable-plan.js';
import type { MatchedFeed, MatchedRun } from './match-feed.js';
import { idOf } from './match-runs.js';
import { areTied, formerToleranceOf, type Identity, toleranceOf } from './portion-evidence.js';
import type { Rides, SharedSeats } from './portion-report.js';
import type { Published } from './published.js';
import { departureOf, MOVED_MS_MAX } from './similarity.js';

interface Claim extends Identity {
  readonly run: RunKey;
  /** For a published train of the feed: whether the feed asks for no more than the run has, or for stops that it has closed, or for other seats. */
  readonly published?: 'whole' | 'shortened' | 'changed' | undefined;
  /** The plan that is on sale, followed by the same seats at the feed's times if the plans differ. */
  readonly onSale: readonly RunPlan[];
  /** The feed's plan, if the import may publish or amend the run. */
  readonly wanted?: PlannedRun;
  /** The plan that the import will publish or amend to. */
  granted?: RunPlan;
  /** True for a run that is missing from the feed or may be an ambiguous train, so that its true times are unknown. */
  readonly isStale?: boolean;
  readonly isAmbiguous?: boolean;
}

type Train = Pick<MatchedRun, 'plan' | 'source' | 'number' | 'there' | 'isForeign'>;
type DetailOf = (there: RunSummary) => RunDetail | undefined;
type Index = ReadonlyMap<string, readonly Claim[]>;

/** Returns the feed with runs that sell no seat twice, and each case in which it found shared seats. */
export async function separatePortions(feed: MatchedFeed, cluster: Published): Promise<MatchedFeed> {
  const doubted = new Set(feed.ambiguous.flatMap(({ candidates }) => candidates.map(idOf)));
  const stale = new Set([...feed.missing, ...feed.around.filter(({ run }) => doubted.has(idOf(run)))]);
  const unmatched = [...(await cluster.details(unmatchedNear(feed, stale)))].map(
    ([summary, plan]): Claim => ({
      run: summary.run,
      names: trainNumbers(summary.run.train),
      numbers: trainNumbers(summary.run.train),
      vehicles: [],
      plan,
      onSale: [plan],
      isStale: stale.has(summary),
    }),
  );
  // An ambiguous train may be on sale at other times, so no other portion gets its seats.
  const ambiguous = feed.ambiguous.map(
    ({ run, plan, numbers }): Claim => ({
      run,
      names: numbers,
      numbers,
      vehicles: plan.vehicles ?? [],
      plan,
      onSale: [plan],
      isAmbiguous: true,
    }),
  );
  const portions = new Portions([...unmatched, ...ambiguous]);
  for (const day of byDate(feed.allRuns())) {
    const details = await cluster.details(
      day.flatMap(({ there, plan }) =>
        there && !there.cancelled && there.planHash !== planHash(plan) ? there : [],
      ),
    );
    portions.add(day, (there) => details.get(there));
  }
  portions.finish();
  function* runs(): IterableIterator<MatchedRun> {
    for (const run of feed.runs()) {
      const name = idOf(run.plan.run);
      const plan = portions.changed.has(name) ? portions.changed.get(name) : run.plan;
      if (plan !== undefined) yield { ...run, plan };
      else if (run.there !== undefined) yield { ...run, isBlocked: true };
    }
  }
  return { ...feed, runs, shared: portions.shared };
}

/** Returns the shared seats that an import into an empty cluster would find. */
export function sharedSeatsOf(timetable: TimetablePlan): readonly SharedSeats[] {
  function* trains(): IterableIterator<Train> {
    for (const { planned, part, number } of timetable.trips())
      if ((part?.first ?? 0) === 0)
        yield { plan: planned, source: planned, number, there: undefined, isForeign: false };
  }
  const portions = new Portions([]);
  for (const day of byDate(trains())) portions.add(day, () => undefined);
  portions.finish();
  return portions.shared;
}

function* byDate(trains: Iterable<Train>): Generator<Train[]> {
  let day: Train[] = [];
  for (const train of trains) {
    if (day.length > 0 && train.source.run.date !== day[0]!.source.run.date) {
      yield day;
      day = [];
    }
    day.push(train);
  }
  yield day;
}

/** Returns the published runs that are no train of the feed, and are stale or travel at the same time as a train that they may be a portion of. */
function unmatchedNear(feed: MatchedFeed, stale: ReadonlySet<RunSummary>): RunSummary[] {
  if (feed.around.length === 0) return [];
  const matched = new Set<RunSummary | undefined>();
  const spans = new Map<string, { fromMs: number; toMs: number }>();
  for (const { plan, number, there } of feed.allRuns()) {
    matched.add(there);
    const [fromMs, toMs] = [departureOf(plan), arrivalOf(plan)];
    // The empty key stands for any number. A run that is published whole gives way to no train with another number.
    const mayGiveWay = number === '' || there === undefined || there.closedStops !== undefined;
    for (const each of [...trainNumbers(number), ...(mayGiveWay ? [''] : [])]) {
      const key = `${plan.run.date} ${each}`;
      const span = spans.get(key) ?? { fromMs, toMs };
      spans.set(key, { fromMs: Math.min(fromMs, span.fromMs), toMs: Math.max(toMs, span.toMs) });
    }
  }
  return feed.around.filter((summary) => {
    const { run, departureMs, arrivalMs, cancelled } = summary;
    if (cancelled || matched.has(summary)) return false;
    if (stale.has(summary)) return true;
    const numbers = [...trainNumbers(run.train), ...(feed.lineIds.has(run.line) ? [''] : [])];
    return [-1, 0, 1].some((days) =>
      numbers.some((number) => {
        const span = spans.get(`${addDays(run.date, days)} ${number}`);
        return span !== undefined && span.fromMs < arrivalMs && departureMs < span.toMs;
      }),
    );
  });
}

/** Takes the trains date by date, and holds only three dates, because a portion may belong to the previous or the next service date. */
class Portions {
  readonly shared: SharedSeats[] = [];
  /** The plans that differ from the feed's, by the `idOf` their run. Undefined if the run is neither published nor amended. */
  readonly changed = new Map<string, PlannedRun | undefined>();
  readonly #unmatched: Index;
  readonly #keys = new WeakMap<Claim, readonly string[]>();
  readonly #calls = new CallIndex(callsOf);
  #days: { readonly claims: readonly Claim[]; readonly index: Index }[] = [];

  constructor(unmatched: readonly Claim[]) {
    this.#unmatched = groupBy(unmatched, keysOf);
  }

  /** Adds the trains of the next date, and decides those of the date before. */
  add(trains: readonly Train[], detailOf: DetailOf): void {
    const claims = claimsOf(trains, detailOf);
    this.#days = [
      ...this.#days.slice(-2),
      { claims, index: groupBy(claims, (claim) => this.#keysOf(claim)) },
    ];
    const stopsOf = ({ wanted }: Claim): number => wanted?.stops.length ?? 0;
    for (const claim of this.#days.at(-2)?.claims.toSorted((a, b) => stopsOf(b) - stopsOf(a)) ?? [])
      if (claim.wanted !== undefined) this.#decide(claim, claim.wanted);
  }

  finish(): void {
    this.add([], () => undefined);
  }

  #keysOf(claim: Claim): readonly string[] {
    return this.#keys.getOrInsertComputed(claim, keysOf);
  }

  #decide(claim: Claim, wanted: PlannedRun): void {
    const indexes = [this.#unmatched, ...this.#days.map(({ index }) => index)];
    const near = new Set<Claim>();
    for (const key of this.#keysOf(claim))
      for (const index of indexes) {
        // Only an unmatched run can be stale.
        const reachS = index === this.#unmatched ? MOVED_MS_MAX / 1_000 : SAME_TIME_S;
        const ranges = (): CallRange[] =>
          callsOf(claim).map(([station, atS]) => [station, atS - reachS, atS + reachS]);
        for (const other of this.#calls.within(index.get(key), ranges)) near.add(other);
      }
    near.delete(claim);
    const rivals: { other: Claim; section: Section }[] = [];
    for (const other of near) {
      const knownS = keptToleranceOf(claim, other) ?? toleranceOf(claim, other);
      // The block of a stale run is unknown, so it may be the train's.
      const sameS = knownS ?? (other.isStale && claim.vehicles.length > 0 ? 0 : undefined);
      if (sameS === undefined) continue;
      const overlapsOnSale = (toleranceS: number): boolean => overlap(claim.onSale, other.onSale, toleranceS);
      if (overlapsOnSale(sameS)) {
        // Closing stops of a run on sale would refund passengers whose train runs, so the pair is only reported, and only once.
        const stays = other.wanted ? other.granted : other.onSale[0];
        const section =
          stays && knownS !== undefined && !other.isAmbiguous && sharedSection(wanted, stays, sameS);
        if (section) this.#report(wanted, [{ other, section }], 'sold-twice', []);
        continue;
      }
      // Times alone take nothing from a run that is published whole.
      if (claim.published === 'whole' && knownS !== undefined && !areTied(claim, other)) continue;
      // A stale run keeps its section, also if the other portions have moved to other times.
      const movedS = MOVED_MS_MAX / 1_000;
      const mayHaveMoved = other.isStale && areTied(claim, other) && !overlapsOnSale(movedS);
      for (const plan of [...other.onSale, other.granted]) {
        const section = plan && sharedSection(wanted, plan, mayHaveMoved ? movedS : sameS);
        if (section) rivals.push({ other, section });
      }
    }
    const granted = rivals.length === 0 ? wanted : freePart(wanted, claim.onSale, rivals);
    if (granted !== undefined) claim.granted = granted;
    if (rivals.length === 0) return;
    this.changed.set(idOf(claim.run), granted);
    const selling = [claim, ...rivals.map(({ other }) => other)].flatMap(
      (each) => each.granted ?? each.onSale[0] ?? [],
    );
    const outcome = granted ? 'shortened' : claim.onSale.length > 0 ? 'unchanged' : 'left-out';
    this.#report(wanted, rivals, outcome, lostRides(wanted, selling));
  }

  #report(
    { run, stops }: RunPlan,
    rivals: readonly { other: Claim; section: Section }[],
    outcome: SharedSeats['outcome'],
    lost: readonly Rides[],
  ): void {
    this.shared.push({
      run,
      others: [...new Set(rivals.map(({ other }) => other.run))],
      from: stops[Math.min(...rivals.map(({ section }) => section.from))]!.name,
      to: stops[Math.max(...rivals.map(({ section }) => section.to))]!.name,
      outcome,
      lost,
    });
  }
}

const overlap = (
  plans: readonly RunPlan[],
  others: readonly (RunPlan | undefined)[],
  toleranceS: number,
): boolean => plans.some((plan) => others.some((other) => other && sharedSection(plan, other, toleranceS)));

/** For a shortened run, returns the tolerance by which it has lost a section: the largest that takes nothing that it has on sale. */
function keptToleranceOf(claim: Claim, other: Claim): number | undefined {
  if (claim.published !== 'shortened') return undefined;
  return [toleranceOf(claim, other), formerToleranceOf(claim, other)]
    .filter((each) => each !== undefined)
    .sort((a, b) => b - a)
    .find((toleranceS) => !overlap(claim.onSale, [...other.onSale, other.granted], toleranceS));
}

function claimsOf(trains: readonly Train[], detailOf: DetailOf): Claim[] {
  const named = trains.map((train) => {
    const { plan, number, there } = train;
    const numbers = number === '' ? [] : [...trainNumbers(number), ...trainNumbers(there?.run.train ?? '')];
    return { train, numbers, departureMs: departureOf(plan), arrivalMs: arrivalOf(plan) };
  });
  const generic = genericNames(named);
  return named.flatMap(({ train: { plan, there, isForeign }, numbers }): Claim[] => {
    if (there?.cancelled) return [];
    const detail = there && detailOf(there);
    return [
      {
        run: plan.run,
        names: numbers,
        numbers: numbers.filter((each) => !generic.has(each)),
        vehicles: plan.vehicles ?? [],
        plan,
        onSale: there === undefined ? [] : detail ? [detail, ...retimed(detail, plan)] : [plan],
        ...(there && { published: detail ? publishedAs(detail, plan) : 'whole' }),
        ...(!isForeign && { wanted: plan }),
      },
    ];
  });
}

/** A change by staff does not count, because it is kept and makes the timetable ask for no other seats. */
function publishedAs(run: RunDetail, plan: RunPlan): Claim['published'] {
  const [record, parts] = [recordOf(run), partsOf(plan)];
  const isAll = ({ stops }: RunPlan, { from, to }: Section): boolean => from === 0 && to === stops.length - 1;
  if (record.stops.settled !== parts.stops && !isAll(plan, sectionOnSale(plan, run)))
    return isAll(run, soldSection(run)) ? 'changed' : 'shortened';
  return record.coaches.settled === parts.coaches ? 'whole' : 'changed';
}

const arrivalOf = ({ dayStartMs, stops }: RunPlan): number => dayStartMs + 1_000 * stops.at(-1)!.arrivalS;

/** Returns the seats that a run has on sale at the times of its new plan: within that plan, and beyond it if the train is cut short. */
function retimed(onSale: RunPlan, plan: RunPlan): RunPlan[] {
  const section = sectionOnSale(plan, onSale);
  const stop = plan.stops[section.from];
  const before = stop && onSale.stops.find((each) => isSameStation(each, stop));
  if (stop === undefined || before === undefined) return [];
  return [
    { ...limitedTo(plan, section), coaches: onSale.coaches },
    { ...onSale, dayStartMs: plan.dayStartMs + 1_000 * (stop.departureS - before.departureS) },
  ];
}

/** Returns the arrivals and departures of all plans of a train, under both the code and the name of each station. */
const callsOf = ({ onSale, wanted }: Claim): TimedCall[] =>
  [...new Set([...onSale, ...(wanted ? [wanted] : [])])].flatMap(({ stops, dayStartMs }) =>
    stops.flatMap(({ station, name, arrivalS, departureS }) =>
      [...new Set([arrivalS, departureS])].flatMap((timeS): TimedCall[] => [
        [station, dayStartMs / 1_000 + timeS],
        [name, dayStartMs / 1_000 + timeS],
      ]),
    ),
  );

/** Two trains are compared only if they have one of these keys in common. */
const keysOf = ({ names, vehicles, onSale, wanted }: Claim): string[] => [
  ...names.map((number) => `number ${number}`),
  ...vehicles,
  ...[...new Set([...onSale, ...(wanted ? [wanted] : [])])].flatMap(({ stops, dayStartMs }) =>
    stops.slice(0, -1).map(({ station, departureS }) => `${dayStartMs / 1_000 + departureS} ${station}`),
  ),
];

/** Returns the section of the feed's plan between the first and the last of its stations that the published run sells. */
function sectionOnSale({ stops }: RunPlan, onSale: RunPlan): Section {
  const { from, to } = soldSection(onSale);
  const sold = onSale.stops.slice(from, to + 1);
  const isSold = (stop: StopTime): boolean => sold.some((each) => isSameStation(stop, each));
  return { from: stops.findIndex(isSold), to: stops.findLastIndex(isSold) };
}

/**
 * Limits a plan to its longest section that no rival sells, because a run cannot forbid journeys across a gap.
 * @returns undefined if there is no such section, or if it lacks a part that the run has on sale
 */
function freePart(
  plan: PlannedRun,
  [onSale]: readonly RunPlan[],
  rivals: readonly { readonly section: Section }[],
): PlannedRun | undefined {
  const free: { from: number; to: number }[] = [];
  for (let at = 0; at < plan.stops.length - 1; at += 1) {
    if (rivals.some(({ section }) => section.from <= at && at < section.to)) continue;
    const last = free.at(-1);
    if (last?.to === at) last.to += 1;
    else free.push({ from: at, to: at + 1 });
  }
  const kept = onSale && sectionOnSale(plan, onSale);
  return free
    .filter(({ from, to }) => kept === undefined || (from <= kept.from && kept.to <= to))
    .sort((a, b) => b.to - b.from - (a.to - a.from))
    .map((section) => limitedTo(plan, section))
    .find((limited) => soldSection(limited).from < soldSection(limited).to);
}

/** Returns the rides of the plan that none of the runs sells. Origins with the same destinations are listed together. */
function lostRides(plan: RunPlan, selling: readonly RunPlan[]): Rides[] {
  const reachable = ({ stops }: RunPlan, origin: StopTime): StopTime[] => {
    const from = stops.findIndex((stop) => isSameStation(stop, origin) && stop.boarding !== 'none');
    return from < 0 ? [] : stops.slice(from + 1).filter(({ alighting }) => alighting !== 'none');
  };
  const origins = plan.stops.map((origin) => {
    const sold = selling.flatMap((each) => reachable(each, origin));
    const lost = reachable(plan, origin).filter((stop) => !sold.some((each) => isSameStation(stop, each)));
    return { from: origin.name, to: lost.map(({ name }) => name) };
  });
  return [...groupBy(origins, ({ to }) => (to.length > 0 ? [to.join('\n')] : [])).values()].map((same) => ({
    from: same.map(({ from }) => from),
    to: same[0]!.to,
  }));
}
