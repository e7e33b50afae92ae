/** A node that the cluster file names and that was not there when the cluster was made: it joins with --join, and is started by
 *  the file like any other ever after. */

import type { ClusterConfig, ConfiguredNode } from '../../../server/config/cluster-config.js';
import { nodesKnownAt } from '../../../server/main/known-cluster.js';
import { CommandFailed } from '../../output/errors.js';
import { shellWord } from '../../output/shell-word.js';
import { splitSeeds } from '../../seeds.js';
import type { JoinRequest, JoinValues } from '../join/join-options.js';
import { holdsJoinedNode } from '../join/joined-node.js';
import { nextId } from '../join/next-id.js';
import type { ClusterFile } from './cluster-file.js';
import { holdsAnything } from './node-directories.js';
import { operatorSecurity } from './secure-cluster.js';

/** Whether the node's directory is, or is to become, that of a node that joined. */
export function joinsByFile({ places }: ClusterFile, id: string, asked: boolean): boolean {
  const directory = places.directoryOf(id);
  return holdsJoinedNode(directory) || (asked && !holdsAnything(directory));
}

/** The node as the cluster file has it, in the form in which the command line gives one. */
export function readFileJoin(values: JoinValues, file: ClusterFile, node: ConfiguredNode): JoinRequest {
  const { id, peer, client, http, labels } = node;
  const seeds = values.join === undefined ? undefined : splitSeeds(values.join, '--join');
  return {
    data: file.places.directoryOf(id),
    wishes: {
      ...{ id, peer, client, http, labels, certs: undefined },
      ...{ logLevel: file.config.logLevel, clusterFile: file.path },
    },
    seeds,
    securityOf: (host) => operatorSecurity(file, values, host.terminal.env),
  };
}

/** Client addresses of the other nodes, as --join takes them. */
export const othersOf = ({ nodes }: Pick<ClusterConfig, 'nodes'>, id: string): string =>
  nodes
    .filter((node) => node.id !== id)
    .map(({ client }) => client)
    .join(',');

/** Nodes that were written into the cluster file after the cluster was made: they have no directory, and no directory of
 *  another node knows them. The cluster refuses one that it has, or had. */
export function newInFile({ config, places }: ClusterFile): readonly string[] {
  const nodes = config.nodes.map(({ id }) => ({ id, directory: places.directoryOf(id) }));
  const missing = nodes.filter(({ directory }) => !holdsAnything(directory));
  const known = nodes
    .filter((place) => !missing.includes(place))
    .flatMap(({ directory }) => nodesKnownAt(directory));
  return known.length === 0 ? [] : missing.map(({ id }) => id).filter((id) => !known.includes(id));
}

/** Only the operator knows why a node's directory is not there: the next steps name each case. */
export function noDirectory({ config, places }: ClusterFile, id: string, cause: unknown): CommandFailed {
  const file = shellWord(config.file);
  const serve = `railkv serve --config ${file} --node`;
  const others = othersOf(config, id);
  const next = nextId(config.nodes.map((node) => node.id));
  return new CommandFailed('NOT_FOUND', `${id} has no directory: ${places.directoryOf(id)}`, {
    next: [
      'choose one of these',
      `  - the cluster is new: railkv init --config ${file}`,
      ...(others === ''
        ? []
        : [
            `  - ${id} is new in a cluster that runs: ${serve} ${id} --join ${others}`,
            `  - its disk is lost: railkv node decommission ${id} --lost; then name this machine ${next} in ${config.file}, with the addresses it has: ${serve} ${next} --join ${others}`,
          ]),
      '  - the directory was moved: bring it back. A node that begins again empty has forgotten its votes and sales',
    ].join('\n'),
    cause,
  });
}
