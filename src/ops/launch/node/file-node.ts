/**
 * Supports nodes that were added to the cluster file after the cluster was created. Such a node needs --join on its first start.
 * After that it starts from the file like any other node.
 */

import type { ConfiguredNode } from '../../../server/config/store-config.js';
import { nodesKnownAt } from '../../../server/main/known-cluster.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { shellWord } from '../../../text/shell-word.js';
import type { ClusterConfig } from '../../config/cluster-config.js';
import type { ClusterFile } from '../../local-cluster/cluster-file.js';
import { holdsJoinedNode } from '../../local-cluster/joined-node.js';
import { nextId } from '../../local-cluster/next-id.js';
import { holdsAnything } from '../../local-cluster/node-directories.js';
import { splitSeeds } from '../seeds.js';
import type { JoinRequest, JoinValues } from './join-request.js';
import { operatorSecurity } from './secure-cluster.js';

/** True if the node's directory belongs to a joined node, or if it is empty and --join was given (`asked`). */
export function joinsByFile({ places }: ClusterFile, id: string, asked: boolean): boolean {
  const directory = places.directoryOf(id);
  return holdsJoinedNode(directory) || (asked && !holdsAnything(directory));
}

/** Converts the node's entry in the cluster file into the join request that command-line options would produce. */
export function readFileJoin(values: JoinValues, file: ClusterFile, node: ConfiguredNode): JoinRequest {
  const { id, peer, client, http, labels } = node;
  const seeds = values.join === undefined ? undefined : splitSeeds(values.join, '--join');
  return {
    data: file.places.directoryOf(id),
    settings: {
      ...{ id, peer, client, http, labels, certs: undefined },
      ...{ logLevel: file.config.logLevel, clusterFile: file.path },
    },
    seeds,
    securityOf: (host) => operatorSecurity(file, values, host.terminal.env),
  };
}

/** Returns the client addresses of the other nodes, in the format of --join. */
export const othersOf = ({ nodes }: Pick<ClusterConfig, 'nodes'>, id: string): string =>
  nodes
    .filter((node) => node.id !== id)
    .map(({ client }) => client)
    .join(',');

/**
 * Returns the nodes that were added to the cluster file after the cluster was created. They have no directory, and no other
 * node's directory lists them. A wrong guess is safe, because the cluster rejects a join with the id of a current or former
 * member.
 */
export function newInFile({ config, places }: ClusterFile): readonly string[] {
  const nodes = config.nodes.map(({ id }) => ({ id, directory: places.directoryOf(id) }));
  const missing = nodes.filter(({ directory }) => !holdsAnything(directory));
  const known = nodes
    .filter((place) => !missing.includes(place))
    .flatMap(({ directory }) => nodesKnownAt(directory));
  return known.length === 0 ? [] : missing.map(({ id }) => id).filter((id) => !known.includes(id));
}

/**
 * Builds the error for a node without a directory. railkv cannot know the cause, so the error gives a next step for each possible
 * cause.
 */
export function missingDirectoryError(
  { config, places }: ClusterFile,
  id: string,
  cause: unknown,
): CommandFailed {
  const file = shellWord(config.file);
  const serve = `railkv serve --config ${file} --node`;
  const others = othersOf(config, id);
  const next = nextId(config.nodes.map((node) => node.id));
  return new CommandFailed('NOT_FOUND', `${id} has no directory: ${places.directoryOf(id)}`, {
    next: [
      'choose one of these',
      `  - its directory is elsewhere: set dataDirectory in ${config.file}, or copy the directory that railkv init created for ${id}`,
      `  - the cluster is new, and no machine has a directory of it yet: railkv init --config ${file}`,
      ...(others === ''
        ? []
        : [
            `  - ${id} joined with --data: railkv serve --data DIR`,
            `  - ${id} is new in a running cluster: ${serve} ${id} --join ${others}`,
            `  - its disk is lost: railkv node decommission ${id} --lost; then rename the node to ${next} in ${config.file}, keeping its addresses, and run: ${serve} ${next} --join ${others}`,
          ]),
      '  - the directory was moved: move it back. A node that restarts empty has lost its votes and sales',
    ].join('\n'),
    cause,
  });
}
