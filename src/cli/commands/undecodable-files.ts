/** Finds the files of an installation that cannot be decoded, so that `deploy` names them before a process fails on them. */

import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { field } from '../../env/json.js';
import { filesIn } from '../../ops/deploy/folder-files.js';
import { secretSourcesIn } from '../../ops/local-cluster/cluster-file.js';
import { fareFilesIn } from '../../railway/fares/fare-folder.js';
import { isGtfsFile } from '../../railway/fares/gtfs-fares.js';
import { openFeed } from '../../railway/timetable/feed-source.js';
import { TimetableError } from '../../railway/timetable/finding.js';
import { checkedEncoding, EncodingError, encodingNamed } from '../../text/encoding.js';
import { readKeyFile, readTextFile, TextFileError } from '../../text/text-file.js';

export interface Input {
  readonly kind: 'text' | 'secret' | 'messages' | 'fares' | 'feed';
  readonly path: string;
  /** The encoding that an option names. */
  readonly encoding?: string | undefined;
}

export interface Undecodable {
  readonly path: string;
  /** The file, the line, the cause and the ways out. */
  readonly message: string;
}

/** Leaves out an input that this machine does not have. */
export async function undecodableFiles(inputs: readonly Input[]): Promise<Undecodable[]> {
  const found = new Map<string, Undecodable>();
  for (const input of inputs.filter(({ path }) => existsSync(path)))
    for (const each of await faultsOf(input)) found.set(each.path, each);
  return [...found.values()];
}

async function faultsOf({ kind, path, encoding }: Input): Promise<Undecodable[]> {
  if (kind === 'feed') return await feedFaults(path, encoding);
  if (kind === 'messages')
    return filesIn(path)
      .filter((name) => /(^|\/)(?!readme)\w[^/]*\.txt$/i.test(name))
      .flatMap((name) => textFaults(join(path, name), readTextFile));
  if (kind !== 'fares')
    return textFaults(path, kind === 'secret' ? readKeyFile : () => readTextFile(path, encoding));
  const { files, feedFolders } = fareFilesIn(path);
  const isTable = (file: string): boolean =>
    !/\.(zip|xls.?)$/i.test(file) &&
    (file === path || /\.(csv|tsv|txt)$/i.test(file)) &&
    !(feedFolders.includes(dirname(file)) && isGtfsFile(basename(file)));
  return await undecodableFiles([
    ...files.filter(isTable).map((file): Input => ({ kind: 'text', path: file, encoding })),
    ...[...feedFolders, ...files.filter((file) => /\.zip$/i.test(file))].map(
      (feed): Input => ({ kind: 'feed', path: feed, encoding }),
    ),
  ]);
}

/** Ignores a file that this user may not read, such as the secret of a service. */
function textFaults(path: string, read: (path: string) => string): Undecodable[] {
  try {
    read(path);
  } catch (error) {
    if (error instanceof TextFileError && error.cause instanceof EncodingError)
      return [{ path, message: error.message }];
    if (!(error instanceof TextFileError || (error instanceof Error && 'code' in error))) throw error;
  }
  return [];
}

async function feedFaults(path: string, encoding: string | undefined): Promise<Undecodable[]> {
  using feed = await openFeed(path, encoding).catch((error: unknown) => {
    if (error instanceof TimetableError) return undefined;
    throw error;
  });
  if (feed === undefined) return [];
  const found: Undecodable[] = [];
  for (const file of feed.used) {
    const origin = feed.originOf(file);
    await checkedEncoding(feed.read(file), origin).catch((error: unknown) => {
      if (!(error instanceof EncodingError)) throw error;
      found.push({ path: origin.path, message: `${origin.path}:${error.line}: ${error.message}` });
    });
  }
  return found;
}

/**
 * Lists the files that a cluster file names. The file is not validated, so that it may also be one for `railkv deploy`.
 * @param base The folder of the cluster file.
 */
export function inputsOf(settings: unknown, base: string): Input[] {
  const at = (kind: Input['kind'], path: unknown): Input[] =>
    typeof path === 'string' ? [{ kind, path: resolve(base, path) }] : [];
  const services = field(settings, 'services');
  const timetable = field(field(settings, 'deploy'), 'timetable');
  const [feed, layout, options] = ['feed', 'layout', 'options'].map((key) => field(timetable, key));
  return [
    ...at('fares', field(services, 'fares')),
    ...at('text', field(services, 'rules')),
    ...at('messages', field(services, 'messages')),
    ...secretSourcesIn(settings).flatMap((source) => at('secret', source)),
    ...(typeof feed === 'string'
      ? followedBy([feed, ...(layout ? ['--layout', layout] : []), options].flat().map(String), base)
      : []),
  ];
}

/** Lists the files among the arguments of `railkv timetable follow`, which begin with the feed. */
function followedBy([feed = '', ...rest]: readonly string[], base: string): Input[] {
  const words = rest.flatMap((word) => word.split(/(?<=^--[\w-]+)=/));
  const option = (name: string): string | undefined => words.find((_, at) => words[at - 1] === `--${name}`);
  const named = option('encoding');
  const encoding = named && encodingNamed(named, '--encoding');
  const texts = [option('layout'), option('opens-table')].filter((path) => path !== undefined);
  return [
    { kind: 'feed', path: resolve(base, feed), encoding },
    ...texts.map((path): Input => ({ kind: 'text', path: resolve(base, path), encoding })),
  ];
}
