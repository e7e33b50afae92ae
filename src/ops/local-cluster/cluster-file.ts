/** Reads and validates the cluster file for the commands that run nodes. Validation errors become usage errors. */

import { resolve } from 'node:path';
import { cacheSizeOf } from '../../server/config/cache-size.js';
import { type ConfiguredNode, findNode } from '../../server/config/store-config.js';
import { processMemory } from '../../server/main/process-memory.js';
import { readTextFile, TextFileError } from '../../text/text-file.js';
import { UsageError } from '../../text/usage-error.js';
import { type ClusterConfig, parseClusterConfig } from '../config/cluster-config.js';
import { ConfigError } from '../config/config-error.js';
import { namedFilesOf } from '../config/named-files.js';
import { type ClusterPaths, clusterPathsOf, DEFAULT_CONFIG } from './data-directory.js';

export interface ClusterFile {
  readonly path: string;
  readonly config: ClusterConfig;
  readonly places: ClusterPaths;
}

/**
 * @param option The value of --config, if it was given.
 * @throws UsageError that lists every problem with its line and column
 */
export function readClusterFile(option: string | undefined): ClusterFile {
  const path = resolve(option ?? DEFAULT_CONFIG);
  const shown = option ?? DEFAULT_CONFIG;
  try {
    const config = parseClusterConfig(readTextFile(shown), shown);
    return { path, config, places: clusterPathsOf(path, config.dataDirectory) };
  } catch (error) {
    if (error instanceof TextFileError)
      throw new UsageError(
        error.message,
        'pass the cluster file with --config PATH; docs/configuration.md has an example',
      );
    if (error instanceof ConfigError) throw new UsageError(error.message, `correct ${shown}`);
    throw error;
  }
}

/** @throws UsageError when the file lists no such node */
export function nodeOf({ config }: ClusterFile, id: string): ConfiguredNode {
  const node = findNode(config, id);
  if (node === undefined) {
    throw new UsageError(
      `${config.file} lists no node '${id}'`,
      `use one of ${config.nodes.map((each) => each.id).join(', ')}; a node that joined later starts from its data directory: railkv serve --data DIR`,
    );
  }
  return node;
}

/** Lists the sources of the secrets that a cluster file names, as they are written. The file need not be valid. */
export const secretSourcesIn = (settings: unknown): string[] =>
  (['services', 'web', 'backup'] as const)
    .flatMap((section) => namedFilesOf(settings as ClusterConfig, section))
    .flatMap(({ isSecret, source }) => (isSecret ? source : []));

/** Hides the path of each secret file, because the value may be the secret itself, entered by mistake. */
export function withoutSecretSources(config: ClusterConfig): ClusterConfig {
  const copy = structuredClone(config);
  for (const { key, isSecret, variable } of [
    ...namedFilesOf(config, 'services'),
    ...namedFilesOf(config, 'web'),
    ...namedFilesOf(config, 'backup'),
  ]) {
    const section = key
      .slice(0, -1)
      .reduce<object>((value, part) => Reflect.get(value, part) as object, copy);
    if (isSecret && variable === undefined) Reflect.set(section, key.at(-1) ?? '', '[file]');
  }
  return copy;
}

/** Returns the memory of this process, and the cache size that one node of the file, or each node, would choose with it. */
export function cacheSizesOf(file: ClusterFile, nodeId: string | undefined) {
  const memory = processMemory();
  const nodes = nodeId === undefined ? file.config.nodes : [nodeOf(file, nodeId)];
  return { memory, sizes: nodes.map(({ id }) => ({ nodeId: id, ...cacheSizeOf(file.config, id, memory) })) };
}
