/**
 * Pairs the trains of a feed with the published runs of one date. The strongest evidence is used first:
 *
 * 1. the same stations and times, whatever the number, because a passenger has bought the train that leaves at that time;
 * 2. the same number, at nearly the same times;
 * 3. mostly the same stations at nearly the same times, if no other train comes close;
 * 4. the same number at other times.
 *
 * A train that still resembles a run without a partner is ambiguous. Publishing it could sell each seat twice, and pairing it could
 * move passengers to another train, so neither is done.
 */
import type { RunKey, RunSummary } from '../../../client/index.js';
import { DAY_MS } from '../../../rules/dates.js';
import { variantsOf } from '../even-times.js';
import { groupBy } from '../group-by.js';
import type { PlannedRun } from '../timetable-plan.js';
import { type Candidate, Pairs } from './pairs.js';
import {
  type Call,
  departureOf,
  MOVED_MS_MAX,
  NEAR_S,
  publishedNumbers,
  type Similarity,
  shiftOf,
  similarityOf,
} from './similarity.js';

/** In the choice between two near trains, a stop that only one train has weighs as much as this shift in time. */
const STOP_COST_S = 120;

/** For the `idOf` a train in the feed, the name of the published train that it is, or undefined if it is new. */
export type Decisions = ReadonlyMap<string, string | undefined>;

export const idOf = ({ line, train, date }: RunKey): string => `${line}\n${train}\n${date}`;

export interface FeedRun {
  /** The run with the published station codes and line. */
  readonly plan: PlannedRun;
  /** The train's numbers, or its trip_id if `hasNumber` is false. */
  readonly numbers: readonly string[];
  readonly hasNumber: boolean;
  /** For a through train, its parts as runs of their own. */
  readonly parts: readonly FeedRun[];
}

export interface PublishedRun {
  readonly summary: RunSummary;
  /** The calls, including dropped ones, with the codes that `FeedRun.plan` has for their stations. */
  readonly calls: readonly (Call & { readonly isDropped: boolean })[];
  /** False if the run is on a line that does not belong to the feed. */
  readonly isOwn: boolean;
}

export interface DayOptions {
  /** False if the feed only adds trains. A run without a partner is then not missing from it. */
  readonly isWhole: boolean;
  readonly decisions: Decisions;
  /** The name that the feed's runs record as their source. */
  readonly source: string;
  /** Whether the run has, or was first published with, exactly this train's plan. */
  readonly hasPlan: (run: RunSummary, train: FeedRun) => boolean;
  /** The trains of this date that were paired before, because their plans are unchanged. */
  readonly unchanged: readonly Candidate<FeedRun, RunSummary>[];
}

export interface MatchedDay {
  /** The trains to publish or compare. A through train that is on sale in parts is replaced by its parts. */
  readonly trains: readonly FeedRun[];
  readonly pairs: ReadonlyMap<FeedRun, PublishedRun>;
  readonly ambiguous: ReadonlyMap<FeedRun, readonly PublishedRun[]>;
}

interface Evidence extends Candidate<FeedRun, PublishedRun>, Similarity {
  readonly isExact: boolean;
  readonly isNear: boolean;
  readonly byName: boolean;
  readonly byNumber: boolean;
}

export function matchDay(
  trains: readonly FeedRun[],
  runs: readonly PublishedRun[],
  options: DayOptions,
): MatchedDay {
  return new DayMatcher(runs, options).match(trains);
}

class DayMatcher {
  readonly #pairs = new Pairs<FeedRun, PublishedRun>();
  readonly #doubts: Evidence[] = [];
  readonly #byStation: ReadonlyMap<string, readonly { run: PublishedRun; call: Call }[]>;
  readonly #byNumber: ReadonlyMap<string, readonly PublishedRun[]>;
  readonly #amended: readonly PublishedRun[];
  #evidence: readonly Evidence[] = [];

  constructor(
    private readonly runs: readonly PublishedRun[],
    private readonly options: DayOptions,
  ) {
    const calls = runs.flatMap((run) => run.calls.map((call) => ({ run, call })));
    this.#byStation = groupBy(calls, ({ call }) => [call.station]);
    this.#amended = runs.filter(({ summary }) => summary.planVersion !== undefined);
    this.#byNumber = groupBy(runs, ({ summary }) => publishedNumbers(summary.run.train));
  }

