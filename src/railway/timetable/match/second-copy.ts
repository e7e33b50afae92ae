/**
 * Refuses a new railway key or source name for trains that are already published under another. The matcher keeps railways and sources
 * apart, so it would publish such a train a second time, and each seat would be sold twice.
 */
import { CommandFailed } from '../../../text/command-failed.js';
import { plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import { publishedId } from '../stations.js';
import type { TimetablePlan } from '../timetable-plan.js';
import { type MatchedFeed, SUPPLEMENT } from './match-feed.js';
import type { Published } from './published.js';
import { findWitnesses } from './witnesses.js';

/**
 * A key is new while no train of the feed is published with it. No key counts as a key too.
 * @throws CommandFailed ALREADY_PUBLISHED
 */
export async function refuseSecondKey(
  cluster: Published,
  plan: TimetablePlan,
  railway: string | undefined,
): Promise<void> {
  const known = await cluster.lines();
  const prefix = publishedId(railway)('');
  const mayBeOfOtherKey = (line: string): boolean =>
    prefix === '' ? line.includes(':') : !line.startsWith(prefix);
  if (plan.lines.every(({ line }) => known.has(line)) || !known.keys().some(mayBeOfOtherKey)) return;
  const origins = new Map(Iterator.from(plan.runs()).map(({ stops }) => [stops[0]!.name, stops[0]!.station]));
  await cluster.lookUp(origins.keys());
  const calling = new Set<string>();
  const ofOtherKeys = new Set<string>();
  for (const [name, own] of origins)
    for (const { code, lines } of cluster.found(name))
      for (const line of lines) {
        // The ids of a feed may have colons too, but a key is also the prefix of the stations.
        const start = line.slice(0, line.indexOf(':') + 1);
        calling.add(line);
        if (mayBeOfOtherKey(line) && (prefix !== '' || (code.startsWith(start) && !own.startsWith(start))))
          ofOtherKeys.add(line);
      }
  if (ofOtherKeys.size === 0) return;
  // The latest dates count too, because the other key's next import would publish the dates of this one.
  const dates = plan.dates.map(({ date }) => date);
  const runs = [...(await cluster.runs([...calling], dates)), ...(await cluster.runs([...calling]))];
  const same = findWitnesses(
    plan,
    runs.filter(({ cancelled }) => !cancelled),
  ).all.filter(({ sameTermini }) => sameTermini === 2);
  const [first] = same;
  if (first === undefined || same.some(({ summary }) => !ofOtherKeys.has(summary.run.line))) return;
  const { line, train } = first.summary.run;
  const key = /^([^:]+):/.exec(line)?.[1];
  const count = new Set(same.map(({ planned }) => planned.run.train)).size;
  throw new CommandFailed(
    'ALREADY_PUBLISHED',
    `${plural(count, 'train')} of the feed would be published a second time, such as ${train} of line ${line}. Nothing was published`,
    {
      next: `${key === undefined ? 'leave out --railway' : `pass --railway ${shellWord(key)}`} if it is that railway. If another railway lists the same trains, remove them from the feed, or leave out their lines with --line`,
    },
  );
}

/**
 * A source is new while no run around the feed's dates has its name. It is refused if most of its trains are those of another complete
 * feed, because it could neither stop nor amend those runs, and would publish a changed train beside its run.
 * @throws CommandFailed ALREADY_PUBLISHED
 */
export function refuseSecondSource(feed: MatchedFeed, name: string): void {
  if (feed.around.some(({ source }) => source === name)) return;
  const others = feed.published.filter(
    ({ source, cancelled }) => !cancelled && (source ?? SUPPLEMENT) !== SUPPLEMENT,
  );
  if (others.length === 0) return;
  const [ofOthers, dates] = [new Set(others), new Set(others.map(({ run }) => run.date))];
  const compared = [...feed.runs()].filter(({ plan }) => dates.has(plan.run.date));
  const same = compared.flatMap(({ there }) => (there && ofOthers.has(there) ? there : []));
  if (2 * same.length <= compared.length + feed.ambiguous.length) return;
  const { run, source = '' } = same[0]!;
  throw new CommandFailed(
    'ALREADY_PUBLISHED',
    `the source ${name} is new, but the source ${source} has published most of its trains, such as ${run.train} of line ${run.line}. Nothing was published`,
    { next: `pass --source ${shellWord(source)} if it is that feed, or --supplement if it only adds trains` },
  );
}
