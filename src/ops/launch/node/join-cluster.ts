/**
 * Joins a new node to a running cluster. The node generates a join id, asks any member to register it in the placement driver
 * (group 0), and creates its store.
 *
 * Each step is persisted in node.json before the next begins. Running the same command again therefore resumes an interrupted
 * join, and a node that has already served never restarts with an empty store.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import { EXIT, exitCodeOfReason } from '../../../proto/exit-codes.js';
import { VERSIONS } from '../../../proto/versions.js';
import type { NodeAddress } from '../../../server/host/node-config.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import {
  forgetJoinedNode,
  type JoinedNode,
  readJoinedNode,
  storeOf,
  writeJoinedNode,
} from '../../local-cluster/joined-node.js';
import { nextId } from '../../local-cluster/next-id.js';
import type { ListeningNode } from '../../local-cluster/ports.js';

/** The node's settings from the command line. A setting is undefined if it was omitted, which is allowed on later starts. */
export interface NodeSettings {
  readonly id: string | undefined;
  readonly peer: string | undefined;
  readonly client: string | undefined;
  readonly http: string | undefined;
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly certs: JoinedNode['certs'];
  readonly logLevel: JoinedNode['logLevel'] | undefined;
  /** The path of the cluster file that these settings came from, if the node is listed in one. */
  readonly clusterFile?: string;
}

export interface JoinParts {
  /** The data directory (--data). */
  readonly data: string;
  readonly settings: NodeSettings;
  /** Connects to the seed addresses in --join. Undefined if that option was not given. */
  readonly connect: ((timeoutMs?: number) => Promise<RailkvClient>) | undefined;
  readonly version: string;
  /** Throws if the node cannot listen on one of its addresses. */
  readonly checkPorts: (node: ListeningNode) => Promise<void>;
  /** Throws if clients that dial the node's client address would reject its certificate. */
  readonly checkCertificate?: (node: ListeningNode) => void;
  /** Creates the node's empty store. @param peers The other nodes of the cluster. */
  readonly makeStore: (node: JoinedNode, directory: string, peers: readonly NodeAddress[]) => Promise<void>;
  readonly print: (text: string) => void;
  readonly wait: (ms: number) => Promise<void>;
}

export interface JoinResult {
  readonly node: JoinedNode;
  /** The current peer address of each node, by node id, as the cluster just reported it. Empty if the cluster was not asked. */
  readonly peers: ReadonlyMap<string, string>;
}

const IDS_MAX = 64;
/**
 * How long to retry a join from a machine that replaces a dead node and reuses its addresses. The cluster releases the addresses
 * only after the old node has been unreachable for 20 s, and that period may only just have begun.
 */
const TAKE_OVER = { tries: 20, pauseMs: 2_000 };
/**
 * The timeout of each request to the cluster. It is long because the cluster may be busy moving replicas to a node that has just
 * joined. All of these requests are idempotent.
 */
const CALL_OPTIONS = { timeoutMs: 60_000 };
/** A node that has joined waits only this long for the seeds, because its health checks do not respond meanwhile. */
const RESTART_CHECK_MS = 3_000;

/**
 * Starts or resumes the join, or checks the options of a node that has already joined.
 * @returns the node, with a complete store and ready to serve
 * @throws UsageError, CommandFailed or RailkvError. Running the same command again finishes any step that was left incomplete.
 */
