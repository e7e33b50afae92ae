/** A new machine becomes a node: it draws an identity of its own, asks any node of the cluster to enter it in group 0, and
 *  makes its store. Each step is written down before the next, so that the same command again goes on where one was cut
 *  short, and a node that has served never begins again empty. */

import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import { VERSIONS } from '../../../proto/versions.js';
import type { NodeAddress } from '../../../server/host/node-config.js';
import { EXIT, exitCodeOfReason } from '../../exit-codes.js';
import type { ListeningNode } from '../../listening-node.js';
import { CommandFailed } from '../../output/errors.js';
import { UsageError } from '../../usage-error.js';
import {
  forgetJoinedNode,
  type JoinedNode,
  readJoinedNode,
  storeOf,
  writeJoinedNode,
} from './joined-node.js';

import { nextId } from './next-id.js';

/** What the command line says of the node; absent where a second start leaves it out. */
export interface NodeWishes {
  readonly id: string | undefined;
  readonly peer: string | undefined;
  readonly client: string | undefined;
  readonly http: string | undefined;
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly certs: JoinedNode['certs'];
  readonly logLevel: JoinedNode['logLevel'] | undefined;
  /** The cluster file that says all of this, if the node stands in one. */
  readonly clusterFile?: string;
}

export interface JoinParts {
  /** --data */
  readonly data: string;
  readonly wishes: NodeWishes;
  /** Connects to the seeds of --join; undefined without it. */
  readonly connect: (() => Promise<RailkvClient>) | undefined;
  readonly version: string;
  /** @throws where the node could not listen */
  readonly checkPorts: (node: ListeningNode) => Promise<void>;
  /** Makes the store, empty. @param peers the nodes of the cluster, without this one */
  readonly makeStore: (node: JoinedNode, directory: string, peers: readonly NodeAddress[]) => Promise<void>;
  readonly say: (text: string) => void;
  readonly wait: (ms: number) => Promise<void>;
}

export interface Entered {
  readonly node: JoinedNode;
  /** Where the other nodes listen for it, by id, as the cluster said just now; empty where it was not asked. */
  readonly peers: ReadonlyMap<string, string>;
}

const IDS_MAX = 64;
/** A machine that takes the place of a dead node has its addresses. The cluster gives them away once that node has been silent for
 *  20 s, which it may only have begun to notice. */
const TAKE_OVER = { tries: 20, pauseMs: 2_000 };
/** For each question to the cluster, which may be busy moving copies to a node that joined just before. All of them are safe to
 *  repeat. */
const PATIENCE = { timeoutMs: 60_000 };

/** @returns the node, whole, as it may be served
 *  @throws UsageError, CommandFailed or RailkvError, with nothing half done that the same command would not finish */
export async function joinCluster(parts: JoinParts): Promise<Entered> {
  const held = readJoinedNode(parts.data);
  if (held !== undefined) checkWishes(parts, held);
  if (held?.phase === 'made') {
    if (!existsSync(storeOf(parts.data, held))) throw vanished(parts.data, held);
    const peers = await checkSameCluster(parts, held);
    return { node: asWished(parts, held), peers };
  }
  if (parts.connect === undefined)
    throw new UsageError(
      held === undefined
        ? `${parts.data} holds no node yet`
        : `node ${held.nodeId} in ${parts.data} has not joined its cluster to the end`,
      'name client addresses of the cluster: --join host:port,host:port',
    );
  // Nobody would reach it, and the cluster would count on it.
  const { peer = '', client: clientAddress = '', http = '' } = held ?? parts.wishes;
  const id = held?.nodeId ?? parts.wishes.id ?? 'the new node';
  await parts.checkPorts({ id, peer, client: clientAddress, http });
  const client = await parts.connect();
  try {
    const begun = held ?? (await begin(parts, client));
    const { node, peers } = await enter(parts, client, begun).catch((error: unknown) => {
      // The cluster does not know the node, so the next try may name it otherwise.
      if (begun.phase === 'asking' && wasRefused(error)) forgetJoinedNode(parts.data);
      throw error;
    });
    const directory = storeOf(parts.data, node);
    rmSync(directory, { recursive: true, force: true }); // left by a try that was cut short; it has never served
    await parts.makeStore(node, directory, peers);
    const made: JoinedNode = { ...node, phase: 'made' };
    writeJoinedNode(parts.data, made);
    parts.say(`node ${made.nodeId} joined cluster ${made.clusterId}`);
    return { node: made, peers: new Map() };
  } finally {
    await client.close();
  }
}

/** Draws the node's identity and writes it down, before anybody hears of it. */
async function begin({ data, wishes }: JoinParts, client: RailkvClient): Promise<JoinedNode> {
  const { peer, client: clientAddress } = wishes;
  if (peer === undefined || clientAddress === undefined)
    throw new UsageError(
      `a node that joins has to say where it listens: ${peer === undefined ? '--peer' : '--client'} is missing`,
      'give both: --peer host:port for the other nodes, --client host:port for clients',
    );
  const node: JoinedNode = {
    phase: 'asking',
    joinId: randomUUID(),
    nodeId: wishes.id ?? (await freeId(client, new Set())),
    clusterId: '',
    peer,
    client: clientAddress,
    http: wishes.http ?? '127.0.0.1:0',
    labels: wishes.labels ?? {},
    ...(wishes.certs && { certs: wishes.certs }),
    logLevel: wishes.logLevel ?? 'info',
    ...(wishes.clusterFile !== undefined && { clusterFile: wishes.clusterFile }),
    replicas: 0,
    ackQuorum: 0,
  };
  writeJoinedNode(data, node);
  return node;
}

