/**
 * Runs a cluster of complete nodes in one process. Each is the `RailNode` that `serve` builds, but with a virtual clock, a
 * simulated network, and a disk that behaves like a real one in a crash. One seed determines everything, including random
 * choices.
 */

import { channel } from 'node:diagnostics_channel';
import { type Logger, silentLogger } from '../../src/env/env.js';
import { pb } from '../../src/proto/index.js';
import type { SalesMode } from '../../src/proto/placement-names.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { TICKETS } from '../../src/proto/services.js';
import { VERSIONS, type Versions } from '../../src/proto/versions.js';
import { HOST_LIMITS, type HostLimits, type NodeAddress } from '../../src/server/host/node-config.js';
import type { StoreLimits } from '../../src/store/limits.js';
import { SimNetwork } from './network.js';
import { OPERATOR } from './operators.js';
import { SeededRandom } from './seeded-random.js';
import { SimNode } from './sim-node.js';
import { VirtualTime } from './virtual-clock.js';
import type { SimEvent } from './world.js';

export { SimNode } from './sim-node.js';

export interface ClusterOptions {
  readonly seed: number;
  readonly nodes?: number;
  readonly ackQuorum?: number;
  readonly replicas?: number;
  readonly limits?: Partial<HostLimits>;
  /** How many nodes have no replica of the placement group (group 0). They are the last nodes in the list. */
  readonly withoutPlacement?: number;
  readonly versions?: Versions;
  readonly sales?: SalesMode;
  readonly storeLimits?: Partial<StoreLimits>;
  /** Whether forwarded calls wait in the queues of admission control. */
  readonly queuesCalls?: boolean;
  readonly log?: Logger;
  readonly emit?: (event: SimEvent) => void;
}

/**
 * `installBytes: 1` writes each chunk of a snapshot separately, which gives more points at which a crash can interrupt an
 * install. Without space thresholds a node writes until its disk is full, so that the faults reach failed writes.
 */
const SIM_STORE_LIMITS: Partial<StoreLimits> = { reserveBytes: 0, installBytes: 1, spaceScale: 0 };

type JoinRequest = Omit<NodeAddress, 'placement'> & { version: string; level: number; joinId: string };

/** Returns the request with which `railkv serve --join` introduces a machine in a zone of its own. */
export const joinRequest = (nodeId: string): JoinRequest => ({
  nodeId,
  peerAddress: `${nodeId}:7100`,
  clientAddress: `${nodeId}:7200`,
  labels: { zone: `zone-${nodeId}` },
  version: 'sim',
  level: VERSIONS.level,
  joinId: `join-${nodeId}`,
});

/** test/shut-down-clusters.ts listens here. */
const CREATED = channel('railkv-tests:cluster');

export class Cluster {
  readonly time = new VirtualTime();
  readonly random: SeededRandom;
  readonly network: SimNetwork;
  readonly nodes: SimNode[];
  readonly log: Logger;
  readonly emit: (event: SimEvent) => void;
  readonly storeLimits: Partial<StoreLimits>;
  /** The sum of the forward jumps that all nodes' clocks have made together. */
  skippedMs = 0;
  /** Whether the monotonic clock of each new process begins at 0, as a real one does. */
  restartsClocks = false;
  readonly queuesCalls: boolean;

