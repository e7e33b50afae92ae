/** Runs the join of a node with the real ports, certificates and disk of this machine. */

import { mkdirSync } from 'node:fs';
import { silentLogger } from '../../../env/env.js';
import { PRIVATE_FOLDER } from '../../../env/private-files.js';
import { EXIT } from '../../../proto/exit-codes.js';
import type { NodeAddress } from '../../../server/host/node-config.js';
import { CredentialFiles, credentialsOfNode } from '../../../server/main/credential-files.js';
import { writeKnownCluster } from '../../../server/main/known-cluster.js';
import { certificateProblem } from '../../../server/main/own-entry.js';
import { realEnv } from '../../../server/main/real-env.js';
import { nodeConfig } from '../../../server/main/run-node.js';
import { RailNode } from '../../../server/node.js';
import { LevelDisk } from '../../../store/level/level-disk.js';
import { UsageError } from '../../../text/usage-error.js';
import type { ClusterFile } from '../../local-cluster/cluster-file.js';
import { configOf, type JoinedNode, securityOf } from '../../local-cluster/joined-node.js';
import { requireLocalOnMacos } from '../../local-cluster/platform.js';
import { addressesOf, checkPortsFree, type ListeningNode } from '../../local-cluster/ports.js';
import type { Launcher } from '../launcher.js';
import { type JoinResult, joinCluster } from './join-cluster.js';
import { connectorOf, type JoinRequest } from './join-request.js';

/** @param file The cluster file that lists the node, if any. */
export async function joinNode(
  request: JoinRequest,
  host: Launcher,
  file: ClusterFile | undefined,
): Promise<JoinResult> {
  return await joinCluster({
    ...request,
    connect: connectorOf(request, host),
    version: host.version,
    checkCertificate: (node) => checkCertificate(node, request, file),
    checkPorts: (node) => {
      const own = file?.config.nodes.find(({ id }) => id === node.id) ?? node;
      requireLocalOnMacos(own); // The cluster must not register a node that will refuse to serve.
      return checkPortsFree(addressesOf(own, file === undefined ? (use) => `with --${use}` : undefined), {
        exitCode: EXIT.unavailable,
      });
    },
    makeStore: (joined, directory, peers) => makeStore(request.data, joined, directory, peers, host.version),
    print: (text) => host.terminal.err(`${text}\n`),
    wait: (ms) => host.terminal.pause(ms),
  });
}

/** @throws NodeStartError if the node could not start with its credentials, and UsageError if clients would reject them */
function checkCertificate(
  node: ListeningNode,
  { settings: { certs } }: JoinRequest,
  file: ClusterFile | undefined,
): void {
  const security = certs === undefined ? file?.config.security : securityOf(certs.directory, node.id);
  if (security === undefined || node.client === '') return;
  const config = file?.config ?? { file: '--certs', cluster: { name: certs?.clusterName ?? '' }, nodes: [] };
  const env = { ...realEnv('error', node.id), log: silentLogger };
  const { cert } = new CredentialFiles(env, credentialsOfNode(config, security, node.id)).client.current;
  const problem = certificateProblem(node, cert.toString());
  if (problem !== undefined)
    throw new UsageError(
      `${node.id} did not join, because ${problem}`,
      'run that command where the CAs are, copy the new certificates and keys here, and join again',
    );
}

async function makeStore(
  data: string,
  node: JoinedNode,
  directory: string,
  peers: readonly NodeAddress[],
  version: string,
): Promise<void> {
  const { nodeId, clusterId, logLevel } = node;
  const config = configOf(data, node);
  const own = nodeConfig({ config, nodeId, directory, clusterId, version, environment: process.env });
  mkdirSync(directory, { recursive: true, mode: PRIVATE_FOLDER });
  const nodes = [...own.nodes, ...peers];
  await RailNode.init({
    config: { ...own, nodes },
    env: { ...realEnv(logLevel, nodeId), log: silentLogger },
    disk: new LevelDisk(directory),
  });
  writeKnownCluster(directory, { clusterId, revision: 0, removed: '', nodes });
}
