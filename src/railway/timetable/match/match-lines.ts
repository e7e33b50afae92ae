/**
 * Finds the published line for each line of a feed, so that new dates stay on the lines that exist. Each line costs a Raft group
 * that can never be removed, and fare tables refer to lines.
 */
import type { Line, StopTime } from '../../../client/index.js';
import { groupBy } from '../group-by.js';
import type { PlannedLine, TimetablePlan } from '../timetable-plan.js';
import { TrainLines } from '../train-lines.js';
import type { StationMatcher } from './match-stations.js';
import { freeId, Pairs } from './pairs.js';
import type { Witnesses } from './witnesses.js';

export interface MatchedLines {
  /** The published id of each line of the feed, including new lines. */
  readonly idOf: ReadonlyMap<string, string>;
  /**
   * The published lines that belong to the feed, each with the feed's lines that have its trains. A run on any other line is never
   * amended or cancelled, because it may belong to another railway.
   */
  readonly owners: ReadonlyMap<string, readonly string[]>;
  /** The feed's lines whose id belongs to a published line that has none of their stations. */
  readonly conflicts: readonly PlannedLine[];
}

/** A line without a name is named after its id, so that name is no further evidence. */
const hasName = ({ line, name }: Pick<Line, 'line' | 'name'>): boolean =>
  line !== name && !line.endsWith(`:${name}`);

const isHashed = (line: string): boolean => TrainLines.of(line.slice(line.indexOf(':') + 1)) !== undefined;

/** Whether a line of the feed is certainly the published line with its id, so that no trains are needed as evidence. */
export const isUnchangedLine = (line: PlannedLine, known: ReadonlyMap<string, Line>): boolean =>
  isHashed(line.line) || (hasName(line) && known.get(line.line)?.name === line.name);

export async function matchLines(
  plan: TimetablePlan,
  known: ReadonlyMap<string, Line>,
  stations: StationMatcher,
  witnesses: Witnesses,
): Promise<MatchedLines> {
  const { votes, isRecognised } = countVotes(witnesses, stations);
  const evidence = plan.lines.flatMap(({ line: feed, name, stations: at }) => {
    const shared = groupBy(at, ({ code }) => stations.publishedOf(code)?.lines ?? []);
    const cast = votes.get(feed) ?? [];
    const byLine = groupBy(cast, (line) => [line]);
    return [...shared].map(([published, { length }]) => ({
      feed,
      published,
      byId: feed === published,
      byName: length > 1 && hasName({ line: feed, name }) && known.get(published)?.name === name,
      byTrains: byLine.has(published) && isRecognised(published),
      share: cast.filter((line) => line === published).length / Math.max(1, cast.length),
    }));
  });
  const pairs = new Pairs<string, string>();
  // The id of a line of --line-by train:N is computed from the train numbers, so it is never replaced.
  for (const { line } of plan.lines) if (isHashed(line)) pairs.add({ feed: line, published: line });
  pairs.settle(evidence.filter(({ byId, byName, byTrains }) => byId && byName && byTrains));
  pairs.settle(evidence.filter(({ byName, byTrains, share }) => byName && byTrains && share > 0.5));
  pairs.settle(
    evidence.filter(({ byId, byName, byTrains, share }) => byId && (byName || (byTrains && share >= 0.5))),
  );
  pairs.settle(
    evidence.filter(({ byTrains, share }) => byTrains && share > 0.5),
    ({ feed, share }) => 1 / (share * (votes.get(feed)?.length ?? 1)),
  );
  pairs.settle(evidence.filter(({ byName }) => byName));
  pairs.settle(evidence.filter(({ byId }) => byId));
  const kept = [...pairs.ofFeed].filter(([feed, published]) => feed === published).length;
  const hasKeptIds = 2 * kept >= pairs.ofFeed.size;
  // Among lines that are equally likely, any will do, because the runs are matched regardless of their lines.
  if (!hasKeptIds)
    for (const each of evidence) if (each.byTrains && pairs.open([each]).length > 0) pairs.add(each);
  const unmatched = plan.lines.filter(({ line }) => !pairs.ofFeed.has(line));
  const conflicts = unmatched.filter(({ line }) => known.has(line) && !pairs.ofPublished.has(line));
  const ownIds = new Set(plan.lines.map(({ line }) => line));
  for (const { line } of unmatched) {
    const isTaken = (id: string): boolean =>
      pairs.ofPublished.has(id) ||
      (id === line ? known.has(id) && !hasKeptIds : known.has(id) || ownIds.has(id));
    pairs.add({ feed: line, published: await freeId(line, isTaken) });
  }
  if (hasKeptIds)
    pairs.settle(
      plan.idleLines.filter((line) => known.has(line)).map((line) => ({ feed: line, published: line })),
    );
  const owners = new Map([...pairs.ofPublished].map(([published, feed]) => [published, [feed]]));
  for (const { feed, published, byTrains } of evidence)
    if (byTrains && !pairs.ofPublished.has(published)) owners.getOrInsert(published, []).push(feed);
  return { idOf: pairs.ofFeed, owners, conflicts };
}

/** @returns for each line of the feed, the published line of each of its witnesses, and whether the feed has most trains of a line */
function countVotes(
  { all, trains }: Witnesses,
  stations: StationMatcher,
): {
  votes: ReadonlyMap<string, readonly string[]>;
  isRecognised: (line: string) => boolean;
} {
  // A published run keeps the name that its terminus had at the time.
  const isCalled = (stop: StopTime | undefined, name: string): boolean => {
    const { name: present, also = [] } = stations.publishedOf(stop?.station ?? '') ?? {};
    return name === present || also.includes(name);
  };
  const credible = all.filter(
    ({ planned: { stops }, summary, sameTermini, hasSameNumber }) =>
      sameTermini + Number(hasSameNumber) > 1 ||
      (isCalled(stops[0], summary.fromName) && isCalled(stops.at(-1), summary.toName)),
  );
  // Among trains with the same times, those with the same number are meant.
  const meant = [...groupBy(credible, ({ planned }) => [planned]).values()].flatMap((same) =>
    same.some(({ hasSameNumber }) => hasSameNumber)
      ? same.filter(({ hasSameNumber }) => hasSameNumber)
      : same,
  );
  const recognised = new Set(meant.map(({ summary }) => summary));
  // One shared train does not show that a line is the feed's, because two railways may both list a through train.
  const balance = new Map<string, number>();
  for (const each of trains)
    balance.set(each.run.line, (balance.get(each.run.line) ?? 0) + (recognised.has(each) ? 1 : -1));
  const byLine = groupBy(meant, ({ planned }) => [planned.run.line]);
  return {
    votes: new Map([...byLine].map(([line, cast]) => [line, cast.map(({ summary }) => summary.run.line)])),
    isRecognised: (line) => (balance.get(line) ?? 0) > 0,
  };
}