  constructor(options: ClusterOptions) {
    this.queuesCalls = options.queuesCalls ?? false;
    this.random = new SeededRandom(options.seed);
    this.log = options.log ?? silentLogger;
    this.storeLimits = { ...SIM_STORE_LIMITS, ...options.storeLimits };
    const { emit } = options;
    this.emit = emit ?? (() => undefined);
    this.network = new SimNetwork(
      this.time,
      this.random.fork(),
      emit && {
        sent: (from, to, group, message) => emit({ kind: 'sent', from, to, group, message }),
        delivered: (from, to, group, message) => emit({ kind: 'delivered', from, to, group, message }),
      },
    );
    const count = options.nodes ?? 3;
    const ids = Array.from({ length: count }, (_, at) => `n${at + 1}`);
    const placements = count - (options.withoutPlacement ?? 0);
    const addresses = ids.map((nodeId, at) => ({
      nodeId,
      peerAddress: `${nodeId}:7100`,
      clientAddress: `${nodeId}:7200`,
      labels: { zone: String.fromCharCode(97 + at) },
      placement: at < placements,
    }));
    this.nodes = ids.map(
      (nodeId) =>
        new SimNode(this, {
          clusterId: 'sim',
          nodeId,
          version: 'sim',
          versions: options.versions ?? VERSIONS,
          dataDirectory: `/sim/${nodeId}`,
          nodes: addresses,
          defaultReplicas: options.replicas ?? Math.min(3, count),
          defaultAckQuorum: options.ackQuorum ?? 2,
          sales: options.sales,
          limits: { ...HOST_LIMITS, ...options.limits },
        }),
    );
    CREATED.publish(this);
  }

  /** Creates, starts and bootstraps a cluster. */
  static start(options: ClusterOptions): Promise<Cluster> {
    return new Cluster(options).bootstrap();
  }

  async bootstrap(): Promise<this> {
    for (const node of this.nodes) await this.finish(node.init());
    const starts = this.nodes.map((node) => node.start());
    for (const start of starts) await this.finish(start);
    await this.until(
      () => this.live().every((node) => (node.node?.core.view.revision ?? 0) > 0),
      'every node hears of the bootstrap',
    );
    return this;
  }

  /**
   * Adds a machine as `serve --join` does: registers it in the placement group, initializes its disk and starts it.
   * @throws RailkvError if the join is rejected
   */
  async join(
    nodeId: string,
    joined: { readonly joinId?: string; readonly zone?: string; readonly versions?: Versions } = {},
  ): Promise<SimNode> {
    const { zone, versions = VERSIONS, joinId = `join-${nodeId}` } = joined;
    const asked = {
      ...joinRequest(nodeId),
      labels: zone === undefined ? {} : { zone },
      level: versions.level,
      joinId,
    };
    const { services } = await this.waitForLeader(0);
    const request = { clusterId: 'sim', node: asked };
    const { nodes } = await this.finish(
      services.operations.joinCluster(
        { id: 'tests', role: 'operator' },
        new pb.JoinClusterRequest(request),
        Number.POSITIVE_INFINITY,
      ),
    );
    const node = this.machine(asked, nodes ?? [], versions);
    this.nodes.push(node);
    await this.finish(node.init());
    await this.finish(node.start());
    return node;
  }

  /**
   * Creates a node with an empty disk, in the state that it has just after the placement group has admitted it.
   * @param listed the nodes in the response to its join
   */
  machine(
    own: JoinRequest,
    listed: readonly pb.NodeDescriptor.$Properties[],
    versions: Versions = VERSIONS,
  ): SimNode {
    const [first] = this.nodes;
    if (first === undefined) throw new Error('a cluster has a node');
    const { nodeId } = own;
    const nodes = [...listed.filter((each) => each.nodeId !== nodeId), { ...own, placement: false }].map(
      (each) => ({
        nodeId: each.nodeId ?? '',
        peerAddress: each.peerAddress ?? '',
        clientAddress: each.clientAddress ?? '',
        labels: { ...each.labels },
        placement: each.placement ?? false,
      }),
    );
    return new SimNode(this, { ...first.config, versions, nodeId, dataDirectory: `/sim/${nodeId}`, nodes });
  }

