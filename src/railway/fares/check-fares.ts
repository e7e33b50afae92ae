/**
 * Compares the fare tables with the published timetable. It finds journeys that cannot be priced, and rows that match nothing in
 * the timetable.
 */
import type { CallOptions, RailkvClient, RunDetail, RunKey } from '../../client/index.js';
import { RailkvError } from '../../proto/errors.js';
import { classKey } from './class-names.js';
import type { PairFare, Position, UnmatchedRow } from './fare-table.js';
import type { Fares, Journey } from './fares.js';
import { timedStops } from './gtfs/fare-coverage.js';

export type Runs = Pick<RailkvClient['tickets'], 'run' | 'runs'>;

export interface UnpricedJourney {
  readonly line: string;
  /** One of the trains that offer the journey. */
  readonly train: string;
  readonly from: string;
  readonly to: string;
  readonly class: string;
  readonly kind: 'missing' | 'conflict';
  readonly why: string;
}

export interface FareReport {
  readonly linesWithFares: readonly string[];
  readonly linesWithoutFares: readonly string[];
  /** The number of journeys on the lines with fares. Each direction and each class counts separately. */
  readonly journeys: number;
  readonly unmatchedRows: readonly UnmatchedRow[];
  /** The first `UNPRICED_MAX` journeys that cannot be priced, of `unpricedCount` in all. */
  readonly unpriced: readonly UnpricedJourney[];
  readonly unpricedCount: number;
}

export interface CheckOptions {
  readonly call?: CallOptions;
  /** Runs that have arrived before this time are not checked. */
  readonly nowMs: number;
  /** Called after each line with fares. */
  readonly progress?: (done: number, total: number) => void;
}

const UNPRICED_MAX = 10_000;

export interface LineReport extends Pick<FareReport, 'journeys' | 'unpriced' | 'unpricedCount'> {
  readonly classes: ReadonlySet<string>;
  /** The number of runs that were checked. */
  readonly runs: number;
}

/**
 * Checks a run of every published train, including the suspended ones.
 * @throws RailkvError if the cluster does not respond
 */
export async function checkFares(fares: Fares, runs: Runs, options: CheckOptions): Promise<FareReport> {
  const classes = new Map<string, ReadonlySet<string>>();
  const checkWith = (used: Fares): Promise<FareReport> => {
    const check = async (line: string): Promise<LineReport> => {
      const report = await checkLine(
        used,
        plansOf(runs, await variantsOf(runs, line, options), options.call),
      );
      classes.set(line, report.classes);
      return report;
    };
    return checkLines(used, check, options.progress);
  };
  const report = await checkWith(fares);
  // Only the first pass shows which classes no train has, and such a class leaves further journeys without a fare.
  const informed = fares.withClasses(classes);
  return informed === fares ? report : await checkWith(informed);
}

/** Combines the reports of the lines that have fares. */
export async function checkLines(
  fares: Fares,
  check: (line: string) => Promise<LineReport>,
  progress?: CheckOptions['progress'],
): Promise<FareReport> {
  const covered = fares.lines;
  const ids = fares.names.lines.map(({ line }) => line);
  const linesWithFares = ids.filter((id) => covered.has(id));
  const classes = new Map<string, ReadonlySet<string>>();
  const unpriced: UnpricedJourney[] = [];
  let journeys = 0;
  let unpricedCount = 0;
  for (const [at, line] of linesWithFares.entries()) {
    const report = await check(line);
    classes.set(line, report.classes);
    unpriced.push(...report.unpriced.slice(0, UNPRICED_MAX - unpriced.length));
    unpricedCount += report.unpricedCount;
    journeys += report.journeys;
    progress?.(at + 1, linesWithFares.length);
  }
  return {
    linesWithFares,
    linesWithoutFares: ids.filter((id) => !covered.has(id)),
    journeys,
    unmatchedRows: unmatchedRows(fares.withClasses(classes), classes),
    unpriced,
    unpricedCount,
  };
}

export async function checkLine(fares: Fares, plans: AsyncIterable<RunDetail>): Promise<LineReport> {
  const classes = new Set<string>();
  const unpriced: UnpricedJourney[] = [];
  let unpricedCount = 0;
  /**
   * For each journey seen so far, whether it was reported as unpriced. A journey with a fare on one train may still lack one on
   * another.
   */
  const seen = new Map<string, boolean>();
  let runs = 0;
  for await (const plan of plans) {
    runs += 1;
    for (const journey of journeysOf(plan))
      for (const className of journey.classes) {
        classes.add(className);
        const { line, train, from, to } = journey;
        const name = JSON.stringify([from.station, to.station, className]);
        if (seen.get(name) === true) continue;
        const quote = fares.quote(journey, className);
        seen.set(name, quote.kind === 'missing' || quote.kind === 'conflict');
        if (quote.kind === 'fare' || quote.kind === 'not-sold') continue;
        unpricedCount += 1;
        const { kind, why } = quote;
        if (unpriced.length < UNPRICED_MAX)
          unpriced.push({ line, train, from: from.name, to: to.name, class: className, kind, why });
      }
  }
  return { classes, runs, journeys: seen.size, unpriced, unpricedCount };
}

