/**
 * Maintains the set of peers and checks their Hello messages. The peers are the nodes in the applied state of group 0, or those
 * in the configuration until that state is known. A removed node is rejected, and a node that learns of its own removal stops
 * permanently.
 */

import { fail } from '../../../env/invariant.js';
import type { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import type { PlacedNode } from '../../../shard/descriptor.js';
import { NODES_MAX } from '../../../shard/placement-check.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import { mergeRecoveries, type Recovery, recoveriesFromWire } from '../../../shard/recoveries.js';
import { RECORDS_ALWAYS_KEPT } from '../../../store/directory/peer-boot-ids.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { HelloRefusal, PeerAddress, PeerTransport } from '../../peer-transport.js';
import type { ClusterMemory } from '../cluster-memory.js';
import { nodesHosting } from '../hosting-nodes.js';
import type { NodeAddress } from '../node-config.js';
import type { NodeView } from '../node-view.js';
import { recoveriesOf, refuseApart, refuseLost } from './lost-nodes.js';
import type { OldCopies } from './old-copies.js';
import { listensAt, PeerAddresses } from './peer-addresses.js';
import type { PeerLiveness } from './peer-liveness.js';
import type { PeerVersions } from './peer-versions.js';

export interface NeighbouringNode extends NodeView {
  readonly liveness: PeerLiveness;
  /** Pulls the state of group 0 from the nodes that host it. */
  readonly agent: { readonly asks: boolean; nudge(first?: string): void };
}

/**
 * The size limit of `#unknownPeers`, the list of unknown nodes that have contacted this node. It is above the number of nodes that
 * join at one time. Dropping a node from the list is harmless, because that node keeps retrying its handshake.
 */
const UNKNOWN_PEERS_MAX = 8;
/** A rejected node retries its handshake well within this time. */
const STRANGER_MS = 15_000;

// The frames of a peer are dropped unless its boot record is on disk.
if (RECORDS_ALWAYS_KEPT < NODES_MAX)
  fail(`the file of peers holds ${RECORDS_ALWAYS_KEPT} of ${NODES_MAX} nodes`);

export class Neighbours {
  #peers: readonly PeerAddress[] = [];
  /** The same nodes as `#peers`, with the addresses that group 0 has recorded. */
  #placed: readonly PeerAddress[] = [];
  /**
   * The addresses of unknown nodes that have sent a Hello. If the cluster's membership changed while this node was cut off, these
   * nodes may be its only source for the current state of group 0. This node therefore asks them for that state, but accepts it
   * only if it lists both the sender and this node as members.
   */
  readonly #unknownPeers = new Map<string, string>();
  /** When each unknown node last sent a Hello, on the monotonic clock. */
  readonly #strangers = new Map<string, number>();
  readonly #addresses: PeerAddresses;
  #remembered = '';
  #removed = false;

  constructor(
    private readonly node: NeighbouringNode,
    private readonly transport: PeerTransport,
    private readonly memory: ClusterMemory,
    private readonly store: Pick<NodeStore, 'recoveries' | 'noteLevel'>,
    private readonly versions: PeerVersions,
    private readonly oldCopies: Pick<OldCopies, 'greet'>,
  ) {
    this.#addresses = new PeerAddresses(node.config.writtenPeers);
  }

  /** The nodes to which this node sends heartbeats. */
  get peers(): readonly string[] {
    return this.#peers.map(({ nodeId }) => nodeId);
  }

  /** The unknown nodes that have recently tried to connect. They may have joined while this node was down, and have newer data. */
  get strangers(): string[] {
    const { env, view } = this.node;
    const sinceMs = env.clock.monotonicMs() - STRANGER_MS;
    return [...this.#strangers].flatMap(([node, atMs]) =>
      atMs > sinceMs && view.node(node) === undefined ? node : [],
    );
  }

  /** This node's peer address, or an empty string if it is not known yet. */
  get ownAddress(): string {
    const { config, view } = this.node;
    return listensAt(config).peerAddress || (view.node(config.nodeId)?.peerAddress ?? '');
  }

  /** Starts with the peers in the node's configuration. */
  begin(): void {
    const { nodes } = this.node.config;
    this.#set(nodes.map(({ nodeId, peerAddress }) => ({ nodeId, address: peerAddress })));
  }

  /** Updates the peers after the state of group 0 has changed. */
  follow(view: PlacementView): void {
    const { node: self, transport } = this;
    const { config } = self;
    const nodes = view.nodes();
    if (nodes.length === 0) return;
    this.versions.follow(view);
    this.store.noteLevel(view.level);
    const own = view.node(config.nodeId);
    if (own?.state === 'removed') {
      this.wasRemoved(refusalOf(own).message);
      return;
    }
    const members = nodes.filter(({ state }) => state !== 'removed');
    this.#remember(members, view);
    this.#set(members.map(({ node, peerAddress }) => ({ nodeId: node, address: peerAddress })));
    for (const node of nodes) if (node.state === 'removed') transport.refuse(node.node, refusalOf(node));
    for (const { lostNodes } of view.recoveries)
      for (const node of lostNodes) {
        const refusal = refuseLost(view.recoveries, node);
        if (refusal !== undefined && node !== config.nodeId) transport.refuse(node, refusal);
      }
  }

  /**
   * The recoveries from lost quorum that this node's disk or group 0 records. A node that joined later knows them only from group
   * 0.
   */
  get recoveries(): readonly Recovery[] {
    return mergeRecoveries(this.node.view.recoveries, recoveriesOf(this.store.recoveries));
  }

  #set(nodes: readonly PeerAddress[]): void {
    const { config, liveness } = this.node;
    this.#placed = nodes.filter(({ nodeId }) => nodeId !== config.nodeId);
    this.#peers = this.#placed.map(({ nodeId, address }) => this.#addresses.of(nodeId, address));
    this.#unknownPeers.clear();
    for (const { nodeId } of this.#peers) liveness.expect(nodeId);
    this.transport.setPeers(this.#peers);
  }

  #remember(members: readonly PlacedNode[], { revision, takesPayments }: PlacementView): void {
    const addresses = members.map(
      ({ node, peerAddress, clientAddress, labels, placement }): NodeAddress => ({
        nodeId: node,
        peerAddress,
        clientAddress,
        labels: Object.fromEntries(labels),
        placement,
      }),
    );
    const text = JSON.stringify([addresses, takesPayments]);
    if (text === this.#remembered) return;
    this.#remembered = text;
    this.memory.known(addresses, revision, takesPayments);
  }

  /** Called when a peer or the state of group 0 reports that this node was removed from the cluster. */
  wasRemoved(why: string): void {
    if (this.#removed) return;
    this.#removed = true;
    this.memory.removed(why);
  }

  checkHello(hello: pb.Hello): HelloRefusal | undefined {
    const { config, liveness, view } = this.node;
    const nodeId = hello.nodeId;
    if (hello.clusterId !== config.clusterId)
      return {
        reason: 'WRONG_CLUSTER',
        message: `node ${nodeId} belongs to cluster ${hello.clusterId}, node ${config.nodeId} to ${config.clusterId}`,
      };
    if (hello.toNodeId !== config.nodeId)
      return {
        reason: 'UNKNOWN_NODE',
        message: `this is node ${config.nodeId}, not ${hello.toNodeId}: check the peer addresses`,
      };
    const own = this.recoveries;
    const refusal =
      refuseLost(own, nodeId) ??
      refuseApart(own, recoveriesFromWire(hello.recoveries), nodeId) ??
      this.#checkMember(nodeId, hello.peerAddress);
    if (refusal !== undefined) return refusal;
    return (
      this.versions.check(hello, view) ??
      this.#addresses.checkDuplicate(hello, liveness.isReachable(nodeId)) ??
      this.oldCopies.greet(hello) ??
      this.#welcome(hello)
    );
  }

  #welcome(hello: pb.Hello): undefined {
    this.versions.welcome(hello);
    // Deferred, because updating the peers may close the stream whose Hello is being checked right now.
    if (this.#addresses.note(hello)) this.node.env.clock.soon(() => this.#set(this.#placed));
  }

  #checkMember(nodeId: string, address: string): HelloRefusal | undefined {
    const { config, view, agent } = this.node;
    const held = view.node(nodeId);
    if (held?.state === 'removed') return refusalOf(held);
    if (held !== undefined) return undefined;
    if (view.revision === 0 && config.nodes.some((node) => node.nodeId === nodeId)) return undefined;
    if (this.#strangers.size >= NODES_MAX) this.#strangers.clear();
    this.#strangers.set(nodeId, this.node.env.clock.monotonicMs());
    if (address !== '' && this.#isLost) this.#noteUnknownPeer(nodeId, address);
    agent.nudge(this.#unknownPeers.has(nodeId) ? nodeId : undefined);
    return {
      reason: 'UNKNOWN_NODE',
      message: `node ${nodeId} is not a member of this cluster, or has only just joined it`,
    };
  }

  /** True if this node has to pull the state of group 0, but can reach none of the nodes known to host it. */
  get #isLost(): boolean {
    const { agent, liveness } = this.node;
    return agent.asks && !nodesHosting(this.node, PLACEMENT_GROUP).some((node) => liveness.isReachable(node));
  }

  #noteUnknownPeer(nodeId: string, address: string): void {
    if (this.#unknownPeers.get(nodeId) === address) return;
    if (this.#unknownPeers.size >= UNKNOWN_PEERS_MAX) this.#unknownPeers.clear();
    this.#unknownPeers.set(nodeId, address);
    const unknownPeers = [...this.#unknownPeers].map(([peer, at]) => ({ nodeId: peer, address: at }));
    this.transport.setPeers([...this.#peers, ...unknownPeers]);
  }
}

function refusalOf({ node }: PlacedNode): HelloRefusal {
  return {
    reason: 'REMOVED',
    message: `node ${node} was removed from its cluster and must not serve again: join as a new node, with another id and an empty directory`,
  };
}