  node(id: string): SimNode {
    const node = this.nodes.find((candidate) => candidate.id === id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }

  live(): SimNode[] {
    return this.nodes.filter(({ up }) => up);
  }

  /** Lets time pass. */
  run(forMs: number): Promise<void> {
    return this.time.runUntil(this.time.nowMs + forMs);
  }

  /**
   * Advances virtual time until `holds` returns true.
   * @throws if that does not happen within `withinMs`
   */
  async until(holds: () => boolean, what: string, withinMs = 30_000): Promise<void> {
    const endMs = this.time.nowMs + withinMs;
    while (!holds()) {
      if (this.time.nowMs >= endMs) throw new Error(`not within ${withinMs} ms: ${what}`);
      await this.time.runUntil(Math.min(endMs, this.time.nowMs + 10), holds);
    }
  }

  /** Advances virtual time until the call settles, and returns its result. */
  async finish<Value>(call: Promise<Value>, withinMs = 120_000): Promise<Value> {
    let ended = false;
    const end = (): void => {
      ended = true;
    };
    call.then(end, end);
    await this.until(() => ended, 'a call ends', withinMs);
    return await call;
  }

  /** Advances virtual time until every running node regards every other running node as reachable. */
  async hearEachOther(): Promise<void> {
    const hears = (node: SimNode): boolean =>
      this.live().every((other) => other === node || node.running.core.liveness.isReachable(other.id));
    await this.until(() => this.live().every(hears), 'everybody hears everybody');
  }

  /** Returns the group's leader, if exactly one running node is leader and has applied an entry of its own term. */
  leaderOf(group: number): SimNode | undefined {
    const leaders = this.live().filter((node) => node.replica(group)?.isCurrentLeader === true);
    return leaders.length === 1 ? leaders[0] : undefined;
  }

  async waitForLeader(group: number): Promise<SimNode> {
    await this.until(() => this.leaderOf(group) !== undefined, `group ${group} has a leader`);
    return this.leaderOf(group)!;
  }

  /** Reads a train run from the given node. */
  async readRun(node: SimNode, request: pb.GetRunRequest.$Properties): Promise<pb.GetRunResponse> {
    const answer = node.services.tickets.getRun(
      OPERATOR,
      new pb.GetRunRequest(request),
      Number.POSITIVE_INFINITY,
    );
    return TICKETS.getRun.responseDeserialize(await this.finish(answer));
  }

  /** Executes a command as a client does: sends it to the leader, and retries with the same request id when it is redirected. */
  async execute(
    group: number,
    command: pb.Command.$Properties,
    options: {
      readonly caller?: string;
      readonly role?: CallerRole;
      readonly buyer?: string;
      readonly withinMs?: number;
      readonly maybeDone?: boolean;
    } = {},
  ): Promise<pb.Outcome.$Properties> {
    const bytes = pb.Command.encode(command).finish();
    for (let turn = 0; ; turn += 1) {
      const leader = await this.waitForLeader(group);
      const deadlineMs = leader.clock.wallMs() + (options.withinMs ?? 5_000);
      const outcome = await this.finish(
        leader.services.tickets.execute(
          { id: options.caller ?? 'tests', role: options.role ?? 'operator' },
          new pb.ExecuteRequest({
            routed: { group, maybeDone: options.maybeDone ?? false, buyer: options.buyer ?? '' },
            command: bytes,
          }),
          deadlineMs,
        ),
      );
      const reason = outcome.failure?.reason ?? '';
      if (turn === 20 || (reason !== 'NOT_LEADER' && reason !== 'NO_LEADER')) return outcome;
      await this.run(100);
    }
  }

  /**
   * Registers railway lines, which creates a group for each new line.
   * @returns the group of each line
   */
  async registerLines(lines: readonly pb.LineCatalogueEntry.$Properties[]): Promise<number[]> {
    const leader = await this.waitForLeader(0);
    const deadlineMs = leader.clock.wallMs() + 10_000;
    const response = await this.finish(
      leader.services.placement.registerLines(
        { id: 'tests', role: 'operator' },
        new pb.RegisterLinesRequest({ lines: [...lines] }),
        deadlineMs,
      ),
    );
    return (response.lines ?? []).map(({ group }) => group ?? 0);
  }

  /** Kills the process of every node. */
  shutDown(): void {
    for (const node of this.nodes) if (node.up) node.kill();
  }
}
