/**
 * Tracks the protocol versions and the cluster level that each peer supports, according to its last Hello (handshake). The
 * cluster level is the feature version that all nodes support.
 *
 * This class negotiates the protocol of each connection, removes fields that an older peer does not know from frames, and decides
 * when the cluster level can be raised. A process that does not support the cluster's level exits with a message that says which
 * version to install.
 */

import { endProcess } from '../../../env/end-process.js';
import type { Env } from '../../../env/env.js';
import type { pb } from '../../../proto/index.js';
import { FORWARDING_PROTOCOL, levelFromWire } from '../../../proto/versions.js';
import { UNLESS_HELD } from '../../../rules/cluster/level-hold.js';
import type { ReportedVersion } from '../../../shard/cluster-level.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import type { HelloRefusal, PeerTransport } from '../../peer-transport.js';
import type { NodeConfig } from '../node-config.js';

interface PeerVersion extends ReportedVersion {
  /** The highest protocol version that both nodes support. */
  readonly protocol: number;
}

export class PeerVersions {
  readonly #peers = new Map<string, PeerVersion>();

  constructor(
    private readonly config: Pick<NodeConfig, 'nodeId' | 'version' | 'versions'>,
    private readonly env: Env,
    private readonly transport: Pick<PeerTransport, 'send'>,
  ) {}

  /** Returns the version fields of this node's Hello. */
  helloFields(): Pick<pb.Hello.$Properties, 'protocolMin' | 'protocolMax' | 'level' | 'version'> {
    return { ...this.config.versions, version: this.config.version };
  }

  check(hello: pb.Hello.$Properties, view: PlacementView): HelloRefusal | undefined {
    const { nodeId, version, versions } = this.config;
    const { protocolMin, protocolMax } = versions;
    const peer = `node ${hello.nodeId ?? ''} (railkv ${hello.version || 'before levels'})`;
    const max = hello.protocolMax ?? 0;
    const min = hello.protocolMin ?? 0;
    if (max < protocolMin || min > protocolMax) {
      const behind = max < protocolMin ? (hello.nodeId ?? '') : nodeId;
      return {
        reason: 'PROTOCOL',
        message: `${peer} speaks versions ${min} to ${max} of the protocol between nodes, node ${nodeId} (railkv ${version}) ${protocolMin} to ${protocolMax}: upgrade ${behind} to a version that speaks one of the other's`,
      };
    }
    const level = levelFromWire(hello.level);
    if (level >= view.level) return undefined;
    return {
      reason: 'TOO_OLD',
      message: `the cluster is at level ${view.level}, which never falls, and ${peer} supports levels up to ${level}: start ${hello.nodeId ?? ''} with the version that node ${nodeId} runs (railkv ${version}), or a newer one`,
    };
  }

  /** Records the versions in an accepted Hello. */
  welcome(hello: pb.Hello.$Properties): undefined {
    const protocol = Math.min(hello.protocolMax ?? 0, this.config.versions.protocolMax);
    this.#peers.set(hello.nodeId ?? '', {
      protocol,
      level: levelFromWire(hello.level),
      version: hello.version ?? '',
    });
  }

  /** Returns the protocol version to use with a peer. Before its first Hello, that is the lowest supported version. */
  protocolWith(node: string): number {
    return this.#peers.get(node)?.protocol ?? this.config.versions.protocolMin;
  }

  /** Sends a frame without the fields that the peer's version does not know. @returns the same as `PeerTransport.send` */
  send(node: string, frame: pb.PeerFrame.$Properties): boolean {
    const protocol = this.protocolWith(node);
    if (protocol >= FORWARDING_PROTOCOL) return this.transport.send(node, frame);
    const { forwardedCalls: _calls, forwardedResults: _results, ...second } = frame;
    const { nodeReport: _report, figures: _figures, orders: _orders, ...first } = second;
    const known = protocol >= 2 ? second : first;
    return Object.keys(known).length > 0 && this.transport.send(node, known);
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
  ): pb.PlacementCommand.$Properties | undefined {
    const nodes: pb.NodeLevel.$Properties[] = [];
    let level = this.config.versions.level;
    for (const { node, state } of view.nodes()) {
      if (state === 'removed') continue;
      const said = this.#of(node);
      if (said === undefined || !liveness.isReachable(node)) return undefined;
      level = Math.min(level, said.level);
      nodes.push({ nodeId: node, level: said.level, version: said.version });
    }
    return level > view.level ? { raiseLevel: { level, nodes } } : undefined;
  }

  /**
   * Explains why the feature `what` is not available yet, and lists the nodes to upgrade.
   * @returns undefined if the cluster has reached `level`
   */
  lacking(level: number, view: PlacementView, what: string): string | undefined {
    if (view.level >= level) return undefined;
    const members = view.nodes().filter(({ state }) => state !== 'removed');
    const old = members.flatMap(({ node }) => {
      const said = this.#of(node);
      if (said === undefined) return [`${node} (version unknown)`];
      return said.level < level
        ? [`${node} (railkv ${said.version || 'before levels'}, level ${said.level})`]
        : [];
    });
    const remedy =
      old.length === 0
        ? 'every node supports it, so it will be enabled in a moment'
        : `upgrade ${old.join(', ')}; it is enabled automatically once every node supports it`;
    return `${what} needs the cluster to be at level ${level}, and it is at level ${view.level}: ${remedy}, ${UNLESS_HELD}`;
  }

  #of(node: string): ReportedVersion | undefined {
    const { nodeId, version, versions } = this.config;
    return node === nodeId ? { level: versions.level, version } : this.#peers.get(node);
  }
}
