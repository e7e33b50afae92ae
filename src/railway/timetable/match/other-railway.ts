/**
 * Prevents an import from mixing its trains with those of another railway that happens to use the same ids. Line ids, line
 * numbers and agencies are not reliable evidence, so a railway is recognised by its stations.
 */
import type { Line, Station } from '../../../client/index.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { plural } from '../../../text/format.js';
import type { PlannedLine } from '../timetable-plan.js';
import type { StationMatcher } from './match-stations.js';
import type { Candidate } from './pairs.js';

const SHOWN = 3;

/** An id that means one station or line in the cluster (`here`) and a different one in the feed. */
interface IdConflict {
  readonly id: string;
  readonly here: string;
  readonly feed: string;
}

export interface Conflicts {
  readonly stations: readonly Candidate<Station, Station>[];
  readonly lines: readonly PlannedLine[];
}

/**
 * A known railway may reuse an id, so a conflict is an error only if the cluster knows too few of the feed's stations.
 * @throws CommandFailed OTHER_RAILWAY, which lists the conflicting ids
 */
export function refuseOtherRailway(
  matcher: StationMatcher,
  known: ReadonlyMap<string, Line>,
  conflicts: Conflicts,
): void {
  const familiar = [...matcher.stations.keys()].filter(
    (code) => matcher.publishedOf(code) !== undefined,
  ).length;
  const stations = conflicts.stations.length < familiar ? [] : conflicts.stations;
  const lines = 2 * familiar > matcher.stations.size ? [] : conflicts.lines;
  if (stations.length + lines.length === 0) return;
  throw refusal(
    stations.map(({ feed, published }) => ({ id: feed.code, here: published.name, feed: feed.name })),
    lines.map(({ line, name }) => ({ id: line, here: known.get(line)?.name ?? '', feed: name })),
  );
}

function refusal(stations: readonly IdConflict[], lines: readonly IdConflict[]): CommandFailed {
  const list = (what: string, taken: readonly IdConflict[]): string[] => {
    const some = taken
      .slice(0, SHOWN)
      .map(({ id, here, feed }) => `${what} ${id} is ${here} in the cluster and ${feed} in the feed`);
    return taken.length > SHOWN ? [...some, `and ${plural(taken.length - SHOWN, `more ${what}`)}`] : some;
  };
  return new CommandFailed(
    'OTHER_RAILWAY',
    `the timetable seems to belong to another railway, and its ids are already in use: ${[...list('station', stations), ...list('line', lines)].join('; ')}. Nothing was published`,
    {
      next: 'pass --railway KEY, to prefix its line and station ids; or, if it is the same railway with new names, pass --renamed',
      metadata: {
        stations: stations.map(({ id }) => id).join(', '),
        lines: lines.map(({ id }) => id).join(', '),
      },
    },
  );
}

/** @param matcher has matched the stations as if they were renamed */
export function refuseRenamed(matcher: StationMatcher): void {
  const renamed = [...matcher.stations.values()].flatMap(({ code, name }) => {
    const published = matcher.publishedOf(code);
    return published === undefined ? [] : [`${name} has the trains of ${published.name}`];
  });
  if (2 * renamed.length <= matcher.stations.size) return;
  throw new CommandFailed(
    'OTHER_RAILWAY',
    `the timetable has none of the cluster's stations, but seems to be a published one with new names and ids: ${renamed.slice(0, SHOWN).join('; ')}. Nothing was published`,
    {
      next: 'pass --renamed if it is the same railway; otherwise pass --railway KEY',
    },
  );
}