/** Returns one run of each train, and a further run for each variant that has other termini or another number of stops. */
async function variantsOf(runs: Runs, line: string, { call, nowMs }: CheckOptions): Promise<RunKey[]> {
  const variants = new Map<string, RunKey>();
  for await (const { run, fromName, toName, stops, closedStops, arrivalMs } of runs.runs(line, call))
    if (arrivalMs > nowMs)
      variants.set(JSON.stringify([run.train, fromName, toName, stops, closedStops]), run);
  return [...variants.values()];
}

export async function* plansOf(
  runs: Pick<Runs, 'run'>,
  keys: readonly RunKey[],
  call?: CallOptions,
): AsyncGenerator<RunDetail> {
  for (const run of keys)
    try {
      yield await runs.run(run, { ...call, read: 'stale' });
    } catch (error) {
      // The run has been deleted since it was listed, or this replica does not have it yet.
      if (!(error instanceof RailkvError) || error.reason !== 'RUN_NOT_FOUND') throw error;
    }
}

function* journeysOf({
  run: { line, train },
  stops: planned,
  dayStartMs,
  inventory,
}: RunDetail): Generator<Journey> {
  const stops = timedStops(planned, dayStartMs);
  const classes = inventory.map((each) => each.class);
  for (const [at, from] of stops.entries())
    for (const to of stops.slice(at + 1))
      if (from.boarding !== 'none' && to.alighting !== 'none' && from.station !== to.station)
        yield { line, train, from, to, classes };
}

/** @param classes The classes of each line. A line without runs has none, so no class is reported as unknown on it. */
function unmatchedRows(
  { table, names, unknownClasses }: Fares,
  classes: ReadonlyMap<string, ReadonlySet<string>>,
): readonly UnmatchedRow[] {
  const stationProblem = (name: string): string | undefined => {
    const { stations, near } = names.station(name);
    if (stations.length > 0) return undefined;
    const hint = near.length === 0 ? '' : ` (similar: ${near.map((each) => each.name).join(', ')})`;
    return `no station is called '${name}'${hint}`;
  };
  const classProblem = (name: string, lines: readonly string[]): string | undefined => {
    const known = [...new Set(lines.flatMap((line) => [...(classes.get(line) ?? [])]))];
    if (name === '' || known.length === 0 || known.some((each) => classKey(each) === classKey(name)))
      return undefined;
    return `no train has a class '${name}' (the classes are ${known.join(', ')})`;
  };
  const problemOf = (
    { line }: PairFare | Position,
    stations: readonly string[],
    className = '',
  ): string | undefined => {
    const named = line === '' ? undefined : names.lineIds(line);
    if (named?.length === 0) return `no line is called '${line}'`;
    const unknown = stations.flatMap((name) => stationProblem(name) ?? []);
    if (unknown.length > 0) return unknown.join(', and ');
    const candidates = named ?? [...names.station(stations[0] ?? '').lines];
    const lines = candidates.filter((id) => stations.every((name) => names.station(name).lines.has(id)));
    if (lines.length > 0) return classProblem(className, lines);
    const where = stations.join(' and ');
    return line === ''
      ? `no line calls at both ${where}`
      : `line ${line} does not call at ${stations.length > 1 ? 'both ' : ''}${where}`;
  };
  const row = (at: string, why: string | undefined): UnmatchedRow[] =>
    why === undefined ? [] : [{ at, why }];
  // A row may mark a class as not sold that only other lines have.
  const classOf = (pair: PairFare): string =>
    pair.amount !== undefined || unknownClasses.some(({ rows }) => rows.has(pair)) ? pair.class : '';
  const rows = [
    ...table.pairs.flatMap((pair) => row(pair.at, problemOf(pair, [pair.from, pair.to], classOf(pair)))),
    ...table.positions.flatMap((position) => row(position.at, problemOf(position, [position.station]))),
    ...table.rates.flatMap((rate) => row(rate.at, classProblem(rate.class, [...classes.keys()]))),
    ...(table.feed?.unmatchedRows ?? []),
  ];
  return [...new Map(rows.map((each) => [`${each.at} ${each.why}`, each])).values()];
}

/** Describes a journey that cannot be priced, in one sentence. */
export function describeUnpriced({ line, from, to, class: className, why }: UnpricedJourney): string {
  return `${from} to ${to} in ${className} on ${line}${why === '' ? '' : `: ${why}`}`;
}
