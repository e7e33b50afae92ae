/**
 * Validates the relations between keys of cluster.yaml: security, quorums and counts, unique ids and addresses, and related
 * limits.
 */
import { isLoopback, isWildcardHost, parseAddress } from '../../edge/address.js';
import type { Limits } from '../../server/config/limits.js';
import type { RawCluster } from './schema.js';

export interface CrossDiagnostic {
  readonly path: readonly (string | number)[];
  readonly message: string;
}

export function crossChecks(raw: RawCluster, ackQuorum: number, limits: Limits): CrossDiagnostic[] {
  return [
    ...securityChecks(raw),
    ...countChecks(raw, ackQuorum),
    ...duplicateChecks(raw),
    ...placementChecks(raw),
    ...limitChecks(limits),
  ];
}

const PLAINTEXT =
  'is not a loopback address, and this cluster uses plaintext (insecure: true): use 127.0.0.1, [::1] or localhost, or add a security section (docs/security.md)';

/** Plaintext is allowed only on loopback addresses, which no other machine can reach. */
function securityChecks({ insecure, security, nodes, services }: RawCluster): CrossDiagnostic[] {
  if (insecure === undefined) return security === undefined ? [NEITHER] : authorityChecks(security);
  if (security !== undefined) return [BOTH];
  const checked = (path: CrossDiagnostic['path'], address: string): CrossDiagnostic[] => {
    const host = parseAddress(address)?.host ?? '';
    return isLoopback(host) ? [] : [{ path, message: `${host} ${PLAINTEXT}` }];
  };
  return [
    ...nodes.flatMap((node, index) =>
      (['peer', 'client', 'http'] as const).flatMap((key) => checked(['nodes', index, key], node[key])),
    ),
    ...nodes.flatMap(({ listen }, index) =>
      listen === undefined || isLoopback(listen)
        ? []
        : [{ path: ['nodes', index, 'listen'], message: `${listen} ${PLAINTEXT}` }],
    ),
    ...(services === undefined ? [] : checked(['services', 'client'], services.client)),
  ];
}

const NEITHER: CrossDiagnostic = {
  path: ['security'],
  message:
    'is missing: configure the certificates of the cluster (railkv cert creates them, see docs/security.md), or set insecure: true, on loopback only',
};

const BOTH: CrossDiagnostic = {
  path: ['insecure'],
  message: 'cannot be combined with security: remove one of them',
};

function authorityChecks({ peer, client }: NonNullable<RawCluster['security']>): CrossDiagnostic[] {
  if (peer.ca !== client.ca) return [];
  const message =
    'is also the client CA, so a client could send Raft messages: use a separate CA for nodes (railkv cert ca creates both)';
  return [{ path: ['security', 'peer', 'ca'], message }];
}

function countChecks({ cluster, nodes }: RawCluster, ackQuorum: number): CrossDiagnostic[] {
  const found: CrossDiagnostic[] = [];
  if (cluster.replicas > nodes.length)
    found.push({
      path: ['cluster', 'replicas'],
      message: `${cluster.replicas} replicas of a line need as many nodes, and ${nodes.length} are listed: add nodes or lower it`,
    });
  if (ackQuorum > cluster.replicas)
    found.push({
      path: ['cluster', 'ackQuorum'],
      message: `a sale cannot be on ${ackQuorum} disks when a line has ${cluster.replicas} replicas: use 1 to ${cluster.replicas}`,
    });
  return found;
}

function duplicateChecks({ nodes }: RawCluster): CrossDiagnostic[] {
  const found: CrossDiagnostic[] = [];
  const ids = new Map<string, number>();
  const addresses = new Map<string, string>();
  for (const [index, node] of nodes.entries()) {
    const first = ids.get(node.id);
    if (first !== undefined)
      found.push({
        path: ['nodes', index, 'id'],
        message: `nodes.${first} has the id "${node.id}" too: each node needs a unique id`,
      });
    else ids.set(node.id, index);
    for (const key of ['peer', 'client', 'http'] as const) {
      const place = key === 'http' ? httpPlace(node) : node[key];
      const owner = addresses.get(place);
      const isAnyPort = node[key].endsWith(':0'); // the operating system picks a free port
      if (owner !== undefined)
        found.push({
          path: ['nodes', index, key],
          message: `${owner} has ${node[key]} too: each listener needs its own`,
        });
      else if (!isAnyPort) addresses.set(place, `nodes.${index}.${key}`);
    }
  }
  return found;
}

/** A wildcard or loopback `http` address exists once on each machine, which the host of `peer` identifies. */
function httpPlace({ peer, http }: RawCluster['nodes'][number]): string {
  const [host = '', machine = ''] = [http, peer].map((address) => parseAddress(address)?.host);
  return (isWildcardHost(host) || isLoopback(host)) && !isLoopback(machine) ? `${http} on ${machine}` : http;
}

function placementChecks({ nodes }: RawCluster): CrossDiagnostic[] {
  if (nodes.every((node) => node.placement === undefined)) return [];
  const chosen = nodes.filter((node) => node.placement === true).length;
  if (chosen >= 1 && chosen <= 7) return [];
  const message = `placement: true on ${chosen} nodes: group 0 needs 1 to 7 of them, preferably 3 or 5 (or omit the key on all nodes)`;
  return [{ path: ['nodes'], message }];
}

/**
 * Each row names two limits, of which the first must not exceed the second. Its third element is the explanation in the error
 * message.
 */
const ORDERED: readonly (readonly [keyof Limits, keyof Limits, string])[] = [
  ['inFlightMin', 'inFlightMax', 'the minimum number of requests in progress cannot exceed the maximum'],
  ['deadlineDefault', 'deadlineMax', 'a call without a deadline gets the default, which must be allowed'],
  [
    'queriesPerSecond',
    'queriesBurst',
    'with a burst smaller than one second of queries, the rate could not be reached',
  ],
  ['entryBytes', 'frameBytes', 'a frame to a peer must be able to hold one log entry'],
  ['frameBytes', 'peerMessage', 'a peer must accept the frames that are sent to it'],
  ['entryBytes', 'queuedBytes', "a group's queue must be able to hold the commands of one log entry"],
  ['peerMessage', 'peerQueue', "a peer's send queue must be able to hold one message"],
  ['batchCommands', 'streamCommands', 'a stream must be able to accept one batch'],
];

function limitChecks(limits: Limits): CrossDiagnostic[] {
  const found: CrossDiagnostic[] = [];
  for (const [small, large, why] of ORDERED) {
    if (limits[small] > limits[large])
      found.push({ path: ['limits', small], message: `must not be above limits.${large}: ${why}` });
  }
  if (limits.electionTicks < 3 * limits.heartbeatTicks)
    found.push({
      path: ['limits', 'electionTicks'],
      message:
        'must be at least three times limits.heartbeatTicks: one lost heartbeat must not start an election',
    });
  if (limits.peerHeartbeat * 3 > limits.tick * limits.electionTicks)
    found.push({
      path: ['limits', 'peerHeartbeat'],
      message: 'must fit three times into an election timeout (limits.tick x limits.electionTicks)',
    });
  return found;
}
