/** Which nodes this one speaks with: those of group 0's applied state, and until it has seen any, those that it was started
 *  with. A node that was removed is refused, and one that learns this of itself stops for good. */

import type { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import type { PlacedNode } from '../../../shard/descriptor.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import { mergeRecoveries, type Recovery, recoveriesFromWire } from '../../../shard/recoveries.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { HelloRefusal, PeerAddress, PeerTransport } from '../../peer-transport.js';
import { recoveriesOf, refuseApart, refuseLost } from '../../recovery/lost-nodes.js';
import { carriersOf } from '../carriers.js';
import type { ClusterMemory } from '../cluster-memory.js';
import type { NodeAddress } from '../node-config.js';
import type { NodeView } from '../node-view.js';
import { listensAt, PeerAddresses } from './peer-addresses.js';
import type { Lives, PeerLiveness } from './peer-liveness.js';
import type { PeerVersions } from './peer-versions.js';

export interface NeighbouringNode extends NodeView {
  readonly liveness: PeerLiveness;
  readonly versions: PeerVersions;
  readonly store: Pick<NodeStore, 'recoveries'>;
  /** Asks those who carry group 0 what it says. */
  readonly agent: { readonly asks: boolean; nudge(first?: string): void };
}

/** More than join at once; who is forgotten greets again. */
const STRANGERS_MAX = 8;

export class Neighbours {
  #peers: readonly PeerAddress[] = [];
  /** The same nodes, where group 0 has them. */
  #placed: readonly PeerAddress[] = [];
  /** Where those listen who greeted this node and are not known here. While it was cut off they may have become the only ones
   *  who know who its peers are now: they are asked, and believed no sooner than what they say names them. */
  readonly #strangers = new Map<string, string>();
  readonly #addresses: PeerAddresses;
  #remembered = '';
  #removed = false;

  constructor(
    private readonly node: NeighbouringNode,
    private readonly transport: PeerTransport,
    private readonly memory: ClusterMemory,
  ) {
    this.#addresses = new PeerAddresses(node.config.writtenPeers);
  }

  /** Whom it sends heartbeats. */
  get peers(): readonly string[] {
    return this.#peers.map(({ nodeId }) => nodeId);
  }

  /** Where this node listens for its peers; '' before it knows. */
  get ownAddress(): string {
    const { config, view } = this.node;
    return listensAt(config).peerAddress || (view.node(config.nodeId)?.peerAddress ?? '');
  }

  /** Those it was started with. */
  begin(): void {
    const { nodes } = this.node.config;
    this.#set(nodes.map(({ nodeId, peerAddress }) => ({ nodeId, address: peerAddress })));
  }

  /** Placement changed. */
  follow(view: PlacementView): void {
    const { node: self, transport } = this;
    const { config } = self;
    const nodes = view.nodes();
    if (nodes.length === 0) return;
    self.versions.follow(view);
    const own = view.node(config.nodeId);
    if (own?.state === 'removed') {
      this.wasRemoved(refusalOf(own).message);
      return;
    }
    const members = nodes.filter(({ state }) => state !== 'removed');
    this.#remember(members, view.revision);
    this.#set(members.map(({ node, peerAddress }) => ({ nodeId: node, address: peerAddress })));
    for (const node of nodes) if (node.state === 'removed') transport.refuse(node.node, refusalOf(node));
    for (const { lostNodes } of view.recoveries)
      for (const node of lostNodes) {
        const refusal = refuseLost(view.recoveries, node);
        if (refusal !== undefined && node !== config.nodeId) transport.refuse(node, refusal);
      }
  }

  /** What this node's own disk says of them, and what group 0 does: whoever joined since has only that. */
  get recoveries(): readonly Recovery[] {
    return mergeRecoveries(this.node.view.recoveries, recoveriesOf(this.node.store.recoveries));
  }

  #set(nodes: readonly PeerAddress[]): void {
    const { config, liveness } = this.node;
    this.#placed = nodes.filter(({ nodeId }) => nodeId !== config.nodeId);
    this.#peers = this.#placed.map(({ nodeId, address }) => this.#addresses.of(nodeId, address));
    this.#strangers.clear();
    for (const { nodeId } of this.#peers) liveness.expect(nodeId);
    this.transport.setPeers(this.#peers);
  }

  #remember(members: readonly PlacedNode[], revision: number): void {
    const addresses = members.map(
      ({ node, peerAddress, clientAddress, labels, placement }): NodeAddress => ({
        nodeId: node,
        peerAddress,
        clientAddress,
        labels: Object.fromEntries(labels),
        placement,
      }),
    );
    const text = JSON.stringify(addresses);
    if (text === this.#remembered) return;
    this.#remembered = text;
    this.memory.known(addresses, revision);
  }

  /** By a peer's word or by group 0's own. */
  wasRemoved(why: string): void {
    if (this.#removed) return;
    this.#removed = true;
    this.memory.removed(why);
  }

  checkHello(hello: pb.Hello.$Properties): HelloRefusal | undefined {
    const { config, liveness, versions, view } = this.node;
    const nodeId = hello.nodeId ?? '';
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
      this.#checkMember(nodeId, hello.peerAddress ?? '');
    if (refusal !== undefined) return refusal;
    return (
      versions.check(hello, view) ??
      this.#addresses.twice(hello, liveness.isHeard(nodeId)) ??
      liveness.greet(nodeId, livesOf(hello)) ??
      this.#welcome(hello)
    );
  }

  #welcome(hello: pb.Hello.$Properties): undefined {
    this.node.versions.welcome(hello);
    // Later: the Hello is looked at on the very stream that may have to go.
    if (this.#addresses.note(hello)) this.node.env.clock.soon(() => this.#set(this.#placed));
  }

  #checkMember(nodeId: string, address: string): HelloRefusal | undefined {
    const { config, view, agent } = this.node;
    const held = view.node(nodeId);
    if (held?.state === 'removed') return refusalOf(held);
    if (held !== undefined) return undefined;
    if (view.revision === 0 && config.nodes.some((node) => node.nodeId === nodeId)) return undefined;
    if (address !== '' && this.#isLost) this.#noteStranger(nodeId, address);
    agent.nudge(this.#strangers.has(nodeId) ? nodeId : undefined);
    return {
      reason: 'UNKNOWN_NODE',
      message: `node ${nodeId} is no node of this cluster, or has only just joined it`,
    };
  }

  /** Whether nobody is left of those who could tell this node what group 0 says. */
  get #isLost(): boolean {
    const { agent, liveness } = this.node;
    return agent.asks && !carriersOf(this.node, PLACEMENT_GROUP).some((node) => liveness.isHeard(node));
  }

  #noteStranger(nodeId: string, address: string): void {
    if (this.#strangers.get(nodeId) === address) return;
    if (this.#strangers.size >= STRANGERS_MAX) this.#strangers.clear();
    this.#strangers.set(nodeId, address);
    const strangers = [...this.#strangers].map(([stranger, at]) => ({ nodeId: stranger, address: at }));
    this.transport.setPeers([...this.#peers, ...strangers]);
  }
}

const livesOf = ({ incarnation, life, pastLives }: pb.Hello.$Properties): Lives => ({
  incarnation: incarnation ?? 0,
  life: life ?? 0,
  past: pastLives ?? [],
});

function refusalOf({ node }: PlacedNode): HelloRefusal {
  return {
    reason: 'REMOVED',
    message: `node ${node} was removed from its cluster: it must not serve again; join as a new node, with another id and an empty directory`,
  };
}
