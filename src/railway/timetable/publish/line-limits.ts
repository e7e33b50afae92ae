/**
 * Checks a timetable against the cluster's limits on railway lines before any line is registered. Registration cannot be undone,
 * because lines are never removed and Raft groups are never merged. The limits on a single run are checked while the feed is read.
 */
import type { Line, RailkvClient } from '../../../client/index.js';
import { GROUPS_MAX, STATIONS_PER_LINE_MAX } from '../../../rules/cluster/placement-limits.js';
import { UsageError } from '../../../text/usage-error.js';
import { Published } from '../match/published.js';
import { publishedId } from '../stations.js';
import type { TimetablePlan } from '../timetable-plan.js';
import { TRAIN_LINES_MAX, TrainLines } from '../train-lines.js';

/** An import creates more lines than this only if --line-by or --lines-per-group is given. */
export const UNCONFIRMED_LINES_MAX = 1_000;
/** The Raft groups that hold no railway line: group 0 (cluster metadata) and the first group of key-value data. */
const SYSTEM_GROUPS = 2;
const SUGGESTED_LINES_MIN = 8;
/**
 * A suggested --line-by value keeps each line below this many stations, which leaves room for those of other dates and later
 * feeds.
 */
const SUGGESTED_STATIONS_MAX = 0.75 * STATIONS_PER_LINE_MAX;

export interface ExceededLimit {
  readonly limit: 'STATIONS_PER_LINE' | 'GROUPS' | 'NEW_LINES';
  readonly message: string;
  readonly next: string;
}

export interface LimitOptions {
  /** The value of --line-by, if the user gave one. */
  readonly lineBy?: string | undefined;
  /** The value of --lines-per-group, if the user gave one. */
  readonly linesPerGroup?: number | undefined;
  readonly railway?: string | undefined;
}

/**
 * Like `exceededLimits`, but counts the lines and stations that the cluster already has.
 * @throws RailkvError if the cluster does not respond
 */
export async function exceededInCluster(
  client: RailkvClient,
  plan: TimetablePlan,
  options: LimitOptions,
): Promise<ExceededLimit[]> {
  const known = await client.tickets.lines();
  const registered = new Map(known.map(({ line, stations = 0 }) => [line, stations]));
  const earlier = new Map<string, number>();
  const cluster = new Published(client.tickets);
  for (const { line, stations } of plan.lines) {
    const count = registered.get(line) ?? 0;
    if (count === 0 || count + stations.length <= STATIONS_PER_LINE_MAX) continue;
    await cluster.lookUp(stations.map(({ code }) => code));
    const shared = stations.filter(({ code }) => cluster.station(code)?.lines.includes(line)).length;
    earlier.set(line, count - shared);
  }
  return exceededLimits(plan, options, known, earlier);
}

/**
 * @param known The lines that the cluster has.
 * @param earlier For a line, the number of its registered stations that the plan does not have.
 */
export function exceededLimits(
  plan: TimetablePlan,
  { lineBy, linesPerGroup = 1, railway }: LimitOptions,
  known: readonly Line[] = [],
  earlier: ReadonlyMap<string, number> = new Map(),
): ExceededLimit[] {
  const knownIds = new Set(known.map(({ line }) => line));
  const added = plan.lines.filter(({ line }) => !knownIds.has(line)).length;
  // This is an estimate, because lines may share groups by default, and an existing range may take or separate new lines.
  const groups = Math.ceil(added / linesPerGroup);
  const crowded = plan.lines
    .map(({ line, stations }) => ({ line, stations: stations.length + (earlier.get(line) ?? 0) }))
    .filter(({ stations }) => stations > STATIONS_PER_LINE_MAX);
  const regroup = (): string => {
    const inUse = groupingInUse(known, railway);
    const isFull = crowded.some(({ line }) => inUse?.all().map(publishedId(railway)).includes(line));
    const lines = inUse !== undefined && !isFull ? inUse : suggestTrainLines(plan, inUse && 2 * inUse.count);
    return `pass --line-by ${lines.lineBy} to spread its trains over ${lines.count} lines by their numbers`;
  };
  const exceeded: ExceededLimit[] = [];
  const [first, ...others] = crowded;
  if (first !== undefined)
    exceeded.push({
      limit: 'STATIONS_PER_LINE',
      message: `line ${first.line} would have ${first.stations} stations, and a line has at most ${STATIONS_PER_LINE_MAX}${others.length === 0 ? '' : ` (${others.length} more lines have too many)`}`,
      next: regroup(),
    });
  if (SYSTEM_GROUPS + new Set(known.map(({ group }) => group)).size + groups > GROUPS_MAX)
    exceeded.push({
      limit: 'GROUPS',
      message: `the ${added} new lines need ${groups} Raft groups, and a cluster has at most ${GROUPS_MAX}`,
      next: regroup(),
    });
  else if (lineBy === undefined && groups > UNCONFIRMED_LINES_MAX)
    exceeded.push({
      limit: 'NEW_LINES',
      message: `the feed has ${added} routes that would each become a line, and lines cannot be merged later. An import creates so many only if --line-by is given`,
      next: `${regroup()}; or pass --line-by route to create all ${added} lines`,
    });
  return exceeded;
}

/** @throws UsageError for the first of the limits, if there is one */
export function refuseIfExceeded([first]: readonly ExceededLimit[]): void {
  if (first !== undefined) throw new UsageError(`${first.message}. Nothing was published`, first.next);
}

function groupingInUse(known: readonly Line[], railway: string | undefined): TrainLines | undefined {
  const prefix = publishedId(railway)('');
  return known
    .flatMap(({ line }) => (line.startsWith(prefix) ? (TrainLines.of(line.slice(prefix.length)) ?? []) : []))
    .sort((a, b) => b.count - a.count)[0];
}

/** Returns the grouping with the fewest lines, in powers of two, that keeps every line well within its limit of stations. */
export function suggestTrainLines(plan: TimetablePlan, countMin = SUGGESTED_LINES_MIN): TrainLines {
  const trains = new Map<string, Set<string>>();
  for (const { run, stops } of plan.runs())
    addAll(
      trains,
      run.train,
      stops.map(({ station }) => station),
    );
  for (let count = countMin; count < TRAIN_LINES_MAX; count *= 2) {
    const grouping = new TrainLines(count);
    const lines = new Map<string, Set<string>>();
    for (const [train, stations] of trains) addAll(lines, grouping.lineOf(train), stations);
    if ([...lines.values()].every(({ size }) => size <= SUGGESTED_STATIONS_MAX)) return grouping;
  }
  return new TrainLines(TRAIN_LINES_MAX);
}

function addAll(sets: Map<string, Set<string>>, key: string, values: Iterable<string>): void {
  const set = sets.getOrInsertComputed(key, () => new Set<string>());
  for (const value of values) set.add(value);
}
