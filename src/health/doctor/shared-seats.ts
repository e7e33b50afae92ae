/** Finds the runs on sale that are one train and have the same coaches on a common section, so that each sells the same seats. */
import type { CallOptions, RailkvClient, RunDetail, RunSummary } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import {
  genericNames,
  SAME_TIME_S,
  SEPARATE_COACHES,
  sharedSection,
  trainNumbers,
} from '../../rules/trains/shared-seats.js';
import { plural } from '../../text/format.js';
import type { Finding } from './finding.js';

const READS_IN_FLIGHT = 16;

export interface SharedSeatsReport {
  /** The trains whose runs have a common number. */
  readonly findings: readonly Finding[];
  /** The trains with different names, which are either one train or coupled trains. Only the railway knows which. */
  readonly doubts: readonly string[];
}

interface Pair {
  readonly one: RunSummary;
  readonly other: RunSummary;
  readonly hasSameNumber: boolean;
}

/** @throws RailkvError if a read fails */
export async function findSharedSeats(
  tickets: Pick<RailkvClient['tickets'], 'runs' | 'run'>,
  lines: readonly string[],
  nowMs: number,
  call: CallOptions,
): Promise<SharedSeatsReport> {
  const runs: RunSummary[] = [];
  await inParallel(lines, READS_IN_FLIGHT, async (line) => {
    for await (const run of tickets.runs(line, call))
      if (!run.cancelled && run.arrivalMs > nowMs) runs.push(run);
  });
  const pairs = candidates(runs);
  const details = new Map<RunSummary, RunDetail>();
  await inParallel(new Set(pairs.flatMap(({ one, other }) => [one, other])), READS_IN_FLIGHT, async (run) => {
    details.set(run, await tickets.run(run.run, call));
  });
  const byTrains = new Map<string, { pair: Pair; section: string }[]>();
  for (const pair of pairs) {
    const [one, other] = [details.get(pair.one)!, details.get(pair.other)!];
    const shared = sharedSection(one, other, pair.hasSameNumber ? SAME_TIME_S : 0);
    if (shared === undefined) continue;
    const section = `from ${one.stops[shared.from]!.name} to ${one.stops[shared.to]!.name}`;
    const trains = [one, other].map(({ run }) => `${run.line} ${run.train}`).sort();
    byTrains.getOrInsert(trains.join(' and '), []).push({ pair, section });
  }
  const [findings, doubts]: [Finding[], string[]] = [[], []];
  for (const [subject, dates] of byTrains) {
    const { pair, section } = dates[0]!;
    const message = `${subject} both sell the same coaches ${section}, on ${plural(dates.length, 'date')} from ${pair.one.run.date}`;
    const next = `if one run repeats the other, cancel it with railkv run cancel. If they are portions of one train, ${SEPARATE_COACHES}`;
    if (pair.hasSameNumber) findings.push({ kind: 'seats-sold-twice', subject, message, next });
    else doubts.push(message);
  }
  return { findings, doubts };
}

/**
 * Pairs the runs that travel at the same time with a common number, and those that have the same two ends. Runs without a number
 * of their own, which show another name, need only one common end.
 */
function candidates(runs: readonly RunSummary[]): Pair[] {
  const travelling = new Map<string, RunSummary[]>();
  const pairs: Pair[] = [];
  const named = runs.map((each) => ({ ...each, numbers: trainNumbers(each.run.train) }));
  const generic = new Map(
    Array.from(
      Map.groupBy(named, ({ run }) => run.date),
      ([date, day]) => [date, genericNames(day)],
    ),
  );
  for (const other of runs.toSorted((a, b) => a.departureMs - b.departureMs)) {
    const ends = [`${other.departureMs} from ${other.fromName}`, `${other.arrivalMs} to ${other.toName}`];
    const numbers = trainNumbers(other.run.train).filter((each) => !generic.get(other.run.date)?.has(each));
    const met = new Set<RunSummary>();
    for (const key of [...numbers, ends.join(), ...(other.trainName === undefined ? [] : ends)]) {
      const earlier = (travelling.get(key) ?? []).filter(({ arrivalMs }) => arrivalMs > other.departureMs);
      for (const one of earlier) met.add(one);
      travelling.set(key, [...earlier, other]);
    }
    for (const one of met)
      pairs.push({
        one,
        other,
        hasSameNumber: trainNumbers(one.run.train).some((each) => numbers.includes(each)),
      });
  }
  return pairs;
}
