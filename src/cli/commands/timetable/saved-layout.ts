/** Finds the seat layout with which `railkv start --feed` publishes trains, so that later imports give them the same seats. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { findSeeds } from '../../../ops/launch/seeds.js';
import { type ClusterFile, readClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import { UsageError } from '../../../text/usage-error.js';
import { parseYaml } from '../../../text/yaml-file.js';
import type { Invocation } from '../../invocation.js';
import type { CommonFlags, OptionsOf } from '../../options.js';
import type { feedOptions } from './feed-options.js';

/** The file in the data directory in which `railkv start` saves the feed that it keeps on sale. */
export const WINDOW_FILE = '.window.json';

const schema = z.object({
  feed: z.union([z.literal('sample'), z.object({ layout: z.string().optional() })]),
});

/**
 * Returns the value of --layout, or else the saved layout, or else undefined. A saved layout applies only if the command addresses
 * the nodes of the cluster file, because a trial in the working directory must not change the seats of another cluster.
 * @throws FileError if the saved settings are invalid
 */
export function layoutFor(
  { layout, cluster, config }: CommonFlags & OptionsOf<typeof feedOptions>,
  { terminal, note }: Pick<Invocation, 'terminal' | 'note'>,
): string | undefined {
  if (layout !== undefined) return layout;
  const file = clusterFileIfValid(config);
  const path = file && join(file.places.data, WINDOW_FILE);
  if (file === undefined || path === undefined || !existsSync(path)) return undefined;
  const nodes = file.config.nodes.map(({ client }) => canonical(client));
  const seeds = findSeeds({ cluster, config, env: terminal.env });
  if (!seeds.some((seed) => nodes.includes(canonical(seed)))) return undefined;
  const { feed } = parseYaml(readFileSync(path, 'utf8'), path, schema);
  const saved = feed === 'sample' ? undefined : feed.layout;
  if (saved !== undefined)
    note(`seats: from ${saved}, which railkv start saved; --layout FILE gives others\n`);
  return saved;
}

const canonical = (address: string): string => address.replace(/^localhost:/i, '127.0.0.1:');

/** `railkv start` cannot have run with a cluster file that is missing, or that holds only the client addresses. */
function clusterFileIfValid(config: string | undefined): ClusterFile | undefined {
  try {
    return readClusterFile(config);
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
