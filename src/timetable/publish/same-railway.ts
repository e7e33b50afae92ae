/**
 * Prevents an import from mixing its trains with those of another railway that happens to use the same ids. Line ids, line
 * numbers and agencies are not reliable evidence, so a railway is recognised by the names of its stations.
 */

import type { LineRegistration, RailkvClient, Station, StationLines } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { isAlike } from '../../proto/station-names.js';
import { CommandFailed } from '../../text/command-failed.js';
import { plural } from '../../text/format.js';
import { publishedId } from '../stations.js';

/** The maximum number of stations that the placement driver accepts in one lookup. */
const STATIONS_PER_QUESTION = 64;
const QUESTIONS_IN_FLIGHT = 8;
const SHOWN = 3;

/** An id that means one station or line in the cluster (`here`) and a different one in the feed. */
interface IdConflict {
  readonly id: string;
  readonly here: string;
  readonly feed: string;
}

export interface RailwayOptions {
  /** The prefix of the railway's ids (--railway), if it has one. */
  readonly railway?: string | undefined;
  /** True if the user confirmed that the feed's lines and stations are the cluster's existing ones under new names (--renamed). */
  readonly isRenamed?: boolean;
}

/** The earlier line ids and station names under which the cluster may know this railway. */
export interface FormerNames {
  /**
   * Lines in the cluster that are not in the timetable but call at its stations. They may be the timetable's own lines under
   * earlier ids.
   */
  readonly lines: readonly string[];
  /**
   * For each station that the timetable renames, the name that it has in the cluster, by station code. That name is kept as an
   * alias, because people still type it.
   */
  readonly names: ReadonlyMap<string, string>;
}

const NOTHING: FormerNames = { lines: [], names: new Map() };

/**
 * @throws CommandFailed OTHER_RAILWAY, which lists the conflicting ids
 * @throws RailkvError if a lookup fails
 */
export async function checkRailway(
  client: RailkvClient,
  lines: readonly LineRegistration[],
  { railway, isRenamed = false }: RailwayOptions = {},
): Promise<FormerNames> {
  const known = new Map((await client.tickets.lines()).map(({ line, name }) => [line, name]));
  if (known.size === 0) return NOTHING;
  const stations = new Map(lines.flatMap((line) => line.stations.map((station) => [station.code, station])));
  const found = await findStations(client, [...stations.values()]);
  const taken = { stations: takenStations(lines, stations, found), lines: takenLines(lines, known, found) };
  if (!isRenamed && taken.stations.length + taken.lines.length > 0)
    throw refusal(taken.stations, taken.lines);
  const there = [...stations.values()].flatMap((station) => linesAt(found, station));
  const [own, prefix] = [new Set(lines.map(({ line }) => line)), publishedId(railway)('')];
  const names = [...stations.values()].flatMap(({ code, name }): [string, string][] => {
    const held = ownerOf(found, code)?.station?.name ?? name;
    return held === name ? [] : [[code, held]];
  });
  return {
    lines: [...new Set(there)].filter((line) => !own.has(line) && line.startsWith(prefix)),
    names: new Map(names),
  };
}

/** Looks up each station in the cluster by both its code and its name. The results are keyed by the station's code. */
export async function findStations(
  client: RailkvClient,
  stations: readonly Station[],
): Promise<ReadonlyMap<string, readonly StationLines[]>> {
  const asked = [...new Set(stations.flatMap(({ code, name }) => [code, name]))];
  const questions: string[][] = [];
  for (let at = 0; at < asked.length; at += STATIONS_PER_QUESTION)
    questions.push(asked.slice(at, at + STATIONS_PER_QUESTION));
  const answers = new Map<string, StationLines[]>();
  await inParallel(questions, QUESTIONS_IN_FLIGHT, async (question) => {
    for (const answer of await client.tickets.stations(question, { read: 'linearizable' }))
      if (answer.station !== undefined)
        answers.set(answer.asked, [...(answers.get(answer.asked) ?? []), answer]);
  });
  return new Map(
    stations.map(({ code, name }) => [code, [...(answers.get(code) ?? []), ...(answers.get(name) ?? [])]]),
  );
}

type Found = ReadonlyMap<string, readonly StationLines[]>;

/** Returns the lines in the cluster that call at this station. Only lookup results with a similar name count. */
const linesAt = (found: Found, { code, name }: Station): readonly string[] =>
  (found.get(code) ?? []).flatMap((each) =>
    each.station !== undefined && isAlike(each.station.name, name) ? each.lines : [],
  );

/** Returns the lookup result for the station that has exactly this code. */
export const ownerOf = (found: Found, code: string): StationLines | undefined =>
  found.get(code)?.find(({ station }) => station?.code === code);

/**
 * Returns the station codes that conflict, because they have a different name in the cluster than in the feed. A station counts
 * as renamed, and not as a conflict, if two conditions hold: most other stations have the same name in both, and the same line
 * calls at this code in both.
 */
function takenStations(
  lines: readonly LineRegistration[],
  stations: ReadonlyMap<string, Station>,
  found: Found,
): readonly IdConflict[] {
  const other: (IdConflict & { readonly lines: readonly string[] })[] = [];
  let same = 0;
  for (const { code, name } of stations.values()) {
    const owner = ownerOf(found, code);
    if (owner?.station === undefined) continue;
    if (isAlike(owner.station.name, name)) same += 1;
    else other.push({ id: code, here: owner.station.name, feed: name, lines: owner.lines });
  }
  if (other.length >= same) return other;
  const callsAt = new Set(lines.flatMap((line) => line.stations.map(({ code }) => `${line.line}\n${code}`)));
  return other.filter((each) => !each.lines.some((line) => callsAt.has(`${line}\n${each.id}`)));
}

/**
 * Returns the lines whose id exists in the cluster but shares no station with the timetable's line. If the cluster knows most of
 * the timetable's stations, there is no conflict, because the railway has only renumbered its lines.
 */
function takenLines(
  lines: readonly LineRegistration[],
  known: ReadonlyMap<string, string>,
  found: Found,
): readonly IdConflict[] {
  const stations = new Map(lines.flatMap((line) => line.stations.map((station) => [station.code, station])));
  const familiar = [...stations.values()].filter((station) => linesAt(found, station).length > 0).length;
  if (2 * familiar > stations.size) return [];
  return lines
    .filter(
      ({ line, stations: at }) =>
        known.has(line) && !at.some((station) => linesAt(found, station).includes(line)),
    )
    .map(({ line, name }) => ({ id: line, here: known.get(line) ?? '', feed: name }));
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
      next: 'pass --railway KEY in every import of this railway, to prefix its line and station ids; or, if it is the same railway with new names, pass --renamed',
      metadata: {
        stations: stations.map(({ id }) => id).join(', '),
        lines: lines.map(({ id }) => id).join(', '),
      },
    },
  );
}