export async function joinCluster(parts: JoinParts): Promise<JoinResult> {
  const held = readJoinedNode(parts.data);
  if (held !== undefined) checkOptions(parts, held);
  if (held?.phase === 'made') {
    if (!existsSync(storeOf(parts.data, held))) throw storeMissing(parts.data, held);
    const peers = await checkSameCluster(parts, held);
    return { node: applyOptions(parts, held), peers };
  }
  if (parts.connect === undefined)
    throw new UsageError(
      held === undefined
        ? `${parts.data} holds no node yet`
        : `node ${held.nodeId} in ${parts.data} has not finished joining its cluster`,
      "pass the cluster's client addresses: --join host:port,host:port",
    );
  // Check the certificate and the ports before registering the node. Otherwise the cluster could get a member that no client
  // can reach, and that member would take a line off sale as soon as it led one.
  const { peer = '', client: clientAddress = '', http = '' } = held ?? parts.settings;
  const id = held?.nodeId ?? parts.settings.id ?? 'the new node';
  parts.checkCertificate?.({ id, peer, client: clientAddress, http });
  await parts.checkPorts({ id, peer, client: clientAddress, http });
  const client = await parts.connect();
  try {
    const begun = held ?? (await begin(parts, client));
    const { node, peers } = await register(parts, client, begun).catch((error: unknown) => {
      // The cluster has not registered the node, so the next attempt is free to use different options.
      if (begun.phase === 'asking' && wasRefused(error)) forgetJoinedNode(parts.data);
      throw error;
    });
    const directory = storeOf(parts.data, node);
    rmSync(directory, { recursive: true, force: true }); // A store left by an interrupted join never served, so deleting it is safe.
    await parts.makeStore(node, directory, peers);
    const complete: JoinedNode = { ...node, phase: 'made' };
    writeJoinedNode(parts.data, complete);
    parts.print(`node ${complete.nodeId} joined cluster ${complete.clusterId}`);
    return { node: complete, peers: new Map() };
  } finally {
    await client.close();
  }
}

/** Chooses the node's identity and persists it before the cluster learns of it. */
async function begin({ data, settings }: JoinParts, client: RailkvClient): Promise<JoinedNode> {
  const { peer, client: clientAddress } = settings;
  if (peer === undefined || clientAddress === undefined)
    throw new UsageError(
      `a joining node needs its listen addresses: ${peer === undefined ? '--peer' : '--client'} is missing`,
      'give both: --peer host:port for the other nodes, --client host:port for clients',
    );
  const node: JoinedNode = {
    phase: 'asking',
    joinId: randomUUID(),
    nodeId: settings.id ?? (await freeId(client, new Set())),
    clusterId: '',
    peer,
    client: clientAddress,
    http: settings.http ?? '127.0.0.1:0',
    labels: settings.labels ?? {},
    ...(settings.certs && { certs: settings.certs }),
    logLevel: settings.logLevel ?? 'info',
    ...(settings.clusterFile !== undefined && { clusterFile: settings.clusterFile }),
    replicas: 0,
    ackQuorum: 0,
  };
  writeJoinedNode(data, node);
  return node;
}

/**
 * Asks the cluster to register the node. The join id makes the request idempotent, so it can be retried after a lost response. If
 * the node id was chosen automatically and another node took it in the meantime, the next free id is used.
 */
async function register(
  { data, settings, version, print, wait }: JoinParts,
  client: RailkvClient,
  begun: JoinedNode,
): Promise<{ node: JoinedNode; peers: readonly NodeAddress[] }> {
  const { clusterId } = await client.cluster.describe(CALL_OPTIONS);
  const taken = new Set<string>();
  let waited = 0;
  for (let node = begun; ;) {
    const { nodeId, peer, client: clientAddress, labels, joinId } = node;
    const asked = {
      nodeId,
      peerAddress: peer,
      clientAddress,
      labels,
      version,
      joinId,
      level: VERSIONS.level,
    };
    try {
      const answer = await client.operations.join(clusterId, asked, CALL_OPTIONS);
      const entered: JoinedNode = {
        ...node,
        phase: 'entered',
        clusterId: answer.clusterId,
        replicas: answer.defaultReplicas,
        ackQuorum: answer.defaultAckQuorum,
      };
      writeJoinedNode(data, entered);
      const peers = answer.nodes.map((each) => ({
        nodeId: each.nodeId,
        peerAddress: each.peerAddress,
        clientAddress: each.clientAddress,
        labels: { ...each.labels },
        placement: each.placement,
      }));
      return { node: entered, peers: peers.filter((each) => each.nodeId !== nodeId) };
    } catch (error) {
      // The port check passed, so the node that is registered at this address is not running here. Wait for its address to be
      // released.
      if (error instanceof RailkvError && error.reason === 'ADDRESS_IN_USE' && waited < TAKE_OVER.tries) {
        if (waited === 0)
          print(`${error.message}\nwaiting up to 40 s for the cluster to detect that the old node is down`);
        waited += 1;
        await wait(TAKE_OVER.pauseMs);
        continue;
      }
      taken.add(nodeId);
      const another =
        error instanceof RailkvError && (error.reason === 'NODE_EXISTS' || error.reason === 'NODE_REMOVED');
      if (settings.id !== undefined || !another || taken.size > IDS_MAX) throw error;
      node = { ...node, nodeId: await freeId(client, taken) };
      writeJoinedNode(data, node);
    }
  }
}