  match(given: readonly FeedRun[]): MatchedDay {
    this.#evidence = given.flatMap((train) => this.#evidenceFor(train));
    this.#pairExact();
    const inParts = given.filter((train) => !this.#pairs.ofFeed.has(train) && this.#isSoldInParts(train));
    const parts = inParts.flatMap((train) => train.parts);
    this.#evidence = [
      ...this.#evidence.filter(({ feed }) => !inParts.includes(feed)),
      ...parts.flatMap((part) => this.#evidenceFor(part)),
    ];
    this.#doubt(this.#pairExact());
    this.#followShiftedNumbers();
    this.#pairChanged();
    const trains = given.flatMap((train) => (inParts.includes(train) ? train.parts : [train]));
    this.#doubtLeftovers(trains);
    const ambiguous = groupBy(this.#doubts, ({ feed }) => [feed]);
    return {
      trains,
      pairs: new Map([...this.#pairs.ofFeed].filter(([feed]) => !ambiguous.has(feed))),
      ambiguous: new Map(
        [...ambiguous].map(([feed, doubts]) => [
          feed,
          [...new Set(doubts.map(({ published }) => published))],
        ]),
      ),
    };
  }

  /** Compares a train with each run that has its number or plan, or that passes one of its stations at about the same time. */
  #evidenceFor(feed: FeedRun): Evidence[] {
    const { decisions, hasPlan } = this.options;
    const { run, stops } = feed.plan;
    const decided = decisions.get(idOf(run));
    const named =
      decided === undefined ? [] : this.runs.filter(({ summary }) => summary.run.train === decided);
    if (named.length > 0)
      return named.map((published) => ({ ...this.#compare(feed, published), isExact: true, byName: true }));
    const near = stops.flatMap((stop) =>
      (this.#byStation.get(stop.station) ?? []).filter(({ call }) => shiftOf(call, stop) <= NEAR_S),
    );
    const others = new Set([
      ...near.map((each) => each.run),
      ...feed.numbers.flatMap((number) => this.#byNumber.get(number) ?? []),
      ...this.#amended.filter(({ summary }) => hasPlan(summary, feed)),
    ]);
    const evidence = [...others].map((published) => this.#compare(feed, published));
    return decisions.has(idOf(run)) && decided === undefined
      ? evidence.filter(({ isExact, byNumber }) => isExact && byNumber)
      : evidence.filter(({ shared, isExact }) => shared > 1 || isExact);
  }

  #compare(feed: FeedRun, published: PublishedRun): Evidence {
    const { summary, calls } = published;
    const served = calls.filter(({ isDropped }) => !isDropped);
    const similarity = similarityOf(feed.plan.stops, calls);
    const isSame = (own: readonly Call[]): boolean =>
      own.length === feed.plan.stops.length &&
      variantsOf(feed.plan).some(({ stops }) =>
        stops.every((stop, at) => stop.station === own[at]?.station && shiftOf(stop, own[at]) === 0),
      );
    const numbers = publishedNumbers(summary.run.train);
    const isExact =
      isSame(calls) ||
      isSame(served) ||
      (summary.planVersion !== undefined && this.options.hasPlan(summary, feed));
    const names = isExact ? [...feed.numbers, ...(feed.plan.alsoCalled ?? [])] : feed.numbers;
    return {
      feed,
      published,
      ...similarity,
      isExact,
      isNear: similarity.shared > 1 && similarity.shiftS <= NEAR_S,
      byName: summary.run.train === feed.plan.run.train,
      byNumber: names.some((name) => numbers.includes(name)),
    };
  }

  /** @returns the exact candidates between which there is no choice */
  #pairExact(): Evidence[] {
    const exact = this.#evidence.filter(({ isExact }) => isExact);
    const isOnLine = ({ feed, published }: Evidence): boolean =>
      feed.plan.run.line === published.summary.run.line;
    const tests: ((each: Evidence) => boolean)[] = [
      (each) => each.byName && isOnLine(each),
      ({ byName }) => byName,
      (each) => each.byNumber && isLive(each),
      ({ byNumber }) => byNumber,
      (each) => isLive(each) && isOnLine(each),
      isLive,
    ];
    for (const test of tests) this.#pairs.settle(exact.filter(test));
    return this.#pairs.settle(exact);
  }

  /**
   * If a series of trains is shifted by its interval, each has the old times of the next. The times alone would cancel the first
   * run and add the last train, so the numbers decide if they explain the whole series.
   */
  #followShiftedNumbers(): void {
    const { ofFeed, ofPublished } = this.#pairs;
    const shifted = groupBy(
      this.#evidence.filter(
        (each) => each.byNumber && each.feed.hasNumber && each.isNear && this.#mayChange(each),
      ),
      ({ published }) => [published],
    );
    for (const first of this.runs.filter((run) => !ofPublished.has(run))) {
      const series: Evidence[] = [];
      for (let run: PublishedRun | undefined = first; run !== undefined;) {
        const [next, ...others]: Evidence[] = shifted.get(run) ?? [];
        if (next === undefined || others.length > 0 || series.includes(next)) break;
        series.push(next);
        run = ofFeed.get(next.feed);
        if (run === undefined && series.length > 1) for (const each of series) this.#pairs.add(each);
      }
    }
  }

  #pairChanged(): void {
    const { isWhole } = this.options;
    const open = (test: (each: Evidence) => boolean): Evidence[] =>
      this.#open().filter((each) => this.#mayChange(each) && (isWhole || each.byName) && test(each));
    // A trip_id is evidence only if the feed has kept the ids of its other trains.
    const keepsIds = this.#balance('byNumber') > 0;
    this.#pairs.settle(
      open(({ feed, isNear, byNumber }) => isNear && byNumber && (feed.hasNumber || keepsIds)),
      costOf,
    );
    const near = open((each) => each.isNear && isLive(each) && isMostlySame(each) && this.#mayBeOwn(each));
    this.#pairs.settle(this.#withoutRivalNumbers(near), costOf);
    const close = this.#pairs.open(near);
    // Without any unchanged train, equal ids still count if they agree for every train in doubt.
    const named = close.filter(({ byName }) => byName);
    if (this.#balance('byName') >= 0 && new Set(close.map(({ feed }) => feed)).size === named.length)
      this.#pairs.settle(named);
    this.#doubt(this.#pairs.open(near));
    for (const kind of ['byName', 'byNumber'] as const)
      if (this.#balance(kind) >= 0)
        this.#pairs.settle(
          // A train that seems to move by about a day has rather moved to another service date.
          open((each) => each[kind] && 1_000 * each.shiftS < DAY_MS - MOVED_MS_MAX),
          costOf,
        );
  }

  /** An extra train of another source resembles the regular ones, so similar times do not make it a train of this feed. */
  #mayBeOwn({ published }: Evidence): boolean {
    return (published.summary.source ?? this.options.source) === this.options.source;
  }

  /**
   * Whether a train that differs from the run may be paired with it without a decision. A complete feed does not take the run of
   * another source, because each source would then amend the run back to its own plan, and refund the passengers of the other.
   */
  #mayChange(each: Evidence): boolean {
    return each.published.isOwn && (!this.options.isWhole || !isLive(each) || this.#mayBeOwn(each));
  }

  /** Removes the candidates that a number contradicts: if train 101 moved by an hour, the train near its old time may be another. */
  #withoutRivalNumbers(near: readonly Evidence[]): Evidence[] {
    const hasNear = new Set<FeedRun | PublishedRun>(near.flatMap(({ feed, published }) => [feed, published]));
    const contested = new Set(
      this.#open()
        .filter(({ feed, byNumber }) => byNumber && feed.hasNumber)
        .flatMap(({ feed, published }) =>
          hasNear.has(feed) && hasNear.has(published) ? [] : [feed, published],
        ),
    );
    return near.filter(({ feed, published }) => !contested.has(feed) && !contested.has(published));
  }

  /** Returns how many more of the pairs so far agree in their name or number than disagree. */
  #balance(kind: 'byName' | 'byNumber'): number {
    const changed = [...this.#pairs.ofFeed].map(([feed, { summary }]) => ({ feed, published: summary }));
    const agrees = ({ feed, published: { run } }: Candidate<FeedRun, RunSummary>): boolean =>
      kind === 'byName'
        ? feed.plan.run.train === run.train
        : publishedNumbers(run.train).some((number) => feed.numbers.includes(number));
    return [...this.options.unchanged, ...changed].reduce((sum, pair) => sum + (agrees(pair) ? 1 : -1), 0);
  }

  #open(): Evidence[] {
    const doubted = new Set<FeedRun | PublishedRun>(
      this.#doubts.flatMap(({ feed, published }) => [feed, published]),
    );
    return this.#pairs
      .open(this.#evidence)
      .filter(({ feed, published }) => !doubted.has(feed) && !doubted.has(published));
  }

  #doubt(evidence: readonly Evidence[]): void {
    for (const each of evidence) this.#doubts.push(each);
  }

  /** Whether a run without a partner lies within one part of a through train, and no run resembles more of that train. */
  #isSoldInParts(train: FeedRun): boolean {
    if (train.parts.length === 0) return false;
    const isMeant = (each: Evidence): boolean =>
      each.isExact || (each.published.isOwn && (each.byNumber || (each.isNear && isMostlySame(each))));
    const ofWhole = this.#pairs.open(this.#evidenceFor(train));
    const ofParts = this.#pairs.open(train.parts.flatMap((part) => this.#evidenceFor(part))).filter(isMeant);
    const isPart = ({ published, shared }: Evidence): boolean =>
      ofParts.some((part) => part.published === published && part.shared >= shared);
    const exactPart = ofParts.some(({ isExact }) => isExact);
    return ofWhole.some(isPart) && (exactPart || ofWhole.filter(isMeant).every(isPart));
  }

  /** Marks the trains as ambiguous that would otherwise be published beside a run that may be the same train. */
  #doubtLeftovers(trains: readonly FeedRun[]): void {
    const { isWhole, decisions } = this.options;
    // A decision that names no published run of this date decides nothing.
    const isDecided = (feed: FeedRun): boolean =>
      decisions.has(idOf(feed.plan.run)) &&
      decisions.get(idOf(feed.plan.run)) === this.#pairs.ofFeed.get(feed)?.summary.run.train;
    const kept = new Set(trains);
    const evidence = this.#evidence.filter(
      (each) => kept.has(each.feed) && isLive(each) && !isDecided(each.feed),
    );
    this.#doubt(
      this.#pairs.open(evidence).filter(({ feed, published, isNear, byNumber, shared, differing }) => {
        if (isWhole && published.isOwn) return isNear || (byNumber && feed.hasNumber);
        return isNear && (feed.hasNumber ? byNumber : shared >= 2 * differing);
      }),
    );
    this.#doubt(evidence.filter((each) => this.#isRegrouped(each)));
    if (!isWhole) return;
    // A train whose stations all have new names and ids shares no call with its run.
    for (const feed of trains)
      if (feed.hasNumber && !this.#pairs.ofFeed.has(feed) && !isDecided(feed))
        for (const run of feed.numbers.flatMap((number) => this.#byNumber.get(number) ?? []))
          if (run.isOwn && !run.summary.cancelled && !this.#pairs.ofPublished.has(run))
            if (Math.abs(departureOf(feed.plan) - run.summary.departureMs) < MOVED_MS_MAX)
              this.#doubt([this.#compare(feed, run)]);
    if (this.#balance('byName') > 0) return;
    // With neither a number nor a stable id, a train may have moved by any time.
    const termini = (calls: readonly Call[]): string[] => [`${calls[0]?.station}\n${calls.at(-1)?.station}`];
    const left = groupBy(
      this.runs.filter((run) => run.isOwn && !run.summary.cancelled && !this.#pairs.ofPublished.has(run)),
      ({ calls }) => termini(calls),
    );
    const doubted = new Set(this.#doubts.map(({ feed }) => feed));
    for (const feed of trains)
      if (!feed.hasNumber && !this.#pairs.ofFeed.has(feed) && !doubted.has(feed) && !isDecided(feed))
        for (const key of termini(feed.plan.stops))
          this.#doubt((left.get(key) ?? []).map((run) => this.#compare(feed, run)));
  }

  /**
   * Whether the feed has cut a run in two, or has merged two runs into one train. One half then has a partner, and the other half
   * shares calls with that partner which the first half lacks.
   */
  #isRegrouped({ feed, published, shared, shiftS }: Evidence): boolean {
    const [train, run] = [this.#pairs.ofPublished.get(published), this.#pairs.ofFeed.get(feed)];
    if (shared < 2 || shiftS > 0 || !published.isOwn || (train === undefined) === (run === undefined))
      return false;
    if (train !== undefined && similarityOf(train.plan.stops, feed.plan.stops).shared < 2) {
      this.#doubts.push(this.#compare(train, published));
      return true;
    }
    if (run === undefined || !this.options.isWhole || similarityOf(run.calls, published.calls).shared > 1)
      return false;
    this.#doubts.push(this.#compare(feed, run));
    return true;
  }
}

const isLive = ({ published }: Evidence): boolean => !published.summary.cancelled;

const costOf = ({ shiftS, differing }: Evidence): number => shiftS + STOP_COST_S * differing;

/** Whether the trains share at least as many stops as they differ in, or one of them is the other cut short. */
const isMostlySame = ({ feed, published, shared, differing, shiftS }: Evidence): boolean =>
  shared >= differing ||
  (shiftS === 0 && shared === Math.min(feed.plan.stops.length, published.calls.length));
