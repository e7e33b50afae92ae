/**
 * Tracks the protocol versions and the cluster level that each peer supports, according to its last Hello (handshake). The
 * cluster level is the feature version that all nodes support.
 *
 * A process that does not support the cluster's level exits with a message that says which version to install.
 */

import { endProcess } from '../../../env/end-process.js';
import type { Env } from '../../../env/env.js';
import type { pb } from '../../../proto/index.js';
import { FLOOR_LEVEL, levelFromWire, PREVIOUS_PROTOCOL } from '../../../proto/versions.js';
import type { ReportedVersion } from '../../../shard/cluster-level.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import type { HelloRefusal } from '../../peer-transport.js';
import type { NodeConfig } from '../node-config.js';

export class PeerVersions {
  readonly #peers = new Map<string, ReportedVersion>();
  /** The peers that run the previous release. */
  readonly #previous = new Set<string>();
  /** When each peer that runs a still older release last sent a Hello, on the monotonic clock. */
  readonly #rejectedMs = new Map<string, number>();

  constructor(
    private readonly config: Pick<NodeConfig, 'nodeId' | 'version' | 'versions'>,
    private readonly env: Env,
  ) {}

  /** Returns the version fields of this node's Hello. */
  helloFields(): Pick<pb.Hello, 'protocolMin' | 'protocolMax' | 'level' | 'version'> {
    return { ...this.config.versions, version: this.config.version };
  }

  /** @param hello from a member of the cluster */
  check(hello: pb.Hello, view: PlacementView): HelloRefusal | undefined {
    const { nodeId, version, versions } = this.config;
    const { protocolMin, protocolMax } = versions;
    const peerId = hello.nodeId;
    const peer = `node ${peerId} (railkv ${hello.version || 'before levels'})`;
    const level = levelFromWire(hello.level);
    // TOO_OLD ends the peer's process. Below the floor, one node that was upgraded too early would stop a running cluster with it.
    if (level < view.level && view.level >= FLOOR_LEVEL)
      return {
        reason: 'TOO_OLD',
        message: `the cluster is at level ${view.level}, which never falls, and ${peer} supports levels up to ${level}: start ${peerId} with the version that node ${nodeId} runs (railkv ${version}), or a newer one`,
      };
    if (level < FLOOR_LEVEL) {
      this.#rejectedMs.set(peerId, this.env.clock.monotonicMs());
      return {
        reason: 'PROTOCOL',
        message: `node ${nodeId} (railkv ${version}) cannot run beside ${peer}: stop all nodes, and then start them all with railkv ${version}`,
      };
    }
    const { protocolMax: max, protocolMin: min } = hello;
    if (max >= protocolMin && min <= protocolMax) return undefined;
    return {
      reason: 'PROTOCOL',
      message: `${peer} speaks versions ${min} to ${max} of the protocol between nodes, node ${nodeId} (railkv ${version}) ${protocolMin} to ${protocolMax}: upgrade ${max < protocolMin ? peerId : nodeId} to a version that speaks one of the other's`,
    };
  }

  /** Records the versions in an accepted Hello. */
  welcome(hello: pb.Hello): undefined {
    const node = hello.nodeId;
    this.#peers.set(node, { level: levelFromWire(hello.level), version: hello.version });
    this.#rejectedMs.delete(node);
    if (hello.protocolMax <= PREVIOUS_PROTOCOL) this.#previous.add(node);
    else this.#previous.delete(node);
  }

  /** Returns the versions of this node or of a peer. They are undefined before the peer's first accepted Hello. */
  of(node: string): ReportedVersion | undefined {
    const { nodeId, version, versions } = this.config;
    return node === nodeId ? { level: versions.level, version } : this.#peers.get(node);
  }

  runsPrevious(node: string): boolean {
    return this.#previous.has(node);
  }

  /** Returns the peers whose release is too old for this one, and that have sent a Hello after this monotonic time. */
  rejectedSince(sinceMs: number): string[] {
    return [...this.#rejectedMs].flatMap(([node, atMs]) => (atMs > sinceMs ? node : [])).sort();
  }

  /** Ends the process if the cluster's level is higher than this version supports. Called when the state of group 0 changes. */
  follow({ level }: PlacementView): void {
    const { nodeId, version, versions } = this.config;
    if (level <= versions.level) return;
    endProcess(
      this.env,
      `the cluster is at level ${level}, which never falls, and node ${nodeId} (railkv ${version}) supports levels up to ${versions.level}: start it with the version that the other nodes run`,
    );
  }

  /**
   * For the leader of group 0: returns the command that raises the cluster to the highest level that every node supports, if that
   * is above the current level. All nodes must be reachable, because an unreachable one may return with a different version.
   */
  raise(
    view: PlacementView,
    liveness: { isReachable(node: string): boolean },
  ): pb.PlacementCommand | undefined {
    const nodes: pb.NodeLevel[] = [];
    let level = this.config.versions.level;
    for (const { node, state } of view.nodes()) {
      if (state === 'removed') continue;
      const announced = this.of(node);
      if (announced === undefined || !liveness.isReachable(node)) return undefined;
      level = Math.min(level, announced.level);
      nodes.push({ nodeId: node, ...announced });
    }
    return level > view.level ? { raiseLevel: { level, nodes } } : undefined;
  }
}
