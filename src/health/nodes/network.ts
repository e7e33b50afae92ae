/** Finds network faults between nodes, from each node's report of the peers whose heartbeats it receives. */
import type { ClusterView, GroupView, NodeView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { advice, type Step } from '../step.js';

/** A shorter gap between heartbeats is not reported, because a busy process can pause for that long. */
const SILENCE_MS = 3_000;

/** A node has this long after its start to connect, because its peers may have cached its old address, and retry with a backoff. */
const CONNECTING_MS = 90_000;

/** The links between the nodes of a cluster, as far as the nodes that responded know them. */
export class Network {
  readonly #nodes: ReadonlyMap<string, NodeView>;

  constructor({ nodes }: Pick<ClusterView, 'nodes'>) {
    this.#nodes = new Map(nodes.map((view) => [view.node.nodeId, view]));
  }

  /** Whether `to` reports that nothing arrives from `from`. A silence of 0 means that nothing has ever arrived. */
  drops(from: string, to: string): boolean {
    const peer = this.#peer(from, to);
    return peer !== undefined && !peer.heard && (peer.silentMs === 0 || peer.silentMs >= SILENCE_MS);
  }

  /** The nodes that receive heartbeats from a node. */
  receivers(from: string): string[] {
    return [...this.#nodes.keys()].filter((to) => this.#peer(from, to)?.heard === true);
  }

  /** Whether the node is running: it responded to the caller, or its heartbeats arrive at another node. */
  isRunning(nodeId: string): boolean {
    return this.#nodes.get(nodeId)?.status !== undefined || this.receivers(nodeId).length > 0;
  }

  /** Whether both nodes are running and can exchange messages in both directions. */
  connects(a: string, b: string): boolean {
    return this.isRunning(a) && this.isRunning(b) && !this.drops(a, b) && !this.drops(b, a);
  }

  /** Whether two nodes refuse each other because of a reverted disk, which is no fault of the network. */
  staysApart(a: string, b: string): boolean {
    return (this.#peer(a, b)?.revertedNode ?? this.#peer(b, a)?.revertedNode) !== undefined;
  }

  /** Whether the network keeps two running nodes apart. */
  isBroken(a: string, b: string): boolean {
    return !this.connects(a, b) && !this.staysApart(a, b);
  }

  /** Whether the node has started so recently that other processes may not have found it yet. */
  hasJustStarted(nodeId: string): boolean {
    return this.#uptimeMs(nodeId) < CONNECTING_MS;
  }

  /** Whether the node has just started, and its link to the peer lacks only directions that have not worked since then. */
  isConnecting(nodeId: string, peer: string): boolean {
    if (!this.hasJustStarted(nodeId) || !this.isBroken(nodeId, peer)) return false;
    const hasBroken = (from: string, to: string): boolean => {
      const silentMs = this.#peer(from, to)?.silentMs ?? 0;
      return this.drops(from, to) && silentMs > 0 && silentMs < this.#uptimeMs(nodeId);
    };
    return !hasBroken(nodeId, peer) && !hasBroken(peer, nodeId);
  }

  /** Returns the step that repairs the links between these nodes. */
  repairOf(nodes: readonly string[]): Step {
    const addresses = nodes.flatMap((id) => this.#nodes.get(id)?.node.peerAddress ?? []);
    return { action: 'repair-network', nodes, addresses };
  }

  #uptimeMs(nodeId: string): number {
    return this.#nodes.get(nodeId)?.status?.uptimeMs ?? Number.POSITIVE_INFINITY;
  }

  #peer(from: string, to: string) {
    return this.#nodes.get(to)?.status?.peers.find(({ nodeId }) => nodeId === from);
  }
}

/**
 * Reports each isolated node, each broken link between two other nodes, and each node that is still connecting after its start.
 * A node that is not running is reported elsewhere.
 */
export function networkProblems(view: ClusterView): Problem[] {
  const network = new Network(view);
  const running = view.nodes.map(({ node }) => node).filter(({ nodeId }) => network.isRunning(nodeId));
  const othersOf = (id: string) => running.map(({ nodeId }) => nodeId).filter((other) => other !== id);
  const isFaulty = (a: string, b: string): boolean =>
    network.isBroken(a, b) && !network.isConnecting(a, b) && !network.isConnecting(b, a);
  // If only two nodes are running, neither is more isolated than the other, so their link is reported instead.
  const isolated = running.filter(
    ({ nodeId }) => running.length > 2 && othersOf(nodeId).every((other) => isFaulty(nodeId, other)),
  );
  const rest = running.filter((node) => !isolated.includes(node));
  const pairs = rest.flatMap((a, at) => rest.slice(at + 1).map((b) => [a, b] as const));
  return [
    ...isolated.map(
      ({ nodeId }): Problem => ({
        kind: 'node-isolated',
        subject: nodeId,
        message: `${nodeId} is running, but is isolated from its peers: ${describeLoss(network, nodeId, othersOf(nodeId))}`,
        ...advice(network.repairOf([nodeId, ...othersOf(nodeId)])),
      }),
    ),
    ...pairs
      .filter(([a, b]) => isFaulty(a.nodeId, b.nodeId))
      .map(
        ([a, b]): Problem => ({
          kind: 'network-partition',
          subject: `${a.nodeId}, ${b.nodeId}`,
          message: `the network between ${a.nodeId} and ${b.nodeId} is partitioned: ${describeLoss(network, a.nodeId, [b.nodeId])}`,
          ...advice(network.repairOf([a.nodeId, b.nodeId])),
        }),
      ),
    ...running.flatMap(({ nodeId }): Problem[] => {
      const peers = othersOf(nodeId).filter((peer) => network.isConnecting(nodeId, peer));
      if (peers.length === 0) return [];
      const { step, next } = advice(network.repairOf([nodeId, ...peers]));
      const message = `${nodeId} has just started, and is still connecting: ${describeLoss(network, nodeId, peers)}`;
      return [
        {
          kind: 'node-connecting',
          subject: nodeId,
          message,
          step,
          next: `wait a minute; if it lasts, ${next}`,
        },
      ];
    }),
  ];
}

function describeLoss(network: Network, nodeId: string, peers: readonly string[]): string {
  const senders = peers.filter((peer) => network.drops(peer, nodeId));
  const receivers = peers.filter((peer) => network.drops(nodeId, peer));
  return [
    ...(senders.length > 0 ? [`nothing from ${senders.join(', ')} arrives at ${nodeId}`] : []),
    ...(receivers.length > 0 ? [`nothing from ${nodeId} arrives at ${receivers.join(', ')}`] : []),
  ].join(', and ');
}

/**
 * Returns the node that leads a group. If the leader did not respond to the caller, a follower that still receives its heartbeats
 * names it.
 */
export function leaderNodeOf({ leader, replicas }: GroupView, network: Network): string | undefined {
  if (leader !== undefined) return leader.nodeId;
  return replicas
    .flatMap(({ nodeId: follower, status }) =>
      status.replicas
        .filter(({ replicaId }) => replicaId === status.leaderReplicaId)
        .map(({ nodeId }) => nodeId)
        .filter((nodeId) => network.receivers(nodeId).includes(follower)),
    )
    .find((nodeId) => !replicas.some((replica) => replica.nodeId === nodeId));
}
