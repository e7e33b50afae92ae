/**
 * Finds the stored source of a feed. The name alone does not decide that, because feeds without a common line may all have the default
 * name. A feed belongs to the source whose lines it has.
 */
import { createHash } from 'node:crypto';
import type { RailkvClient } from '../../../client/index.js';
import { UsageError } from '../../../text/usage-error.js';
import { openFeed } from '../feed-source.js';
import { TimetableError } from '../finding.js';
import { publishedIds, servedLines } from '../match/match-feed.js';
import { readSource, type SourceOptions } from '../publish/source.js';
import { merged, type Settings } from './settings.js';
import { forgetAdvice, type StoredSource } from './stored-sources.js';

export interface FeedOfSource {
  readonly source: SourceOptions;
  readonly given: Settings;
  readonly isRenamed: boolean;
  /** Returns the number of dates that the import covers if the feed is that of a source. */
  readonly daysOf: (stored: StoredSource) => number;
}

/** Hashes the routes and stops of a feed. @returns an empty string if they cannot be read, which the import then reports */
export async function hashOfCatalogue(path: string): Promise<string> {
  try {
    using feed = await openFeed(path);
    const hash = createHash('sha256');
    for (const file of ['routes.txt', 'stops.txt'])
      if (feed.has(file)) for await (const chunk of feed.read(file)) hash.update(chunk);
    return hash.digest('hex').slice(0, 32);
  } catch (error) {
    if (error instanceof TimetableError) return '';
    throw error;
  }
}

/** One feed can be several sources, if their imports select different lines or modes. */
export const digestOf = (hash: string, { lines }: SourceOptions, { modes = ['rail'] }: Settings): string =>
  JSON.stringify([hash, lines?.toSorted(), modes.toSorted()]);

/**
 * @param candidates The sources that have the import's name, and its railway if it names one.
 * @returns the source, or else the error with which the feed could not be read with a source's settings, if there was one
 * @throws UsageError if the feed has the lines of several sources
 */
export async function recogniseSource(
  client: RailkvClient,
  candidates: readonly StoredSource[],
  feed: FeedOfSource,
  hash: string,
): Promise<{ readonly stored?: StoredSource | undefined; readonly unreadable?: UsageError | undefined }> {
  const { source, given } = feed;
  const unchanged = candidates.filter(
    ({ digest, settings }) => digest === digestOf(hash, source, merged(settings, given)),
  );
  if (unchanged.length === 1) return { stored: unchanged[0] };
  let unreadable: UsageError | undefined;
  const known = new Map<string, ReadonlySet<string>>();
  const linesWith = async (settings: Settings, stored: StoredSource): Promise<ReadonlySet<string>> => {
    const { modes, encoding } = merged(settings, given);
    const { railway, lineBy, numberBy } = settings;
    const options = {
      railway,
      lineBy,
      numberBy,
      modes,
      encoding,
      days: feed.daysOf(stored),
      formerLines: source.lines && stored.lines,
    };
    const key = JSON.stringify(options);
    try {
      if (!known.has(key)) known.set(key, await linesOf(client, feed, options));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      unreadable ??= error;
    }
    return known.get(key) ?? new Set();
  };
  const found: { stored: StoredSource; shared: number }[] = [];
  for (const stored of candidates) {
    const lines = await linesWith(stored.settings, stored);
    const shared = stored.lines.filter((line) => lines.has(line)).length;
    // A feed that is published without a key is not that of a neighbour with a key, although both may have a route 1 on one corridor.
    const isNeighbour =
      shared > 0 && stored.settings.railway !== given.railway && (await linesWith(given, stored)).size > 0;
    if (shared > 0 && !isNeighbour) found.push({ stored, shared });
  }
  // A single line may have moved from one feed to another.
  const mostly =
    found.length > 1 ? found.filter(({ stored, shared }) => 2 * shared > stored.lines.length) : found;
  if (found.length === 0 || mostly.length === 1) return { stored: mostly[0]?.stored, unreadable };
  const ids = found.map(({ stored }) => stored.id);
  throw new UsageError(
    `the feed has the lines of several sources: ${ids.join(', ')}. Nothing was published`,
    `select one with --railway, --line or --mode. If they have become one feed, delete all records but one, as in: ${forgetAdvice(ids.at(-1)!)}`,
  );
}

async function linesOf(
  client: RailkvClient,
  { source, isRenamed }: FeedOfSource,
  options: Partial<SourceOptions>,
): Promise<ReadonlySet<string>> {
  const match = { railway: options.railway, isRenamed, isLookUp: true };
  const published = publishedIds(async () => client, match);
  const plan = await readSource({ ...source, ...options, layout: undefined, published });
  return await servedLines(client.tickets, plan, match);
}
