/**
 * Reads and writes node.json, which a joining or joined node keeps in its data directory. It holds the settings that other nodes
 * take from the cluster file. It is written before the join request is sent, so that a retry uses the same identity.
 */

import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { parseJson } from '../../env/json.js';
import { DEFAULT_LIMITS } from '../../server/config/limits.js';
import type { ConfiguredSecurity } from '../../server/config/store-config.js';
import { LOG_LEVELS } from '../../server/config/store-config.js';
import { readIfThere, writeDurably } from '../../server/main/durable-file.js';
import { UsageError } from '../../text/usage-error.js';
import type { ClusterConfig } from '../config/cluster-config.js';
import { entriesOf } from './node-directories.js';

const shape = z.object({
  /**
   * The progress of the join.
   * - `asking`: the request may have been sent, so the cluster may have registered the node.
   * - `entered`: the cluster has registered the node, but its store does not exist yet.
   * - `made`: the store is complete.
   */
  phase: z.enum(['asking', 'entered', 'made']),
  joinId: z.string().min(1),
  nodeId: z.string(),
  /** Empty in the phase `asking`. */
  clusterId: z.string(),
  peer: z.string(),
  client: z.string(),
  http: z.string(),
  labels: z.record(z.string(), z.string()),
  /** Present if the cluster uses TLS: the directory of the node's certificates, and the cluster name in them. */
  certs: z.object({ directory: z.string(), clusterName: z.string() }).optional(),
  logLevel: z.enum(LOG_LEVELS),
  replicas: z.int(),
  ackQuorum: z.int(),
  /** The cluster file that lists the node, if there is one. The node then takes its certificates and limits from that file. */
  clusterFile: z.string().optional(),
});

export type JoinedNode = Readonly<z.infer<typeof shape>>;

const FILE = 'node.json';

export const holdsJoinedNode = (data: string): boolean => existsSync(join(data, FILE));

export const storeOf = (data: string, node: Pick<JoinedNode, 'nodeId'>): string => join(data, node.nodeId);

/**
 * @returns undefined if the directory is empty or missing
 * @throws UsageError if node.json is invalid, or if the directory has other files but no node.json
 */
export function readJoinedNode(data: string): JoinedNode | undefined {
  const path = join(data, FILE);
  const text = readIfThere(path);
  if (text === undefined) {
    const strange = entriesOf(data).find((name) => name !== 'lost+found' && name !== `${FILE}.new`);
    if (strange === undefined) return undefined;
    throw new UsageError(
      `${data} is not empty (${strange}), and it does not belong to a joined node`,
      'a new node needs an empty directory: pass another one with --data',
    );
  }
  const read = shape.safeParse(parseJson(text));
  if (read.success) return read.data;
  throw new UsageError(
    `${path} is corrupt or was edited`,
    'restore the original file; if the directory is lost, join as a new node with an empty directory',
  );
}

export function writeJoinedNode(data: string, node: JoinedNode): void {
  mkdirSync(data, { recursive: true });
  writeDurably(join(data, FILE), `${JSON.stringify(node, undefined, 2)}\n`);
}

/** Deletes node.json after the cluster has rejected the join. The node has no store at that point. */
export function forgetJoinedNode(data: string): void {
  rmSync(join(data, FILE), { force: true });
}

/** Converts the node's settings into the configuration that a cluster file would give. */
export function configOf(data: string, node: JoinedNode): ClusterConfig {
  const { nodeId, peer, client, http, labels, certs } = node;
  return {
    file: join(data, FILE),
    cluster: {
      name: certs?.clusterName ?? node.clusterId,
      replicas: node.replicas,
      ackQuorum: node.ackQuorum,
    },
    security: certs && securityOf(certs.directory, nodeId),
    dataDirectory: data,
    logLevel: node.logLevel,
    nodes: [{ id: nodeId, peer, client, http, labels, placement: false }],
    limits: DEFAULT_LIMITS,
    services: undefined,
    web: undefined,
    brand: undefined,
    backup: undefined,
  };
}

/** Returns the paths of the node's credentials, using the file names that `railkv cert` gives them. */
export function securityOf(certs: string, nodeId: string): ConfiguredSecurity {
  const tls = (use: 'peer' | 'client') => ({
    ca: join(certs, `${use}-ca.crt`),
    cert: join(certs, `${nodeId}.${use}.crt`),
    key: join(certs, `${nodeId}.${use}.key`),
  });
  const tokens = join(certs, 'token.pub');
  return { peer: tls('peer'), client: tls('client'), ...(existsSync(tokens) ? { tokens } : {}) };
}