/**
 * True if the cluster definitely rejected the join and so has not registered the node. An error with an unknown outcome is not a
 * rejection, because the join may have been applied or may still be.
 */
const wasRefused = (error: unknown): boolean =>
  error instanceof RailkvError && exitCodeOfReason(error.reason, true) === EXIT.refused;

/** Returns an id that no current or former node has used. */
async function freeId(client: RailkvClient, taken: ReadonlySet<string>): Promise<string> {
  const nodes = await client.cluster.nodes(CALL_OPTIONS);
  return nextId([...nodes.map(({ nodeId }) => nodeId), ...taken]);
}

/**
 * Rejects options that contradict the settings saved in node.json (`held`). A node's addresses may change after the join, but its
 * identity may not.
 */
function checkOptions({ data, settings }: JoinParts, held: JoinedNode): void {
  if (held.clusterFile !== undefined && settings.clusterFile === undefined)
    throw new UsageError(
      `node ${held.nodeId} in ${data} is configured by the cluster file ${held.clusterFile}`,
      `start it with that file: railkv serve --config ${shellWord(held.clusterFile)} --node ${shellWord(held.nodeId)}`,
    );
  const differs = (name: string, asked: string | undefined, is: string): void => {
    if (asked === undefined || asked === is) return;
    throw new UsageError(
      `the node in ${data} has ${name} ${is}, not ${asked}`,
      `leave ${name} out, because a node keeps the value that it joined with; for a different node, pass another directory with --data`,
    );
  };
  differs('--id', settings.id, held.nodeId);
  if (held.phase !== 'made') {
    differs('--peer', settings.peer, held.peer);
    differs('--client', settings.client, held.client);
  }
  if (held.clusterFile === undefined)
    differs('--certs', settings.certs?.directory, held.certs?.directory ?? 'none: it joined without TLS');
}

/** Persists changed addresses, labels and log level. The running node reports its new addresses to the cluster itself. */
function applyOptions({ data, settings }: JoinParts, held: JoinedNode): JoinedNode {
  const { peer, client, http, labels, logLevel, clusterFile } = settings;
  const node: JoinedNode = {
    ...held,
    peer: peer ?? held.peer,
    client: client ?? held.client,
    http: http ?? held.http,
    labels: labels ?? held.labels,
    logLevel: logLevel ?? held.logLevel,
    ...(clusterFile !== undefined && { clusterFile }),
  };
  if (JSON.stringify(node) !== JSON.stringify(held)) writeJoinedNode(data, node);
  return node;
}

/** Rejects a --join that points to a different cluster than the node's own. If no seed responds, the node starts anyway. */
async function checkSameCluster(
  { connect, data }: JoinParts,
  held: JoinedNode,
): Promise<JoinResult['peers']> {
  if (connect === undefined) return new Map();
  let client: RailkvClient;
  try {
    client = await connect(RESTART_CHECK_MS);
  } catch (error) {
    if (error instanceof RailkvError) return new Map();
    throw error;
  }
  try {
    const { clusterId, nodes } = await client.cluster.describe();
    if (clusterId === held.clusterId)
      return new Map(nodes.map(({ nodeId, peerAddress }) => [nodeId, peerAddress]));
    throw new CommandFailed(
      'WRONG_CLUSTER',
      `${data} holds node ${held.nodeId} of cluster ${held.clusterId}, and --join names cluster ${clusterId}`,
      {
        next: 'pass an empty directory with --data to join that cluster, or leave --join out to start this node',
      },
    );
  } finally {
    await client.close();
  }
}

const storeMissing = (data: string, { nodeId }: JoinedNode): CommandFailed =>
  new CommandFailed('NOT_FOUND', `the store of node ${nodeId} has vanished from ${data}`, {
    next: `restore ${nodeId}/. If it is lost, decommission ${nodeId} and join as a new node with an empty directory, because a node that restarts empty has lost its votes and sales`,
  });
