/**
 * Finds the seed addresses, which the client contacts first, in --cluster, RAILKV_CLUSTER or the cluster file. The file's nodes are
 * followed by the members that joined later. Only `serve` and `start` validate the whole file.
 */
import { existsSync } from 'node:fs';
import { field } from '../../env/json.js';
import { InputError } from '../../text/file-error.js';
import { UsageError } from '../../text/usage-error.js';
import { readYamlFile } from '../../text/yaml-source.js';
import { clusterPathsOf, DEFAULT_CONFIG } from '../local-cluster/data-directory.js';
import { unlistedNodes } from '../local-cluster/unlisted-nodes.js';

export interface SeedSource {
  readonly cluster: string | undefined;
  readonly config: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/**
 * @returns Client addresses as host:port.
 * @throws UsageError if no source provides any.
 */
export function findSeeds(source: SeedSource): string[] {
  if (source.cluster !== undefined) return splitSeeds(source.cluster, '--cluster');
  if (source.config === undefined) {
    const fromEnv = source.env['RAILKV_CLUSTER'];
    if (fromEnv !== undefined && fromEnv !== '') return splitSeeds(fromEnv, 'RAILKV_CLUSTER');
  }
  const path = source.config ?? DEFAULT_CONFIG;
  if (!existsSync(path)) {
    throw new UsageError(
      source.config === undefined
        ? `no cluster address was given, and there is no ${DEFAULT_CONFIG} in this directory`
        : `there is no file ${path}`,
      'name the nodes with --cluster 127.0.0.1:7201,127.0.0.1:7202, or the cluster file with --config PATH',
    );
  }
  return seedsOfFile(path);
}

export const isHostAndPort = (text: string): boolean => /^(\[[0-9a-fA-F:]+\]|[^\s:[\]]+):\d{1,5}$/.test(text);

/**
 * @param where The option or variable that `text` came from, for the error message.
 * @throws UsageError if an address is not host:port.
 */
export function splitSeeds(text: string, where: string): string[] {
  const seeds = text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
  const bad = seeds.find((seed) => !isHostAndPort(seed));
  if (seeds.length === 0 || bad !== undefined) {
    throw new UsageError(
      `'${bad ?? text}' in ${where} is not a valid host:port`,
      `write client addresses as ${where.startsWith('--') ? `${where} ` : `${where}=`}127.0.0.1:7201,127.0.0.1:7202`,
    );
  }
  return seeds;
}

function seedsOfFile(path: string): string[] {
  const next = `check the cluster file ${path}, or name the nodes with --cluster host:port,...`;
  let document: unknown;
  try {
    document = readYamlFile(path);
  } catch (error) {
    if (error instanceof InputError) throw new UsageError(error.message, next);
    throw error;
  }
  const nodes = field(document, 'nodes');
  const listed = (Array.isArray(nodes) ? nodes : []).flatMap((node) => {
    const [id, client] = [field(node, 'id'), field(node, 'client')];
    return typeof client === 'string' ? [{ id: typeof id === 'string' ? id : '', client }] : [];
  });
  if (listed.length === 0) throw new UsageError(`${path} lists no node with a client address`, next);
  const data = field(document, 'dataDirectory');
  const joined = typeof data === 'string' ? unlistedNodes(clusterPathsOf(path, data), listed) : [];
  return [...new Set([...listed, ...joined].map(({ client }) => client))];
}