/** Asks the cluster to enter the node. The join id makes it safe to ask again when an answer was lost. Where the node's name
 *  was not asked for and somebody else took it meanwhile, it gets another. */
async function enter(
  { data, wishes, version, say, wait }: JoinParts,
  client: RailkvClient,
  begun: JoinedNode,
): Promise<{ node: JoinedNode; peers: readonly NodeAddress[] }> {
  const { clusterId } = await client.cluster.describe(PATIENCE);
  const taken = new Set<string>();
  let waited = 0;
  for (let node = begun; ; ) {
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
      const answer = await client.operations.join(clusterId, asked, PATIENCE);
      const entered: JoinedNode = {
        ...node,
        phase: 'entered',
        clusterId: answer.clusterId,
        replicas: answer.defaultReplicas,
        ackQuorum: answer.defaultAckQuorum,
      };
      writeJoinedNode(data, entered);
      const peers = answer.nodes.map((each) => ({
        nodeId: each.nodeId ?? '',
        peerAddress: each.peerAddress ?? '',
        clientAddress: each.clientAddress ?? '',
        labels: { ...each.labels },
        placement: each.placement ?? false,
      }));
      return { node: entered, peers: peers.filter((each) => each.nodeId !== nodeId) };
    } catch (error) {
      // Nobody listens there on this machine, or the ports had been refused.
      if (error instanceof RailkvError && error.reason === 'ADDRESS_IN_USE' && waited < TAKE_OVER.tries) {
        if (waited === 0) say(`${error.message}\nwaiting up to 40 s for the cluster to miss that node`);
        waited += 1;
        await wait(TAKE_OVER.pauseMs);
        continue;
      }
      taken.add(nodeId);
      const another =
        error instanceof RailkvError && (error.reason === 'NODE_EXISTS' || error.reason === 'NODE_REMOVED');
      if (wishes.id !== undefined || !another || taken.size > IDS_MAX) throw error;
      node = { ...node, nodeId: await freeId(client, taken) };
      writeJoinedNode(data, node);
    }
  }
}

/** Whether the cluster refused the node for good and does not know it. A join that may have been done, or may be done later, is
 *  not refused. */
const wasRefused = (error: unknown): boolean =>
  error instanceof RailkvError && exitCodeOfReason(error.reason, true) === EXIT.refused;

/** That no node has or had. */
async function freeId(client: RailkvClient, taken: ReadonlySet<string>): Promise<string> {
  const nodes = await client.cluster.nodes(PATIENCE);
  return nextId([...nodes.map(({ nodeId }) => nodeId), ...taken]);
}

/** Refuses options that contradict what the node joined with. Where it listens may change; who it is may not. */
function checkWishes({ data, wishes }: JoinParts, held: JoinedNode): void {
  if (held.clusterFile !== undefined && wishes.clusterFile === undefined)
    throw new UsageError(
      `node ${held.nodeId} in ${data} goes by the cluster file ${held.clusterFile}`,
      `start it by that: railkv serve --config ${held.clusterFile} --node ${held.nodeId}`,
    );
  const differs = (name: string, asked: string | undefined, is: string): void => {
    if (asked === undefined || asked === is) return;
    throw new UsageError(
      `the node in ${data} has ${name} ${is}, not ${asked}`,
      `leave ${name} out: a node keeps what it joined with; for another node name another directory with --data`,
    );
  };
  differs('--id', wishes.id, held.nodeId);
  if (held.phase !== 'made') {
    differs('--peer', wishes.peer, held.peer);
    differs('--client', wishes.client, held.client);
  }
  if (held.clusterFile === undefined)
    differs('--certs', wishes.certs?.directory, held.certs?.directory ?? 'none: it joined without TLS');
}

/** Takes over where the node listens from now on. It tells the cluster itself. */
function asWished({ data, wishes }: JoinParts, held: JoinedNode): JoinedNode {
  const { peer, client, http, labels, logLevel, clusterFile } = wishes;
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

/** Refuses a --join that names another cluster than the node's own. When nobody answers there, the node starts all the same. */
async function checkSameCluster({ connect, data }: JoinParts, held: JoinedNode): Promise<Entered['peers']> {
  if (connect === undefined) return new Map();
  let client: RailkvClient;
  try {
    client = await connect();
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
        next: 'name an empty directory with --data to join that cluster, or leave --join out to start this node',
      },
    );
  } finally {
    await client.close();
  }
}

const vanished = (data: string, { nodeId }: JoinedNode): CommandFailed =>
  new CommandFailed('NOT_FOUND', `the store of node ${nodeId} has vanished from ${data}`, {
    next: `bring ${nodeId}/ back; if it is lost, decommission ${nodeId} and join as a new node with an empty directory: a node that begins again empty has forgotten its votes and sales`,
  });
